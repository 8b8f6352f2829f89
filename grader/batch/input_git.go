package batch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/class/intake"
	"github.com/raftlab/raftlab/internal/class/ledger"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// This file handles submissions that are Git clones. A student can push after submitting, so the checked-out files may
// not be the submitted code. If a roster names the submitted commits, those commits are graded instead.
//
// Git's commit dates and Classroom 50's tags are also compared with the submission times. Students can forge both, so
// a mismatch causes a note for the instructor but never changes a grade.

// readClones replaces each Git clone in in.Attempts with the commits that the student submitted, and adds their commit
// dates. The caller must already have read the checked-out files. `log` holds the earlier inputs of the results
// folder.
func (b *batchRun) readClones(ctx context.Context, log ledger.Log, in *ledger.Input) error {
	var submitted map[string][]string
	if slices.ContainsFunc(in.Tables, namesCommits) {
		trial := *in // a copy, because an input must not change after a roster was built from it
		submitted = b.o.Course.buildRoster(append(slices.Clip(log), &ledger.Entry{Input: &trial}), nil).Commits
	}

	var all []ledger.Attempt
	for _, a := range in.Attempts {
		attempts, err := b.readClone(ctx, a, submitted[a.CodeKey()])
		if err != nil {
			return err
		}
		all = append(all, attempts...)
	}
	in.Attempts = all
	return ctx.Err()
}

func namesCommits(t ledger.Table) bool {
	return slices.ContainsFunc(t.Rows, func(r ledger.Row) bool { return r.Commits != nil })
}

// readClone takes a submission (an "attempt") that may be a Git clone, and returns the given commits of that clone as
// separate attempts. If it is not a clone, or contains none of the commits, the result is just the original attempt.
func (b *batchRun) readClone(ctx context.Context, a ledger.Attempt, commits []string) ([]ledger.Attempt, error) {
	repo := a.Path
	if len(a.Files) > 0 {
		// The attempt is part of a class's download. Only downloads from GitHub Classroom are treated as clones. A
		// file that was uploaded to another system can't change afterwards, so it is the submitted code.
		if a.System != lms.Classroom {
			return []ledger.Attempt{a}, nil
		}
		dir, release, err := intake.OpenClone(a.Path, a.Files[0].Path)
		if err != nil {
			b.notify(i18n.Sprintf("The Git history of %s can't be read: %v", "无法读取 %s 的 Git 历史：%v", a.ID, err))
			return []ledger.Attempt{a}, nil
		}
		defer release()
		repo = dir
	}

	all, err := b.readCommits(ctx, repo, a, commits)
	if all == nil {
		all = []ledger.Attempt{a}
	}
	for i, x := range all {
		all[i].Committed = intake.LastChange(ctx, repo, cmp.Or(x.Commit, "HEAD"), x.Folder, b.dataFilesOf(&x))
	}
	return all, err
}

// dataFilesOf returns the names of a stored attempt's data files.
func (b *batchRun) dataFilesOf(a *ledger.Attempt) []string {
	if a.WithoutData == "" {
		return nil
	}
	files, err := b.o.Store.Submission(a.Submission)
	if err != nil {
		return nil // the grading reports a submission that can't be read
	}
	return intake.DataFiles(files)
}

// readCommits returns an attempt for each commit that changes the code. The commits must be sorted from oldest to
// newest.
func (b *batchRun) readCommits(ctx context.Context, repo string, clone ledger.Attempt,
	commits []string) ([]ledger.Attempt, error) {
	var all []ledger.Attempt
	var previous *Files
	for _, commit := range commits {
		files, err := ReadCommit(ctx, repo, commit, "")
		if err != nil && !errors.As(err, new(*Rejection)) {
			continue // checkClones reports the missing commit later
		}

		// In some courses, every push is a submission. A late edit of the README must not make the code late.
		if files != nil && previous != nil && intake.SameCode(previous, files) {
			last := &all[len(all)-1]
			last.Commits = append(last.Commits, commit)
			continue
		}
		previous = files

		a := clone
		a.Commit = commit
		a.Commits = []string{commit}
		a.WorkTree = clone.Submission
		if err := b.storeAttempt(&a, files, err); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, nil
}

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
