package grader

import (
	"strings"
	"testing"
)

func TestPanicInAnalysisEndsTests(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the panic was discarded")
		}
	}()
	new(Failure).analyze(func() { panic("a bug") })
}

func TestPanicInAnalysisLeavesUsersANote(t *testing.T) {
	panicsEndTests = false
	defer func() { panicsEndTests = true }()

	f := new(Failure)
	f.analyze(func() { panic("a bug") })
	if len(f.Evidence) != 1 || !strings.Contains(f.Evidence[0].En, "(a bug). The verdict is not affected.") {
		t.Errorf("got %v", f.Evidence)
	}
}
