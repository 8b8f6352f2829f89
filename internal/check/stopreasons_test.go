package check

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/labs/kit/wire"
)

func TestAMissingRPCMethodListsTheHandlersIfThereAreAny(t *testing.T) {
	for handlers, want := range map[string]string{
		"Raft.Echo": `there is no RPC method "Raft.Vote", only Raft.Echo. `,
		"":          `there is no RPC method "Raft.Vote", because the server has no handlers. `,
	} {
		text, ok := causeOf(wire.Cause("no-method", "Raft.Vote", handlers))
		if !ok || !strings.HasPrefix(text.En, want) {
			t.Errorf("with the handlers %q: got %q, want it to start with %q", handlers, text.En, want)
		}
	}
}
