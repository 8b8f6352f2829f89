package acceptance

// This file checks that the events, the conclusion and the evidence in a failure's explanation are true. Each possible
// statement, such as "server 1 crashes", has a pattern here, and a function that looks for the event in the run's
// trace. sentences_test.go does the same for the failure's cause.

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// checkStatements repeats a failing run, and compares the failure's explanation with the trace. It returns an error
// message for each statement that the trace doesn't confirm or that matches no pattern.
func checkStatements(t *testing.T, p *grader.Program, failed *grader.TestResult) (wrong []string) {
	t.Helper()
	f := failed.Failure
	out := recordRun(t, p, grader.Run{Part: failed.Part, Test: failed.Name, Seed: f.Seed})
	trace := decodeTrace(t, out.Trace)
	types, _, err := payload.ParseModule(trace.Header.Types)
	if err != nil {
		t.Fatal(err)
	}

	// Ignore the records after the failure. A stalled run continues briefly to find out which goroutines are stuck.
	end := slices.IndexFunc(trace.Records, func(r sim.Record) bool { return r.Kind == sim.RecViolation || r.T > f.Time })
	c := &traceChecker{
		servers: trace.Header.Servers, records: trace.Records[:end], types: types, sends: map[uint64]int{},
		end: f.Time, onlyRound: out.Run.OnlyRound,
	}
	for i, r := range c.records {
		if r.Kind == sim.RecSend {
			c.sends[r.ID] = i
		}
	}

	judge := func(at sim.Time, text string) {
		c.time = at
		for _, s := range statements {
			m := s.text.FindStringSubmatch(text)
			if m == nil {
				continue
			}
			c.words = m[1:]
			if !s.isTrue(c) {
				wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm %q at %d", text, at))
			}
			return
		}
		wrong = append(wrong, fmt.Sprintf("no rule checks %q", text))
	}

	for _, s := range f.Steps {
		m := eventRemarks.FindStringSubmatch(s.What.En)
		judge(s.Time, m[1])
		if !c.confirmsRemarks(s.Record, m[2] != "", m[3]) {
			wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm the remarks in %q", s.What.En))
		}
	}

	switch {
	case f.Unfinished:
		// The conclusion says that a feature isn't written yet, which the trace can't confirm. The method
		// checkUnwritten checks these conclusions.
	case f.Cause != nil && slices.ContainsFunc(evidentSentences, func(s causeSentence) bool { return s.rule == f.Cause.Rule }):
		checkCauses(t, p, failed, f.Cause)
	case f.Conclusion.IsZero():
	case f.Cause != nil && f.Conclusion == f.Cause.What:
		flat := flatten(f.Cause.Sentence)
		c.time, c.words = f.Time, nil
		for _, arg := range flat.args {
			c.words = append(c.words, fmt.Sprint(arg))
		}
		if isTrue := causeStatements[flat.key]; isTrue == nil {
			checkCauses(t, p, failed, f.Cause)
		} else if !isTrue(c) {
			wrong = append(wrong, fmt.Sprintf("the trace doesn't confirm %q at %d", f.Conclusion, f.Time))
		}
	default:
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

// eventRemarks splits the description of an event into three capture groups. All but the first are optional.
//
//  1. The main sentence, such as "server 1 crashes".
//  2. The remark ", which gets lost".
//  3. The number in "similar calls: 3 more".
var eventRemarks = regexp.MustCompile(`(?s)^(.*?)(, which gets lost)?(?:; similar calls: (?:at least )?(\d+) more)?$`)

// confirmsRemarks checks what a failure's explanation claims about the message in c.records[record]:
//
//   - If `lost` is true, the message must never arrive.
//   - The run must have at least `repeats` similar messages. This is a decimal number, or "" for none.
func (c *traceChecker) confirmsRemarks(record int, lost bool, repeats string) bool {
	m := c.findSend(c.records[record].ID)
	alike := 0
	for _, r := range c.records {
		if r.Kind == sim.RecReceive && r.ID == m.ID && lost {
			return false
		}
		if r.Kind == sim.RecSend && r.ID != m.ID && r.Name == m.Name && r.Term == m.Term {
			alike++
		}
	}
	n, _ := strconv.Atoi(repeats)
	return n <= alike
}

// A traceChecker checks the statements in a failure's explanation, such as "server 1 crashes", against the run's
// trace.
type traceChecker struct {
	servers int
	records []sim.Record // the trace up to the failure
	types   *payload.Types
	sends   map[uint64]int // maps a message ID to the index of its RecSend record
	end     sim.Time       // the time of the failure
	time    sim.Time       // the time of the current statement
	words   []string       // the variable parts of the current statement, such as "server 1"

	onlyRound int // the only round of the test that ran, or 0
}

// number returns c.words[i] as a number or node ID. "server 2" is node 2, and "client 0" is the first node after the
// servers.
func (c *traceChecker) number(i int) int {
	word := c.words[i]
	if n, ok := strings.CutPrefix(word, "client "); ok {
		k, _ := strconv.Atoi(n)
		return c.servers + k
	}
	k, err := strconv.Atoi(strings.TrimPrefix(word, "server "))
	if err != nil {
		panic(err)
	}
	return k
}

// hasRecord reports whether the trace contains a matching record of the given kind and node.
func (c *traceChecker) hasRecord(kind sim.RecordKind, node int, match func(r *sim.Record) bool) bool {
	return c.count(kind, node, match) > 0
}

func (c *traceChecker) count(kind sim.RecordKind, node int, match func(r *sim.Record) bool) (n int) {
	for i := range c.records {
		if r := &c.records[i]; r.Kind == kind && r.Node == node && match(r) {
			n++
		}
	}
	return n
}

func (c *traceChecker) isNow(r *sim.Record) bool { return r.T == c.time }

// findSend returns the record that sent the message with this ID. If there is none, it returns a dummy record whose
// nodes are -1.
func (c *traceChecker) findSend(id uint64) *sim.Record {
	if i, ok := c.sends[id]; ok {
		return &c.records[i]
	}
	return &sim.Record{Node: -1, Peer: -1}
}

func (c *traceChecker) field(r *sim.Record, name string) payload.Value {
	values, _ := c.types.Values(r.Data)
	for _, v := range values {
		for _, f := range v.Fields {
			if strings.EqualFold(f.Name, name) {
				return f.Value
			}
		}
	}
	return payload.Value{}
}

func (c *traceChecker) hasValue(r *sim.Record, field string, value any) bool {
	return c.field(r, field).Text == fmt.Sprint(value)
}

// isCall reports whether r sends a request whose RPC name contains the given string. A RecSend record uses its field
// Term to distinguish requests from replies.
func isCall(r *sim.Record, method string) bool {
	return r.Kind == sim.RecSend && r.MsgKind() == sim.MsgCall && strings.Contains(r.Name, method)
}

func isReply(r *sim.Record, method string) bool {
	return r.Kind == sim.RecSend && r.MsgKind() == sim.MsgReply && strings.Contains(r.Name, method)
}

// showsLeader reports whether a record is a result of GetState or Start in which the server claims to be the leader of
// the given term.
func showsLeader(r *sim.Record, term int) bool {
	return (r.Kind == sim.RecObserve && r.Status.Role == sim.Leader && r.Status.Term == uint64(term)) ||
		(r.Kind == sim.RecRespond && r.Flag && r.Term == uint64(term))
}

// grantsVote reports whether a reply grants a vote in a term.
func (c *traceChecker) grantsVote(r *sim.Record, term int) bool {
	return isReply(r, "RequestVote") && (c.hasValue(r, "VoteGranted", true) || c.hasValue(r, "Granted", true)) &&
		c.hasValue(c.findSend(r.Call), "Term", term)
}

func (c *traceChecker) hasApplied(server, index int) bool {
	return c.hasRecord(sim.RecApply, server, func(r *sim.Record) bool { return int(r.Index) == index }) ||
		c.hasRecord(sim.RecApplySnapshot, server, func(r *sim.Record) bool { return int(r.Index) >= index })
}

// acquires reports whether a client's Acquire returned the given number of milliseconds before the current statement.
func (c *traceChecker) acquires(client, ms int) bool {
	return c.hasRecord(sim.RecReturn, -1, func(r *sim.Record) bool {
		isCall := func(call *sim.Record) bool { return call.ID == r.ID && call.Name == "acquire" }
		return r.Peer == client && int((c.time-r.T)/sim.Millisecond) == ms && c.hasRecord(sim.RecInvoke, -1, isCall)
	})
}

// isCut reports whether the link from one node to another is cut at the time of the failure.
func (c *traceChecker) isCut(from, to int) (cut bool) {
	for _, r := range c.records {
		if (r.Kind == sim.RecCut || r.Kind == sim.RecHeal) && (r.Node == from || r.Node == -1) && (r.Peer == to || r.Peer == -1) {
			cut = r.Kind == sim.RecCut
		}
	}
	return cut
}

// duration parses c.words[i], such as "500 ms" or "2 s".
func (c *traceChecker) duration(i int) sim.Time {
	n, unit, _ := strings.Cut(c.words[i], " ")
	d, _ := strconv.Atoi(n)
	return sim.Time(d) * map[string]sim.Time{"s": sim.Second, "ms": sim.Millisecond}[unit]
}

// matchesMessage reports whether the sentence being checked describes the message r correctly. c.words[method] must be
// the name of the RPC. c.words[method+1] must be empty, or list the message's fields in parentheses.
func (c *traceChecker) matchesMessage(r *sim.Record, method int) bool {
	if r.Name != c.words[method] {
		return false
	}
	values, _ := c.types.Values(r.Data)
	return c.words[method+1] == "" || (len(values) == 1 && c.words[method+1] == " ("+values[0].Uncut(120)+")")
}

// A statement is the pattern of a sentence in an explanation, with a function that verifies the sentence.
type statement struct {
	text   *regexp.Regexp
	isTrue func(c *traceChecker) bool
}

// newStatement compiles a pattern with these placeholders:
//
//	N       a node, such as "server 2" or "client 0"
//	#       a number
//	D       a duration
//	METHOD  the name of an RPC
//	M       the name of an RPC and optionally its fields; fills two elements of traceChecker.words
//	ANY     any text
func newStatement(pattern string, isTrue func(c *traceChecker) bool) statement {
	p := regexp.QuoteMeta(pattern)
	for _, word := range [][2]string{
		{`\bN\b`, `((?:server|client) \d+)`}, {`#`, `(\d+)`}, {`\bD\b`, `(\d+ m?s)`},
		{`\bMETHOD\b`, `([\w.]+)`}, {`\bM\b`, `([\w.]+)( \(.*\))?`}, {`\bANY\b`, `(.*)`},
	} {
		p = regexp.MustCompile(word[0]).ReplaceAllLiteralString(p, word[1])
	}
	return statement{regexp.MustCompile("^" + p + "$"), isTrue}
}

// recordExists returns a check for a statement that starts with a node, such as "server 1 crashes". The trace must
// have a matching record of the given kind for that node, at the statement's time.
func recordExists(kind sim.RecordKind, match func(c *traceChecker, r *sim.Record) bool) func(c *traceChecker) bool {
	return func(c *traceChecker) bool {
		return c.hasRecord(kind, c.number(0), func(r *sim.Record) bool { return c.isNow(r) && match(c, r) })
	}
}

func anyRecord(*traceChecker, *sim.Record) bool { return true }

// statements lists all sentences that an explanation may contain. The first matching pattern is used. In the check
// functions, c.number(i) and c.words[i] are the values of the pattern's placeholders, counted from 0.
var statements = []statement{
	// Events that lead up to the failure.
	newStatement("N crashes", recordExists(sim.RecCrash, anyRecord)),
	newStatement("N is frozen by the test", recordExists(sim.RecFreeze, anyRecord)),
	newStatement("N continues after a freeze", recordExists(sim.RecThaw, anyRecord)),
	newStatement("N restarts", recordExists(sim.RecBoot, func(_ *traceChecker, r *sim.Record) bool { return r.ID > 1 })),
	newStatement("N replies to N's M", recordExists(sim.RecSend, func(c *traceChecker, r *sim.Record) bool {
		return isReply(r, "") && r.Peer == c.number(1) && c.matchesMessage(r, 2)
	})),
	newStatement("N sends N its M", recordExists(sim.RecSend, func(c *traceChecker, r *sim.Record) bool {
		return isCall(r, "") && r.Peer == c.number(1) && c.matchesMessage(r, 2)
	})),
	newStatement("N gets N's reply to its M, a request that is # ms old", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		m := c.findSend(r.ID)
		return isReply(m, "") && m.Node == c.number(1) && c.matchesMessage(m, 2) &&
			(r.T-c.findSend(m.Call).T)/sim.Millisecond == sim.Time(c.number(4))
	})),
	newStatement("N gets N's reply to its M", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		m := c.findSend(r.ID)
		return isReply(m, "") && m.Node == c.number(1) && c.matchesMessage(m, 2)
	})),
	newStatement("N gets N's vote for term #", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		return c.findSend(r.ID).Node == c.number(1) && c.grantsVote(c.findSend(r.ID), c.number(2))
	})),
	newStatement("N gets N's M, sent # ms earlier", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		m := c.findSend(r.ID)
		return isCall(m, "") && m.Node == c.number(1) && c.matchesMessage(m, 2) &&
			(r.T-m.T)/sim.Millisecond == sim.Time(c.number(4))
	})),
	newStatement("N gets N's M", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		m := c.findSend(r.ID)
		return isCall(m, "") && m.Node == c.number(1) && c.matchesMessage(m, 2)
	})),
	newStatement("N applies the snapshot up to index #", recordExists(sim.RecApplySnapshot, func(c *traceChecker, r *sim.Record) bool {
		return r.Index == uint64(c.number(1))
	})),
	newStatement("N applies ANY at index #", recordExists(sim.RecApply, func(c *traceChecker, r *sim.Record) bool {
		return r.Index == uint64(c.number(2))
	})),
	newStatement("N, leader of term #, gives index # to ANY", recordExists(sim.RecRespond, func(c *traceChecker, r *sim.Record) bool {
		return showsLeader(r, c.number(1)) && r.Index == uint64(c.number(2))
	})),
	newStatement("N is in term #", recordExists(sim.RecObserve, func(c *traceChecker, r *sim.Record) bool {
		return r.Status.Term == uint64(c.number(1))
	})),
	newStatement("N asks for votes in term #", recordExists(sim.RecSend, func(c *traceChecker, r *sim.Record) bool {
		return isCall(r, "RequestVote") && c.hasValue(r, "Term", c.number(1))
	})),
	newStatement("N votes for N in term #", recordExists(sim.RecSend, func(c *traceChecker, r *sim.Record) bool {
		return r.Peer == c.number(1) && c.grantsVote(r, c.number(2))
	})),
	newStatement("N becomes leader of term #", func(c *traceChecker) bool {
		first := slices.IndexFunc(c.records, func(r sim.Record) bool {
			return r.Node == c.number(0) && showsLeader(&r, c.number(1))
		})
		return first >= 0 && c.records[first].T == c.time
	}),
	newStatement("N enters term #, and still considers itself leader", func(c *traceChecker) bool {
		var previous *sim.Status
		for _, r := range c.records {
			switch {
			case r.Node != c.number(0):
			case r.Kind == sim.RecBoot:
				previous = nil
			case r.Kind == sim.RecObserve && r.T == c.time && showsLeader(&r, c.number(1)):
				return previous != nil && previous.Role == sim.Leader && previous.Term != r.Status.Term
			case r.Kind == sim.RecObserve:
				previous = r.Status
			}
		}
		return false
	}),
	newStatement("N gets N's METHOD, and never replies", recordExists(sim.RecReceive, func(c *traceChecker, r *sim.Record) bool {
		answers := func(reply *sim.Record) bool { return isReply(reply, "") && reply.Call == r.ID }
		return isCall(c.findSend(r.ID), c.words[2]) && r.Peer == c.number(1) && !c.hasRecord(sim.RecSend, r.Node, answers)
	})),
	newStatement("N calls ANY", func(c *traceChecker) bool {
		return c.hasRecord(sim.RecInvoke, -1, func(r *sim.Record) bool { return c.isNow(r) && r.Peer == c.number(0) })
	}),
	newStatement("N gets the lock", func(c *traceChecker) bool { return c.acquires(c.number(0), 0) }),
	newStatement("N gets the lock, # ms after N", func(c *traceChecker) bool {
		return c.acquires(c.number(0), 0) && c.acquires(c.number(2), c.number(1))
	}),
	newStatement("the clock of N differs from that of N by ANY ms", func(c *traceChecker) bool {
		return c.hasRecord(sim.RecBoot, c.number(0), func(a *sim.Record) bool {
			return c.hasRecord(sim.RecBoot, c.number(1), func(b *sim.Record) bool {
				return int((sim.Time(a.Index)-sim.Time(b.Index))/sim.Millisecond) == c.number(2)
			})
		})
	}),
	newStatement("no RPC was sent", func(c *traceChecker) bool {
		return !slices.ContainsFunc(c.records, func(r sim.Record) bool { return isCall(&r, "") })
	}),
	newStatement("no RPC was sent after #.# s", func(c *traceChecker) bool {
		since := sim.Time(1000*c.number(0)+c.number(1)+1) * sim.Millisecond
		return !slices.ContainsFunc(c.records, func(r sim.Record) bool { return isCall(&r, "") && r.T > since })
	}),
	newStatement("in the last D N made # calls of METHOD to N, with # bytes", func(c *traceChecker) bool {
		bytes := 0
		n := c.count(sim.RecSend, c.number(1), func(r *sim.Record) bool {
			ok := isCall(r, c.words[3]) && r.Peer == c.number(4) && r.T > c.end-c.duration(0)-sim.Millisecond
			if ok {
				bytes += len(r.Data)
			}
			return ok
		})
		return n >= c.number(2) && bytes >= c.number(5)
	}),

	// Conclusions about elections.
	newStatement("N became leader, although it could talk to only # of the # other servers", func(c *traceChecker) bool {
		n := 0
		for peer := range c.servers {
			if peer != c.number(0) && !c.isCut(peer, c.number(0)) && !c.isCut(c.number(0), peer) {
				n++
			}
		}
		return n == c.number(1) && c.servers-1 == c.number(2) && 2*(n+1) <= c.servers
	}),

	// Conclusions about runs that make no progress.
	newStatement("All # calls of METHOD from N went to N, and none to the others.", func(c *traceChecker) bool {
		calls := func(r *sim.Record) bool { return isCall(r, c.words[1]) }
		return c.count(sim.RecSend, c.number(2), calls) == c.number(0) &&
			c.count(sim.RecSend, c.number(2),
				func(r *sim.Record) bool { return calls(r) && r.Peer == c.number(3) }) == c.number(0)
	}),
	newStatement("The leader, N, replied # times to N's M, but ANY did not return.", func(c *traceChecker) bool {
		return c.count(sim.RecReceive, c.number(2),
			func(r *sim.Record) bool { return isReply(c.findSend(r.ID), c.words[3]) }) >= c.number(1)
	}),

	// Items of Failure.Evidence.
	newStatement("By then, ANY had been waiting for D.", func(c *traceChecker) bool {
		return c.hasRecord(sim.RecInvoke, -1, func(call *sim.Record) bool {
			returns := c.hasRecord(sim.RecReturn, -1, func(r *sim.Record) bool { return r.ID == call.ID })
			return !returns && (c.end-call.T)/sim.Millisecond == c.duration(1)/sim.Millisecond
		})
	}),
	newStatement("N printed: ANY", func(c *traceChecker) bool {
		return c.hasRecord(sim.RecPrint, c.number(0), func(r *sim.Record) bool {
			return strings.Contains(string(r.Data), c.words[1])
		})
	}),
	newStatement("The run passed with the test's own faults. But N broke a rule of Raft at ANY s, so grade repeated the run, and added faults such as a crash right after that.",
		func(c *traceChecker) bool {
			// The script strike.star injects the faults, so its first executed line gives the time.
			i := slices.IndexFunc(c.records, func(r sim.Record) bool {
				return r.Kind == sim.RecLine && strings.Contains(r.Name, "strike.star:")
			})
			return i >= 0 && secondsText(c.records[i].T) == c.words[1]
		}),
	newStatement("The test tries one fault per round. This round passes on a fresh cluster, so the earlier rounds or the timing matter too.",
		// The round passes in another run, which grader/run_rounds_test.go checks. This run must then be the whole one.
		func(c *traceChecker) bool { return c.onlyRound == 0 }),
	newStatement("At ANY s, ANY got an error from ANY", func(c *traceChecker) bool {
		return slices.ContainsFunc(c.records, func(r sim.Record) bool {
			return r.Kind == sim.RecNote && secondsText(r.T) == c.words[0] && strings.HasPrefix(string(r.Data), c.words[2])
		})
	}),
	newStatement("The course's tester cannot see this violation, but it can see the failure that follows: ANY",
		// That failure is in another run. TestACourseTestFailsForTheConsequence checks it.
		func(c *traceChecker) bool { return c.words[0] != "" }),
	newStatement("grade paused a goroutine of N at ANY, from ANY s to ANY s.", func(c *traceChecker) bool {
		return c.hasRecord(sim.RecNote, c.number(0), func(r *sim.Record) bool {
			return secondsText(r.T) == c.words[2] && strings.Contains(string(r.Data)+" ", "/"+path.Base(c.words[1])+" ")
		})
	}),
	newStatement("The test last froze N from ANY s to ANY s.", func(c *traceChecker) bool {
		from, to := sim.Never, sim.Never
		for _, r := range c.records {
			switch {
			case r.Node != c.number(0):
			case r.Kind == sim.RecFreeze:
				from, to = r.T, c.end
			case r.Kind == sim.RecThaw, r.Kind == sim.RecCrash:
				to = min(to, r.T)
			}
		}
		return secondsText(from) == c.words[1] && secondsText(to) == c.words[2]
	}),
	newStatement("The loop at ANY runs again and again without a pause.", func(c *traceChecker) bool {
		return slices.ContainsFunc(c.records, func(r sim.Record) bool { return r.Kind == sim.RecBusy })
	}),
}

