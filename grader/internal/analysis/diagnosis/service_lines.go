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
	roleEncodes  = i18n.New("writes the snapshot", "写入快照")
	roleDecodes  = i18n.New("reads the snapshot", "读取快照")
	roleReply    = i18n.New("the handler's last write before the reply", "处理函数回复前的最后一次写入")
	roleHandsOn  = i18n.New("sends on a channel", "向 channel 发送")
	roleReleases = i18n.New("the last Release before it", "此前最后一次 Release")
	roleMakes    = i18n.New("makes the lock", "创建锁")
	roleClient   = i18n.New("the client's last recorded line", "客户端最后被记录的一行")
	roleHandler  = i18n.New("the last recorded line of a handler that hasn't replied", "尚未回复的处理函数最后被记录的一行")
)

// lastIn returns the last statement of an operation that ok accepts. For a lock, it leaves out the clerk below it.
func (r *serviceRun) lastIn(o *clientOp, ok filter) int {
	end := o.end
	if end < 0 {
		end = len(r.Marks) - 1
	}
	return r.Last(o.node, o.begin, end, func(s *statement) bool { return ok(s) && (!o.locks() || in(o.name)(s)) })
}

// written shows the statement that has made a change.
func (r *serviceRun) written(c exectrace.Change) []Line {
	return r.showWrite(variable(c.Field()), r.writerOf(c))
}

// gaveUp shows what a clerk has done after its last request.
func (r *serviceRun) gaveUp(o *clientOp) []Line {
	sent := o.tries[len(o.tries)-1].sent
	last := r.Last(o.node, sent, o.end, decides)
	first := r.Last(o.node, sent, max(last, sent), is[*ast.ReturnStmt])
	return slices.Concat(r.show(roleCondition, last), r.show(roleReturns, first), r.show(roleSends, r.own(sent, calling("Call"))))
}

// origin shows where a field of a request comes from: first the last write to the clerk's own field.
func (r *serviceRun) origin(sent int, field string) []Line {
	w := r.leading(sent, r.filling(field))
	if w < 0 {
		return nil
	}
	name := exectrace.Name(r.fieldValue(r.Statement(w), field))
	if own, ok := strings.CutPrefix(name, "."); ok {
		return append(r.show(roleSets(own), r.before(w, r.filling(own))), r.filled(sent, field)...)
	}
	return r.filled(sent, field)
}

// restored shows how a map has got into a snapshot and out of it. c is a change that the snapshot has made.
func (r *serviceRun) restored(c exectrace.Change, field string) []Line {
	encoded := -1
	encodesField := func(s *statement) bool {
		return s.Call("Encode") != nil && (s.Uses(field) || slices.Contains(s.Names, field))
	}
	for _, ok := range []filter{encodesField, calling("Encode")} {
		for server := 0; server < r.symptom.Servers && encoded < 0; server++ {
			encoded = r.Last(server, 0, c.At, ok)
		}
	}
	return slices.Concat(r.show(i18n.Sprintf("restores %s", "恢复 %s", c.Field()), r.writerOf(c)), r.show(roleEncodes, encoded),
		r.show(roleDecodes, r.restores(c)))
}

// repeated shows why a server has not recognized an operation that it applies again with a change.
func (r *serviceRun) repeated(o *clientOp, again exectrace.Change) []Line {
	var renumbered []Line
	tries := slices.DeleteFunc(slices.Clone(o.tries), func(c *try) bool { return !o.carries(c) || c.sent > again.At })
	for _, c := range tries {
		for _, n := range c.numbers() {
			if renumbered == nil && !slices.Contains(tries[0].numbers(), n) {
				renumbered = append(r.filled(c.sent, n.Name), r.origin(c.sent, n.Name)...)
			}
		}
	}
	w := r.writerOf(again)
	check := r.guard(r.caller(w))
	return slices.Concat(top(2, renumbered), top(2, r.forgotten(o, again)), r.written(again), r.showCall(r.caller(w)),
		r.show(roleCondition, check))
}

