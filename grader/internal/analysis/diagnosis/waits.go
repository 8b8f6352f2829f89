package diagnosis

// This file finds the goroutine that should have acted but is blocked, for example an election loop that waits on a
// channel forever. The integers `at`, `from` and `to` are indexes into the execution trace, which lists the statements
// that ran.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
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
		if w.Kind == activity.OnNilChannel && r.At(w.At.File, w.At.Line) == s {
			return w.State
		}
	}
	return usual
}

// showWait returns the line at which a goroutine is blocked, followed by related lines. For a wait on a field of the
// server, such as a channel, it adds the last other use of that field. Otherwise, it adds the declarations of the
// constants in the line, such as the duration of a sleep.
func (r *replay) showWait(at int) []Line {
	s := r.Statement(at)
	if s == nil {
		return nil
	}

	lines := r.show(r.describeWait(at, roleWaits), at)
	// In s.Names, fields start with a dot, as in ".applyCh".
	i := slices.IndexFunc(s.Names, func(name string) bool { return name[0] == '.' && isServerField(s, name) })
	if i < 0 || s.Call("Sleep") != nil {
		return append(lines, r.showConstants(lines)...)
	}

	field := s.Names[i][1:]
	last := r.Last(int(r.Marks[at].Server), r.bootOf(at), r.now, func(other *statement) bool {
		return other != s && other.Uses(field)
	})
	return append(lines, r.show(i18n.Sprintf("the last other use of %s", "%s 在别处的最后一次使用", field), last)...)
}

// isServerField reports whether s accesses the named field on its method's receiver, as in rf.applyCh.
func isServerField(s *statement, name string) (found bool) {
	receiver := s.Function.Recv
	if receiver == nil || len(receiver.List[0].Names) == 0 {
		return false
	}
	s.Inspect(func(n ast.Node) {
		if e, ok := n.(*ast.SelectorExpr); ok && exectrace.Name(e) == name {
			found = found || exectrace.Name(e.X) == receiver.List[0].Names[0].Name
		}
	})
	return found
}
