package acceptance

// This file tests "grade hunt". A hunt runs random scenarios of faults and requests until one fails, and then shrinks
// that scenario to a short script.

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/lab/hunt"
	"github.com/raftlab/raftlab/labs"
)

const (
	// huntCPU is the time within which a hunt (a search with random scenarios) must find a bug. It is CPU time, so
	// other load on the machine doesn't affect the test.
	huntCPU = time.Minute
	// huntScenarios is the maximum number of scenarios in a hunt. Running all of them takes longer than huntCPU.
	huntScenarios = 1500
)

// rareBugs lists the bugs that TestHuntFinds uses with -soak. They cause a failure only if particular servers win
// particular elections.
var rareBugs = []string{"bugs/old-append-reply-counted", "bugs/old-votes-counted"}

// plantedIn returns the planted bugs of a folder in testdata.
func plantedIn(t *testing.T, dir string) []fixture {
	return filter(plantedBugs(t), func(f fixture) bool { return strings.HasPrefix(f.name, dir+"/") })
}

// "grade hunt" must find each selected Raft bug within the time huntCPU. The violated property must be one that the
// bug's file lists.
func TestHuntFinds(t *testing.T) {
	names := []string{"bugs/commit-without-followers"}
	if *soakFlag {
		names = rareBugs
	}
	bugs := selectPrograms(t, plantedIn(t, "bugs"), false, names...)
	huntBugs(t, bugs, len(bugs))
}

// "grade hunt" must find 90% of the bugs planted in the key/value service and the lock. It can't find all of them,
// because it doesn't check resource limits, such as the number of RPCs.
func TestHuntFindsInServices(t *testing.T) {
	bugs := selectPrograms(t, plantedIn(t, "bugs-kv"), *soakFlag, "bugs-kv/answer-to-the-last-asker")
	enough := (9*len(bugs) + 9) / 10 // 90%, rounded up
	huntBugs(t, bugs, enough)
}

// huntBugs searches for a failing random scenario of each program with a planted bug. At least minFound bugs
// must be found, each within the time huntCPU. 90% of the failing scenarios must shrink to a short script. The
// violated property must always be in Bug.Properties.
func huntBugs(t *testing.T, bugs []fixture, minFound int) {
	found, shrunk, short := 0, 0, 0
	for _, program := range bugs {
		b := program.bug
		lab, _ := labs.Named(b.Lab)
		p, err := setup{Dir: ".", Files: program.files(t), Lab: lab}.build(t)
		if err != nil {
			t.Errorf("%s: %v", b.Name, err)
			continue
		}

		begin := cpuTime()
		var cpuToFind time.Duration
		progress := func(p grader.Progress) {
			if p.Stage == grader.StageShrink && cpuToFind == 0 {
				cpuToFind = cpuTime() - begin
			}
		}
		r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: huntScenarios}, grader.Options{Progress: progress})
		cpu := cpuTime() - begin
		if cpuToFind == 0 { // nothing was shrunk
			cpuToFind = cpu
		}
		p.Close() // keeping all programs open until the test ends would use too much memory

		switch {
		case err != nil:
			t.Errorf("%s: %v", b.Name, err)
		case r.Found == nil:
			t.Logf("MISSED   %-32s %d scenarios, %.0f s virtual, %.1f CPU s",
				b.Name, r.Scenarios, float64(r.Virtual)/1e9, cpu.Seconds())
		default:
			f := r.Found.Test.Failure
			line := fmt.Sprintf("%-32s scenario %4d, %5.1f CPU s; %2d actions of %3d, %3d runs, %5.1f CPU s; %s: %s",
				b.Name, r.Found.Scenario, cpuToFind.Seconds(),
				r.Found.Actions, r.Found.ActionsBefore, r.Found.ScenariosTried,
				(cpu - cpuToFind).Seconds(), f.Property, f.Message)
			if !slices.Contains(b.Properties, check.Property(f.Property)) {
				t.Errorf("MISNAMED %s\n    accepted: %v", line, b.Properties)
				break
			}
			if cpuToFind > huntCPU {
				t.Logf("SLOW     %s", line) // counts as missed
				break
			}

			found++
			// A service's missed deadline or limit is never shrunk, because correct code might fail the result.
			if r.Found.ScenariosTried > 0 {
				shrunk++
				if r.Found.Actions <= hunt.ShortScenario {
					short++
				}
			} else if p.Lab().Service.Model == "" || f.Kind == check.Safety || f.Kind == check.Fault {
				t.Errorf("UNSHRUNK %s\n    ScenariosTried = 0, want a shrunk scenario for the Kind %s", line, f.Kind)
			}
			t.Log("found    " + line)
			if testing.Verbose() {
				t.Log("\n" + r.Found.Script)
			}
		}
	}

	if found < minFound {
		t.Errorf("%d of %d found, expected %d", found, len(bugs), minFound)
	}
	t.Logf("%d of %d found, %d of these with at most %d actions", found, len(bugs), short, hunt.ShortScenario)
	if 10*short < 9*shrunk {
		t.Errorf("%d of %d scripts have at most %d actions, expected nine of ten", short, shrunk, hunt.ShortScenario)
	}
}

