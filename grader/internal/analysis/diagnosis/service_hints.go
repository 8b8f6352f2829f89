package diagnosis

// This file chooses the hints for a service's failure when the default hints don't fit. A lab's hints.json has only
// one list of hints per property, which can't suit every run: the design of MIT's labs differs from year to year, and
// some tests have no faults or no clerk (the service's client library).

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
)

// FitHints stores more specific hints in x.Advice if the default hints for the violated property don't suit this run.
func (r *FailedRun) FitHints(x *timeline.Explanation) {
	var hints []i18n.Text
	switch {
	case !x.First.IsZero(): // x.First is a hint about a warning from labgob, which takes priority
	case r.hasKind(check.Fault):
		if x.Advice == nil && !r.stoppedInRaft() {
			hints = faultHints[r.Violation.Property]
		}
	case r.violates(check.LogSize) && !r.Snapshots && r.sawPart(timeline.Compaction):
		hints = []i18n.Text{hintNoSnapshots}
	case r.testsRSM():
		hints = r.rsmHints()
	case r.lock != nil:
		hints = r.lockHints()
	case r.refusesEveryPut():
		hints = []i18n.Text{hintVersions}
	case r.violates(check.LogSize) && r.sawPart(timeline.Compaction) && r.configChanges() != nil:
		hints = []i18n.Text{hintDeleteShards}
	case r.group != nil:
		hints = r.shardHints()
	default:
		hints = r.keyHints()
	}
	if hints == nil {
		return
	}

	x.Advice = hints
	x.Method = ""
	if hints[0] == hintWholeSnapshot {
		r.showRestart(x)
	}
}

// raftFrame matches a function of package raft in a stack.
var raftFrame = regexp.MustCompile(`\braft1?\.`)

// stoppedInRaft reports whether the stack trace of a panic or a deadlock involves the student's Raft.
func (r *FailedRun) stoppedInRaft() bool {
	return r.raft != nil && raftFrame.MatchString(r.Violation.Stack)
}

func (r *FailedRun) restartedFromSnapshot() bool {
	return r.Restart != nil && r.sawPart(timeline.Compaction)
}

// refusesEveryPut reports whether the run made no progress because a client's Puts kept failing, and not because a
// client was blocked.
func (r *FailedRun) refusesEveryPut() bool {
	o := r.failedOperation()
	return r.violates(check.ClientProgress) && o != nil && o.Name == "Put" &&
		(o.Err == "ErrVersion" || o.Err == "ErrNoKey")
}

// rsmHints returns the hints for a test that calls Submit in package rsm directly, or nil.
func (r *FailedRun) rsmHints() []i18n.Text {
	switch {
	case r.violates(check.KillStops):
		return []i18n.Text{hintClosedChannel}
	case r.violates(check.ClientProgress):
		return []i18n.Text{hintSubmitReturns, submitWaits.hint}
	case !r.hasWrongAnswer() && !r.violates(check.Agreement, check.CommitWithoutMajority):
		return nil
	case r.restartedFromSnapshot():
		return []i18n.Text{hintRestoreTwice, hintEveryServer}
	case r.violates(check.Agreement):
		return []i18n.Text{hintEveryServer}
	}
	return []i18n.Text{hintOwnResult, hintEveryServer}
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
	o := r.failedOperation()
	changes := r.configChanges()
	refused := o != nil && slices.ContainsFunc(o.Tries, func(t *timeline.Try) bool { return t.Err() == "ErrWrongGroup" })
	stalled := r.violates(check.ClientProgress)

	switch {
	case !stalled && !r.hasWrongAnswer() && !r.violates(check.ShardAssignment):
		return nil
	case o != nil && o.Name == "Leader": // MIT's tests of 2026 ask the clerk for a group's leader
		return []i18n.Text{hintKnownLeader}
	case r.asksOneServer():
		return []i18n.Text{hintNextServer}
	case r.hasConcurrentChanges():
		return []i18n.Text{hintOneController, hintFencing, hintFinishChange}
	case r.hasInterruptedChange() && r.hasWrongAnswer():
		return []i18n.Text{hintFencing, hintFinishChange}
	case r.hasInterruptedChange():
		return []i18n.Text{hintFinishChange, hintFencing}
	case r.violates(check.ShardAssignment) && r.gaveUpChange():
		return []i18n.Text{hintWaitForGroup}
	case r.violates(check.ShardAssignment) && o != nil:
		return []i18n.Text{hintStoreConfiguration}
	case stalled && (o == nil || o.Returned()): // no operation is stuck, but the operations took too long
		return []i18n.Text{hintQuickOperations}
	case stalled && slices.Contains(changes, o):
		return []i18n.Text{hintMoveSteps, hintFencing}
	case stalled && refused && changes == nil:
		return []i18n.Text{hintFirstGroup}
	case stalled && refused:
		return []i18n.Text{hintWhoServes, hintWholeSnapshot}
	case stalled:
		return []i18n.Text{hintGroupGone, submitWaits.hint}
	case changes != nil:
		return []i18n.Text{hintMoveData, hintWholeSnapshot, hintFencing}
	}
	return r.keyHints()
}

