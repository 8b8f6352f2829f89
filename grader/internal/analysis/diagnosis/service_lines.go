package diagnosis

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// The parts that a line of a service can have in a cause.
var (
	roleEncodes     = i18n.New("writes the snapshot", "写入快照")
	roleDecodes     = i18n.New("reads the snapshot", "读取快照")
	roleReply       = i18n.New("the handler's last write before the reply", "处理函数回复前的最后一次写入")
	roleChannelSend = i18n.New("sends on a channel", "向 channel 发送")
	roleReleases    = i18n.New("the last Release before it", "此前最后一次 Release")
	roleMakes       = i18n.New("makes the lock", "创建锁")
	roleClient      = i18n.New("the client's last recorded line", "客户端最后被记录的一行")
	roleHandler     = i18n.New("the last recorded line of a handler that hasn't replied", "尚未回复的处理函数最后被记录的一行")
)

// findInOperation returns the last statement of an operation that ok accepts. For a lock, it leaves out the clerk below it.
func (r *serviceRun) findInOperation(o *clientOp, ok filter) int {
	end := o.end
	if end < 0 {
		end = len(r.Marks) - 1
	}
	return r.Last(o.node, o.begin, end, func(s *statement) bool { return ok(s) && (!o.isLockOp() || inFunction(o.name)(s)) })
}

// showMapWrite shows the statement that has made a change.
func (r *serviceRun) showMapWrite(c exectrace.Change) []Line {
	return r.showWrite(variable(c.Field()), r.findMapWrite(c))
}

// showEarlyReturn shows what a clerk has done after its last request.
func (r *serviceRun) showEarlyReturn(o *clientOp) []Line {
	sent := o.tries[len(o.tries)-1].sent
	last := r.Last(o.node, sent, o.end, isBranch)
	first := r.Last(o.node, sent, max(last, sent), is[*ast.ReturnStmt])
	return slices.Concat(r.show(roleCondition, last), r.show(roleReturns, first), r.show(roleSends, r.findInGoroutine(sent, calling("Call"))))
}

// showFieldOrigin shows where a field of a request comes from: first the last write to the clerk's own field.
func (r *serviceRun) showFieldOrigin(sent int, field string) []Line {
	w := r.findPreceding(sent, r.settingField(field))
	if w < 0 {
		return nil
	}
	name := exectrace.Name(r.fieldValue(r.Statement(w), field))
	if own, ok := strings.CutPrefix(name, "."); ok {
		return append(r.show(roleSets(own), r.findOnServer(w, r.settingField(own))), r.showField(sent, field)...)
	}
	return r.showField(sent, field)
}

// showMapRestore shows how a map has got into a snapshot and out of it. c is a change that the snapshot has made.
func (r *serviceRun) showMapRestore(c exectrace.Change, field string) []Line {
	encoded := -1
	encodesField := func(s *statement) bool {
		return s.Call("Encode") != nil && (s.Uses(field) || slices.Contains(s.Names, field))
	}
	for _, ok := range []filter{encodesField, calling("Encode")} {
		for server := 0; server < r.symptom.Servers && encoded < 0; server++ {
			encoded = r.Last(server, 0, c.At, ok)
		}
	}
	return slices.Concat(r.show(i18n.Sprintf("restores %s", "恢复 %s", c.Field()), r.findMapWrite(c)), r.show(roleEncodes, encoded),
		r.show(roleDecodes, r.findSnapshotDecode(c)))
}

// showDuplicate shows why a server has not recognized an operation that it applies again with a change.
func (r *serviceRun) showDuplicate(o *clientOp, again exectrace.Change) []Line {
	var renumbered []Line
	tries := slices.DeleteFunc(slices.Clone(o.tries), func(c *try) bool { return !o.isCarriedBy(c) || c.sent > again.At })
	for _, c := range tries {
		for _, n := range c.numbers() {
			if renumbered == nil && !slices.Contains(tries[0].numbers(), n) {
				renumbered = append(r.showField(c.sent, n.Name), r.showFieldOrigin(c.sent, n.Name)...)
			}
		}
	}
	w := r.findMapWrite(again)
	check := r.findGuard(r.findCaller(w))
	return slices.Concat(firstLines(2, renumbered), firstLines(2, r.showLostTableEntry(o, again)), r.showMapWrite(again), r.showCall(r.findCaller(w)),
		r.show(roleCondition, check))
}

