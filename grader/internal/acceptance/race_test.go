package acceptance

// This file tests the grader's data race detector on whole programs. It must find the races planted in testdata/races
// and testdata/races-kv, and none in correct programs.

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
)

// defaultRaces returns a result with the data races that the grader reports with its default settings. To save time,
// it skips the grading itself by pretending that all runs passed.
func defaultRaces(t *testing.T, p *grader.Program, workers int) *grader.Result {
	runs, err := p.Runs(grader.Spec{Seed: *firstFlag})
	if err != nil {
		t.Fatal(err)
	}
	var outcomes []*grader.Outcome
	for _, r := range runs {
		outcomes = append(outcomes, &grader.Outcome{Run: grader.RunResult{Seed: r.Seed, Status: grader.Passed}})
	}

	res, err := p.Verdict(grader.Spec{Seed: *firstFlag}, outcomes)
	if err == nil {
		err = grader.FindRaces(t.Context(), p, res, grader.Options{Workers: workers})
	}
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// A plantedRace is an edit that adds a data race to a correct program.
type plantedRace struct {
	corpus.Bug

	// header contains the "key: value" lines at the top of the archive:
	//
	//	variable       the variable that the report must name
	//	first, second  substrings of the two racing source lines; "|" separates alternatives
	//	advice         optional: a substring of the advice
	//	lab            the lab, unless it is the Raft lab
	//	base           optional: the solution to edit, as a name for writeBase
	header map[string]string
}

func readRace(t *testing.T, file string) plantedRace {
	a, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}

	r := plantedRace{header: map[string]string{}}
	for line := range strings.Lines(string(a.Comment)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		r.header[key] = value
	}
	if r.header["first"] == "" || r.header["second"] == "" || len(a.Files)%3 != 0 {
		t.Fatalf("%s: want the lines first: and second:, and edits", file)
	}

	// Each edit takes three files of the archive: the path, the old text and the new text.
	for e := range slices.Chunk(a.Files, 3) {
		r.Edits = append(r.Edits, corpus.Edit{
			File: strings.TrimSpace(string(e[0].Data)), Old: string(e[1].Data), New: string(e[2].Data),
		})
	}
	return r
}

func (r plantedRace) build(t *testing.T) *grader.Program {
	base := solutions.KV
	if r.header["lab"] == "kvraft" {
		base = checkout("kvraft2024")
	}
	if r.header["base"] != "" {
		base = checkout(r.header["base"])
	}
	files, err := r.Apply(base(t))
	if err != nil {
		t.Fatal(err)
	}
	return setup{Dir: ".", Files: files, Lab: labNamed(t, r.header["lab"]).Files()}.mustBuild(t)
}

// matches reports whether a detected race has the planted race's variable and source lines. The lines must be exact,
// so an access with the flag Near (an approximate line) doesn't match.
func (r plantedRace) matches(found grader.Race) bool {
	for i, key := range []string{"first", "second"} {
		a := found.Accesses[i]
		inLine := func(s string) bool { return strings.Contains(a.Text, s) }
		if a.Near || !slices.ContainsFunc(strings.Split(r.header[key], "|"), inLine) {
			return false
		}
	}
	return found.Variable == r.header["variable"] && strings.Contains(found.Advice.En, r.header["advice"])
}

func TestPlantedRacesAreFoundAtTheirLines(t *testing.T) {
	tier.LongTable(t)
	files, _ := filepath.Glob("../../testdata/races*/*.txtar")
	if len(files) == 0 {
		t.Fatal("there is no planted race")
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			planted := readRace(t, file)
			if found := defaultRaces(t, planted.build(t), 1).Races(); !slices.ContainsFunc(found, planted.matches) {
				t.Errorf("want %v, got %+v", planted.header, found)
			}
		})
	}
}

