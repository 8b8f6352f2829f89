package keyhistory

// This file finds the positions of the statements behind a row. Package activity quotes the paths around them.
// Lists of positions named `ran` have the latest statement first.

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/exectrace"
)

type statement = exectrace.Statement

var (
	// stepName matches the names that MIT's lab gives to the steps of a move, since 2025.
	stepName = regexp.MustCompile(`(?i)freeze|install|delete|remove`)
	// copyName matches the names of functions that read the state without deciding anything.
	copyName = regexp.MustCompile(`(?i)snap|clone|copy|encode`)
	// bookkeepingName matches the names with which a service looks after Raft.
	bookkeepingName = regexp.MustCompile(`(?i)^\.(RaftStateSize|PersistBytes|maxraftstate|(Command|Snapshot)(Valid|Index)|GetState|killed|Encode)$`)
)

// maxCallerDistance is the number of statements within which the caller of a function is looked for.
const maxCallerDistance = 200

// statementsBetween returns the statements that a goroutine ran in the range [from, to].
func (r *run) statementsBetween(goroutine int32, from, to int) []int {
	const limit = 5000
	return r.lastStatements(goroutine, from, to, limit)
}

// statementsBefore returns the last n statements that led to the event at a position.
func (r *run) statementsBefore(at, n int) []int {
	return r.lastStatements(r.Marks[at].Goroutine, 0, at-1, n)
}

func (r *run) lastStatements(goroutine int32, from, to, n int) (ran []int) {
	all := r.ran[goroutine]
	end, _ := slices.BinarySearch(all, to+1)
	for i := end - 1; i >= 0 && all[i] >= from && len(ran) < n; i-- {
		ran = append(ran, all[i])
	}
	return ran
}

// find returns the first position in a list whose statement is accepted by `ok`, or -1.
func (r *run) find(ran []int, ok func(*statement) bool) int {
	for _, at := range ran {
		if ok(r.Statement(at)) {
			return at
		}
	}
	return -1
}

func validPositions(positions ...int) []int {
	return slices.DeleteFunc(positions, func(at int) bool { return at < 0 })
}

func is[T ast.Stmt](s *statement) bool {
	_, ok := s.Node.(T)
	return ok
}

func (r *run) fileOf(s *statement) string {
	file, _ := r.Position(s.Node.Pos())
	return file
}

// findCaller returns the position of the call of the function that runs at a position, or -1.
func (r *run) findCaller(at int) int {
	function := r.Statement(at).Function
	return r.find(r.statementsBefore(at, maxCallerDistance), func(s *statement) bool {
		return s.Function != function && s.Call(function.Name.Name) != nil
	})
}

// findWrites returns the statement that began a change, or nothing. The path around it has the other writes.
func (s *scope) findWrites(c *change) []int {
	for _, v := range c.versions {
		lasts := slices.ContainsFunc(v.changed, func(x *variable) bool { _, ok := c.delta[x]; return ok })
		if write := s.findWrite(v); lasts && write >= 0 {
			return []int{write}
		}
	}
	return nil
}

// findWrite returns the statement that made a version, or -1. Go's line table is coarse, so the last statement that
// stores something may not be the one. A statement that names a changed field is more likely.
func (s *scope) findWrite(v *version) int {
	var fields []string
	for _, x := range v.changed {
		fields = append(fields, x.path.Fields()...)
	}

	const closeBy, maxDistance = 4, 14 // in statements
	ran := s.statementsBefore(v.at, maxDistance)
	names := func(st *statement) bool { return st.MayChangeState() && st.Uses(fields...) }
	if at := s.find(ran[:min(closeBy, len(ran))], names); at >= 0 {
		return at
	}

	// The statement may write through a pointer, as in *s = shard{}. If a helper decodes, its caller names the target.
	last := s.find(ran, func(st *statement) bool {
		return slices.ContainsFunc(v.changed, func(x *variable) bool { return st.MayChange(x.path) })
	})
	if last >= 0 && steps.Decodes(s.Statement(last)) {
		if caller := s.findCaller(last); caller >= 0 && s.Statement(caller).Uses(fields...) {
			return caller
		}
	}
	if last >= 0 && slices.Contains(s.Statement(last).Names, "reply") {
		return s.find(ran, names)
	}
	return last
}

