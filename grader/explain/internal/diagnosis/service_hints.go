package diagnosis

// This file chooses the hints for a service's failure when the default hints don't fit. A lab's hints.json has only
// one list of hints per property, which can't suit every run: the design of MIT's labs differs from year to year, and
// some tests have no faults or no clerk (the service's client library).
//
// A hint about one particular mistake needs evidence of that mistake in this run, such as a refusal that repeats. What
// the test does is no evidence: a run with restarts or with rival controllers can fail for any reason. Without
// evidence, the hints only state what the violated property requires.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// FitHints returns x with more specific hints if the default hints for the violated property don't suit this run.
// `measured` is the amount that exceeded a budget, or 0.
func (r *FailedRun) FitHints(x timeline.Explanation, measured int) timeline.Explanation {
	var hints []i18n.Text
	unsure := r.panicAfterRepeatedPut()
	isLargeDespiteSnapshots := r.violates(check.LogSize) && r.sawPart(timeline.Compaction)
	switch {
	case !x.First.IsZero(): // x.First is a hint about a warning from labgob, which takes priority
	case unsure != nil:
		x.Steps = r.Timeline.Follow(r.Violation, r.Messages, unsure, unsure.Tries[len(unsure.Tries)-2:]...)
		hints = []i18n.Text{hintLockMaybe}
	case r.hasKind(check.Fault):
		if x.Advice == nil && !r.stoppedInRaft() && r.violates(check.Memory, check.NoExit) {
			hints = []i18n.Text{} // the default hints are about Raft
		}
	case isLargeDespiteSnapshots && !r.Snapshots:
		hints = []i18n.Text{hintNoSnapshots}
	case r.violates(check.LogSize) && r.Timeline.IsSnapshotSize(measured):
		hints = []i18n.Text{hintSmallSnapshot}
	case r.testsRSM():
		hints = r.rsmHints()
	case r.lock != nil:
		hints = r.lockHints()
	case r.rejectsQuery():
		hints = []i18n.Text{hintQuery, hintFixedConfigurations}
	case r.refusesEveryPut():
		hints = []i18n.Text{hintVersions}
	case isLargeDespiteSnapshots && r.configChanges() != nil:
		hints = []i18n.Text{hintDeleteShards}
	case r.group != nil:
		hints = r.shardHints()
	default:
		hints = r.keyHints()
	}
	if hints != nil {
		x.Advice = hints
		x.Method = ""
	}
	return x
}

// isGeneralHint reports whether the first hint for a failure with the cause c says nothing about this particular run. c
// may be nil.
func isGeneralHint(hint i18n.Text, c *grader.Cause) bool {
	// The hint for damage names only its most common reason. For example, an Append also takes effect twice without any
	// retry, if the service changes a log entry and replays it.
	return c.Is(grader.CauseDamage) || hint == hintSameCommands
}

// clerkFrame matches a method of a clerk in a stack.
var clerkFrame = regexp.MustCompile(`\bClerk\)?\.`)

// panicAfterRepeatedPut returns the operation of a lock that panicked right after a Put whose result is ErrMaybe: the
// clerk got no reply, sent the Put again, and got ErrVersion. It returns nil if there is no such operation.
func (r *FailedRun) panicAfterRepeatedPut() *operation {
	if !r.violates(check.NoPanic) || !r.hasErrMaybe() || clerkFrame.MatchString(r.Violation.Stack) {
		return nil
	}
	for _, o := range r.operationsNamed("Acquire", "Release") {
		if n := len(o.Tries); o.Node == r.Violation.Server && !o.Returned() && n >= 2 {
			lost, last := o.Tries[n-2], o.Tries[n-1]
			isRetry := lost.Method == last.Method && !lost.Heard
			if isRetry && last.Heard && last.Err() == "ErrVersion" {
				return o
			}
		}
	}
	return nil
}

// raftFrame matches a function of package raft in a stack.
var raftFrame = regexp.MustCompile(`\b(` + strings.Join(courseyear.Folders("raft"), "|") + `)\.`)

// stoppedInRaft reports whether the stack trace of a panic or a deadlock involves the student's Raft.
func (r *FailedRun) stoppedInRaft() bool {
	return r.raft != nil && raftFrame.MatchString(r.Violation.Stack)
}

// refusesEveryPut reports whether the run made no progress because a client's Puts kept failing, and not because a
// client was blocked.
func (r *FailedRun) refusesEveryPut() bool {
	if !r.violates(check.ClientProgress) || !r.failsAt("Put") {
		return false
	}
	err := r.failedOperation().Err
	return err == "ErrVersion" || err == "ErrNoKey"
}

// failsAt reports whether the failed operation has the given name.
func (r *FailedRun) failsAt(name string) bool {
	o := r.failedOperation()
	return o != nil && o.Name == name
}

