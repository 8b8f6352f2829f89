package diagnosis

// This file turns the mistake in the history of a failing key into a cause. Package keyhistory finds the mistake.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// markRules has one rule for each kind of mistake.
var markRules = []*rule{
	markRule("not-restored", keyhistory.NotRestored, titleWrongRestore, markSentence("skips-restore",
		"Server %d has saved a snapshot, but its service goes on without restoring it, and so lacks that state.",
		"服务器 %d 已保存快照，但它的服务没有恢复快照就继续运行，因此缺少其中的状态。"), i18n.New(
		"Raft delivers only the entries after its snapshot. When the service starts, it calls the persister's "+
			"ReadSnapshot, and restores its state from the result unless that is empty. It also restores each snapshot "+
			"that arrives on applyCh.",
		"Raft 只交付快照之后的条目。服务启动时要调用 persister 的 ReadSnapshot，结果不为空就用它恢复状态。applyCh 上到来的每个快照也都要恢复。")),
	markRule("wrong-restore", keyhistory.WrongRestore, titleWrongRestore, markSentence("restores-other-state",
		"Server %d restores a snapshot, but gets another state than the one in which the snapshot was made.",
		"服务器 %d 恢复了快照，但得到的状态与生成快照时的不同。"), i18n.New(
		"A snapshot holds all that the entries up to its index have changed. Restore all of it, and keep nothing of the "+
			"old state. Decode into fresh variables, because gob leaves out fields that are zero. At a restart, "+
			"initialize the state before you restore it, not afterwards.",
		"快照要包含其索引之前的条目所改变的一切。要全部恢复，不保留任何旧状态。请解码到新的变量中，因为 gob 不传输值为零的字段。重启时要先初始化状态再恢复，不能反过来。")),
	markRule("last-copy", keyhistory.LastCopy, title{
		en: "The last copy of a shard is deleted", zh: "删除了分片的最后一个副本",
	}, markSentence("removes-last-copy",
		"Server %d removes the last copy of the key's value.",
		"服务器 %d 删除了这个键的值的最后一个副本。"), i18n.New(
		"A group may delete a shard only after the new owner has applied its data. Check what caused this deletion, and "+
			"whether it was meant for this configuration. If the new owner got the data, check that it stored it.",
		"只有新的所有者应用了分片的数据之后，原来的组才能删除它。请检查这次删除因何而起，以及它是否针对当前这个配置。如果新的所有者收到过数据，请检查它是否保存了数据。")),
	markRule("late-write", keyhistory.LateWrite, title{
		en: "A group writes to a shard that it has handed over", zh: "组向已经交出的分片写入",
	}, markSentence("writes-after-handover",
		"The group of server %d hands the shard over, and then still writes to the key. Either the shard leaves too "+
			"early, or the write comes too late.",
		"服务器 %d 所在的组交出了分片，之后却仍然写入这个键。要么分片交出得太早，要么写入来得太晚。"), i18n.New(
		"A group stops serving a shard before it hands out the data. Either the data left too early, before the group "+
			"had applied the change, or the write lacks a check of the shard at the time when it is applied.",
		"组要先停止为分片提供服务，再交出数据。要么是数据交出得太早，组还没有应用这次变更；要么是应用写入时没有检查分片。")),
	markRule("number-goes-back", keyhistory.NumberGoesBack, titleNumberGoesBack, markSentence("returns-to-old-number",
		"Server %d goes back to the number of an older configuration.",
		"服务器 %d 退回到了更旧的配置编号。"), hintOldRequests),
	markRule("older-config", keyhistory.OlderConfig, titleNumberGoesBack, markSentence("stores-older-config",
		"Controller %d replaces the current configuration by an older one.",
		"控制器 %d 用更旧的配置覆盖了当前配置。"), i18n.New(
		"A controller can be replaced while it works. Before it stores a configuration, it must check that the stored "+
			"one is older, and use the version of that very read for its Put.",
		"控制器在工作途中可能被取代。保存配置之前，它必须确认已保存的配置更旧，并在 Put 中使用这次读到的版本。")),
	markRule("one-replica", keyhistory.OneReplica, titleValuesDiffer, markSentence("writes-outside-log",
		"Server %d changes the replicated state on its own, outside of the log.",
		"服务器 %d 绕过日志，自行修改了需要复制的状态。"), i18n.New(
		"Pass each change to Raft, and make it only when Raft delivers the entry. Then all replicas make it.",
		"每个修改都要先交给 Raft，等 Raft 交付条目时再执行。这样所有副本都会做同样的修改。")),
	appliedTwice,
}

