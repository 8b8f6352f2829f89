package acceptance

// The files sentences*_test.go check that the cause in a report is true. A diagnosis rule describes a cause in a
// sentence, such as "Server 1 lowers its term from 3 to 2." Each possible sentence has a pattern and a check function
// here (causeSentence). The function looks for the claimed events in the run's trace and in the servers' variables.
//
// These files don't call the packages that find causes, so a bug in a rule can't hide itself.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/sim"
)

// A causeSentence is the pattern of a sentence that a diagnosis rule can produce, with a function that verifies the
// sentence.
type causeSentence struct {
	rule string
	// text is the sentence with placeholders: # for a number, NAME for an identifier in the program, SECONDS for a
	// time, and DATA for a description of a snapshot.
	text string
	// check is a function that takes a *claim, and then an int for each # and a string for each other placeholder.
	check any
}

var causeSentences = slices.Concat(electionSentences, logSentences, diskSentences, serviceSentences, stallSentences,
	clientSentences, evidentSentences, observerSentences)

// rulesWithoutSentence lists the diagnosis rules that claim nothing about the run, and so need no entry in
// causeSentences. Most of them only point at source lines. The rule "unwritten" describes the code, and
// unwritten_test.go checks it.
var rulesWithoutSentence = []string{
	"stopped", "deadlock", "lock-taken", "answer-source", "handler-loops", "client-waits", "snapshot-index", "unwritten",
	"values-differ", // only in stored results
}

// sentencePatterns returns a regular expression for each element of causeSentences, with one group per placeholder.
var sentencePatterns = sync.OnceValue(func() (patterns []*regexp.Regexp) {
	placeholders := strings.NewReplacer("#", `(-?\d+)`, "NAME", `(\w+)`, "SECONDS", `(\d+\.\d{3})`,
		"DATA", `(empty data|data that no service produced|the data for index \d+)`)
	for _, s := range causeSentences {
		patterns = append(patterns, regexp.MustCompile("^"+placeholders.Replace(regexp.QuoteMeta(s.text))+"$"))
	}
	return patterns
})

// A claim is a sentence from a report, which states what a server did at a certain time of a run.
//
// The methods whose names start with "require" look for a fact in the run, and reject the claim by panicking if the
// fact is missing. By default, they look at what c.server does at c.time.
type claim struct {
	*failedRun
	rule   string
	server int // a node ID; clients are numbered after the servers
	time   sim.Time
	text   string
}

// A claimError is the panic value with which require aborts the verification of a claim.
type claimError struct{ error }

// require rejects the claim by panicking if the condition is false. The formatted text describes the required fact.
func (c *claim) require(shown bool, format string, args ...any) {
	if !shown {
		panic(claimError{fmt.Errorf("the run doesn't show that "+format, args...)})
	}
}

// verify returns an error unless the run confirms the whole claim.
func (c claim) verify() error {
	for i, s := range causeSentences {
		if words := sentencePatterns()[i].FindStringSubmatch(c.text); words != nil && s.rule == c.rule {
			return c.call(reflect.ValueOf(s.check), words[1:])
		}
	}
	return errors.New("no pattern of the rule matches it. Add one to causeSentences")
}

// call calls a sentence's check function with the values of the placeholders, and returns the first failed requirement
// as an error.
func (c *claim) call(check reflect.Value, words []string) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case claimError:
			err = p
		default:
			panic(p)
		}
	}()

	args := []reflect.Value{reflect.ValueOf(c)}
	for _, word := range words {
		if n, err := strconv.Atoi(word); err == nil {
			args = append(args, reflect.ValueOf(n))
		} else {
			args = append(args, reflect.ValueOf(word))
		}
	}

	// The first placeholder of every sentence is the number of the server or client that the claim is about.
	subject := c.server
	if strings.HasPrefix(c.text, "Client ") || strings.HasPrefix(c.text, "Controller ") {
		subject -= c.servers
	}
	c.require(words[0] == strconv.Itoa(subject), "it is about node %d", c.server)
	check.Call(args)
	return nil
}

var sentenceNumber = regexp.MustCompile(`\d+`)

