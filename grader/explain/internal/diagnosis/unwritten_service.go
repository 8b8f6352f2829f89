package diagnosis

// This file detects the features of a service, such as a key/value store, that a student has not written yet. Each
// lacksX function checks that the failed run needed a feature, and that the source contains no code for it. Nothing is
// missing if the result is nil or lists no functions to edit.
//
// The checks query the call graph of the source: Live returns the code that can run, Reach adds all direct and
// indirect callees, Mentions looks for identifiers, and Stubs returns the functions that do no work yet.
//
// The terms come from MIT's labs, and years refer to versions of that course. A clerk is a service's client library,
// kvsrv is the key/value server without Raft, and rsm is the layer between a service and Raft.

import (
	"cmp"
	"go/ast"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// serviceFeatureChecks lists the functions that each look for one unwritten feature. Their order follows an operation
// from the client to the state machine. The checks for moving shards and for snapshots come last.
var serviceFeatureChecks = []featureCheck{
	lacksLock, lacksConfiguration, lacksClerk, lacksHandler, lacksRetries,
	lacksProposal, lacksReader, lacksWaiting, lacksDoOp,
	lacksPolling, lacksChange, lacksMovePhase, lacksMigration, lacksOwnership, lacksRecovery,
	lacksSnapshotTrigger, lacksSnapshotCode, lacksSnapshotMessage,
}

// lacksLock detects a lock whose Acquire or Release never writes to the key/value service.
func lacksLock(r *FailedRun) *missingFeature {
	neverWrites := func(method string) decls {
		if r.operationsNamed(method) == nil {
			return nil
		}
		return notReaching(r.lock.Named(method), "Put", "TestAndSet", "Append")
	}
	write := "TestAndSet"
	if r.hasErrMaybe() {
		write = "Put"
	}

	if acquire := neverWrites("Acquire"); acquire != nil {
		return &missingFeature{
			functions: acquire,
			message: sentence.New("no-acquire",
				"Acquire doesn't write to the key/value service yet.", "Acquire 还不会向键值服务写入。"),
			advice: i18n.Sprintf("Acquire reads the lock's key with Get. If the lock is free, it writes this client's unique ID "+
				"with %s, on the condition that the key hasn't changed. It repeats both until that succeeds.",
				"Acquire 用 Get 读取锁的键。如果锁空闲，就用 %s 写入本客户端唯一的 ID，条件是这个键没有变过。重复这两步，直到成功。", write),
		}
	}

	if !r.violates(check.ClientProgress, check.Work) {
		return nil
	}
	return &missingFeature{
		functions: neverWrites("Release"),
		message: sentence.New("no-release",
			"Release doesn't write to the key/value service yet.", "Release 还不会向键值服务写入。"),
		advice: i18n.Sprintf("if this client holds the lock, Release uses %s to write the value that tells Acquire that the lock is free.",
			"如果本客户端持有锁，Release 就用 %s 写入 Acquire 认作空闲的那个值。", write),
	}
}

var (
	keyOperations        = []string{"Get", "Put", "Append", "TestAndSet"}
	controllerOperations = []string{"Join", "Leave", "Move", "Query"}

	advicePlainClerk = i18n.New("each method of the clerk fills in the arguments, sends them to the server with Call, and returns "+
		"the results from the reply.",
		"clerk 的每个方法填好参数，用 Call 发给服务器，再返回回复里的结果。")
	adviceReplicatedClerk = i18n.New("each method of the clerk sends its request to a server with Call. If no reply comes, or that "+
		"server isn't the leader, it tries the next one. Then it returns the results from the reply.",
		"clerk 的每个方法用 Call 把请求发给一台服务器。如果没有回复，或者那台服务器不是领导者，就换下一台。最后返回回复里的结果。")
)

// lacksClerkRPC detects methods of the type Clerk in pkg that send no RPC yet. It returns nil unless one of them is in
// `needed`, the methods that this run depends on. The result lists the unwritten methods among `all`, so that the
// student can write them together.
func lacksClerkRPC(pkg decls, needed, all []string) *missingFeature {
	silent := notReaching(pkg.Of("Clerk").Named(all...), "Call")
	if silent.Named(needed...) == nil {
		return nil
	}

	missing := &missingFeature{
		functions: silent, advice: adviceReplicatedClerk,
		message: sentence.New("no-clerk-rpc",
			"The clerk of package %s sends no RPC yet in %s.", "%s 包的 clerk 在 %s 中还不发送 RPC。",
			pkg[0].Package, namesOf(silent)),
	}
	// In the labs up to 2024, Put and Append only call PutAppend, so the missing code belongs in PutAppend.
	if helper := silent.Reach().Of("Clerk").Named("PutAppend"); helper != nil {
		missing.functions = slices.Concat(silent.Named("Get"), helper)
	}
	if pkg[0].Package == "kvsrv" {
		missing.advice = advicePlainClerk
	}
	return missing
}

// namesOf formats the names of functions as a list, such as "Get, Put and Append".
func namesOf(functions decls) (list i18n.Text) {
	for i, d := range functions {
		switch i {
		case 0:
			list = i18n.Verbatim(d.Name)
		case len(functions) - 1:
			list = i18n.Sprintf("%v and %s", "%v 和 %s", list, d.Name)
		default:
			list = i18n.Sprintf("%v, %s", "%v、%s", list, d.Name)
		}
	}
	return list
}

// unsentOperations returns those of the given operations, such as "Get", that the lab's test called but that never
// sent an RPC. RPCs to server groups below minGroup are ignored, so a minGroup of 1 ignores the shard controller.
func (r *FailedRun) unsentOperations(names []string, minGroup int) []string {
	sends := func(o *operation) bool {
		return slices.ContainsFunc(o.Tries, func(t *timeline.Try) bool { return t.Group >= minGroup })
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return r.operationsNamed(name) == nil || slices.ContainsFunc(r.operationsNamed(name), sends)
	})
}

