package batch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/intake"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// A student can push after submitting, so the checked-out files of a clone may not be the submitted ones. This
// file reads the commits that a table names instead. Without such a table, it compares Git's dates with the time
// of the submission. Students can forge those dates, so they cause notes, but never change a grade.

// readClones replaces each clone in an input with its submitted commits, and adds Git's dates. The checked-out
// files have been read. log has the earlier facts.
func (b *batchRun) readClones(ctx context.Context, log ledger.Log, in *ledger.Input) error {
	var submitted map[string][]string
	if slices.ContainsFunc(in.Tables, namesCommits) {
		trial := *in // an input must not change after a roll has seen it
		submitted = b.o.Course.buildRoster(append(slices.Clip(log), &ledger.Entry{Input: &trial})).Commits
	}

	var all []ledger.Attempt
	for _, a := range in.Attempts {
		attempts, err := b.readClone(ctx, a, submitted[a.Work()])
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

// readClone returns the attempts for the commits of a clone. If a is no clone or has none of them, it returns a.
func (b *batchRun) readClone(ctx context.Context, a ledger.Attempt, commits []string) ([]ledger.Attempt, error) {
	repo := a.Path
	if len(a.Files) > 0 {
		if a.System != lms.Classroom { // an upload can't change after it is submitted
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
		all[i].Committed = intake.LastChange(ctx, repo, cmp.Or(x.Commit, "HEAD"), x.Folder)
	}
	return all, err
}

// readCommits returns an attempt for each commit that changes the code. commits has the oldest first.
func (b *batchRun) readCommits(ctx context.Context, repo string, clone ledger.Attempt, commits []string) ([]ledger.Attempt, error) {
	var all []ledger.Attempt
	var previous *Files
	for _, commit := range commits {
		files, err := ReadCommit(ctx, repo, commit, "")
		if err != nil && !errors.As(err, new(*Rejection)) {
			continue // checkClones lists the commit
		}

		// In some courses every push submits. A late edit of the README must not make the code late.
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
		i18n.New("A table names a submitted commit that was not found, so other code is graded", "没有找到表格里写的提交（commit），所以评的是别的代码"),
		i18n.New("Pass the table together with clones that have this commit or tag", "请把表格和含有这个 commit 或标签的克隆一起给出"), rosterAssumption(roster.UnreadCommit))

	r.noteAssumption("newer-than-time",
		i18n.New("The graded code was committed after the deadline, and later than its submission time", "评分用的代码是截止之后才 commit 的，而且晚于它的提交时间"),
		i18n.New("Correct the time in the table, or name the submitted commit in a column commit. Then pass the table together with the clones", "请改正表格里的时间，或在 commit 一列写上学生提交的 commit，再把表格和克隆一起给出"),
		r.compareLateDays(func(_ *roster.Attempt, byTable, byGit int) bool { return byGit > byTable }))
	r.noteAssumption("older-than-time",
		i18n.New("Counted as late, but the Go code was committed before the deadline", "按迟交计分，但 Go 代码在截止之前就已 commit"),
		i18n.New("If the time is that of a later push, correct it in the table, and pass the table again", "如果这是后来某次推送的时间，请在表格里改正，再给出一次"),
		r.compareLateDays(func(a *roster.Attempt, byTable, byGit int) bool {
			// A commit that a table names was submitted at that time, however old it is.
			return r.folder.course.needsTimes() && a.Commit == "" && byGit == 0 && byTable > 0
		}))
}

// compareLateDays finds attempts by their late days for a part that they count for: those that follow from the
// time of the submission, and those that Git's date would give.
func (r *review) compareLateDays(applies func(a *roster.Attempt, byTable, byGit int) bool) subjectFunc {
	c := r.folder.course
	return countedAttemptsWhere(func(g *Grade, a *roster.Attempt) bool {
		submitted, _ := c.resolveTime(a.When(), g.deadlines...)
		if submitted.IsZero() || a.LastChange().IsZero() || a.TimeSource() == courseFileSource {
			return false
		}

		for _, p := range g.lab.Parts {
			due := r.folder.attemptDeadline(g.student, a, p)
			if g.countedFor(p).attempt == a && applies(a, c.latePolicy().Days(due, submitted), c.latePolicy().Days(due, a.LastChange())) {
				return true
			}
		}
		return false
	})
}
