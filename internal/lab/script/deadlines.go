package script

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// These texts describe the kinds of time limits that tests set, and are the keys of Outcome.Deadlines. The tables of
// time limits in the labs' handouts are generated from that map, so that they always match the tests.
var (
	forTest      = i18n.New("time for a whole test", "整个测试的时间")
	forLeader    = i18n.New("time until a connected majority has a leader", "互相连通的多数派选出领导者的时间")
	forTerm      = i18n.New("time until all connected servers know the leader's term", "所有连通的服务器得知领导者任期的时间")
	forStart     = i18n.New("time until Start returns", "Start 返回的时间")
	forCommit    = i18n.New("time to commit and apply a command", "提交并应用一条命令的时间")
	forCatchUp   = i18n.New("time to apply earlier commands, without a new one", "没有新命令时，应用已有命令的时间")
	forOperation = i18n.New("time for an operation of a client", "客户端完成一次操作的时间")
)

// noteTimeLimit adds a time limit to Outcome.Deadlines, but does not enforce it. It skips the limit if exceeding it
// would only cause a remark, and not fail the test.
func (r *runner) noteTimeLimit(what i18n.Text, limit duration) {
	if r.isAdviceOnly() {
		return
	}
	if old, ok := r.outcome.Deadlines[what]; !ok || sim.Time(limit) < old {
		r.outcome.Deadlines[what] = sim.Time(limit)
	}
}