// inCallerOf reports whether s is in the function that called the one that runs at a position.
func (r *run) inCallerOf(s *statement, at int) bool {
	caller := r.findCaller(at)
	return caller >= 0 && r.Statement(caller).Function == s.Function
}

// findOrigin returns the call of Start that proposed the entry behind a change. If the applier did not make the change,
// it returns the call of the function that did.
func (s *scope) findOrigin(c *change) []int {
	write := s.findWrite(c.last())
	if write < 0 {
		return nil
	}
	if !c.turn.OfApplier {
		return validPositions(s.findCaller(write))
	}

	start := s.findProposal(write)
	if start == nil {
		return nil
	}
	// A call that doesn't build its command is usually in a helper that all commands share, and so explains nothing.
	call := s.FindInBlock(start.At, func(st *statement) bool {
		return st.Call("Start") != nil && exectrace.Has[*ast.CompositeLit](st, nil)
	})
	return validPositions(call)
}

// findSender returns the statement that sent a request, outside of the helpers through which all requests go.
func (s *scope) findSender(c *call) []int {
	ran := s.statementsBefore(c.sent, maxCallerDistance)
	if o := c.operation; o != nil {
		// A controller calls clerks, which have their own files.
		if first := s.firstStatementOf(o); first != nil {
			inController := func(st *statement) bool { return s.fileOf(st) == s.fileOf(first) && st.Calls != nil }
			if s.groupOf(c.request.Peer) == 0 {
				return validPositions(s.find(ran, func(st *statement) bool { return inController(st) && st.Call("Put") != nil }))
			}
			return s.findStep(s.find(ran, func(st *statement) bool { return st.Call("Call") != nil }), s.fileOf(first))
		}
	}

	isMethod := func(literal *ast.BasicLit) bool { return strings.HasSuffix(literal.Value, "."+methodOf(c)+`"`) }
	namesMethod := func(st *statement) bool { return exectrace.Has(st, isMethod) }
	return validPositions(s.find(ran, namesMethod))
}

// findStep walks up the call stack from the statement at a position. It returns the first statement that names a step
// of a shard's move, or that is in the controller's source file.
func (s *scope) findStep(at int, controller string) []int {
	const maxDepth = 5
	for depth := 0; at >= 0 && depth < maxDepth; depth++ {
		st := s.Statement(at)
		if s.fileOf(st) == controller || (depth > 0 && slices.ContainsFunc(st.Names, stepName.MatchString)) {
			return []int{at}
		}
		at = s.findCaller(at)
	}
	return nil
}

// firstStatementOf returns a statement of the method that the test called for an operation, or nil.
func (r *run) firstStatementOf(o *operation) *statement {
	for at := o.begin; at < len(r.Marks) && o.runsAfter(at); at++ {
		if s := r.Statement(at); s != nil && r.nodeAt(at) == o.node && s.Function.Name.Name == o.method() {
			return s
		}
	}
	return nil
}

