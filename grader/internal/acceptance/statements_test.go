package acceptance

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/payload"
	"github.com/raftlab/raftlab/grader/sim"
)

// checkStatements repeats a failing run and reads its trace without the code that explains failures.
// It returns each sentence of the explanation that doesn't follow from the trace, and each that no
// rule below covers.
func checkStatements(t *testing.T, p *grader.Program, failed *grader.TestResult) (wrong []string) {
	t.Helper()
	f := failed.Failure
	out, err := p.Run(t.Context(), grader.Run{Part: failed.Part, Test: failed.Name, Seed: f.Seed})
	if err != nil {
		t.Fatal(err)
	}
	file, err := out.Trace.Encode()
	if err != nil {
		t.Fatal(err)
	}
	trace, err := sim.DecodeTrace(file)
	if err != nil {
		t.Fatal(err)
	}
	types, _, err := payload.ParseModule(trace.Header.Types)
	if err != nil {
		t.Fatal(err)
	}
	// After a stall, the run goes on for a moment, to find out which goroutines are stuck.
	end := slices.IndexFunc(trace.Records, func(r sim.Record) bool { return r.Kind == sim.RecViolation || r.T > f.Time })
	w := &witness{servers: trace.Header.Servers, records: trace.Records[:end], types: types, sends: map[uint64]int{}, end: f.Time}
	for i, r := range w.records {
		if r.Kind == sim.RecSend {
			w.sends[r.ID] = i
		}
	}

	judge := func(at sim.Time, text string) {
		w.at = at
		for _, s := range statements {
			m := s.text.FindStringSubmatch(text)
			if m == nil {
				continue
			}
			w.words = m[1:]
			if !s.holds(w) {
				wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm %q at %d", text, at))
			}
			return
		}
		wrong = append(wrong, fmt.Sprintf("no rule checks %q", text))
	}
	for _, s := range f.Steps {
		m := stepRemarks.FindStringSubmatch(s.What.En)
		judge(s.Time, m[2])
		if !w.confirms(s.Record, m[1], m[3] != "", m[4]) {
			wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm the remarks in %q", s.What.En))
		}
	}
	switch {
	case f.Unfinished: // the sentence is about the code: see checkUnwritten
	case f.Cause != nil && slices.ContainsFunc(evidentSentences, func(s causeSentence) bool { return s.rule == f.Cause.Rule }):
		checkCauses(t, p, failed, f.Cause)
	case !f.Conclusion.IsZero():
		judge(f.Time, f.Conclusion.En)
	}
	for _, e := range f.Evidence {
		judge(f.Time, e.En)
	}
	if strings.Contains(f.Message.En, "could talk to only") {
		judge(f.Time, f.Message.En)
	}
	return wrong
}

// stepRemarks splits a step into a key that moves, the sentence, a loss, and the number of repeats.
var stepRemarks = regexp.MustCompile(`(?s)^(?:the key "(.*?)" leaves or enters a group: )?(.*?)(, which gets lost)?(?:; similar calls: (?:at least )?(\d+) more)?$`)

// confirms checks the remarks about the message in a record.
func (w *witness) confirms(record int, key string, lost bool, repeats string) bool {
	m := w.sent(w.records[record].ID)
	alike := 0
	for _, r := range w.records {
		if r.Kind == sim.RecReceive && r.ID == m.ID && lost {
			return false
		}
		if r.Kind == sim.RecSend && r.ID != m.ID && r.Name == m.Name && r.Term == m.Term {
			alike++
		}
	}
	n, _ := strconv.Atoi(repeats)
	return n <= alike && strings.Contains(string(m.Data), key)
}

// witness answers questions about a trace.
type witness struct {
	servers int
	records []sim.Record // before the violation
	types   *payload.Types
	sends   map[uint64]int // positions of messages
	end     sim.Time       // of the violation
	at      sim.Time       // of the statement
	words   []string       // what the statement's pattern has found
}

