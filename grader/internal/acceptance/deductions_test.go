package acceptance

// This file tests which deviations from a lab's handout cost points, and which get only advice, a remark in the
// report. A lab enables this distinction with the setting `only_harm`. "Harm" means a violation of safety or liveness.

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// Each of these programs deviates from the lab's instructions. That may fail a test for only three reasons: it
// violates safety or liveness, a required feature is missing, or MIT's version of the test would fail too.
func TestPointsGoOnlyForHarm(t *testing.T) {
	t.Parallel()
	const expectCommands = `agreement/basic agreement/payload agreement/follower_fails agreement/leader_fails
		agreement/no_majority persistence/churn persistence/unreliable_churn`
	for _, c := range []struct {
		name, lab string
		focus     string // a pattern for the tests that the deviation affects most
		fails     string // all tests that must fail, separated by white space
		advice    string // a regular expression for an expected line "part/test: advice"
	}{
		{
			name: "empty-entry", focus: "election/initial|agreement/.*",
			fails: expectCommands, advice: `election/initial: .*empty entry <nil> at index 1`,
		},
		{name: "named-empty-entry", focus: "agreement/(basic|rejoin)", fails: expectCommands},
		{
			name: "ignores-kill", focus: "persistence/(staged|two_crash|churn)",
			fails: "persistence/staged persistence/two_crash",
		},
		{
			name: "forty-heartbeats", focus: ".*/(counts|heartbeats)",
			fails: "agreement/counts", advice: `election/heartbeats: RPCs per second`,
		},
		{
			name: "bugs/back-up-by-one", focus: ".*/(figure8_unreliable|fast_backup|backup)",
			fails: "partition/figure8_unreliable", advice: `persistence/fast_backup: .* 10 s`,
		},
		{
			// The compaction tests fail because Snapshot never returns.
			name: "bugs/lock-held-while-applying", focus: ".*/(unread|basic)", advice: `agreement/unread: Start.*applyCh`,
			fails: `compaction/basic compaction/install compaction/install_unreliable compaction/install_crash
				compaction/install_crash_unreliable compaction/late_snapshots compaction/unread compaction/interleaved
				compaction/held`,
		},
		{
			// MIT's tests miss this bug, so it may fail only tests that have no counterpart at MIT.
			name: "bugs/install-ignored-by-longer-log", focus: "compaction/.*",
			fails: "compaction/diverged compaction/replaced_log compaction/first_message",
		},
		{
			name: "applies-with-lock", focus: ".*/unread",
			advice: `agreement/unread: Start.*applyCh.* See raft/apply.go.*takes the lock`,
		},
		{
			name: "term-saved-later", focus: "persistence/.*",
			advice: `restarted in term.* See raft/raft.go:\d+, in becomeFollower`,
		},
		{
			name: "leads-after-restart", focus: "persistence/.*",
			advice: `persistence/all_restart: .*leads term \d+ again`,
		},
		{name: "leader-times-out", focus: "election/.*", advice: `election/initial: .*although nothing failed`},
		{name: "vote-keeps-timer", focus: "agreement/old_logs", advice: `agreement/old_logs: elections`},
		{
			name: "bugs/timer-reset-by-any-candidate", focus: "agreement/refused_candidate",
			advice: `agreement/refused_candidate: no leader`,
		},
		{
			name: "snapshot-keeps-the-timer", focus: "compaction/heartbeats",
			advice: `compaction/heartbeats: .*began an election`,
		},
		{
			name: "repairs-after-start", focus: "agreement/.*",
			fails: "agreement/lossy_link", advice: `agreement/rejoin: only 2 of 3`,
		},
		{
			name: "only-start-sends-entries", focus: "agreement/(lossy_link|rejoin)",
			fails: "agreement/lossy_link", advice: `agreement/rejoin: only 2 of 3`,
		},
		{
			name: "shards-polls-controller", focus: "shards/join_leave",
			lab: "shardkv", advice: `without a pause.* in Query.* src/shardkv/server.go:\d+`,
		},
		{name: "wraps-snapshot", focus: "compaction/.*"},
		{name: "getstate-leaves-goroutine", focus: "election/.*"},
		{name: "unused-unsafe", focus: "election/initial"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p, res := example{c.name, c.lab}.checkFailsOnly(t, slices.Sorted(strings.FieldsSeq(c.fails)), c.focus)
			if c.advice == "" {
				return
			}

			if err := explain.FindCauses(t.Context(), p, res); err != nil {
				t.Fatal(err)
			}
			checkAdvice(t, p.Lab(), res, regexp.MustCompile(c.advice))
		})
	}
}

