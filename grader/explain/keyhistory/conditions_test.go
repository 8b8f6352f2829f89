package keyhistory

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestAValueBelongsToAFieldThatTheLineReads(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (kv *KV) Put(args *Args) {
			result := kv.submit(args)
			if result.SN == args.SN {}
			if kv.SN > 0 {}
			if kv.clerk.SN > 0 {}
		}`)}})
	field := func(name string, v exectrace.Value) exectrace.Part {
		return exectrace.Part{Step: exectrace.Step{Kind: exectrace.Field, Name: name}, Value: &v}
	}
	number := field("SN", exectrace.Value{Number: 49})
	clerk := field("clerk", exectrace.Value{Kind: exectrace.Struct, Parts: []exectrace.Part{number}})
	state := &exectrace.Value{Kind: exectrace.Struct, Parts: []exectrace.Part{number, clerk}}

	s := &scope{run: &run{Trace: &exectrace.Trace{Code: code}}}
	for line, want := range map[int][]string{4: nil, 5: {"SN"}, 6: {"clerk.SN"}} {
		if got := slices.Sorted(maps.Keys(s.valuesFor(code.At("a.go", line), state, nil))); !slices.Equal(got, want) {
			t.Errorf("line %d: got %v, want %v", line, got, want)
		}
	}
}

func TestAValueThatTheBlockChangesIsLeftOut(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (kv *KV) apply() {
			isNew := kv.Last < kv.Limit
			kv.Last++
		}`)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	recorder.ExecuteBlock(0, "a.go", 3, 4)
	state := func(at int, last int64) exectrace.State {
		return exectrace.State{At: at, Value: &exectrace.Value{Kind: exectrace.Struct, Parts: []exectrace.Part{
			{Step: exectrace.Step{Kind: exectrace.Field, Name: "Last"}, Value: &exectrace.Value{Number: last}},
			{Step: exectrace.Step{Kind: exectrace.Field, Name: "Limit"}, Value: &exectrace.Value{Number: 9}},
		}}}
	}

	s := &scope{run: &run{Trace: recorder.Trace(), states: []exectrace.State{state(0, 4), state(1, 5)}}}
	if got := slices.Sorted(maps.Keys(s.valuesReadAt(0, nil))); !slices.Equal(got, []string{"Limit"}) {
		t.Errorf("got values for %v, want one for Limit alone", got)
	}
}
