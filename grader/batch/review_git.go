package batch

// This file compares Git's commit dates and Classroom 50's tags with the submission times. Students can forge both, so
// a mismatch causes a note for the instructor but never changes a grade.

import (
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// checkClones lists the students whose graded code may not be the code that they submitted.
func (r *review) checkClones() {
	r.noteAssumption("unread-commit",
		i18n.New("A table names a submitted commit that was not found, so other code is graded",
			"没有找到表格里写的提交（commit），所以评的是别的代码"),
		i18n.New("Put the table together with clones that have this commit or tag. If it is in a teammate's clone, add a roster with the columns student and team",
			"请把表格和含有这个 commit 或标签的克隆放在一起。如果它在队友的克隆里，请再加上含有 student、team 两列的学生名单"),
		rosterAssumption(roster.UnreadCommit))

	r.noteAssumption("disputed-commit",
		i18n.New("A team's commit counts for a student whom only some of the tables name for it",
			"小组的一次提交（commit）计入了某名学生的成绩，但只有部分表格把它记在这名学生名下"),
		i18n.New(`If the student was not in the team then, list its members under [students.NAME] in the course file: team.ID = ["ada", "bob"], with the attempt's ID`,
			`如果该学生当时不在小组里，请在课程文件的 [students.NAME] 下列出小组成员：team.ID = ["ada", "bob"]，ID 是这次提交的编号`),
		countedAttemptsWhere(func(g *Grade, a *roster.Attempt) bool { return a.IsDisputed(g.student) }))

	r.noteAssumption("other-repository",
		i18n.New("A student has attempts in several repositories, and this one counts instead of those in another",
			"学生在多个仓库里都有提交，计分的是这一次，而不是另一个仓库里的"),
		chooseAttemptRemedy, countedAttemptsWhere(r.displacesRepository))

	r.noteAssumption("late-joiner",
		i18n.New("A student has the team's earlier submission time, although the student's own rows have a later one",
			"学生沿用了小组较早的提交时间，但该学生自己的行里的时间更晚"),
		i18n.New("To deduct points from this student alone, set adjust under [students.NAME] in the course file",
			"如果只想给这名学生扣分，请在课程文件的 [students.NAME] 下设置 adjust"),
		countedAttemptsWhere(func(g *Grade, a *roster.Attempt) bool {
			return r.folder.course.needsTimes() && !g.hasPersonalPoints() &&
				r.lateDaysDiffer(g, a, a.OwnTime(g.student), func(byTeam, own int) bool { return own > byTeam })
		}))

	r.noteAssumption("later-tag",
		i18n.New("Classroom 50's tag shows more late days than the submission time, which is a commit date that students can set",
			"按 Classroom 50 的标签算出的迟交天数比按提交时间算出的多，而提交时间取自 commit 的日期，学生可以自己设置"),
		i18n.New("Look up the time of the push on GitHub, and write a line such as submitted.ID = 2026-10-05T10:00:00Z under [students.NAME] in the course file, with the attempt's ID",
			"请在 GitHub 上查看推送的时间，并在课程文件的 [students.NAME] 下写一行，例如 submitted.ID = 2026-10-05T10:00:00Z，ID 是这次提交的编号"),
		r.attemptsWithLaterTag)

	r.noteAssumption("newer-than-time",
		i18n.New("The graded code was committed after the deadline, and later than its submission time",
			"评分用的代码是截止之后才 commit 的，而且晚于它的提交时间"),
		i18n.New("Correct the time in the table, or name the submitted commit in a column commit. Keep the table together with the clones",
			"请改正表格里的时间，或在 commit 一列写上学生提交的 commit，并把表格和克隆放在一起"),
		r.compareLateDays(func(_ *roster.Attempt, byTable, byGit int) bool { return byGit > byTable }))
	r.noteAssumption("older-than-time",
		i18n.New("Counted as late, but the Go code was committed before the deadline", "按迟交计分，但 Go 代码在截止之前就已 commit"),
		i18n.New("If the time is that of a later push, correct it in the table",
			"如果这是后来某次推送的时间，请在表格里改正"),
		r.compareLateDays(func(a *roster.Attempt, byTable, byGit int) bool {
			// If a roster names the commit, the roster's time is the submission time, however old the commit is.
			return r.folder.course.needsTimes() && a.Commit == "" && byGit == 0 && byTable > 0
		}))
}

// attemptsWithLaterTag lists the counted attempts that are later by their tag than by their submission time, each with
// the tag. A student can push a tag too, so its time is a reason to look, and never changes the grade.
func (r *review) attemptsWithLaterTag(g *Grade) string {
	var all []string
	for _, a := range g.student.Attempts {
		tag, at := a.FirstTag()
		if g.partsOf(a) != nil && r.lateDaysDiffer(g, a, at, func(byTable, byTag int) bool { return byTag > byTable }) {
			all = append(all, a.Label+", "+tag)
		}
	}
	return strings.Join(all, "; ")
}

// displacesRepository reports whether the student also has attempts in another repository than that of the counted
// attempt a, of which none counts. It returns false if the course file decides.
func (r *review) displacesRepository(g *Grade, a *roster.Attempt) bool {
	if r.folder.choosesAttempt(g) || r.folder.setsPoints(g) {
		return false
	}
	all := g.student.Attempts
	return slices.ContainsFunc(all, func(other *roster.Attempt) bool {
		countsForIt := func(x *roster.Attempt) bool { return g.partsOf(x) != nil && !roster.InOtherRepositories(x, other) }
		return roster.InOtherRepositories(a, other) && !slices.ContainsFunc(all, countsForIt)
	})
}

// compareLateDays returns a function that lists the submissions for which applies(...) is true. That callback compares
// two counts of late days: byTable comes from the recorded submission time, and byGit from the commit date.
func (r *review) compareLateDays(applies func(a *roster.Attempt, byTable, byGit int) bool) subjectFunc {
	return countedAttemptsWhere(func(g *Grade, a *roster.Attempt) bool {
		return r.lateDaysDiffer(g, a, a.LastChange(), func(byTable, byGit int) bool { return applies(a, byTable, byGit) })
	})
}

// lateDaysDiffer passes the late days of an attempt's submission time and those of another time to a comparison.
// Deadlines can differ between the lab's parts, so it tries each part whose points come from the attempt. It returns
// false if a time is unknown, or if the course file sets the submission time.
func (r *review) lateDaysDiffer(g *Grade, a *roster.Attempt, other time.Time, differ func(days, otherDays int) bool) bool {
	c := r.folder.course
	submitted, _ := c.resolveTime(a.When(), g.deadlines...)
	if submitted.IsZero() || other.IsZero() || a.TimeSource() == courseFileSource {
		return false
	}

	return slices.ContainsFunc(g.lab.Parts, func(p *script.Part) bool {
		due := r.folder.attemptDeadline(g.student, a, p)
		return g.countedFor(p).attempt == a && differ(c.latePolicy().Days(due, submitted), c.latePolicy().Days(due, other))
	})
}
