package diagnosis

// This file finds the source lines for mistakes in a service, such as a key/value store, or in its clerk (client
// library). It searches the execution trace r.Marks, which lists the executed statements in order. A trace position is
// an index into that list, and -1 means "none". A try is one RPC that a clerk sends for a client's operation. An
// exectrace.Change is a write to one of the service's maps.
//
// Methods named showX return source lines for the report. These helpers return a trace position:
//
//   - Last(node, from, to, ok): the node's last statement in [from, to] that the filter ok accepts
//   - findNext(node, from, ok): the node's first such statement from `from` onward
//   - findOnServer(at, ok): the last such statement before `at` on the same server, since the server last started
//   - findInGoroutine(at, ok): the last such statement before `at` in the same goroutine
//   - findPreceding(at, ok): like findOnServer, but prefers the same goroutine and its ancestors
//   - findLatest(at, until): the last statement, up to `until`, of the goroutine that runs at `at`
//   - findGuard(at): the condition that allowed the statement at `at` to run

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// Labels that the report prints next to a source line, to say what the line did (Line.Role).
var (
	roleEncodes     = i18n.New("writes the snapshot", "写入快照")
	roleDecodes     = i18n.New("reads the snapshot", "读取快照")
	roleReply       = i18n.New("the handler's last write before the reply", "处理函数回复前的最后一次写入")
	roleChannelSend = i18n.New("sends on a channel", "向 channel 发送")
	roleReleases    = i18n.New("the last Release before it", "此前最后一次 Release")
	roleMakes       = i18n.New("makes the lock", "创建锁")
)

// findInOperation searches the statements that the client ran during operation o for the last one that `ok` accepts.
// It returns an index into the execution trace, or -1. If o is a lock's Acquire or Release, it searches only that
// method, and not the key/value client that the method calls.
func (r *serviceRun) findInOperation(o *clientOp, ok filter) int {
	end := o.end
	if end < 0 {
		end = len(r.Marks) - 1
	}
	return r.Last(o.node, o.begin, end, func(s *statement) bool { return ok(s) && o.includes(s) })
}

// includes reports whether s counts as code of the operation. For a lock, the code of its clerk doesn't.
func (o *clientOp) includes(s *statement) bool { return !o.isLockOp() || inFunction(o.name)(s) }

// showMapWrite returns the source line that made the given change to one of the service's maps.
func (r *serviceRun) showMapWrite(change exectrace.Change) []Line {
	return r.showWrite(variable(change.Field), r.findMapWrite(change))
}

// showEarlyReturn returns the source lines at which a client sent the last request of operation o, and then returned
// without a reply.
func (r *serviceRun) showEarlyReturn(o *clientOp) []Line {
	sent := o.tries[len(o.tries)-1].sent
	last := r.findBranch(o.node, sent, o.end, anything)
	first := r.Last(o.node, sent, max(last, sent), is[*ast.ReturnStmt])
	return slices.Concat(r.show(roleCondition, last), r.show(roleReturns, first),
		r.show(roleSends, r.findInGoroutine(sent, calling("Call"))))
}

// showFieldOrigin returns the source lines that set a field of a request. `sent` is the index in the execution trace
// at which the request was sent. If the value was copied from the client's state, such as ck.seq, the last write to
// ck.seq comes first.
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

// showMapRestore returns the source lines that encoded the map named `field` into a snapshot, and the lines that
// restored the snapshot. `change` is one of the map writes that restoring it caused.
func (r *serviceRun) showMapRestore(change exectrace.Change, field string) []Line {
	encoded := -1
	encodesField := func(s *statement) bool {
		return s.Call("Encode") != nil && (s.Uses(field) || slices.Contains(s.Names, field))
	}
	for _, ok := range []filter{encodesField, calling("Encode")} {
		for server := 0; server < r.symptom.Servers && encoded < 0; server++ {
			encoded = r.Last(server, 0, change.At, ok)
		}
	}

	return slices.Concat(r.show(i18n.Sprintf("restores %s", "恢复 %s", change.Field), r.findMapWrite(change)),
		r.show(roleEncodes, encoded), r.show(roleDecodes, r.findSnapshotDecode(change)))
}