// findCode returns the statements that explain a row: its write, or the decisions of the nodes involved.
func (b *builder) findCode(r *row) []int {
	c := r.call
	isStuck, isAnswered := b.isStuck(r.tries), b.isAnswered(c)
	switch {
	case r.aboutSender:
		return r.code
	case r.change != nil:
		writes := b.findWrites(r.change)
		return slices.Concat(writes, r.code, b.findGuard(r.change.turn, writes))
	case isStuck && isAnswered && b.isBehindSender(c):
		// A group is right to refuse a request from a configuration that it hasn't reached. It should get there, though.
		return b.findPolling(c.request.Peer)
	case isStuck && isAnswered:
		// The answer may be right. The mistake is then in the sender's reaction to it.
		return append(b.findDecision(c), b.findReaction(r.tries)...)
	case r.tries != nil && isAnswered:
		return b.findDecision(c)
	case isStuck && c.operation != nil && !b.isSenderSuspect(r.tries):
		return nil // without an answer, the controller is right to go on asking
	case r.tries != nil && c.operation != nil:
		return append(r.code, b.findClientDecisions(c.operation, r.at, c.sent)...)
	case r.code != nil || r.operation == nil || b.onlyWaits(r.operation):
		return r.code // the code is chosen already, or there is no wrong result to follow
	case isAnswered:
		return b.findDecision(c)
	}
	return b.findClientDecisions(r.operation, r.operation.begin, r.at)
}

// findGuard returns the last condition before a turn's writes that reads the server's state, such as a check for
// duplicates. It can be several calls away from the writes.
func (s *scope) findGuard(t *steps.Turn, writes []int) []int {
	ran := s.statementsBetween(t.Goroutine, t.Begin, slices.Max(append(writes, t.Begin)))
	return validPositions(s.find(ran, s.testsState))
}

func (s *scope) testsState(st *statement) bool {
	return decidesForService(st) && len(s.stateFieldsOf(st)) > 0
}

func isBookkeeping(s *statement) bool {
	return copyName.MatchString(s.Function.Name.Name) || activity.IsBoilerplate(s) ||
		slices.ContainsFunc(s.Names, bookkeepingName.MatchString)
}

// findReaction returns the last condition that a sender evaluates after the reply to one of its tries, before it pauses
// or sends again. It searches the goroutine that made the call, and that goroutine's parent.
func (r *run) findReaction(tries []*call) []int {
	var c *call
	for _, try := range tries[:len(tries)-1] { // the trace may end before the reaction to the last one
		if try.returned >= 0 {
			c = try
		}
	}
	if c == nil {
		return nil
	}

	goroutines := []int32{r.Marks[c.sent].Goroutine}
	if started := r.GoroutineAt(c.sent).Started; started >= 0 && c.operation != nil {
		// A clerk may make each call in a new goroutine, so that it can give up on a server.
		goroutines = append(goroutines, r.Marks[started].Goroutine)
	}
	end := tries[len(tries)-1].sent
	for _, next := range r.calls {
		if next.sent > c.returned && slices.Contains(goroutines, r.Marks[next.sent].Goroutine) {
			end = min(end, next.sent)
		}
	}

	last := -1
	for _, g := range goroutines {
		ran := r.statementsBetween(g, c.returned, end)
		for i, at := range slices.Backward(ran) {
			// An earlier Call is the one that has just returned, as in "if end.Call(...) && reply.OK".
			s := r.Statement(at)
			sendsAgain := is[*ast.GoStmt](s) || (i == 0 && s.Call("Call") != nil)
			if sendsAgain || s.Call("Sleep") != nil {
				break
			}
			if decidesForService(s) {
				last = max(last, at)
			}
		}
	}
	return validPositions(last)
}

// findPolling returns the last decision of the goroutine with which a group asks for the next configuration.
func (s *scope) findPolling(server int) []int {
	for _, peer := range s.serversOf(s.groupOf(server)) {
		if s.leads[peer] {
			server = peer
		}
	}
	asks := s.FunctionsReaching(func(st *statement) bool { return st.Call("Query") != nil })
	last := s.Last(server, 0, len(s.Marks), func(st *statement) bool { return asks[st.Function.Name.Name] })
	if last < 0 {
		return nil
	}
	return s.lastDecision(s.statementsBefore(last, maxCallerDistance))
}