// forgotten shows how a server has lost what the first application of an operation has noted in other maps.
func (r *serviceRun) forgotten(o *clientOp, again exectrace.Change) []Line {
	adds := func(c exectrace.Change) bool {
		return c.Field() == again.Field() && c.Key == again.Key && strings.Contains(c.New.Text, o.value) && !strings.Contains(c.Old.Text, o.value)
	}
	i := slices.IndexFunc(r.changes, adds)
	if i < 0 {
		return nil
	}
	first := r.changes[i]
	applying := r.own(first.At, r.receives)
	for _, note := range r.changes {
		near := note.Server == first.Server && applying < note.At && note.At <= r.StepEnd(first.At)
		notesElsewhere := note.Field() != first.Field() && note.New.All != ""
		if !near || !notesElsewhere || r.own(note.At, r.receives) != applying {
			continue
		}
		for _, c := range slices.Backward(r.changes) {
			switch {
			case c.Server != again.Server || c.At >= again.At || c.At < r.bootOf(again.At):
			case c.Slot == note.Slot && c.New.All == "":
				return r.written(c)
			case adds(c) && r.restores(c) >= 0:
				return r.restored(c, note.Field())
			}
		}
	}
	return nil
}

// diverged shows a change that conflicts with another server's, and the snapshot before it.
func (r *serviceRun) diverged(c exectrace.Change) []Line {
	w := r.writerOf(c)
	snapshot := r.before(w, func(s *statement) bool { return s.Uses("SnapshotIndex", "Snapshot") && s.Call("Snapshot") == nil })
	atStart := r.before(w, calling("ReadSnapshot"))
	if snapshot < 0 && !slices.ContainsFunc(r.servers[c.Server].crashes, func(at int) bool { return at < c.At }) {
		atStart = -1
	}
	return slices.Concat(r.written(c), r.showAction(snapshot), r.show(roleDecodes, atStart),
		r.show(roleCondition, r.guard(w)))
}

// remembered reports whether a try is a repetition whose answer may be the stored result of an earlier one.
func (r *serviceRun) remembered(o *clientOp, c *try) bool {
	w := r.Statement(r.own(c.answered, (*statement).Stores))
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

// replySource shows the last write of a handler, and the condition before it.
func (r *serviceRun) replySource(c *try) []Line {
	last := r.own(c.answered, anything)
	if last < c.arrived {
		return nil
	}
	w := r.own(c.answered, func(s *statement) bool { return s.Stores() && s.Function == r.Statement(last).Function })
	if w < c.arrived {
		return r.showLast(last)
	}
	return append(r.show(roleReply, w), r.show(roleCondition, r.guard(w))...)
}

// computed shows what a server has done for an answer: its last decision about the data, the last write to the
// key, and how the result has reached the handler.
func (r *serviceRun) computed(o *clientOp, c *try) []Line {
	var read, write []Line
	stored := r.stored()

	// If the handler of a Get reads the data itself, no later change can be the source of its answer.
	until := c.answered
	if o.name == "Get" && stored != nil {
		field := stored[0].Field()
		at := r.own(c.answered, func(s *statement) bool { return s.Uses(field) && s.Assigns("."+field) == nil })
		if at > c.arrived {
			until = at
			read = r.show(roleUses(variable(field)), at)
		}
	}

	for _, change := range slices.Backward(stored) {
		if change.Server == c.Peer && change.At < until && change.Key == o.key {
			write = r.written(change)
			break
		}
	}
	applies := map[*ast.FuncDecl]bool{}
	for _, s := range r.Statements {
		setsResult := s.Uses("Err")
		if stored != nil {
			setsResult = s.Assigns("."+stored[0].Field()) != nil
		}
		if s.Parent != nil && s.Stores() && setsResult {
			applies[s.Function] = true
		}
	}
	decision := r.Last(c.Peer, c.arrived, until, func(s *statement) bool { return applies[s.Function] && decides(s) })
	handsOn := r.Last(c.Peer, c.arrived, until, is[*ast.SendStmt])
	decided := r.show(roleCondition, decision)
	if o.name == "Get" {
		decided, write = write, decided
	}
	return slices.Concat(read, decided, r.show(roleHandsOn, handsOn), write, r.replySource(c))
}

// released shows the last Release of any client before an operation has ended.
func (r *serviceRun) released(o *clientOp) []Line {
	for _, other := range slices.Backward(r.operations) {
		if other.name == "Release" && (o.end < 0 || other.begin < o.end) {
			if writes := r.lastIn(other, calling("Put", "TestAndSet")); writes >= 0 {
				return r.show(roleReleases, writes)
			}
			if at := r.lastIn(other, anything); at >= 0 {
				return []Line{r.showPart(roleReleases, at, r.Statement(at).Function.Pos())}
			}
		}
	}
	return nil
}

// acquired shows how an Acquire has ended, the Release before it, and the conditions that have let it in.
func (r *serviceRun) acquired(o *clientOp) []Line {
	end := r.lastIn(o, anything)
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
			lines = append(lines, r.show(roleCondition, r.lastIn(o, func(c *statement) bool { return c == s }))...)
		}
	}
	if len(lines) > 2 { // the one in between stands next to the first
		lines = []Line{lines[0], lines[len(lines)-1]}
	}
	return slices.Concat(lines, r.released(o), r.lockName(o))
}

