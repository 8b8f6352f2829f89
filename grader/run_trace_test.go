package grader

import (
	"bytes"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
)

// traceOf writes a trace file with the given header and simulator events, and returns the decoded file.
func traceOf(t *testing.T, h sim.Header, records ...sim.Record) *sim.Trace {
	t.Helper()
	rec := sim.NewRecorder(true)
	for i := range records {
		rec.Watch(&records[i])
	}

	var b bytes.Buffer
	if err := rec.WriteTrace(&b, h); err != nil {
		t.Fatal(err)
	}
	tr, err := sim.DecodeTrace(b.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return tr
}

func TestATraceContainsItsViolation(t *testing.T) {
	boot := sim.Record{Kind: sim.RecBoot, Node: 0, Peer: -1, ID: 1}
	line := sim.Record{T: 5, Kind: sim.RecLine, Node: -1, Peer: -1, Name: "election.star:12"}
	broken := sim.Record{T: 9, Kind: sim.RecViolation, Node: 1, Peer: 2, Name: "Election Safety"}
	tr := traceOf(t, sim.Header{
		Lab: "raft", Test: "election/two_candidates", Seed: 4, Servers: 3,
		Failure: map[string]string{"en": "two leaders in term 2"}, Lines: map[string]string{"election.star:12": "c.wait_leader()"},
	}, boot, line, broken)

	got, lab, err := ReadTrace(tr)
	if err != nil {
		t.Fatal(err)
	}
	f := got.Failure
	if f == nil || f.Property != "Election Safety" || f.Section != "§5.2" || f.Kind != check.Safety || f.Time != 9 || f.Server != 1 || f.Seed != 4 ||
		f.Message.En != "two leaders in term 2" || f.Test != "election.star:12" || f.Source != "c.wait_leader()" || len(f.Hints) == 0 {
		t.Errorf("the failure is %+v", f)
	}
	if got.Part != "election" || got.Name != "two_candidates" || got.Title.Zh == "" || got.Runs[0].Hash != tr.Hash.String() || got.Runs[0].Virtual != 9 || lab == nil || lab.File("election.star") == "" {
		t.Errorf("the test is %+v of lab %v", got, lab)
	}

	// The failure is explained from the trace's records alone.
	apply := func(index uint64) sim.Record {
		return sim.Record{T: 3, Kind: sim.RecApply, Node: 1, Peer: -1, Index: index, Data: []byte("7")}
	}
	order := sim.Record{T: 3, Kind: sim.RecViolation, Node: 1, Peer: -1, Name: "Apply Order"}
	got, _, err = ReadTrace(traceOf(t, sim.Header{Lab: "raft", Servers: 3}, boot, apply(1), apply(3), order))
	if err != nil || len(got.Failure.Steps) != 2 || got.Failure.Steps[1].What.En != `server 1 applies "7" at index 3` {
		t.Errorf("the explanation is %+v, %v", got.Failure, err)
	}

	if _, _, err := ReadTrace(traceOf(t, sim.Header{Servers: 1 << 40})); err == nil {
		t.Error("a trace of a trillion servers is read")
	}

	// A trace with an unknown lab or property can still be read.
	got, lab, err = ReadTrace(traceOf(t, sim.Header{Lab: "../mine", Test: "lesson", Servers: 3}, boot, line))
	if err != nil || lab != nil || got.Status != Passed || got.Failure != nil || got.Part != "lesson" || got.Name != "" {
		t.Errorf("a trace of another lab: %+v, %v, %v", got, lab, err)
	}
	got, _, err = ReadTrace(traceOf(t, sim.Header{Servers: 3}, sim.Record{Kind: sim.RecViolation, Node: 0, Peer: -1, Name: "Peace"}))
	if err != nil || got.Failure.Property != "Peace" || got.Failure.Kind != check.Engine || got.Failure.Section != "" {
		t.Errorf("a trace with an unknown property: %+v, %v", got.Failure, err)
	}
}

// A trace stores the client operations that show a failure. Traces are untrusted input, so a malformed history is
// ignored.
func TestATraceCarriesTheHistory(t *testing.T) {
	lines := []check.Operation{{ID: 3, Client: "C0", Call: 5, Return: 9, Operation: `Append("a", "x")`, Result: "OK"}, {ID: 4, Client: "C1", Call: 6, Return: -1, Operation: `Get("a")`}}
	broken := sim.Record{T: 9, Kind: sim.RecViolation, Node: -1, Peer: -1, Name: "Linearizability", Data: []byte("no order")}
	h := sim.Header{Lab: "kv", Test: "faults/storm", Servers: 3, Clients: 2, Extra: encodeHistory(&Failure{History: lines})}
	got, _, err := ReadTrace(traceOf(t, h, broken))
	if err != nil || !slices.Equal(got.Failure.History, lines) {
		t.Errorf("expected %v, found %+v, %v", lines, got.Failure, err)
	}

	if encodeHistory(&Failure{}) != nil || encodeHistory(nil) != nil {
		t.Error("a failure without a history has one in its trace")
	}

	for _, s := range []string{"", "{", `{"id":1}`, `[1]`, `[{"id":-1}]`, `[{"id":1},{"id":1}]`} {
		h.Extra = map[string]string{historyField: s}
		got, _, err := ReadTrace(traceOf(t, h, broken))
		if err != nil || len(got.Failure.History) != 0 {
			t.Errorf("%s: %+v, %v", s, got.Failure, err)
		}
	}
}
