package batch

// This file locks a results folder, and locates its ledger. The ledger is the append-only log in facts/, with one entry
// for the input of each command.

import (
	"context"
	"path/filepath"

	"github.com/raftlab/raftlab/internal/i18n"
)

// InputError reports input that the instructor must correct or complete. The command changed no grades.
type InputError struct{ Msg i18n.Text }

func (e *InputError) Error() string { return e.Msg.En }

// Message returns the error in both languages.
func (e *InputError) Message() i18n.Text { return e.Msg }

// Lock waits until no other command uses the folder, and returns a Store that is valid until unlock is called. [Run],
// [Merge] and [Report] lock the folder themselves, so Lock is only needed to make a sequence of them atomic. The lock
// is also released when the process exits. The callback `notify` receives the messages of Lock and Merge, and may be
// nil.
func (s *Store) Lock(ctx context.Context, notify func(i18n.Text)) (locked *Store, unlock func(), err error) {
	if s.cache != nil { // the caller already has the lock
		return s, func() {}, nil
	}
	if err := rejectResultsOfCourse(s.dir); err != nil {
		return nil, nil, err
	}
	return s.lock(ctx, notify)
}

// lock is like Lock, but also accepts the results folder of a course.
func (s *Store) lock(ctx context.Context, notify func(i18n.Text)) (locked *Store, unlock func(), err error) {
	if notify == nil {
		notify = func(i18n.Text) {}
	}

	unlock, err = folderLock{dir: s.dir, file: ".lock", notify: notify}.acquire(ctx)
	if err != nil {
		return nil, nil, errCannotLock(s.dir, err)
	}
	return &Store{dir: s.dir, cache: newCache(s.dir), notify: notify, export: s.export}, unlock, nil
}

func (s *Store) ledgerDir() string { return filepath.Join(s.dir, "facts") }
