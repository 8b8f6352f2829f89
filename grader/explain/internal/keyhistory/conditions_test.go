package keyhistory

import (
	"maps"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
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
		if got := slices.Sorted(maps.Keys(s.valuesFor(code.At("a.go", line), state, input{}))); !slices.Equal(got, want) {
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

	s := &scope{run: &run{Trace: recorder.Trace(), states: []steps.Change{{State: state(0, 4)}, {State: state(1, 5)}}}}
	if got := slices.Sorted(maps.Keys(s.valuesReadAt(0, input{}))); !slices.Equal(got, []string{"Limit"}) {
		t.Errorf("got values for %v, want one for Limit alone", got)
	}
}

func TestALookupShowsItsEntryAndNotTheLengthOfTheMap(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (kv *KV) apply(op Op) {
			if s := kv.last[op.Client]; s.seq == op.Seq {}
			if len(kv.last) > 0 {}
		}`)}})
	holding := func(kind exectrace.ValueKind, step exectrace.Step, v *exectrace.Value) *exectrace.Value {
		return &exectrace.Value{Kind: kind, Parts: []exectrace.Part{{Step: step, Value: v}}}
	}
	session := holding(exectrace.Struct, exectrace.Step{Kind: exectrace.Field, Name: "seq"}, &exectrace.Value{Number: 4})
	last := holding(exectrace.Map, exectrace.Step{Kind: exectrace.Index, Name: "7"}, session)
	state := holding(exectrace.Struct, exectrace.Step{Kind: exectrace.Field, Name: "last"}, last)

	s := &scope{run: &run{Trace: &exectrace.Trace{Code: code}}}
	for _, c := range []struct {
		line int
		in   input
		want []string
	}{
		{3, input{scalars: map[string]string{"Client": "7"}}, []string{"last[7].seq"}},
		{3, input{}, nil},
		{4, input{}, []string{"len(last)"}},
	} {
		if got := slices.Sorted(maps.Keys(s.valuesFor(code.At("a.go", c.line), state, c.in))); !slices.Equal(got, c.want) {
			t.Errorf("line %d with %v: got %v, want %v", c.line, c.in.scalars, got, c.want)
		}
	}
}
