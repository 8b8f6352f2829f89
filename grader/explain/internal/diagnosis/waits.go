package diagnosis

// This file finds the goroutine that should have acted but is blocked, for example an election loop that waits on a
// channel forever. The integers `at`, `from` and `to` are indexes into the execution trace, which lists the statements
// that ran.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/internal/i18n"
)

// findWait looks for a blocked goroutine that could otherwise go on to a statement that matches `target`. It returns
// the index of the blocking statement in the execution trace, or -1. Of several such goroutines, it picks the newest.
//
// The stack traces at the end of the run must show the goroutine as blocked. The wait must begin between the trace
// indexes `from` and `to`, and last longer than the short pauses that the simulator injects. Waiting for an RPC
// doesn't count.
func (r *replay) findWait(server, from, to int, target filter) int {
	functions := r.FunctionsReaching(target)
	found := -1
	for _, w := range activity.Waits(r.Code, r.Stacks[server]) {
		waits := r.At(w.At.File, w.At.Line)
		at := r.Last(server, from, to, func(s *statement) bool { return s == waits })
		if at < 0 || r.afterPause(at) > to || !functions[waits.Function.Name.Name] || waits.Call("Call") != nil {
			continue
		}
		if found < 0 || r.Marks[at].Goroutine > r.Marks[found].Goroutine {
			found = at
		}
	}
	return found
}

// describeWait returns the label for a line at which a goroutine may be blocked. That is `usual`, unless the stack
// traces at the end of the run show that the line uses a nil channel.
func (r *replay) describeWait(at int, usual i18n.Text) i18n.Text {
	s := r.Statement(at)
	if s == nil {
		return usual
	}
	for _, w := range activity.Waits(r.Code, r.Stacks[int(r.Marks[at].Server)]) {
		if w.Kind == grader.OnNilChannel && r.At(w.At.File, w.At.Line) == s {
			return w.State
		}
	}
	return usual
}

// showWait returns the line at which findWait has found a blocked goroutine.
func (r *replay) showWait(at int) []Line { return r.show(r.describeWait(at, roleWaits), at) }
