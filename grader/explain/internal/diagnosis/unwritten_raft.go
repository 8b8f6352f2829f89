package diagnosis

// This file detects the features of Raft that a student has not written yet. Each lacksX function checks that the
// failed run needed a feature, and that the source contains no code for it. Nothing is missing if the result is nil or
// lists no functions to edit.
//
// The checks query the call graph of the source: Live returns the code that can run, Reach adds all direct and
// indirect callees, Mentions looks for identifiers, and Stubs returns the functions that do no work yet.

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// raftFeatureChecks lists the checks in the order in which students write Raft.
var raftFeatureChecks = []featureCheck{
	lacksElections, lacksVoting, lacksGetState, lacksCounting, lacksHeartbeats, lacksHeartbeatHandler,
	lacksStart, lacksReplication, lacksCommit, lacksApplier,
	lacksPersist, lacksReadPersist, lacksCompaction, lacksSnapshotTransfer,
}

// sawPart reports whether a part of Raft, such as elections, was active in the run.
func (r *FailedRun) sawPart(part timeline.Parts) bool { return r.Seen&part != 0 }

func (r *FailedRun) raftMethod(names ...string) decls { return r.raft.Of("Raft").Named(names...) }

// backgroundCode returns the code that Raft runs by itself, without a request or a call from its service.
func (r *FailedRun) backgroundCode() decls { return r.entry.startup.Reach() }

// startsOnlyStubs reports whether the code that creates a server calls no function of Raft that does any work.
func (r *FailedRun) startsOnlyStubs() bool {
	called := r.backgroundCode().Without(r.entry.constructor).Where(func(d *decl) bool { return d.Func != nil })
	return called.Without(called.Stubs()) == nil && callgraph.Nodes[*ast.FuncLit](r.entry.constructor) == nil
}

// codeOutside returns the code that could have run without a request to the given handler. It includes the other
// handlers, because a program may send its replies as requests.
func (r *FailedRun) codeOutside(handler decls) decls {
	return slices.Concat(r.entry.startup, r.entry.start, r.calledHandlers(r.raft).Without(handler)).Reach()
}

// constructorName returns the name of the function that creates a server, such as "Make".
func (r *FailedRun) constructorName() string { return r.entry.constructor[0].Name }

// deadCode returns Raft's code that can never run.
func (r *FailedRun) deadCode() decls { return r.raft.Without(r.raft.Live()) }

func (r *FailedRun) isVote(method string) bool { return r.Schema.KindOf(method).AsksForVotes() }

// rpcsIn looks for RPC names such as "Raft.RequestVote" in the given code. It reports whether the code may ask for
// votes, and whether it may send any other Raft RPC. An RPC whose purpose is unknown, such as "Raft." + method, may be
// either.
func (r *FailedRun) rpcsIn(code decls) (votes, others bool) {
	for _, l := range callgraph.Nodes[*ast.BasicLit](code) {
		if raftRPC.MatchString(l.Value) {
			kind := r.Schema.KindOf(strings.Trim(l.Value, `"`))
			votes = votes || kind.AsksForVotes() || kind == schema.Unknown
			others = others || !kind.AsksForVotes()
		}
	}
	return votes, others
}

// awaitsCommand reports whether the run timed out waiting for the first command to be applied, although there was a
// leader.
func (r *FailedRun) awaitsCommand() bool {
	if r.Service {
		return r.violates(check.ClientProgress) && r.sawPart(timeline.Voting)
	}
	return r.violates(check.Agreement, check.Recovery) && r.sawPart(timeline.Commands) && !r.Applied
}

