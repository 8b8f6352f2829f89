package diagnosis

import (
	"cmp"
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/roles"
)

// Panic explains a panic or an exit. `stop` holds the line at which the program stopped and its callers, as returned by
// the function Stopped. The result is a copy for which AddPaths quotes the way to that line, or nil if the trace ends
// too early.
func Panic(t *exectrace.Trace, stop *grader.Cause) *Cause {
	if t.Full {
		return nil
	}
	return withLines(stop, tracedStack(t, stop))
}

// withLines returns a copy of `stop` that has other lines.
func withLines(stop *grader.Cause, lines []Line) *Cause {
	c := &Cause{Cause: *stop}
	c.Lines = nil
	c.addLines(lines)
	return c
}

// tracedStack returns the lines of `stop`. The first has its execution in the trace, if that can be found.
func tracedStack(t *exectrace.Trace, stop *grader.Cause) (stack []Line) {
	for _, l := range stop.Lines {
		stack = append(stack, Line{CauseLine: l})
	}
	if isFuncLine := t.At(stack[0].File, stack[0].Line) == nil; isFuncLine && len(stack) > 1 {
		// A stack overflows before the called function's first statement, so the call is the last one that ran.
		stack[1].Role = stack[0].Role
		stack = stack[1:]
	}

	first := &stack[0]
	panicking := t.At(first.File, first.Line)
	at := t.Last(stop.Server, t.Since(stop.Time), len(t.Marks)-1, func(s *statement) bool { return s == panicking })
	if at >= 0 {
		first.spot = activity.Spot{At: at, Part: t.PartOn(panicking, first.Line), IsFinal: true}
	}
	return stack
}

// BadIndex is like Panic, for an index that is out of range in Raft.
//
// If the server damaged its log earlier and panics while reading the log, BadIndex blames the code that did the
// damage. Otherwise it adds one more source line: the assignment that probably produced the bad index.
func BadIndex(t *exectrace.Trace, known *roles.Roles, messageSchema *schema.Schema, stop *grader.Cause) *Cause {
	if t.Full {
		return nil
	}
	stack := tracedStack(t, stop)
	panicking, at := t.At(stack[0].File, stack[0].Line), stack[0].spot.At

	r := newReplay(t, known, messageSchema, wrongSteps)
	r.play()

	// Ignore findings from the step that panicked, because it may have left the log half updated. For example, Snapshot
	// may have cut the log without updating its first index yet, which looks like lost entries.
	isUnfinished := func(f *finding) bool {
		return at > 0 && r.Marks[f.at].Goroutine == r.Marks[at].Goroutine && r.StepEnd(f.at) >= at
	}
	damage := slices.DeleteFunc(r.findings, func(f *finding) bool {
		damagesLog := slices.Contains([]*rule{entryDropped, oldSnapshot, logGap, entryLost}, f.rule)
		return f.server != stop.Server || !damagesLog || r.isHarmless(f) || isUnfinished(f)
	})
	if len(damage) > 0 && panicking != nil && panicking.Uses(nameOf(r.Named.Log)) {
		f := slices.MinFunc(damage, func(a, b *finding) int { return cmp.Compare(a.at, b.at) })
		panics := stack[0]
		panics.Role = i18n.New("later panics here", "之后在这里 panic")
		return r.causeOf(f, grader.CauseWrong, append(firstLines(1, f.lines()), panics))
	}

	return withLines(stop, slices.Concat(firstLines(2, stack), r.showLastJump(stop), stack))
}

// indexNames returns the names that a panicking line may have computed its bad index from: those between its square
// brackets, and those in the arguments that its caller has passed. `lines` holds the line and its callers.
func (r *replay) indexNames(lines []grader.CauseLine) (names []string) {
	var operands []ast.Expr
	for i, l := range lines[:min(2, len(lines))] {
		s := r.At(l.File, l.Line)
		if s == nil {
			continue
		}
		s.Inspect(func(n ast.Node) {
			if i == 0 {
				operands = append(operands, indexesIn(n)...)
			} else if c, ok := n.(*ast.CallExpr); ok && exectrace.Callee(c) == lines[0].Function {
				operands = append(operands, c.Args...)
			}
		})
	}

	for _, e := range operands {
		if e != nil {
			names = append(names, exectrace.Names(e)...)
		}
	}
	return names
}

// indexesIn returns the expressions between the square brackets of n. An omitted bound is nil.
func indexesIn(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.IndexExpr:
		return []ast.Expr{n.Index}
	case *ast.SliceExpr:
		return []ast.Expr{n.Low, n.High}
	}
	return nil
}

// showLastJump looks at the numeric variables from which a bad index may come, and returns the latest assignment to any
// of them. It skips increments by one, and variables that never change, such as rf.me.
func (r *replay) showLastJump(stop *grader.Cause) []Line {
	names := r.indexNames(stop.Lines)
	var v variable
	latest := version{At: -1}
	for _, candidate := range r.Variables {
		versions := r.Versions(stop.Server, candidate, r.now)
		if !slices.Contains(names, "."+nameOf(candidate)) || candidate.IsList() || !hasChanged(versions) {
			continue
		}

		for n := len(versions); n > 1 && versions[n-1].Element(0) == versions[n-2].Element(0)+1; n-- {
			versions = versions[:n-1]
		}
		if n := len(versions); n > 0 && versions[n-1].Element(0) != 0 && versions[n-1].At > latest.At {
			v = candidate
			latest = versions[n-1]
		}
	}

	if latest.At < 0 {
		return nil
	}
	if p := place.ChangesVariable(r.Trace, latest.At, v); p != nil {
		return r.show(i18n.Sprintf("previously set %s to %d", "把 %s 设为了 %d", nameOf(v), latest.Element(0)), p.At())
	}
	w := r.findWriteOfChange(v, latest.At)
	if s := r.Statement(w); s == nil || !r.setting(v)(s) {
		return nil
	}
	return r.showAction(w)
}
