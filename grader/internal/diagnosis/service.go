package diagnosis

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// checkStart checks a call of Start that has accepted its command.
func (r *replay) checkStart(s *server, c *start) {
	now := r.stateAt(s.id, r.now)
	term, place := c.term, slices.Index(now.log.commands, c.command)
	if place >= 0 && !c.repeated {
		term = now.log.terms[place]
	}
	if term >= c.term && !r.elected(s, term) && !r.unreadableVotes && !s.led[term] {
		r.note(notLeader, s, c.called, func() []Line {
			return r.decided(r.before(c.returned, func(st *statement) bool { return in("Start")(st) && st.Tests }))
		}, "Server %d accepts a command in term %d, although it has not won that election.",
			"服务器 %d 在任期 %d 接受了命令，但它并没有赢得那次选举。", term)
	}
	returns := func() []Line {
		w := r.own(c.returned, func(st *statement) bool { return in("Start")(st) && is[*ast.ReturnStmt](st) })
		if w < 0 || len(r.Statement(w).Node.(*ast.ReturnStmt).Results) == 0 {
			return r.show(roleReturns, w)
		}
		return append(r.sources(w, r.Statement(w).Node.(*ast.ReturnStmt).Results[0]), r.show(roleReturns, w)...)
	}
	switch index := now.log.base + 1 + int64(place); {
	case place >= 0 && !c.repeated && !slices.Contains(now.log.commands, 0) && now.log.base >= 0 && index != c.index:
		r.note(startResult, s, r.now, returns, "Server %d puts a command at index %d of its log, but Start returns index %d.",
			"服务器 %d 把命令放在日志的索引 %d，Start 却返回索引 %d。", index, c.index,
		).healed = func() bool { return r.renumbers }
	case r.Broke(r.now):
		r.note(startResult, s, r.now, returns, "Server %d accepts a command, and Start returns index %d and term %d.",
			"服务器 %d 接受了命令，Start 返回索引 %d 和任期 %d。", c.index, c.term)
	}
}

// sendToService returns the part of a statement that sends on a channel of ApplyMsg, or nil.
func (r *replay) sendToService(s *statement) (found ast.Node) {
	s.Inspect(func(n ast.Node) {
		if n, ok := n.(*ast.SendStmt); ok && r.Channels[strings.TrimPrefix(tape.Name(n.Chan), ".")] == "ApplyMsg" {
			found = n
		}
	})
	return found
}

func (r *replay) applies(s *statement) bool {
	return (is[*ast.SendStmt](s) || is[*ast.SelectStmt](s)) && r.sendToService(s) != nil
}

// applied shows statements that send to the service, outside of helpers.
func (r *replay) applied(positions ...int) (lines []Line) {
	for _, at := range positions {
		if outer := r.outside(at); outer != at {
			lines = append(lines, r.show(roleApplies, outer)...)
		} else if at >= 0 {
			lines = append(lines, r.showPart(roleApplies, at, r.sendToService(r.Statement(at)).Pos()))
		}
	}
	return lines
}

// checkApply checks what a server hands to its service. The checker ends a run at a wrong message, so only the
// last one can be wrong.
func (r *replay) checkApply(s *server, rec *sim.Record) {
	at, index, before, beforeAt := r.now, int64(rec.Index), s.applied, s.appliedAt
	s.applied, s.appliedAt = index, at
	command, l := commandNumber(rec.Data), s.log
	beforeCommand := s.command
	s.command = command
	differs := rec.Kind == sim.RecApply && l.has(index) && l.commands[index-l.base-1] != command
	if !r.Broke(at) {
		r.renumbers = r.renumbers || differs
		return
	}
	committed := r.wrote(s, r.named.commit, whole)
	r.note(uncommitted, s, at, func() []Line { return append(committed(), r.applied(r.before(at, r.applies))...) },
		"Server %d applies entry %d before any leader may commit it.", "服务器 %d 应用了条目 %d，而此时还没有领导者可以提交它。", index)
	order := func() []Line { return r.ordered(s, beforeAt, at) }
	digest, err := wire.ParseDigest(rec.Data)
	switch {
	case rec.Kind == sim.RecApplySnapshot && (err != nil || int64(digest.Index) != index):
		r.note(wrongSnapshot, s, at, func() []Line {
			return append(top(1, r.filled(at, "Snapshot")), r.keptSnapshot(s, at)...)
		},
			"Server %d hands its service %v as the snapshot up to index %d.",
			"服务器 %d 把%v当作截至索引 %d 的快照交给了服务。", snapshotText(rec.Data), index)
	case rec.Kind == sim.RecApplySnapshot && index < before:
		r.note(applyOrder, s, at, order,
			"Server %d hands its service a snapshot up to index %d, but the service is already at index %d.",
			"服务器 %d 把截至索引 %d 的快照交给服务，但服务已经到了索引 %d。", index, before)
	case rec.Kind == sim.RecApplySnapshot:
	case index != before+1 && !r.renumbers:
		r.note(applyOrder, s, at, order, "Server %d hands its service entry %d, but the service is at index %d.",
			"服务器 %d 把条目 %d 交给服务，但服务目前在索引 %d。", index, before)
	case differs && !r.renumbers && (r.sameIndexes || command == 0):
		r.note(wrongCommand, s, at, func() []Line {
			return slices.Concat(r.filled(at, "Command"), r.filled(at, "CommandIndex"), r.applied(r.before(at, r.applies)))
		}, "Server %d hands its service another command for index %d than its log has there.",
			"服务器 %d 为索引 %d 交给服务的命令，与它日志中该处的命令不同。", index)
	case command != 0 && command == beforeCommand:
		r.note(wrongCommand, s, at, func() []Line {
			return slices.Concat(top(1, r.changed(s.id, r.named.log, at)), top(1, r.filled(at,
				"CommandIndex")), r.filled(at, "Command"))
		}, "Server %d hands its service the same command for the indexes %d and %d.",
			"服务器 %d 为索引 %d 和 %d 交给服务的是同一条命令。", before, index)
	case len(r.starts.all) == 0:
		r.note(wrongCommand, s, at, func() []Line {
			return append(top(1, r.filled(at, "Command")), r.changed(s.id, r.named.log, at)...)
		},
			"Server %d hands its service entry %d as a command, although nobody has called Start.",
			"服务器 %d 把条目 %d 当作命令交给了服务，但还没有人调用过 Start。", index)
	}
}