// rejectsQuery reports whether the test has rejected the result of a Query of the controller until 2024. The default
// hints are about the way in which Join and Leave divide the shards.
func (r *FailedRun) rejectsQuery() bool {
	return r.violates(check.ShardAssignment) && r.group == nil && r.failsAt("Query")
}

// rsmHints returns the hints for a test that calls Submit in package rsm directly, or nil.
func (r *FailedRun) rsmHints() []i18n.Text {
	switch {
	case r.violates(check.KillStops):
		return []i18n.Text{hintClosedChannel}
	case r.violates(check.SnapshotIntegrity):
		return []i18n.Text{hintSnapshotIndex}
	case r.violates(check.ClientProgress):
		return []i18n.Text{hintSubmitReturns}
	case r.violates(check.Agreement):
		return []i18n.Text{hintSameCommands}
	case r.hasWrongAnswer() || r.violates(check.CommitWithoutMajority):
		return []i18n.Text{hintSameCommands, foreignResult.hint}
	}
	return nil
}

// lockHints returns a hint if a lock's client is stuck because of a lost reply: its Put succeeded, but the client
// never learned that. Otherwise, it returns nil.
func (r *FailedRun) lockHints() []i18n.Text {
	lostPut := func(o *operation) bool {
		// Skip the last request, because its reply may still be in flight instead of lost.
		return slices.ContainsFunc(o.Tries[:max(0, len(o.Tries)-1)], func(t *timeline.Try) bool {
			return !t.Heard && t.Method == "KVServer.Put" && t.Err() == "OK"
		})
	}
	stuck := func(o *operation) bool { return !o.Returned() && lostPut(o) }
	if r.hasErrMaybe() && r.violates(check.ClientProgress) && slices.ContainsFunc(r.Operations, stuck) {
		return []i18n.Text{hintLockMaybe}
	}
	return nil
}

// shardHints returns the hints for a failure in MIT's sharded key/value lab of 2025 and later, or nil.
func (r *FailedRun) shardHints() []i18n.Text {
	o := r.pendingOperation()
	stalled := r.violates(check.ClientProgress)

	switch {
	case !stalled && !r.hasWrongAnswer() && !r.violates(check.ShardAssignment):
		return nil
	case r.failsAt("Leader"): // MIT's tests of 2026 ask the clerk for a group's leader
		return []i18n.Text{hintKnownLeader}
	case r.asksOneServer():
		return []i18n.Text{hintNextServer}
	case r.violates(check.ShardAssignment):
		return []i18n.Text{hintCurrentConfiguration}
	case stalled && o != nil:
		return r.stuckShardHints(o)
	case stalled && r.allReturned() && r.abandonedOperation() == nil:
		return []i18n.Text{hintQuickOperations}
	case stalled:
		return nil
	}

	if r.configChanges() != nil {
		return r.resultHints()
	}
	return r.keyHints()
}

// stuckShardHints returns a hint if the RPCs of the stuck operation o show that a step of the handout is missing, and
// otherwise nil. The history of the shard tells who refuses o, and why.
func (r *FailedRun) stuckShardHints(o *operation) []i18n.Text {
	const minRepeats = 10
	tries := r.triesForKey(o)
	if len(tries) <= minRepeats || o.Key == "" {
		return nil
	}
	recent := tries[len(tries)-minRepeats:]
	refused := slices.ContainsFunc(recent, func(t *timeline.Try) bool { return t.Err() == "ErrWrongGroup" })
	neverServed := !slices.ContainsFunc(r.operationsNamed("Get", "Put"), (*operation).Returned)

	switch {
	case refused && r.configChanges() == nil && neverServed:
		return []i18n.Text{hintFirstGroup}
	case !slices.ContainsFunc(recent, (*timeline.Try).Arrived) && !leftGroup(o, recent[0]):
		return []i18n.Text{hintGroupGone}
	}
	return nil
}

// pendingOperation returns the failed operation if it has not returned, and otherwise nil.
func (r *FailedRun) pendingOperation() *operation {
	if o := r.failedOperation(); o != nil && !o.Returned() {
		return o
	}
	return nil
}

// allReturned reports whether no operation is in progress.
func (r *FailedRun) allReturned() bool {
	return !slices.ContainsFunc(r.Operations, func(o *operation) bool { return !o.Returned() })
}

// asksOneServer reports whether the run stalled because a clerk keeps asking a single server that doesn't lead.
func (r *FailedRun) asksOneServer() bool {
	o := r.pendingOperation()
	if o == nil || r.Servers == 1 {
		return false
	}
	tries := r.triesForKey(o)
	return len(tries) > 2 && !slices.ContainsFunc(tries, func(t *timeline.Try) bool {
		// In a sharded service, a follower may also refuse because its group doesn't have the shard.
		mayLackShard := r.controller != nil && t.Heard && t.Err() != "ErrWrongLeader"
		return t.AtLeader || t.Server != tries[0].Server || mayLackShard
	})
}

