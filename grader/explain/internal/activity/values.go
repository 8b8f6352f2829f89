package activity

// This file finds the values that a report shows next to a statement, such as "args.Term=2 rf.term: 1→2". The
// execution trace contains the fields of the server and of its messages, but no local variables. Uncertain values are
// omitted. A trace position (usually named "at") is an index into Trace.Marks.

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// formatValues returns the values of the fields that statements read or change, as in "args.Term=2 rf.term: 1→2".
func (r *reader) formatValues(seg *segment, reads []read) string {
	var texts []string
	for _, read := range reads {
		from := r.earliestRead(seg, read.at)
		read.statement.Inspect(func(n ast.Node) {
			e, ok := n.(*ast.SelectorExpr)
			if !ok {
				return
			}
			for _, text := range []string{r.formatServerField(e, from, read.at), r.formatRequestField(seg, e, read.at)} {
				if text != "" && !slices.Contains(texts, text) {
					texts = append(texts, text)
				}
			}
		})
	}
	return strings.Join(texts, " ")
}

// formatExchanges returns the results of Start and the first message from applyCh in a segment, by the position of the
// row that gets them. It returns nil unless the query is Detailed.
func (r *reader) formatExchanges(seg *segment, rows []row) map[int]string {
	if !r.Detailed {
		return nil
	}

	texts := map[int]string{}
	for _, start := range r.Log.Starts {
		// Start.At can be a statement that computes the argument.
		i := slices.IndexFunc(rows, func(x row) bool { return x.statement.Call("Start") != nil && x.at <= start.At })
		if i >= 0 && start.Returned && slices.Contains(seg.positions, start.At) && texts[rows[i].at] == "" {
			texts[rows[i].at] = fmt.Sprintf("index=%d term=%d isLeader=%t", start.Index, start.Term, start.IsLeader)
		}
	}

	for _, d := range r.Log.Deliveries {
		i := slices.IndexFunc(rows, func(x row) bool { return x.at >= d.At })
		if i >= 0 && slices.Contains(seg.positions, d.At) {
			texts[rows[i].at] = formatDelivery(d)
			break
		}
	}
	return texts
}

func formatDelivery(d *exectrace.Delivery) string {
	if d.Snapshot != "" {
		return fmt.Sprintf("from applyCh: SnapshotIndex=%d", d.Index)
	}

	var scalars []string
	d.Command.EachScalar(func(v *exectrace.Value) {
		if v.Kind == exectrace.Text {
			scalars = append(scalars, strconv.Quote(v.Text))
		} else {
			scalars = append(scalars, v.String())
		}
	})
	if scalars == nil {
		return fmt.Sprintf("from applyCh: index %d", d.Index)
	}
	return fmt.Sprintf("from applyCh: CommandIndex=%d Command={%s}", d.Index, strings.Join(scalars, " "))
}

// earliestRead returns the earliest position at which the statement at `at` may have read its operands. The trace can
// list a statement long after that, when other code has changed them.
func (r *reader) earliestRead(seg *segment, at int) int {
	s := r.Statement(at)
	isFirstInFunction := true
	for _, earlier := range seg.positions {
		other := r.Statement(earlier)
		if earlier >= at || other.Function != s.Function {
			continue
		}
		// An assignment can have several basic blocks, and a statement without code of its own is listed with a later one.
		if (other == s && s.WritesField()) || r.leadsTo(s, other) {
			return earlier
		}
		isFirstInFunction = false
	}

	// A statement such as "if rf.send(rf.term) {" is listed again when the goroutine has waited in it.
	if isFirstInFunction && seg.waitedAt != nil && (mayWait(r.Code, s) || callsAny(s, r.waiters())) {
		return r.lastBoot(at)
	}
	return at
}

// annotate returns all that is known about a quoted row: the outcome of its condition, and its values.
func (r *reader) annotate(seg *segment, row row) string {
	if note := r.formatCutAndAppend(seg, row); note != "" {
		return note
	}

	// A statement such as "rf.log = append(...)" has several basic blocks, and only a later one changes the field.
	reads := row.reads
	for _, at := range seg.positions {
		if r.Statement(at) == row.statement && row.statement.WritesField() && r.Marks[r.BlockEnd(at)].Kind == exectrace.Wrote {
			reads = []read{{row.statement, at}}
			break
		}
	}

	return shorten(strings.Trim(r.outcome(seg, row.statement)+", "+r.formatValues(seg, reads), ", "))
}