// withWrongNumbers returns one false copy of the claim for each number in its sentence. In each copy, that number is
// increased by the given amount.
func (c claim) withWrongNumbers(by int) (claims []claim) {
	for _, at := range sentenceNumber.FindAllStringIndex(c.text, -1) {
		n, _ := strconv.Atoi(c.text[at[0]:at[1]])
		wrong := c
		wrong.text = fmt.Sprintf("%s%0*d%s", c.text[:at[0]], at[1]-at[0], n+by, c.text[at[1]:])
		claims = append(claims, wrong)
	}
	return claims
}

// hugeOffset is larger than any index, term or number of milliseconds in a run.
const hugeOffset = 1_000_000

// checkCauses verifies that the description of each non-nil cause is true of the failing run. It does the same for
// each reported action that Raft forbids (RunResult.WrongSteps).
//
// To show that the verification ignores no number, checkCauses then adds hugeOffset to each number in turn. The
// falsified sentence must be rejected.
func checkCauses(t *testing.T, p *grader.Program, failed *grader.TestResult, causes ...*grader.Cause) {
	t.Helper()
	for _, c := range causes {
		checkPaths(t, c)
	}
	for _, c := range claimsOf(t, p, failed, causes...) {
		if err := c.verify(); err != nil {
			t.Errorf("%s/%s seed %d at %d, rule %s: %s\n%v",
				failed.Part, failed.Name, failed.Failure.Seed, c.time, c.rule, c.text, err)
		}
		for _, wrong := range c.withWrongNumbers(hugeOffset) {
			if wrong.verify() == nil {
				t.Errorf("the check of rule %s accepts %q", c.rule, wrong.text)
			}
		}
	}
}

// claimsOf returns a claim for the sentence of each cause, and for each forbidden action in the run's WrongSteps. It
// returns nil if no cause has a sentence.
func claimsOf(t *testing.T, p *grader.Program, failed *grader.TestResult, causes ...*grader.Cause) (claims []claim) {
	t.Helper()
	causes = filter(causes, func(c *grader.Cause) bool { return c != nil && !slices.Contains(rulesWithoutSentence, c.Rule) })
	if causes == nil {
		return nil
	}

	run, result := repeatFailure(t, p, failed)
	for _, c := range causes {
		claims = append(claims, claim{run, c.Rule, c.Server, c.Time, c.What.En})
		for _, other := range c.Others {
			claims = append(claims, claim{run, other.Rule, other.Server, other.Time, other.What.En})
		}
	}
	for _, s := range result.WrongSteps {
		claims = append(claims, claim{run, string(s.Rule), s.Server, s.Time, s.What.En})
	}
	return slices.Compact(claims)
}

// repeatFailure repeats the failing run of a test to obtain its trace.
func repeatFailure(t *testing.T, p *grader.Program, failed *grader.TestResult) (*failedRun, grader.RunResult) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}

	which := grader.Run{Part: failed.Part, Test: failed.Name, Seed: failed.Failure.Seed}
	out := recordRun(t, p, which)
	trace := decodeTrace(t, out.Trace)
	run, err := newFailedRun(trace, failed.Failure.Time, failed.Failure.Stack)
	must(err)

	run.sources = p.Sources()
	run.readStates = func(from, to sim.Time) []*serverState {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		o := &stateReader{failedRun: run, from: from, to: to, stop: stop, running: map[int]*watchedServer{}}
		// The stateReader cancels the run at the end of its time interval, so ignore errors after a cancellation.
		if _, err := p.WithServers(o.wrap).Repeat(ctx, which, out); ctx.Err() == nil {
			must(err)
		}
		return o.captured
	}
	return run, out.Run
}

// maxDelay is an upper bound on the short delays that the simulator adds to goroutines. An immediate reaction of a
// server may take this long.
const maxDelay = 50 * sim.Millisecond

func wholeMilliseconds(d sim.Time) int { return int(d / sim.Millisecond) }
func secondsText(t sim.Time) string    { return fmt.Sprintf("%.3f", float64(t)/float64(sim.Second)) }

