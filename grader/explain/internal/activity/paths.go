package activity

// This file summarizes what a server or client was doing. Its execution trace, the list of executed statements, is
// already cut into segments. A segment is the work of one goroutine between two blocking operations. Here, segments
// with the same important statements and the same kinds of messages are grouped, and each group becomes one Path.
//
// A "position" is an index into the execution trace.

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Query asks which code paths one server or client executed during a period of a run.
type Query struct {
	Node int
	Peer int // paths that exchange messages with this node are returned separately; -1 for none
	// From and To delimit the period of interest. A path counts even if only a part of it ran within the period.
	From, To sim.Time
	// Detailed makes paths show long strings in messages, and what passes between a service and its Raft.
	Detailed bool
	// Idle makes the result include goroutines that have been blocked since before the period, each with the last path
	// that it took.
	Idle bool

	// AboutSaving makes Quote treat the calls that save the state as the most relevant lines, next to the spots.
	AboutSaving bool
	// AboutLocks makes Quote include the calls of Lock and Unlock, which it otherwise leaves out.
	AboutLocks bool
	// InService tells Flood that the trace has the code of a service and its clients, but not that of Raft.
	InService bool
	// OnQuote, if not nil, receives the first line of each statement that Quote returns, and its trace position.
	OnQuote func(l grader.SourceLine, at int)

	Servers int // number of servers; node IDs from Servers up are clients
	Decode  func(message []byte) []payload.Value
}

// A reader answers a Query.
type reader struct {
	*exectrace.Trace
	Query
	importance    map[*exectrace.Statement]importance
	returnsResult map[*exectrace.Statement]bool
	cases         exectrace.Cases
	constants     Constants
	boots         []int                    // the indexes in the execution trace at which the node starts or restarts
	decoded       map[string]payload.Value // cache of decoded messages, by their bytes

	// These return the names of the functions that save the state, that can block, and that send an RPC.
	savers, waiters, senders func() map[string]bool
}

func newReader(t *exectrace.Trace, q Query) *reader {
	reaching := func(target func(*exectrace.Statement) bool) func() map[string]bool {
		return sync.OnceValue(func() map[string]bool { return t.FunctionsReaching(target) })
	}
	return &reader{
		Trace: t, Query: q, importance: rateStatements(t.Code), constants: FindConstants(t.Code),
		returnsResult: findResults(t.Code), cases: t.FindCases(), decoded: map[string]payload.Value{},
		savers: reaching(saves), senders: reaching(sendsRPC),
		waiters: reaching(func(s *exectrace.Statement) bool { return mayWait(t.Code, s) }),
	}
}

// forNode returns a copy of r that reads the statements and values of the given node.
func (r reader) forNode(node int) *reader {
	r.Node = node
	r.boots = bootsOf(r.Trace, node)
	return &r
}

// A group summarizes the repeated executions of one code path. Each execution is a `segment`.
type group struct {
	count int
	last  *segment
	// `at` is the index in the execution trace of the first statement of `last` that the report shows. The goroutine
	// may have begun earlier, and then waited for a lock.
	at int

	// The nodes from which these executions received messages, and the nodes to which they sent messages.
	senders, receivers []int
}

// add counts one more execution of the code path, and records the nodes with which it exchanged messages.
func (g *group) add(seg *segment) {
	g.count++
	if seg.returnedCall != nil {
		g.senders = append(g.senders, seg.returnedCall.Peer)
	} else if seg.request != nil {
		g.senders = append(g.senders, seg.request.Node)
	}
	if seg.sentMessage != nil {
		g.receivers = append(g.receivers, seg.sentMessage.Peer)
	}
}

// varyingPeers returns the sorted IDs of the peers that differ between executions of the code path. For example, it
// returns [1 2] if the path sent to server 1 and to server 2, but nil if it always sent to server 1.
func (g *group) varyingPeers() (peers []int) {
	for _, nodes := range [][]int{g.senders, g.receivers} {
		if len(nodes) > 0 && slices.Min(nodes) != slices.Max(nodes) {
			peers = append(peers, nodes...)
		}
	}
	slices.Sort(peers)
	return slices.Compact(peers)
}

// Paths returns the code paths that q.Node executed, in two lists: those that exchange messages with q.Peer, and all
// others. In both lists, the most frequent path comes first.
func Paths(t *exectrace.Trace, q Query) (withPeer, others []grader.Path) {
	r := newReader(t, q).forNode(q.Node)
	for _, g := range r.groupSegments() {
		if g.last.involves(q.Peer) {
			withPeer = append(withPeer, r.buildPath(g))
		} else {
			others = append(others, r.buildPath(g))
		}
	}
	return withPeer, others
}

