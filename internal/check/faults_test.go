package check

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

func TestANegativeExitCodeKeepsItsSign(t *testing.T) {
	code := int64(-1)
	r := &sim.Record{Kind: sim.RecFault, Name: sim.FaultExit, Index: uint64(code)}
	if got := faultMessage(r, NodeName(0, 3), "", i18n.Text{}, false); !strings.HasSuffix(got.En, " -1") {
		t.Errorf("got %q, want the code -1", got.En)
	}
}

// Plain Go can corrupt the runtime's memory, without any call of the lab's framework.
func TestCorruptedMemoryIsNotCalledAMisuseOfTheFramework(t *testing.T) {
	cause, ok := causeOf(wire.Cause("memory-changed"))
	got := faultMessage(&sim.Record{Kind: sim.RecFault, Name: sim.FaultProtocol}, NodeName(0, 3), "", cause, ok)
	const want = "server 0 was stopped: its memory was corrupted. " +
		"Copying a time.Timer by value can do that, and so can package unsafe"
	if got.En != want {
		t.Errorf("got %q, want %q", got.En, want)
	}
}
