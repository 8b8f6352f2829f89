package diagnosis

// This file finds the goroutine that should have acted but is blocked, for example an election loop that waits on a
// channel forever. A trace position is an index into the execution trace.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// functionsReaching returns the names of the functions that contain a target statement, and of their direct and
// indirect callers.
func (r *replay) functionsReaching(target filter) map[string]bool {
	callers := map[string][]string{}
	var todo []string
	for _, s := range r.Statements {
		name := s.Function.Name.Name
		for _, c := range s.Calls {
			callers[exectrace.Callee(c)] = append(callers[exectrace.Callee(c)], name)
		}
		if target(s) {
			todo = append(todo, name)
		}
	}

	leads := map[string]bool{}
	for i := 0; i < len(todo); i++ {
		if name := todo[i]; !leads[name] {
			leads[name] = true
			todo = append(todo, callers[name]...)
		}
	}
	return leads
}

// findWait looks for a goroutine that is blocked in a function that could reach a target statement. It returns the
// trace position of the blocking statement, or -1. If several goroutines qualify, it picks the newest.
//
// The stack traces at the end of the run must prove that the goroutine is blocked. The wait must begin within the
// positions [from, to], and last longer than the simulator's short pauses. Waiting for an RPC doesn't count.
func (r *replay) findWait(server, from, to int, target filter) int {
	functions := r.functionsReaching(target)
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

// showWait returns the line at which a goroutine is blocked, followed by related lines. For a wait on a field of the
// server, such as a channel, it adds the last other use of that field. Otherwise, it adds the declarations of the
// constants in the line, such as the duration of a sleep.
func (r *replay) showWait(at int) []Line {
	s := r.Statement(at)
	if s == nil {
		return nil
	}

	lines := r.show(roleWaits, at)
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