func lacksElections(r *FailedRun) *missingFeature {
	if r.sawPart(timeline.Elections) || (r.Service && !r.hasKind(check.Liveness)) {
		return nil
	}

	// Sending some RPC doesn't prove that elections are written. Some students write the heartbeats first, while the
	// function that asks for votes is still unused.
	background := r.backgroundCode()
	asks, _ := r.rpcsIn(background)
	unused, _ := r.rpcsIn(r.deadCode())
	sends := background.Mentions("Call") || r.entry.adapted // another course may have another RPC library
	mayAsk := background.Mentions("Call") && !unused
	if background.Mentions("RequestVote") || (sends && asks) || mayAsk {
		return nil
	}
	// With unknown names of RPCs, such as "Node.Vote", any code that runs in the background may ask for votes.
	if r.entry.adapted && !r.raft.Matches(raftRPC) && !r.startsOnlyStubs() {
		return nil
	}

	return &missingFeature{
		functions: firstOf(background.Named("ticker"), r.entry.constructor),
		message: sentence.New("no-elections", "No server asks for votes yet: nothing that %s starts sends RequestVote.",
			"还没有服务器请求投票：%s 启动的代码都不发送 RequestVote。", r.constructorName()),
		advice: i18n.Sprintf("%s starts a goroutine that waits for a random election timeout. If the server hears from no "+
			"leader in that time, it starts a new term, votes for itself, and sends RequestVote to all other servers.",
			"%s 启动一个 goroutine，等待随机的选举超时。如果这段时间里没有领导者的消息，服务器就进入新任期，投票给自己，并向其他所有服务器发送 RequestVote。",
			r.constructorName()),
	}
}

func lacksVoting(r *FailedRun) *missingFeature {
	return &missingFeature{
		functions: r.calledHandlers(r.raft).Named("RequestVote").Stubs(),
		message: sentence.New("no-vote-handler",
			"Servers ask for votes, but the RequestVote handler is not written yet.",
			"服务器在请求选票，但 RequestVote 处理函数还没有写。"),
		advice: i18n.New("the RequestVote handler says yes to the first candidate of a term, and remembers that vote. The "+
			"candidate becomes leader when more than half of the servers have voted for it.",
			"RequestVote 处理函数对一个任期里的第一个候选人投赞成票，并记住这一票。超过一半的服务器投给候选人时，它就成为领导者。"),
	}
}

func lacksGetState(r *FailedRun) *missingFeature {
	if !r.sawPart(timeline.Elections) || r.Service {
		return nil
	}
	return &missingFeature{
		functions: r.entry.getState.Named("GetState").Where(func(d *decl) bool { return d.IsStub() || hidesState(d) }),
		message: sentence.New("no-get-state",
			"The servers hold elections, but GetState still returns a constant instead of the server's term or role.",
			"服务器在进行选举，但 GetState 返回的仍是常量，而不是服务器的任期或角色。"),
		advice: i18n.New("GetState takes the lock, and returns the current term and whether this server is the leader. The "+
			"tests use it to find the leader.",
			"GetState 获得锁，返回当前任期以及本服务器是不是领导者。测试靠它来找到领导者。"),
	}
}

// hidesState reports whether GetState returns a placeholder for the term or for isLeader. If it has other results than
// these two, their order is unknown.
func hidesState(getState *decl) bool {
	return getState.Func.Type.Results.NumFields() == 2 && (getState.LeavesUnset(0) || getState.LeavesUnset(1))
}

// fieldsOf lists the fields of an RPC handler's request, if `parameter` is 0, or of its reply, if `parameter` is 1. It
// includes a field if ok returns true for the field's type. `known` is false if the fields cannot be listed, for
// example because the struct is declared in another package.
func (r *FailedRun) fieldsOf(handler *decl, parameter int, ok func(ast.Expr) bool) (names []string, known bool) {
	params := handler.Func.Type.Params.List
	message := r.code.Struct(handler.Package, callgraph.Name(params[min(parameter, len(params)-1)].Type))
	if message == nil {
		return nil, false
	}

	for _, field := range message.Fields.List {
		if field.Names == nil { // an embedded struct may contain more fields
			return nil, false
		}
		for _, name := range field.Names {
			if ok(field.Type) {
				names = append(names, name.Name)
			}
		}
	}
	return names, true
}

