package keyhistory

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

const receiver = `package a
func (kv *KV) receive() {
	m, ok := <-kv.applyCh
	if !ok {
		return
	}
	queue <- m
	go kv.apply(m)
	kv.queue = append(kv.queue, m)
	if now, _ := kv.rf.GetState(); now != term {
		return
	}
	if kv.last[client] >= number {
		return
	}
	done <- reply
	kv.count++
}
type KV struct{ applyCh chan raft.ApplyMsg }`

// scopeOf returns the scope of a trace in which one goroutine runs the given lines.
func scopeOf(source string, lines ...int) *scope {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(source)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	recorder.Execute(0, "a.go", lines...)
	return &scope{run: newRun(recorder.Trace(), Failure{Servers: 1, Groups: 1})}
}

func (s *scope) linesAt(positions []int) (lines []int) {
	for _, at := range positions {
		lines = append(lines, s.lineAt(at).Line)
	}
	return lines
}

func TestOnlyTheApplierIsBlamedForADroppedWrite(t *testing.T) {
	const answered = 10
	for _, c := range []struct {
		name string
		ran  []int
		done int
		want []int
	}{
		{"it forwards to a channel", []int{4, 7}, 5, nil},
		{"it starts a goroutine", []int{4, 8}, 5, nil},
		{"it fills a queue", []int{4, 9}, 5, nil},
		{"it decides nothing", []int{17}, 5, nil},
		{"it compares terms", []int{10}, 5, []int{10}},
		{"it finds a duplicate, and replies", []int{10, 13, 16}, 5, []int{13}},
		{"it is never done", []int{10}, -1, nil},
		{"it is done after the answer", []int{10}, answered + 1, nil},
	} {
		s := scopeOf(receiver, c.ran...)
		got := s.findFinalDecision(&delivery{Goroutine: 1, Done: c.done}, answered)
		if diff := cmp.Diff(c.want, s.linesAt(got)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestAnUnreadableCommandMayBeTheMissingWrite(t *testing.T) {
	first := &operation{isWrite: true, key: "k", value: "<first>"}
	second := &operation{isWrite: true, key: "k", value: "<second>"}
	readable := &delivery{Command: &exectrace.Value{Kind: exectrace.Text, Text: "k <first>"}}
	for _, c := range []struct {
		other *delivery
		want  bool
	}{{&delivery{Snapshot: "state"}, true}, {&delivery{}, false}} {
		r := &run{Trace: new(exectrace.Trace), operations: []*operation{first, second}}
		r.Log.Deliveries = []*delivery{readable, c.other}
		if got := r.isNeverDelivered(second); got != c.want {
			t.Errorf("after %+v: got %t, want %t", c.other, got, c.want)
		}
	}
}

func TestAQueuedWriteIsFollowedToItsApplier(t *testing.T) {
	const service = `package a
func (kv *KV) receive() {
	queue <- m
}
func (kv *KV) apply() {
	for m := range queue {
		if m.CommandValid {
			if now != term {
				continue
			}
		}
	}
}`
	// The hand-made trace has one goroutine, so the receiver is done after its only statement.
	for _, c := range []struct {
		name string
		ran  []int
		want []int
	}{
		{"the applier turns to the next message", []int{3, 6, 7, 8, 6, 7}, []int{8}},
		{"the applier is still busy", []int{3, 6, 7, 8}, nil},
	} {
		s := scopeOf(service, c.ran...)
		d := &delivery{Goroutine: 1, Done: 0, Takeover: &exectrace.Takeover{Goroutine: 1, At: 2}}
		if diff := cmp.Diff(c.want, s.linesAt(s.findFinalDecision(d, len(s.Marks)))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}
