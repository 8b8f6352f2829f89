package acceptance

// This file checks a verb or an omission against the execution trace of one node. Of package exectrace, it uses only the
// marks and the syntax of their statements.

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"iter"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

// A rawTrace is the execution trace of one node. The parameters named `at` are positions in its list of marks.
type rawTrace struct{ *exectrace.Trace }

var errNoRequest = errors.New("the goroutine sends no request afterward")

// checkPlace returns nil if any execution of p's statement at p's time did what the verb says.
func (t rawTrace) checkPlace(p grader.Place) error {
	check := map[grader.Verb]func(at int, object string) error{
		grader.Assigns: t.checkAssigns, grader.Sends: t.checkSends, grader.Returns: t.checkReturns,
		grader.Skips: func(at int, object string) error { return t.checkSkips(at, object, p.Label.En) },
	}[p.Verb]
	if check == nil {
		return fmt.Errorf("no check knows the verb %s", p.Verb)
	}

	err := fmt.Errorf("%s doesn't run this line on node %d at %d", p.Function, p.Server, p.Time)
	for _, at := range t.candidatesFor(p) {
		s := t.ran(at)
		if s == nil || s.Function.Name.Name != p.Function || !t.covers(s.Node, p.File, p.Line) {
			continue
		}
		if err = check(at, p.Object); err == nil {
			break
		}
	}
	return err
}

// candidatesFor returns the positions at p's time. A send that still waits began earlier, so for that it adds the
// last statement that each goroutine ran before that time. This also finds a send that ends exactly at that time.
func (t rawTrace) candidatesFor(p grader.Place) (positions []int) {
	from, to := t.Since(p.Time-sim.Microsecond), t.Since(p.Time+sim.Microsecond)
	for at := from; at < to; at++ {
		positions = append(positions, at)
	}
	if !strings.HasPrefix(p.Label.En, "waits to send") {
		return positions
	}

	last := map[int32]int{}
	for at := range from {
		s := t.ran(at)
		if s == nil {
			continue
		}
		// The trace lists a continue or a break together with the blocking statement before it.
		if _, isBranch := s.Node.(*ast.BranchStmt); !isBranch || !t.Marks[at].InBlock {
			last[t.Marks[at].Goroutine] = at
		}
	}
	return append(positions, slices.Sorted(maps.Values(last))...)
}

// covers reports whether a line belongs to a statement, without its body.
func (t rawTrace) covers(s ast.Stmt, file string, line int) bool {
	return slices.ContainsFunc(append(headerOf(s), s), func(n ast.Node) bool {
		f, l := t.Position(n.Pos())
		return f == file && l == line
	})
}

// ran returns the statement that ran at a position, or nil.
func (t rawTrace) ran(at int) *exectrace.Statement {
	if s := t.Statement(at); s != nil && !t.Marks[at].RunsInParent && !t.isGhost(at) {
		return s
	}
	return nil
}

// isGhost reports whether the statement at a position is only a wrong entry in the compiler's line table. No basic block
// can really contain both a statement inside an if statement, and one after it.
func (t rawTrace) isGhost(at int) bool {
	s := t.Statement(at)
	if s.Parent == nil {
		return false
	}
	branch, ok := s.Parent.Node.(*ast.IfStmt)
	if !ok {
		return false
	}

	first := at
	for t.Marks[first].InBlock {
		first--
	}
	for i := first; i == first || (i < len(t.Marks) && t.Marks[i].InBlock); i++ {
		other := t.Statement(i)
		if other == nil {
			continue
		}
		isBelow := other.Function == s.Function && other.Node.Pos() >= branch.End()
		isInCaller := other.Function != s.Function && calls(other.Function.Body, s.Function.Name.Name) // after inlining
		if isBelow || isInCaller {
			return true
		}
	}
	return false
}

// after yields the later positions that belong to the same goroutine.
func (t rawTrace) after(at int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for later := at + 1; later < len(t.Marks); later++ {
			if t.Marks[later].Goroutine == t.Marks[at].Goroutine && !yield(later) {
				return
			}
		}
	}
}

func (t rawTrace) checkAssigns(at int, object string) error {
	if targets := t.targetsOf(headerOf(t.Statement(at).Node)); !includesObject(targets, object) {
		return fmt.Errorf("the statement assigns %q", targets)
	}
	return nil
}