// lacksClerk detects a clerk that sends no RPC for an operation that the run needed.
func lacksClerk(r *FailedRun) *missingFeature {
	switch {
	case r.operationsNamed("Acquire") != nil:
		used := slices.DeleteFunc(slices.Clone(keyOperations), func(name string) bool {
			return !r.lock.Live().Mentions(name)
		})
		return lacksClerkRPC(r.clerk, used, keyOperations)
	case r.group != nil:
		return lacksShardedClerk(r)
	}
	return cmp.Or(
		lacksClerkRPC(r.controller, r.unsentOperations(controllerOperations, 0), controllerOperations),
		lacksClerkRPC(r.clerk, r.unsentOperations(keyOperations, 0), keyOperations))
}

// prescribedHandler matches the names of the RPC handlers that the labs require. A handler that the student added,
// such as Ping, may legitimately be empty.
var prescribedHandler = regexp.MustCompile(`^(Get|Put|Append|PutAppend|Do|Join|Leave|Move|Query|(Freeze|Install|Delete)(Shard)?)$`)

// isNeededRPC reports whether d is the handler or the clerk's method for an RPC that the lab requires, and whose absence
// could explain the failure. A shard that is not deleted only wastes space, so it cannot explain a wrong result.
func (r *FailedRun) isNeededRPC(d *decl) bool {
	harmless := deleteRPC.MatchString(d.Name) && r.hasWrongAnswer()
	return prescribedHandler.MatchString(d.Name) && !harmless
}

// lacksHandler detects an RPC handler that a client called, but that does no work yet.
func lacksHandler(r *FailedRun) *missingFeature {
	for _, pkg := range r.calledServices() {
		stubs := r.calledHandlers(pkg).Stubs().Where(r.isNeededRPC)
		if stubs == nil {
			continue
		}

		missing := &missingFeature{
			functions: stubs,
			message: sentence.New("no-service-handler", "The clerk sends %s, but its handler is not written yet.",
				"clerk 发送了 %s，但它的处理函数还没有写。", stubs[0].Name),
			advice: r.handlerAdvice(pkg),
		}
		// If the failing node is a client, the empty reply can explain its panic. Clients are numbered after the
		// servers.
		missing.explainsFault = r.Violation.Server >= r.Servers
		return missing
	}
	return nil
}

// handlerAdvice describes how to write the RPC handlers of pkg.
func (r *FailedRun) handlerAdvice(pkg decls) i18n.Text {
	switch {
	case pkg[0].Package == "kvsrv":
		return i18n.New("the server keeps a value and a version for each key. Get replies with both, or with ErrNoKey. Put "+
			"stores the value if the versions match, and adds 1 to the version. Each handler sets reply.Err, also to OK.",
			"服务器为每个键保存值和版本。Get 回复这两者，或者回复 ErrNoKey。版本一致时，Put 保存新值并把版本加 1。每个处理函数都要设置 reply.Err，成功时设为 OK。")
	case r.rsm != nil:
		return i18n.New("the handler passes its request to Submit. If that returns ErrWrongLeader, it replies with this error. "+
			"Otherwise it copies the result of DoOp into the reply.",
			"处理函数把请求交给 Submit。如果 Submit 返回 ErrWrongLeader，就回复这个错误；否则把 DoOp 的结果复制到回复里。")
	}
	return i18n.New("the handler passes the operation to Raft's Start, and refuses it if this server isn't the leader. It waits "+
		"until the operation has come out of applyCh, and replies with its result.",
		"处理函数把操作交给 Raft 的 Start；如果本服务器不是领导者，就拒绝。它等到该操作从 applyCh 出来，再回复其结果。")
}

