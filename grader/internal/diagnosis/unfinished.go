package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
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

// nothingSaved tells a beginner to write persist or Snapshot, if the failure is about them and they
// have had no effect.
func (x *explainer) nothingSaved() {
	starts := slices.ContainsFunc(x.events, func(e event) bool { return e.kind == sim.RecRequest && e.name == "start" })
	switch {
	case x.v.Property == check.DurableTerm && !x.savedState:
		x.out.First, x.out.Unfinished = nextPersist, true
	case x.v.Property == check.LogSize && !x.savedSnapshot && starts: // in a service, the test doesn't call Start
		x.out.First, x.out.Unfinished = nextSnapshot, true
	}
}

// unfinished tells a beginner what to write next, if the run shows that a part of Raft does
// nothing at all. The parts come in the order in which students write them.
func (x *explainer) unfinished() {
	if x.dropped > 0 || x.servers < 2 {
		return
	}
	var asked, votes, voted, led, heartbeats, started, accepted, sent, applied bool
	for i := range x.events {
		switch e := &x.events[i]; e.kind {
		case sim.RecSend:
			if e.node >= x.servers {
				continue // a client
			}
			call := e.msg == sim.MsgCall
			asked = asked || call
			votes = votes || call && isRequestVote(e.name)
			// The other calls may have any name.
			heartbeats = heartbeats || call && !isRequestVote(e.name)
			sent = sent || call && !isRequestVote(e.name) && !x.m.empty(e)
			voted = voted || e.msg == sim.MsgReply && isRequestVote(e.name) && x.m.field(e, "VoteGranted") != "false"
		case sim.RecObserve:
			led = led || e.showsLeader()
		case sim.RecRequest:
			started = started || e.name == "start"
		case sim.RecRespond:
			accepted = accepted || e.leads
		case sim.RecApply:
			applied = true
		}
	}
	switch {
	case !asked:
		x.out.First = nextElection
	case !led && votes && !voted:
		x.out.First = nextVote
	case led && !heartbeats:
		x.out.First = nextHeartbeat
	case led && started && !accepted:
		x.out.First = nextStart
	case accepted && !sent && !applied:
		x.out.First = nextApply
	}
	x.out.Unfinished = !x.out.First.IsZero()
}