// groupSegments cuts the node's execution into segments at each blocking operation, and groups the segments that ran
// the same code. It skips segments that don't match the Query. The largest group comes first.
func (r *reader) groupSegments() (groups []*group) {
	from := r.Since(r.From)
	to := r.Since(r.To + 1)
	byKey := map[string]*group{}
	for _, seg := range splitIntoSegments(r.Trace, r.Node) {
		earlier := seg.positions[len(seg.positions)-1] < from
		// An earlier segment matters only as the last path of a goroutine that has been idle ever since.
		isOutdated := earlier && !(r.Idle && r.stillWaits(seg))
		if seg.isObserver || seg.positions[0] >= to || isOutdated {
			continue
		}
		shown := r.shownRows(seg, major)
		if shown == nil && seg.sentMessage == nil && seg.returnedCall == nil {
			continue
		}

		key := r.pathKey(seg, shown)
		if byKey[key] == nil {
			byKey[key] = new(group)
			groups = append(groups, byKey[key])
		}
		if !earlier {
			byKey[key].add(seg)
		}
		byKey[key].last = seg
		byKey[key].at = seg.positions[0]
		if shown != nil {
			byKey[key].at = shown[0].at
		}
	}

	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.at, b.at))
	})
	return groups
}

// stillWaits reports whether a goroutine blocked in the last statement of seg, and stayed blocked until the trace
// ended.
func (r *reader) stillWaits(seg *segment) bool {
	last := r.Statement(seg.positions[len(seg.positions)-1])
	blocks := mayWait(r.Code, last) || last.Call("Lock", "RLock") != nil
	return seg.isLast && blocks && r.isAlive(seg)
}

// isAlive reports whether the goroutine of seg still exists when the trace ends. A restart ends all older goroutines.
func (r *reader) isAlive(seg *segment) bool {
	return !r.Exited[seg.goroutine] && seg.positions[0] > r.lastBoot(len(r.Marks))
}

// pathKey returns a key for grouping. Two segments get the same key if the report would show the same statements for
// them, and their messages have the same methods and outcomes.
func (r *reader) pathKey(seg *segment, shown []row) string {
	var b strings.Builder
	for _, row := range shown {
		fmt.Fprint(&b, row.statement.Node.Pos(), " ")
	}
	fmt.Fprintln(&b, seg.involves(r.Peer),
		r.outcomeKey(seg.returnedCall), r.outcomeKey(seg.reply), r.outcomeKey(seg.sentMessage))
	return b.String()
}

// outcomeKey summarizes a message for pathKey: the RPC method and, for a reply, the values of the bool fields and of
// Err. These values keep successes and rejections in separate paths, even if the student's code runs the same
// statements after both.
func (r *reader) outcomeKey(message *sim.Record) string {
	if message == nil {
		return "-"
	}
	text := message.Name
	if exectrace.IsReply(message) {
		for _, f := range r.decode(message).Fields {
			if f.Value.Kind == "bool" || f.Name == "Err" {
				text += " " + f.Value.Text
			}
		}
	}
	return text
}

func (r *reader) buildPath(g *group) grader.Path {
	seg := g.last
	p := grader.Path{Count: g.count, Time: r.Time(g.at), Title: r.title(seg), Lines: []grader.SourceLine{}, Sends: r.describeSend(seg)}
	rows := r.shownRows(seg, minor)
	exchanges := r.formatExchanges(seg, rows)
	for _, row := range inSourceOrder(r, rows, func(x row) row { return x }) {
		line := sourceLine(r.Code, row.statement, row.statement.Node.Pos())
		line.Values = shorten(r.formatValues(seg, row.reads))
		line.IsDetail = r.importanceAt(row.statement, row.at) < major || row.statement.IsGiven
		if text := exchanges[row.at]; text != "" {
			line.Values, line.IsDetail = shorten(strings.TrimSpace(text+" "+line.Values)), false
		}
		addLine(&p, line)
		for _, s := range r.mergedWrites(seg, row) {
			merged := sourceLine(r.Code, s, s.Node.Pos())
			merged.IsDetail = line.IsDetail
			addLine(&p, merged)
		}
	}

	// The report shows only the messages of the path's last execution. If other executions talked to other peers, list
	// all peers in the title.
	var names []string
	for _, peer := range g.varyingPeers() {
		names = append(names, check.ShortName(peer, r.Query.Servers))
	}
	if names != nil {
		p.Title = i18n.Sprintf("%v; total for %s", "%v；次数为 %s 的合计", p.Title, strings.Join(names, ", "))
	}
	return p
}

func (r *reader) describeSend(seg *segment) i18n.Text {
	m := seg.sentMessage
	switch {
	case m == nil:
		return i18n.Text{}
	case exectrace.IsReply(m):
		return i18n.Sprintf("replies%s", "回复%s", r.formatFields(m))
	}
	return i18n.Sprintf("sends %s to %v%s", "向%[2]v 发送 %[1]s%[3]s", methodName(m), r.nodeName(m.Peer), r.formatFields(m))
}

