package diagnosis

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// The cause lists the panicking line and its caller. It omits the frame outside the student's code (kit.go), and the
// go statement that started the goroutine.
func TestStoppedNamesTheCallers(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go",
		Data: []byte("package a\nfunc f() { panic(1) }\nfunc g() { f() }\nfunc h() { go g() }")}})

	var got []string
	for _, l := range Stopped(code, check.NoPanic,
		"panic: 1\n\nx()\n\tkit.go:9\nf()\n\ta.go:2\ng()\n\ta.go:3\ncreated by h\n\ta.go:4", 0, 0).Lines {
		got = append(got, l.Function+" "+l.Place())
	}

	if want := "f a.go:2, g a.go:3"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestAWaitTakesTheLockOnlyWhenItEnds(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package a\nfunc f() {\ncond.Wait()\nch <- 1\n}")}})
	c := SendsWithLock(code, "Mutex held for 5 us by a.f at a.go:3\n\ngoroutine 7 [chan send]:\na.f(...)\n\ta.go:4", 0, 0)
	if got, want := c.Lines[1].Role.En, "takes the lock again when it wakes up"; got != want {
		t.Errorf("got the label %q, want %q", got, want)
	}
}

func TestSendsWithLockNeedsOneSenderInTheHolder(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package a\nfunc f() {\nmu.Lock()\nch <- 1\n}")}})
	const lock, sender = "Mutex held for 5 us by a.f at a.go:3", "\n\ngoroutine 7 [chan send]:\na.f(...)\n\ta.go:4"

	if c := SendsWithLock(code, lock+sender, 0, 0); c == nil || c.Lines[0].Text != "ch <- 1" || c.Lines[1].Text != "mu.Lock()" {
		t.Errorf("got %+v, want the send and the lock", c)
	}

	// There is no cause if no goroutine is sending, if two are, or if the sender isn't in the function that took the
	// lock.
	for _, rest := range []string{"", sender + sender, strings.Replace(sender, "a.f", "a.g", 1)} {
		if c := SendsWithLock(code, lock+rest, 0, 0); c != nil {
			t.Errorf("%q: got %+v, want nothing", rest, c)
		}
	}
}

// The goroutine that holds a lock last reached line 4. holderRole may describe that line as "waits for a lock" only if
// the goroutine's stack trace also shows line 4.
func TestOnlyAStackProvesThatTheHolderWaits(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package a\nfunc f() {\nmu.Lock()\nother.Lock()\n}")}})
	for stack, want := range map[string]string{
		"goroutine 7 [sync.Mutex.Lock]:\na.f(...)\n\ta.go:4": "waits for a lock",
		"goroutine 7 [sync.Mutex.Lock]:\na.f(...)\n\ta.go:3": "runs while the lock is held",
		"": "runs while the lock is held",
	} {
		if got := holderRole(code, stack, Line{CauseLine: grader.CauseLine{File: "a.go", Line: 4}}); got.En != want {
			t.Errorf("%q: got %q, want %q", stack, got.En, want)
		}
	}
}

func TestOnlyAPanicOrAnExitHasAPlaceInItsStack(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package a\nfunc f() { g() }")}})
	for broken, want := range map[check.Property]grader.Verb{
		check.NoPanic: grader.Panics, check.NoExit: grader.Exits, check.NoBusyLoop: "",
	} {
		var got grader.Verb
		if p := Stopped(code, broken, "f()\n\ta.go:2", 0, 0).Place; p != nil {
			got = p.Verb
		}
		if got != want {
			t.Errorf("%s: got the verb %q, want %q", broken, got, want)
		}
	}
}

// The trace lists the inlined wrapper before its call, so the waiting goroutine seems to get past Lock.
func TestAGoroutineThatWaitsInAWrapperIsNotTheHolder(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (rf *Raft) acquire() {
			rf.mu.Lock()
		}
		func (rf *Raft) vote() {
			rf.acquire()
			rf.voted = true
			return
		}
		func (rf *Raft) follow() {
			rf.acquire()
			rf.release()
		}`)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	for _, lines := range [][]int{{6, 3, 7, 8}, {3, 11}} {
		g := exectrace.Script(recorder, 0)
		for _, line := range lines {
			g.Execute(code.At("a.go", line))
		}
	}

	c := Deadlock(recorder.Trace(), "Mutex held for 5 us by a.acquire at a.go:3", 0)
	if want := "returns-with-lock(0, vote)"; c == nil || c.Sentence.Data() != want {
		t.Errorf("got %+v, want %q", c, want)
	}
}
