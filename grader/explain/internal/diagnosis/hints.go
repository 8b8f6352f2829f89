package diagnosis

import (
	"cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// ownHint returns the hint of the rule that found c. It is empty if the rule has none, if c may be unrelated to the
// failure, or if c is nil.
func (c *Cause) ownHint() i18n.Text {
	if c == nil || c.Kind == grader.CauseUnrelated || ruleNamed(c.Rule).hint.IsZero() {
		return i18n.Text{}
	}
	return cmp.Or(c.hint, ruleNamed(c.Rule).hint)
}

// LimitHints returns as many of the hints as the lab allows.
func LimitHints(lab *grader.Lab, hints []i18n.Text) []i18n.Text {
	if lab.Hints < 0 { // there is no limit
		return hints
	}
	return hints[:min(lab.Hints, len(hints))]
}

// The hints of the diagnosis rules. Each explains a requirement of Raft or of the lab, and claims nothing about the
// run.
var (
	hintTerms = i18n.New(
		"A server that sees a higher term, in a request or a reply, takes it and becomes a follower. It refuses "+
			"requests of lower terms, and puts its own term into every reply (Figure 2).",
		"服务器在请求或回复中看到更高的任期，就采用该任期并成为跟随者。它拒绝任期更低的请求，并在每个回复里写上自己的任期（图 2）。")
	hintOneVote = i18n.New(
		"A server has one vote per term, and a candidate gives it to itself. Check and record the vote in one "+
			"step, and clear it only when the term grows (§5.2).",
		"每台服务器每个任期只有一票，候选人把这一票投给自己。检查和记录投票要一步完成，只有任期增大时才能清除（§5.2）。")
	hintElected = i18n.New(
		"A server starts as a follower. It leads a term as soon as more than half of all servers have voted for "+
			"it in that term, and only then (§5.2).",
		"服务器启动时是跟随者。当且仅当超过半数的服务器在某个任期投票给它，它才成为该任期的领导者（§5.2）。")
	hintUpToDate = i18n.New(
		"A candidate gets a vote only if its log is at least as new as the voter's: its last entry has a higher term, or "+
			"the same term and at least the same index (§5.4.1).",
		"只有日志至少和投票者一样新，候选人才能得票：它最后一个条目的任期更大，或者任期相同且索引不小（§5.4.1）。")
	hintGrant = i18n.New(
		"Each new term brings a new vote. Grant it if the candidate's last entry has a higher term than yours, or "+
			"the same term and at least the same index (§5.4.1).",
		"每个新任期都有新的一票。如果候选人最后一个条目的任期更高，或者任期相同而索引不更小，就应该投给它（§5.4.1）。")
	hintStillLeader = i18n.New(
		"The role and the term can change whenever the lock is free. Check them in the same critical section that "+
			"builds a request or adds an entry.",
		"只要没有持有锁，角色和任期就可能改变。构造请求或添加条目时，要在同一个临界区里检查它们。")
	hintOldReply = i18n.New(
		"A reply can arrive many terms later. Ignore it unless the current term is still the term of the request.",
		"回复可能在好几个任期之后才到达。如果当前任期已不是请求的任期，就忽略它。")
	hintRequest = i18n.New(
		"A request describes the sender's log at one moment. Copy its entries under the lock. A snapshot keeps "+
			"the index and the term of its last entry, also across a restart.",
		"请求描述的是发送方某一时刻的日志，所以要在持锁时复制条目。快照要保留其最后一个条目的索引和任期，重启后也一样。")
	hintMatch = i18n.New(
		"A follower accepts its leader's request exactly if its entry at prevLogIndex has prevLogTerm. That also "+
			"holds for heartbeats (Figure 2, AppendEntries, rule 2).",
		"当且仅当 prevLogIndex 处条目的任期等于 prevLogTerm，跟随者才接受领导者的请求。心跳也不例外（图 2，AppendEntries 第 2 条）。")
	hintStore = i18n.New(
		"An entry keeps the index and the term that its leader gave it. A follower replaces entries that conflict "+
			"with it, and all that follow them (Figure 2, AppendEntries, rules 3 and 4).",
		"条目的索引和任期由领导者确定，此后不再改变。跟随者要替换与之冲突的条目及其后的所有条目（图 2，AppendEntries 第 3、4 条）。")
	hintKeepEntries = i18n.New(
		"Requests and snapshots can arrive late. Remove entries only from the first real conflict on: same index, "+
			"different term (Figures 2 and 13).",
		"请求和快照都可能迟到。只有出现真正的冲突（索引相同而任期不同），才从该处起删除条目（图 2、图 13）。")
	hintSave = i18n.New(
		"Save the term, the vote and the log after each change, before any message shows it. Make must read all "+
			"of them back, in the same order (Figure 2).",
		"任期、投票和日志每次改变后都要保存，而且要赶在任何消息体现这一改变之前。Make 必须按相同的顺序把它们全部读回（图 2）。")
	hintSaveSnapshot = i18n.New(
		"The log and its snapshot belong together. Change both at once, pass both to every Save, and read both "+
			"back in Make (§7).",
		"日志和快照是一个整体：同时修改，每次 Save 都一起传入，并在 Make 里一起读回（§7）。")
	hintSnapshotTerm = i18n.New(
		"Whenever a snapshot replaces entries, keep the index and the term of the last one. Votes and AppendEntries "+
			"still need both (§7).",
		"每当快照取代日志条目时，都要保留其中最后一个条目的索引和任期。投票和 AppendEntries 仍然需要它们（§7）。")
	hintSnapshotBytes = i18n.New(
		"After a restart, the service reads the saved snapshot itself. Save exactly the bytes that were passed to "+
			"Snapshot. Raft's own data, such as the snapshot's index and term, belongs in the Raft state.",
		"重启之后，服务会自己读取已保存的快照。传给 Snapshot 的字节要原样保存。Raft 自己的数据（例如快照的索引和任期）应放在 Raft 状态里。")
	hintOldSnapshot = i18n.New(
		"A snapshot can come late, from the leader or from the service. Ignore one that covers nothing new.",
		"无论来自领导者还是服务，快照都可能迟到。没有新内容的快照应当忽略。")
	hintMatchIndex = i18n.New(
		"matchIndex starts at 0 in each term. After a success, compute it and nextIndex from the request that was "+
			"sent, because the log may have changed since.",
		"matchIndex 在每个任期都从 0 开始。收到成功的回复后，要根据当时发出的请求计算它和 nextIndex，因为日志可能已经变了。")
	hintCommit = i18n.New(
		"A leader commits an entry of its own term when more than half of all servers have stored it, counting "+
			"itself. Older entries are committed only along with such an entry (§5.4.2).",
		"超过半数的服务器（包括领导者自己）存储了本任期的某个条目，领导者才提交它。更早任期的条目只能随之一起提交（§5.4.2）。")
	hintFollowerCommit = i18n.New(
		"A follower commits only after the request has matched its log, and only up to min(leaderCommit, index of "+
			"the request's last entry) (Figure 2, AppendEntries, rule 5).",
		"请求与日志匹配之后，跟随者才能提交，而且只能提交到 min(leaderCommit, 请求中最后一个条目的索引)（图 2，AppendEntries 第 5 条）。")
	hintApply = i18n.New(
		"The service needs each index once and in order, and goes on after a snapshot's last index.",
		"服务需要按顺序收到每个索引，且只收到一次；收到快照后，从快照的最后一个索引之后继续。")
	hintAppliedCount = i18n.New(
		"lastApplied is the last index that the service has received. It never decreases, and skips entries only if the "+
			"service receives a snapshot that covers them (Figure 2, §7).",
		"lastApplied 记录服务已经收到的进度。它不能减小；只有服务收到了包含某些条目的快照，它才能跳过这些条目（图 2、§7）。")
	hintAppliedAfterRestart = i18n.New(
		"After a restart, the service has only its snapshot. So lastApplied starts at the snapshot's last index, or "+
			"at 0, and all later entries are applied again (Figure 2).",
		"重启之后，服务只有快照里的内容。所以 lastApplied 要从快照的最后一个索引（没有快照则是 0）开始，之后的条目都要重新应用（图 2）。")
	hintOneSender = i18n.New(
		"The service needs each index once and in order, and goes on after a snapshot's last index. That is "+
			"easiest if a single goroutine sends both entries and snapshots.",
		"服务需要按顺序收到每个索引，且只收到一次；收到快照后，从快照的最后一个索引之后继续。最简单的做法是让同一个 goroutine 发送条目和快照。")
	hintCommand = i18n.New(
		"Each command reaches the service at the index that Start has returned for it. The first index is 1, and "+
			"a snapshot doesn't change any index.",
		"每条命令到达服务时的索引，必须是 Start 为它返回的索引。索引从 1 开始，快照不会改变任何索引。")
	hintReturn = i18n.New(
		"Make and Start must return at once. Leave everything that can wait to other goroutines.",
		"Make 和 Start 必须立即返回。可能等待的工作都交给其他 goroutine。")
	hintParallel = i18n.New(
		"A call can take seconds. Call each peer in its own goroutine, so that a slow one doesn't hold up the "+
			"others.",
		"一次调用可能耗时数秒。对每个节点的调用都放在单独的 goroutine 里，慢的节点才不会拖住其他节点。")
	hintHeartbeats = i18n.New(
		"A leader sends to each follower several times per election timeout. A call can take seconds, so the next "+
			"one must not wait for it.",
		"在一个选举超时之内，领导者要向每个跟随者发送好几次消息。一次调用可能耗时数秒，所以下一次调用不能等它返回。")
	hintLeaderTimer = i18n.New(
		"Only followers and candidates start elections (Figure 2). Nobody sends heartbeats to the leader, so it must "+
			"ignore its election timer.",
		"只有跟随者和候选人才会发起选举（图 2）。没有人给领导者发心跳，所以它必须忽略自己的选举计时器。")
	hintApplier = i18n.New(
		"Whenever commitIndex is above lastApplied, a server sends the next entry to applyCh (Figure 2).",
		"只要 commitIndex 大于 lastApplied，服务器就要把下一个条目发送到 applyCh（图 2）。")
	hintBackUp = i18n.New(
		"After a refusal, the leader lowers nextIndex. Each request, even a heartbeat, brings the entries from "+
			"there on, or the snapshot if they are gone (§5.3, §7).",
		"请求被拒绝后，领导者要减小 nextIndex。每个请求（包括心跳）都带上从那里开始的条目；如果条目已被压缩，就发送快照（§5.3、§7）。")
	hintInsideSnapshot = i18n.New(
		"A snapshot holds only committed entries, so it matches the leader's log. Skip the entries that it covers and "+
			"accept the rest, or make the leader continue after the snapshot (§7).",
		"快照里只有已提交的条目，所以一定与领导者的日志一致。可以跳过快照已包含的条目并接受其余条目，也可以让领导者从快照之后继续发送（§7）。")
	hintAppliedSnapshot = i18n.New(
		"InstallSnapshot can arrive when the server has already committed those entries, even if its own snapshot is "+
			"older. Such a snapshot must not reach the service (Figure 13, rule 6).",
		"InstallSnapshot 到达时，服务器可能已经提交了其中的条目，即使它自己的快照更旧。这样的快照不能再交给服务（图 13 第 6 条）。")
	hintSnapshotReply = i18n.New(
		"When a follower has answered a snapshot, it needs the entries after it. The leader raises matchIndex and "+
			"nextIndex, and the follower's log continues from the snapshot's last index and term (§7).",
		"跟随者回复快照之后，需要的是快照后面的条目。领导者要增大 matchIndex 和 nextIndex，跟随者的日志则从快照最后的索引和任期接续（§7）。")
	hintRefusedSnapshot = i18n.New(
		"A follower refuses a snapshot only if it comes from an earlier term (Figure 13). If the follower already has "+
			"those entries, the leader must still go on with the entries after the snapshot.",
		"只有快照来自更早的任期时，跟随者才拒绝它（图 13）。即使跟随者已经有这些条目，领导者也要继续发送快照之后的条目。")
	hintSkip = i18n.New(
		"A refusal can name the conflicting term and its first index. Then the leader skips a whole term at once "+
			"(§5.3).",
		"拒绝时可以附上冲突的任期及其第一个索引，领导者就能一次跳过整个任期（§5.3）。")
	hintDeferInLoop = i18n.New(
		"In a loop, call Unlock at the end of each iteration, or move the loop's body into a separate function.",
		"在循环里，要在每一轮结束时调用 Unlock，或者把循环体移到单独的函数里。")
	hintLockOnce = i18n.New(
		"A goroutine can't lock a Go mutex that it already holds. Unlock first, or call code that expects the lock "+
			"to be held.",
		"goroutine 不能对自己已经持有的 Go 互斥锁再次加锁。请先解锁，或者改为调用假定已经持锁的代码。")
	hintLockOrder = i18n.New(
		"Take the locks in the same order everywhere, or release one before you take the other.",
		"在所有地方都按相同的顺序加锁，或者先释放一把锁再获取另一把。")
	hintLoop = i18n.New(
		"A loop is endless unless its body changes the condition or leaves the loop. To wait for another goroutine, "+
			"use a channel or a sync.Cond.",
		"如果循环体既不改变循环条件，也不跳出循环，这就是死循环。要等待其他 goroutine，请使用 channel 或 sync.Cond。")
	hintUnlock = i18n.New(
		"Every path out of a function must release its lock. A defer right after Lock covers them all.",
		"函数的每条退出路径都必须释放锁。在 Lock 之后紧跟一个 defer 即可。")
)