// mergedWrites returns the assignments that ran right after a row's statement, but are missing from the execution trace.
// They are missing because the compiler merges neighboring stores, as in `reply.Value = ""; reply.Err = ErrNoKey`, and
// keeps only the line number of the first.
func (r *reader) mergedWrites(seg *segment, after row) (writes []*exectrace.Statement) {
	// The first assignment could have panicked. The following assignments certainly ran only if the goroutine went on
	// to another basic block or sent a message.
	goesOn := seg.sentMessage != nil ||
		slices.ContainsFunc(seg.positions, func(later int) bool { return later > after.at && !r.Marks[later].InBlock })
	if !goesOn || seg.isCutShort || !isPlainWrite(after.statement) {
		return nil
	}

	for s := after.statement.Next(); s != nil && isPlainWrite(s); s = s.Next() {
		if slices.ContainsFunc(seg.positions, func(other int) bool { return r.Statement(other) == s }) {
			break
		}
		writes = append(writes, s)
	}
	return writes
}

// functionName returns the name of the outermost function that ran in seg, which is the first one that no statement in
// seg calls. It need not contain seg's first statement, because the trace can list an inlined helper before its
// caller.
func (r *reader) functionName(seg *segment) string {
	called := map[string]bool{}
	for _, at := range seg.positions {
		if s := r.Statement(at); !is[*ast.GoStmt](s) {
			for _, c := range s.Calls {
				called[exectrace.Callee(c)] = true
			}
		}
	}

	for _, at := range seg.positions {
		s := r.Statement(at)
		// A client's first operation runs right after MakeClerk or MakeLock, in the same goroutine.
		makesClient := r.Node >= r.Query.Servers && s.Function.Recv == nil && strings.HasPrefix(s.Function.Name.Name, "Make")
		isOutermost := !called[s.Function.Name.Name] && !makesClient
		if isOutermost && !IsBoilerplate(s) && !is[*ast.GoStmt](s) {
			return s.Function.Name.Name
		}
	}
	return r.Statement(seg.positions[len(seg.positions)-1]).Function.Name.Name
}

func (r *reader) title(seg *segment) i18n.Text {
	function := shorten(r.functionName(seg))
	switch {
	case seg.reply != nil:
		return i18n.Sprintf("%s, after %v's reply to %s%s", "%s，收到%v 对 %s 的回复之后%s",
			function, r.nodeName(seg.returnedCall.Peer), methodName(seg.returnedCall), r.formatFields(seg.reply))
	case seg.returnedCall != nil:
		return i18n.Sprintf("%s, after a call of %s to %v has failed", "%s，对%[3]v 的 %[2]s 调用失败之后",
			function, methodName(seg.returnedCall), r.nodeName(seg.returnedCall.Peer))
	case seg.request != nil && seg.resumed:
		return i18n.Sprintf("%s from %v, continued", "%[2]v 的 %[1]s（续）",
			methodName(seg.request), r.nodeName(seg.request.Node))
	case seg.request != nil:
		return i18n.Sprintf("%s from %v%s", "%[2]v 的 %[1]s%[3]s",
			methodName(seg.request), r.nodeName(seg.request.Node), r.formatFields(seg.request))
	}
	return i18n.Verbatim(function)
}

func (r *reader) nodeName(node int) i18n.Text { return check.NodeName(node, r.Query.Servers) }

// methodName returns "AppendEntries" for a message of Raft.AppendEntries.
func methodName(message *sim.Record) string {
	return shorten(message.Name[strings.LastIndexByte(message.Name, '.')+1:])
}

// decode decodes a message, and replaces numbers by the names of their constants. The result has no fields if the
// message is unreadable.
func (r *reader) decode(message *sim.Record) payload.Value {
	v, known := r.decoded[string(message.Data)]
	if known {
		return v
	}

	if values := r.Decode(message.Data); len(values) == 1 {
		v = values[0]
	}
	for i := range v.Fields {
		f := &v.Fields[i]
		f.Value.Text = r.constants.NameOf(f.Name, f.Value.Text)
	}
	r.decoded[string(message.Data)] = v
	return v
}

// formatFields returns a text such as " (Term:2 Success:true)", or "" for a message without fields.
func (r *reader) formatFields(message *sim.Record) string {
	v := r.decode(message)
	if len(v.Fields) == 0 {
		return ""
	}
	if r.Detailed {
		return " (" + v.WithLongStrings() + ")"
	}
	return " (" + v.AllFields() + ")"
}

// RankedPaths returns the code paths that the goroutines of q.Node took, the most useful first:
//
//  1. for each source line that the diagnosis c blames, one path through that line (c may be nil)
//  2. the paths that involve q.Peer
//  3. all other paths
func RankedPaths(trace *exectrace.Trace, q Query, c *grader.Cause) (paths []grader.Path) {
	rest := slices.Concat(Paths(trace, q))
	for _, l := range cmp.Or(c, new(grader.Cause)).Lines {
		shows := func(p grader.Path) bool { return p.Shows(l.Place()) }
		if i := slices.IndexFunc(rest, shows); i >= 0 && l.Server == q.Node && !slices.ContainsFunc(paths, shows) {
			paths = append(paths, rest[i])
			rest = slices.Delete(rest, i, i+1)
		}
	}

	return append(paths, rest...)
}