// The website calls grader.Hunt for one scenario at a time. These calls must run the same scenarios as a single long
// call. The test checks this by comparing the total virtual time.
func TestHuntInSteps(t *testing.T) {
	p := explain.Watch(grader.Reference(labNamed(t, "")))
	search := func(h grader.HuntSpec) *grader.HuntResult {
		t.Helper()
		r, err := grader.Hunt(t.Context(), p, h, grader.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}

	whole := search(grader.HuntSpec{Scenarios: 3})
	for i := range whole.Scenarios {
		whole.Virtual -= search(grader.HuntSpec{First: i, Scenarios: 1}).Virtual
	}
	if whole.Virtual != 0 {
		t.Errorf("the steps differ from the whole search by %d ns of virtual time", whole.Virtual)
	}
}

var scenariosFlag = flag.Int("scenarios", tier.Pick(5, 20), "try `N` random scenarios on each correct server")

// "grade hunt" must find no failing scenario for correct servers.
func TestHuntIsSilent(t *testing.T) {
	t.Parallel()
	type server struct {
		what        string
		dir         string
		files       fs.FS
		lab         fs.FS
		onReference bool
	}
	scenarios := *scenariosFlag
	servers := []server{
		{what: "the core"},
		{what: "a Raft", dir: "../../testdata/correct"},
		{what: "an actor", dir: "../../testdata/variants/actor"},
		{what: "a service", dir: ".", files: solutions.KV(t), lab: labNamed(t, "kv").Files()},
		{
			what: "a service on the core",
			dir:  ".", files: solutions.KV(t), lab: labNamed(t, "kv").Files(), onReference: true,
		},
		{what: "a lock", dir: ".", files: solutions.KV(t), lab: labNamed(t, "lock").Files()},
		{
			what: "the course's, 2024",
			dir:  solutions.KVRaftYear(t, "2024").WriteSolution(t), lab: labNamed(t, "kvraft").Files(),
		},
		{
			what: "the course's, 2025",
			dir:  solutions.KVRaftYear(t, "2025").WriteSolution(t), lab: labNamed(t, "kvraft").Files(),
		},
	}

	for _, x := range servers {
		p := setup{Dir: x.dir, Files: x.files, Lab: x.lab, OnReference: x.onReference}.mustBuild(t)
		r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: scenarios}, grader.Options{})
		switch {
		case err != nil:
			t.Fatal(err)
		case r.Found != nil:
			t.Errorf("%s: scenario %d: %s: %s\n%s",
				x.what, r.Found.Scenario, r.Found.Test.Failure.Property, r.Found.Test.Failure.Message, r.Found.Script)
		default:
			t.Logf("%-26s %d scenarios, %.0f s virtual in %.1f s: nothing broke",
				x.what, r.Scenarios, float64(r.Virtual)/1e9, r.Timing.Run.Seconds())
		}
	}
}

