package grader

import (
	"bytes"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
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

	type test struct {
		Part, Name, Hash string
		Virtual          sim.Time
	}
	want := test{Part: "election", Name: "two_candidates", Hash: tr.Hash.String(), Virtual: 9}
	if d := cmp.Diff(want, test{got.Part, got.Name, got.Runs[0].Hash, got.Runs[0].Virtual}); d != "" {
		t.Errorf("the test (-want +got):\n%s", d)
	}
	if got.Title.Zh == "" {
		t.Error("Title.Zh is empty, want the test's title")
	}
	if lab == nil || lab.File("election.star") == "" {
		t.Errorf("got the lab %v, want one with election.star", lab)
	}

	f := got.Failure
	if f == nil {
		t.Fatal("Failure = nil, want the violation of Election Safety")
	}
	wantFailure := Failure{Violation: Violation{
		Property: "Election Safety", Section: "§5.2", Kind: check.Safety, Time: 9, Server: 1, Seed: 4,
		Test: "election.star:12", Source: "c.wait_leader()",
	}}
	gotFailure := Failure{Violation: Violation{
		Property: f.Property, Section: f.Section, Kind: f.Kind, Time: f.Time, Server: f.Server, Seed: f.Seed,
		Test: f.Test, Source: f.Source,
	}}
	if d := cmp.Diff(wantFailure, gotFailure); d != "" {
		t.Errorf("the failure (-want +got):\n%s", d)
	}
	if want := "two leaders in term 2"; f.Message.En != want {
		t.Errorf("the failure's Message = %q, want %q", f.Message.En, want)
	}
}

func TestATraceOfTooManyServersIsRefused(t *testing.T) {
	if _, _, err := ReadTrace(traceOf(t, sim.Header{Servers: 1 << 40})); err == nil {
		t.Error("a trace of a trillion servers is read")
	}
}

func TestATraceOfAnUnknownLabIsRead(t *testing.T) {
	boot := sim.Record{Kind: sim.RecBoot, Node: 0, Peer: -1, ID: 1}
	line := sim.Record{T: 5, Kind: sim.RecLine, Node: -1, Peer: -1, Name: "election.star:12"}
	got, lab, err := ReadTrace(traceOf(t, sim.Header{Lab: "../mine", Test: "lesson", Servers: 3}, boot, line))
	if err != nil {
		t.Fatal(err)
	}

	if lab != nil {
		t.Errorf("got the lab %v, want nil", lab)
	}
	if got.Failure != nil {
		t.Errorf("Failure = %+v, want nil", got.Failure)
	}
	want := TestResult{Status: Passed, Part: "lesson", Name: ""}
	if d := cmp.Diff(want, TestResult{Status: got.Status, Part: got.Part, Name: got.Name}); d != "" {
		t.Errorf("the test (-want +got):\n%s", d)
	}
}

func TestATraceWithAnUnknownPropertyIsRead(t *testing.T) {
	broken := sim.Record{Kind: sim.RecViolation, Node: 0, Peer: -1, Name: "Peace"}
	got, _, err := ReadTrace(traceOf(t, sim.Header{Servers: 3}, broken))
	if err != nil {
		t.Fatal(err)
	}

	f := got.Failure
	want := Failure{Violation: Violation{Property: "Peace", Kind: check.Engine, Section: ""}}
	if d := cmp.Diff(want, Failure{Violation: Violation{Property: f.Property, Kind: f.Kind, Section: f.Section}}); d != "" {
		t.Errorf("the failure (-want +got):\n%s", d)
	}
}

// The violation of a stalled run is recorded after the search for a deadlock, and thus later than the failure.
func TestATraceCarriesTheTimeOfItsFailure(t *testing.T) {
	broken := sim.Record{T: 9, Kind: sim.RecViolation, Node: -1, Peer: -1, Name: string(check.LeaderElected)}
	for name, c := range map[string]struct {
		extra map[string]string
		want  sim.Time
	}{
		"a stall":             {failureExtras(&Failure{Violation: Violation{Time: 5}}), 5},
		"an old trace":        {nil, 9},
		"no number":           {map[string]string{failedAtField: "soon"}, 9},
		"a negative time":     {map[string]string{failedAtField: "-1"}, 9},
		"after the violation": {map[string]string{failedAtField: "10"}, 9},
	} {
		h := sim.Header{Lab: "raft", Test: "election/initial", Servers: 3, Extra: c.extra}
		got, _, err := ReadTrace(traceOf(t, h, broken))
		if err != nil || got.Failure.Time != c.want {
			t.Errorf("%s: got %+v, %v, want a failure at %d", name, got.Failure, err, c.want)
		}
	}
}

// A trace stores the client operations that show a failure. Traces are untrusted input, so a malformed history is
// ignored.
func TestATraceCarriesTheHistory(t *testing.T) {
	lines := []check.Operation{{ID: 3, Client: "C0", Call: 5, Return: 9, Operation: `Append("a", "x")`, Result: "OK"}, {ID: 4, Client: "C1", Call: 6, Return: -1, Operation: `Get("a")`}}
	broken := sim.Record{T: 9, Kind: sim.RecViolation, Node: -1, Peer: -1, Name: "Linearizability", Data: []byte("no order")}
	h := sim.Header{Lab: "kv", Test: "faults/storm", Servers: 3, Clients: 2, Extra: failureExtras(&Failure{
		Violation: Violation{History: lines},
	})}
	got, _, err := ReadTrace(traceOf(t, h, broken))
	if err != nil || !slices.Equal(got.Failure.History, lines) {
		t.Errorf("expected %v, found %+v, %v", lines, got.Failure, err)
	}

	if failureExtras(&Failure{})[historyField] != "" || failureExtras(nil) != nil {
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