// formatCutAndAppend returns the note for either statement in "rf.log = rf.log[:n]; rf.log = append(rf.log, ...)", and
// "" for any other row. The compiler may delay or drop the first store, so the basic blocks don't tell the two apart. If
// the trace has only one change, the note covers both lines: "len(rf.log): 7→…", and then "len(rf.log): …→5".
func (r *reader) formatCutAndAppend(seg *segment, row row) string {
	for _, v := range r.Variables {
		name := "." + v.List().Field()
		i := slices.IndexFunc(seg.positions, func(at int) bool {
			cut := r.Statement(at)
			_, isCut := cut.Assigns(name).(*ast.SliceExpr)
			isPair := isCut && cut.Next() != nil && cut.Next().OnlyAppends(name)
			return isPair && (row.statement == cut || row.statement == cut.Next())
		})
		if i < 0 || !strings.Contains(string(v), "[].") {
			continue
		}

		from := seg.positions[i]
		cut := r.Statement(from)
		to := from
		for _, at := range seg.positions[i:] {
			if r.Statement(at) == cut.Next() {
				to = r.BlockEnd(at)
			}
		}
		versions := r.Versions(r.Node, v, to)[max(0, len(r.Versions(r.Node, v, from))-1):]

		var lengths []string
		for _, version := range versions {
			lengths = append(lengths, strconv.Itoa(len(version.Value)))
		}
		lengths = slices.Compact(lengths)
		if len(lengths) < 2 || len(lengths) > 3 {
			return ""
		}
		if len(lengths) == 2 {
			lengths = slices.Insert(lengths, 1, "…")
		}
		if row.statement != cut {
			lengths = lengths[1:]
		}
		return fmt.Sprintf("len(%s): %s→%s", types.ExprString(cut.Target(name)), lengths[0], lengths[1])
	}
	return ""
}

// formatRequestField returns a text such as "args.Term=2" if e is a field of a handler's request and still has its
// original value. Otherwise it returns "".
func (r *reader) formatRequestField(seg *segment, e *ast.SelectorExpr, at int) string {
	handler := r.Statement(at).Function
	inHandler := seg.request != nil && !seg.resumed && handler.Name.Name == methodName(seg.request)
	if !inHandler || types.ExprString(e.X) != firstName(handler.Type.Params) {
		return ""
	}
	for earlier := seg.positions[0]; earlier <= at; earlier++ {
		if s := r.Statement(earlier); s != nil && r.Marks[earlier].Goroutine == seg.goroutine && overwrites(s, e, handler) {
			return ""
		}
	}

	const room = 24 // characters
	for _, f := range r.decode(seg.request).Fields {
		if f.Name == e.Sel.Name && f.Value.Kind != "struct" {
			return types.ExprString(e) + "=" + f.Value.Brief(room)
		}
	}
	return ""
}

// overwrites reports whether s may change a field of an RPC handler's request, such as args.Term. Other functions may
// know the request by another name, so in them any assignment to a field named Term counts.
func overwrites(s *exectrace.Statement, field *ast.SelectorExpr, handler *ast.FuncDecl) bool {
	if s.Assigns(exectrace.Name(field)) == nil {
		return s.Assigns(exectrace.Name(field.X)) != nil
	}
	assign, ok := s.Node.(*ast.AssignStmt)
	return !ok || s.Function != handler || slices.ContainsFunc(assign.Lhs, func(e ast.Expr) bool {
		return strings.HasPrefix(types.ExprString(e), types.ExprString(field))
	})
}

// firstName returns the name of the first parameter or of the receiver, or "" if there is none.
func firstName(fields *ast.FieldList) string {
	if fields.NumFields() == 0 || len(fields.List[0].Names) == 0 {
		return ""
	}
	return fields.List[0].Names[0].Name
}

