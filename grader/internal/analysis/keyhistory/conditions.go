package keyhistory

// This file tells how a condition turned out, and with which values. The trace lacks local variables. So a value is
// always named by its place in the server's state or in the request, and never by the expression that may have read it.

import (
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

var indexName = regexp.MustCompile(`(?i)cli|clerk|^(c|ck)?id$|^(config|conf|cfg)?num$|key`)

// An operand is a chain of fields that a statement reads, such as [shards Num] for kv.shards[i].Num.
type operand struct {
	fields     []string
	ofReceiver bool
}

func (r *run) operandsOf(s *statement) (list []operand) {
	inner := map[ast.Node]bool{}
	s.Inspect(func(n ast.Node) {
		switch e := n.(type) {
		case *ast.SelectorExpr:
			inner[e.X], inner[e.Sel] = true, true
		case *ast.IndexExpr:
			inner[e.X] = true
		case *ast.AssignStmt:
			for _, to := range e.Lhs {
				_, inner[to] = to.(*ast.Ident)
			}
		}
		if o := r.resolve(n, s); o.fields != nil && !inner[n] {
			list = append(list, o)
		}
	})
	return list
}

// resolve returns the operand for an expression in s. It follows local variables, as in "shard := &kv.shards[i]".
func (r *run) resolve(n ast.Node, s *statement) (o operand) {
	switch e := n.(type) {
	case *ast.SelectorExpr:
		o = r.resolve(e.X, s)
		o.fields = append(o.fields, e.Sel.Name)
	case *ast.IndexExpr:
		return r.resolve(e.X, s)
	case *ast.UnaryExpr:
		return r.resolve(e.X, s)
	case *ast.CallExpr:
		o.ofReceiver = r.resolve(e.Fun, s).ofReceiver
	case *ast.Ident:
		if value, earlier := r.findDefinition(e, s); value != nil {
			return r.resolve(value, earlier)
		}
		o.ofReceiver = s.Function.Recv != nil && slices.Contains(exectrace.Names(s.Function.Recv), e.Name)
	}
	return o
}

// findDefinition returns the last value that the source assigns to a local variable above its use in s, and the
// statement that does so. Both are nil if there is none.
func (r *run) findDefinition(use *ast.Ident, s *statement) (ast.Expr, *statement) {
	for _, earlier := range slices.Backward(r.Statements) {
		if value := earlier.Assigns(use.Name); value != nil && earlier.Function == s.Function && value.End() < use.Pos() {
			return value, earlier
		}
	}
	return nil, nil
}

// valuesFor returns the parts of a server's state that a statement names, by their paths. Of a map or list, it takes the
// entries for the key, the shard and the numbers in the request c, which may be nil. A missing shard has the value nil.
func (s *scope) valuesFor(st *statement, whole *exectrace.Value, c *call) map[string]*exectrace.Value {
	request := s.scalarsIn(c)
	shard := exectrace.Step{Kind: exectrace.Index, Name: strconv.Itoa(s.shard)}
	if c != nil && s.isMove(c) && !slices.Contains(s.shardsIn(c), s.shard) && s.shardsIn(c) != nil {
		shard.Name = strconv.Itoa(s.shardsIn(c)[0])
	}
	operands := slices.DeleteFunc(s.operandsOf(st), func(o operand) bool {
		return !o.ofReceiver && request[o.fields[len(o.fields)-1]] != ""
	})

	// A sequence number or a version would match a table by log index only by chance.
	maps.DeleteFunc(request, func(name, _ string) bool { return !indexName.MatchString(name) })

	values := map[string]*exectrace.Value{}
	var visit func(p exectrace.Path, v *exectrace.Value, inConfig bool)
	visit = func(p exectrace.Path, v *exectrace.Value, inConfig bool) {
		fields := fieldsOf(p)
		named := slices.ContainsFunc(operands, func(o operand) bool {
			// A server's own field Shards is not the one in its configuration.
			isOwn := o.ofReceiver && len(o.fields) == 1
			return slices.Equal(o.fields, fields[max(0, len(fields)-len(o.fields)):]) && !(isOwn && inConfig)
		})
		byShard := s.shardIndexes[patternOf(p)+"[]"] || (inConfig && v.Kind == exectrace.List)
		entries, known := 0, len(values)
		for _, part := range v.Parts {
			wanted := part.Step == exectrace.Step{Kind: exectrace.Key, Name: s.key} ||
				slices.Contains(slices.Collect(maps.Values(request)), part.Step.Name)
			if byShard {
				wanted = part.Step == shard
			}
			if part.Value != nil && (wanted || v.Kind == exectrace.Struct) {
				entries++
				visit(append(p, part.Step), part.Value, inConfig || isConfig(v))
			}
		}

		switch {
		case !named || v.Kind == exectrace.Unread:
		case v.IsScalar():
			values[p.String()] = v
		case v.Kind == exectrace.Struct && p[len(p)-1].Kind >= exectrace.Index && len(values) == known:
			values[p.String()] = present
		case v.Kind == exectrace.Struct || entries > 0:
		case byShard:
			values[append(p, shard).String()] = nil
		default:
			values["len("+p.String()+")"] = &exectrace.Value{Number: int64(len(v.Parts))}
		}
	}
	if whole != nil {
		visit(nil, whole, false)
	}
	return values
}

// scalarsIn returns the numbers, bools and strings in a request, by the names of their fields. c may be nil.
func (r *run) scalarsIn(c *call) map[string]string {
	scalars := map[string]string{}
	if c != nil {
		for _, f := range r.fieldsIn(c.request) {
			scalars[f.Name] = f.Value.Text
		}
	}
	return scalars
}

// wholeStateAt returns the last known state of a node at a position, or nil.
func (r *run) wholeStateAt(node, at int) *exectrace.Value {
	for _, st := range slices.Backward(r.states) {
		if st.Server == node && st.At <= at {
			return st.Value
		}
	}
	return nil
}

// outcomeOf returns "true" or "false" for the if statement or the case at a position, or "" if the trace doesn't prove
// either. The evidence is the function's next statement. But the compiler may leave no trace of a small body, or may
// compute it before the condition.
func (r *run) outcomeOf(at int) string {
	s := r.Statement(at)
	n, isIf := s.Node.(*ast.IfStmt)
	if s.IsCase() && !r.cases.OnlyCompared(at) {
		return "true"
	} else if !isIf {
		return ""
	}

	isNeighbor := func(other *statement) bool {
		inHead := n.Pos() <= other.Node.Pos() && other.Node.Pos() < n.Body.Pos()
		return other.Function == s.Function && !inHead
	}
	inBody := func(other *statement) bool { return other != nil && contains(n.Body, other) }
	following := r.statementsAfter(at, maxCallerDistance)
	next := r.find(following, isNeighbor)
	if inBody(r.Statement(r.find(r.statementsBefore(at, 0, maxCallerDistance), isNeighbor))) {
		return "" // the jump at the end of the body may have the condition's line
	}
	if inBody(r.Statement(next)) && r.ProvesBranch(next) {
		return "true"
	}

	// The compiler may merge two returns into one, so a return doesn't show which way the function took.
	goesOn := next >= 0 && r.ProvesBranch(next) && !is[*ast.ReturnStmt](r.Statement(next)) &&
		r.Statement(next).Node.Pos() > n.Body.End() && (s.Parent == nil || contains(s.Parent.Node, r.Statement(next)))
	hasEnded := r.Exited[r.Marks[at].Goroutine] && len(following) < maxCallerDistance
	skipsBody := (next >= 0 || s.Calls == nil || hasEnded) && r.find(following, inBody) < 0
	for _, inner := range r.Statements {
		leaves := is[*ast.ReturnStmt](inner) || is[*ast.BranchStmt](inner)
		if inner.Parent == s && inBody(inner) && ((leaves && goesOn) || (inner.LeavesTrace() && skipsBody)) {
			return "false"
		}
	}
	return ""
}

func contains(n ast.Node, s *statement) bool {
	return n.Pos() <= s.Node.Pos() && s.Node.Pos() < n.End()
}

// describeCondition returns a text such as "true: request's Num=5, Config.Num=6" for the statement at a position.
func (s *scope) describeCondition(at int, c *call) (text i18n.Text) {
	st := s.Statement(at)
	if decodes(st) || encodes(st) {
		return text // the condition only checks for an error, and the values would read as its reason
	}
	for outer := st.Parent; outer != nil; outer = outer.Parent {
		isLoop := (is[*ast.RangeStmt](outer) || is[*ast.ForStmt](outer)) && s.storesKeys(s.nodeAt(at))
		if isLoop && slices.ContainsFunc(st.Names, func(name string) bool { return outer.Assigns(name) != nil }) {
			return text // this iteration may have been about another shard
		}
	}

	var parts []i18n.Text
	if decides(st) && s.storesKeys(s.nodeAt(at)) {
		for _, o := range s.operandsOf(st) {
			field := o.fields[len(o.fields)-1]
			value := s.constants.NameOf(field, s.scalarsIn(c)[field])
			part := i18n.Sprintf("request's %s=%s", "请求的 %s=%s", field, value)
			if !o.ofReceiver && value != "" && field != "Key" && len(value) <= maxNumber && !slices.Contains(parts, part) {
				parts = append(parts, part)
			}
		}
		// The writes of a basic block appear in the trace after its last statement.
		end := at
		for end+1 < len(s.Marks) && (s.Marks[end+1].InBlock || s.Marks[end+1].Kind == exectrace.Wrote) {
			end++
		}
		parts = append(parts, s.formatValues(s.valuesFor(st, s.wholeStateAt(s.nodeAt(at), end), c))...)
	}

	outcome := s.outcomeOf(at)
	if outcome != "" && parts != nil {
		outcome += ": "
	}
	return i18n.Verbatim(outcome).Add(i18n.Join(parts, comma))
}
