package student

import (
	"context"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// If the save waited for the log, this test would deadlock.
func TestASaveCancelsTheLogThatIsBeingPrepared(t *testing.T) {
	s := &watchSession{finds: findState{isCurrent: true}}
	preparing, cancel := context.WithCancel(t.Context())
	s.mu.Lock()
	s.cancelLog.Store(&cancel)
	context.AfterFunc(preparing, s.mu.Unlock)

	s.forgetPass()
	if s.finds.isCurrent {
		t.Error("the session hasn't noticed the save")
	}
}

func TestOnlyAResultOnTheScreenHasALog(t *testing.T) {
	failed := grader.TestResult{
		Status: grader.Failed, Failure: new(grader.Failure), Runs: []grader.RunResult{{Status: grader.Failed}},
	}
	res := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{failed}}}}
	exam := new(examWatch)
	for name, c := range map[string]struct {
		graded                watchSubject
		hadEmptyMethods, want bool
	}{
		"the exam":                   {graded: exam, want: true},
		"the step before it":         {graded: new(exerciseWatch)},
		"an exam with empty methods": {graded: exam, hadEmptyMethods: true},
	} {
		last := watchResult{res: res, explainable: res, subject: c.graded, hadEmptyMethods: c.hadEmptyMethods}
		s := &watchSession{subject: exam, last: last}
		if got := s.hasLog(); got != c.want {
			t.Errorf("after grading %s, hasLog = %v, want %v", name, got, c.want)
		}
	}
}
