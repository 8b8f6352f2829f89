package diagnosis

// This file detects the features of a sharded service that a student has not written yet. Each lacksX function checks
// that the failed run needed a feature, and that the source contains no code for it. Nothing is missing if the result
// is nil or lists no functions to edit.
//
// The checks query the call graph of the source: Live returns the code that can run, Reach adds all direct and
// indirect callees, Mentions looks for identifiers, and Stubs returns the functions that do no work yet.
//
// MIT's lab has two designs. Since 2025 (r.group != nil), the controller is a client that moves the shards itself. Up
// to 2024, the controller is a replicated service, and the replica groups move the shards. In both, group 0 stores the
// configurations, and the replica groups are numbered from 1.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
)

// lacksConfiguration detects a controller that doesn't store or read the configuration yet. It also detects that the
// key/value clerk, which the controller needs for that, sends no RPCs.
func lacksConfiguration(r *FailedRun) *missingFeature {
	if r.group == nil || r.Operations == nil {
		return nil
	}

	silent := slices.Concat(
		notReaching(r.controller.Named("InitConfig"), "Put", "Call"),
		notReaching(r.controller.Named("Query"), "Get", "Call"))
	if silent == nil {
		missing := lacksClerkRPC(r.serversOf(0), keyOperations, keyOperations)
		if missing != nil {
			// The missing RPCs can explain a panic, because shardcfg.FromString fails on an empty value.
			missing.explainsFault = true
		}
		return missing
	}

	return &missingFeature{
		functions: silent, explainsFault: true,
		message: sentence.New("no-stored-config", "The controller doesn't use the key/value server yet in %v.",
			"控制器在 %v 中还没有使用键值服务器。", namesOf(silent)),
		advice: i18n.New("InitConfig stores the configuration's String under a fixed key, with Put. Query reads that key with Get, "+
			"and returns the result of shardcfg.FromString.",
			"InitConfig 用 Put 把配置的 String 保存在一个固定的键下。Query 用 Get 读取这个键，并返回 shardcfg.FromString 的结果。"),
	}
}

// lacksShardedClerk detects a clerk that doesn't send operations such as Get to the replica groups yet.
func lacksShardedClerk(r *FailedRun) *missingFeature {
	needed := r.unsentOperations(keyOperations, 1)
	silent := notReaching(r.clerk.Of("Clerk").Named(keyOperations...), "Get", "Put", "Call", "shardgrp")
	if silent.Named(needed...) == nil {
		return lacksClerkRPC(r.group, needed, keyOperations)
	}

	return &missingFeature{
		functions: silent,
		message: sentence.New("no-group-request", "The clerk of package shardkv asks no group yet in %v.",
			"shardkv 包的 clerk 在 %v 中还不会询问任何组。", namesOf(silent)),
		advice: i18n.New("the clerk gets the configuration with Query, finds the group of the key's shard, and calls a clerk of "+
			"package shardgrp for that group. After ErrWrongGroup, it starts again.",
			"clerk 用 Query 获取配置，找到键所在分片的组，再调用该组的 shardgrp clerk。遇到 ErrWrongGroup 就从头再来。"),
	}
}

var adviceChange = i18n.New("for each shard whose group changes, ChangeConfigTo freezes it at the old group, installs its data at the "+
	"new group, and deletes it at the old one. Then it stores the new configuration, so that Query returns it.",
	"对每个要换组的分片，ChangeConfigTo 先在旧组冻结它，把数据安装到新组，再从旧组删除。最后保存新配置，让 Query 能返回它。")

// askedGroups reports whether the controller sent a replica group an RPC for whose method ok returns true.
func (r *FailedRun) askedGroups(ok func(method string) bool) bool {
	return slices.ContainsFunc(r.configChanges(), func(o *operation) bool {
		return slices.ContainsFunc(o.Tries, func(t *timeline.Try) bool {
			return t.Group > 0 && ok(t.Method)
		})
	})
}

var (
	anyRPC     = regexp.MustCompile(``)
	freezeRPC  = regexp.MustCompile(`Freeze`)
	installRPC = regexp.MustCompile(`Install`)
	deleteRPC  = regexp.MustCompile(`Delete`)
	phaseRPC   = regexp.MustCompile(`Freeze|Install|Delete`)
)

