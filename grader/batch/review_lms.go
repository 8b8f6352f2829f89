package batch

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// This file finds grades that contradict the LMS. In a file name such as team7_LATE_812_9034_lab.zip, Canvas encodes
// the student or group (team7), a mark if the upload was late, and a user ID (812). Moodle marks late work in the
// worksheet's column Status. Grades are computed from the instructor's deadlines and rosters, so a mismatch suggests a
// wrong deadline, time zone or roster.

// isNamedByCanvas reports whether Canvas chose the file name of a submission. It is false if the instructor listed an
// ordinary path in a roster, even together with a Canvas user ID.
func isNamedByCanvas(a *roster.Attempt) bool {
	return a.System == lms.Canvas && (len(a.Files) > 0 || lms.Single(filepath.Base(a.Path)).System == lms.Canvas)
}

// checkLateMarks lists the attempts that are late only for the grader, or only for the LMS.
func (r *review) checkLateMarks() {
	const earlyNote, unmarkedNote = "late-before-deadline", "late-without-mark"
	c := r.folder.course
	// isEarly reports whether an attempt is on time even if it was submitted `delay` after its stated time.
	isEarly := func(a *roster.Attempt, delay time.Duration) bool {
		at, _ := c.resolveTime(a.When())
		return a.TimeSource() != courseFileSource && !at.IsZero() && !at.Add(delay).After(c.allDeadlines()[0])
	}

	r.noteAssumption(earlyNote,
		i18n.New("Marked as late, but the time in the roster is before the deadline", "标记为迟交，但学生名单里的时间早于截止时间"),
		i18n.New("Correct the time or the deadline", "请改正提交时间或截止时间"),
		countedAttemptsWhere(func(_ *Grade, a *roster.Attempt) bool { return a.Late && isEarly(a, 0) }))
	r.noteAssumption(unmarkedNote,
		i18n.New("Counted as late, but Canvas doesn't mark the file as late", "按迟交计分，但 Canvas 没有把文件标记为迟交"),
		i18n.New("Correct the deadline, the extension or the time (UTC needs a Z). If an earlier download is missing, add it",
			"请改正截止时间、延期或提交时间（UTC 时间要带 Z）。如果漏了较早的下载文件，请补上"),
		r.lateWithoutMark(func(a *roster.Attempt) bool {
			return !a.Late && a.TimeSource() != courseFileSource && isNamedByCanvas(a)
		}))

	remedy := i18n.New(
		"Correct the deadline or the extension. If your profile in Moodle has another time zone than the course, "+
			"change it, download the worksheet again, and save it over the old file",
		"请改正截止时间或延期。如果你在 Moodle 个人资料里的时区与课程不同，请改过来，再重新下载评分表，并覆盖原来的文件")
	r.noteAssumption(earlyNote,
		i18n.New("Late in Moodle, but the time in the worksheet is before the deadline", "Moodle 标记为迟交，但评分表里的时间早于截止时间"),
		remedy, countedAttemptsWhere(func(_ *Grade, a *roster.Attempt) bool {
			return a.Status().IsLate() && isEarly(a, time.Minute) // the worksheet omits the seconds
		}))
	r.noteAssumption(unmarkedNote,
		i18n.New("Counted as late, but on time in Moodle", "按迟交计分，但 Moodle 认为是按时提交的"),
		remedy, r.lateWithoutMark(func(a *roster.Attempt) bool { return a.Status().IsSubmitted() && !a.Status().IsLate() }))
	r.noteAssumption("other-late-days",
		i18n.New("Moodle counts a different number of late days", "Moodle 算出的迟交天数不同"),
		remedy, partsWhere(func(g *Grade, p *script.Part) bool {
			a := g.countedFor(p).attempt
			return a != nil && !isEarly(a, time.Minute) && !r.folder.setsPoints(g) && r.contradictsLateDays(g, a, p)
		}))
}

// contradictsLateDays reports whether the duration in Moodle's status, as in "20 hours 1 min late", would give an
// attempt another penalty for the part p than the time in the worksheet does.
func (r *review) contradictsLateDays(g *Grade, a *roster.Attempt, p *script.Part) bool {
	f := r.folder
	least, most := a.Status().Lateness()
	at, _ := f.course.resolveTime(a.When(), g.deadlines...)
	// Moodle has only one deadline, which may be that of another part.
	if most == 0 || at.IsZero() || !f.assignment.isClosestDeadline(at.Add(-least), p) {
		return false
	}

	late := f.course.latePolicy()
	kept := func(due, submitted time.Time) float64 { return late.Kept(late.Days(due, submitted)) }
	own := f.attemptDeadline(g.student, a, p)
	tooStrict := kept(own, at) < kept(own, own.Add(most))
	// Moodle may not know of the student's extension, so only the regular deadline can show that a penalty is too small.
	regular := f.assignment.deadline(p)
	tooLenient := kept(regular, at.Add(time.Minute)) > kept(regular, regular.Add(least))
	return tooStrict || tooLenient
}