// lacksRetries detects that the client of the unreplicated key/value server (kvsrv) doesn't resend lost requests.
// Retries count as a separate feature, because students write them only after the basic server and the lock.
func lacksRetries(r *FailedRun) *missingFeature {
	lost := map[string]bool{}
	for _, o := range r.Operations {
		for i, t := range o.Tries {
			givenUp := o.Returned() || i < len(o.Tries)-1
			if givenUp && !t.Heard && t.Group == 0 {
				lost[t.Method] = true
			}
		}
	}

	withoutRetry := r.serversOf(0).Of("Clerk").Named("Get", "Put").Where(func(d *decl) bool {
		return d.Package == "kvsrv" && callsAtMostOnce(d)
	})
	if !slices.ContainsFunc(withoutRetry, func(d *decl) bool { return lost["KVServer."+d.Name] }) {
		return nil
	}

	return &missingFeature{
		functions: withoutRetry,
		message: sentence.New("no-retries", "A request gets no reply, but the clerk doesn't retry yet in %v.",
			"有请求没有得到回复，但 clerk 在 %v 中还不会持续重试。", namesOf(withoutRetry)),
		advice: i18n.New("while Call returns false, the clerk sleeps for a moment and sends the request again. If a repeated Put "+
			"gets ErrVersion, the first one may have worked, so the clerk returns ErrMaybe.",
			"只要 Call 返回 false，clerk 就稍等片刻再重发请求。如果重发的 Put 得到 ErrVersion，第一次可能已经成功，所以 clerk 要返回 ErrMaybe。"),
	}
}

// callsAtMostOnce reports whether a method of a clerk can send only one request. A clerk can also retry without a
// loop, by writing the call twice, or by calling a helper or a closure twice.
func callsAtMostOnce(method *decl) bool {
	reached := decls{method}.Reach()
	own := reached.Where(func(d *decl) bool { return d.Package == method.Package })
	if reached.Loops() || reached.Wakes() {
		return false
	}

	senders := []string{"Call"}
	for _, d := range reached {
		if (decls{d}).Reach().Mentions("Call") {
			senders = append(senders, d.Name)
		}
	}
	closureSends := func(f *ast.FuncLit) bool {
		for n := range ast.Preorder(f) {
			if id, ok := n.(*ast.Ident); ok && slices.Contains(senders, id.Name) {
				return true
			}
		}
		return false
	}
	if callgraph.Has(own, closureSends) {
		return false
	}

	return !slices.ContainsFunc(own, func(d *decl) bool {
		sends := slices.DeleteFunc(callgraph.Nodes[*ast.CallExpr](decls{d}), func(c *ast.CallExpr) bool {
			return !slices.Contains(senders, callgraph.Name(c.Fun))
		})
		return len(sends) > 1
	})
}

// replicatedServices returns the packages that received RPCs from clients in this run. It leaves out services that
// don't use Raft.
func (r *FailedRun) replicatedServices() []decls {
	if r.Servers == 1 {
		return nil
	}
	return slices.DeleteFunc(r.calledServices(), func(pkg decls) bool { return pkg[0].Package == "kvsrv" })
}

// raftCallers returns the packages that must talk to Raft in this run.
func (r *FailedRun) raftCallers() []decls {
	if r.rsm == nil {
		return r.replicatedServices()
	}
	submits := func(pkg decls) bool { return pkg.Live().Mentions("Submit") }
	if r.testsRSM() || slices.ContainsFunc(r.replicatedServices(), submits) {
		return []decls{r.rsm}
	}
	return nil
}

// constructor returns the function that starts the server of a package.
func constructor(pkg decls) decls {
	return pkg.Named("MakeRSM", "StartKVServer", "StartServer", "StartServerShardGrp")
}