func lacksCounting(r *FailedRun) *missingFeature {
	handler := r.calledHandlers(r.raft).Named("RequestVote")
	if handler == nil || r.sawPart(timeline.Voting) || !r.hasKind(check.Liveness) {
		return nil
	}

	// Find the reply's boolean fields, such as VoteGranted.
	answers, _ := r.fieldsOf(handler[0], 1, func(t ast.Expr) bool { return callgraph.Name(t) == "bool" })
	// The answer may also be in a field of another type, such as a status code.
	fields, _ := r.fieldsOf(handler[0], 1, func(ast.Expr) bool { return true })
	fields = slices.DeleteFunc(fields, func(name string) bool { return strings.HasSuffix(name, "Term") })
	readsAnswer := func(s *ast.SelectorExpr) bool {
		return slices.Contains(answers, s.Sel.Name) || slices.Contains(fields, s.Sel.Name)
	}
	if answers == nil || callgraph.Has(r.codeOutside(handler), readsAnswer) {
		return nil
	}

	return &missingFeature{
		functions: r.requestBuilders(handler[0]),
		message: sentence.New("no-vote-count",
			"Candidates ask for votes, but don't count them yet: they never read %s.",
			"候选人在请求选票，但还没有计票：它们从不读取 %s。", answers[0]),
		advice: i18n.New("the candidate counts the granted votes, including its own. With more than half of all servers, it "+
			"becomes leader, if it is still a candidate in that term.",
			"候选人统计得到的选票（包括自己的一票）。票数超过服务器总数的一半，而且它仍是该任期的候选人时，就成为领导者。"),
	}
}

// requestBuilders returns the functions that build the request for one of Raft's handlers.
func (r *FailedRun) requestBuilders(handler *decl) decls {
	return r.raft.Live().Mentioning(callgraph.Name(handler.Func.Type.Params.List[0].Type))
}

var (
	raftRPC    = regexp.MustCompile(`^"Raft\.[\w%]*"$`)
	leaderRole = regexp.MustCompile(`(?i)^"?(state|role)?_?leader"?$`)
)

// setsLeaderRole reports whether a statement looks like rf.state = Leader, or rf.state = "leader". A variable with such
// a name, as in rf.hint = args.Leader, holds a server's ID.
func (r *FailedRun) setsLeaderRole(a *ast.AssignStmt) bool {
	switch value := a.Rhs[0].(type) {
	case *ast.BasicLit:
		return leaderRole.MatchString(value.Value)
	case *ast.Ident:
		isGlobal := slices.ContainsFunc(r.raft, func(d *decl) bool { return d.Func == nil && d.Name == value.Name })
		return isGlobal && leaderRole.MatchString(value.Name)
	}
	return false
}