// number returns the word at a position as a number. "server 2" is 2, and "client 0" the node after
// the servers.
func (w *witness) number(i int) int {
	word := w.words[i]
	if n, ok := strings.CutPrefix(word, "client "); ok {
		k, _ := strconv.Atoi(n)
		return w.servers + k
	}
	k, err := strconv.Atoi(strings.TrimPrefix(word, "server "))
	if err != nil {
		panic(err)
	}
	return k
}

// any reports whether a record has this kind and node, and fits.
func (w *witness) any(kind sim.RecordKind, node int, fits func(r *sim.Record) bool) bool {
	return w.count(kind, node, fits) > 0
}

func (w *witness) count(kind sim.RecordKind, node int, fits func(r *sim.Record) bool) (n int) {
	for i := range w.records {
		if r := &w.records[i]; r.Kind == kind && r.Node == node && fits(r) {
			n++
		}
	}
	return n
}

func (w *witness) now(r *sim.Record) bool { return r.T == w.at }

// sent returns a message, or an empty one.
func (w *witness) sent(id uint64) *sim.Record {
	if i, ok := w.sends[id]; ok {
		return &w.records[i]
	}
	return &sim.Record{Node: -1, Peer: -1}
}

func (w *witness) field(r *sim.Record, name string) payload.Value {
	values, _ := w.types.Values(r.Data)
	for _, v := range values {
		for _, f := range v.Fields {
			if strings.EqualFold(f.Name, name) {
				return f.Value
			}
		}
	}
	return payload.Value{}
}

func (w *witness) is(r *sim.Record, field string, value any) bool {
	return w.field(r, field).Text == fmt.Sprint(value)
}

func isCall(r *sim.Record, method string) bool {
	return r.Kind == sim.RecSend && sim.MsgKind(r.Term) == sim.MsgCall && strings.Contains(r.Name, method)
}

func isReply(r *sim.Record, method string) bool {
	return r.Kind == sim.RecSend && sim.MsgKind(r.Term) == sim.MsgReply && strings.Contains(r.Name, method)
}

// leads reports whether a record shows that its server leads a term.
func leads(r *sim.Record, term int) bool {
	return (r.Kind == sim.RecObserve && r.Status.Role == sim.Leader && r.Status.Term == uint64(term)) ||
		(r.Kind == sim.RecRespond && r.Flag && r.Term == uint64(term))
}

// vote reports whether a reply grants a vote in a term.
func (w *witness) vote(r *sim.Record, term int) bool {
	return isReply(r, "RequestVote") && (w.is(r, "VoteGranted", true) || w.is(r, "Granted", true)) && w.is(w.sent(r.Call), "Term", term)
}

func (w *witness) applied(server, index int) bool {
	return w.any(sim.RecApply, server, func(r *sim.Record) bool { return int(r.Index) == index }) ||
		w.any(sim.RecApplySnapshot, server, func(r *sim.Record) bool { return int(r.Index) >= index })
}

// cut reports whether messages between two nodes are lost in one direction.
func (w *witness) cut(from, to int) (cut bool) {
	for _, r := range w.records {
		if (r.Kind == sim.RecCut || r.Kind == sim.RecHeal) && (r.Node == from || r.Node == -1) && (r.Peer == to || r.Peer == -1) {
			cut = r.Kind == sim.RecCut
		}
	}
	return cut
}

func (w *witness) period(i int) sim.Time {
	n, unit, _ := strings.Cut(w.words[i], " ")
	d, _ := strconv.Atoi(n)
	return sim.Time(d) * map[string]sim.Time{"s": sim.Second, "ms": sim.Millisecond}[unit]
}

// message reports whether a record is a message with the method of word i and, in parentheses, the
// beginning of its fields.
func (w *witness) message(r *sim.Record, method int) bool {
	if r.Name != w.words[method] {
		return false
	}
	values, _ := w.types.Values(r.Data)
	return w.words[method+1] == "" || (len(values) == 1 && w.words[method+1] == " ("+values[0].Uncut(120)+")")
}