// showLostTableEntry shows how a server has lost what the first application of an operation has noted in other maps.
func (r *serviceRun) showLostTableEntry(o *clientOp, again exectrace.Change) []Line {
	adds := func(c exectrace.Change) bool {
		return c.Field() == again.Field() && c.Key == again.Key && strings.Contains(c.New.Text, o.value) && !strings.Contains(c.Old.Text, o.value)
	}
	i := slices.IndexFunc(r.changes, adds)
	if i < 0 {
		return nil
	}
	first := r.changes[i]
	applying := r.findInGoroutine(first.At, r.isApplyReceive)
	for _, tableChange := range r.changes {
		near := tableChange.Server == first.Server && applying < tableChange.At && tableChange.At <= r.StepEnd(first.At)
		inOtherMap := tableChange.Field() != first.Field() && tableChange.New.All != ""
		if !near || !inOtherMap || r.findInGoroutine(tableChange.At, r.isApplyReceive) != applying {
			continue
		}
		for _, c := range slices.Backward(r.changes) {
			switch {
			case c.Server != again.Server || c.At >= again.At || c.At < r.bootOf(again.At):
			case c.Slot == tableChange.Slot && c.New.All == "":
				return r.showMapWrite(c)
			case adds(c) && r.findSnapshotDecode(c) >= 0:
				return r.showMapRestore(c, tableChange.Field())
			}
		}
	}
	return nil
}

// showDivergence shows a change that conflicts with another server's, and the snapshot before it.
func (r *serviceRun) showDivergence(c exectrace.Change) []Line {
	w := r.findMapWrite(c)
	snapshot := r.findOnServer(w, func(s *statement) bool { return s.Uses("SnapshotIndex", "Snapshot") && s.Call("Snapshot") == nil })
	atStart := r.findOnServer(w, calling("ReadSnapshot"))
	if snapshot < 0 && !slices.ContainsFunc(r.servers[c.Server].crashes, func(at int) bool { return at < c.At }) {
		atStart = -1
	}
	return slices.Concat(r.showMapWrite(c), r.showAction(snapshot), r.show(roleDecodes, atStart),
		r.show(roleCondition, r.findGuard(w)))
}

// mayBeCachedReply reports whether a try is a repetition whose answer may be the stored result of an earlier one.
func (r *serviceRun) mayBeCachedReply(o *clientOp, c *try) bool {
	w := r.Statement(r.findInGoroutine(c.answered, (*statement).Stores))
	if w == nil || c == o.tries[0] {
		return false
	}
	literal := false
	w.Inspect(func(n ast.Node) {
		_, ok := n.(*ast.CompositeLit)
		literal = literal || ok
	})
	return !literal && w.Calls == nil
}

// showReplySource shows the last write of a handler, and the condition before it.
func (r *serviceRun) showReplySource(c *try) []Line {
	last := r.findInGoroutine(c.answered, anything)
	if last < c.arrived {
		return nil
	}
	w := r.findInGoroutine(c.answered, func(s *statement) bool { return s.Stores() && s.Function == r.Statement(last).Function })
	if w < c.arrived {
		return r.showLast(last)
	}
	return append(r.show(roleReply, w), r.show(roleCondition, r.findGuard(w))...)
}

// showAnswerSource shows what a server has done for an answer: its last decision about the data, the last write to the
// key, and how the result has reached the handler.
func (r *serviceRun) showAnswerSource(o *clientOp, c *try) []Line {
	var read, write []Line
	stored := r.valueChanges()

	// If the handler of a Get reads the data itself, no later change can be the source of its answer.
	until := c.answered
	if o.name == "Get" && stored != nil {
		field := stored[0].Field()
		at := r.findInGoroutine(c.answered, func(s *statement) bool { return s.Uses(field) && s.Assigns("."+field) == nil })
		if at > c.arrived {
			until = at
			read = r.show(roleUses(variable(field)), at)
		}
	}

	for _, change := range slices.Backward(stored) {
		if change.Server == c.Peer && change.At < until && change.Key == o.key {
			write = r.showMapWrite(change)
			break
		}
	}
	applyFunctions := map[*ast.FuncDecl]bool{}
	for _, s := range r.Statements {
		setsResult := s.Uses("Err")
		if stored != nil {
			setsResult = s.Assigns("."+stored[0].Field()) != nil
		}
		if s.Parent != nil && s.Stores() && setsResult {
			applyFunctions[s.Function] = true
		}
	}
	decision := r.Last(c.Peer, c.arrived, until, func(s *statement) bool { return applyFunctions[s.Function] && isBranch(s) })
	sendAt := r.Last(c.Peer, c.arrived, until, is[*ast.SendStmt])
	decided := r.show(roleCondition, decision)
	if o.name == "Get" {
		decided, write = write, decided
	}
	return slices.Concat(read, decided, r.show(roleChannelSend, sendAt), write, r.showReplySource(c))
}

