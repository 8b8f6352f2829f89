package session_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

// The operations add and write change a key, as put does. A get must return their value, and not an earlier one.
func TestFreshReadsCoversAllWrites(t *testing.T) {
	const stale = string(check.FreshReads)
	for _, c := range []struct{ name, actions, results, violation string }{
		{"get after add", "client C1 add leader x 2; client C2 get leader x", "[2 2]", ""},
		{"get after write", "client C1 write leader red; client C2 get leader file", "[ok red]", ""},
		{
			"add restores an overwritten value",
			"client C1 put leader x 2; client C1 put leader x 1; client C1 add leader x 1; client C2 get leader x",
			"[ok ok 2 2]", "",
		},
		{
			"refused write overwrites nothing",
			"set leaseMs 100; set fencing true; client C1 lock leader; client C2 lock leader; " +
				"client C2 write leader blue; client C1 write leader red; client C2 get leader file",
			"[granted 1 granted 2 ok refused blue]", "",
		},
		{
			"follower missed an add",
			"client C1 add leader x 1; cut leader follower1; client C1 add leader x 1; client C2 get follower1 x",
			"[1 2 1]", stale,
		},
		{
			"follower missed a write",
			"client C1 put leader file a; cut leader follower1; client C1 write leader b; client C2 get follower1 file",
			"[ok ok a]", stale,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The long election timeout keeps a follower that is cut off from starting an election.
			s := run(t, threeServers+"set reads any\nset electionMs 2000 4000\n")
			s.Advance(5*sim.Second, nil)
			act(t, s, strings.Split(c.actions, "; ")...)

			if got := clientResults(t, s); got != c.results {
				t.Errorf("results = %s, want %s", got, c.results)
			}
			if got := firstViolation(t, s); got != c.violation {
				t.Errorf("violation = %q, want %q", got, c.violation)
			}
		})
	}
}

// With linearizable reads, no interleaving of gets and writes may be reported as a violation.
func TestFreshReadsAcceptsConcurrentWrites(t *testing.T) {
	operations := []string{
		"put - x 1", "add - x 1", "add - x -1", "get - x", "get - x",
		"lock -", "write - red", "write - blue", "get - file",
	}
	for seed := range uint64(40) {
		s := run(t, fmt.Sprintf("raftlab-cluster 1\nkind raft\nservers 3\nclients 3\nseed %d\nset reads %s\n"+
			"set latencyMs 1 60\nset loss 0.1\nset leaseMs 100\nset fencing true\n",
			seed, []string{"log", "index"}[seed%2]))
		rng := sim.NewRNG(seed, 0)

		started := 0
		for range 400 {
			line := fmt.Sprintf("client C%d %s", 1+rng.N(3), operations[rng.N(int64(len(operations)))])
			// Act fails if the client's previous operation is still in progress.
			if _, err := s.Act(line); err == nil {
				started++
			}
			s.Advance(s.Now()+20*sim.Millisecond, nil)
		}

		if got := firstViolation(t, s); got != "" || started < 40 {
			t.Errorf("seed %d: violation %q in %d operations, want none in at least 40", seed, got, started)
		}
	}
}