func (t rawTrace) checkSends(at int, object string) error {
	s := t.Statement(at).Node
	if includesObject(channelsOf(headerOf(s)), object) {
		return nil // the receiver may never come, so the simulator need not see a message
	}
	if !slices.Contains(calleesOf(headerOf(s)), "Call") {
		return errors.New("the statement neither sends on that channel, nor calls Call")
	}

	for later := range t.after(at) {
		r := t.Record(later)
		if r == nil || r.Kind != sim.RecSend {
			continue
		}
		if r.MsgKind() == sim.MsgReply || !includesObject([]string{r.Name}, object) {
			return fmt.Errorf("the goroutine's next message is a %s of the kind %d", r.Name, r.Term)
		}
		return nil
	}
	return errNoRequest
}

func (t rawTrace) checkReturns(at int, object string) error {
	s, ok := t.Statement(at).Node.(*ast.ReturnStmt)
	if !ok {
		return errors.New("it is not a return statement")
	}
	var results []string
	for _, e := range s.Results {
		results = append(results, types.ExprString(e))
	}
	if got := strings.Join(results, ", "); object != "" && object != got {
		return fmt.Errorf("the statement returns %q", got)
	}
	return nil
}

// skippedStep matches a label that names the skipped statement. The groups are its code, its file and its line.
var skippedStep = regexp.MustCompile(`^skips (?:the .*|sending .*|(.*)) (?:on line |at (\S+):)(\d+)$`)

// isNamedIn reports whether the label of a condition names the statement s.
func (t rawTrace) isNamedIn(label string, condition, s *exectrace.Statement) bool {
	m := skippedStep.FindStringSubmatch(label)
	if m == nil {
		return false
	}
	own, _ := t.Position(condition.Node.Pos())
	file, line := t.Position(s.Node.Pos())
	isInFile := m[2] == path.Base(file) || (m[2] == "" && file == own)
	return isInFile && m[3] == strconv.Itoa(line) && (m[1] == "" || slices.Contains(assignmentsOf(s.Node), m[1]))
}

// assignmentsOf returns each part of an assignment by itself: "a = 1" and "b = 2" for "a, b = 1, 2".
func assignmentsOf(s ast.Stmt) (texts []string) {
	switch s := s.(type) {
	case *ast.IncDecStmt:
		return []string{types.ExprString(s.X) + s.Tok.String()}
	case *ast.AssignStmt:
		for i, value := range s.Rhs {
			texts = append(texts, fmt.Sprintf("%s %v %s", types.ExprString(s.Lhs[i]), s.Tok, types.ExprString(value)))
		}
	}
	return texts
}

// checkSkips checks that one outcome of a condition leads to a step with the object, that the goroutine had the other
// outcome, and that it didn't take that step anyway. The label must name the step, because others may have its object.
func (t rawTrace) checkSkips(at int, object, label string) error {
	condition := t.Statement(at)
	hasObject := func(s *exectrace.Statement) bool {
		nodes := headerOf(s.Node)
		return includesObject(slices.Concat(t.targetsOf(nodes), channelsOf(nodes), stringArgumentsOf(nodes)), object)
	}
	steps := filter(filter(t.Statements, hasObject), func(s *exectrace.Statement) bool {
		return t.isNamedIn(label, condition, s)
	})
	if len(steps) == 0 {
		return fmt.Errorf("the label %q names no statement with that object", label)
	}
	leadsToStep := func(s *exectrace.Statement) bool {
		return s == steps[0] || slices.Contains(t.withCallees(headerOf(s.Node)), ast.Node(steps[0].Node))
	}

	ran := t.executionAround(at)
	code := skippedStep.FindStringSubmatch(label)[1]
	for _, s := range filter(ran, hasObject) {
		// Only a label with code tells the step from another assignment to the same variable.
		if code == "" || slices.Contains(assignmentsOf(s.Node), code) {
			file, line := t.Position(s.Node.Pos())
			return fmt.Errorf("the goroutine goes on to %s:%d", file, line)
		}
	}
	isInEarlierCase := func(s *exectrace.Statement) bool {
		return !s.IsCase() && sourceSpan{condition.Parent.Node.Pos() + 1, condition.Node.Pos()}.contains(s.Node)
	}
	if condition.IsCase() && slices.ContainsFunc(ran, isInEarlierCase) {
		return errors.New("an earlier case matches, so this one decides nothing")
	}

	err := errors.New("no such step depends on this statement")
	for _, branch := range dependentCode(condition.Node, condition.Function) {
		isInBranch := func(s *exectrace.Statement) bool { return branch.contains(s.Node) }
		needed := filter(filter(t.Statements, isInBranch), leadsToStep)
		switch {
		case len(needed) == 0:
		case slices.ContainsFunc(ran, func(s *exectrace.Statement) bool { return isInBranch(s) && hasEffect(s.Node) }):
			err = errors.New("the goroutine takes the branch that leads to the step")
		default:
			return nil
		}
	}
	return err
}