// showRelease shows the last Release of any client before an operation has ended.
func (r *serviceRun) showRelease(o *clientOp) []Line {
	for _, other := range slices.Backward(r.operations) {
		if other.name == "Release" && (o.end < 0 || other.begin < o.end) {
			if writes := r.findInOperation(other, calling("Put", "TestAndSet")); writes >= 0 {
				return r.show(roleReleases, writes)
			}
			if at := r.findInOperation(other, anything); at >= 0 {
				return []Line{r.showPart(roleReleases, at, r.Statement(at).Function.Pos())}
			}
		}
	}
	return nil
}

// showAcquire shows how an Acquire has ended, the Release before it, and the conditions that have let it in.
func (r *serviceRun) showAcquire(o *clientOp) []Line {
	end := r.findInOperation(o, anything)
	if end < 0 {
		return nil
	}
	var lines []Line
	last := r.Statement(end)
	if n, ok := last.Node.(*ast.ReturnStmt); ok && n.Results != nil {
		lines = r.show(roleReturns, end)
	}
	for s := last; s != nil; s = s.Parent {
		if s.Tests {
			lines = append(lines, r.show(roleCondition, r.findInOperation(o, func(c *statement) bool { return c == s }))...)
		}
	}
	if len(lines) > 2 { // the one in between stands next to the first
		lines = []Line{lines[0], lines[len(lines)-1]}
	}
	return slices.Concat(lines, r.showRelease(o), r.showMakeLock(o))
}

// showMakeLock shows where a client's lock has got its key and its identity.
func (r *serviceRun) showMakeLock(o *clientOp) []Line {
	return r.show(roleMakes, r.Last(o.node, 0, len(r.Marks), func(s *statement) bool { return inFunction("MakeLock")(s) && is[*ast.ReturnStmt](s) }))
}

// showStuckOperation shows where an operation is when the run ends, and what keeps it there.
func (r *serviceRun) showStuckOperation(o *clientOp) []Line {
	decision := r.show(roleCondition, r.findInOperation(o, isBranch))
	if o.isLockOp() {
		reads := r.show(i18n.New("reads the lock", "读取锁"), r.findInOperation(o, calling("Get")))
		return slices.Concat(decision, r.showRelease(o), reads, r.showMakeLock(o))
	}
	var server []Line
	for _, c := range o.tries {
		if c.answered >= 0 {
			server = firstLines(1, r.showReplySource(c))
		} else if c.arrived >= 0 {
			server = append(r.show(roleHandler, r.findLatest(r.findHandler(c), len(r.Marks)-1)), r.showNextDelivery(c)...)
		}
	}
	return slices.Concat(r.show(roleClient, r.findLatest(r.findOperationStart(o), len(r.Marks)-1)), server, decision)
}

// showNextDelivery shows where a service is done with the first message from Raft after a handler has called Start.
func (r *serviceRun) showNextDelivery(c *try) []Line {
	start := r.findInGoroutine(r.findLatest(r.findHandler(c), len(r.Marks)-1), calling("Start"))
	waits := r.findOnServer(start, r.isApplyReceive)
	last := -1
	for at := start; waits >= 0 && at < len(r.Marks); at++ {
		switch s := r.Statement(at); {
		case s == nil || r.Marks[at].Goroutine != r.Marks[waits].Goroutine:
		case s.Function == r.Statement(waits).Function && s.Node.Pos() < r.Statement(waits).Node.Pos(): // the next round
		case !r.isApplyReceive(s):
			last = at
		case last >= 0:
			return r.show(i18n.New("the last line for Raft's next message", "处理 Raft 下一条消息的最后一行"), last)
		}
	}
	return nil
}

// findOperationStart returns the first statement of an operation, or -1.
func (r *serviceRun) findOperationStart(o *clientOp) int {
	return r.findNext(o.node, o.begin, inFunction(o.name))
}

// findHandler returns the first statement of a request's handler, or -1.
func (r *serviceRun) findHandler(c *try) int {
	return r.findNext(c.Peer, c.arrived, inHandlerOf(c.Record))
}

// showConstructor shows the function that creates a server's Raft after a restart.
func (r *serviceRun) showConstructor(server, boot int) []Line {
	at := r.findNext(server, boot, calling("Make"))
	if at < 0 {
		return nil
	}
	function := r.Statement(at).Function
	l := r.showPart(i18n.New("starts the service", "启动服务"), at, function.Pos())
	l.Function = function.Name.Name
	return []Line{l}
}
