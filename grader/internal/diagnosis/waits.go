package diagnosis

// This file finds out who waits where, when nothing happens.

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/tape"
)

// blocks reports whether a statement can wait for another goroutine, or for a timer.
func blocks(s *statement) bool {
	receives := false
	s.Inspect(func(n ast.Node) {
		if u, ok := n.(*ast.UnaryExpr); ok && u.Op == token.ARROW {
			receives = true
		}
	})
	// The tape doesn't show that a goroutine has ended, and many end with a send or a receive.
	onChannel := (receives || is[*ast.SendStmt](s)) && repeats(s)
	return onChannel || waits(s) || s.Call("Lock", "RLock") != nil
}

// repeats reports whether a statement is within a loop of its own goroutine.
func repeats(s *statement) bool {
	for p := s.Parent; p != nil && !is[*ast.GoStmt](p); p = p.Parent {
		if isLoop(p.Node) {
			return true
		}
	}
	return false
}

// leadingTo returns the functions from which a statement that target accepts can be reached, by their names.
func (r *replay) leadingTo(target filter) map[string]bool {
	callers := map[string][]string{}
	var todo []string
	for _, s := range r.Statements {
		name := s.Function.Name.Name
		for _, c := range s.Calls {
			callers[tape.Callee(c)] = append(callers[tape.Callee(c)], name)
		}
		if target(s) {
			todo = append(todo, name)
		}
	}
	leads := map[string]bool{}
	for i := 0; i < len(todo); i++ {
		if name := todo[i]; !leads[name] {
			leads[name], todo = true, append(todo, callers[name]...)
		}
	}
	return leads
}

// waiter returns the statement at which a goroutine waits that should get to one which target accepts. It takes the
// newest goroutine that has run between two positions, and has then waited for longer than a pause. It returns -1
// if there is none.
func (r *replay) waiter(server, from, to int, target filter) int {
	functions := r.leadingTo(target)
	found, seen := -1, map[int32]bool{}
	for at := to; at >= max(from, 0); at-- {
		m, s := r.Marks[at], r.Statement(at)
		if s == nil || int(m.Server) != server || seen[m.Goroutine] {
			continue
		}
		seen[m.Goroutine] = true
		waitsLong := blocks(s) && r.afterPause(at) <= to
		newest := found < 0 || m.Goroutine > r.Marks[found].Goroutine
		if waitsLong && newest && functions[s.Function.Name.Name] {
			found = at
		}
	}
	return found
}

// waiting shows a statement at which a goroutine waits, and the last other one that has used what it waits for.
func (r *replay) waiting(at int) []Line {
	s := r.Statement(at)
	if s == nil {
		return nil
	}
	lines := r.show(roleWaits, at)
	i := slices.IndexFunc(s.Names, func(name string) bool { return name[0] == '.' && isServerField(s, name) })
	if i < 0 || s.Call("Sleep") != nil {
		return append(lines, r.constants(lines)...)
	}
	field := s.Names[i][1:]
	last := r.Last(int(r.Marks[at].Server), r.bootOf(at), r.now, func(other *statement) bool { return other != s && other.Uses(field) })
	return append(lines, r.show(i18n.Sprintf("the last other use of %s", "%s 在别处的最后一次使用", field), last)...)
}

// isServerField reports whether a statement uses a name as a field of its function's receiver.
func isServerField(s *statement, name string) (found bool) {
	receiver := s.Function.Recv
	if receiver == nil || len(receiver.List[0].Names) == 0 {
		return false
	}
	s.Inspect(func(n ast.Node) {
		if e, ok := n.(*ast.SelectorExpr); ok && tape.Name(e) == name {
			found = found || tape.Name(e.X) == receiver.List[0].Names[0].Name
		}
	})
	return found
}
