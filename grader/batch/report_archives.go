package batch

// This file packs all students' feedback into one archive that the instructor uploads to a learning management system
// (LMS). Canvas and Moodle decide by the name of each file in the archive which student receives it.

import (
	"cmp"
	"fmt"
	"html"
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
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A feedbackAddress tells Canvas or Moodle who receives a feedback file. Moodle needs a name and a participant number.
// Canvas needs the name of a file in the student's current submission.
type feedbackAddress struct {
	name, number, file string
	team               string // the team's name if all its members may receive the file, else ""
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
				return feedbackAddress{name: a.ID, number: a.Number, team: a.ID}, a.Number != "" && s.StillIn(a)
			}
		}
		// In a group assignment, Moodle would take a participant's number for that of a group.
		hasAddress := s.Numbers[system] != "" && (g.Path != "" || s.Team == "")
		return feedbackAddress{name: cmp.Or(g.Name, g.ID), number: s.Numbers[system]}, hasAddress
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
			to.file = path.Base(f.Path)
			if kind.MatchString(to.file) && lms.Single(to.file).System == system {
				return to, true
			}
		}
	}
	return to, false
}

// writeFeedbackArchive writes feedback-canvas.zip or feedback-moodle.zip. If some students can't receive their
// feedback that way, it lists them in b.Notes.
func (s *Store) writeFeedbackArchive(b *GradeBook, v view, system lms.System) error {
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
		if !wanted || pending || elsewhere {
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

	if used && unreached != nil {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"%s can't deliver a feedback file to these students, so send them their folders in students/: %s",
			"%s 无法接收这些学生的反馈文件，请把 students/ 里各自的文件夹发给他们：%s", system, strings.Join(unreached, ", ")))
	}

	name := "feedback-" + strings.ToLower(string(system)) + ".zip"
	if !used || all == nil {
		return safewrite.Remove(filepath.Join(s.dir, name))
	}

	var parcels []feedbackParcel
	for _, to := range all {
		g := readers[to][0]
		p := feedbackParcel{to: to, firstReader: g, replayPage: g.replayPage}
		if to.team != "" {
			team := b.teamGrade(to.team, readers[to])
			p.text, p.replayPage = team.feedbackText(v), team.replayPage
		}
		parcels = append(parcels, p)
	}

	b.listFile(name)
	_, err := b.runStep(b.archiveStep(name, parcels), func() (stepResult, error) {
		pack := func(out io.Writer) error { return s.packFeedback(out, system, parcels, v.lang) }
		return stepResult{}, safewrite.Create(filepath.Join(s.dir, name), pack)
	})
	return err
}

// A feedbackParcel is the feedback for one address.
type feedbackParcel struct {
	to          feedbackAddress
	firstReader *Grade
	text        []byte // the feedback for a team; nil stands for the first reader's feedback.txt
	replayPage  string // the path of the first reader's feedback.html, or "" if the parcel has no page
}

// packFeedback writes an archive with the parcels, whose texts are in the language lang.
func (s *Store) packFeedback(out io.Writer, system lms.System, parcels []feedbackParcel, lang string) (err error) {
	w := lms.NewFeedbackWriter(out, system)
	for _, p := range parcels {
		if p.text == nil {
			p.text, err = os.ReadFile(filepath.Join(s.dir, "students", p.firstReader.ID, "feedback.txt"))
		}
		var page []byte
		if p.replayPage != "" && err == nil {
			page, err = os.ReadFile(filepath.Join(s.dir, filepath.FromSlash(p.replayPage)))
		}
		if page == nil && system == lms.Moodle { // every student gets a page there, which replaces an outdated replay
			page = textPage(string(p.text), lang)
		}
		files := []lms.File{{Path: p.to.file, Name: p.to.file}}
		if err := cmp.Or(err, w.Add(p.to.name, p.to.number, files, p.text, page)); err != nil {
			return err
		}
	}
	return w.Close()
}

// textPage returns an HTML page that shows a plain text. The text's first line is the title, and a screen reader
// chooses its voice by lang.
func textPage(text, lang string) []byte {
	const page = `<!doctype html><html lang="%s"><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>%s</title>
<main><pre style="white-space: pre-wrap; overflow-wrap: anywhere">%s</pre></main>
`
	title, _, _ := strings.Cut(text, "\n")
	return fmt.Appendf(nil, page, html.EscapeString(cmp.Or(lang, "en")), html.EscapeString(title), html.EscapeString(text))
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
		if team.record == g.record {
			team.replayPage = g.replayPage
		}
	}

	team.ID = name
	team.Name = ""
	return &team
}
