package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestOnlyAHandlerInItsFirstWaitMissesItsResult(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (kv *KV) Do() {
			kv.rf.Start(op)
			time.Sleep(pause)
			for !done {
				kv.cond.Wait()
			}
			<-ch
			kv.mu.Lock()
			for !ok {
				ok = end.Call("KV.Move", args, reply)
				time.Sleep(pause)
			}
			for !done {
				select {
				case <-ch:
				default:
				}
				time.Sleep(pause)
			}
			<-ticker.C
		}`)}})
	for _, c := range []struct {
		name string
		ran  []int // lines
		want bool
	}{
		{"it receives", []int{3, 8}, true},
		{"it pauses, and then receives", []int{3, 4, 8}, true},
		{"it waits for a condition", []int{3, 5, 6, 5, 6}, true},
		{"it polls", []int{3, 15, 19, 15, 19}, true},
		{"it only pauses", []int{3, 4}, false},
		{"it only waits for a timer", []int{3, 21}, false},
		{"it is woken, and then waits for a lock", []int{3, 8, 9}, false},
		{"it is woken, and then waits for something else", []int{3, 5, 6, 5, 8}, false},
		{"it retries an RPC", []int{3, 11, 12}, false},
	} {
		recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
		recorder.Execute(0, "a.go", c.ran...)

		r := &serviceRun{replay: newReplay(recorder.Trace(), new(roles.Roles), nil, nil)}
		if got := r.isInFirstWait(0); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}

func TestAnOddDeliveryIsEvidenceAgainstRaft(t *testing.T) {
	delivery := func(index int64) *exectrace.Delivery {
		return &exectrace.Delivery{Server: 1, Index: index, Command: new(exectrace.Value)}
	}
	g := golden.NewTranscript(t)
	for _, c := range []struct {
		name        string
		indexes     []int64 // as they are delivered; Start has returned 1 for the first
		onReference bool
	}{
		{"in order", []int64{1, 2}, false},
		{"repeated", []int64{1, 2, 1}, false},
		{"at another index", []int64{2}, false},
		{"on the reference Raft", []int64{2, 1}, true},
	} {
		r := &serviceRun{replay: &replay{Trace: new(exectrace.Trace)}, symptom: ServiceSymptom{OnReference: c.onReference}}
		for _, index := range c.indexes {
			r.Log.Deliveries = append(r.Log.Deliveries, delivery(index))
		}
		p := &proposal{Start: &exectrace.Start{Returned: true, Index: 1}, server: 1, delivery: r.Log.Deliveries[0]}
		r.proposals, r.proposed = []*proposal{p}, map[string][]*proposal{"": {p}}
		g.Add(c.name, r.describeOddDelivery().En)
	}
}

func TestABusyHandlerIsQuotedAtItsLoop(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (rsm *RSM) Submit() {
			for {
				rsm.try()
			}
		}
		func (rsm *RSM) try() {
			rsm.rf.Start(op)
		}`)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	recorder.Execute(0, "a.go", 4, 8)

	r := &serviceRun{replay: newReplay(recorder.Trace(), new(roles.Roles), nil, nil)}
	if got := r.findCallInLoop(1); got != 0 {
		t.Errorf("got position %d, want 0, the call of try", got)
	}
}