// gaveUpChange reports whether the controller abandoned its last configuration change: the call returned, although its
// last RPC to a replica group got no reply.
func (r *FailedRun) gaveUpChange() bool {
	changes := r.configChanges()
	if changes == nil {
		return false
	}

	last := changes[len(changes)-1]
	for _, try := range slices.Backward(last.Tries) {
		if try.Group > 0 {
			return last.Returned() && !try.Heard
		}
	}
	return false
}

// hasConcurrentChanges reports whether two controllers were changing the configuration at the same time. It ignores an
// earlier change that was cut off by a crash or a partition and never returned.
func (r *FailedRun) hasConcurrentChanges() bool {
	changes := r.configChanges()
	for i, o := range changes {
		for _, later := range changes[i+1:] {
			if later.Node != o.Node && later.Begin < o.End && (o.Returned() || !o.Interrupted) {
				return true
			}
		}
	}
	return false
}

// asksOneServer reports whether the run stalled because a clerk keeps asking a single server that doesn't lead.
func (r *FailedRun) asksOneServer() bool {
	o := r.failedOperation()
	if o == nil || o.Returned() || r.Servers == 1 {
		return false
	}
	tries := r.triesForKey(o)
	return len(tries) > 2 && !slices.ContainsFunc(tries, func(t *timeline.Try) bool {
		return t.AtLeader || t.Server != tries[0].Server
	})
}

// keyHints returns the hints for a failed Get or Put, or nil.
func (r *FailedRun) keyHints() []i18n.Text {
	o := r.failedOperation()
	switch {
	case r.asksOneServer():
		return []i18n.Text{hintNextServer}
	case !r.hasWrongAnswer() || !r.hasErrMaybe() || o == nil:
		return nil
	case o.Err == "" && o.Tries != nil && o.Tries[len(o.Tries)-1].Heard:
		return []i18n.Text{hintSetErr}
	case o.Err == "ErrMaybe":
		return []i18n.Text{hintWhenMaybe}
	case r.restartedFromSnapshot():
		return []i18n.Text{hintWholeSnapshot, hintRestoreTwice, hintThroughLog}
	case !r.Faults && !slices.ContainsFunc(r.Operations, func(other *operation) bool { return other.Node != o.Node }):
		return []i18n.Text{hintVersions}
	case r.rsm != nil && r.violates(check.ExactlyOnce): // since 2025, MIT's lab detects duplicates by key versions
		return []i18n.Text{hintVersions, missingMaybe.hint}
	}
	return nil
}

// faultHints maps failures such as panics and deadlocks to hints for a service. They replace the hints that a
// service's lab inherits from the Raft lab.
var faultHints = map[check.Property][]i18n.Text{
	check.NoPanic: {i18n.New(
		"Start with the line where the program stops. If it is in a helper, check what its caller passes to it.",
		"先看程序停止的那一行。如果它在辅助函数里，就检查调用方传入了什么。")},
	check.NoDeadlock: {i18n.New(
		"Find the goroutine that holds the lock. It must release the lock on every path, and before it waits for a result "+
			"or sends on a channel that nobody may be reading.",
		"找到持有锁的 goroutine。它在每条路径上都必须释放锁；等待结果之前，或者向可能无人读取的 channel 发送之前，也要先释放。")},
	check.Memory: {i18n.New(
		"Something keeps growing: a map, a queue or the number of goroutines. When an operation ends, remove its temporary state.",
		"有东西在不断增长：某个 map、队列或 goroutine 的数量。操作结束时，要清理它用过的东西。")},
	check.NoExit: {i18n.New(
		"log.Fatal and os.Exit end the program. The last lines of its output usually show the reason.",
		"log.Fatal 和 os.Exit 会结束程序。输出的最后几行通常能说明原因。")},
}

