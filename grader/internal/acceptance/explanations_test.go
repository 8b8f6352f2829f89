package acceptance

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// Each of these programs fails one run. The explanation must describe that run, the hints must fit the mistake, and
// the event log must end with the event that violated the property.
func TestExplanationsOfCases(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, lab, run string
		strict         bool // use strictLab, in which problems that normally cost no points fail the test
		seed           uint64
		message        string   // a substring of the failure's message
		conclusion     string   // the exact conclusion, or "" for none
		hint           string   // a substring of the first hint, or "" if there must be no hints
		evidence       string   // a substring of one item of evidence, or "" for no check
		steps          []string // prefixes of the last events of the explanation
		log            []string // how the last rows of the event log begin, counting only the failing server
		prints         string   // a substring of a line that a server printed, or "" for no check
	}{
		{
			name: "small-letter-printed", run: "election/initial", seed: 1,
			message: "no leader", hint: "lower-case letter",
			evidence: "lower-case field voteGranted of RequestVoteReply", prints: "votes for S",
			conclusion: "omits-lower-case-field(2, RequestVoteReply, voteGranted)",
		},
		{
			name: "kv-not-registered", lab: "kvraft", run: "service/basic", seed: 1,
			message: "labgob: type not registered for interface: kvraft.Args; call labgob.Register(kvraft.Args{})",
		},
		{
			name: "kv-waits-for-heartbeat", lab: "kvraft", run: "service/speed", seed: 1,
			message: "time for 200 operations", hint: "only when a timer fires",
			conclusion: "An operation took 100 ms on average. For 98 ms of that, server 2 had the operation but sent nothing to the other servers until a timer fired.",
		},
		{
			name: "kv-wrong-until-told", lab: "kvraft", run: "service/answers", seed: 1,
			message: `client 0's Get("a") has not returned`, hint: "The leader replies",
			evidence:   "non-default variable/field WrongLeader",
			conclusion: `The leader, server 0, replied 363 times to client 0's KVServer.Do (WrongLeader:false Err:"ErrNoKey" Value:""), but Get("a") did not return.`,
		},
		{
			name: "loop-variable", run: "election/reelection", seed: 1,
			message: "no leader", hint: "Every peer must get its own call",
			conclusion: "All 28 calls of Raft.RequestVote from server 1 went to server 2, and none to the others.",
		},
		{
			name: "apply-without-order", run: "persistence/churn", seed: 2,
			message: "server 1 applied index 6 right after index 4", hint: "The service runs whatever",
			steps: []string{
				"server 1 applies 1004 at index 4", "server 1 gets server 2's reply to its Raft.AppendEntries",
				"server 1 applies 1006 at index 6",
			},
			log: []string{"applies 1006 at index 6", "failed check: Apply Order"},
		},
		{
			name: "persist-without-snapshot", strict: true, run: "compaction/installed", seed: 1,
			message: "after a crash, the service did not get the installed snapshot back",
			hint:    "A snapshot replaces the beginning of the log",
			steps:   []string{"server 0 restarts"},
			log:     []string{"enters term 5", "failed check: Snapshot Integrity"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := setup{Dir: writeCase(t, c.name), Match: regexp.MustCompile("^" + c.run + "$"), Seed: c.seed, Seeds: 1}
			if c.lab != "" {
				o.Lab, _ = labs.Named(c.lab)
			} else if c.strict {
				o.Lab = strictLab
			}
			f := failureOf(t, o)
			if f == nil {
				t.Fatal("the test passed")
			}

			if !strings.Contains(f.Message.En, c.message) {
				t.Errorf("message %q, want one with %q", f.Message, c.message)
			}
			withIDs(&grader.TestResult{Failure: f})
			if f.Conclusion.En != c.conclusion {
				t.Errorf("conclusion %q, want %q", f.Conclusion, c.conclusion)
			}
			firstHintMatches := len(f.Hints) > 0 && strings.Contains(f.Hints[0].En, c.hint)
			if (c.hint == "" && len(f.Hints) > 0) || (c.hint != "" && !firstHintMatches) {
				t.Errorf("hints %v, want the first with %q", f.Hints, c.hint)
			}

			isEvidence := func(e i18n.Text) bool { return strings.Contains(e.En, c.evidence) }
			if !slices.ContainsFunc(f.Evidence, isEvidence) && c.evidence != "" {
				t.Errorf("evidence %q, want some with %q", f.Evidence, c.evidence)
			}
			isPrint := func(p grader.Print) bool { return strings.Contains(p.Text, c.prints) }
			if !slices.ContainsFunc(f.Prints, isPrint) && c.prints != "" {
				t.Errorf("prints %+v, want one with %q", f.Prints, c.prints)
			}

			checkLastEvents(t, "steps", f.Steps, c.steps)
			onOtherServer := func(e grader.TimelineEvent) bool { return e.Server != f.Server }
			checkLastEvents(t, "event log", slices.DeleteFunc(slices.Clone(f.Events), onOtherServer), c.log)
		})
	}
}

// checkLastEvents checks that the list of events ends as expected. want has a text prefix for each of the last events.
func checkLastEvents(t *testing.T, name string, events []grader.TimelineEvent, want []string) {
	t.Helper()
	if len(events) < len(want) {
		t.Fatalf("%s: found %+v, want it to end with %q", name, events, want)
	}
	for i, e := range events[len(events)-len(want):] {
		if !strings.HasPrefix(e.What.En, want[i]) {
			t.Errorf("%s: found %q, want %q", name, e.What, want[i])
		}
	}
}

// failureOf grades one test and returns its failure, or nil.
func failureOf(t *testing.T, o setup) *grader.Failure {
	t.Helper()
	res, err := tryGrade(t, o)
	if err != nil {
		t.Fatal(err)
	}
	return res.Parts[0].Tests[0].Failure
}

// FindPointOfNoReturn searches for the time in a run at which the failure became certain. That time must not be later
// than the failure.
func TestPointOfNoReturn(t *testing.T) {
	t.Parallel()
	o := setup{Dir: writeCase(t, "leader-id-zero"), Match: regexp.MustCompile("^election/reelection$"), Seed: 1, Seeds: 10}
	program := o.mustBuild(t)
	res, err := grader.Grade(t.Context(), program, o.spec(), grader.Options{})
	if err != nil {
		t.Fatal(err)
	}

	r, err := program.Reproducer(&res.Parts[0].Tests[0])
	if err != nil {
		t.Fatal(err)
	}
	found, err := grader.FindPointOfNoReturn(t.Context(), program, r, grader.Options{})
	if err != nil || found == nil || found.Before > found.Time || found.Time > r.Time {
		t.Errorf("found %+v, %v, want a moment before the failure at %d", found, err, r.Time)
	}
}

// The buggy server holds its lock while it sends on applyCh, and the scenario agreement/unread stops reading that
// channel. The report must mention the unread channel instead of claiming that the lock is held forever.
func TestReportNamesUnreadChannel(t *testing.T) {
	t.Parallel()
	files, err := bugNamed(t, "lock-held-while-applying").Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}
	f := failureOf(t, setup{Dir: ".", Files: files, Lab: strictLab, Match: regexp.MustCompile("^agreement/unread$"), Seeds: 1})
	if f == nil {
		t.Fatal("the test passed")
	}

	if !strings.Contains(f.Message.En, "is stuck while its service doesn't read applyCh") {
		t.Errorf("message %q", f.Message)
	}
	if !slices.ContainsFunc(f.Events, func(e grader.TimelineEvent) bool { return strings.HasPrefix(e.What.En, "its service stops") }) {
		t.Errorf("event log %+v", f.Events)
	}
}
