package guest

// This file pauses random goroutines for up to 4.5 s, as an overloaded computer may. The code calls a pause a hold.

import (
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// At most 1/lookOdds of the calls of sched.Point are considered for a pause, since each needs a stack trace.
	lookOdds = 3
	// siteInterval is the minimum average time between two pauses at one call site. Without it, a polling loop would
	// be paused all the time, and the rest of the program hardly ever.
	siteInterval = 3 * time.Second
	// siteDepth is the number of stack frames that identify a call site. The innermost may be just a lock helper.
	siteDepth = 3
)

// holdMillis lists the possible lengths of a pause in ms. Each pause is randomly extended by up to 50%.
var holdMillis = [...]int64{10, 120, 120, 700, 1500, 3000}

// holds decides which goroutines of a server are paused, and for how long.
type holds struct {
	random  uint64        // state of the xorshift64 generator, which must not be 0
	release chan struct{} // closed to resume all paused goroutines
	sites   []site        // a slice, because creating a map would consume the runtime's random numbers
	second  int64         // the current second of virtual time
	looks   int64         // how many calls of sched.Point were considered for a pause in that second
}

type site struct { // a place in the student's code where goroutines can be paused
	lines string // the result of holdableLines
	seen  int64  // virtual time in ns at which the site was last considered for a pause
}

// draw returns a random number in [0, n).
func (h *holds) draw(n int64) int64 {
	h.random ^= h.random << 13
	h.random ^= h.random >> 7
	h.random ^= h.random << 17
	return int64(h.random>>1) % n
}

// considers randomly decides whether the current call of sched.Point is a candidate for a pause.
func (h *holds) considers(now int64) bool {
	if second := now / int64(time.Second); second != h.second {
		h.second, h.looks = second, 0
	}
	if h.draw(lookOdds+h.looks/8) != 0 { // the chance falls with the number of candidates in this second
		return false
	}
	h.looks++
	return true
}

// duration returns how long to pause a goroutine, usually 0. The parameter `lines` identifies the call site.
func (h *holds) duration(lines string, now int64) time.Duration {
	i := 0
	for i < len(h.sites) && h.sites[i].lines != lines {
		i++
	}
	if i == len(h.sites) {
		h.sites = append(h.sites, site{lines, now - int64(siteInterval)/3}) // gives the first visit a 1/3 chance
	}
	rested := now - h.sites[i].seen // the chance of a pause is proportional to this time
	h.sites[i].seen = now
	if h.draw(int64(siteInterval)) >= rested {
		return 0
	}
	ms := holdMillis[h.draw(int64(len(holdMillis)))]
	return time.Duration(ms+h.draw(ms/2)) * time.Millisecond
}

// setHolds resumes all paused goroutines, and turns further pauses on or off.
func (s *server) setHolds(on bool) {
	if s.holds.release != nil {
		close(s.holds.release)
	}
	s.holds.release, sched.Unlocked = nil, nil
	if on && sched.Tracking {
		s.holds.release, sched.Unlocked = make(chan struct{}), s.hold
	}
}

// asInSandbox normally returns x. When the debugger replays a run, it returns the x of the original run instead.
var asInSandbox = func(x uint64) uint64 { return x }

// hold sometimes pauses the calling goroutine. While pauses are on, sched.Point calls it through sched.Unlocked.
func (s *server) hold() {
	if s.unstarted || !s.holds.considers(sched.Now()) {
		return
	}
	//lint:ignore SA4006 the variable only looks unused because staticcheck sees a stub of emit that panics
	release := s.holds.release // read it now, because setHolds may replace it while holdableLines runs
	lines := holdableLines()
	if lines == "" {
		return
	}
	hide() // begins a critical section, which show() ends
	d := s.holds.duration(lines, sched.Now())
	show()
	// The debugger must reuse the original run's decision, because its build can report different line numbers.
	d, s.holds.random = time.Duration(asInSandbox(uint64(d))), asInSandbox(s.holds.random)
	if d == 0 {
		return
	}
	s.emit(&wire.Frame{Kind: wire.FxNote, Name: wire.NoteHold, X: []byte(d.String() + lines)})
	t := time.NewTimer(d)
	select {
	case <-t.C:
	case <-release:
		t.Stop()
	}
}

// holdableLines returns the innermost lines of the student's code on the stack, as in " raft.go:42 raft.go:17". It
// returns "" to forbid a pause inside the grader's own calls of GetState and Snapshot. A paused GetState would report
// an outdated state. A paused Snapshot could be overtaken by the next Snapshot, which no real service allows.
func holdableLines() (lines string) {
	var pcs [24]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(4, pcs[:])]) // start at the caller of sched.Point
	for n, more := 0, true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if strings.HasSuffix(f.Function, "guest.(*server).observe") || strings.HasSuffix(f.Function, "guest.(*server).snapshot") {
			return ""
		}
		if n < siteDepth && !inFramework(f.Function) {
			lines += " " + f.File + ":" + strconv.Itoa(f.Line)
			n++
		}
	}
	return lines
}

// inFramework reports whether a function belongs to the kit, or to a standard package that calls the student's code.
func inFramework(function string) bool {
	name := function[strings.LastIndexByte(function, '/')+1:]
	switch name[:strings.IndexByte(name, '.')+1] {
	case "guest.", "sync.", "labrpc.", "tester.", "tester1.", "coreraft.", "main.", "runtime.", "reflect.", "time.":
		return true
	}
	return false
}