// Hints for package rsm.
var (
	hintSubmitReturns = i18n.New(
		"If Start says that this server isn't the leader, Submit returns ErrWrongLeader at once. Otherwise it waits for "+
			"the result from the goroutine that reads applyCh. That goroutine must find it, even if the entry commits very quickly.",
		"如果 Start 表明本服务器不是领导者，Submit 立即返回 ErrWrongLeader。否则它等待读取 applyCh 的 goroutine 给出结果。即使条目提交得非常快，那个 goroutine 也必须能找到它。")
	hintOwnResult = i18n.New(
		"Submit returns OK only after its own Op has come out of applyCh, with the result of DoOp for that Op. Several "+
			"Submits can wait at once, so find the right one by the index, and compare an ID that is unique across servers and restarts.",
		"只有自己的 Op 从 applyCh 出来之后，Submit 才返回 OK，并带上 DoOp 对该 Op 的结果。可能有多个 Submit 同时等待，所以要按索引找到对应的那个，并比较一个跨服务器、跨重启都唯一的 ID。")
	hintEveryServer = i18n.New(
		"Every server passes each command from applyCh to DoOp, once and in order, even if no Submit waits for it.",
		"每台服务器都要把来自 applyCh 的每条命令按顺序交给 DoOp，且只交一次，即使没有 Submit 在等它。")
	hintRestoreTwice = i18n.New(
		"Restore is needed in two places: in MakeRSM, if ReadSnapshot returns data, and for each snapshot from applyCh. A "+
			"snapshot has exactly the commands up to the index that you pass with it.",
		"有两处需要 Restore：MakeRSM 里 ReadSnapshot 返回了数据时，以及每次从 applyCh 收到快照时。快照必须恰好包含截至所传索引的命令。")
	hintClosedChannel = i18n.New(
		"After Kill, applyCh is closed. The goroutine that reads it must then let every waiting Submit return.",
		"Kill 之后 applyCh 要被关闭。此时读取它的 goroutine 必须让每个还在等待的 Submit 返回。")
)

// Hints for keys, clerks and locks.
var (
	hintNextServer = i18n.New(
		"Only the leader can answer. If a call fails or the server isn't the leader, the clerk asks the next server, in a "+
			"loop, until it has an answer.",
		"只有领导者才能回答。如果调用失败，或者那台服务器不是领导者，clerk 就换下一台，如此循环，直到得到回答。")
	hintSetErr = i18n.New(
		"An empty error is not OK. The server sets Err in every reply, also if the operation succeeds, and the clerk returns it.",
		"空的错误值不等于 OK。服务器要在每个回复里设置 Err（操作成功时也一样），clerk 再把它返回。")
	hintWhenMaybe = i18n.New(
		"The clerk repeats a Put until it gets an answer. It returns ErrMaybe only if that answer is ErrVersion, and it has "+
			"sent this same Put before.",
		"clerk 要重发 Put，直到得到回答。只有回答是 ErrVersion，而且同一个 Put 之前已经发送过，它才返回 ErrMaybe。")
	hintVersions = i18n.New(
		"A Put needs the key's current version, and adds 1 to it. With another version, it gets ErrVersion. Only version 0 "+
			"creates a key; any other Put or Get of a missing key gets ErrNoKey. Get returns the value and the version.",
		"Put 必须带上键的当前版本，并使版本加 1；版本不符则得到 ErrVersion。只有版本 0 能创建键，对不存在的键的其他 Put 或 Get 都得到 ErrNoKey。Get 返回值和版本。")
	hintWholeSnapshot = i18n.New(
		"A server that restarts has only its snapshot and the entries after it. Snapshot must encode all that DoOp changes, "+
			"and Restore must replace all of it.",
		"重启后的服务器只有快照和其后的条目。Snapshot 必须编码 DoOp 会修改的全部数据，Restore 必须把它们全部替换。")
	hintLockMaybe = i18n.New(
		"If the reply to a Put is lost, the Put may have worked although it returns ErrMaybe. Read the key again. Acquire is "+
			"done if it finds this client's own ID there, and Release is done if it doesn't.",
		"Put 的回复丢失时，即使返回 ErrMaybe，它也可能已经成功。请重新读取这个键：读到本客户端自己的 ID，Acquire 就完成了；读不到，Release 就完成了。")
)

var hintNoSnapshots = i18n.New(
	"A maxraftstate of -1 means that the service takes no snapshots. Check for it before you compare sizes.",
	"maxraftstate 为 -1 表示服务不生成快照。比较大小之前，先检查这种情况。")

var hintDeleteShards = i18n.New(
	"A group's disk holds its log and its snapshot. Take a snapshot whenever the log gets close to maxraftstate, and delete "+
		"a shard's keys once its new group has them.",
	"组的磁盘上存着日志和快照。每当日志快达到 maxraftstate 就生成快照；新组拿到某个分片后，旧组要删除该分片的键。")