// keyHints returns the hints for a failed Get or Put, or nil.
func (r *FailedRun) keyHints() []i18n.Text {
	if r.asksOneServer() {
		return []i18n.Text{hintNextServer}
	}
	if hints := r.resultHints(); hints != nil {
		return hints
	}

	o := r.wrongVersionedOperation()
	if o == nil {
		return nil
	}
	alone := !r.Faults && !slices.ContainsFunc(r.Operations, func(other *operation) bool { return other.Node != o.Node })
	// Since 2025, MIT's lab detects duplicates by the versions of keys, so the default hints about a table don't apply.
	if alone || (r.rsm != nil && r.violates(check.ExactlyOnce)) {
		return []i18n.Text{hintVersions}
	}
	return nil
}

// wrongVersionedOperation returns the failed operation if its result is wrong, in a lab whose keys have versions.
// Otherwise it returns nil.
func (r *FailedRun) wrongVersionedOperation() *operation {
	if !r.hasWrongAnswer() || !r.hasErrMaybe() {
		return nil
	}
	return r.failedOperation()
}

// resultHints returns a hint if the error that the failed operation returned reveals the mistake, and otherwise nil.
func (r *FailedRun) resultHints() []i18n.Text {
	o := r.wrongVersionedOperation()
	switch {
	case o == nil:
		return nil
	case o.Err == "" && o.Tries != nil && o.Tries[len(o.Tries)-1].Heard:
		return []i18n.Text{hintSetErr}
	case o.Name == "Put" && o.Err == "ErrMaybe":
		return []i18n.Text{hintWhenMaybe}
	}
	return nil
}

// Hints for package rsm.
var (
	hintSubmitReturns = i18n.New(
		"Submit returns OK once its entry is applied. It returns ErrWrongLeader if this server isn't the leader, or "+
			"stops being the leader. In all other cases it keeps waiting. Which of these applies to this call?",
		"条目应用之后，Submit 返回 OK。如果本服务器不是领导者，或者不再是领导者，它返回 ErrWrongLeader。其他情况下它都继续等待。这次调用属于哪一种？")
	hintSameCommands = i18n.New(
		"The state of every server must be the result of the same commands, each passed to DoOp once and in order, or "+
			"restored from a snapshot. Find the first command that a server misses, repeats or answers wrongly.",
		"每台服务器的状态都必须来自同样的命令：每条命令按顺序交给 DoOp 一次，或者从快照恢复。请找出服务器漏掉、重复或答错的第一条命令。")
	hintSnapshotIndex = i18n.New(
		"Pass Raft the index of the last entry that the state machine has applied. Get that index and the machine's "+
			"snapshot together, with no DoOp or Restore in between, for example in the goroutine that reads applyCh. "+
			"If you already do, check that each entry reaches DoOp exactly once.",
		"传给 Raft 的索引必须是状态机最后应用的那个条目的索引。这个索引和状态机的快照要一起获取，中间不能有 DoOp 或 Restore，例如都在读取 applyCh 的 goroutine 里完成。"+
			"如果已经这样做了，请检查每个条目是否恰好交给 DoOp 一次。")
	hintClosedChannel = i18n.New(
		"After Kill, Raft must close applyCh. The goroutine that reads it must then let every waiting Submit return.",
		"Kill 之后，Raft 必须关闭 applyCh。此时读取它的 goroutine 必须让每个还在等待的 Submit 返回。")
)

// Hints for keys, clerks and locks.
var (
	hintNextServer = i18n.New(
		"Only the leader can answer. If a call fails or the server isn't the leader, the clerk asks the next server, in a "+
			"loop, until it has an answer.",
		"只有领导者才能回复。如果调用失败，或者那台服务器不是领导者，clerk 就换下一台，如此循环，直到得到回复。")
	hintSetErr = i18n.New(
		"An empty error is not OK. The server sets Err in every reply, also if the operation succeeds, and the clerk returns it.",
		"空的错误值不等于 OK。服务器要在每个回复里设置 Err（操作成功时也一样），clerk 再把它返回。")
	hintWhenMaybe = i18n.New(
		"The clerk repeats a Put until it gets an answer. It returns ErrMaybe only if that answer is ErrVersion, and it has "+
			"sent this same Put before.",
		"clerk 要重发 Put，直到得到回复。只有回复是 ErrVersion，而且同一个 Put 之前已经发送过，它才返回 ErrMaybe。")
	hintVersions = i18n.New(
		"A Put needs the key's current version, and adds 1 to it. With another version, it gets ErrVersion. Only version 0 "+
			"creates a key; any other Put or Get of a missing key gets ErrNoKey. Get returns the value and the version.",
		"Put 必须带上键的当前版本，并使版本加 1；版本不符则得到 ErrVersion。只有版本 0 能创建键，对不存在的键的其他 Put 或 Get 都得到 ErrNoKey。Get 返回值和版本。")
	hintLockMaybe = i18n.New(
		"If the reply to a Put is lost, the Put may have worked although it returns ErrMaybe. Read the key again. Acquire is "+
			"done if it finds this client's own ID there, and Release is done if it doesn't.",
		"Put 的回复丢失时，即使返回 ErrMaybe，它也可能已经成功。请重新读取这个键：读到本客户端自己的 ID，Acquire 就完成了；读不到，Release 就完成了。")
)

