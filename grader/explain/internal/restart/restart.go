// Package restart compares the values that a Raft server encoded in its last save with those that it decoded when it
// restarted.
//
// The saved bytes are a sequence of values without names, and an execution trace has no local variables. So the package
// pairs the n-th saved value with the n-th Encode call and the n-th Decode call, and reads from the source which of the
// server's fields each call is about. That is exact only for plain code: one function makes all the Encode calls, one
// makes all the Decode calls, and none is in a loop. For any other design, [Last] returns nil. An argument that isn't
// plainly a field, such as len(rf.log), keeps its row but never counts as a difference.
package restart

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type (
	statement = exectrace.Statement
	variable  = exectrace.Variable
)

// A Restart is one start of a server from its saved state.
type Restart struct {
	trace  *exectrace.Trace
	server int

	// These are trace positions. The restart ends when Make has returned, or else with the trace.
	save, boot, end int
	hasReturned     bool // whether Make returned

	encoder, decoder *function
	rows             []row
	decodeError      string // the first error of Decode during the restart, or ""
}

// A row has the Encode call and the Decode call at one position. One of them may be nil.
type row struct {
	encode, decode *call
	value          payload.Value // the saved value, if there is an Encode call
	source         field         // the field that is encoded, or nil if it is unknown
	flow                         // where the decoded value goes
}

// Last returns the server's last restart up to a trace position. It returns nil if there is none, if the server had
// saved nothing, or if the calls can't be paired exactly.
func Last(t *exectrace.Trace, server, at int) *Restart {
	r := &Restart{trace: t, server: server}
	r.boot = r.lastRecord(at, sim.RecBoot)
	r.save = r.lastRecord(r.boot, sim.RecSave)
	if r.save < 0 {
		return nil
	}
	r.findEnd()

	values, err := (*payload.Types)(nil).Values(t.Record(r.save).Data)
	encodes, decodes := r.findEncodes(), r.findDecodes()
	if err != nil || len(encodes) != len(values) {
		return nil
	}
	if len(encodes) == 0 || len(decodes) == 0 {
		return nil
	}

	r.rows = make([]row, max(len(encodes), len(decodes)))
	for i, c := range encodes {
		r.rows[i] = row{encode: c, value: values[i], source: r.encoder.fieldIn(c.argument)}
	}
	for i, c := range decodes {
		r.rows[i].decode = c
		r.rows[i].flow = r.decoder.followDecoded(c, decodes[i+1:])
	}
	return r
}

// lastRecord returns the position of the server's last record of a kind, up to and including `at`, or -1.
func (r *Restart) lastRecord(at int, kind sim.RecordKind) int {
	for ; at >= 0; at-- {
		if rec := r.trace.Record(at); rec != nil && rec.Kind == kind && rec.Node == r.server {
			return at
		}
	}
	return -1
}

// findEnd sets r.end, r.hasReturned and r.decodeError.
func (r *Restart) findEnd() {
	t := r.trace
	for at := r.boot + 1; at < len(t.Marks); at++ {
		if int(t.Marks[at].Server) != r.server {
			continue
		}
		r.end = at
		switch rec := t.Record(at); {
		case t.Marks[at].Kind == exectrace.Wrote: // variables are first read when Make returns
			r.hasReturned = true
			return
		case rec == nil:
		case rec.Kind == sim.RecCrash:
			return
		case rec.Kind == sim.RecNote && rec.Name == wire.NoteDecodeError:
			r.decodeError = string(rec.Data)
		}
	}
}

// ran reports whether the restart executed a statement for which ok returns true.
func (r *Restart) ran(ok func(*statement) bool) bool {
	return r.trace.Last(r.server, r.boot, r.end, ok) >= 0
}

// findEncodes sets r.encoder, and returns the Encode calls that produced the saved bytes, or nil.
func (r *Restart) findEncodes() []*call {
	// Other goroutines may save in between, so go back to the previous save of the same goroutine.
	t := r.trace
	var executed []*statement
	for at := r.save - 1; at >= max(t.GoroutineAt(r.save).First, 0); at-- {
		if t.Marks[at].Goroutine != t.Marks[r.save].Goroutine {
			continue
		}
		if s := t.Statement(at); s != nil {
			executed = append(executed, s)
		} else if rec := t.Record(at); rec != nil && rec.Kind == sim.RecSave {
			break
		}
	}
	if slices.ContainsFunc(executed, readsState) {
		return nil // the server may have saved its old bytes again, and encoded something else
	}

	var calls []*call
	r.encoder, calls = r.findCalls(executed, "Encode", "NewEncoder")
	if slices.ContainsFunc(calls, (*call).wasSkipped) {
		return nil
	}
	return calls
}

