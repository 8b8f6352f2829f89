package check

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/internal/sim/tester"
)

// restart stands for a restart of the server in a list of applied indexes.
const restart = -1

// applyIndexes lets the only server of a cluster accept five commands, and then apply the given indexes. It returns the
// violation that ended the run, and the checks of the violations that were tolerated.
func applyIndexes(tolerate []tester.Check, indexes []int) (ended *Violation, tolerated []tester.Check) {
	c := New(1, Settings{Tolerate: tolerate, Harmless: func(v *Violation) { tolerated = append(tolerated, v.Check) }}, nil)
	for i := uint64(1); i <= 5; i++ {
		c.Watch(&sim.Record{Kind: sim.RecRequest, Name: string(request.Start), ID: i, Data: []byte{byte(i)}})
		c.Watch(&sim.Record{Kind: sim.RecRespond, ID: i, Index: i, Term: 1, Flag: true})
	}

	for _, index := range indexes {
		if index == restart {
			c.Watch(&sim.Record{Kind: sim.RecBoot, ID: 2})
		} else {
			c.Watch(&sim.Record{Kind: sim.RecApply, Index: uint64(index), Data: []byte{byte(index)}})
		}
	}
	return c.Violation(), slices.DeleteFunc(tolerated, func(check tester.Check) bool { return check == "" })
}

func TestEachTesterJudgesTheOrderOfIndexes(t *testing.T) {
	testers := [][]tester.Check{tester.Raft.Lacks(2024), tester.Raft.Lacks(2025), tester.RaftSnapshots.Lacks(2024)}
	for _, x := range []struct {
		name    string
		indexes []int
		check   tester.Check
		fails   [3]bool // for each of the testers
	}{
		{"in order", []int{1, 2, restart, 1, 2, 3}, "", [3]bool{}},
		{"the placeholder", []int{0, 1, 2}, tester.Placeholder, [3]bool{false, false, true}},
		{"an entry twice", []int{1, 2, 1, 3}, tester.RepeatedEntry, [3]bool{false, false, true}},
		{"no replay", []int{1, 2, restart, 3, 4}, tester.NoReplay, [3]bool{false, true, true}},
		{"a gap", []int{1, 3}, "", [3]bool{true, true, true}},
		{"a gap after a restart", []int{1, 2, restart, 4}, "", [3]bool{true, true, true}},
	} {
		for i, lacks := range testers {
			ended, tolerated := applyIndexes(lacks, x.indexes)
			var want []tester.Check
			if !x.fails[i] && x.check != "" {
				want = append(want, x.check)
			}
			if (ended != nil) != x.fails[i] {
				t.Errorf("%s, tester %d: the run ended with %v, want a violation: %t", x.name, i, ended, x.fails[i])
			}
			if ended != nil && ended.Check != x.check {
				t.Errorf("%s, tester %d: the violation's Check = %q, want %q", x.name, i, ended.Check, x.check)
			}
			if !slices.Equal(tolerated, want) {
				t.Errorf("%s, tester %d: tolerated %q, want %q", x.name, i, tolerated, want)
			}
		}
	}
}

func TestARepeatedIndexWithAnotherCommandIsNeverTolerated(t *testing.T) {
	c := New(1, Settings{Tolerate: tester.Raft.Lacks(2024), Harmless: func(*Violation) {}}, nil)
	c.Watch(&sim.Record{Kind: sim.RecApply, Index: 1, Data: []byte("a")})
	c.Watch(&sim.Record{Kind: sim.RecApply, Index: 1, Data: []byte("b")})
	if v := c.Violation(); v == nil || v.Property != ApplyOrder {
		t.Errorf("want a violation of Apply Order, got %v", v)
	}
}

func TestTheMessageTellsARepeatedIndexFromAGap(t *testing.T) {
	for want, indexes := range map[string][]int{
		"server 0 applied index 1 twice":               {1, 1},
		"server 0 applied index 3 right after index 1": {1, 3},
	} {
		if v, _ := applyIndexes(nil, indexes); v == nil || v.Message.En != want {
			t.Errorf("%v: got %v, want %q", indexes, v, want)
		}
	}
}

func TestOnlySimultaneousLeadersAreAlwaysAViolation(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		c := New(3, Settings{Tolerate: []tester.Check{tester.SuccessiveLeaders}, Harmless: func(*Violation) {}}, nil)
		leads := &sim.Status{Term: 1, Role: sim.Leader}
		c.Watch(&sim.Record{Kind: sim.RecObserve, Node: 0, Status: leads})
		if crashes {
			c.Watch(&sim.Record{Kind: sim.RecCrash, Node: 0})
		}
		c.Watch(&sim.Record{Kind: sim.RecObserve, Node: 1, Status: leads})
		if v := c.Violation(); (v == nil) != crashes {
			t.Errorf("if the first leader crashes: %t, got the violation %v", crashes, v)
		}
	}
}