// Hints for the shard controller until 2024.
var (
	hintQuery = i18n.New(
		"Each Join, Leave and Move adds one configuration, which never changes. Query goes through the log too, and "+
			"chooses its configuration only when its entry is applied.",
		"每次 Join、Leave 和 Move 都增加一个配置，它此后不再改变。Query 也要经过日志，并且要等到它的条目被应用时才选择配置。")
	hintFixedConfigurations = i18n.New(
		"Check three places. Do you copy the map of groups before you change it? Do you sort the groups, because the order "+
			"of a Go map differs between servers? Does a repeated request make no second configuration?",
		"请检查三处：修改组的 map 之前是否先复制？Go 的 map 在各服务器上顺序不同，是否对组排了序？重复的请求是否不会再生成一个配置？")
)

var hintNoSnapshots = i18n.New(
	"A maxraftstate of -1 means that the service takes no snapshots. Check for it before you compare sizes.",
	"maxraftstate 为 -1 表示服务不生成快照。比较大小之前，先检查这种情况。")

var hintSmallSnapshot = i18n.New(
	"A snapshot needs only the current state. Look for encoded data that grows with each operation, such as old replies.",
	"快照只需要当前状态。请检查编码的数据里有没有随每次操作增长的内容，例如旧的回复。")

var hintDeleteShards = i18n.New(
	"A group's disk holds its log and its snapshot. The log must not grow far beyond maxraftstate, and the snapshot "+
		"must not keep a shard's keys once its new group has them.",
	"组的磁盘上存着日志和快照。日志不能远超 maxraftstate；新组拿到某个分片后，旧组的快照里不能再保留该分片的键。")

// Hints for MIT's sharded key/value lab of 2025 and later.
var (
	hintQueryAgain = i18n.New(
		"After ErrWrongGroup, the clerk of package shardkv reads the configuration again with Query, and asks the group that "+
			"has the shard now. It repeats that until it has an answer.",
		"遇到 ErrWrongGroup 后，shardkv 包的 clerk 要用 Query 重新读取配置，再询问现在拥有该分片的组，如此重复，直到得到回复。")
	hintKnownLeader = i18n.New(
		"The clerk of package shardkv keeps one clerk for each group, which GetClerk returns. That clerk's Leader returns the "+
			"index of the server that has answered it last.",
		"shardkv 包的 clerk 为每个组保留一个 clerk，由 GetClerk 返回。该 clerk 的 Leader 返回最近一次回复它的服务器的下标。")
	hintFirstGroup = i18n.New(
		"Nobody installs the shards of the first configuration. The group shardcfg.Gid1 must serve all shards from its start.",
		"第一个配置里的分片不经过迁移。shardcfg.Gid1 这个组必须从启动起就负责所有分片。")
	hintGroupGone = i18n.New(
		"A group's clerk tries each of its servers. But a group that has left may never answer, so it gives up after a while, "+
			"and the clerk of package shardkv reads the configuration again.",
		"组的 clerk 要尝试组里的每台服务器。但已经离开的组可能永远不再回复，所以过一会儿它要放弃，由 shardkv 包的 clerk 重新读取配置。")
	hintCurrentConfiguration = i18n.New(
		"Query must return the configuration of the last change that was completed. A change that has begun must be "+
			"completed exactly once, by whichever controller. Compare the stored configuration with the changes that the "+
			"test asked for.",
		"Query 必须返回最近一次完成的变更的配置。已经开始的变更必须恰好完成一次，由哪个控制器完成都可以。请把保存的配置与测试要求的变更对照一下。")
	hintQuickOperations = i18n.New(
		"All operations have returned, but too slowly. A clerk should remember each group's leader, and sleep only after it "+
			"has tried all servers. A group keeps serving its other shards while one of them moves.",
		"所有操作都返回了，但是太慢。clerk 应当记住每个组的领导者，试过所有服务器之后才休眠。某个分片移动时，组要继续为其他分片提供服务。")
)