// lateWithoutMark returns a check for one student. The check lists the lab parts in which lateness costs the student
// points or free late days, although the LMS counts the attempt as on time, which `unmarked` reports.
func (r *review) lateWithoutMark(unmarked func(*roster.Attempt) bool) subjectFunc {
	f := r.folder
	c := r.folder.course

	// Estimate the deadline that was set in the LMS: it is no earlier than the last unmarked submission. Do so
	// separately for each of the instructor's commands. The map's key is the command's index in the ledger.
	latest := make(map[int]time.Time)
	attempted := make(map[string]bool) // the lab parts for which anyone submitted code
	for _, g := range r.Students {
		for _, a := range g.student.Attempts {
			if at, _ := c.resolveTime(a.When()); unmarked(a) {
				latest[a.EntryIndex()] = laterTime(latest[a.EntryIndex()], at)
			}
			for _, p := range g.lab.Parts {
				attempted[p.Name] = attempted[p.Name] || f.assignment.isAttemptFor(a, p)
			}
		}
	}

	return partsWhere(func(g *Grade, p *script.Part) bool {
		if g.Verdict == verdict.Ungraded || f.setsPoints(g) {
			return false
		}

		// Look at every submission that could count, not only at the one that does. Without its late penalty, another
		// one might have been chosen.
		return slices.ContainsFunc(f.candidates(g.student), func(a *roster.Attempt) bool {
			if a == nil || !unmarked(a) {
				return false
			}
			// The file may have been submitted for a later part of the lab. It is then late for part p, but the LMS was
			// right not to mark it, so skip it. Don't skip it if nobody submitted near p's deadline, because that
			// deadline may be wrong.
			forOtherPart := attempted[p.Name] && !f.assignment.isClosestDeadline(latest[a.EntryIndex()], p)
			at, _ := c.resolveTime(a.When(), g.deadlines...)
			if forOtherPart || c.latePolicy().Days(f.attemptDeadline(g.student, a, p), at) == 0 {
				return false
			}

			points, _ := c.cappedPoints(r.score(g.student, a).Tests, []string{p.Name})
			return points > g.countedFor(p).points.WithoutFreeDays
		})
	})
}

// filesOfOtherGroup returns a check for one student. The check lists the student's files that Canvas named after one
// team, but whose points go to a different team.
func (r *review) filesOfOtherGroup() subjectFunc {
	byNumber := make(map[string]*roster.Student) // by Canvas user ID
	sameNames := false                           // whether the rosters use the same team names as Canvas
	for _, s := range r.folder.Students {
		if n := s.Numbers[lms.Canvas]; n != "" {
			byNumber[n] = s
		}
		sameNames = sameNames || slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.Author() == nil })
	}

	contradicts := func(a *roster.Attempt) bool {
		author := a.Author()
		if author == nil {
			// The file is named after a team, so the user ID in the name should belong to a member.
			return byNumber[a.Number] != nil && !slices.Contains(a.Team, byNumber[a.Number])
		}

		// The name in the file matches no team in the rosters. That is suspicious if the same team's earlier files had
		// a different name, or if the files of other teams do match the rosters.
		renamed := slices.ContainsFunc(author.Attempts, func(x *roster.Attempt) bool {
			return x.Number == a.Number && x.ID != a.ID && x.EntryIndex() < a.EntryIndex() && joinIDs(x.Team) == joinIDs(a.Team)
		})
		unlisted := sameNames && a.TeamName != ""
		return (renamed || unlisted) && author.Name != "" && !roster.Resembles(a.ID, author.Name)
	}

	return func(g *Grade) string {
		var files []string
		for _, a := range g.student.Attempts {
			if !a.TeamSet && !a.MemberCopy && isNamedByCanvas(a) && contradicts(a) {
				files = append(files, filepath.Base(a.Path)+": "+a.ID+"_"+a.Number)
			}
		}
		return joinFirstTen(files)
	}
}