func lacksHeartbeats(r *FailedRun) *missingFeature {
	sentMore := r.hasRoute(func(to timeline.Route) bool { return to.From != timeline.Clients && !r.isVote(to.Method) })
	// A program may use a single RPC for everything. Its leader then keeps sending what looks like a request for votes.
	mayHaveHeartbeats := sentMore || r.LeaderRepeats
	if !r.sawPart(timeline.Voting) || !r.hasKind(check.Liveness) || mayHaveHeartbeats {
		return nil
	}

	var promotes decls
	var promotions []Line
	for _, d := range r.backgroundCode() {
		assignments := callgraph.Nodes[*ast.AssignStmt](decls{d})
		i := slices.IndexFunc(assignments, r.setsLeaderRole)
		if i >= 0 {
			promotes = append(promotes, d)
			promotions = append(promotions, r.showNode(d, assignments[i], i18n.New("becomes the leader", "成为领导者")))
		}
	}
	if _, sends := r.rpcsIn(promotes.Reach()); sends {
		return nil
	}

	// The program may already send AppendEntries, but only for new entries. In that case, report missing heartbeats
	// only if there is a timed loop that sends RPCs and is never started.
	votes, others := r.rpcsIn(r.backgroundCode())
	unstarted := r.deadCode().Mentioning("Sleep", "After", "NewTicker", "Tick", "C")
	if _, sends := r.rpcsIn(unstarted.Reach()); !sends {
		unstarted = nil
	}
	if !votes || (others && unstarted == nil) {
		return nil
	}

	return &missingFeature{
		functions: firstOf(promotes, r.entry.constructor), lines: promotions, uncalled: unstarted,
		message: sentence.New("no-heartbeats",
			"A server wins the election, but sends no heartbeats yet. All RPCs in this run ask for votes.",
			"有服务器赢得了选举，但它还不发送心跳。这次运行中的所有 RPC 都是在请求投票。"),
		advice: i18n.New("the leader sends heartbeats. It calls AppendEntries on all other servers as soon as it has won, and "+
			"then about every 100 ms. The handler restarts the follower's election timer.",
			"领导者发送心跳。它一当选就对其他所有服务器调用 AppendEntries，之后大约每 100 毫秒一次。处理函数要重置跟随者的选举计时器。"),
	}
}

func lacksHeartbeatHandler(r *FailedRun) *missingFeature {
	return &missingFeature{
		functions: r.calledHandlers(r.raft).Named("AppendEntries").Stubs(),
		message: sentence.New("no-append-handler",
			"The leader sends AppendEntries, but its handler is not written yet.",
			"领导者在发送 AppendEntries，但它的处理函数还没有写。"),
		advice: i18n.New("the AppendEntries handler refuses an older term. Otherwise the server takes the leader's term, becomes "+
			"a follower, and restarts its election timer.",
			"AppendEntries 处理函数拒绝更旧的任期。否则服务器采用领导者的任期，成为跟随者，并重置选举计时器。"),
	}
}

func lacksStart(r *FailedRun) *missingFeature {
	if r.entry.start == nil || (!r.Started && !r.awaitsCommand()) {
		return nil
	}

	name := r.entry.start[0].Name
	ignoresCommand := func(d *decl) bool {
		params := d.Func.Type.Params.List
		return len(params) == 1 && (params[0].Names == nil || !decls{d}.Mentions(params[0].Names[0].Name))
	}
	return &missingFeature{
		functions: r.entry.start.Where(func(d *decl) bool { return d.IsStub() || ignoresCommand(d) }),
		message: sentence.New("no-start",
			"%s doesn't add its command to the log yet.", "%s 还没有把命令加入日志。", name),
		advice: i18n.Sprintf("on the leader, %s adds the command to the log and returns its index, the term and true. On any "+
			"other server, it returns false.",
			"在领导者上，%s 把命令加入日志，返回它的索引、任期和 true。在其他服务器上，它返回 false。", name),
	}
}

var scalarType = regexp.MustCompile(`^(u?int\d*|bool|string|Time|Duration)$`)

// handlerOfStalledAppends returns the AppendEntries handler if the run has called it, and yet waits for its first
// command. Otherwise it returns nil. It also returns nil if Start is unknown, because the missing code could be there.
func (r *FailedRun) handlerOfStalledAppends() decls {
	if r.entry.start == nil || !r.awaitsCommand() {
		return nil
	}
	return r.calledHandlers(r.raft).Named("AppendEntries")
}