// requireEvent requires a matching event of the given kind on c.server at c.time, and returns the last such event. The
// string `what` describes the event for the error message.
func (c *claim) requireEvent(kind sim.RecordKind, what string, match func(*runEvent) bool) *runEvent {
	e := findLast(c.eventsOf(c.server, kind), func(e *runEvent) bool { return e.T == c.time && match(e) })
	c.require(e != nil, "the server %s at that time", what)
	return e
}

// requireRequest requires that c.server sends a matching request at c.time, and returns the request.
func (c *claim) requireRequest(match func(*rpcMessage) bool) *rpcMessage {
	m := findFirst(c.requests(c.server), func(m *rpcMessage) bool { return m.T == c.time && match(m) })
	c.require(m != nil, "the server sends that request at that time")
	return m
}

// requireReply requires that c.server sends a matching reply at c.time, and returns the reply.
func (c *claim) requireReply(match func(*rpcMessage) bool) *rpcMessage {
	m := findFirst(c.messages, func(m *rpcMessage) bool {
		return m.Node == c.server && m.request != nil && m.T == c.time && match(m)
	})
	c.require(m != nil, "the server sends that reply at that time")
	return m
}

// requireReplyArrival requires that a matching reply reaches c.server at c.time, and returns the reply.
func (c *claim) requireReplyArrival(match func(*rpcMessage) bool) *rpcMessage {
	m := findFirst(c.replies(c.server, c.time), func(m *rpcMessage) bool {
		return slices.Contains(m.arrivals, c.time) && match(m)
	})
	c.require(m != nil, "the server gets that reply at that time")
	return m
}

// currentState returns the state of c.server at c.time.
func (c *claim) currentState() *serverState { return c.state(c.server, c.time) }

// requireChange requires that the state of c.server changes around c.time in a way that the function match accepts. It
// returns the states before and after the change. Both are within maxDelay of c.time.
func (c *claim) requireChange(what string, match func(old, now *serverState) bool) (old, now *serverState) {
	for _, now := range c.states(c.server, c.time, c.time+maxDelay) {
		for _, old := range slices.Backward(c.states(c.server, c.time-maxDelay, c.time-1)) {
			if match(old, now) {
				return old, now
			}
		}
	}
	c.require(false, "the server %s at that time", what)
	return nil, nil
}

// requireStateInHandler looks at the states that a server had between receiving a request and sending the given reply.
// It requires that one of them matches, and returns that state.
func (c *claim) requireStateInHandler(reply *rpcMessage, what string, match func(*serverState) bool) *serverState {
	s := findFirst(c.states(reply.Node, reply.requestArrival()-1, reply.T), match)
	c.require(s != nil, "the server %s when it handles the request", what)
	return s
}

// ruleSources returns the concatenated source code of the packages that define diagnosis rules.
func ruleSources(t *testing.T) (text string) {
	for _, pkg := range []string{"explain/internal/diagnosis", "../internal/protocol/observer"} {
		files, _ := filepath.Glob(pkg + "/*.go")
		for _, file := range filter(files, func(name string) bool { return !strings.HasSuffix(name, "_test.go") }) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			text += string(data)
		}
	}
	return text
}

