package check

import (
	"cmp"
	"fmt"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/internal/sim/wronglog"
)

// Property is the name of a property that a cluster must have. Reports show it.
type Property string

// Safety properties. They must never be violated.
const (
	ElectionSafety        Property = "Election Safety"
	StateMachineSafety    Property = "State Machine Safety"
	LeaderCompleteness    Property = "Leader Completeness"
	ApplyOrder            Property = "Apply Order"
	ApplyIntegrity        Property = "Apply Integrity"
	TermMonotonicity      Property = "Term Monotonicity"
	DurableTerm           Property = "Durable Term"
	SnapshotIntegrity     Property = "Snapshot Integrity"
	StartContract         Property = "Start Contract"
	CommitWithoutMajority Property = "Commit Without Majority"
	Linearizability       Property = "Linearizability"
	ExactlyOnce           Property = "Exactly Once"
	LostUpdate            Property = "Lost Update"
	StaleRead             Property = "Stale Read"
	MutualExclusion       Property = "Mutual Exclusion"
	FencingToken          Property = "Fencing Token"
	ShardAssignment       Property = "Shard Assignment"
	VoteOnce              Property = "Vote Once"          // only checked for the reference Raft
	LogMatching           Property = "Log Matching"       // only checked for the reference Raft
	LeaderAppendOnly      Property = "Leader Append-Only" // only checked for the reference Raft
)

// Liveness properties. Something must happen in time.
const (
	LeaderElected   Property = "Leader Elected"
	Agreement       Property = "Agreement"
	LeaderStability Property = "Leader Stability"
	Recovery        Property = "Recovery"
	StartReturns    Property = "Start Returns"
	ClientProgress  Property = "Client Progress"
	KillStops       Property = "Kill Stops"
)

// Budgets. The program must stay within limits, such as a maximum number of RPCs.
const (
	RPCBudget  Property = "RPC Budget"
	ByteBudget Property = "Byte Budget"
	LogSize    Property = "Log Size"
	Work       Property = "Work"
	// NoEmptyEntry is a requirement of the MIT tests: every log index must hold a command, so a leader must not commit
	// a no-op entry.
	NoEmptyEntry Property = "No Empty Entry"
	// NoSharedVariable means that a service must not share data between nodes through a package variable. In the
	// simulator, each node has its own copy of such variables, except for simple counters.
	NoSharedVariable Property = "No Shared Variable"
)

// Faults. The program must not crash or hang.
const (
	NoPanic    Property = "No Panic"
	NoDeadlock Property = "No Deadlock"
	NoBusyLoop Property = "No Busy Loop"
	Memory     Property = "Memory"
	NoExit     Property = "No Exit"
	Output     Property = "Output"
)

// FreshReads means that a get never returns a value that was already overwritten when the get started. It is the part
// of linearizability that breaks when, for example, a deposed leader answers a read. Only the playground checks it.
const FreshReads Property = "Fresh Reads"

// RaceFreedom is the stored Failure.Property of a test that fails only because of a data race. That happens in the
// clinic, and if the instructor lists the test in enforce_advice. No run violates it, so it is not a [Property].
const RaceFreedom = "Race Freedom"

// Kind is the group to which a property belongs.
type Kind string

// Kinds of property.
const (
	Safety   Kind = "safety"   // something forbidden happened
	Liveness Kind = "liveness" // something did not happen in time
	Budget   Kind = "budget"   // the program used too much of a resource, such as RPCs
	Fault    Kind = "fault"    // the program crashed or got stuck
	Engine   Kind = "engine"   // an error in the grader, not in the student's code
)

// A Subject tells what went wrong in a violation, more precisely than a [Kind]. It has no effect on a verdict.
// Properties with the same subject are explained alike: package diagnosis looks for the same mistakes, and the website
// highlights the same evidence.
type Subject int