// checkAdvice checks that res contains a line of advice (a remark that costs no points) that matches `want`. It also
// checks two settings that instructors have. If they enforce advice, the lab's test must lose its points, but not as a
// safety violation. If they hide source lines, the advice must not show any.
func checkAdvice(t *testing.T, lab *grader.Lab, res *grader.Result, want *regexp.Regexp) {
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			for _, line := range report.Advice(&test, "en") {
				line = part.Name + "/" + test.Name + ": " + line
				if !want.MatchString(line) {
					t.Log(line)
					continue
				}

				if enforced := lab.EnforceAdvice(&test); enforced.Points != 0 || enforced.Failure.Kind == check.Safety {
					t.Errorf("enforced advice gives %g points, and %+v", enforced.Points, enforced.Failure)
				}
				if shown := strings.Join(report.Advice(view.WithoutLines(&test), "en"), "\n"); strings.Contains(shown, ".go:") {
					t.Errorf("a course that withholds lines shows %s", shown)
				}
				return
			}
		}
	}
	t.Errorf("no advice matches %s", want)
}

// strictLab has tests of the Raft lab, but not its setting `only_harm`. Breaking a rule of Raft therefore fails a test
// even if safety and liveness are unaffected.
var strictLab = fstest.MapFS{"lab.star": {Data: []byte(`lab(name = "strict", parts = [
	"raft/election.star", "raft/agreement.star", "raft/persistence.star", "raft/compaction.star",
])`)}}

// labThatFails returns a lab whose tests fail the named program from testdata/cases, so that the caller has a failure
// to examine. For most programs it returns nil, which selects the ordinary Raft lab.
func labThatFails(name string) fs.FS {
	// The ordinary Raft lab is too lenient with these programs to produce the failures that the callers need.
	harmless := []string{
		"follower-keeps-term", "heartbeat-timer-used-up", "held-lock-and-cut-log", "only-start-sends-entries",
		"own-names-timer", "restarts-as-leader", "term-unsaved-and-unsent",
	}
	if slices.Contains(harmless, name) {
		return strictLab
	}
	return nil
}

// With the setting `only_harm`, a lab deducts points only for violations of safety or liveness. Labs saved by older
// versions of the grader lack that setting. In those labs, breaking a rule of Raft must still fail the test even if it
// does no damage.
func TestOtherLabsFailWithoutHarm(t *testing.T) {
	t.Parallel()
	o := setup{Dir: writeCase(t, "term-saved-later"), Lab: strictLab, Match: regexp.MustCompile("learned_term")}
	if f := grade(t, o).Parts[0].Tests[0].Failure; f == nil || f.Property != string(check.DurableTerm) {
		t.Errorf("expected Durable Term, found %+v", f)
	}
}

// This program's client retries without waiting. In a lab with the lenient setting `only_harm`, the grader would slow
// the client down. The lab below lacks that setting, so the client must fail for sending too many RPCs.
func TestOtherLabsDoNotSlowPolling(t *testing.T) {
	t.Parallel()
	lab := fstest.MapFS{"lab.star": {Data: []byte(`lab(name = "own", extends = "kv", parts = ["kv/faults.star"])`)}}
	o := setup{Dir: ".", Files: programNamed(t, "bugs-kv/clerk-hammers"), Lab: lab, Match: regexp.MustCompile("leaderless")}
	if f := grade(t, o).Parts[0].Tests[0].Failure; f == nil || f.Property != string(check.RPCBudget) {
		t.Errorf("expected RPC Budget, found %+v", f)
	}
}

// This server panics if it can't get its lock within a second. The lab's test agreement/held pauses goroutines for
// longer than that, so the grader itself provokes the panic, and must not deduct points for it.
func TestAWatchdogThatNoticesAPauseCostsNoPoints(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "lock-with-watchdog")}.mustBuild(t)
	test := &mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/held$")}).Parts[0].Tests[0]
	advice := p.Lab().EnforceAdvice(test).Failure
	if test.Failure != nil || advice == nil || advice.Property != string(check.NoPanic) {
		t.Errorf("want only advice about the panic, got %+v and the advice %+v", test.Failure, advice)
	}
}