// applyReaders returns the functions in pkg that read commands from applyCh. If there are none, it returns the
// server's constructor, which has to start such a reader.
func applyReaders(pkg decls) decls {
	return firstOf(pkg.Live().Mentioning("CommandValid"), pkg.Live().Mentioning("CommandIndex"), constructor(pkg))
}

// proposers returns the names of Raft's methods that may accept a command: Start, and any method with a parameter of
// type any that the student has added.
func (r *FailedRun) proposers() []string {
	isAny := func(parameter *ast.Field) bool {
		_, literal := parameter.Type.(*ast.InterfaceType)
		return literal || callgraph.Name(parameter.Type) == "any"
	}

	names := []string{"Start"}
	for _, d := range r.raft.Of("Raft") {
		if ast.IsExported(d.Name) && slices.ContainsFunc(d.Func.Type.Params.List, isAny) {
			names = append(names, d.Name)
		}
	}
	return names
}

// lacksProposal detects a service that never passes its operations to Raft's Start.
func lacksProposal(r *FailedRun) *missingFeature {
	for _, pkg := range r.replicatedServices() {
		if !pkg.Live().Mentions(append(r.proposers(), "Submit")...) {
			return &missingFeature{
				functions: r.calledHandlers(pkg), advice: r.handlerAdvice(pkg),
				message: sentence.New("no-proposals",
					"The handlers don't pass any operation to Raft yet.", "处理函数还没有把任何操作交给 Raft。"),
			}
		}
	}

	if r.raftCallers() == nil || r.rsm.Live().Mentions(r.proposers()...) {
		return nil
	}
	return &missingFeature{
		functions: r.rsm.Named("Submit"), explainsFault: true,
		message: sentence.New("no-start-in-submit", "Submit never calls Start.", "Submit 从不调用 Start。"),
		advice: i18n.New("Submit wraps the request in an Op with a unique ID, and passes that to Raft's Start. On the leader, it "+
			"waits until the Op has come out of applyCh, and returns OK and the result of DoOp.",
			"Submit 把请求包装成带唯一 ID 的 Op，交给 Raft 的 Start。在领导者上，它等到这个 Op 从 applyCh 出来，再返回 OK 和 DoOp 的结果。"),
	}
}

// lacksReader detects a service that doesn't read or execute the commands from applyCh.
func lacksReader(r *FailedRun) *missingFeature {
	for _, pkg := range r.raftCallers() {
		missing := &missingFeature{
			explainsFault: r.sawPart(timeline.Voting),
			advice: i18n.New("a goroutine that starts with the server receives each message from applyCh. It executes the command, "+
				"and hands the result to the handler that waits for this index, if there is one.",
				"随服务器启动的一个 goroutine 从 applyCh 接收每条消息，执行其中的命令；如果有处理函数在等待这个索引，就把结果交给它。"),
		}
		if r.rsm != nil {
			missing.advice = i18n.New("MakeRSM starts a goroutine that receives each message from applyCh. It passes the request to DoOp, "+
				"on every server, and hands the result to the Submit that waits for this index, if there is one.",
				"MakeRSM 启动一个 goroutine，从 applyCh 接收每条消息。它在每台服务器上都把请求交给 DoOp；如果有 Submit 在等待这个索引，就把结果交给它。")
		}

		switch live := pkg.Live(); {
		case !live.Mentions("Command"):
			missing.functions = firstOf(live.Mentioning("applyCh"), constructor(pkg))
			missing.uncalled = pkg.Mentioning("Command")
			missing.message = sentence.New("no-apply-reader",
				"Nothing reads the commands that Raft delivers on applyCh yet.",
				"还没有代码读取 Raft 通过 applyCh 交付的命令。")
			return missing
		case r.rsm != nil && !live.Mentions("DoOp"):
			missing.functions = live.Mentioning("Command")
			missing.message = sentence.New("no-do-op-call", "Package rsm never calls DoOp.", "rsm 包从不调用 DoOp。")
			return missing
		}
	}
	return nil
}