// showDuplicate returns the source lines that explain why a server did not recognize operation o as a duplicate.
// `again` is the write to the server's data that applied o for the second time.
func (r *serviceRun) showDuplicate(o *clientOp, again exectrace.Change) []Line {
	// The clerk may have used a different ID or sequence number in a retry.
	var renumbered []Line
	tries := slices.DeleteFunc(slices.Clone(o.tries), func(rpc *try) bool { return !o.isCarriedBy(rpc) || rpc.sent > again.At })
	for _, rpc := range tries {
		for _, n := range rpc.numbers() {
			if renumbered == nil && !slices.Contains(tries[0].numbers(), n) {
				renumbered = append(r.showField(rpc.sent, n.Name), r.showFieldOrigin(rpc.sent, n.Name)...)
			}
		}
	}

	w := r.findMapWrite(again)
	check := r.findGuard(r.findCaller(w))
	return slices.Concat(firstLines(2, renumbered), firstLines(2, r.showLostTableEntry(o, again)),
		r.showMapWrite(again), r.showCall(r.findCaller(w)), r.show(roleCondition, check))
}

// showLostTableEntry returns the source lines at which a server forgot that it had applied operation o. The server
// either deleted o from the map with which it detects duplicates, or restored a snapshot. `again` is the write to the
// server's data that applied o for the second time.
func (r *serviceRun) showLostTableEntry(o *clientOp, again exectrace.Change) []Line {
	adds := func(change exectrace.Change) bool {
		return change.Field == again.Field && change.Key == again.Key && strings.Contains(change.New.Text, o.value) &&
			!strings.Contains(change.Old.Text, o.value)
	}
	i := slices.IndexFunc(r.changes, adds)
	if i < 0 {
		return nil
	}

	// We don't know which map the student uses to detect duplicates. Try every other map that was written when o was
	// first applied. Below, Slot identifies a map and a key, and New.All == "" means that the key was deleted or its
	// value is empty.
	first := r.changes[i]
	applying := r.findInGoroutine(first.At, r.isApplyReceive)
	for _, tableChange := range r.changes {
		near := tableChange.Server == first.Server && applying < tableChange.At && tableChange.At <= r.StepEnd(first.At)
		inOtherMap := tableChange.Field != first.Field && tableChange.New.All != ""
		if !near || !inOtherMap || r.findInGoroutine(tableChange.At, r.isApplyReceive) != applying {
			continue
		}

		for _, change := range slices.Backward(r.changes) {
			switch {
			case change.Server != again.Server || change.At >= again.At || change.At < r.bootOf(again.At):
			case change.Slot == tableChange.Slot && change.New.All == "":
				return r.showMapWrite(change)
			case adds(change) && r.findSnapshotDecode(change) >= 0:
				return r.showMapRestore(change, tableChange.Field)
			}
		}
	}
	return nil
}

// mayBeCachedReply reports whether the RPC is a retry that the server may have answered with a stored result. It
// assumes so if the handler's last assignment only copies a value, without a call or a composite literal.
func (r *serviceRun) mayBeCachedReply(o *clientOp, rpc *try) bool {
	w := r.Statement(r.findInGoroutine(rpc.answered, (*statement).Stores))
	if w == nil || rpc == o.tries[0] {
		return false
	}

	literal := false
	w.Inspect(func(n ast.Node) {
		_, ok := n.(*ast.CompositeLit)
		literal = literal || ok
	})
	return !literal && w.Calls == nil
}

