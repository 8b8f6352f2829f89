package script

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

func TestARepeatedDecodeErrorNamesItsFirstServer(t *testing.T) {
	w := &decodeWatcher{r: &runner{test: &Test{Servers: 3}, outcome: new(Outcome)}}
	for _, server := range []int{1, 2} {
		w.Watch(&sim.Record{Kind: sim.RecNote, Node: server, Name: wire.NoteDecodeError, Data: []byte("Decode(*int): EOF")})
	}
	if got := w.r.outcome.DecodeError.En; !strings.Contains(got, "server 1") {
		t.Errorf("got %q, want the error of server 1", got)
	}
}
