package batch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file handles submissions that are Git clones. A student can push after submitting, so the checked-out files may
// not be the submitted code. If a roster names the submitted commits, those commits are graded instead.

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
	var previous *intake.Files
	for _, commit := range commits {
		files, err := intake.ReadCommit(ctx, repo, commit, "")
		if err != nil && !errors.As(err, new(*verdict.Rejection)) {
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