func lacksReplication(r *FailedRun) *missingFeature {
	handler := r.handlerOfStalledAppends()
	if handler == nil {
		return nil
	}
	// Any field of the request that isn't a single value may hold the log entries.
	entries, known := r.fieldsOf(handler[0], 0, func(t ast.Expr) bool {
		return !scalarType.MatchString(callgraph.Name(t))
	})
	if !known {
		return nil
	}

	// The program may use AppendEntries only for heartbeats, and send the entries in a separate RPC.
	otherHandlers := r.raft.Where((*decl).IsHandler).
		Without(r.raft.Named("AppendEntries", "RequestVote", "InstallSnapshot", "Snapshot"))
	usesOther := slices.ContainsFunc(r.calledHandlers(r.raft), func(d *decl) bool { return slices.Contains(otherHandlers, d) })
	if usesOther || (entries == nil && otherHandlers != nil) {
		return nil
	}

	senders := r.codeOutside(handler)
	// A struct literal without keys sets the entries without naming their field.
	fillsAllFields := callgraph.Has(senders, func(l *ast.CompositeLit) bool {
		if l.Elts == nil || callgraph.Name(l.Type) != callgraph.Name(handler[0].Func.Type.Params.List[0].Type) {
			return false
		}
		_, keyed := l.Elts[0].(*ast.KeyValueExpr)
		return !keyed
	})

	switch {
	case entries == nil, !senders.Mentions(entries...) && !fillsAllFields:
		return &missingFeature{
			functions: r.requestBuilders(handler[0]),
			message: sentence.New("no-entries-sent", "The leader's AppendEntries carries no log entries yet.",
				"领导者的 AppendEntries 还没有携带日志条目。"),
			advice: i18n.New("the leader sends each follower the entries from its nextIndex on, with the index and the term of "+
				"the entry before them (Figure 2).",
				"领导者向每个跟随者发送从其 nextIndex 开始的条目，并附上前一个条目的索引和任期（图 2）。"),
		}
	default:
		return &missingFeature{
			functions: notReaching(handler, entries...),
			message: sentence.New("no-entries-stored",
				"Followers store no entries yet: the AppendEntries handler never reads %s.",
				"跟随者还不存储条目：AppendEntries 处理函数从不读取 %s。", entries[0]),
			advice: i18n.New("the AppendEntries handler checks prevLogIndex and prevLogTerm, removes conflicting entries, and "+
				"appends the new ones (Figure 2).",
				"AppendEntries 处理函数检查 prevLogIndex 和 prevLogTerm，删除冲突的条目，再追加新条目（图 2）。"),
		}
	}
}

// changesField reports whether the given code can change a field, other than by assigning a literal such as 0.
func changesField(code decls, field string) bool {
	isField := func(e ast.Expr) bool { return callgraph.Name(e) == field }
	return callgraph.Has(code, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			_, literal := n.Rhs[0].(*ast.BasicLit)
			initializes := literal && len(n.Rhs) == 1 && n.Tok == token.ASSIGN
			return slices.ContainsFunc(n.Lhs, isField) && !initializes
		case *ast.IncDecStmt:
			return isField(n.X)
		case *ast.UnaryExpr: // as in atomic.StoreInt64(&rf.commitIndex, n)
			return isField(n.X)
		case *ast.SelectorExpr: // as in rf.commitIndex.Store(n)
			return isField(n.X)
		}
		return false
	})
}

// lacksCommit detects a leader that never advances commitIndex. It recognizes the variable only by its name in the
// Raft paper, because a variable that never changes cannot be identified from its values.
func lacksCommit(r *FailedRun) *missingFeature {
	const field = "commitIndex"
	handler := r.handlerOfStalledAppends()
	isField := callgraph.Has(r.raft, func(s *ast.SelectorExpr) bool { return s.Sel.Name == field })
	if handler == nil || !isField || changesField(r.codeOutside(handler), field) {
		return nil
	}

	return &missingFeature{
		functions: r.requestBuilders(handler[0]),
		message: sentence.New("no-commit",
			"The leader doesn't advance commitIndex yet.", "领导者还不会推进 commitIndex。"),
		advice: i18n.New("after a successful AppendEntries, the leader updates the follower's matchIndex. It raises commitIndex "+
			"to the last entry of its own term that a majority has (Figure 2).",
			"AppendEntries 成功后，领导者更新该跟随者的 matchIndex，并把 commitIndex 提高到多数派已有的、本任期的最后一个条目（图 2）。"),
	}
}