// causeStatements holds checks for the causes that a grading finds without a second run, by the key of the sentence.
// c.words holds its arguments. Unlike causeSentences, these checks read no variables or saved state, so they work for
// a program of any design. The tests of package observer cover the contents of the saved state.
var causeStatements = map[string]func(*traceChecker) bool{
	"votes-twice": func(c *traceChecker) bool {
		return c.number(2) != c.number(3) && c.hasVoted(c.number(0), c.number(2), c.number(1)) &&
			c.hasVoted(c.number(0), c.number(3), c.number(1))
	},
	"votes-unsaved":      confirmsVote,
	"saves-without-vote": confirmsVote,
	"votes-despite-saved-entry": func(c *traceChecker) bool {
		return confirmsSavedEntry(c) && c.hasRecord(sim.RecSend, c.number(0), func(r *sim.Record) bool {
			return r.Peer == c.number(3) && isReply(r, "Vote")
		})
	},
	"removes-saved-entry":   confirmsSavedEntry,
	"removes-applied-entry": confirmsSavedEntry,
	"saves-gap":             confirmsSavedEntry,
	"confirms-unsaved-entry": func(c *traceChecker) bool {
		return c.hasRecord(sim.RecSend, c.number(0), func(r *sim.Record) bool {
			return r.Peer == c.number(2) && isReply(r, "Append")
		})
	},
	"applies-unsaved-entry": func(c *traceChecker) bool {
		return c.hasApplied(c.number(0), c.number(1)) && c.number(3) == c.servers && 2*c.number(2) >= c.servers
	},
	"omits-lower-case-field": func(c *traceChecker) bool {
		return c.hasRecord(sim.RecPrint, c.number(0), func(r *sim.Record) bool {
			return strings.Contains(string(r.Data), c.words[2]+" of "+c.words[1])
		})
	},
}