// These servers set a flag in Kill without synchronization. The race detector must not report this if the lab's tests
// never call Kill.
func TestKillHasNoRaceInLabsThatNeverCallIt(t *testing.T) {
	tier.Long(t)
	plainFlag := []string{
		`dead +atomic\.Bool`, "dead bool",
		`dead\.Store\(true\)`, "dead = true",
		`dead\.Load\(\)`, "dead",
		`\t"sync/atomic"\n`, "",
	}
	for name, files := range map[string]source{
		"our lab": folder("correct").with(plainFlag...),
		"2026":    checkout("y2026").with(append(plainFlag, `\(rf \*Raft\) stop\(`, "(rf *Raft) Kill(")...),
	} {
		if found := racesInOneRun(t, files, "election/initial"); found.Races != nil {
			t.Errorf("%s: %+v", name, found.Races)
		}
	}
}

// A panic or an endless loop in Kill must not make the check for races fail, stop early (RaceRun.Cut), or report a
// race.
func TestTroubleAfterKillIsNotReported(t *testing.T) {
	tier.Long(t)
	for _, trouble := range []string{`panic("killed")`, "for { rf.dead.Store(true) }"} {
		found := racesInOneRun(t, checkout("y2024").with(`rf\.dead\.Store\(true\)`, trouble), "election/initial")
		checkNoRace(t, trouble, found)
	}
}

// checkNoRace checks that a run passed and was checked to its end, without a race.
func checkNoRace(t *testing.T, name string, run grader.RaceRun) {
	t.Helper()
	if run.Failed {
		t.Errorf("%s: Failed = true, want false", name)
	}
	if run.Cut {
		t.Errorf("%s: Cut = true, want false", name)
	}
	if run.Races != nil {
		t.Errorf("%s: Races = %+v, want nil", name, run.Races)
	}
}

// MIT's labs of 2025 require closing applyCh after Kill. The race detector must accept the usual correct ways to do
// that.
func TestOrderlyShutdownHasNoRace(t *testing.T) {
	tier.Long(t)
	for name, edits := range map[string][]string{
		"the applier closes the channel": {`\) applier\(\) \{\n`, "$0\tdefer close(rf.applyCh)\n"},
		"Kill waits for the applier": {
			`type Raft struct \{\n`, "$0\tdone chan struct{}\n\trunning sync.WaitGroup\n",
			`\tgo rf\.applier\(\)`, "\trf.done = make(chan struct{})\n\trf.running.Add(1)\n$0",
			`\) applier\(\) \{\n`, "$0\tdefer rf.running.Done()\n",
			`rf\.applyCh <- msg`, "select { case $0: case <-rf.done: }",
			`rf\.dead\.Store\(true\)`, "$0; close(rf.done); defer close(rf.applyCh); defer rf.running.Wait()",
		},
	} {
		found := racesInOneRun(t, checkout("y2025").with(edits...), "agreement/basic")
		checkNoRace(t, name, found)
	}
}