// Subjects of properties.
const (
	AboutOther Subject = iota // anything else, such as a crash; Raft's rules are not searched for a cause

	// Raft does something wrong.
	AboutTerms           // a server's term decreases
	AboutVotes           // a server leads without having won the term
	AboutAppliedCommands // a server applies the wrong command
	AboutLostEntries     // a committed entry is lost
	AboutEarlyCommits    // a server applies an entry before it is committed
	AboutApplyChannel    // a message on applyCh doesn't fit the earlier ones
	AboutStartResults    // Start returns a wrong index or term

	// Raft is too slow, or too wasteful.
	AboutMissingLeader // no leader is elected
	AboutLeaderChanges // a working leader is replaced
	AboutReplication   // an entry is not applied in time
	AboutCost          // the servers need too many RPCs, bytes or loop iterations
	AboutSlowStart     // Start blocks

	// A service fails its clients.
	AboutResults    // a key/value operation returns a wrong value, version or error
	AboutOperations // an operation on a key or a lock goes wrong in another way, for example by timing out
)

// A Definition is the row of one property in [Definitions].
type Definition struct {
	Property Property
	Kind     Kind // "" if the grader doesn't check the property, so that no lab may name it
	Subject  Subject
	Chinese  string // the property's name in Chinese

	// Headline is what the player shows for a violation. The name would be a poor headline, because it often states what
	// should hold: "Leader Elected" reads like good news. The headlines of the Raft paper's five properties end with the
	// name, because the lessons teach it.
	//
	// The labs' tests and the exercises' checks report several related mistakes under one property. A headline must be
	// true for all of them, so it is general. The failure's message gives the details.
	Headline i18n.Text
}