func lacksApplier(r *FailedRun) *missingFeature {
	message := r.entry.appliedType()
	if message == "" || !r.awaitsCommand() || r.raft.Live().Mentions(message, "CommandValid") {
		return nil
	}
	return &missingFeature{
		functions: r.entry.constructor, uncalled: r.raft.Mentioning("CommandValid"),
		message: sentence.New("no-applier",
			"Raft sends nothing on applyCh yet.", "Raft 还没有向 applyCh 发送任何内容。"),
		advice: i18n.Sprintf("%s starts a goroutine that sends each committed entry on applyCh, in order, as a value of type %s. An "+
			"entry is committed when the leader knows that a majority has it, and followers learn that from leaderCommit.",
			"%s 启动一个 goroutine，把每个已提交的条目按顺序作为 %s 发送到 applyCh。领导者得知多数派已有某个条目时，它就被提交；跟随者通过 leaderCommit 得知这一点。",
			r.constructorName(), message),
	}
}

// needsPersister reports whether a server restarted with MIT's persister. The checks know no other storage, so they say
// nothing about a course with its own.
func (r *FailedRun) needsPersister() bool { return r.entry.hasPersister && r.Restarted }

func lacksPersist(r *FailedRun) *missingFeature {
	saving := []string{"Save", "SaveRaftState", "SaveStateAndSnapshot", "Encode"}
	if !r.needsPersister() || r.sawPart(timeline.Persistence) || r.raft.Live().Mentions(saving...) {
		return nil
	}

	missing := &missingFeature{
		functions: firstOf(r.raftMethod("persist"), r.entry.constructor),
		message: sentence.New("no-persist",
			"A server restarts, but Raft saves nothing yet.", "有服务器重启了，但 Raft 还没有保存任何内容。"),
		advice: i18n.Sprintf("persist saves the term, the vote and the log. Call it whenever one of them changes. %s reads them "+
			"back with readPersist.",
			"persist 保存任期、投票和日志。它们之中任何一个改变时都要调用它。%s 再用 readPersist 把它们读回来。", r.constructorName()),
	}
	if missing.functions.Mentions(saving...) {
		missing.message = sentence.New("no-persist-call",
			"A server restarts, but nothing calls persist yet.", "有服务器重启了，但还没有代码调用 persist。")
	}
	return missing
}

func lacksReadPersist(r *FailedRun) *missingFeature {
	if !r.needsPersister() || !r.sawPart(timeline.Persistence) {
		return nil
	}

	missing := &missingFeature{
		message: sentence.New("no-read-persist", "A server restarts, but Raft doesn't read its saved state back yet.",
			"有服务器重启了，但 Raft 还不会读回已保存的状态。"),
		advice: i18n.Sprintf("%s passes the result of ReadRaftState to readPersist. That decodes the term, the vote and the log, "+
			"in the order in which persist has encoded them.",
			"%s 把 ReadRaftState 的结果传给 readPersist。后者按 persist 编码的顺序解码任期、投票和日志。", r.constructorName()),
	}

	switch live := r.raft.Live(); {
	case !live.Mentions("ReadRaftState"):
		missing.functions = firstOf(live.Named("readPersist").Stubs(), r.entry.constructor)
	case !live.Mentions("Decode", "Unmarshal"):
		missing.functions = live.Named("readPersist").Stubs()
	}
	return missing
}

func lacksCompaction(r *FailedRun) *missingFeature {
	if !r.violates(check.LogSize) || r.sawPart(timeline.Compaction) {
		return nil
	}
	return &missingFeature{
		functions: r.raftMethod("Snapshot").Stubs(),
		message: sentence.New("no-log-compaction",
			"Raft's Snapshot is not written yet, so the log only grows.", "Raft 的 Snapshot 还没有写，所以日志只增不减。"),
		advice: i18n.New("Snapshot removes the entries up to its index from the log, and saves the snapshot together with the state.",
			"Snapshot 从日志里删掉截至该索引的条目，并把快照和状态一起保存。"),
	}
}

