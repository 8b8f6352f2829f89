package keyhistory

// This file finds the values that a condition reads in a service's maps and lists, which package activity doesn't know.
// The trace lacks local variables, so a value is named by its place in the server's state or in the request.

import (
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

var indexName = regexp.MustCompile(`(?i)cli|clerk|^(c|ck)?id$|^(config|conf|cfg)?num$|key`)

// An operand is a chain of fields that a statement reads, such as [shards Num] for kv.shards[i].Num.
type operand struct {
	fields     []string
	ofReceiver bool
	ofResult   bool // the fields belong to the result of a call, which can come from anywhere
	isElement  bool // the statement reads one element of the last field, as in kv.last[op.Client]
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

// stateFieldsOf returns the fields of its receiver that a statement reads, directly or through a local variable.
func (r *run) stateFieldsOf(s *statement) (fields []string) {
	for _, o := range r.operandsOf(s) {
		if o.ofReceiver {
			fields = append(fields, o.fields[0])
		}
	}
	return fields
}

// resolve returns the operand for an expression in s. It follows local variables, as in "shard := &kv.shards[i]".
func (r *run) resolve(n ast.Node, s *statement) (o operand) {
	switch e := n.(type) {
	case *ast.SelectorExpr:
		o = r.resolve(e.X, s)
		o.fields, o.isElement = append(o.fields, e.Sel.Name), false
	case *ast.IndexExpr:
		o = r.resolve(e.X, s)
		o.isElement = true
	case *ast.UnaryExpr:
		return r.resolve(e.X, s)
	case *ast.CallExpr:
		o.ofReceiver = r.resolve(e.Fun, s).ofReceiver
		o.ofResult = true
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
// entries for the key, the shard and the numbers in the input. A missing shard has the value nil.
func (s *scope) valuesFor(st *statement, whole *exectrace.Value, in input) map[string]*exectrace.Value {
	request, c := maps.Clone(in.scalars), in.call
	shard := exectrace.Step{Kind: exectrace.Index, Name: strconv.Itoa(s.shard)}
	if moved := s.shardsMovedBy(c); moved != nil && !slices.Contains(moved, s.shard) {
		shard.Name = strconv.Itoa(moved[0]) // the statement handles a request about another shard
	}
	operands := slices.DeleteFunc(s.operandsOf(st), func(o operand) bool { return !o.ofReceiver || o.ofResult })

	// A sequence number or a version would match a table by log index only by chance.
	maps.DeleteFunc(request, func(name, _ string) bool { return !indexName.MatchString(name) })

	values := map[string]*exectrace.Value{}
	var visit func(p exectrace.Path, v *exectrace.Value, inConfig bool)
	visit = func(p exectrace.Path, v *exectrace.Value, inConfig bool) {
		fields := p.Fields()
		names := func(o operand) bool {
			if slices.ContainsFunc(whole.Parts, func(part exectrace.Part) bool { return part.Step.Name == o.fields[0] }) {
				return slices.Equal(o.fields, fields)
			}
			// The receiver is a part of the state. Its own field Shards is not the one in a configuration.
			isOwn := len(o.fields) == 1
			return slices.Equal(o.fields, fields[max(0, len(fields)-len(o.fields)):]) && !(isOwn && inConfig)
		}
		named := slices.ContainsFunc(operands, names)
		// The length of a map says nothing about the one entry that a statement looks up, unless the map is empty.
		usesWhole := slices.ContainsFunc(operands, func(o operand) bool { return names(o) && !o.isElement })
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
		case usesWhole, len(v.Parts) == 0:
			values["len("+p.String()+")"] = &exectrace.Value{Number: int64(len(v.Parts))}
		}
	}
	if whole != nil {
		visit(nil, whole, false)
	}
	return values
}

// An input is the request that a statement handles, or the command that it applies. It is zero if there is neither.
type input struct {
	owner   i18n.Text         // introduces a field, as in "request's Seq=1"
	scalars map[string]string // the numbers, bools and strings, by the names of their fields
	call    *call             // nil for a command
}

// inputAt returns the input of the statement at a position. c is the request that a row is about, or nil.
func (s *scope) inputAt(at int, c *call) input {
	scalars := map[string]string{}
	if c.isHandledAt(s.nodeAt(at), at) {
		for _, f := range s.fieldsIn(c.request) {
			scalars[f.Name] = f.Value.Text
		}
		return input{owner: i18n.New("request's", "请求的"), scalars: scalars, call: c}
	}

	// A follower applies a command without handling its request.
	start := s.findProposal(at)
	if start == nil {
		return input{}
	}
	for _, part := range start.Command.Parts {
		// A string is left out, because it could be long or binary.
		if part.Value.IsScalar() && part.Value.Kind != exectrace.Text {
			scalars[part.Step.Name] = part.Value.String()
		}
	}
	return input{owner: i18n.New("command's", "命令的"), scalars: scalars}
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

// describeOperands returns texts such as "request's Num=5" and "Config.Num=6" for the condition at a position. The
// request c may be nil.
func (s *scope) describeOperands(at int, c *call) (parts []i18n.Text) {
	// A condition that decodes or encodes only checks for an error, and the values would read as its reason.
	st := s.Statement(at)
	checksError := steps.Decodes(st) || encodes(st)
	if !decides(st) || checksError || !s.storesKeys(s.nodeAt(at)) {
		return nil
	}
	for outer := st.Parent; outer != nil; outer = outer.Parent {
		isAssigned := func(name string) bool { return outer.Assigns(name) != nil }
		if exectrace.IsLoop(outer.Node) && slices.ContainsFunc(st.Names, isAssigned) {
			return nil // this iteration may have been about another shard
		}
	}

	in := s.inputAt(at, c)
	for _, o := range s.operandsOf(st) {
		field := o.fields[len(o.fields)-1]
		value := s.constants.NameOf(field, in.scalars[field])
		part := i18n.Sprintf("%v %s=%s", "%v %s=%s", in.owner, field, value)
		// The title names the key already, and a long number is a random ID.
		isInformative := value != "" && field != "Key" && len(value) <= maxNumber
		if !o.ofReceiver && isInformative && !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return append(parts, s.formatValues(s.valuesReadAt(at, in))...)
}

// valuesReadAt is like valuesFor, for the statement at a position. The state is known only before and after its basic
// block. A value that changes in between is left out, because the statement may have read either one.
func (s *scope) valuesReadAt(at int, in input) map[string]*exectrace.Value {
	st, node := s.Statement(at), s.nodeAt(at)
	before := s.valuesFor(st, s.wholeStateAt(node, at), in)
	values := s.valuesFor(st, s.wholeStateAt(node, s.BlockEnd(at)), in)
	maps.DeleteFunc(values, func(path string, after *exectrace.Value) bool {
		old, existed := before[path]
		return !existed || !equal(old, after)
	})
	return values
}