var hintOldRequests = i18n.New(
	"Requests and log entries can be late or repeated. When you apply one, compare its configuration's number with the "+
		"one that you have, and ignore it if it is older.",
	"请求和日志条目可能迟到或重复。应用时要把它的配置编号与已有的编号比较，更旧的就忽略。")

// markSentence returns a function that formats a sentence with the number of the server or client.
func markSentence(id, en, zh string) func(number int) sentence.Sentence {
	return func(number int) sentence.Sentence { return sentence.New(id, en, zh, number) }
}

// markRule returns the rule for a kind of mistake. `what` is a result of markSentence.
func markRule(
	name string, kind keyhistory.MistakeKind, title title, what func(int) sentence.Sentence, hint i18n.Text,
) *rule {
	return &rule{name: name, title: title, hint: hint, checkService: func(r serviceContext) *finding {
		if r.symptom.mistakeKind() != kind {
			return nil
		}

		m := r.symptom.Mistake
		number := m.Node
		if number >= r.symptom.Servers {
			number -= r.symptom.Servers
		}
		lines := r.show(i18n.Text{}, m.Code...)
		if m.Overwrites {
			lines = append(r.show(i18n.New("overwrites what was restored", "覆盖了恢复出的内容"), m.Code[0]), lines...)
		}
		f := r.newFinding(m.At, what(number), lines)
		f.server = m.Node
		return f.marking(placeOfMistake(m))
	}}
}

func placeOfMistake(m *keyhistory.Mistake) placeFinder {
	return func() *place.Place { return m.Place }
}

// IsFromHistory reports whether a cause is a row in the history of a key, and that row shows the same lines. c may be
// nil.
func IsFromHistory(c *grader.Cause) bool {
	// Only a line that the row lacks has a label.
	hasLabel := func(l grader.CauseLine) bool { return !l.Role.IsZero() }
	return c != nil && slices.Contains(markRules, ruleNamed(c.Rule)) && !slices.ContainsFunc(c.Lines, hasLabel)
}

// findSkippedSnapshot finds a service that restarts without reading its saved snapshot, or returns nil. Package
// keyhistory needs a key to see that, and the tests of package rsm have none.
func (r *serviceRun) findSkippedSnapshot() *keyhistory.Mistake {
	hasSnapshot := map[int]bool{}
	for at := range r.Marks {
		switch rec := r.Record(at); {
		case rec == nil:
		case rec.Kind == sim.RecSave:
			hasSnapshot[rec.Node] = len(rec.More) > 0 // rec.More is the saved snapshot
		case rec.Kind == sim.RecBoot && hasSnapshot[rec.Node] && r.skipsSnapshot(rec.Node, at):
			start := r.findNext(rec.Node, at, calling("Make"))
			return &keyhistory.Mistake{Kind: keyhistory.NotRestored, Node: rec.Node, At: at, Code: []int{start}}
		}
	}
	return nil
}

// skipsSnapshot reports whether a restarted service processes its first command without having read a snapshot. The
// parameter `boot` is the trace position of the restart.
//
// Checking only the startup code would not be enough, because some Raft implementations deliver the snapshot on
// applyCh. In the labs up to 2020, the snapshot may even arrive as a command.
func (r *serviceRun) skipsSnapshot(server, boot int) bool {
	command := r.findNext(server, boot, func(s *statement) bool { return s.Uses("Command") })
	if command < 0 {
		return false
	}

	done := r.findNext(server, command+1, func(s *statement) bool { return r.ReceivesApplyMsg(s) || s.Call("DoOp") != nil })
	if done < 0 || r.bootOf(done) > boot {
		return false
	}

	return r.Last(server, boot, done, func(s *statement) bool {
		return s.Call("ReadSnapshot", "Restore", "Decode", "Unmarshal") != nil ||
			(s.Uses("Snapshot") && s.Call("Snapshot") == nil)
	}) < 0
}
