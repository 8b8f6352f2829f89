package racedetector

// This file chooses the variable name that a race report shows. Memory that is reachable from the server's struct is
// named by its field path, such as rf.log. Other variables have no name at run time. Their names are inferred from the
// source: from the line that allocated the memory, or from the lines around the two accesses.
//
// A struct's "shape" is the list of its field names, and identifies its type. A "side" is one of the two accesses, and
// its "anchors" are the nearby lines in the compiler's line table.

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
)

// nameVariable sets r.Variable and r.Declared for a race on the memory o. `sides` are the two racing accesses. The
// result describes the memory, so that the caller can search the source for expressions that access it.
func (p *Program) nameVariable(r *Race, o object, sides [2]side) *target {
	s := p.source()
	t := s.targetOf(o)
	if o.inServer {
		r.Variable = s.pathName(o.path)
		return t
	}

	allocation, _ := p.studentCalls(o.allocatedAt)
	var candidates []ast.Expr
	if !o.inHeap {
		candidates = p.globalsAt(sides)
	}
	// If an inlined function allocates the memory and only returns it, the assignment is in one of its callers.
	for _, call := range allocation {
		if candidates == nil {
			candidates = s.assignedAt(call.Line)
		}
	}
	chosen, t := p.chooseCandidate(candidates, t, sides)

	hasReceiver := len(o.path) > 0 && s.structs[o.path[0].shape] != ""
	switch {
	case hasReceiver && !o.path[0].inMessage():
		// The memory is in a struct with methods, so start the name with their receiver, as in ck.leader.
		r.Variable = s.pathName(o.path)
	case chosen != nil:
		r.Variable, r.Declared = p.variableName(chosen)
	default:
		for _, side := range sides {
			m := s.findMention(side.anchors, t, side.use())
			if m.mention != nil && r.Variable == "" && nameIn(m.expr) != nil {
				r.Variable, r.Declared = p.variableName(baseOf(m.expr))
			}
		}
	}
	return t
}

// inMessage reports whether f's struct looks like an RPC request or reply, because its first field is exported. All
// fields of such a message are reported as one variable.
func (f field) inMessage() bool { return ast.IsExported(f.shape) }

// targetOf converts the path that leads to the memory o, such as rf.log[3].Term, into a form that can be compared with
// expressions in the source.
func (s *source) targetOf(o object) *target {
	t := new(target)
	for i, f := range o.path {
		switch {
		case i >= o.directFrom && f.name == "":
			t.element = true
		case i >= o.directFrom:
			t.fields = append(t.fields, f)
		}
		t.pathNames = append(t.pathNames, f.name)
		t.pathShapes = append(t.pathShapes, f.shape)
	}
	return t
}

// pathName returns the name to report for a path of fields, such as "rf.log" for rf.log[3].Term. The name starts with
// the receiver name of the struct's methods. It ends before any index or map key, and before the fields of a library's
// struct.
func (s *source) pathName(path []field) (name string) {
	for _, f := range path {
		if f.name == "" || !s.declares(f.shape) {
			break
		}
		name = cmp.Or(name, s.structs[f.shape])
		if name != "" {
			name += "."
		}
		name += f.name
	}
	return clip(name, maxName)
}

// maxCandidates is the maximum number of variables that chooseCandidate compares.
const maxCandidates = 16

// globalsAt returns the package-level variables that appear in the code around the two racing accesses, the closest
// first.
func (p *Program) globalsAt(sides [2]side) (list []ast.Expr) {
	s := p.source()
	distances := map[types.Object]int{}
	for _, a := range slices.Concat(p.anchorsOrCall(sides[0]), p.anchorsOrCall(sides[1])) {
		for _, m := range s.mentionsAround(a.calls[0].Line) {
			name := baseOf(m.expr)
			v, ok := s.info.Uses[name].(*types.Var)
			if !ok || v.Kind() != types.PackageVar {
				continue
			}
			if _, seen := distances[v]; !seen {
				list = append(list, name)
				distances[v] = tooFar
			}
			distances[v] = min(distances[v], m.distance(a.calls[0].Line.Line, a.before))
		}
	}

	slices.SortStableFunc(list, func(a, b ast.Expr) int {
		return cmp.Compare(distances[s.info.Uses[nameIn(a)]], distances[s.info.Uses[nameIn(b)]])
	})
	return list
}

// anchorsOrCall returns the source lines that the compiler's line table lists around a memory access. If a library
// made the access, it returns the line at which the student's code called the library.
func (p *Program) anchorsOrCall(s side) []anchor {
	for _, pc := range s.callers {
		if calls, _ := p.studentCalls(pc); calls != nil && s.anchors == nil {
			return []anchor{{calls: calls}}
		}
	}
	return s.anchors
}

// chooseCandidate guesses which of the candidate variables a race is on: the one that appears closest to both accesses
// in the source. It also returns a copy of t, the description of the memory, with that variable added. Without
// candidates, it returns nil and t.
func (p *Program) chooseCandidate(candidates []ast.Expr, t *target, sides [2]side) (chosen ast.Expr, best *target) {
	s := p.source()
	least := 0
	best = t
	for _, e := range candidates[:min(len(candidates), maxCandidates)] {
		named := *t
		named.pathNames = append(slices.Clip(t.pathNames), nameIn(e).Name)
		if name, ok := e.(*ast.Ident); ok {
			named.variables = []types.Object{s.info.ObjectOf(name)}
		}
		switch s.typeOf(e).(type) {
		case *types.Map, *types.Slice:
			// In memory, a map looks like a plain struct, and so does a slice that contains a single struct. Only the
			// variable's type in the source reveals that the race is on an element.
			named.element = t.element || t.fields != nil
		}

		distance := 0
		for _, side := range sides {
			distance += s.findMention(p.anchorsOrCall(side), &named, side.use()).distance
		}
		if chosen == nil || distance < least {
			chosen = e
			best = &named
			least = distance
		}
	}
	return chosen, best
}

// variableName returns the name to report for the expression e. For a plain identifier, such as reply, it also returns
// the declaration, because several variables may have that name.
func (p *Program) variableName(e ast.Expr) (name string, declared *Place) {
	s := p.source()
	last := nameIn(e)
	v := s.info.ObjectOf(last)
	if shape, isField := s.shapes[v]; isField && s.structs[shape] != "" {
		return s.pathName([]field{{last.Name, shape}}), nil
	}
	if v == nil || baseOf(e) != last {
		return clip(types.ExprString(e), maxName), nil
	}

	at := s.fset.PositionFor(v.Pos(), false)
	return clip(last.Name, maxName), &Place{File: p.files[at.Filename].Path, Line: at.Line}
}