type statement struct {
	text  *regexp.Regexp
	holds func(w *witness) bool
}

// say compiles a pattern in which N stands for a node, # for a number, D for a duration and M for a
// method, with the fields of the message.
func say(pattern string, holds func(w *witness) bool) statement {
	p := regexp.QuoteMeta(pattern)
	for _, word := range [][2]string{
		{`\bN\b`, `((?:server|client) \d+)`}, {`#`, `(\d+)`}, {`\bD\b`, `(\d+ m?s)`},
		{`\bMETHOD\b`, `([\w.]+)`}, {`\bM\b`, `([\w.]+)( \(.*\))?`}, {`\bANY\b`, `(.*)`},
	} {
		p = regexp.MustCompile(word[0]).ReplaceAllLiteralString(p, word[1])
	}
	return statement{regexp.MustCompile("^" + p + "$"), holds}
}

// exists returns a rule: there is a record of this kind at the statement's time.
func exists(kind sim.RecordKind, fits func(w *witness, r *sim.Record) bool) func(w *witness) bool {
	return func(w *witness) bool {
		return w.any(kind, w.number(0), func(r *sim.Record) bool { return w.now(r) && fits(w, r) })
	}
}

func always(*witness, *sim.Record) bool { return true }

var statements = []statement{
	// Steps.
	say("N crashes", exists(sim.RecCrash, always)),
	say("N restarts", exists(sim.RecBoot, func(_ *witness, r *sim.Record) bool { return r.ID > 1 })),
	say("N replies to N's M", exists(sim.RecSend, func(w *witness, r *sim.Record) bool {
		return isReply(r, "") && r.Peer == w.number(1) && w.message(r, 2)
	})),
	say("N sends N its M", exists(sim.RecSend, func(w *witness, r *sim.Record) bool {
		return isCall(r, "") && r.Peer == w.number(1) && w.message(r, 2)
	})),
	say("N gets N's reply to its M, a request that is # ms old", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		m := w.sent(r.ID)
		return isReply(m, "") && m.Node == w.number(1) && w.message(m, 2) && (r.T-w.sent(m.Call).T)/sim.Millisecond == sim.Time(w.number(4))
	})),
	say("N gets N's reply to its M", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		m := w.sent(r.ID)
		return isReply(m, "") && m.Node == w.number(1) && w.message(m, 2)
	})),
	say("N gets N's vote for term #", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		return w.sent(r.ID).Node == w.number(1) && w.vote(w.sent(r.ID), w.number(2))
	})),
	say("N gets N's M, sent # ms earlier", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		m := w.sent(r.ID)
		return isCall(m, "") && m.Node == w.number(1) && w.message(m, 2) && (r.T-m.T)/sim.Millisecond == sim.Time(w.number(4))
	})),
	say("N gets N's M", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		m := w.sent(r.ID)
		return isCall(m, "") && m.Node == w.number(1) && w.message(m, 2)
	})),
	say("N applies the snapshot up to index #", exists(sim.RecApplySnapshot, func(w *witness, r *sim.Record) bool {
		return r.Index == uint64(w.number(1))
	})),
	say("N applies ANY at index #", exists(sim.RecApply, func(w *witness, r *sim.Record) bool { return r.Index == uint64(w.number(2)) })),
	say("N, leader of term #, gives index # to ANY", exists(sim.RecRespond, func(w *witness, r *sim.Record) bool {
		return leads(r, w.number(1)) && r.Index == uint64(w.number(2))
	})),
	say("N is in term #", exists(sim.RecObserve, func(w *witness, r *sim.Record) bool { return r.Status.Term == uint64(w.number(1)) })),
	say("N asks for votes in term #", exists(sim.RecSend, func(w *witness, r *sim.Record) bool {
		return isCall(r, "RequestVote") && w.is(r, "Term", w.number(1))
	})),
	say("N votes for N in term #", exists(sim.RecSend, func(w *witness, r *sim.Record) bool {
		return r.Peer == w.number(1) && w.vote(r, w.number(2))
	})),
	say("N becomes leader of term #", func(w *witness) bool {
		first := slices.IndexFunc(w.records, func(r sim.Record) bool { return r.Node == w.number(0) && leads(&r, w.number(1)) })
		return first >= 0 && w.records[first].T == w.at
	}),
	say("N gets N's METHOD, and never replies", exists(sim.RecReceive, func(w *witness, r *sim.Record) bool {
		answers := func(reply *sim.Record) bool { return isReply(reply, "") && reply.Call == r.ID }
		return isCall(w.sent(r.ID), w.words[2]) && r.Peer == w.number(1) && !w.any(sim.RecSend, r.Node, answers)
	})),
	say("N calls ANY", func(w *witness) bool {
		return w.any(sim.RecInvoke, -1, func(r *sim.Record) bool { return w.now(r) && r.Peer == w.number(0) })
	}),
	say("no RPC was sent", func(w *witness) bool {
		return !slices.ContainsFunc(w.records, func(r sim.Record) bool { return isCall(&r, "") })
	}),
	say("no RPC was sent after #.# s", func(w *witness) bool {
		since := sim.Time(1000*w.number(0)+w.number(1)+1) * sim.Millisecond
		return !slices.ContainsFunc(w.records, func(r sim.Record) bool { return isCall(&r, "") && r.T > since })
	}),
	say("in the last D N made # calls of METHOD to N, with # bytes", func(w *witness) bool {
		bytes := 0
		n := w.count(sim.RecSend, w.number(1), func(r *sim.Record) bool {
			ok := isCall(r, w.words[3]) && r.Peer == w.number(4) && r.T > w.end-w.period(0)-sim.Millisecond
			if ok {
				bytes += len(r.Data)
			}
			return ok
		})
		return n >= w.number(2) && bytes >= w.number(5)
	}),

	// Elections.
	say("Server # votes twice in term #: for N and for N.", func(w *witness) bool {
		return w.number(2) != w.number(3) && w.voted(w.number(0), w.number(2), w.number(1)) && w.voted(w.number(0), w.number(3), w.number(1))
	}),
	say("Server # votes for N in term #, but it has not saved this vote.", votes),
	say("Server # has voted for N in term #, but now it saves that term without the vote.", votes),
	say("N became leader, although it could talk to only # of the # other servers", func(w *witness) bool {
		n := 0
		for peer := range w.servers {
			if peer != w.number(0) && !w.cut(peer, w.number(0)) && !w.cut(w.number(0), peer) {
				n++
			}
		}
		return n == w.number(1) && w.servers-1 == w.number(2) && 2*(n+1) <= w.servers
	}),

	// Logs. The observer's tests check what it says about disks.
	say("Server # has saved entry # of term #, but it votes for N, whose log is older.", func(w *witness) bool {
		return savedEntry(w) && w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool { return r.Peer == w.number(3) && isReply(r, "Vote") })
	}),
	say("Server # removes entry # from its saved log, although the entry doesn't conflict with the leader's log.", savedEntry),
	say("Server # removes entry # from its saved log, although a server has already applied that entry.", savedEntry),
	say("Server # saves a state in which entry # is neither in the log nor in the snapshot.", savedEntry),
	say("Server # confirms entry # to N, but its saved log doesn't have that entry.", func(w *witness) bool {
		return w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool { return r.Peer == w.number(2) && isReply(r, "Append") })
	}),
	say("Server # applies entry #, but # of the # servers don't have it in their saved logs.", func(w *witness) bool {
		return w.applied(w.number(0), w.number(1)) && w.number(3) == w.servers && 2*w.number(2) >= w.servers
	}),
	say("Server # encodes a ANY without its field ANY, because that name begins with a lower-case letter.", func(w *witness) bool {
		return w.any(sim.RecPrint, w.number(0), func(r *sim.Record) bool { return strings.Contains(string(r.Data), w.words[2]+" of "+w.words[1]) })
	}),

	// Stalls.
	say("So N sent all its # calls of METHOD to N, and none to the others.", func(w *witness) bool {
		calls := func(r *sim.Record) bool { return isCall(r, w.words[2]) }
		return w.count(sim.RecSend, w.number(0), calls) == w.number(1) &&
			w.count(sim.RecSend, w.number(0), func(r *sim.Record) bool { return calls(r) && r.Peer == w.number(3) }) == w.number(1)
	}),
	say("So N, the leader, replied # times to N's M, but ANY did not return.", func(w *witness) bool {
		return w.count(sim.RecReceive, w.number(2), func(r *sim.Record) bool { return isReply(w.sent(r.ID), w.words[3]) }) >= w.number(1)
	}),

	// Evidence.
	say("N printed: ANY", func(w *witness) bool {
		return w.any(sim.RecPrint, w.number(0), func(r *sim.Record) bool { return strings.Contains(string(r.Data), w.words[1]) })
	}),
	say("The test's own faults did no harm. But N took a wrong step at ANY s, so grade repeated the run and caused other faults from there.",
		func(w *witness) bool {
			i := slices.IndexFunc(w.records, func(r sim.Record) bool { return r.Kind == sim.RecLine && strings.Contains(r.Name, "strike.star:") })
			return i >= 0 && secondsText(w.records[i].T) == w.words[1]
		}),
	say("grade held a goroutine of N at ANY, from ANY s to ANY s.", func(w *witness) bool {
		return w.any(sim.RecNote, w.number(0), func(r *sim.Record) bool {
			return secondsText(r.T) == w.words[2] && strings.Contains(string(r.Data)+" ", "/"+path.Base(w.words[1])+" ")
		})
	}),
	say("The loop at ANY runs again and again without waiting.", func(w *witness) bool {
		return slices.ContainsFunc(w.records, func(r sim.Record) bool { return r.Kind == sim.RecBusy })
	}),
}