// lockName shows where a client's lock has got its key and its identity.
func (r *serviceRun) lockName(o *clientOp) []Line {
	return r.show(roleMakes, r.Last(o.node, 0, len(r.Marks), func(s *statement) bool { return in("MakeLock")(s) && is[*ast.ReturnStmt](s) }))
}

// waiting shows where an operation is when the run ends, and what keeps it there.
func (r *serviceRun) waiting(o *clientOp) []Line {
	decision := r.show(roleCondition, r.lastIn(o, decides))
	if o.locks() {
		reads := r.show(i18n.New("reads the lock", "读取锁"), r.lastIn(o, calling("Get")))
		return slices.Concat(decision, r.released(o), reads, r.lockName(o))
	}
	var server []Line
	for _, c := range o.tries {
		if c.answered >= 0 {
			server = top(1, r.replySource(c))
		} else if c.arrived >= 0 {
			server = append(r.show(roleHandler, r.latest(r.handlerOf(c), len(r.Marks)-1)), r.nextDelivery(c)...)
		}
	}
	return slices.Concat(r.show(roleClient, r.latest(r.firstOf(o), len(r.Marks)-1)), server, decision)
}

// nextDelivery shows where a service is done with the first message from Raft after a handler has called Start.
func (r *serviceRun) nextDelivery(c *try) []Line {
	start := r.own(r.latest(r.handlerOf(c), len(r.Marks)-1), calling("Start"))
	waits := r.before(start, r.receives)
	last := -1
	for at := start; waits >= 0 && at < len(r.Marks); at++ {
		switch s := r.Statement(at); {
		case s == nil || r.Marks[at].Goroutine != r.Marks[waits].Goroutine:
		case s.Function == r.Statement(waits).Function && s.Node.Pos() < r.Statement(waits).Node.Pos(): // the next round
		case !r.receives(s):
			last = at
		case last >= 0:
			return r.show(i18n.New("the last line for Raft's next message", "处理 Raft 下一条消息的最后一行"), last)
		}
	}
	return nil
}

// firstOf returns the first statement of an operation, or -1.
func (r *serviceRun) firstOf(o *clientOp) int { return r.next(o.node, o.begin, in(o.name)) }

// handlerOf returns the first statement of a request's handler, or -1.
func (r *serviceRun) handlerOf(c *try) int {
	return r.next(c.Peer, c.arrived, handles(c.Record))
}

// starts shows the function that creates a server's Raft after a restart.
func (r *serviceRun) starts(server, boot int) []Line {
	at := r.next(server, boot, calling("Make"))
	if at < 0 {
		return nil
	}
	function := r.Statement(at).Function
	l := r.showPart(i18n.New("starts the service", "启动服务"), at, function.Pos())
	l.Function = function.Name.Name
	return []Line{l}
}