func lacksSnapshotTransfer(r *FailedRun) *missingFeature {
	if stubs := r.calledHandlers(r.raft).Named("InstallSnapshot").Stubs(); stubs != nil {
		return &missingFeature{
			functions: stubs,
			message: sentence.New("no-snapshot-handler",
				"The leader sends InstallSnapshot, but its handler is not written yet.",
				"领导者在发送 InstallSnapshot，但它的处理函数还没有写。"),
			advice: i18n.New("the InstallSnapshot handler replaces the entries that the snapshot covers, saves the snapshot, and "+
				"has it sent on applyCh (Figure 13).",
				"InstallSnapshot 处理函数用快照替换它所覆盖的条目，保存快照，并让它被发送到 applyCh（图 13）。"),
		}
	}

	// Without InstallSnapshot, the leader either gives up on the follower, or panics on an entry that it has
	// discarded.
	appends := r.calledHandlers(r.raft).Named("AppendEntries")
	if !r.Compacted || !r.LeftBehind || appends == nil {
		return nil
	}
	if !r.hasKind(check.Liveness) && !r.panicsOnDiscardedEntry(r.requestBuilders(appends[0])) {
		return nil
	}

	live := r.raft.Live()
	sendsMore := callgraph.Has(live, func(l *ast.BasicLit) bool {
		return raftRPC.MatchString(l.Value) && l.Value != `"Raft.RequestVote"` && l.Value != `"Raft.AppendEntries"`
	})
	// A program may have no handler for snapshots, and put them into AppendEntries.
	mayDeliverSnapshots := live.Mentions("SnapshotValid") || r.entry.adapted
	mayUseAppendEntries := appends.Reach().Mentions("InstallSnapshot") ||
		(r.raftMethod("InstallSnapshot") == nil && mayDeliverSnapshots)
	// Without any name of an RPC in the source, the program computes the names.
	if sendsMore || mayUseAppendEntries || !live.Matches(raftRPC) {
		return nil
	}

	return &missingFeature{
		functions: r.requestBuilders(appends[0]), explainsFault: true,
		message: sentence.New("no-snapshots-sent",
			"A follower has missed entries that the leader's snapshot covers, but the leader sends no snapshots yet.",
			"有跟随者缺少已被领导者快照覆盖的条目，但领导者还不会发送快照。"),
		advice: i18n.New("if a follower's nextIndex is no longer in the log, the leader sends InstallSnapshot instead of "+
			"AppendEntries. The follower saves the snapshot, and sends it on applyCh (Figure 13).",
			"如果跟随者的 nextIndex 已不在日志里，领导者就发送 InstallSnapshot，而不是 AppendEntries。跟随者保存快照，并把它发送到 applyCh（图 13）。"),
	}
}

// negativeIndex matches Go's panics for an index or a slice bound below zero.
var negativeIndex = regexp.MustCompile(`out of range \[:*-`)

// panicsOnDiscardedEntry reports whether a server panicked on an index before the start of its log, in a function that
// builds a request or calls such a builder. Sending a snapshot would not prevent any other panic, such as one from an
// index that lacks the snapshot's offset.
func (r *FailedRun) panicsOnDiscardedEntry(builders decls) bool {
	if !r.violates(check.NoPanic) || !negativeIndex.MatchString(r.Violation.Found.En) {
		return false
	}

	senders := slices.Clone(builders)
	for _, d := range builders {
		senders = append(senders, r.raft.Mentioning(d.Name)...)
	}
	return slices.ContainsFunc(senders, func(d *decl) bool {
		// In a stack, a function's name is followed by its arguments, or by the name of a function literal.
		return regexp.MustCompile(`\.` + regexp.QuoteMeta(d.Name) + `[(.]`).MatchString(r.Violation.Stack)
	})
}
