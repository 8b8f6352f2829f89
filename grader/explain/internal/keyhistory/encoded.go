package keyhistory

// This file extends the check of restores to every field that a snapshot encodes, such as the table of duplicates.
// Those fields are filed under neither the key nor the shard, so it compares two whole states instead of variables.

import (
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// positionName matches the names of fields that hold a position in the log. A service may take those from the ApplyMsg.
var positionName = regexp.MustCompile(`(?i)appl|index|idx|term|snap|includ`)

// checkEncodedFields returns a finding if a restore gets one of the encoded fields wrong, or nil.
func (c *restoreChecker) checkEncodedFields(r *restore) *finding {
	made, to := r.snapshot, c.findRestoreEnd(r)
	encode := c.Last(made.server, c.lifeAt(made.server, made.at).begin, made.at, encodes)
	// If another goroutine saves the bytes, they may be those of an earlier encoding.
	if to < 0 || !c.inSameGoroutine(encode, made.at) {
		return nil
	}

	encoded := c.encodedFields(encode)
	original := c.wholeStateAt(made.server, encode)
	then, now := state{}, state{}
	var fields []string
	for _, d := range exectrace.Differences(original, c.wholeStateAt(r.server, to)) {
		i := slices.IndexFunc(d.Path, func(s exectrace.Step) bool { return slices.Contains(encoded, s.Name) })
		if i >= 0 && c.mustRestore(d.Path, original) && c.concernsFailure(d.Path) {
			v := &variable{name: d.Path.String(), path: d.Path}
			then[v], now[v] = d.Before, d.After
			fields = append(fields, d.Path[i].Name)
		}
	}
	if fields == nil {
		return nil
	}

	const maxShown = 3
	f := c.describeWrong(r, to)
	f.row.details = c.formatRestore(then, now, sorted(then)[:min(maxShown, len(then))])
	f.row.code = c.findSnapshotCode(r.server, to, fields)
	return f
}

// inSameGoroutine reports whether the goroutine that runs at `at` also ran at an earlier position, which may be -1.
func (r *run) inSameGoroutine(earlier, at int) bool {
	return earlier >= 0 && r.Marks[earlier].Goroutine == r.Marks[at].Goroutine
}

// findRestoreEnd returns the position at which a server has restored r's snapshot and applied nothing else, or -1.
func (c *restoreChecker) findRestoreEnd(r *restore) int {
	life, data := c.lifeAt(r.server, r.begin), string(c.Record(r.snapshot.at).More)
	end := c.findBootRestore(r)
	for d := range c.deliveriesTo(r.server, life.span()) {
		switch {
		case d.At < end:
			return -1
		case d.Snapshot == data && d.Done >= r.begin:
			// A service may decode a snapshot, and then ignore it because it is outdated.
			decode := c.find(c.statementsBetween(d.Goroutine, d.At, d.Done), steps.Decodes)
			if decode >= 0 && !c.isAhead(d) && c.wholeStateAt(r.server, d.At) != c.wholeStateAt(r.server, d.Done) {
				return d.Done
			}
			return end
		case r.atBoot:
			return end
		}
	}
	return end
}

// isAhead reports whether a server has got later entries before the delivery of a snapshot.
func (r *run) isAhead(snapshot *exectrace.Delivery) bool {
	for d := range r.deliveriesTo(snapshot.Server, span{0, snapshot.At - 1}) {
		if d.Goroutine == snapshot.Goroutine && d.Index > snapshot.Index {
			return true
		}
	}
	return false
}

// encodedFields returns the names of the server's fields that the function at a position, or its caller, encodes as
// they are: as in Encode(kv.clients), in a literal such as Snapshot{Clients: kv.clients}, or as a complete copy.
func (r *run) encodedFields(at int) (fields []string) {
	// A service may copy its fields, and apply more entries before it encodes the copies.
	isCurrent := func(copies *statement) bool {
		server := int(r.Marks[at].Server)
		ran := r.Last(server, 0, at, func(s *statement) bool { return s == copies })
		return r.inSameGoroutine(ran, at) && r.wholeStateAt(server, ran) == r.wholeStateAt(server, at)
	}

	var visit func(e ast.Expr, s *statement)
	visit = func(e ast.Expr, s *statement) {
		switch e := e.(type) {
		case *ast.SelectorExpr:
			if r.resolve(e, s).ofReceiver {
				fields = append(fields, e.Sel.Name)
			}
		case *ast.UnaryExpr:
			visit(e.X, s)
		case *ast.KeyValueExpr:
			visit(e.Value, s)
		case *ast.CompositeLit:
			for _, element := range e.Elts {
				visit(element, s)
			}
		case *ast.Ident:
			if value, earlier := r.findDefinition(e, s); value != nil && !is[*ast.RangeStmt](earlier) && isCurrent(earlier) {
				visit(value, earlier)
			}
			for _, earlier := range r.Statements {
				loop, ok := earlier.Node.(*ast.RangeStmt)
				isLoopAbove := ok && earlier.Function == s.Function && loop.End() < e.Pos()
				if isLoopAbove && copiesAll(loop, e.Name) && isCurrent(earlier) {
					visit(loop.X, earlier)
				}
			}
		}
	}

	for _, s := range r.Statements {
		if !encodes(s) || (s.Function != r.Statement(at).Function && !r.inCallerOf(s, at)) {
			continue
		}
		for _, call := range s.Calls {
			if slices.Contains(encoderNames, exectrace.Callee(call)) {
				for _, arg := range call.Args {
					visit(arg, s)
				}
			}
		}
	}
	return fields
}

// copiesAll reports whether a loop has the form `for k, v := range x { target[k] = v }`. Any other loop may leave
// something out on purpose.
func copiesAll(loop *ast.RangeStmt, target string) bool {
	if len(loop.Body.List) != 1 || loop.Value == nil {
		return false
	}
	store, ok := loop.Body.List[0].(*ast.AssignStmt)
	if !ok {
		return false
	}
	element, ok := store.Lhs[0].(*ast.IndexExpr)
	same := func(a, b ast.Expr) bool {
		x, isName := a.(*ast.Ident)
		return isName && slices.Equal(exectrace.Names(b), []string{x.Name})
	}
	fillsTarget := ok && same(element.X, ast.NewIdent(target))
	return fillsTarget && same(element.Index, loop.Key) && same(store.Rhs[0], loop.Value)
}

// mustRestore reports whether a correct restore gives the scalar at p the value that it has in the original state.
func (c *restoreChecker) mustRestore(p exectrace.Path, original *exectrace.Value) bool {
	inContainer := false
	for i, step := range p {
		if !step.IsEntry() {
			continue
		}
		inContainer = true
		// An entry that remains from the old state may be harmless, such as the servers of a group that has left.
		if original.At(p[:i+1]) == nil && !c.shardIndexes[patternOf(p[:i+1])] {
			return false
		}
	}
	isPosition := !inContainer && positionName.MatchString(p.LastField())
	return !isPosition && c.read[p.LastField()] && !c.local[patternOf(p)]
}

// concernsFailure reports whether a wrong value at p can cause the failure. The values of keys don't count: the failing
// key is checked as a variable. Another shard matters only in a stall, because a group may wait for any shard.
// A table of duplicates matters only for a wrong answer.
func (c *restoreChecker) concernsFailure(p exectrace.Path) bool {
	stalled := c.failure.Property == check.ClientProgress
	for i, step := range p {
		isKey := step.Kind == exectrace.Key && slices.ContainsFunc(c.operations, func(o *operation) bool { return o.key == step.Name })
		isClientID := step.Kind == exectrace.Index && len(step.Name) > maxNumber
		isUnrelated := (stalled && isClientID) || (!stalled && c.isOtherShard(p[:i+1]))
		if isKey || isUnrelated {
			return false
		}
	}
	if stalled {
		return c.isSharded() // without shards, nothing links the state to a stall
	}
	return c.involvedGroups()[c.group]
}

// localPatterns returns the patterns (see patternOf) of the scalars that a goroutine other than the applier changes.
func (r *run) localPatterns() map[string]bool {
	local := map[string]bool{}
	for st := range r.serviceUpdates() {
		if !st.Turn.OfApplier {
			for _, d := range exectrace.Differences(st.Previous, st.Value) {
				local[patternOf(d.Path)] = true
			}
		}
	}
	return local
}

// isOtherShard reports whether the last step of p selects a shard other than the scope's.
func (s *scope) isOtherShard(p exectrace.Path) bool {
	last := p.Last()
	byShard := s.shardIndexes[patternOf(p)] || strings.HasSuffix(patternOf(p), ".Shards[]")
	return last.Kind == exectrace.Index && byShard && last.Name != strconv.Itoa(s.shard)
}
