package acceptance

// This file grades programs whose verdict at MIT depends on how the course's tester treats a server.

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestCourseTestsTreatAServerLikeTheTester(t *testing.T) {
	t.Parallel()
	const installs = "compaction/install(_crash)?(_unreliable)?"
	for _, c := range []struct {
		program, lab, tests string
		fails               check.Property // the property for which each test fails, or ""
		says                string         // a part of each failure's message, or else of the warning about "go test"
	}{
		{"raft-reads-the-snapshot", "", installs + "|compaction/(installed|diverged)", "", ""},
		{"snapshot-inside-the-raft-state", "", installs + "|compaction/basic", check.LogSize, "a copy of the snapshot"},
		{"type-registered-in-persist", "", "compaction/(init|all_crash|installed)", "", ""},
		{"kv-registers-late", "kvraft", "snapshots/recover", "", ""},
		{"kv-mixes-gob-and-labgob", "kvraft", "snapshots/recover", "", ""},
		{"commits-with-the-next-command", "", "agreement/(rejoin|no_majority)", check.Agreement, "within 2 s"},
		{"kill-never-returns", "", "election/initial|persistence/(staged|two_crash)", check.NoDeadlock, "Kill on server"},
		{"kill-closes-twice", "", "election/initial", check.NoPanic, "after the test called Kill"},
		{"kill-closes-a-handlers-channel", "", "compaction/all_crash", check.NoPanic, "called Kill to crash server"},
		{"kill-waits-for-a-commit", "", "persistence/figure8", check.KillStops, "called Kill to crash server"},
		{"kill-waits-for-its-goroutines", "", "persistence/(figure8|churn)|compaction/all_crash", "", "Kill on server"},
		{"kill-expects-no-reply", "", "persistence/(churn|unreliable_churn)", "", ""},
		{"spins-after-kill", "", "election/initial|persistence/all_restart", "", ""},
		{"start-blocks-after-kill", "", "persistence/churn", "", "Start blocks"},
		{"make-sends-on-applych", "", "compaction/(init|all_crash)", check.NoDeadlock, "Make has not returned"},
		{"saved-lastapplied-in-2026", "", "persistence/(all_restart|staged|two_crash)", "", ""},
		{"shards-put-never-in-doubt", "shardkv", ".*/(many_groups|rivals|replaced)_unreliable", "", ""},
		{"one-request-in-flight", "", "compaction/install(_unreliable)?", "", "120 s"},
		{"compaction-at-sixty-entries", "", installs + "|compaction/(basic|installed|end_of_term)", "", ""},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.program), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^(" + c.tests + ")$")})
			if c.fails == "" {
				checkAllPass(t, res)
				_, warning, warns := strings.Cut(report.Tally(res, "en"), "go test may fail")
				if warns != (c.says != "") || !strings.Contains(warning, c.says) {
					t.Errorf("got the warning %q, want %q", warning, c.says)
				}
				return
			}

			for _, part := range res.Parts {
				for _, test := range part.Tests {
					if f := test.Failure; f == nil {
						t.Errorf("%s passes", test.Name)
					} else if f.Property != string(c.fails) || !strings.Contains(f.Message.En, c.says) {
						t.Errorf("%s violates %s: %v; want %s and %q", test.Name, f.Property, f.Message, c.fails, c.says)
					}
				}
			}
		})
	}
}

// This program fails MIT's part B only now and then, so a warning is as good as a failure.
func TestANewLeaderThatPausesIsNotPromisedAPass(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "new-leader-pauses")}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Parts: []string{"election", "agreement"}})
	if course, _ := failedTests(res); len(course) == 0 && !strings.Contains(report.Tally(res, "en"), "go test may fail") {
		t.Error("all of the course's tests pass without a warning")
	}
}

func TestTwoLeadersFailOnlyTheCourseTestsThatLookForThem(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "followers-claim-to-lead")}.mustBuild(t)
	checkAllPass(t, mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/basic$")}))

	f := firstFailure(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/follower_fails$")}))
	if f == nil || f.Property != string(check.ElectionSafety) {
		t.Errorf("got the failure %+v, want two leaders", f)
	}
}

func TestAReportShowsAnIgnoredDecodeError(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "type-registered-in-persist-2026")}.mustBuild(t)
	f := firstFailure(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^compaction/init$")}))
	if f == nil {
		t.Fatal("compaction/init passes, want a failure")
	}
	if want := "not registered"; len(f.KeyEvidence) == 0 || !strings.Contains(f.KeyEvidence[0].En, want) {
		t.Fatalf("KeyEvidence = %q, want %q in its first sentence; the failure is %+v", f.KeyEvidence, want, f)
	}
}