// executionAround returns the statements that a goroutine runs from the condition at a position up to the condition's
// next execution.
//
// The trace can list one execution several times: after a call in the condition, after an assignment that the compiler
// has moved, and at the end of a branch. So the result begins at the first of these listings.
func (t rawTrace) executionAround(at int) (ran []*exectrace.Statement) {
	condition := t.Statement(at)
	callees := calleesOf(t.withCallees(slices.Collect(ast.Preorder(condition.Node))))
	separates := func(s *exectrace.Statement) bool {
		isPart := spanOf(condition.Node).contains(s.Node) || slices.Contains(callees, s.Function.Name.Name)
		return !isPart && (hasEffect(s.Node) || exectrace.IsLoop(s.Node))
	}

	first := at
	for earlier := at - 1; earlier >= 0 && isSameTime(t.Time(earlier), t.Time(at)); earlier-- {
		s := t.ran(earlier)
		if s == nil || t.Marks[earlier].Goroutine != t.Marks[at].Goroutine {
			continue
		}
		if separates(s) {
			break
		}
		if s == condition {
			first = earlier
		}
	}

	isOver := false
	for later := range t.after(first) {
		s := t.ran(later)
		if s == condition && (isOver || !isSameTime(t.Time(later), t.Time(at))) {
			break
		}
		if s != nil && s != condition {
			ran = append(ran, s)
			isOver = isOver || separates(s)
		}
	}
	return ran
}

// checkNotAssigned checks the first call of o's function since the last start of the node before the given time.
func (t rawTrace) checkNotAssigned(o grader.Omission, time sim.Time) error {
	boot := 0
	for at := range t.Marks {
		if r := t.Record(at); r != nil && r.Kind == sim.RecBoot && r.T <= time {
			boot = at
		}
	}
	begin := t.firstIn(o, boot)
	if begin < 0 {
		return errors.New("the function doesn't run after the node's start")
	}

	function := t.Statement(begin).Function
	callees := calleesOf(t.withCallees(slices.Collect(ast.Preorder(function.Body))))
	for _, at := range append([]int{begin}, slices.Collect(t.after(begin))...) {
		s := t.ran(at)
		if s == nil {
			continue
		}
		if s.Function != function && !slices.Contains(callees, s.Function.Name.Name) {
			break // the function has returned
		}
		if slices.Contains(t.targetsOf(headerOf(s.Node)), o.Variable) {
			file, line := t.Position(s.Node.Pos())
			return fmt.Errorf("%s:%d assigns it", file, line)
		}
	}
	return nil
}

// checkNotEncoded checks that o's function has run, and that it passes the variable to no call of Encode.
func (t rawTrace) checkNotEncoded(o grader.Omission) error {
	begin := t.firstIn(o, 0)
	if begin < 0 {
		return errors.New("the function never runs")
	}

	holdsVariable := func(e ast.Expr) bool { return holds(e, o.Variable) }
	for _, n := range t.withCallees(slices.Collect(ast.Preorder(t.Statement(begin).Function.Body))) {
		call, ok := n.(*ast.CallExpr)
		if ok && calleeOf(call) == "Encode" && slices.ContainsFunc(call.Args, holdsVariable) {
			file, line := t.Position(n.Pos())
			return fmt.Errorf("%s:%d encodes it", file, line)
		}
	}
	return nil
}

// firstIn returns the first position from `from` on at which a statement of o's function runs, or -1.
func (t rawTrace) firstIn(o grader.Omission, from int) int {
	for at := from; at < len(t.Marks); at++ {
		if s := t.ran(at); s != nil && s.Function.Name.Name == o.Function {
			if file, _ := t.Position(s.Node.Pos()); file == o.File {
				return at
			}
		}
	}
	return -1
}
