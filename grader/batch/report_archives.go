package batch

// This file packs all students' feedback into one archive that the instructor uploads to a learning management system
// (LMS). Canvas and Moodle decide by the name of each file in the archive which student receives it.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A feedbackAddress tells Canvas or Moodle who receives a feedback file.
type feedbackAddress struct {
	lms.Recipient
	team string // the team's name if all its members may receive the file, else ""
}

// In Canvas, the feedback file must have the same name as one of the student's files. feedbackFileTypes matches the
// names that are suitable, in order of preference. A name such as report.pdf is not, because the feedback is no PDF
// and would not open.
var feedbackFileTypes = []*regexp.Regexp{
	regexp.MustCompile(`(?i)\.zip$`),
	regexp.MustCompile(`(?i)\.(tar|tar\.gz|tgz)$`),
	regexp.MustCompile(`(?i)\.(go|mod|txt|md)$|^[^.]+$`),
}

// feedbackAddress returns the student's address in Canvas or Moodle, and whether the student can be reached there. The
// address comes from the student's latest submission, even if the grade comes from an earlier one.
func (g *Grade) feedbackAddress(system lms.System) (to feedbackAddress, ok bool) {
	s := g.student
	if system == lms.Moodle {
		for _, a := range slices.Backward(s.Attempts) {
			// An attempt without an author belongs to a group. Students without a group are in Moodle's default group,
			// which has no number and so can't receive feedback.
			if a.System == system && a.Author() == nil {
				return feedbackAddress{lms.Recipient{Name: a.ID, Number: a.Number}, a.ID}, a.Number != "" && s.StillIn(a)
			}
		}
		// In a group assignment, Moodle would take a participant's number for that of a group.
		hasAddress := s.Numbers[system] != "" && (g.Path != "" || s.Team == "")
		return feedbackAddress{Recipient: lms.Recipient{Name: cmp.Or(g.Name, g.ID), Number: s.Numbers[system]}}, hasAddress
	}

	a := s.LastInCanvas()
	if a == nil {
		return to, false
	}
	// Canvas gives a file to the whole group, even if the download has a copy for each member. Address the first copy.
	shared := func(x *roster.Attempt) bool { return x.Submission == a.Submission && len(x.Team) > 1 }
	if group := s.CanvasMates; len(group) > 1 {
		a = group[0].LastInCanvas()
		to.team = cmp.Or(group[0].Team, joinIDs(group))
	} else if len(s.Mates) > 1 || s.CanvasGroup() != "" || slices.ContainsFunc(s.Attempts, shared) {
		to.team = cmp.Or(s.Team, roster.SafeID(a.ID))
	}

	files := a.Files
	if len(files) == 0 {
		files = []lms.File{{Path: filepath.Base(a.Path)}}
	}
	for _, kind := range feedbackFileTypes {
		for _, f := range files {
			to.File = path.Base(f.Path)
			if kind.MatchString(to.File) && lms.Single(to.File).System == system {
				return to, true
			}
		}
	}
	return to, false
}

// writeFeedbackArchive writes feedback-canvas.zip or feedback-moodle.zip. If some students can't receive their
// feedback that way, it lists them in b.Notes.
func (s *Store) writeFeedbackArchive(b *GradeBook, v visibility, system lms.System) error {
	var all []feedbackAddress
	var unreached []string
	readers := make(map[feedbackAddress][]*Grade)
	used := false // whether anyone submitted through this LMS
	for _, g := range b.Students {
		pending := g.Verdict == verdict.Ungraded || g.reportWaits
		submitted := slices.ContainsFunc(g.student.Attempts, func(a *roster.Attempt) bool { return a.System == system })
		elsewhere := !submitted && g.student.Numbers[system] == ""
		wanted, hasRow := b.getsReport[bookRow{g.student, system}]
		if !hasRow {
			wanted = g.Path != ""
		}
		if !wanted || pending || elsewhere || g.Excused || g.student.Left {
			continue
		}

		used = used || submitted
		to, ok := g.feedbackAddress(system)
		if !ok {
			unreached = append(unreached, formatStudents(g.student))
			continue
		}
		readers[to] = append(readers[to], g)
		if len(readers[to]) == 1 {
			all = append(all, to)
		}
	}

	// A team's report is sent again if it is new to any member.
	isUnread := func(g *Grade) bool { return !b.hasReport[bookRow{g.student, system}] }
	reports := len(all)
	all = slices.DeleteFunc(all, func(to feedbackAddress) bool { return !slices.ContainsFunc(readers[to], isUnread) })
	if i := slices.IndexFunc(b.Uploads, func(u *Upload) bool { return u.System == system }); i >= 0 {
		b.Uploads[i].DeliveredReports = reports - len(all)
	}
	used = used && !(system == lms.Canvas && b.NeedsExport)

	if used && unreached != nil {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"%s can't deliver a feedback file to these students, so send them their folders in students/: %s",
			"%s 无法接收这些学生的反馈文件，请把 students/ 里各自的文件夹发给他们：%s", system, strings.Join(unreached, ", ")))
	}

	name := "feedback-" + strings.ToLower(string(system)) + ".zip"
	if !used || len(all) == 0 {
		return safewrite.Remove(filepath.Join(s.dir, name))
	}

	var parcels []feedbackParcel
	for _, to := range all {
		p := feedbackParcel{to: to, firstReader: readers[to][0]}
		if to.team != "" {
			p.team = b.teamGrade(to.team, readers[to])
		}
		p.inputs = b.parcelInputs(p)
		parcels = append(parcels, p)
	}

	b.listFile(name)
	_, err := b.runStep(b.archiveStep(name, parcels), func(last stepResult) (result stepResult, err error) {
		archive := filepath.Join(s.dir, name)
		err = safewrite.Create(archive, func(out io.Writer) (err error) {
			// The earlier archive must be closed before it is replaced, because Windows can't rename over an open file.
			var earlier []*zip.File
			if last.Parcels != nil {
				z, err := zip.OpenReader(archive)
				if err != nil {
					return err
				}
				defer z.Close()
				earlier = z.File
			}
			result.Parcels, err = b.packFeedback(lms.NewFeedbackWriter(out, system, earlier), parcels, last.Parcels, v)
			return err
		})
		return result, err
	})
	return err
}

