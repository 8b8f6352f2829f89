package activity

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// source is the student's code in these tests. The stack dumps below refer to its line numbers.
const source = `package raft
func (rf *Raft) loop() {
	rf.mu.Lock()
	rf.ring()
	go rf.ring()
}
func (rf *Raft) ring() {
	rf.bell <- true
	rf.role, rf.vote = leader, nobody
	rf.mode = fast
	if rf.mode == quick || rf.term > limit {
	}
}
const (
	follower = Role(iota + 1)
	leader
	nobody = -1
	limit = 2
	fast = 1
	quick = 1
)
`

func parse() *exectrace.Code {
	return exectrace.Parse([]exectrace.File{{Path: "raft.go", Compiled: "lab/raft.go", Data: []byte(source)}})
}

// Goroutines 1 and 2 are blocked at the same line, so they become one Wait. Goroutine 4 runs none of the student's
// code, so it is omitted.
func TestWaitsFoldStacks(t *testing.T) {
	const rings = "ring()\n\tlab/raft.go:8 +0x1\nloop()\n\tlab/raft.go:4\n\n"
	const dump = "goroutine 1 [chan send]:\n" + rings + "goroutine 2 [chan send, 2 minutes]:\n" + rings +
		"goroutine 3 [sleep]:\ntime.Sleep()\n\ttime.go:3\nloop()\n\tlab/raft.go:3\n\n" + // paused by the simulation
		"goroutine 4 [select]:\nserve()\n\tkit.go:3\ncreated by loop in goroutine 1\n\tlab/raft.go:5\n"

	var got []string
	for _, w := range Waits(parse(), dump) {
		got = append(got, fmt.Sprintf("%d %s %s %s", w.Count, w.Function, w.At.Place(), w.State.En))
	}

	want := []string{"1 loop raft.go:3 is in this statement", "2 loop raft.go:8 waits to send on a channel"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A wait in an old stored result has only its text. It must get the same kind as a new wait.
func TestOldAndNewWaitsHaveTheSameKind(t *testing.T) {
	for _, c := range []struct {
		state, oldText string
		want           grader.WaitKind
	}{
		{"chan send (nil chan)", "sends on a nil channel", grader.OnNilChannel},
		{"chan receive (nil chan)", "receives from a nil channel", grader.OnNilChannel},
		{"sync.Cond.Wait", "waits in Cond.Wait", grader.OnCond},
		{"sync.WaitGroup.Wait", "waits in WaitGroup.Wait", ""},
		{"chan send", "waits to send on a channel", ""},
	} {
		waits := Waits(parse(), "goroutine 1 ["+c.state+"]:\nring()\n\tlab/raft.go:8\n")
		if len(waits) != 1 || waits[0].Kind != c.want {
			t.Errorf("%s: got %+v, want the kind %q", c.state, waits, c.want)
		}

		var old grader.Wait
		stored := fmt.Sprintf(`{"count": 2, "state": {"en": %q, "zh": ""}}`, c.oldText)
		if err := json.Unmarshal([]byte(stored), &old); err != nil || old.Kind != c.want || old.Count != 2 {
			t.Errorf("%s: got %+v and %v, want the kind %q", stored, old, err, c.want)
		}
	}
}

func TestConstantsNameOnlyTheirFields(t *testing.T) {
	known := FindConstants(parse())
	for _, c := range []struct{ field, value, want string }{
		{"role", "2", "leader"},
		{"role", "1", "follower"},
		{"role", "-1", "-1"},
		{"vote", "-1", "nobody"},
		{"vote", "2", "2"},
		{"term", "2", "2"},
		{"mode", "1", "1"}, // ambiguous: both fast and quick are 1
	} {
		if got := known.NameOf(c.field, c.value); got != c.want {
			t.Errorf("%s=%s: got %s, want %s", c.field, c.value, got, c.want)
		}
		if got := known.ValueOf(c.field, c.want); got != c.value {
			t.Errorf("%s=%s: got the value %s, want %s", c.field, c.want, got, c.value)
		}
	}
}

// The lab's RPC package can delay a request by sleeping inside Call. The report must not claim that the student's code
// sleeps.
func TestDelayedCallWaitsForItsReturn(t *testing.T) {
	const clerk = "package kv\nfunc get() {\n\tserver.Call()\n}"
	code := exectrace.Parse([]exectrace.File{{Path: "client.go", Compiled: "lab/client.go", Data: []byte(clerk)}})

	waits := Waits(code, "goroutine 1 [sleep]:\nget()\n\tlab/client.go:3\n")
	if len(waits) != 1 || waits[0].State.En != "waits for Call to return" {
		t.Errorf("got %+v", waits)
	}
}

func TestAGoroutineIsNoCallOfTheFunctionThatStartedIt(t *testing.T) {
	const source = "package raft\nfunc Start() {\n\tgo func() {\n\t\tmu.Lock()\n\t}()\n}"
	code := exectrace.Parse([]exectrace.File{{Path: "raft.go", Compiled: "lab/raft.go", Data: []byte(source)}})

	waits := Waits(code, "goroutine 1 [sync.Mutex.Lock]:\nStart.func1()\n\tlab/raft.go:4\n")
	if len(waits) != 1 || waits[0].Function != "go func in Start" {
		t.Errorf("got %+v", waits)
	}
}
