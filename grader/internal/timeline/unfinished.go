package timeline

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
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

	nextStart = i18n.New("Start accepts no command yet, not even on the leader. Write this next: on the leader, Start "+
		"adds the command to the log and returns its index, the term and true.",
		"Start 还不接受任何命令，在领导者上也一样。下一步请写：在领导者上，Start 把命令加入日志，返回它的索引、任期和 true。")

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
	Commands
	Persistence
	Compaction
)

// WriteNext has the hint for a part that is missing.
var WriteNext = map[Parts]i18n.Text{
	Elections: nextElection, Voting: nextVote, Commands: nextStart,
	Persistence: nextPersist, Compaction: nextSnapshot,
}

// Seen returns the parts of Raft that the run shows at work.
func (tl *Timeline) Seen() (seen Parts) {
	if tl.dropped > 0 {
		seen = Elections | Voting | Commands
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
		case e.kind == sim.RecRespond:
			see(Commands, e.leads)
		default:
			see(Voting, e.showsLeader())
		}
	}
	see(Persistence, tl.savedState)
	see(Compaction, tl.savedSnapshot)
	return seen
}

// forgotEverything reports whether a restart with an empty disk has preceded a safety violation of Raft.
func (x *explainer) forgotEverything() bool {
	lost := []check.Property{check.DurableTerm, check.ElectionSafety, check.LeaderCompleteness, check.StateMachineSafety}
	return !x.savedState && x.Restarted() && slices.Contains(lost, x.v.Property)
}

// missing returns the first part of Raft that the failure needs, and that has done nothing although it had the
// chance. It returns 0 if no part is missing.
func (x *explainer) missing() Parts {
	had := func(ok func(*event) bool) bool { return last(x.events, ok) >= 0 }
	callsStart := func(e *event) bool { return e.kind == sim.RecRequest && request.Start.Is(e.name) }
	var needed Parts
	need := func(p Parts, chance bool) {
		if chance {
			needed |= p
		}
	}
	need(Persistence, x.forgotEverything())
	need(Compaction, x.v.Property == check.LogSize && had(callsStart)) // in a service, the test doesn't call Start
	if oneCluster := x.servers > 1 && x.GroupSize == 0; oneCluster && check.KindOf(x.v.Property) == check.Liveness {
		need(Elections, true)
		need(Voting, had(func(e *event) bool { return e.msg == sim.MsgReply && x.vocabulary.KindOf(e.name).AsksForVotes() }))
		need(Commands, had(func(e *event) bool { return callsStart(e) && e.leads }))
	}
	missing := needed &^ x.Seen()
	return missing & -missing // the lowest bit
}