// Definitions is the table of all properties. `make reports` generates the website's tables from it, and
// CONTRIBUTING.md tells how to add a row.
//
// The rows must stay constant data, so that the linker can omit the table from programs that use only the properties'
// names. One of them is the simulator that every lesson downloads.
var Definitions = []Definition{
	{ElectionSafety, Safety, AboutVotes, "选举安全性",
		headline("Two servers could lead one term (Election Safety)", "两台服务器可能领导同一任期（选举安全性）")},
	{StateMachineSafety, Safety, AboutAppliedCommands, "状态机安全性",
		headline("Servers disagree on a command (State Machine Safety)", "服务器对命令有分歧（状态机安全性）")},
	{LeaderCompleteness, Safety, AboutLostEntries, "领导者完整性",
		headline("A committed entry could be lost (Leader Completeness)", "已提交的条目可能丢失（领导者完整性）")},
	{ApplyOrder, Safety, AboutApplyChannel, "应用顺序",
		headline("Entries weren’t applied once each, in order", "条目没有按顺序各应用一次")},
	{ApplyIntegrity, Safety, AboutAppliedCommands, "应用内容真实性",
		headline("Something invalid was applied", "应用了无效的内容")},
	{TermMonotonicity, Safety, AboutTerms, "任期单调性",
		headline("A term went backwards", "任期倒退了")},
	{DurableTerm, Safety, AboutTerms, "任期持久性",
		headline("State wasn’t saved or restored correctly", "状态没有正确保存或恢复")},
	{SnapshotIntegrity, Safety, AboutApplyChannel, "快照完整性",
		headline("A snapshot was mishandled", "快照处理有误")},
	{StartContract, Safety, AboutStartResults, "Start 的约定",
		headline("Start broke its contract", "Start 违反了约定")},
	{CommitWithoutMajority, Safety, AboutEarlyCommits, "未过半就提交",
		headline("The commit rule is violated", "违反了提交规则")},
	{Linearizability, Safety, AboutResults, "线性一致性",
		headline("A client got a wrong result", "客户端得到了错误的结果")},
	{ExactlyOnce, Safety, AboutResults, "恰好一次",
		headline("An operation didn’t take effect exactly once", "操作没有恰好生效一次")},
	{LostUpdate, Safety, AboutResults, "丢失的更新",
		headline("A value doesn’t match what was written", "值与写入的内容不符")},
	{StaleRead, Safety, AboutResults, "过时的读取",
		headline("A read returned stale data", "读到了过期的数据")},
	{MutualExclusion, Safety, AboutOperations, "互斥",
		headline("Mutual exclusion is violated", "互斥被破坏")},
	{FencingToken, Safety, AboutOperations, "防护令牌",
		headline("A fencing token is wrong", "防护令牌有误")},
	{ShardAssignment, Safety, AboutOther, "分片分配",
		headline("The shards are assigned wrongly", "分片分配有误")},
	{VoteOnce, Safety, AboutOther, "一期一票",
		headline("Two votes in one term", "同一任期投了两次票")},
	{LogMatching, Safety, AboutOther, "日志匹配",
		headline("Logs could diverge unnoticed (Log Matching)", "日志的分歧可能无法被发现（日志匹配）")},
	{LeaderAppendOnly, Safety, AboutOther, "领导者只追加",
		headline("A leader changed its own entries (Leader Append-Only)", "领导者改动了自己的条目（领导者只追加）")},

	{LeaderElected, Liveness, AboutMissingLeader, "选出领导者",
		headline("Leader election went wrong", "领导者选举出了问题")},
	{Agreement, Liveness, AboutReplication, "达成一致",
		headline("Log replication went wrong", "日志复制出了问题")},
	{LeaderStability, Liveness, AboutLeaderChanges, "领导者稳定性",
		headline("The leadership wasn’t stable", "领导者不稳定")},
	{Recovery, Liveness, AboutReplication, "故障后恢复",
		headline("A server can’t recover as required", "有服务器无法按要求恢复")},
	{StartReturns, Liveness, AboutSlowStart, "Start 立即返回",
		headline("Start didn’t return in time", "Start 没有按时返回")},
	{ClientProgress, Liveness, AboutOperations, "客户端进展",
		headline("A client wasn’t served as required", "客户端没有按要求得到服务")},
	{KillStops, Liveness, AboutOther, "Kill 之后停止",
		headline("Kill didn’t stop the server", "Kill 没有让服务器停下")},

	{RPCBudget, Budget, AboutCost, "RPC 次数预算",
		headline("Too many RPCs", "RPC 太多")},
	{ByteBudget, Budget, AboutCost, "字节数预算",
		headline("Too many bytes were sent", "发送的字节太多")},
	{LogSize, Budget, AboutOther, "日志大小",
		headline("The saved state breaks a size rule", "保存的状态不符合大小要求")},
	{Work, Budget, AboutCost, "工作量",
		headline("Too much computation", "计算量太大")},
	{NoEmptyEntry, Budget, AboutOther, "不追加空条目",
		headline("An entry has no command", "有条目不含命令")},
	{NoSharedVariable, Budget, AboutOther, "不依赖共享变量",
		headline("Nodes can’t share a package variable", "节点之间不能共享包级变量")},

	{NoPanic, Fault, AboutOther, "不得 panic",
		headline("The program couldn’t continue", "程序无法继续运行")},
	{NoDeadlock, Fault, AboutOther, "不得死锁",
		headline("The program is stuck", "程序卡住了")},
	{NoBusyLoop, Fault, AboutOther, "不得空转",
		headline("Busy loop", "陷入忙循环")},
	{Memory, Fault, AboutOther, "内存",
		headline("The program uses too much memory", "程序占用的内存太多")},
	{NoExit, Fault, AboutOther, "不得自行退出",
		headline("The program exited", "程序自行退出了")},
	{Output, Fault, AboutOther, "输出",
		headline("Too much output", "输出太多")},

	{FreshReads, "", AboutOther, "读到的值不过时",
		headline("A read returned the wrong value", "读到了错误的值")},
}

// definitionOf returns the row of p, or a zero Definition if p has none.
func definitionOf(p Property) Definition {
	for _, d := range Definitions {
		if d.Property == p {
			return d
		}
	}
	return Definition{}
}