// A feedbackParcel is the feedback for one address.
type feedbackParcel struct {
	to          feedbackAddress
	firstReader *Grade
	team        *Grade // the grade that a team may see; nil stands for the first reader's own feedback
	inputs      string // the result of parcelInputs
}

// packFeedback writes an archive with the parcels, and returns the inputs of those that it contains. `earlier` has the
// same for w's earlier archive, from which it copies the unchanged parcels.
func (b *GradeBook) packFeedback(
	w *lms.FeedbackWriter, parcels []feedbackParcel, earlier []string, v visibility,
) (packed []string, err error) {
	earlier = slices.Sorted(slices.Values(earlier))
	for _, p := range parcels {
		if w.Has(p.to.Recipient) {
			continue
		}
		if _, isUnchanged := slices.BinarySearch(earlier, p.inputs); isUnchanged {
			err = w.Copy(p.to.Recipient)
		} else {
			err = b.addParcel(w, p, v)
		}
		if err != nil {
			return nil, err
		}
		packed = append(packed, p.inputs)
	}
	return packed, w.Close()
}

func (b *GradeBook) addParcel(w *lms.FeedbackWriter, p feedbackParcel, v visibility) error {
	s := b.folder.store
	if p.team == nil {
		dir := filepath.Join(s.dir, "students", p.firstReader.ID)
		text, textErr := os.ReadFile(filepath.Join(dir, "feedback.txt"))
		page, pageErr := os.ReadFile(filepath.Join(dir, "feedback.html"))
		if err := cmp.Or(textErr, pageErr); err != nil {
			return err
		}
		return w.Add(p.to.Recipient, text, page)
	}

	team, err := b.withDetails(p.team)
	if err != nil {
		return err
	}
	var page bytes.Buffer
	replay := team.replay(s.readTrace(team.Key), v)
	if err := export.WriteFeedbackPage(&page, b.heading(), team.dueSheet(b.title(), v), replay); err != nil {
		return err
	}
	return w.Add(p.to.Recipient, team.feedbackText(v), page.Bytes())
}

// teamGrade returns the grade to show in feedback that a whole team receives. It omits adjustments for individual
// members. Members can have different points for a part of the lab, for example after changing teams. In that case,
// the result has only the points of the team's last submission.
func (b *GradeBook) teamGrade(name string, members []*Grade) *Grade {
	g := members[0]
	team := *g
	team.Final = g.teamFinal
	team.Steps = append(slices.Clone(g.Steps[:g.teamSteps]), i18n.New(
		"These are the team's points. Your own grade is in the grade book.", "这是小组的得分。你自己的成绩请看成绩册。"))
	team.deductedDays = 0

	samePoints := func(x, y countedPart) bool { return x.points.Final == y.points.Final }
	differs := func(m *Grade) bool {
		// The calculation would show the first member's free late days to the others.
		otherDays := g.freeDaysUsed > 0 && b.folder.course.freeDays(m.student) != b.folder.course.freeDays(g.student)
		return otherDays || !slices.EqualFunc(m.countedParts, g.countedParts, samePoints)
	}
	if slices.ContainsFunc(members, differs) {
		all := b.folder.candidates(g.student)
		team = *b.score(g.student, all[len(all)-1])
		var caps []i18n.Text
		team.Final, caps = b.folder.course.cappedSum(team.Tests, team.Max)
		team.partsNotDue = g.partsNotDue
		team.Steps = append(caps, i18n.New(
			"These are the points of the team's last submission. Your own grade is in the grade book.",
			"这是小组最后一次提交的得分。你自己的成绩请看成绩册。"))
	}

	team.ID = name
	team.Name = ""
	return &team
}