// showReplySource returns the last assignment that the RPC's handler executed, and the condition that guards it.
func (r *serviceRun) showReplySource(rpc *try) []Line {
	last := r.findInGoroutine(rpc.answered, anything)
	if last < rpc.arrived {
		return nil
	}

	w := r.findInGoroutine(rpc.answered, func(s *statement) bool {
		return s.Stores() && s.Function == r.Statement(last).Function
	})
	if w < rpc.arrived {
		return r.showLast(last)
	}
	return append(r.show(roleReply, w), r.show(roleCondition, r.findGuard(w))...)
}

// showAnswerSource returns the source lines with which a server computed its reply to the RPC: the last condition in
// the code that applies operations, the last write to the key, and the channel send that passed the result to the
// handler.
func (r *serviceRun) showAnswerSource(o *clientOp, rpc *try) []Line {
	var read, write []Line
	stored := r.valueChanges()

	// If the handler of a Get reads the data itself, no later change can be the source of its answer.
	until := rpc.answered
	if o.name == "Get" && stored != nil {
		field := stored[0].Field
		at := r.findInGoroutine(rpc.answered, func(s *statement) bool {
			return s.Uses(field) && s.Assigns("."+field) == nil
		})
		if at > rpc.arrived {
			until = at
			read = r.show(roleUses(variable(field)), at)
		}
	}

	for _, change := range slices.Backward(stored) {
		if change.Server == rpc.Peer && change.At < until && change.Key == o.key {
			write = r.showMapWrite(change)
			break
		}
	}

	// Find the functions that apply operations. They are recognized by a write to the map that holds the clients'
	// data. If that map is unknown, they are recognized by setting Err.
	applyFunctions := map[*ast.FuncDecl]bool{}
	for _, s := range r.Statements {
		setsResult := s.Uses("Err")
		if stored != nil {
			setsResult = s.Assigns("."+stored[0].Field) != nil
		}
		if s.Parent != nil && s.Stores() && setsResult {
			applyFunctions[s.Function] = true
		}
	}

	decision := r.findBranch(rpc.Peer, rpc.arrived, until, func(s *statement) bool { return applyFunctions[s.Function] })
	sendAt := r.Last(rpc.Peer, rpc.arrived, until, is[*ast.SendStmt])
	decided := r.show(roleCondition, decision)
	// For a Get, the last write is more relevant than the condition, so it comes first.
	if o.name == "Get" {
		decided, write = write, decided
	}
	return slices.Concat(read, decided, r.show(roleChannelSend, sendAt), write, r.showReplySource(rpc))
}

// showRelease finds the last call of Release, by any client, that began before operation o ended. It returns the
// source line at which that call wrote to the key/value store, or else the method's signature.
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

// showAcquire returns the lines that let an Acquire succeed, followed by the previous Release and the creation of the
// lock.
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
			lines = append(lines,
				r.show(roleCondition, r.findInOperation(o, func(other *statement) bool { return other == s }))...)
		}
	}
	if len(lines) > 2 {
		// The list goes from the innermost statement outward. Keep only its two ends: the lines in between are close
		// to the first one in the source anyway.
		lines = []Line{lines[0], lines[len(lines)-1]}
	}
	return slices.Concat(lines, r.showRelease(o), r.showMakeLock(o))
}

// showMakeLock returns the return statement of MakeLock, where a client's lock gets its key and its ID.
func (r *serviceRun) showMakeLock(o *clientOp) []Line {
	return r.show(roleMakes, r.Last(o.node, 0, len(r.Marks), func(s *statement) bool {
		return inFunction("MakeLock")(s) && is[*ast.ReturnStmt](s)
	}))
}

// showStuckOperation returns the last condition that the client of operation o tested. The report's paths and waits
// show the rest.
func (r *serviceRun) showStuckOperation(o *clientOp) []Line {
	last := r.findInOperation(o, isBranch)
	decision := r.show(roleCondition, r.findBranch(o.node, o.begin, last, o.includes))
	if o.isLockOp() {
		reads := r.show(i18n.New("reads the lock", "读取锁"), r.findInOperation(o, calling("Get")))
		return slices.Concat(decision, r.showRelease(o), reads, r.showMakeLock(o))
	}

	return decision
}