// hasVoted reports whether a server has voted for a candidate, which may be itself.
func (c *traceChecker) hasVoted(voter, candidate, term int) bool {
	return c.hasRecord(sim.RecSend, voter, func(r *sim.Record) bool {
		if voter == candidate {
			return isCall(r, "RequestVote") && c.hasValue(r, "Term", term)
		}
		return r.Peer == candidate && c.grantsVote(r, term)
	})
}

// confirmsVote checks a sentence such as "Server 0 votes for server 1 in term 2".
func confirmsVote(c *traceChecker) bool { return c.hasVoted(c.number(0), c.number(1), c.number(2)) }

// confirmsSavedEntry loosely checks a sentence such as "Server 0 removes entry 5 from its saved log". The server must
// have saved something, and some call of Start must have returned that index.
func confirmsSavedEntry(c *traceChecker) bool {
	return c.hasRecord(sim.RecSave, c.number(0), func(*sim.Record) bool { return true }) &&
		slices.ContainsFunc(c.records, func(r sim.Record) bool { return r.Kind == sim.RecRespond && int(r.Index) == c.number(1) })
}

// checkStatements must report false statements, and statements that match no pattern.
func TestStatementsAreChecked(t *testing.T) {
	t.Parallel()
	o := setup{Dir: writeCase(t, "applier-waits-first"), Match: regexp.MustCompile("^agreement/unread$"), Seeds: 1}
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
	twice := sentence.New("votes-twice", "%d, %d, %d, %d", "%d, %d, %d, %d", 0, 1, 1, 2)
	f.Cause = &grader.Cause{Rule: "second-vote", What: twice.Text, Sentence: twice}
	f.Conclusion = twice.Text
	f.Evidence = append(f.Evidence, i18n.New("the moon is full", ""))
	if wrong := checkStatements(t, p, failed); len(wrong) != 3 {
		t.Errorf("expected three objections, found %q", wrong)
	}
}