// formatServerField returns a text such as "rf.term=1" or "rf.term: 1→2" if e is a field of the server with a known
// value. Otherwise it returns "". The statement at `at` read the field sometime between the positions `from` and `at`.
func (r *reader) formatServerField(e *ast.SelectorExpr, from, at int) string {
	s := r.Statement(at)
	name := types.ExprString(e)
	receiver := s.Function.Recv
	field, ok := strings.CutPrefix(name, firstName(receiver)+".")
	if !ok || types.ExprString(receiver.List[0].Type) != "*"+r.ServerTypes[r.Node] {
		return ""
	}
	i := slices.IndexFunc(r.Variables, func(v exectrace.Variable) bool { return r.selects(field, v) })
	if i < 0 {
		return ""
	}

	v := r.Variables[i]
	before, after, certain := r.valuesAround(v, at)
	mayBeLater := from < at && s.Sets(v) == nil && r.Version(r.Node, v, from).At != before.At
	if !certain || mayBeLater {
		return ""
	}

	old := r.constants.NameOf(v.Field(), r.Format(v, before))
	now := r.constants.NameOf(v.Field(), r.Format(v, after))
	if strings.Contains(string(v), "[].") {
		// For a slice of structs, show only the length. A length of 0 is unreliable, because a very long slice is
		// traced as empty.
		if len(before.Value) == 0 {
			return ""
		}
		if len(after.Value) < len(before.Value) && s.OnlyAppends(exectrace.Name(e)) {
			return "" // the compiler has delayed the store of an earlier statement
		}
		name = "len(" + name + ")"
		old = strconv.Itoa(len(before.Value))
		now = strconv.Itoa(len(after.Value))
	}

	switch {
	case old == "" || now == "":
		return ""
	case old != now:
		return name + ": " + old + "→" + now
	case s.Sets(v) != nil:
		// The statement assigns to the field, but the new value may appear only in a later basic block. Show nothing,
		// because a reader would take the old value for the result of the assignment.
		return ""
	}
	return name + "=" + old
}

// selects reports whether a selector refers to the variable v. The selector lacks the receiver, so it is "config.Num"
// for kv.config.Num. It may also omit the name of an embedded struct.
func (r *reader) selects(selector string, v exectrace.Variable) bool {
	declares := func(path string) bool {
		first, _, _ := strings.Cut(path, ".")
		fields := r.Structs[r.ServerTypes[r.Node]]
		return slices.ContainsFunc(fields, func(field *ast.Ident) bool { return field.Name == first })
	}
	name := string(v.List())
	_, promoted, _ := strings.Cut(name, ".")
	return name == selector || (promoted == selector && !declares(name) && !declares(selector))
}

// valuesAround returns the value of v before and after the statement at trace index `at`. The tracer reads variables
// only between basic blocks, so this method must work out which of the block's statements changed v. The result
// `certain` is false if it can't.
func (r *reader) valuesAround(v exectrace.Variable, at int) (before, after exectrace.Version, certain bool) {
	first, last := at, r.BlockEnd(at)
	for r.Marks[first].InBlock {
		first--
	}

	before = r.Version(r.Node, v, first)
	after = r.Version(r.Node, v, last)
	if before.At <= r.lastBoot(at) { // variables are unknown until Make returns
		return before, after, false
	}

	var writers []int
	for i := first; i <= last; i++ {
		if s := r.Statement(i); s != nil && s.Sets(v) != nil {
			writers = append(writers, i)
		}
	}
	switch {
	case len(writers) != 1:
		return before, after, writers == nil && before.At == after.At
	case writers[0] < at:
		// An earlier statement of the block assigned to v. If the trace shows no change, the value is uncertain,
		// because the compiler may have moved the store to the next block.
		return after, after, before.At != after.At
	case writers[0] > at:
		return before, before, true
	}
	return before, after, true
}

// lastBoot returns the trace index of the node's last start or restart before index `at`, or 0.
func (r *reader) lastBoot(at int) int {
	i, _ := slices.BinarySearch(r.boots, at)
	if i == 0 {
		return 0
	}
	return r.boots[i-1]
}

func bootsOf(t *exectrace.Trace, node int) (positions []int) {
	for at := range t.Marks {
		if rec := t.Record(at); rec != nil && rec.Kind == sim.RecBoot && rec.Node == node {
			positions = append(positions, at)
		}
	}
	return positions
}
