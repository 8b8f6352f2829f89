package activity

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Query asks for the paths of one node.
type Query struct {
	Node int
	Peer int // see Activity
	// From and To select the paths that run at some time between them.
	From, To sim.Time
	// Detailed adds assignments to local variables, and calls of the student's own functions. It also shows long strings.
	Detailed bool
	// Idle adds the last path of each goroutine that has been waiting since before From.
	Idle bool

	Servers int // the nodes from this one on are clients
	Decode  func(message []byte) []payload.Value
}

// A reader answers a Query.
type reader struct {
	*exectrace.Trace
	Query
	weights   map[*exectrace.Statement]weight
	constants constants
	boots     []int // the positions at which the node starts
	decoded   map[string]payload.Value
}

// A group has the turns that take the same path.
type group struct {
	count int
	last  *turn
	at    int // the first statement that last shows; it may have waited for a lock before

	senders, receivers []int // of the messages that the counted turns handle and send
}

// add counts a turn.
func (g *group) add(u *turn) {
	g.count++
	if u.after != nil {
		g.senders = append(g.senders, u.after.Peer)
	} else if u.request != nil {
		g.senders = append(g.senders, u.request.Node)
	}
	if u.sends != nil {
		g.receivers = append(g.receivers, u.sends.Peer)
	}
}

// varyingPeers returns the senders if there are several, and likewise the receivers.
func (g *group) varyingPeers() (peers []int) {
	for _, nodes := range [][]int{g.senders, g.receivers} {
		if len(nodes) > 0 && slices.Min(nodes) != slices.Max(nodes) {
			peers = append(peers, nodes...)
		}
	}
	slices.Sort(peers)
	return slices.Compact(peers)
}

// Paths returns the paths that exchange messages with the query's Peer, and all others. In both lists, the most
// frequent path comes first.
func Paths(t *exectrace.Trace, q Query) (withPeer, others []Path) {
	r := &reader{
		Trace: t, Query: q, weights: weigh(t.Code), constants: findConstants(t.Code), boots: bootsOf(t, q.Node),
		decoded: map[string]payload.Value{},
	}
	for _, g := range r.groups() {
		if g.last.involves(q.Peer) {
			withPeer = append(withPeer, r.path(g))
		} else {
			others = append(others, r.path(g))
		}
	}
	return withPeer, others
}

func (r *reader) groups() (groups []*group) {
	from := r.Since(r.From)
	to := r.Since(r.To + 1)
	byKey := map[string]*group{}
	for _, u := range turnsOf(r.Trace, r.Node) {
		earlier := u.positions[len(u.positions)-1] < from
		if u.positions[0] >= to || (earlier && !(r.Idle && r.stillWaits(u))) {
			continue
		}
		shown := r.shown(u, major)
		if shown == nil && u.sends == nil && u.after == nil {
			continue
		}

		key := r.key(u, shown)
		if byKey[key] == nil {
			byKey[key] = new(group)
			groups = append(groups, byKey[key])
		}
		if !earlier {
			byKey[key].add(u)
		}
		byKey[key].last = u
		byKey[key].at = u.positions[0]
		if shown != nil {
			byKey[key].at = shown[0]
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Or(cmp.Compare(b.count, a.count), cmp.Compare(a.at, b.at)) })
	return groups
}

// stillWaits reports whether a turn is the last one of a goroutine that exists at the end of the tape.
func (r *reader) stillWaits(u *turn) bool {
	last := r.Statement(u.positions[len(u.positions)-1])
	blocks := mayWait(r.Code, last) || last.Call("Lock", "RLock") != nil
	return u.latest && blocks && !r.Exited[u.goroutine] && u.positions[0] > r.lastBoot(len(r.Marks))
}

// shown returns the positions of a turn's statements that have some weight. A loop shows each statement once.
func (r *reader) shown(u *turn, least weight) (positions []int) {
	seen := map[*exectrace.Statement]bool{}
	for i, at := range u.positions {
		s := r.Statement(at)
		// A goroutine begins in its go statement, and resumes in the statement in which it has waited.
		repeated := i == 0 && len(u.positions) > 1 && !s.Tests && (s == u.waitedAt || (u.first && is[*ast.GoStmt](s)))
		if !repeated && !seen[s] && r.weights[s] >= least {
			seen[s] = true
			positions = append(positions, at)
		}
	}
	return positions
}

// key returns a text that is equal for the turns of one path.
func (r *reader) key(u *turn, shown []int) string {
	var b strings.Builder
	for _, at := range shown {
		fmt.Fprint(&b, r.Statement(at).Node.Pos(), " ")
	}
	fmt.Fprintln(&b, u.involves(r.Peer), r.outcome(u.after), r.outcome(u.reply), r.outcome(u.sends))
	return b.String()
}

// outcome returns the method of a message, and for a reply its flags and its error. A caller often tests the same
// conditions for a success and for a refusal, and those must not count as one path.
func (r *reader) outcome(message *sim.Record) string {
	if message == nil {
		return "-"
	}
	text := message.Name
	if isReply(message) {
		for _, f := range r.decode(message).Fields {
			if f.Value.Kind == "bool" || f.Name == "Err" {
				text += " " + f.Value.Text
			}
		}
	}
	return text
}