// findDecision returns the statement with which a server chose its reply to a request, in the handler or the applier.
func (s *scope) findDecision(c *call) []int {
	ran := s.statementsBetween(s.Marks[c.answered].Goroutine, c.arrived, c.answered)
	if d := s.deliveryFor(c); d != nil && s.statementsFor(d, c.answered) != nil {
		ran = slices.DeleteFunc(ran, func(at int) bool { return !s.usesScope(s.Statement(at)) })
		ran = append(s.statementsFor(d, c.answered), ran...)
		slices.SortFunc(ran, func(a, b int) int { return b - a })
	}
	return s.lastDecision(ran)
}

// findReturnAfter returns the return statement that ends the function of the first of the given statements, or nothing.
func (r *run) findReturnAfter(code []int) []int {
	if len(code) == 0 {
		return nil
	}
	function, ran := r.Statement(code[0]).Function, r.ran[r.Marks[code[0]].Goroutine]
	next, _ := slices.BinarySearch(ran, code[0])
	later := ran[next:min(next+maxCallerDistance, len(ran))]
	return validPositions(r.find(later, func(s *statement) bool { return s.Function == function && is[*ast.ReturnStmt](s) }))
}

// decides reports whether s is a condition, other than that of a loop.
func decides(s *statement) bool {
	return (s.Tests || is[*ast.SwitchStmt](s)) && !is[*ast.ForStmt](s)
}

// decidesForService is like decides, but leaves out the bookkeeping for Raft.
func decidesForService(s *statement) bool { return decides(s) && !isBookkeeping(s) }

func (s *scope) usesScope(st *statement) bool {
	return slices.ContainsFunc(s.stateFieldsOf(st), func(field string) bool { return slices.Contains(s.fields, field) })
}

// lastDecision returns the last statement among `ran` that uses the key or the shard, or else the last condition. It
// skips the bookkeeping for Raft.
func (s *scope) lastDecision(ran []int) []int {
	ran = slices.DeleteFunc(ran, func(at int) bool { return isBookkeeping(s.Statement(at)) })
	if at := s.find(ran, s.usesScope); at >= 0 {
		// The statement may use a local copy of the state. If the goroutine made that copy before it waited, the read is
		// on another path, which must be quoted too. Only the same goroutine can have filled a local variable.
		ran = slices.DeleteFunc(ran, func(other int) bool { return s.Marks[other].Goroutine != s.Marks[at].Goroutine })
		readsDirectly := func(st *statement) bool { return s.usesScope(st) && st.Uses(s.stateFieldsOf(st)...) }
		return validPositions(at, s.find(ran, readsDirectly))
	}
	return validPositions(s.find(ran, decides))
}

// findClientDecisions returns the last conditions that a clerk or controller evaluated in [from, to]. It takes some
// from the operation's own file, and some from the clerk for a group, which has the loop over the servers since 2025.
func (s *scope) findClientDecisions(o *operation, from, to int) (lines []int) {
	first := s.firstStatementOf(o)
	if first == nil {
		return nil
	}

	files := []string{s.fileOf(first)}
	for _, c := range slices.Backward(s.requestsOf(o)) {
		if ran := s.statementsBefore(c.sent, 1); len(ran) > 0 && (span{from, to - 1}).has(c.sent) {
			files = slices.Compact(append(files, s.fileOf(s.Statement(ran[0]))))
			break
		}
	}

	for _, file := range files {
		branches := func(st *statement) bool {
			isOwnCode := s.fileOf(st) == file && st.Function.Name.Name != "Query"
			return isOwnCode && st.Tests && !is[*ast.ReturnStmt](st)
		}
		// A retry has two paths: one handles the reply, and one decides from the clerk's state whom to ask next.
		prepares := func(st *statement) bool { return branches(st) && st.Calls == nil && s.testsState(st) }
		lines = append(lines, validPositions(s.Last(o.node, from, to, branches), s.Last(o.node, from, to, prepares))...)
	}
	return lines
}