// lacksWaiting detects a handler that calls Start but doesn't wait for the result, or that waits although no code ever
// wakes it.
func lacksWaiting(r *FailedRun) *missingFeature {
	for _, pkg := range r.raftCallers() {
		callers := firstOf(r.rsm.Named("Submit"), r.calledHandlers(pkg))
		reached := callers.Reach()
		if !reached.Mentions("Start") {
			continue
		}

		next := i18n.Sprintf("%s waits for the index that Start has returned, for example on a channel. The goroutine that reads "+
			"applyCh sends the result there, after it has executed the command.",
			"%s 等待 Start 返回的那个索引，例如在一个 channel 上等待。读取 applyCh 的 goroutine 执行完命令后，把结果发送过去。", callers[0].Name)
		switch {
		case !reached.Waits():
			return &missingFeature{
				functions: callers, advice: next, explainsFault: r.sawPart(timeline.Voting),
				message: sentence.New("no-wait-for-commit",
					"%s doesn't wait yet until Raft has committed the operation.",
					"%s 还不会等待 Raft 提交该操作。", callers[0].Name),
			}
		case r.violates(check.ClientProgress) && !mayFetchResult(reached) && !pkg.Live().Wakes():
			return &missingFeature{
				functions: applyReaders(pkg), advice: next,
				message: sentence.New("no-result-sent", "%s waits for its result, but nothing sends it yet.",
					"%s 在等待结果，但还没有代码把结果发给它。", callers[0].Name),
			}
		}
	}
	return nil
}

// mayFetchResult reports whether a handler's code may poll for its result, or read applyCh itself. No other goroutine
// has to wake it then.
func mayFetchResult(code decls) bool { return code.Loops() || code.Mentions("Sleep", "Command") }

// lacksDoOp detects that DoOp, which executes committed requests, is empty or has no case for a type of request.
func lacksDoOp(r *FailedRun) *missingFeature {
	next := i18n.New("DoOp has a case for each type of request that a handler submits. It executes the request on the server's "+
		"data, and returns the reply, which Submit passes to the handler.",
		"处理函数提交的每种请求，在 DoOp 里都有一个分支。它在服务器的数据上执行请求并返回回复，Submit 再把回复交给处理函数。")

	for _, pkg := range r.replicatedServices() {
		doOp := pkg.Named("DoOp")
		if r.rsm == nil || !r.calledHandlers(pkg).Reach().Mentions("Submit") {
			continue
		}
		if stubs := doOp.Stubs(); stubs != nil {
			what := sentence.New("no-do-op",
				"The handlers submit their requests, but DoOp is not written yet.", "处理函数提交了请求，但 DoOp 还没有写。")
			return &missingFeature{functions: stubs, message: what, advice: next, explainsFault: true}
		}

		for _, handler := range r.calledHandlers(pkg) {
			request := submittedType(handler)
			if request != "" && doOp.Reach().Matches(requestType) && !doOp.Reach().Mentions(request) {
				what := sentence.New("no-do-op-case", "%s submits a %s, but DoOp has no case for that type yet.",
					"%s 提交了 %s，但 DoOp 还没有处理这个类型的分支。", handler.Name, request)
				return &missingFeature{functions: doOp, message: what, advice: next, explainsFault: true}
			}
		}
	}
	return nil
}

var requestType = regexp.MustCompile(`^\w+Args$`)

// submittedType returns the type name of a handler's request if the handler passes the request unchanged to Submit.
// Otherwise it returns "".
func submittedType(handler *decl) string {
	request := handler.Func.Type.Params.List[0]
	submits := request.Names != nil && callgraph.Has(decls{handler}, func(c *ast.CallExpr) bool {
		return callgraph.Name(c.Fun) == "Submit" && len(c.Args) == 1 && callgraph.Name(c.Args[0]) == request.Names[0].Name
	})
	if !submits {
		return ""
	}
	return callgraph.Name(request.Type)
}

// snapshotter returns the package that has to take snapshots in this run, or nil. That is never the shard controller.
func (r *FailedRun) snapshotter() decls {
	if !r.Snapshots {
		return nil
	}
	return firstOf(r.rsm, r.clerk)
}

var (
	aboutSnapshots = regexp.MustCompile(`(?i)snap`)
	logSize        = regexp.MustCompile(`PersistBytes|StateSize`)
)

// sentSnapshot reports whether a leader has sent a snapshot to a follower.
func (r *FailedRun) sentSnapshot() bool {
	return r.hasRoute(func(to timeline.Route) bool { return to.From == to.To && aboutSnapshots.MatchString(to.Method) })
}

