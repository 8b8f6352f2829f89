package acceptance

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/payload"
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
			if w.words = m[1:]; !s.holds(w) {
				wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm %q at %d", text, at))
			}
			return
		}
		wrong = append(wrong, fmt.Sprintf("no rule checks %q", text))
	}
	for _, s := range f.Steps {
		judge(s.Time, s.What.En)
	}
	if !f.Conclusion.IsZero() {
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

func (w *witness) time(i int) sim.Time {
	s, err := strconv.ParseFloat(w.words[i], 64)
	if err != nil {
		panic(err)
	}
	return sim.Time(math.Round(s*1e6)) * sim.Microsecond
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
	return r.Kind == sim.RecObserve && r.Status.Role == sim.Leader && r.Status.Term == uint64(term) ||
		r.Kind == sim.RecRespond && r.Flag && r.Term == uint64(term)
}

func (w *witness) led(server, term int) bool {
	return slices.ContainsFunc(w.records, func(r sim.Record) bool { return r.Node == server && leads(&r, term) })
}

// vote reports whether a reply grants a vote in a term.
func (w *witness) vote(r *sim.Record, term int) bool {
	return isReply(r, "RequestVote") && w.is(r, "VoteGranted", true) && w.is(w.sent(r.Call), "Term", term)
}

// lastApplied returns the last index that a server has applied since its last restart.
func (w *witness) lastApplied(server int) (index int) {
	for _, r := range w.records {
		if r.Node != server {
			continue
		}
		switch r.Kind {
		case sim.RecBoot:
			index = 0
		case sim.RecApply, sim.RecApplySnapshot:
			index = int(r.Index)
		}
	}
	return index
}

func (w *witness) applied(server, index int) bool {
	return w.any(sim.RecApply, server, func(r *sim.Record) bool { return int(r.Index) == index }) ||
		w.any(sim.RecApplySnapshot, server, func(r *sim.Record) bool { return int(r.Index) >= index })
}

// savedSince reports whether a server saved anything between the arrival of a request and a reply.
func (w *witness) savedSince(reply *sim.Record) bool {
	saved := false
	for i := range w.records {
		switch r := &w.records[i]; {
		case r == reply:
			return saved
		case r.Node != reply.Node:
		case r.Kind == sim.RecReceive && r.ID == reply.Call:
			saved = false
		case r.Kind == sim.RecSave || r.Kind == sim.RecWriteAhead:
			saved = true
		}
	}
	return saved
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

// traffic counts a node's calls and what it received since a moment.
func (w *witness) traffic(node int, since sim.Time) (calls, replies, served int) {
	for i := range w.records {
		r := &w.records[i]
		if r.Node != node || r.T < since {
			continue
		}
		switch {
		case isCall(r, ""):
			calls++
		case r.Kind == sim.RecReceive && isReply(w.sent(r.ID), ""):
			replies++
		case r.Kind == sim.RecReceive:
			served++
		}
	}
	return calls, replies, served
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
	return w.words[method+1] == "" || len(values) == 1 && w.words[method+1] == " ("+values[0].Brief(64)+")"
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
		{`\bN\b`, `((?:server|client) \d+)`}, {`#`, `(\d+)`}, {`\bD\b`, `(\d+ m?s)`}, {`\bT s\b`, `([\d.]+) s`},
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
	say("N is down", func(w *witness) bool {
		up := false
		for _, r := range w.records {
			if r.Node == w.number(0) && (r.Kind == sim.RecBoot || r.Kind == sim.RecCrash || r.Kind == sim.RecFault) {
				up = r.Kind == sim.RecBoot
			}
		}
		return !up
	}),
	say("in the last D N neither made nor got a call", func(w *witness) bool {
		calls, _, served := w.traffic(w.number(1), w.end-w.period(0))
		return calls+served == 0
	}),
	say("in the last D N made no calls and got #", func(w *witness) bool {
		calls, _, served := w.traffic(w.number(1), w.end-w.period(0))
		return calls == 0 && served == w.number(2)
	}),
	{regexp.MustCompile(`^in the last (\d+ m?s) ((?:server|client) \d+) made (\d+) calls and got (\d+) replies( \(new terms: \d+\))?$`), func(w *witness) bool {
		calls, replies, _ := w.traffic(w.number(1), w.end-w.period(0))
		return calls == w.number(2) && replies == w.number(3)
	}},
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
	say("So N voted for both candidates in term #.", votedTwice),
	say("So N voted for both candidates in term #. It crashed in between, and its first vote did not survive.", func(w *witness) bool {
		return votedTwice(w) && w.any(sim.RecCrash, w.number(0), func(*sim.Record) bool { return true })
	}),
	say("So N voted for N in term #, although it had voted for itself.", func(w *witness) bool {
		return w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool { return r.Peer == w.number(1) && w.vote(r, w.number(2)) }) &&
			w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool { return isCall(r, "RequestVote") && w.is(r, "Term", w.number(2)) })
	}),
	say("So N became leader of term # on a reply to its METHOD, without asking for votes in that term.", unasked),
	say("So N became leader of term # without asking for votes in that term.", unasked),
	say("So N became leader of term # with at most # of # votes.", tooFewVotes),
	say("So N became leader of term # with at most # of # votes. It also got votes that it had asked for in an earlier term.", tooFewVotes),
	say("N became leader, although it could talk to only # of the # other servers", func(w *witness) bool {
		n := 0
		for peer := range w.servers {
			if peer != w.number(0) && !w.cut(peer, w.number(0)) && !w.cut(w.number(0), peer) {
				n++
			}
		}
		return n == w.number(1) && w.servers-1 == w.number(2) && 2*(n+1) <= w.servers
	}),

	// Messages that only a leader may send.
	say("So N sent METHOD in term #, but the leader of that term is N.", func(w *witness) bool {
		return w.led(w.number(3), w.number(2)) && sentWithoutLeading(w)
	}),
	say("So N sent METHOD in term #, but it never led that term.", sentWithoutLeading),

	// Logs.
	say("So N voted for N, whose log was older than its own.", func(w *witness) bool {
		return w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool {
			return r.Peer == w.number(1) && isReply(r, "RequestVote") && w.is(r, "VoteGranted", true)
		})
	}),
	say("So N had applied index #, crashed, and then voted for N, whose log was older.", func(w *witness) bool {
		return w.applied(w.number(0), w.number(1)) && w.any(sim.RecCrash, w.number(0), func(*sim.Record) bool { return true })
	}),
	say("So N had applied index #, crashed, and then gave that index to another command.", func(w *witness) bool {
		return reassigned(w) && w.any(sim.RecCrash, w.number(0), func(*sim.Record) bool { return true })
	}),
	say("So N had applied index # itself, and then gave that index to another command.", reassigned),
	say("So N applied the command on a reply to a request that it had sent before it had the command.", func(w *witness) bool {
		return w.lastApplied(w.number(0)) > 0
	}),
	say("So half of the servers were enough for N. A majority of # servers is #.", func(w *witness) bool {
		return w.servers%2 == 0 && w.servers == w.number(1) && w.number(2) == w.servers/2+1
	}),
	say("So either N did not save term #, or it did not read it back.", func(w *witness) bool { return wasInTerm(w) }),
	say("So N saved nothing after it had entered term #.", func(w *witness) bool { return wasInTerm(w) }),

	// Stalls.
	say("So N has known since T s that index # is committed, but the last index that it has applied is #.", func(w *witness) bool {
		told := w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool {
			if r.T/sim.Microsecond != w.time(1)/sim.Microsecond {
				return false
			}
			if isReply(r, "AppendEntries") {
				r = w.sent(r.Call)
			}
			commit, _ := strconv.Atoi(w.field(r, "LeaderCommit").Text)
			return commit >= w.number(2)
		})
		return told && w.lastApplied(w.number(0)) == w.number(3) && w.number(3) < w.number(2)
	}),
	say("So N, the leader, has applied index #. But all its # requests to N, which lacks that entry, were empty.", func(w *witness) bool {
		empty := w.count(sim.RecSend, w.number(0), func(r *sim.Record) bool {
			return r.Peer == w.number(3) && isCall(r, "AppendEntries") && len(w.field(r, "Entries").Elems) == 0
		})
		return w.lastApplied(w.number(0)) == w.number(1) && !w.applied(w.number(3), w.number(1)) && empty >= w.number(2)
	}),
	say("So N sent all its # calls of METHOD to N, and none to the others.", func(w *witness) bool {
		calls := func(r *sim.Record) bool { return isCall(r, w.words[2]) }
		return w.count(sim.RecSend, w.number(0), calls) == w.number(1) &&
			w.count(sim.RecSend, w.number(0), func(r *sim.Record) bool { return calls(r) && r.Peer == w.number(3) }) == w.number(1)
	}),
	say("So N, the leader, replied # times to N's M, but ANY did not return.", func(w *witness) bool {
		return w.count(sim.RecReceive, w.number(2), func(r *sim.Record) bool { return isReply(w.sent(r.ID), w.words[3]) }) >= w.number(1)
	}),

	// Evidence.
	say("at T s N voted for N, and had not saved this vote", func(w *witness) bool {
		return w.any(sim.RecSend, w.number(1), func(r *sim.Record) bool {
			return r.T/sim.Microsecond == w.time(0)/sim.Microsecond && r.Peer == w.number(2) &&
				isReply(r, "RequestVote") && w.is(r, "VoteGranted", true) && !w.savedSince(r)
		})
	}),
	say("at T s N confirmed new entries to N, and had not saved them", func(w *witness) bool {
		return w.any(sim.RecSend, w.number(1), func(r *sim.Record) bool {
			return r.T/sim.Microsecond == w.time(0)/sim.Microsecond && r.Peer == w.number(2) && isReply(r, "AppendEntries") &&
				len(w.field(w.sent(r.Call), "Entries").Elems) > 0 && !w.savedSince(r)
		})
	}),
	say("N printed: ANY", func(w *witness) bool {
		return w.any(sim.RecPrint, w.number(0), func(r *sim.Record) bool { return strings.Contains(string(r.Data), w.words[1]) })
	}),
	say("The loop at ANY runs again and again without waiting.", func(w *witness) bool {
		return slices.ContainsFunc(w.records, func(r sim.Record) bool { return r.Kind == sim.RecBusy })
	}),
}

