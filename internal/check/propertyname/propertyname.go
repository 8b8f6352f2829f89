// Package propertyname translates the names of properties, for the event log, the reports, the commands and the
// website.
package propertyname

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// RaceFreedom is the stored Failure.Property of a test that fails only because of a data race. That happens in the
// clinic, and if the instructor lists the test in enforce_advice.
const RaceFreedom = "Race Freedom"

// Of returns the name of a property for a reader. The Chinese name is followed by the English one, which the
// paper and the stored results use. A property that a lab defines has only the name that the lab gave it.
func Of(property string) i18n.Text {
	if zh, ok := chineseNames[check.Property(property)]; ok {
		return i18n.New(property, zh+"（"+property+"）")
	}
	return i18n.Verbatim(property)
}

// InChinese returns the Chinese result of [Of] for each built-in property.
func InChinese() map[check.Property]string {
	names := make(map[check.Property]string)
	for property := range chineseNames {
		names[property] = Of(string(property)).Zh
	}
	return names
}

var chineseNames = map[check.Property]string{
	check.ElectionSafety:        "选举安全性",
	check.StateMachineSafety:    "状态机安全性",
	check.LeaderCompleteness:    "领导者完整性",
	check.ApplyOrder:            "应用顺序",
	check.ApplyIntegrity:        "应用内容真实性",
	check.TermMonotonicity:      "任期单调性",
	check.DurableTerm:           "任期持久性",
	check.SnapshotIntegrity:     "快照完整性",
	check.StartContract:         "Start 的约定",
	check.CommitWithoutMajority: "未过半就提交",
	check.Linearizability:       "线性一致性",
	check.ExactlyOnce:           "恰好一次",
	check.LostUpdate:            "丢失的更新",
	check.StaleRead:             "过时的读取",
	check.MutualExclusion:       "互斥",
	check.FencingToken:          "防护令牌",
	check.ShardAssignment:       "分片分配",
	check.VoteOnce:              "一期一票",
	check.LogMatching:           "日志匹配",
	check.LeaderAppendOnly:      "领导者只追加",
	check.LeaderElected:         "选出领导者",
	check.Agreement:             "达成一致",
	check.LeaderStability:       "领导者稳定性",
	check.Recovery:              "故障后恢复",
	check.StartReturns:          "Start 立即返回",
	check.ClientProgress:        "客户端进展",
	check.KillStops:             "Kill 之后停止",
	check.RPCBudget:             "RPC 次数预算",
	check.ByteBudget:            "字节数预算",
	check.LogSize:               "日志大小",
	check.Work:                  "工作量",
	check.NoEmptyEntry:          "不追加空条目",
	check.NoSharedVariable:      "不依赖共享变量",
	check.NoPanic:               "不得 panic",
	check.NoDeadlock:            "不得死锁",
	check.NoBusyLoop:            "不得空转",
	check.Memory:                "内存",
	check.NoExit:                "不得自行退出",
	check.Output:                "输出",

	"Fresh Reads": "读到的值不过时", // only the playground checks it
}