// "grade watch" hunts without being asked, so a hunt must not accuse an unusual design either. With -soak, the test
// hunts every finished valid program whose lab has a hunt.
func TestHuntAccusesNoDesign(t *testing.T) {
	t.Parallel()
	finished := filter(fixtures(t), func(f fixture) bool { return f.bug == nil && len(f.missingParts) == 0 })
	for _, f := range selectPrograms(t, finished, *soakFlag, "designs/prevote") {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files(), OnReference: f.onReference}.mustBuild(t)
			r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: *scenariosFlag}, grader.Options{Workers: 1})
			switch {
			case errors.Is(err, grader.ErrNoTests):
				t.Skip(err)
			case err != nil:
				t.Fatal(err)
			case r.Found != nil:
				failure := r.Found.Test.Failure
				t.Errorf("scenario %d: %s: %s\n%s", r.Found.Scenario, failure.Property, failure.Message, r.Found.Script)
			}
		})
	}
}

// A stricter hunt fails these programs in its first scenario, for something that the tests allow. The service is valid
// only without snapshots: a later scenario rightly fails it, as kvraft's tests do, when a snapshot skips its index.
func TestHuntAllowsWhatTheTestsAllow(t *testing.T) {
	t.Parallel()
	for name, lab := range map[string]string{
		"bugs/candidacy-saved-when-elected":   "raft",   // its mistake is harmless
		"designs/shardkv-waits-for-its-index": "kvraft", // a deposed leader needs the requests of other clients
	} {
		f := filter(fixtures(t), func(f fixture) bool { return f.name == name })[0]
		p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, lab).Files()}.mustBuild(t)
		r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: 1}, grader.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Found != nil {
			t.Errorf("%s fails:\n%s", name, r.Found.Script)
		}
	}
}

// Only the tests with snapshots fail a Raft that applies index 0, and 2020 has none.
func TestHuntAllowsIndex0IfAllTestsDo(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]grader.Status{
		"applies-placeholder":         grader.Failed,
		"applies-placeholder-in-2020": grader.Passed,
	} {
		p := setup{Dir: writeCase(t, name)}.mustBuild(t)
		r, err := grader.Hunt(t.Context(), p, grader.HuntSpec{Scenarios: 1}, grader.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Status != want {
			t.Errorf("%s: the hunt has the status %v, want %v", name, r.Status, want)
		}
	}
}

// The failures of testdata/example-bug depend on the exact time at which a message arrives. grader.Shrink must still
// reduce each failing run to a short script.
func TestFailuresOfTheExampleBugShrink(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/example-bug"}.mustBuild(t)
	for _, seed := range []uint64{1, 11} {
		spec := grader.Spec{Match: regexp.MustCompile("^persistence/two_candidates$"), Seed: seed}
		res, err := grader.Grade(t.Context(), p, spec, grader.Options{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := p.Reproducer(&res.Parts[0].Tests[0])
		if err != nil {
			t.Fatal(err)
		}

		c, err := grader.Shrink(t.Context(), p, r, grader.Options{})
		switch {
		case err != nil:
			t.Errorf("seed %d: %v", seed, err)
		case c.Actions > hunt.ShortScenario:
			t.Errorf("seed %d: %d actions of %d are left, expected at most %d:\n%s",
				seed, c.Actions, c.ActionsBefore, hunt.ShortScenario, c.Script)
		case c.Test.Failure == nil || c.Test.Failure.Property != r.Property:
			t.Errorf("seed %d: the script breaks %+v, expected %s:\n%s", seed, c.Test.Failure, r.Property, c.Script)
		default:
			t.Logf("seed %d: %d actions of %d after %d runs", seed, c.Actions, c.ActionsBefore, c.ScenariosTried)
		}
	}
}