// voted reports whether a server has voted for a candidate, which may be itself.
func (w *witness) voted(voter, candidate, term int) bool {
	return w.any(sim.RecSend, voter, func(r *sim.Record) bool {
		if voter == candidate {
			return isCall(r, "RequestVote") && w.is(r, "Term", term)
		}
		return r.Peer == candidate && w.vote(r, term)
	})
}

func votes(w *witness) bool { return w.voted(w.number(0), w.number(1), w.number(2)) }

// savedEntry reports whether the server of word 0 has saved anything, and Start has returned the index of word 1.
func savedEntry(w *witness) bool {
	return w.any(sim.RecSave, w.number(0), func(*sim.Record) bool { return true }) &&
		slices.ContainsFunc(w.records, func(r sim.Record) bool { return r.Kind == sim.RecRespond && int(r.Index) == w.number(1) })
}

// A wrong statement is noticed, and so is one that no rule covers.
func TestStatementsAreChecked(t *testing.T) {
	t.Parallel()
	o := setup{Dir: layCase(t, "applier-waits-first"), Match: regexp.MustCompile("^agreement/unread$"), Seeds: 1}
	p := o.mustBuild(t)
	r, err := grader.Grade(t.Context(), p, o.spec(), grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	failed := firstFailed(r)
	if failed == nil || failed.Failure.Property != string(check.Recovery) {
		t.Fatalf("expected a violation of Recovery, found %+v", failed)
	}
	if wrong := checkStatements(t, p, failed); len(wrong) > 0 {
		t.Errorf("expected only true statements: %q", wrong)
	}
	f := failed.Failure
	f.Steps[0].What.En = "server 0 crashes"
	f.Conclusion.En = "Server 0 votes twice in term 1: for server 1 and for server 2."
	f.Evidence = append(f.Evidence, i18n.New("the moon is full", ""))
	if wrong := checkStatements(t, p, failed); len(wrong) != 3 {
		t.Errorf("expected three objections, found %q", wrong)
	}
}