// causeSentences must cover every diagnosis rule and every sentence in the grader's source code.
func TestEveryRuleHasPatterns(t *testing.T) {
	source := ruleSources(t)
	defined := map[string]bool{}
	for _, m := range regexp.MustCompile(`\b(?:name: +|Rule: +|Rule += +|markRule\()"([a-z-]+)"`).FindAllStringSubmatch(source, -1) {
		defined[m[1]] = true
	}

	checked := slices.Clone(rulesWithoutSentence)
	for i, s := range causeSentences {
		checked = append(checked, s.rule)
		if !defined[s.rule] {
			t.Errorf("there is no rule %s", s.rule)
		}
		got := reflect.TypeOf(s.check).NumIn() - 1
		want := sentencePatterns()[i].NumSubexp()
		if got != want {
			t.Errorf("%q has %d placeholders, but its check takes %d", s.text, want, got)
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(defined)) {
		if !slices.Contains(checked, rule) {
			t.Errorf("rule %s has no pattern in causeSentences", rule)
		}
	}

	// Each format string in the rules' source must have a pattern, even if no planted bug triggers that sentence.
	verbs := regexp.MustCompile(`%(\\\[\d\\\])?(d|s|v|\\\.3f)`)
	placeholders := map[byte]string{'d': "#", 's': "NAME", 'f': "SECONDS", 'v': ".*"}
	for _, m := range regexp.MustCompile(`"((?:Servers?|On server) %d[^"]*)"`).FindAllStringSubmatch(source, -1) {
		format := regexp.MustCompile("^" + verbs.ReplaceAllStringFunc(regexp.QuoteMeta(m[1]), func(verb string) string {
			return placeholders[verb[len(verb)-1]]
		}) + "$")
		if !slices.ContainsFunc(causeSentences, func(s causeSentence) bool { return format.MatchString(s.text) }) {
			t.Errorf("%q has no pattern in causeSentences", m[1])
		}
	}
}

// A true sentence about a cause must be rejected after any small falsification: a number that is off by one, a
// different time, extra text, or a different diagnosis rule.
func TestFalseSentencesAreRejected(t *testing.T) {
	t.Parallel()
	table := verdicts.Open(t, verdictsFile, false)
	for _, name := range []string{"bugs/vote-not-saved", "bugs/snapshot-loses-term"} {
		p := setup{Dir: ".", Files: programNamed(t, name)}.mustBuild(t)
		failed := repeatRowRun(t, p, table.Row(name))
		if failed == nil {
			t.Skipf("the seeds in the table are for %sx", tableGo)
		}

		findCauses(t, p, *failed)
		claims := claimsOf(t, p, failed, failed.Failure.Cause)
		if claims == nil {
			t.Fatalf("%s has no cause", name)
		}
		c := claims[0]
		if err := c.verify(); err != nil {
			t.Errorf("%s: %v", c.text, err)
		}

		earlier := c
		earlier.time -= sim.Second
		unknown := c
		unknown.text += " The moon is full."
		otherRule := c
		otherRule.rule = "term-falls"
		for _, wrong := range append(c.withWrongNumbers(1), earlier, unknown, otherRule) {
			if wrong.verify() == nil {
				t.Errorf("%s: accepted %q at %d for rule %s", name, wrong.text, wrong.time, wrong.rule)
			}
		}
	}
}

// TestVerdicts already verifies the descriptions of causes that the planted bugs produce. The programs below trigger
// descriptions that no planted bug does.
func TestSentencesOfCases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, test, rule, words string }{
		{"appends-twice", "agreement/basic", "wrong-command", "the same command"},
		{"applies-whole-log", "agreement/steady_load", "uncommitted", "before any leader"},
		{"follower-keeps-term", "election/reelection", "term-ignored", "handles server"},
		{"installs-any-snapshot", "compaction/late_snapshots", "old-snapshot", "start of its log back"},
		{"only-start-sends-entries", "agreement/rejoin", "not-sent", "without entries"},
		{"restarts-as-leader", "persistence/all_restart", "not-elected", "at once"},
		{"sends-current-term", "agreement/rejoin", "wrong-request", "In its log as the leader"},
		{"snapshot-not-read", "compaction/own_snapshots", "wrong-snapshot", "It restarted"},
		{"snapshot-without-data", "compaction/install", "wrong-snapshot", "sends empty data"},
		{"voter-commits-log", "agreement/old_leader", "follower-commit", "no leader has committed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.name), Lab: labThatFails(c.name)}.mustBuild(t)
			spec := grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), Seeds: 20, FailFast: true}
			failed := firstFailed(mustGrade(t, p, spec))
			if failed == nil {
				t.Fatal("the test passed")
			}

			findCauses(t, p, *failed)
			cause := failed.Failure.Cause
			if cause == nil || cause.Rule != c.rule || !strings.Contains(cause.What.En, c.words) {
				t.Fatalf("want rule %s with %q, got %+v", c.rule, c.words, cause)
			}
			checkCauses(t, p, failed, cause)
		})
	}
}
