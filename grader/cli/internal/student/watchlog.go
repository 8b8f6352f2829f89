package student

// This file implements the key l of grade watch, which shows the log of one run instead of the report.

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
)

func (c *Commands) logKey() string { return c.Tr("l log", "l 日志") }

// runOnScreen returns the run that the screen is about: the find, the failure, or else a lab's first passing run. It
// returns nil if there is no such run that can be repeated. The caller must hold s.mu.
func (s *watchSession) runOnScreen() (*grader.TestResult, *grader.RunResult) {
	_, isLab := s.subject.(*labWatch)
	switch found, failed := s.last.find, s.last.testToFix(); {
	case s.last.subject != s.subject, s.last.hadEmptyMethods: // the page doesn't show the last result
	case failed != nil && repair.CanRepeat(failed):
		return chooseRun(explain.Alone(failed))
	case found != nil: // a data race
		return found.test, &grader.RunResult{Seed: found.seed, Status: grader.Passed}
	case failed == nil && isLab && s.last.res != nil:
		return firstRun(s.last.res, grader.Passed)
	}
	return nil, nil
}

func (s *watchSession) hasLog() bool {
	_, run := s.runOnScreen()
	return run != nil
}

// toggleLog opens the log, or goes back to the report. The caller must hold s.mu.
func (s *watchSession) toggleLog(ctx context.Context) error {
	if s.log != nil {
		s.log = nil
		s.redraw(screen.Start)
		return nil
	}
	t, run := s.runOnScreen()
	if run == nil {
		return nil
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.cancelLog.Store(&cancel)

	s.screen.Show(s.c.preparingLogPage(), screen.Start)
	var err error
	s.log, err = s.logPage(ctx, t, run)
	s.redraw(screen.Start)
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// cancelLogAndLock locks s.mu for a save or a new result, which must not wait for the log of an older result.
func (s *watchSession) cancelLogAndLock() {
	cancel := s.cancelLog.Load()
	if cancel != nil {
		(*cancel)()
	}
	s.mu.Lock()
}

// logPage returns the page with the log of a run of the last result. The caller must hold s.mu.
func (s *watchSession) logPage(ctx context.Context, t *grader.TestResult, run *grader.RunResult) (*screen.Page, error) {
	program, err := s.last.shownProgram()
	if err != nil {
		return nil, err
	}
	log, err := recording.NewLog(ctx, program, t, run, s.g.logOptions(s.f.show))
	if err != nil {
		return nil, err
	}
	page, err := s.c.logPage(log, s.options())
	if err != nil {
		return nil, err
	}
	page.Keys = s.c.Tr("l back   ", "l 返回   ") + page.Keys
	return page, nil
}