func votedTwice(w *witness) bool {
	candidates := map[int]bool{}
	w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool {
		if w.vote(r, w.number(1)) {
			candidates[r.Peer] = true
		}
		return false
	})
	return len(candidates) > 1
}

func unasked(w *witness) bool {
	return w.led(w.number(0), w.number(1)) && !w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool {
		return isCall(r, "RequestVote") && w.is(r, "Term", w.number(1))
	})
}

// tooFewVotes counts the votes that a leader got before GetState showed it as leader.
func tooFewVotes(w *witness) bool {
	voters := map[int]bool{w.number(0): true}
	for i := range w.records {
		r := &w.records[i]
		if r.Node != w.number(0) {
			continue
		}
		if leads(r, w.number(1)) {
			break
		}
		if m := w.sent(r.ID); r.Kind == sim.RecReceive && w.vote(m, w.number(1)) {
			voters[m.Node] = true
		}
	}
	return len(voters) <= w.number(2) && 2*w.number(2) <= w.servers && w.number(3) == w.servers
}

func sentWithoutLeading(w *witness) bool {
	return !w.led(w.number(0), w.number(2)) && w.any(sim.RecSend, w.number(0), func(r *sim.Record) bool {
		return isCall(r, w.words[1]) && w.is(r, "Term", w.number(2))
	})
}

func reassigned(w *witness) bool {
	return w.applied(w.number(0), w.number(1)) && w.any(sim.RecRespond, w.number(0), func(r *sim.Record) bool {
		return r.Flag && r.Index == uint64(w.number(1))
	})
}

func wasInTerm(w *witness) bool {
	return w.any(sim.RecObserve, w.number(0), func(r *sim.Record) bool { return r.Status.Term == uint64(w.number(1)) }) &&
		w.any(sim.RecCrash, w.number(0), func(*sim.Record) bool { return true })
}

// A wrong statement is noticed, and so is one that no rule covers.
func TestStatementsAreChecked(t *testing.T) {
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
	f.Steps[0].Time++
	f.Conclusion.En = strings.Replace(f.Conclusion.En, "index 12", "index 13", 1)
	f.Evidence = append(f.Evidence, i18n.New("the moon is full", ""))
	if wrong := checkStatements(t, p, failed); len(wrong) != 3 {
		t.Errorf("expected three objections, found %q", wrong)
	}
}
