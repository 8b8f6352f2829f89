package timeline

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/facts"
	"github.com/raftlab/raftlab/grader/internal/request"
	"github.com/raftlab/raftlab/grader/sim"
)

var (
	nextElection = i18n.New("No server starts an election yet. Write this next: Make starts a goroutine that waits "+
		"for a random election timeout. If the server hears from no leader in that time, it starts a new term, votes "+
		"for itself, and sends RequestVote to all other servers.",
		"还没有服务器发起选举。下一步请写：Make 启动一个 goroutine，等待随机的选举超时。如果这段时间里没有领导者的消息，服务器就进入新任期，投票给自己，并向其他所有服务器发送 RequestVote。")

	nextVote = i18n.New("Servers ask for votes, but nobody votes yet. Write this next: the RequestVote handler says "+
		"yes to the first candidate of a term. The candidate counts the votes, and becomes leader when more than half "+
		"of the servers voted for it.",
		"服务器在请求选票，但还没有谁投票。下一步请写：RequestVote 处理函数对一个任期里的第一个候选人投赞成票。候选人统计选票，超过一半的服务器投给它时，它就成为领导者。")

	nextHeartbeat = i18n.New("There is a leader, but it sends no heartbeats, so the others soon start a new election. "+
		"Write this next: the leader sends AppendEntries to all others several times per second, and its handler "+
		"resets the election timer.",
		"已经有领导者，但它不发送心跳，所以其他服务器很快又发起选举。下一步请写：领导者每秒向其他所有服务器发送几次 AppendEntries，处理函数重置选举定时器。")

	nextStart = i18n.New("Start accepts no command yet, not even on the leader. Write this next: on the leader, Start "+
		"adds the command to the log and returns its index, the term and true.",
		"Start 还不接受任何命令，在领导者上也一样。下一步请写：在领导者上，Start 把命令加入日志，返回它的索引、任期和 true。")

	nextApply = i18n.New("Start accepts commands, but no server has applied any. Write this next: the leader sends "+
		"new entries with AppendEntries, and commits an entry when more than half of the servers have it. Every server "+
		"sends committed entries to applyCh, in order.",
		"Start 接受了命令，但没有服务器应用过任何命令。下一步请写：领导者用 AppendEntries 发送新条目，超过一半的服务器有了某个条目，就提交它。每台服务器按顺序把已提交的条目发送到 applyCh。")

	nextPersist = i18n.New("No server has saved anything yet. Write this next: persist saves the term, the vote and "+
		"the log whenever one of them changes, and Make reads them back.",
		"还没有服务器保存过任何内容。下一步请写：每当任期、投票或日志改变，persist 就把它们保存下来，Make 再把它们读回来。")

	nextSnapshot = i18n.New("No server has saved a snapshot yet. Write this next: Snapshot removes the entries up to "+
		"its index from the log, and saves the snapshot together with the state.",
		"还没有服务器保存过快照。下一步请写：Snapshot 从日志里删掉截至该索引的条目，并把快照和状态一起保存。")
)

// Parts is a set of the parts of Raft, in the order in which students write them.
type Parts uint8

const (
	Elections Parts = 1 << iota
	Voting
	heartbeats
	commands
	replication
	persistence
	compaction
)

// WriteNext has the hint for a part that is missing.
var WriteNext = map[Parts]i18n.Text{
	Elections: nextElection, Voting: nextVote, heartbeats: nextHeartbeat, commands: nextStart, replication: nextApply,
	persistence: nextPersist, compaction: nextSnapshot,
}

// Seen returns the parts of Raft that may be at work in the run.
func (tl *Timeline) Seen(v *facts.Vocabulary) (seen Parts) {
	if tl.dropped > 0 {
		seen = Elections | Voting | heartbeats | commands | replication
	}
	see := func(p Parts, shown bool) {
		if shown {
			seen |= p
		}
	}
	for i := range tl.events {
		switch e := &tl.events[i]; {
		case e.isCall() && e.node < tl.servers:
			see(Elections, true)
			see(heartbeats, seen&heartbeats == 0 && !v.KindOf(e.name).AsksForVotes())
		case e.kind == sim.RecRespond:
			see(commands, e.leads)
		default:
			see(Voting, e.showsLeader())
			see(replication, e.kind == sim.RecApply)
		}
	}
	see(persistence, tl.savedState)
	see(compaction, tl.savedSnapshot)

	// Reading messages takes longer, and matters only if the results above are missing.
	if seen&Voting == 0 || seen&(commands|replication) == commands {
		eachCall(tl.events, v, func(at int, c *facts.Call) {
			forVotes := v.KindOf(tl.events[c.Sent].name).AsksForVotes()
			see(Voting, at == c.Answered && forVotes && !c.Refused())
			see(replication, c.From < tl.servers && !forVotes && !c.Request().Empty)
		})
	}
	return seen
}

// forgotEverything reports whether a restart with an empty disk has preceded a safety violation of Raft.
func (x *explainer) forgotEverything() bool {
	lost := []check.Property{check.DurableTerm, check.ElectionSafety, check.LeaderCompleteness, check.StateMachineSafety}
	return !x.savedState && x.Restarted() && slices.Contains(lost, x.v.Property)
}

// missing returns the first part of Raft that the failure needs, and that has done nothing although it had the
// chance. It returns 0 if there is none.
func (x *explainer) missing() Parts {
	had := func(ok func(*event) bool) bool { return last(x.events, ok) >= 0 }
	callsStart := func(e *event) bool { return e.kind == sim.RecRequest && request.Start.Is(e.name) }
	const shortestTimeout = 150 * sim.Millisecond // for an election, in the paper
	hadTime := func(e *event) bool { return x.v.Time-e.t >= shortestTimeout }
	var needed Parts
	need := func(p Parts, chance bool) {
		if chance {
			needed |= p
		}
	}
	need(persistence, x.forgotEverything())
	need(compaction, x.v.Property == check.LogSize && had(callsStart)) // in a service, the test doesn't call Start
	if oneCluster := x.servers > 1 && x.GroupSize == 0; oneCluster && check.KindOf(x.v.Property) == check.Liveness {
		need(Elections, true)
		need(Voting, had(func(e *event) bool { return e.msg == sim.MsgReply && x.vocabulary.KindOf(e.name).AsksForVotes() }))
		need(heartbeats, had(func(e *event) bool { return e.showsLeader() && hadTime(e) }))
		need(commands, had(func(e *event) bool { return callsStart(e) && e.leads }))
		need(replication, had(func(e *event) bool { return e.kind == sim.RecRespond && e.leads && hadTime(e) }))
	}
	eachCall(x.events, x.vocabulary, func(_ int, c *facts.Call) {
		if needed&Voting != 0 && c.Request().Kind.AsksForVotes() {
			x.out.AnswerName = cmp.Or(x.out.AnswerName, c.Reply().AnswerName)
		}
	})
	missing := needed &^ x.Seen(x.vocabulary)
	return missing & -missing // the lowest bit
}