func TestSavedFailuresAndScenariosKeepTheHabits(t *testing.T) {
	t.Parallel()
	p, failed := gradeTest(t, fromCase("make-sends-on-applych"), "", "compaction/init")
	saved, err := p.Reproducer(failed)
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if _, err := saved.WriteTo(&file); err != nil {
		t.Fatal(err)
	}
	saved, err = grader.ReadReproducer(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := saved.Program(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer loaded.Close()

	again, _, err := explain.Replay(t.Context(), loaded, saved)
	if err != nil || again.Runs[0].Hash != saved.Hash {
		t.Errorf("the replay differs from the saved run, with the error %v", err)
	}
	small, err := grader.Shrink(t.Context(), loaded, saved, grader.Options{})
	if err != nil || small.Test.Failure == nil {
		t.Errorf("want a failing scenario, got %+v and the error %v", small, err)
	}
}

func TestAFailureOfKillAtACrashReplays(t *testing.T) {
	t.Parallel()
	p, failed := gradeTest(t, fromCase("kill-closes-a-handlers-channel"), "", "compaction/all_crash")
	isKill := func(e grader.TimelineEvent) bool { return e.What.En == "the test calls Kill" }
	if !slices.ContainsFunc(failed.Failure.Events, isKill) {
		t.Errorf("the event log has no row for Kill: %+v", failed.Failure.Events)
	}

	saved, err := p.Reproducer(failed)
	if err != nil {
		t.Fatal(err)
	}
	again, _, err := explain.Replay(t.Context(), p, saved)
	if err != nil || again.Runs[0].Hash != saved.Hash {
		t.Errorf("the replay differs from the saved run, with the error %v", err)
	}
	if _, err := grader.Shrink(t.Context(), p, saved, grader.Options{}); !errors.Is(err, grader.ErrNoScript) {
		t.Errorf("Shrink returned %v, want ErrNoScript", err)
	}
}

func TestKillAtACrashChangesNeitherTheScheduleNorTheBudget(t *testing.T) {
	t.Parallel()
	// The wrapper hides the method Detach, so these servers crash without Kill.
	wrap := func(factory sim.Factory) sim.Factory {
		return func(node, incarnation int, seed uint64) sim.Server {
			return struct{ sim.Server }{factory(node, incarnation, seed)}
		}
	}
	for _, name := range []string{"kill-waits-for-its-goroutines", "spins-after-kill"} {
		p := setup{Dir: writeCase(t, name)}.mustBuild(t)
		run := grader.Run{Part: "persistence", Test: "figure8", Seed: 2}
		with, err := p.Run(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		without, err := p.WithServers(wrap).Run(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		if with.Run.Hash != without.Run.Hash || with.Run.Fuel != without.Run.Fuel {
			t.Errorf("%s: got %+v with Kill, and %+v without", name, with.Run, without.Run)
		}
	}
}

// MIT's tests shut down a group that has left, but hardly ever while a replaced controller still needs it.
func TestAControllerThatAsksADepartedGroupGetsAdvice(t *testing.T) {
	t.Parallel()
	for want, files := range []source{solutions.Shards2025, fromCase("controller-asks-a-departed-group")} {
		p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, "shardkv").Files()}.mustBuild(t)
		out, err := p.Run(t.Context(), grader.Run{Part: "fencing", Test: "sweep_late", Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure != nil || len(out.Run.Harmless) != want {
			t.Errorf("got the failure %+v and the advice %+v, want a pass with %d remarks", out.Failure, out.Run.Harmless, want)
		}
	}
}

func TestAHuntAcceptsCodeThatReliesOnTheTester(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"raft-reads-the-snapshot", "type-registered-in-persist"} {
		p := setup{Dir: writeCase(t, name)}.mustBuild(t)
		res, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: 20}, grader.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if res.Found != nil {
			t.Errorf("%s fails this scenario:\n%s", name, res.Found.Script)
		}
	}
}

// The replacement for encoding/gob imports labgob, so labgob can't import it in turn.
func TestAHelperInLabgobMayUseGob(t *testing.T) {
	t.Parallel()
	root := writeBase(t, "y2024")
	for name, text := range map[string]string{
		"src/labgob/plain.go": "package labgob\nimport \"encoding/gob\"\nfunc Plain() *gob.Encoder { return nil }",
		"src/raft/plain.go":   `package raft; import ("encoding/gob"; "6.5840/labgob"); var _ *gob.Encoder = labgob.Plain()`,
	} {
		file := filepath.Join(root, filepath.FromSlash(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	setup{Dir: root}.mustBuild(t)
}
