package acceptance

// The files sentences*_test.go check that the cause in a report is true. A diagnosis rule describes a cause in a
// sentence, such as "Server 1 lowers its term from 3 to 2." The sentence also has an ID and arguments: "lowers-term", 1,
// 3 and 2. Each ID has a check function here (causeSentence), which gets the arguments and never reads the text. It
// looks for the claimed events in the run's trace and in the servers' variables.
//
// These files don't call the packages that find causes, so a bug in a rule can't hide itself.

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/sim"
)

// A causeSentence is the check of one sentence that a diagnosis rule can produce.
type causeSentence struct {
	rule string
	// key is the ID of the sentence. If the sentence has parts, their IDs follow, as in "loses-unsaved+term".
	key string
	// check is a function that takes a *claim, and then the arguments of the sentence, with those of each part in the
	// part's place. It takes an int or a clientID for %d, a string for %s, a string such as "1.250" for %.3f, and a
	// snapshotPhrase for the description of a snapshot.
	//
	// If the first argument is an int or a clientID, it must be the node that the cause is about.
	check any
}

// A clientID is the number of a client or a controller. These numbers begin at 0, unlike their node IDs.
type clientID int

// wholeSeconds is a duration at the beginning of a sentence, where an int would stand for a server.
type wholeSeconds int

var causeSentences = slices.Concat(electionSentences, logSentences, diskSentences, serviceSentences, stallSentences,
	clientSentences, evidentSentences, lockSentences, observerSentences)

// rulesWithoutSentence lists the diagnosis rules that claim nothing about the run, and so need no entry in
// causeSentences. Most of them only point at source lines. The rule "unwritten" describes the code, and
// unwritten_test.go checks it.
var rulesWithoutSentence = []string{
	"stopped", "lock-taken", "answer-source", "handler-loops", "client-waits", "snapshot-index", "unwritten",
	"values-differ", // only in stored results
}

// flatSentence is a sentence in the form that a causeSentence expects.
type flatSentence struct {
	key  string
	args []any
}

// flatten replaces the parts of s by their arguments, and converts all arguments to the types that checks take.
func flatten(s sentence.Sentence) flatSentence {
	flat := flatSentence{key: s.ID}
	for _, arg := range s.Args {
		part, isPart := arg.(sentence.Sentence)
		switch v := reflect.ValueOf(arg); {
		case isPart && part.Text.IsZero(): // an optional part that is absent
		case isPart && snapshotChecks[part.ID] != nil:
			flat.args = append(flat.args, snapshotPhrase(part))
		case isPart:
			inner := flatten(part)
			flat.key += "+" + inner.key
			flat.args = append(flat.args, inner.args...)
		case v.CanInt():
			flat.args = append(flat.args, int(v.Int()))
		case v.CanUint():
			flat.args = append(flat.args, int(v.Uint()))
		case v.CanFloat():
			flat.args = append(flat.args, fmt.Sprintf("%.3f", arg))
		default:
			flat.args = append(flat.args, fmt.Sprint(arg))
		}
	}
	return flat
}

// withIDs makes the English report on a failed test show the data of its cause's sentence, such as
// "lowers-term(1, 3, 2)", instead of the text. A test can then search the report without depending on the wording.
func withIDs(failed *grader.TestResult) *grader.TestResult {
	f := failed.Failure
	if f == nil || f.Cause == nil || f.Cause.What.IsZero() {
		return failed
	}
	if f.Conclusion == f.Cause.What {
		f.Conclusion.En = f.Cause.Sentence.Data()
	}
	f.Cause.What.En = f.Cause.Sentence.Data()
	return failed
}

// allWithIDs applies withIDs to each test of a result.
func allWithIDs(res *grader.Result) *grader.Result {
	for _, part := range res.Parts {
		for i := range part.Tests {
			withIDs(&part.Tests[i])
		}
	}
	return res
}

// A claim is a sentence from a report, which states what a server did at a certain time of a run.
//
// The methods whose names start with "require" look for a fact in the run, and reject the claim by panicking if the
// fact is missing. By default, they look at what c.server does at c.time.
type claim struct {
	*failedRun
	rule   string
	server int // a node ID; clients are numbered after the servers
	time   sim.Time
	text   i18n.Text // what the report shows
	said   sentence.Sentence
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
	flat := flatten(c.said)
	i := slices.IndexFunc(causeSentences, func(s causeSentence) bool { return s.rule == c.rule && s.key == flat.key })
	switch {
	case c.text != c.said.Text:
		return fmt.Errorf("its ID and its arguments belong to another text: %q", c.said.Text)
	case strings.Contains(c.text.En+c.text.Zh, "%!"):
		return errors.New("its arguments don't fit its format")
	case i < 0:
		return fmt.Errorf("the rule has no check for %q. Add one to causeSentences", flat.key)
	}
	return c.call(reflect.ValueOf(causeSentences[i].check), flat.args)
}

// plainArgument matches the strings that a sentence may contain: a name, seconds, or the fields of a message.
var plainArgument = regexp.MustCompile(`^(\w+|\d+\.\d{3}|\{.*\})$`)