func (r *reader) path(g *group) Path {
	u, least := g.last, major
	if r.Detailed {
		least = minor
	}
	p := Path{Count: g.count, Time: r.Time(g.at), Title: r.title(u), Lines: []SourceLine{}}
	for _, at := range r.shown(u, least) {
		line := sourceLine(r.Code, r.Statement(at).Node.Pos())
		line.Values = shorten(r.values(u, at))
		p.Lines = append(p.Lines, line)
		for _, s := range r.mergedWrites(u, at) {
			p.Lines = append(p.Lines, sourceLine(r.Code, s.Node.Pos()))
		}
	}

	// The messages name only the last peer, which must not seem to account for the whole count.
	var names []string
	for _, peer := range g.varyingPeers() {
		names = append(names, check.ShortName(peer, r.Query.Servers))
	}
	if names != nil {
		p.Title = i18n.Sprintf("%v; counts %s together", "%v；次数为 %s 的合计", p.Title, strings.Join(names, ", "))
	}

	switch m := u.sends; {
	case m == nil:
	case isReply(m):
		p.Sends = i18n.Sprintf("replies%s", "回复%s", r.fields(m))
	default:
		p.Sends = i18n.Sprintf("sends %s to %v%s", "向%[2]v 发送 %[1]s%[3]s", method(m), r.name(m.Peer), r.fields(m))
	}
	return p
}

// mergedWrites returns the writes that directly follow the one at a position, and that the tape lacks. The compiler
// merges neighboring stores, as in reply.Value = ""; reply.Err = ErrNoKey, and keeps only the line of the first.
func (r *reader) mergedWrites(u *turn, at int) (writes []*exectrace.Statement) {
	// A write can panic, so only a later statement or message proves that the following writes ran.
	goesOn := u.sends != nil || slices.ContainsFunc(u.positions, func(later int) bool { return later > at && !r.Marks[later].InBlock })
	if !goesOn || !isPlainWrite(r.Statement(at)) {
		return nil
	}

	for s := r.Statement(at).Next(); s != nil && isPlainWrite(s); s = s.Next() {
		if slices.ContainsFunc(u.positions, func(other int) bool { return r.Statement(other) == s }) {
			break
		}
		writes = append(writes, s)
	}
	return writes
}

// function returns the first function in a turn that the turn doesn't call. The statements of an inlined helper can
// come before those of its caller.
func (r *reader) function(u *turn) string {
	called := map[string]bool{}
	for _, at := range u.positions {
		if s := r.Statement(at); !is[*ast.GoStmt](s) {
			for _, c := range s.Calls {
				called[exectrace.Callee(c)] = true
			}
		}
	}
	for _, at := range u.positions {
		if s := r.Statement(at); !called[s.Function.Name.Name] && !isRoutine(s) && !is[*ast.GoStmt](s) {
			return s.Function.Name.Name
		}
	}
	return r.Statement(u.positions[len(u.positions)-1]).Function.Name.Name
}

func (r *reader) title(u *turn) i18n.Text {
	function := shorten(r.function(u))
	switch {
	case u.reply != nil:
		return i18n.Sprintf("%s, after %v's reply to %s%s", "%s，收到%v 对 %s 的回复之后%s",
			function, r.name(u.after.Peer), method(u.after), r.fields(u.reply))
	case u.after != nil:
		return i18n.Sprintf("%s, after a call of %s to %v has failed", "%s，对%[3]v 的 %[2]s 调用失败之后",
			function, method(u.after), r.name(u.after.Peer))
	case u.request != nil && u.resumed:
		return i18n.Sprintf("%s from %v, continued", "%[2]v 的 %[1]s（续）", method(u.request), r.name(u.request.Node))
	case u.request != nil:
		return i18n.Sprintf("%s from %v%s", "%[2]v 的 %[1]s%[3]s", method(u.request), r.name(u.request.Node), r.fields(u.request))
	}
	return i18n.Verbatim(function)
}

func (r *reader) name(node int) i18n.Text { return check.NodeName(node, r.Query.Servers) }

// method returns "AppendEntries" for a message of Raft.AppendEntries.
func method(message *sim.Record) string {
	return shorten(message.Name[strings.LastIndexByte(message.Name, '.')+1:])
}

// decode returns the content of a message. It has no fields if it is unreadable.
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
		f.Value.Text = r.constants.name(f.Name, f.Value.Text)
	}
	r.decoded[string(message.Data)] = v
	return v
}

// fields returns a space and the fields of a message in parentheses, or "".
func (r *reader) fields(message *sim.Record) string {
	v := r.decode(message)
	if len(v.Fields) == 0 {
		return ""
	}
	if r.Detailed {
		return " (" + v.WithLongStrings() + ")"
	}
	return " (" + v.AllFields() + ")"
}
