package acceptance

// This file tests which violations the grader tolerates.
//
// Some tests of the labs pause goroutines for seconds (the API calls a pause a "hold"). A pause can make a correct
// server fail, for example if the server has a watchdog that panics when a lock is held too long. The grader tolerates
// this violation if the same seed passes without pauses, and records it in RunResult.Excused. Real bugs must still
// fail.

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// gradeTest builds a program, and grades it with one test, given as "part/test". An empty lab means the Raft lab.
func gradeTest(t *testing.T, files source, lab, test string) (*grader.Program, *grader.TestResult) {
	p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, lab).Files()}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + test + "$")})
	return p, &res.Parts[0].Tests[0]
}

// fromCase returns the program testdata/cases/NAME.txtar.
func fromCase(name string) source {
	return func(t *testing.T) fs.FS { return os.DirFS(writeCase(t, name)) }
}

func TestRealBugsFailDespitePauses(t *testing.T) {
	t.Parallel()
	// This server's watchdog calls panic when the grader pauses a goroutine for long. The grader tolerates that
	// deliberate panic. The edit replaces it with an index out of range, which must fail the test.
	indexOutOfRange := fromCase("lock-with-watchdog").with(`panic\(.*\)`, "_ = []int{}[time.Now().Year()]")
	for _, c := range []struct {
		name      string
		files     source
		lab, test string
		firstSeed uint64
		want      check.Property
	}{
		// Only about one seed in twelve leads to this deadlock.
		{"a client's call never returns", fromCase("rsm-deadlocks-after-timeout"), "kvraft", "service/walk", 9, check.NoDeadlock},
		{"another lock stays held", fromCase("ticker-keeps-a-lock"), "", "agreement/held", 1, check.Recovery},
		{"the library panics", fromCase("negative-ticker"), "", "agreement/held", 1, check.NoPanic},
		{"the runtime panics", indexOutOfRange, "", "agreement/held", 1, check.NoPanic},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: c.files(t), Lab: labNamed(t, c.lab).Files()}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + c.test + "$"), Seed: c.firstSeed})
			if f := res.Parts[0].Tests[0].Failure; f == nil || f.Property != string(c.want) {
				t.Errorf("want %s, got %+v", c.want, f)
			}
		})
	}
}

// The grader tolerates a deliberate panic that its own pausing of goroutines provoked. It must do so even if the
// panic's message looks like an error of the Go runtime.
func TestAWatchdogsWordsDoNotMatter(t *testing.T) {
	t.Parallel()
	files := fromCase("lock-with-watchdog").with(`panic\(.*\)`, `panic("runtime error: sync: stuck")`)
	_, res := gradeTest(t, files, "", "agreement/held")
	excused := slices.ContainsFunc(res.Runs, func(run grader.RunResult) bool { return run.Excused == check.NoPanic })
	if res.Failure != nil || !excused {
		t.Errorf("want a run that is excused, got %+v and the failure %+v", res.Runs, res.Failure)
	}
}

// This server panics whether or not the grader pauses its goroutines, so the panic must fail the test.
func TestAPanicThatNeedsNoPauseFails(t *testing.T) {
	t.Parallel()
	p, res := gradeTest(t, fromCase("snapshot-panics"), "", "compaction/held")
	i := slices.IndexFunc(res.Runs, func(run grader.RunResult) bool { return run.NoHolds })
	if res.Status != grader.Failed || i < 0 {
		t.Fatalf("want a run that fails without pauses, got %+v", res.Runs)
	}

	// The failure comes from a run without paused goroutines. Record and Repeat must reproduce that run, so they must
	// leave out the pauses too.
	which := grader.Run{Part: res.Part, Test: res.Name, Seed: res.Runs[i].Seed}
	rec, err := recording.New(t.Context(), p, which, 0)
	if err != nil {
		t.Fatal(err)
	}
	repeated, err := p.Repeat(t.Context(), which, rec.Outcome)
	if err != nil {
		t.Fatal(err)
	}
	if want := res.Runs[i].Hash; rec.Outcome.Run.Hash != want || repeated.Run.Hash != want {
		t.Errorf("want the run %.8s, got %.8s and %.8s", want, rec.Outcome.Run.Hash, repeated.Run.Hash)
	}
}

// These servers deviate from MIT's lab instructions, but they pass MIT's tests and violate neither safety nor
// liveness. They get advice and lose no points.
func TestHarmlessDeviationsAreOnlyAdvice(t *testing.T) {
	t.Parallel()
	commandWithBothFlags := folder("correct").with(`CommandValid: +true,`, "$0 SnapshotValid: true,")
	for _, c := range []struct {
		files        source
		test, advice string
	}{
		{fromCase("getstate-gives-up"), "election/votes_of_old_terms", "term went back"},
		{fromCase("snapshot-has-both-flags"), "compaction/install", "CommandValid = false in a snapshot"},
		{commandWithBothFlags, "agreement/basic", "SnapshotValid = false in a command"},
	} {
		t.Run(c.advice, func(t *testing.T) {
			t.Parallel()
			_, res := gradeTest(t, c.files, "", c.test)
			advice := strings.Join(report.Advice(res, "en"), "\n")
			if res.Failure != nil || !strings.Contains(advice, c.advice) {
				t.Errorf("want only advice, got %q and the failure %+v", advice, res.Failure)
			}
		})
	}
}