func racesInOneRun(t *testing.T, files source, test string) grader.RaceRun {
	p := setup{Dir: ".", Files: files(t)}.mustBuild(t)
	spec := grader.Spec{Match: regexp.MustCompile("^" + test + "$"), Seed: 1, Seeds: 1}
	runs, err := grader.CheckRaces(t.Context(), p, spec, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return runs[0]
}

// These two bugs from the benchmark set (testdata/ruler) fail no test, so only the race detector can find them.
func TestRacesInTheBenchmarkSetAreFound(t *testing.T) {
	all := fixtures(t)
	for _, name := range []string{"ruler/loop/entries-shared", "ruler/loop/getstate-unguarded"} {
		f := all[slices.IndexFunc(all, func(f fixture) bool { return f.name == name })]
		found := defaultRaces(t, setup{Dir: ".", Files: f.files(t)}.mustBuild(t), 0).Races()
		if found == nil {
			t.Errorf("%s has no race", name)
		}
	}
}

func TestRacesDoNotDependOnWorkers(t *testing.T) {
	p := readRace(t, "../../testdata/races/getstate-without-lock.txtar").build(t)
	one := defaultRaces(t, p, 1)
	if !reflect.DeepEqual(one, defaultRaces(t, p, 3)) {
		t.Error("three workers have found other races than one")
	}

	want := one.Races()[0]
	spec := grader.Spec{Match: regexp.MustCompile("^" + want.Test + "$"), Seed: want.Seed, Seeds: 1}
	again, err := grader.CheckRaces(t.Context(), p, spec, grader.Options{})
	if err != nil || !slices.ContainsFunc(again[0].Races, want.SameLines) {
		t.Errorf("%s has not repeated the race: %v", want.Command(), err)
	}
}

func TestInterruptedCheckKeepsItsRaces(t *testing.T) {
	p := readRace(t, "../../testdata/races/getstate-without-lock.txtar").build(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	interruptAfterOneRun := func(progress grader.Progress) {
		if progress.Done == 1 {
			interrupt()
		}
	}

	spec := grader.Spec{Match: regexp.MustCompile("^election/reelection$"), Seed: 1, Seeds: 3}
	runs, err := grader.CheckRaces(ctx, p, spec, grader.Options{Workers: 1, Progress: interruptAfterOneRun})
	if !errors.Is(err, context.Canceled) || len(runs) != 1 || len(runs[0].Races) == 0 {
		t.Errorf("expected one run with a race and context.Canceled, found %+v and %v", runs, err)
	}
}

// Correct and unfinished programs must have no races in the tests that the detector runs by default. With -soak, the
// detector runs all tests.
func TestValidProgramsHaveNoRaces(t *testing.T) {
	tier.LongTable(t)
	valid := slices.DeleteFunc(fixtures(t), func(f fixture) bool { return f.bug != nil })
	for _, year := range []string{"2020", "2021", "2022", "2023", "2024", "2025", "2026"} {
		valid = append(valid, fixture{name: "years/" + year, files: func(t *testing.T) fs.FS {
			y := solutions.ReadYear(t, year)
			y.GradedDir = "." // use the repository's root, because an fs.FS can't reach its parent folder
			return os.DirFS(y.WriteSolution(t))
		}})
	}
	valid = append(valid, fixture{name: "json-before-the-lock", files: folder("correct").with(
		`(?s)\t"slices"(.*\) AppendEntries\([^\n]*\n)`, "\t\"encoding/json\"\n$0\tjson.Marshal(args)\n")})

	usual := []string{
		"correct/raft-actor", "designs/atomics", "years/2025", "json-before-the-lock", "correct/kv", "correct/kvlock",
		"correct/kvraft-2025", "stages/raft-before-persistence",
	}
	for _, f := range selectPrograms(t, valid, tier.All(), usual...) {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files(), OnReference: f.onReference}.mustBuild(t)
			res := defaultRaces(t, p, 1)

			// An unfinished server may keep retrying a log repair in tests of features that it lacks, until the race
			// detector gives up on the run. An incomplete check is therefore acceptable for unfinished programs.
			mayBeIncomplete := len(f.missingParts) > 0 && strings.Contains(res.RacesUnchecked.En, "stopped early")
			if found := res.Races(); found != nil || (!res.RacesUnchecked.IsZero() && !mayBeIncomplete) {
				t.Errorf("%+v %s", found, res.RacesUnchecked)
			}

			if !*soakFlag {
				return
			}
			runs, err := grader.CheckRaces(t.Context(), p, grader.Spec{Seed: *firstFlag, Seeds: 1}, grader.Options{Workers: 1})
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range runs {
				if r.Races != nil || r.Cut {
					t.Errorf("%+v", r)
				}
			}
		})
	}
}

func TestLabsListTheirOwnTestsForRaces(t *testing.T) {
	for _, name := range labs.Names {
		lab := labNamed(t, name)
		for _, test := range lab.Races {
			if err := (grader.Spec{Match: regexp.MustCompile("^" + test + "$")}).Check(lab); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