// lacksSnapshotTrigger detects a service that never checks the size of Raft's log and never takes a snapshot.
func lacksSnapshotTrigger(r *FailedRun) *missingFeature {
	pkg := r.snapshotter()
	// In the labs up to 2020, students chose the name of Raft's Snapshot method, so accept any similar name.
	takesSnapshot := callgraph.Has(pkg.Live(), func(c *ast.CallExpr) bool {
		return len(c.Args) > 1 && aboutSnapshots.MatchString(callgraph.Name(c.Fun))
	})
	// Without snapshots, the run usually fails because the log is too large. But saving an ever-growing log can use up
	// the allowed computation (check.Work) first.
	needed := r.violates(check.LogSize, check.Work)
	hasTrigger := takesSnapshot || pkg.Live().Matches(logSize)
	if !needed || r.sawPart(timeline.Compaction) || hasTrigger {
		return nil
	}

	return &missingFeature{
		functions: applyReaders(pkg),
		message: sentence.New("no-service-snapshots", "The service takes no snapshots yet, so Raft's log only grows.",
			"服务还不会生成快照，所以 Raft 的日志只增不减。"),
		advice: i18n.New("after each applied command, compare the size of Raft's saved state with maxraftstate, unless that is -1. "+
			"When it gets close, pass the command's index and a snapshot of the service to Raft's Snapshot.",
			"每应用一条命令，就把 Raft 已保存状态的大小与 maxraftstate 比较（为 -1 时除外）。快达到时，把这条命令的索引和服务的快照传给 Raft 的 Snapshot。"),
	}
}

// lacksSnapshotCode detects a service whose Snapshot or Restore method does no work yet.
func lacksSnapshotCode(r *FailedRun) *missingFeature {
	if r.rsm == nil || r.testsRSM() || !r.Snapshots {
		return nil
	}

	machine := r.serversOf(1)
	needed := r.Compacted && (r.Restarted || r.sentSnapshot())
	missing := &missingFeature{
		functions: machine.Named("Snapshot", "Restore").Stubs(), explainsFault: needed,
		advice: i18n.New("the service's Snapshot encodes all that DoOp changes with labgob, and returns the bytes. Restore decodes "+
			"them, and replaces the server's data.",
			"服务的 Snapshot 用 labgob 编码 DoOp 会修改的全部数据，并返回这些字节。Restore 把它们解码，替换服务器的数据。"),
	}

	switch {
	case missing.functions.Named("Snapshot") != nil && (needed || r.violates(check.LogSize)):
		missing.message = sentence.New("no-snapshot-data",
			"The service's Snapshot is not written yet. Its snapshot is empty, so a server that restarts or falls "+
				"behind can't get its data from it.",
			"服务的 Snapshot 还没有写。快照是空的，所以重启或落后的服务器无法从中取回数据。")
	case needed:
		missing.message = sentence.New("no-restore",
			"The service's Restore is not written yet, so a server that restarts or falls behind loses the data "+
				"in the snapshot.",
			"服务的 Restore 还没有写，所以重启或落后的服务器会丢失快照里的数据。")
	default:
		return nil
	}
	return missing
}

// lacksSnapshotMessage detects a service that ignores the snapshots that arrive on applyCh.
func lacksSnapshotMessage(r *FailedRun) *missingFeature {
	pkg := r.snapshotter()
	// In the labs up to 2020, students designed the snapshot message themselves, so SnapshotValid may not exist.
	hasField := r.raft == nil || r.raft.Mentions("SnapshotValid")
	if !r.sentSnapshot() || !hasField || r.hasKind(check.Budget) {
		return nil
	}

	// Check whether the service reads the field ApplyMsg.Snapshot. Raft and the service also have methods named
	// Snapshot, so look for an x.Snapshot that isn't a call.
	uses := slices.DeleteFunc(callgraph.Nodes[*ast.SelectorExpr](pkg.Live()), func(s *ast.SelectorExpr) bool {
		return s.Sel.Name != "Snapshot"
	})
	calls := slices.DeleteFunc(callgraph.Nodes[*ast.CallExpr](pkg.Live()), func(c *ast.CallExpr) bool {
		return callgraph.Name(c.Fun) != "Snapshot"
	})
	if len(uses) != len(calls) || pkg.Live().Mentions("SnapshotValid") {
		return nil
	}

	return &missingFeature{
		functions: applyReaders(pkg), explainsFault: true,
		message: sentence.New("no-snapshots-from-raft",
			"A leader sends a snapshot to a follower, but the service doesn't handle snapshots from applyCh yet.",
			"领导者向跟随者发送了快照，但服务还不会处理来自 applyCh 的快照。"),
		advice: i18n.New("if a message from applyCh has SnapshotValid, restore the service's state from its Snapshot. Such a "+
			"message has no command.",
			"如果来自 applyCh 的消息设置了 SnapshotValid，就用其中的 Snapshot 恢复服务的状态。这种消息里没有命令。"),
	}
}