// call calls a sentence's check function with the arguments, and returns the first failed requirement as an error.
func (c *claim) call(check reflect.Value, args []any) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case claimError:
			err = p
		default:
			panic(p)
		}
	}()

	if want := check.Type().NumIn() - 1; len(args) != want {
		return fmt.Errorf("it has %d arguments, but its check takes %d", len(args), want)
	}
	in := []reflect.Value{reflect.ValueOf(c)}
	for i, arg := range args {
		v, want := reflect.ValueOf(arg), check.Type().In(i+1)
		if v.Kind() != want.Kind() || (v.Kind() == reflect.String && !plainArgument.MatchString(v.String())) {
			return fmt.Errorf("its check doesn't take %#v as argument %d", arg, i+1)
		}
		in = append(in, v.Convert(want))
	}

	switch subject := in[1].Interface().(type) {
	case int:
		c.require(subject == c.server, "it is about node %d", c.server)
	case clientID:
		c.require(int(subject) == c.server-c.servers, "it is about node %d", c.server)
	}
	check.Call(in)
	return nil
}

// withWrongNumbers returns false copies of the claim. In each copy, one number is increased by the given amount.
func (c claim) withWrongNumbers(by int) (claims []claim) {
	for _, said := range falsify(c.said, by) {
		wrong := c
		wrong.said = said
		claims = append(claims, wrong)
	}
	return claims
}

// falsify returns a copy of s for each number in s or its parts, with that number increased. A time is increased
// once by seconds, and once by milliseconds.
func falsify(s sentence.Sentence, by int) (copies []sentence.Sentence) {
	for i, arg := range s.Args {
		replace := func(value any) {
			wrong := s
			wrong.Args = slices.Clone(s.Args)
			wrong.Args[i] = value
			copies = append(copies, wrong)
		}

		part, isPart := arg.(sentence.Sentence)
		switch v := reflect.ValueOf(arg); {
		case isPart:
			for _, wrong := range falsify(part, by) {
				replace(wrong)
			}
		case v.CanInt():
			replace(int(v.Int()) + by)
		case v.CanUint():
			replace(int(v.Uint()) + by)
		case v.CanFloat():
			replace(v.Float() + float64(by))
			replace(v.Float() + float64(by)/1000)
		}
	}
	return copies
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
				t.Errorf("the check of rule %s accepts %v", c.rule, flatten(wrong.said))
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
		claims = append(claims, claim{run, c.Rule, c.Server, c.Time, c.What, c.Sentence})
		for _, other := range c.Others {
			claims = append(claims, claim{run, other.Rule, other.Server, other.Time, other.What, other.Sentence})
		}
	}
	for _, s := range result.WrongSteps {
		claims = append(claims, claim{run, string(s.Rule), s.Server, s.Time, s.What, s.Sentence})
	}
	return slices.CompactFunc(claims, func(a, b claim) bool {
		return a.rule == b.rule && a.server == b.server && a.time == b.time && a.text == b.text
	})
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
		unknown.text = c.text.Add(i18n.Verbatim(" The moon is full."))
		unchecked := c
		unchecked.said = c.said.Add(sentence.New("moon", " The moon is full.", "月亮是圆的。"))
		unchecked.text = unchecked.said.Text
		otherRule := c
		otherRule.rule = "term-falls"
		for _, wrong := range append(c.withWrongNumbers(1), earlier, unknown, unchecked, otherRule) {
			if wrong.verify() == nil {
				t.Errorf("%s: accepted %q as %v at %d for rule %s",
					name, wrong.text, flatten(wrong.said), wrong.time, wrong.rule)
			}
		}
	}
}

// TestVerdicts already verifies the descriptions of causes that the planted bugs produce. The programs below trigger
// descriptions that no planted bug does.
func TestSentencesOfCases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, test, rule, data string }{
		{"appends-twice", "agreement/basic", "wrong-command", "applies-same-command"},
		{"applies-whole-log", "agreement/steady_load", "uncommitted", "applies-uncommitted"},
		{"follower-keeps-term", "election/reelection", "term-ignored", "ignores-request-term"},
		{"installs-any-snapshot", "compaction/late_snapshots", "old-snapshot", "moves-log-start-back"},
		{"only-start-sends-entries", "agreement/rejoin", "not-sent", "sends-no-entries"},
		{"restarts-as-leader", "persistence/all_restart", "not-elected", "leads-after-restart"},
		{"sends-current-term", "agreement/rejoin", "wrong-request", "sends-wrong-entry-term"},
		{"snapshot-not-read", "compaction/own_snapshots", "wrong-snapshot", "restarted-at"},
		{"snapshot-without-data", "compaction/install", "wrong-snapshot", "sends-wrong-snapshot.*empty-data"},
		{"voter-commits-log", "agreement/old_leader", "follower-commit", "commits-alone"},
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
			if cause == nil || cause.Rule != c.rule || !regexp.MustCompile(c.data).MatchString(cause.Sentence.Data()) {
				t.Fatalf("want rule %s with %q, got %+v", c.rule, c.data, cause)
			}
			checkCauses(t, p, failed, cause)
		})
	}
}