// findDecodes sets r.decoder, and returns the Decode calls that read the saved bytes, or nil.
func (r *Restart) findDecodes() []*call {
	var executed []*statement
	for at := r.boot; at <= r.end; at++ {
		if s := r.trace.Statement(at); s != nil && int(r.trace.Marks[at].Server) == r.server {
			executed = append(executed, s)
		}
	}

	var calls []*call
	r.decoder, calls = r.findCalls(executed, "Decode", "NewDecoder")
	if calls == nil || !r.decoder.decodesState(executed) {
		return nil
	}

	// A function may give up after an error. If it skips a call for any other reason, the positions are unknown.
	if skipped := slices.IndexFunc(calls, (*call).wasSkipped); skipped >= 0 {
		resumes := slices.ContainsFunc(calls[skipped:], func(c *call) bool { return !c.wasSkipped() })
		if r.decodeError == "" || resumes {
			return nil
		}
	}
	return calls
}

func readsState(s *statement) bool { return s.Call("ReadRaftState") != nil }

// A call is a call of Encode or Decode.
type call struct {
	statement *statement
	argument  ast.Expr
	ran       bool // whether the statement ran
}

func (c *call) wasSkipped() bool { return !c.ran }

// shortCircuits reports whether an error of c keeps a later call in the same condition from running.
func (c *call) shortCircuits(later *call) bool {
	return exectrace.Has(c.statement, func(b *ast.BinaryExpr) bool {
		return later.isIn(b.Y) && c.errorDecides(b.X, b.Op)
	})
}

func (c *call) isIn(e ast.Expr) bool {
	return e.Pos() <= c.argument.Pos() && c.argument.End() <= e.End()
}

// errorDecides reports whether an error of c makes e true, if op is ||, or false, if op is &&.
func (c *call) errorDecides(e ast.Expr, op token.Token) bool {
	comparison, isLogical := map[token.Token]token.Token{token.LOR: token.NEQ, token.LAND: token.EQL}[op]
	b, isBinary := ast.Unparen(e).(*ast.BinaryExpr)
	switch {
	case !isLogical, !isBinary:
		return false
	case b.Op == op:
		return c.errorDecides(b.X, op) || c.errorDecides(b.Y, op)
	}
	return b.Op == comparison && c.isIn(b.X) && isName(b.Y, "nil")
}

// findCalls returns the function whose executed statements call a method, and all of that function's calls of it, in
// source order. It returns nil unless that is also the order of the values in one stream. `constructor` is the function
// that begins a stream.
func (r *Restart) findCalls(executed []*statement, method, constructor string) (*function, []*call) {
	var decl *ast.FuncDecl
	for _, s := range executed {
		if s.Call(method) == nil {
			continue
		}
		if decl != nil && decl != s.Function {
			return nil, nil
		}
		decl = s.Function
	}
	if decl == nil {
		return nil, nil
	}

	f := newFunction(r.trace.Code, decl, r.trace.ServerTypes[r.server])
	var calls []*call
	streams := 0
	for _, s := range f.statements {
		for _, c := range s.Calls {
			switch exectrace.Callee(c) {
			case constructor:
				streams++
			case method:
				if len(c.Args) != 1 || !runsInOrder(s) {
					return nil, nil
				}
				calls = append(calls, &call{s, c.Args[0], slices.Contains(executed, s)})
			}
		}
	}
	if streams != 1 {
		return nil, nil
	}
	return f, calls
}

// runsInOrder reports whether s runs at most once in each call of its function, and after the statements above it.
func runsInOrder(s *statement) bool {
	for ; s != nil; s = s.Parent {
		_, isDeferred := s.Node.(*ast.DeferStmt)
		if isDeferred || exectrace.IsLoop(s.Node) || exectrace.Has[*ast.FuncLit](s, nil) {
			return false
		}
	}
	return true
}