// ordered shows what has decided the order of two messages to the service.
func (r *replay) ordered(s *server, beforeAt, at int) []Line {
	sends, v := r.before(at, r.applies), r.named.applied
	// A second goroutine that was sending since the message before can overtake the first.
	for other, n := sends, 0; other >= 0 && n < 100; other, n = r.before(other, r.applies), n+1 {
		if r.Marks[other].Goroutine != r.Marks[sends].Goroutine &&
			(other >= r.before(beforeAt, r.applies) || r.latest(other, at) == other) {
			return append(r.applied(sends, other), r.show(roleStarts, max(r.starter(sends), r.starter(other)))...)
		}
	}
	// Otherwise, look for the last jump of the counter.
	h := r.Versions(s.id, v, at)
	for n := len(h); n > 1 && h[n-2].At > s.boot && h[n-1].Element(0) == h[n-2].Element(0)+1; n-- {
		h = h[:n-1]
	}
	var lines []Line
	for _, jump := range slices.Backward(h[max(0, len(h)-2):]) {
		if len(lines) == 0 || jump.At > max(beforeAt, s.boot) {
			lines = append(lines, r.showWrite(v, r.writer(s.id, v, whole, jump.At))...)
		}
	}
	if beforeAt < 0 && len(s.crashes) > 0 {
		lines = append(lines, top(1, r.restored(s, r.layout.base, at))...)
	}
	return slices.Concat(lines, r.applied(sends), r.filled(at, "CommandIndex"))
}

// committedBy returns the index up to which both ends of an accepted call know the log to be committed.
func committedBy(c *call) int64 { return min(c.request.Commit.Value, c.request.End()) }

// learn notes a request that a server has sent or accepted.
func (s *server) learn(c *call) {
	if n := len(s.known); n == 0 || committedBy(c) > committedBy(s.known[n-1]) {
		s.known = append(s.known, c)
	}
}

// checkApplied checks at the end that a server has applied what it knows to be committed.
func (r *replay) checkApplied(s *server) {
	i := slices.IndexFunc(s.known, func(c *call) bool { return committedBy(c) > s.applied })
	if i < 0 || !r.sameIndexes || s.unread {
		return
	}
	c := s.known[i]
	at, index, commit := max(c.sent, c.answered), committedBy(c), r.named.commit
	if r.age(at) < longWait {
		return
	}
	r.note(notApplied, s, at, func() []Line {
		if c.to == s.id && commit != "" && r.Number(s.id, commit, r.now) < index {
			w := r.Last(s.id, c.arrived, at, setting(commit))
			return append(r.assigned(commit, w), r.decided(r.missed(s.id, c.arrived, at, setting(commit)))...)
		}
		if r.Number(s.id, r.named.applied, r.now) >= index {
			return r.wrote(s, r.named.applied, whole)()
		}
		applier := r.Last(s.id, s.boot, r.now, func(st *statement) bool {
			return st.Tests && st.Uses(nameOf(r.named.applied)) || r.applies(st)
		})
		return slices.Concat(top(1, r.changed(s.id, commit, r.now)), r.show(roleLast, r.latest(applier, r.now)),
			r.show(roleUses(r.named.applied), r.before(r.latest(applier, r.now), func(st *statement) bool {
				return st.Uses(nameOf(r.named.applied))
			})))
	}, "Server %d knows that entry %d is committed, but its service gets no further than index %d.",
		"服务器 %d 知道条目 %d 已经提交，但它的服务一直停在索引 %d。", index, s.applied).healed = never
}

// snapshotText describes the bytes of a snapshot.
func snapshotText(data []byte) i18n.Text {
	if len(data) == 0 {
		return i18n.New("empty data", "空数据")
	}
	if d, err := wire.ParseDigest(data); err == nil {
		return i18n.Sprintf("the data for index %d", "索引 %d 的数据", d.Index)
	}
	return i18n.New("data that no service has made", "并非由服务生成的数据")
}
