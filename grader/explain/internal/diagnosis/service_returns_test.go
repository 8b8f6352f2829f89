package diagnosis

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

// decodeFields decodes a message such as `WrongLeader:true Err:"OK"`.
func decodeFields(message []byte) []payload.Value {
	v := payload.Value{Kind: "struct"}
	for field := range strings.FieldsSeq(string(message)) {
		name, text, _ := strings.Cut(field, ":")
		value := payload.Value{Kind: "bool", Text: text}
		if strings.HasPrefix(text, `"`) {
			value.Kind = "string"
		}
		v.Fields = append(v.Fields, payload.Field{Name: name, Value: value})
	}
	return []payload.Value{v}
}

func TestAClerkIsBlamedOnlyForACertainRefusal(t *testing.T) {
	for _, c := range []struct {
		name       string
		replies    []string // in the order of their arrivals
		isParallel bool     // all requests are sent before the first reply
		want       bool
	}{
		{"a timeout", []string{`Err:"ErrTimeout"`}, false, true},
		{"a follower", []string{`WrongLeader:true Err:""`}, false, true},
		{"a follower with the result of a duplicate", []string{`WrongLeader:true Err:"OK"`}, false, false},
		{"a TestAndSet that fails", []string{`Failed:true`}, false, false},
		{"a TestAndSet that finds another value", []string{`Err:"ErrWrongValue"`}, false, false},
		{"a timeout after an unknown reply", []string{`Err:"Busy"`, `Err:"ErrTimeout"`}, false, true},
		{"a follower next to an unknown reply", []string{`Err:"NoKey"`, `Err:"ErrWrongLeader"`}, true, false},
		{"only followers", []string{`Err:"ErrWrongLeader"`, `Err:"ErrWrongLeader"`}, true, true},
	} {
		recorder := exectrace.NewRecorder(exectrace.Parse(nil), 1, sim.Never, 1000)
		add := func(message string) int {
			recorder.Watch(&sim.Record{Kind: sim.RecTick, Data: []byte(message)})
			return len(recorder.Trace().Marks) - 1
		}

		o := new(clientOp)
		o.begin = add("")
		for _, reply := range c.replies {
			q := &exectrace.Request{Sent: o.begin}
			if !c.isParallel {
				q.Sent = add("")
			}
			q.Answered = add(reply)
			q.Returned = add("")
			o.tries = append(o.tries, &try{Request: q, operation: o})
		}
		o.end = add("")

		r := &serviceRun{
			replay:  newReplay(recorder.Trace(), new(roles.Roles), nil, nil),
			symptom: ServiceSymptom{Decode: decodeFields}, scalars: map[string][]payload.Field{},
		}
		if got := r.findAcceptedRefusal(o) != nil; got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