// Hints for MIT's sharded key/value lab of 2025 and later.
var (
	hintQueryAgain = i18n.New(
		"After ErrWrongGroup, the clerk of package shardkv reads the configuration again with Query, and asks the group that "+
			"has the shard now. It repeats that until it has an answer.",
		"遇到 ErrWrongGroup 后，shardkv 包的 clerk 要用 Query 重新读取配置，再询问现在拥有该分片的组，如此重复，直到得到回答。")
	hintKnownLeader = i18n.New(
		"The clerk of package shardkv keeps one clerk for each group, which GetClerk returns. That clerk's Leader returns the "+
			"index of the server that has answered it last.",
		"shardkv 包的 clerk 为每个组保留一个 clerk，由 GetClerk 返回。该 clerk 的 Leader 返回最近一次回答它的服务器的下标。")
	hintFirstGroup = i18n.New(
		"Nobody installs the shards of the first configuration. The group shardcfg.Gid1 must serve all shards from its start.",
		"第一个配置里的分片不会由谁来安装。shardcfg.Gid1 这个组必须从启动起就负责所有分片。")
	hintWhoServes = i18n.New(
		"After ErrWrongGroup, the clerk must read the configuration again with Query. If it does, check why the group refuses: "+
			"shardcfg.Gid1 serves all shards from its start, and any other group serves a shard once it is installed.",
		"遇到 ErrWrongGroup 后，clerk 必须用 Query 重新读取配置。如果已经这样做了，就检查组为什么拒绝：shardcfg.Gid1 从启动起负责所有分片，其他组在分片安装后才负责它。")
	hintGroupGone = i18n.New(
		"A group's clerk tries each of its servers. But a group that has left may never answer, so it gives up after a while, "+
			"and the clerk of package shardkv reads the configuration again.",
		"组的 clerk 要尝试组里的每台服务器。但已经离开的组可能永远不再回答，所以过一会儿它要放弃，由 shardkv 包的 clerk 重新读取配置。")
	hintStoreConfiguration = i18n.New(
		"Query must return the configuration that was last passed to InitConfig or ChangeConfigTo. Store it under the key that "+
			"Query reads. That Put needs the key's current version, so check its error.",
		"Query 必须返回 InitConfig 或 ChangeConfigTo 最近收到的配置。要把它保存在 Query 读取的键下。这次 Put 需要该键的当前版本，所以请检查它返回的错误。")
	hintWaitForGroup = i18n.New(
		"A group may be down for a while. ChangeConfigTo repeats each step until the group has done it, and gives up only if "+
			"another controller has finished the change.",
		"组可能会停机一段时间。ChangeConfigTo 要重复每一步，直到该组完成；只有别的控制器已经完成了这次变更，它才放弃。")
	hintQuickOperations = i18n.New(
		"All operations have returned, but too slowly. A clerk should remember each group's leader, and sleep only after it "+
			"has tried all servers. A group keeps serving its other shards while one of them moves.",
		"所有操作都返回了，但是太慢。clerk 应当记住每个组的领导者，试过所有服务器之后才休眠。某个分片移动时，组要继续为其他分片提供服务。")
	hintMoveSteps = i18n.New(
		"ChangeConfigTo freezes, installs and deletes each shard that moves. Find the step that it repeats or waits for. "+
			"The group must answer that step with OK, even if it has done it before.",
		"ChangeConfigTo 对每个要移动的分片依次冻结、安装、删除。找出它在重复或等待哪一步。即使之前已经做过这一步，组也必须回答 OK。")
	hintMoveData = i18n.New(
		"Follow the key's shard. Freezing returns all its values and versions, and from then on DoOp answers ErrWrongGroup "+
			"for it. Installing stores them at the new group. Only then does the new configuration become current.",
		"跟踪这个键所在的分片。冻结要返回它所有的值和版本，此后 DoOp 对它回答 ErrWrongGroup。安装把这些数据存入新组。之后新配置才能生效。")
	hintFinishChange = i18n.New(
		"A controller can stop in the middle of a change. So ChangeConfigTo stores the next configuration before it moves a "+
			"shard, and InitController finishes that change. The groups must accept steps that they have done before.",
		"控制器可能在变更中途停止。所以 ChangeConfigTo 在移动分片之前先保存下一个配置，再由 InitController 完成这次变更。各组必须接受已经做过的步骤。")
	hintFencing = i18n.New(
		"Requests to move a shard can come late or twice. Each group remembers the highest configuration number for each "+
			"shard. It ignores a request with a lower number, and doesn't install the same shard twice.",
		"移动分片的请求可能迟到或重复。每个组要为每个分片记住见过的最大配置编号，忽略编号更小的请求，也不重复安装同一个分片。")
	hintOneController = i18n.New(
		"Of several controllers, only one may make the change to each configuration number. ChangeConfigTo claims it with a "+
			"versioned Put, and gives up if another was first. Neither the groups nor the stored configuration may go back to a lower number.",
		"多个控制器之中，每个配置编号只能由一个来变更。ChangeConfigTo 用带版本的 Put 来争取，别人抢先了就放弃。各组和已保存的配置都不能退回到更小的编号。")
)