// Known reports whether p is the name of a property that the grader checks.
func Known(p Property) bool { return definitionOf(p).Kind != "" }

// KindOf returns the kind of p, or Engine if p is unknown.
func KindOf(p Property) Kind { return cmp.Or(definitionOf(p).Kind, Engine) }

// SubjectOf returns the subject of p, or AboutOther if p is unknown.
func SubjectOf(p Property) Subject { return definitionOf(p).Subject }

// PropertyName returns the name of a property for a reader. The Chinese name is followed by the English one, which the
// paper and the stored results use. An unknown property, such as one from a stored result, keeps the name that it has.
func PropertyName(property string) i18n.Text {
	if zh := definitionOf(Property(property)).Chinese; zh != "" {
		return i18n.New(property, zh+"（"+property+"）")
	}
	return i18n.Verbatim(property)
}

// faultProperties maps each kind of sim.Fault to the property that it violates.
var faultProperties = map[string]Property{
	sim.FaultPanic: NoPanic, sim.FaultStack: NoPanic, sim.FaultProtocol: NoPanic, sim.FaultExit: NoExit,
	sim.FaultSpin: NoBusyLoop, sim.FaultWork: Work, sim.FaultMemory: Memory, sim.FaultDeadlock: NoDeadlock,
	sim.FaultOutput: Output,
}

// A Violation describes when and how a run violated a property.
type Violation struct {
	Property Property
	Time     sim.Time
	Server   int // the node that violated the property, or -1
	Peer     int // another server that is involved, or -1
	Message  i18n.Text
	Expected i18n.Text
	Found    i18n.Text
	Stack    string // stack trace of the server that crashed or hangs
	// Logs is set if the test compared a server's log with the log that it expected.
	Logs *wronglog.LogComparison
	// Period is set for an exceeded budget, such as too many RPCs. The usage was measured from Time-Period to Time.
	// Period is 0 if that interval is unknown.
	Period sim.Time
	// Rollback means that Raft delivered a snapshot that is older than the service's current state. With
	// Settings.AllowRollback, the run can continue after such a violation.
	Rollback bool
	// Check names the check that found the violation, if some of the course's testers lack that check. Otherwise it is
	// "". With Settings.Tolerate, the run can continue after such a violation.
	Check tester.Check
	// History is the smallest set of client operations that shows the violation, in the
	// order of their calls.
	History []Operation
	// OperationID is the Operation.ID of the client operation that timed out. It is 0 for all other violations,
	// because IDs begin at 1.
	OperationID uint64
	// JudgedID is the Operation.ID of the operation whose result or duration the check rejected, or 0. If several
	// operations contradict each other, it is the one that returned last.
	JudgedID uint64
}

// Operation is an operation that a client sent to a service. Times are virtual.
type Operation struct {
	ID        uint64   `json:"id"`     // the operation's ID in the trace
	Client    string   `json:"client"` // "C0", or "S0" if the test called a server directly
	Call      sim.Time `json:"call"`
	Return    sim.Time `json:"return"` // -1 if the operation did not return
	Operation string   `json:"operation"`
	Result    string   `json:"result"`
}

func (v *Violation) Error() string {
	return fmt.Sprintf("%s: %s", v.Property, v.Message)
}

// NodeName returns the name of node n in reports, such as "server 1" or "client 0". Clients are numbered after the
// servers. The number of servers may be given as 0 if the cluster has no clients.
func NodeName(n, servers int) i18n.Text {
	if servers > 0 && n >= servers {
		return i18n.Sprintf("client %d", "客户端 %d", n-servers)
	}
	return i18n.Sprintf("server %d", "服务器 %d", n)
}

// ShortName is like NodeName, but returns the name for diagrams and tables, such as "S1" or "C0".
func ShortName(n, servers int) string {
	if servers > 0 && n >= servers {
		return fmt.Sprintf("C%d", n-servers)
	}
	return fmt.Sprintf("S%d", n)
}