// lacksChange detects a ChangeConfigTo that is empty, moves no shards, or doesn't store the new configuration.
func lacksChange(r *FailedRun) *missingFeature {
	if r.group == nil || r.configChanges() == nil {
		return nil
	}

	missing := &missingFeature{functions: r.controller.Named("ChangeConfigTo"), advice: adviceChange}
	switch {
	case missing.functions.Stubs() != nil:
		missing.message = sentence.New("no-config-change",
			"The test changes the configuration, but ChangeConfigTo does nothing yet.",
			"测试要变更配置，但 ChangeConfigTo 还什么都不做。")
	case !r.askedGroups(anyRPC.MatchString) && !r.controller.Live().Mentions("shardgrp", "Call"):
		missing.message = sentence.New("no-shard-moves",
			"ChangeConfigTo moves no shards yet: it sends nothing to the groups.",
			"ChangeConfigTo 还不会移动分片：它不向各组发送任何请求。")
	case notReaching(missing.functions, "Put", "Call") != nil:
		missing.message = sentence.New("no-new-config",
			"ChangeConfigTo doesn't store the new configuration yet.", "ChangeConfigTo 还不会保存新配置。")
	default:
		return nil
	}
	return missing
}

// lacksMovePhase detects that one of the three phases of moving a shard is missing: freeze, install or delete. It
// considers a phase only if the clerk of package shardgrp declares a method for it, such as FreezeShard.
func lacksMovePhase(r *FailedRun) *missingFeature {
	if r.configChanges() == nil {
		return nil
	}

	var used []string
	for _, d := range r.group.Of("Clerk").Stubs() {
		isPhase := r.isNeededRPC(d) && !slices.Contains(keyOperations, d.Name)
		if isPhase && r.controller.Live().Mentions(d.Name) {
			used = append(used, d.Name)
		}
	}
	if used != nil {
		missing := lacksClerkRPC(r.group, used, used)
		if missing != nil {
			// The missing RPC can explain a panic, because the new group can't decode a shard without data.
			missing.explainsFault = true
		}
		return missing
	}

	// The clerk's methods are written, but the controller may never call one of them.
	phase := installRPC
	if r.violates(check.LogSize) && r.Snapshots && r.sawPart(timeline.Compaction) {
		phase = deleteRPC
	}
	method := r.group.Of("Clerk").Where(func(d *decl) bool { return phase.MatchString(d.Name) })
	if method == nil || !r.askedGroups(freezeRPC.MatchString) || r.askedGroups(phase.MatchString) {
		return nil
	}
	// The student may have added an RPC with another name for the phase.
	usesOwnRPC := r.askedGroups(func(method string) bool { return !phaseRPC.MatchString(method) })
	if usesOwnRPC || r.controller.Live().Matches(phase) || r.group.Mentions(method[0].Name) {
		return nil
	}

	return &missingFeature{
		functions: r.controller.Named("ChangeConfigTo"), advice: adviceChange,
		message: sentence.New("no-later-phase",
			"The controller freezes shards, but never calls %s.", "控制器冻结了分片，但从不调用 %s。", method[0].Name),
	}
}

// groupServer returns the functions that can run on a server of a replica group. It leaves out the methods of Clerk,
// which are in the same package. It returns nil if the service isn't sharded, or if no client read or wrote a key.
func (r *FailedRun) groupServer() decls {
	if r.controller == nil || r.operationsNamed(keyOperations...) == nil {
		return nil
	}
	return r.serversOf(1).Live().Where(func(d *decl) bool { return d.Receiver != "Clerk" && d.Func != nil })
}

// mayNeedMovingGroups reports whether the run can have failed because the replica groups don't move the shards. That is
// their job only in MIT's labs up to 2024, and groups that do too little don't explain an exceeded budget.
func (r *FailedRun) mayNeedMovingGroups() bool { return r.group == nil && !r.hasKind(check.Budget) }

