package session_test

import (
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/session"
)

var seeds = flag.Uint64("seeds", 150, "number of seeds that TestRandomControls runs")

// playground starts like the playground's default cluster: S0 leads, and three entries are committed.
func playground(t *testing.T, setup string) *session.Session {
	return run(t, "raftlab-cluster 1\nkind raft\nfromZero\nclients 1\nset preVote false\n"+setup+
		"\nat 100000000 timeOut S0\nat 200000000 propose S0 3 a\nuntil 500000000\n")
}

// play executes rows of actions, such as "crash S0; restart S0", and runs the cluster for a second after each row.
func play(t *testing.T, s *session.Session, rows ...string) {
	t.Helper()
	for _, row := range rows {
		for line := range strings.SplitSeq(row, "; ") {
			if _, err := s.Act(line); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		}
		s.Advance(s.Now()+sim.Second, nil)
	}
}

// violations returns the properties that a run violated. It fails the test if a server could not restart.
func violations(t *testing.T, s *session.Session) (names []string) {
	t.Helper()
	_, _, err := sim.WalkTrace(s.Trace(), func(r *sim.Record) error {
		switch r.Kind {
		case sim.RecFault:
			return fmt.Errorf("S%d failed: %s", r.Node, r.Data)
		case sim.RecViolation:
			names = append(names, r.Name)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, s.Script())
	}
	return names
}

const restartThree = "crash S0; crash S1; crash S2; restart S0; restart S1; restart S2"

func TestRunContinuesAfterCommittedEntryIsLost(t *testing.T) {
	for _, last := range []string{"healAll", "set persistence true; healAll"} {
		s := playground(t, "servers 5")
		play(t, s, "set persistence false; partition S3,S4/rest; "+restartThree,
			"timeOut follower1", "propose leader 1 x", last, "wait")
		if got := violations(t, s); !slices.Contains(got, "State Machine Safety") {
			t.Errorf("%s: the violations are %q, want State Machine Safety", last, got)
		}
		if states := s.States(); len(states[4].Log) != 1 || !slices.Equal(states[4].Log, states[0].Log) {
			t.Errorf("%s: S4 has the log %v, want only S0's new entry %v", last, states[4].Log, states[0].Log)
		}
	}
}

func TestRestartSkipsForgottenSnapshot(t *testing.T) {
	for _, persistence := range []string{"false", "true"} {
		s := playground(t, "servers 3\nset snapshotEvery 5")
		play(t, s, "propose S0 3 b", "set persistence false; "+restartThree, "propose leader 1 x",
			"set persistence "+persistence+"; crash S1; restart S1")
		violations(t, s)
		if got := s.States()[1]; got.First != 1 || len(got.Log) != 1 {
			t.Errorf("persistence %s: S1 has the state %+v, want only the new entry", persistence, got)
		}
	}
}

// The forgotten entries have a higher term than the one that the server saved last.
func TestRestartSkipsForgottenEntries(t *testing.T) {
	s := playground(t, "servers 3")
	play(t, s, restartThree, restartThree, "propose leader 1 b", "set persistence false; "+restartThree)
	want := s.States()[1].Term

	play(t, s, "set persistence true; set preVote true; partition S1/rest; crash S1; restart S1")
	violations(t, s)
	if got := s.States()[1]; got.Term != want || len(got.Log) != 0 {
		t.Errorf("S1 has the state %+v, want term %d and an empty log", got, want)
	}
}

// In these rows of actions, @ stands for a random server, # for a number of servers, and ? for true or false.
var (
	basicControls = []string{
		"crash @; restart down1", "crash leader; restart down1", "restart down1; restart down1", restartThree,
		"propose leader # v", "propose leader 1 w", "propose @ 2 u", "timeOut @", "partition @,@/rest", "healAll",
	}
	otherControls = []string{
		"crash @", "crash @ save", "crash @ before save", "crash @ send", "crash @ before apply",
		"cut @ all", "heal @ @", "drop @ @", "delay leader @ #00", "delay @ leader #00", "duplicate @ @ #00",
		"client C1 put - x #", "client C1 get @ x", "client C1 lock -", "work C1 #00",
		"set electionMs 1#0 3#0", "set heartbeatMs #5", "set latencyMs # #0", "set loss 0.#", "set loss 0",
		"set maxPending #", "set members #", "set snapshotEvery #", "set reads index", "set reads log",
		"set preVote ?", "set checkQuorum ?", "set randomTimeouts ?",
	}
	unsafeControls = []string{
		"set persistence false", "set persistence ?", "set commitRule ?", "set jointConsensus ?; set members #",
		"set reads any", "set majority ?", "set oneVote ?", "set logCheck ?", "set electionRestriction ?",
	}
)

// fillIn replaces the placeholders in a row of actions.
func fillIn(row string, servers int64, r *sim.RNG) string {
	var b strings.Builder
	for _, c := range row {
		switch c {
		case '@':
			fmt.Fprint(&b, "S", r.N(servers))
		case '#':
			fmt.Fprint(&b, 1+r.N(servers))
		case '?':
			fmt.Fprint(&b, r.Chance(0.5))
		default:
			b.WriteRune(c)
		}
	}
	return b.String()
}

// TestRandomControls uses the playground's controls and switches at random. Nothing may panic, and every restart must
// succeed. Every fourth run leaves the safety rules on, and must violate no property.
func TestRandomControls(t *testing.T) {
	for seed := range *seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			r := sim.NewRNG(seed, 0)
			servers, safe := 2+r.N(4), seed%4 == 0
			setup := []string{"", "\nset snapshotEvery #", "\nset members #", "\nset members #\nset snapshotEvery #"}[r.N(4)]
			s := playground(t, fmt.Sprintf("servers %d\nseed %d%s", servers, seed, fillIn(setup, servers, r)))

			// Each run leaves out most of the other controls, so that it uses the remaining ones more often.
			controls := slices.DeleteFunc(slices.Clone(otherControls), func(string) bool { return r.Chance(0.8) })
			controls = append(controls, basicControls...)
			if !safe {
				controls = append(controls, unsafeControls...)
			}

			var row string
			defer func() {
				if p := recover(); p != nil {
					t.Errorf("panic during or after %q: %v\n%s\n%s", row, p, s.Script(), debug.Stack())
				}
			}()
			for range 60 {
				row = fillIn(controls[r.N(int64(len(controls)))], servers, r)
				for line := range strings.SplitSeq(row, "; ") {
					_, _ = s.Act(line) // the cluster refuses some actions, such as "crash leader" during an election
				}
				s.Advance(s.Now()+r.Between(0, 400*sim.Millisecond), nil)
			}
			if got := violations(t, s); safe && len(got) > 0 {
				t.Errorf("all rules are on, but the run violates %q:\n%s", got, s.Script())
			}
		})
	}
}

// Shared links contain the run's hash. This one is from a release.
func TestSnapshotsAndIgnoredDisksKeepTheReleasedHash(t *testing.T) {
	s := playground(t, "servers 3\nset snapshotEvery 5")
	play(t, s, "crash S2", "propose S0 70 b", "propose S0 9 c", "restart S2", "set persistence false; crash S1; restart S1")
	if got, want := s.Hash(), "e617b6f27a0a31582e0b507a313806acaf681aa069858bd724dbaa3367326959"; got != want {
		t.Errorf("the hash is %s, want %s", got, want)
	}
}

// S1 ignores its log at the first restart, and finds it again at the second.
func TestPersistenceOffAndOnKeepsTheReleasedHash(t *testing.T) {
	s := playground(t, "servers 3")
	play(t, s, "set persistence false; crash S1; restart S1; set persistence true; crash S1; restart S1")
	if got, want := s.Hash(), "a94f77ae4fd1a9428742533a4a7132dc3454533a9d104f3ee8dc131bd7bd67c4"; got != want {
		t.Errorf("the hash is %s, want %s", got, want)
	}
}
