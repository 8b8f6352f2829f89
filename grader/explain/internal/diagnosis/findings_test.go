package diagnosis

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
	new(Findings).Guard(func() { panic("a bug") })
}

func TestPanicInAnalysisLeavesUsersANote(t *testing.T) {
	panicsEndTests = false
	defer func() { panicsEndTests = true }()

	f := new(Findings)
	f.Guard(func() { panic("a bug") })
	if len(f.Notes) != 1 || !strings.Contains(f.Notes[0].Text.En, "(a bug). The verdict is not affected.") {
		t.Errorf("got %v", f.Notes)
	}
}