// lacksPolling detects replica groups that never ask the controller (group 0) for new configurations.
func lacksPolling(r *FailedRun) *missingFeature {
	asks := r.hasRoute(func(to timeline.Route) bool { return to.From > 0 && to.To == 0 })
	if !r.mayNeedMovingGroups() || asks || r.groupServer().Mentions("Query", "Call") {
		return nil
	}
	return &missingFeature{
		functions: constructor(r.groupServer()),
		message: sentence.New("no-config-polling",
			"The groups don't ask the controller for configurations yet.", "各组还不会向控制器查询配置。"),
		advice: i18n.New("a goroutine asks the controller for the next configuration about every 100 ms, with Query, and puts it "+
			"into Raft's log. A group answers ErrWrongGroup for the shards that it doesn't have.",
			"一个 goroutine 大约每 100 毫秒用 Query 向控制器查询下一个配置，并把它写入 Raft 日志。对不属于自己的分片，组要回复 ErrWrongGroup。"),
	}
}

// lacksMigration detects replica groups that never send shards to each other.
func lacksMigration(r *FailedRun) *missingFeature {
	moves := r.hasRoute(func(to timeline.Route) bool { return to.From > 0 && to.To > 0 && to.From != to.To })
	server := r.groupServer()
	maySend := moves || server.Mentions("Call")
	if !r.mayNeedMovingGroups() || !r.movesData() || maySend {
		return nil
	}

	// A group may reach the other groups through methods that the student has added to the clerk.
	clerk := r.serversOf(1).Of("Clerk")
	added := clerk.Without(clerk.Named(keyOperations...)).Without(clerk.Named("PutAppend"))
	if added.Where(func(d *decl) bool { return server.Mentions(d.Name) }).Reach().Mentions("Call") {
		return nil
	}
	return &missingFeature{
		functions: server.Mentioning("Query"),
		message: sentence.New("no-shard-transfer",
			"The configuration changes, but the groups send each other no shards yet.",
			"配置变了，但各组之间还不会传送分片。"),
		advice: i18n.New("an RPC between groups that transfers a shard's keys and its table of duplicates. The new group puts them "+
			"into its log, and serves the shard only after that.",
			"组与组之间的一个 RPC，用来传送分片的键和去重表。新组把它们写入日志，之后才为该分片提供服务。"),
	}
}

var wrongGroup = regexp.MustCompile(`WrongGroup`)

// lacksOwnership detects replica groups that serve every key, even if its shard belongs to another group.
func lacksOwnership(r *FailedRun) *missingFeature {
	server := r.groupServer()
	clerkExpectsIt := r.clerk.Of("Clerk").Mentions("ErrWrongGroup")
	needed := r.configChanges() != nil && r.hasWrongAnswer() // the old group may have served a shard that has moved
	if !needed || !clerkExpectsIt || server.Matches(wrongGroup) {
		return nil
	}
	return &missingFeature{
		functions: firstOf(server.Named("DoOp"), applyReaders(server)),
		message: sentence.New("no-wrong-group", "The configuration changes, but no group answers ErrWrongGroup yet.",
			"配置变了，但还没有任何组会回复 ErrWrongGroup。"),
		advice: i18n.New("each group records which shards it serves. When it executes an operation, it answers ErrWrongGroup if "+
			"the key's shard is not among them, or is being moved away.",
			"每个组记录自己负责哪些分片。执行操作时，如果键所在的分片不在其中，或者正在迁出，就回复 ErrWrongGroup。"),
	}
}

// hasInterruptedChange reports whether a new controller took over an unfinished configuration change. The old
// controller had crashed, was partitioned, or was still working on the change.
func (r *FailedRun) hasInterruptedChange() bool {
	successors := r.operationsNamed("Recover", "InitController")
	return slices.ContainsFunc(r.configChanges(), func(o *operation) bool {
		return slices.ContainsFunc(successors, func(next *operation) bool {
			return o.Begin < next.Begin && (o.Interrupted || next.Begin < o.End)
		})
	})
}

func lacksRecovery(r *FailedRun) *missingFeature {
	if !r.hasInterruptedChange() {
		return nil
	}
	return &missingFeature{
		functions: r.controller.Named("InitController").Stubs(),
		message: sentence.New("no-controller-recovery",
			"A new controller takes over during a change, but InitController does nothing yet.",
			"变更进行到一半时有新的控制器接手，但 InitController 还什么都不做。"),
		advice: i18n.New("ChangeConfigTo stores the next configuration under a second key, before it moves any shard. If "+
			"InitController finds one there that is newer than the current one, it finishes that change.",
			"ChangeConfigTo 在移动任何分片之前，先把下一个配置保存在另一个键下。InitController 如果发现那里的配置比当前的新，就完成这次变更。"),
	}
}
