package check

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestANegativeExitCodeKeepsItsSign(t *testing.T) {
	code := int64(-1)
	r := &sim.Record{Kind: sim.RecFault, Name: sim.FaultExit, Index: uint64(code)}
	if got := faultMessage(r, NodeName(0, 3), "", i18n.Text{}, false); !strings.HasSuffix(got.En, " -1") {
		t.Errorf("got %q, want the code -1", got.En)
	}
}
