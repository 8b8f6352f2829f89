package guest

// This file holds goroutines for longer than an election, as an overloaded computer may.

import (
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/labs/kit/sched"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// One in lookOdds points is considered for a hold. Finding its line takes work, so a busy server gets worse odds.
	lookOdds = 3
	// siteInterval is the least average time between two holds at one line. Without it, a loop that polls would
	// be held all the time, and the rest of the program hardly ever.
	siteInterval = 3 * time.Second
	// siteDepth is how many lines identify a site. One is not enough, because it may be in a helper that locks.
	siteDepth = 3
)

// holdMillis ranges from a round trip to several elections. A hold takes up to half as much again.
var holdMillis = [...]int64{10, 120, 120, 700, 1500, 3000}

// holds decides which goroutines of a server are held.
type holds struct {
	random  uint64        // xorshift64; not 0
	release chan struct{} // closed when the holds end
	sites   []site        // no map: see polls
	second  int64         // of virtual time
	looks   int64         // points that were considered in that second
}

type site struct {
	lines string
	seen  int64 // virtual time at which it was last considered
}

// draw returns a number below n.
func (h *holds) draw(n int64) int64 {
	h.random ^= h.random << 13
	h.random ^= h.random >> 7
	h.random ^= h.random << 17
	return int64(h.random>>1) % n
}

// considers reports whether the current point may hold its goroutine.
func (h *holds) considers(now int64) bool {
	if second := now / int64(time.Second); second != h.second {
		h.second, h.looks = second, 0
	}
	if h.draw(lookOdds+h.looks/8) != 0 {
		return false
	}
	h.looks++
	return true
}

// duration returns how long a goroutine is held at these lines, which is usually 0.
func (h *holds) duration(lines string, now int64) time.Duration {
	i := 0
	for i < len(h.sites) && h.sites[i].lines != lines {
		i++
	}
	if i == len(h.sites) {
		h.sites = append(h.sites, site{lines, now - int64(siteInterval)/3})
	}
	rested := now - h.sites[i].seen
	h.sites[i].seen = now
	if h.draw(int64(siteInterval)) >= rested {
		return 0
	}
	ms := holdMillis[h.draw(int64(len(holdMillis)))]
	return time.Duration(ms+h.draw(ms/2)) * time.Millisecond
}

// setHolds releases all goroutines. If on is set, others are held from now on.
func (s *server) setHolds(on bool) {
	if s.holds.release != nil {
		close(s.holds.release)
	}
	s.holds.release, sched.Unlocked = nil, nil
	if on && sched.Tracking {
		s.holds.release, sched.Unlocked = make(chan struct{}), s.hold
	}
}

// asInSandbox returns x. A server that is recorded also reports x, and the debugged server gets that value instead.
var asInSandbox = func(x uint64) uint64 { return x }

// hold may let the calling goroutine wait.
func (s *server) hold() {
	if s.unstarted || !s.holds.considers(sched.Now()) {
		return
	}
	//lint:ignore SA4006 emit returns in every build but the one that staticcheck sees
	release := s.holds.release // setHolds may replace it while this goroutine allocates
	lines := holdableLines()
	if lines == "" {
		return
	}
	hide()
	d := s.holds.duration(lines, sched.Now())
	show()
	// Without optimization, a deferred call can have another line. So a debugged server takes over the decision.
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

// holdableLines returns the innermost lines of the student's code on this goroutine, each after a space. It
// returns "" for the grader's own calls of GetState and Snapshot. The first would report an old state. The second
// could be overtaken by the service's next call, although a real service makes one call after the other.
func holdableLines() (lines string) {
	var pcs [24]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(4, pcs[:])]) // from the caller of sched.Point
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

// inFramework reports whether a function belongs to the kit, or to a package of Go that calls the student's code.
func inFramework(function string) bool {
	name := function[strings.LastIndexByte(function, '/')+1:]
	switch name[:strings.IndexByte(name, '.')+1] {
	case "guest.", "sync.", "labrpc.", "tester.", "tester1.", "coreraft.", "main.", "runtime.", "reflect.", "time.":
		return true
	}
	return false
}
