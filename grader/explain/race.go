package explain

// This file implements the command "grade race". It lists the races both by pair of lines and by variable. Failed tests
// are listed too, but nothing is graded. The comment of package racedetector explains what the detector can miss.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/racedetector"
	"github.com/raftlab/raftlab/internal/sim"
)

// RaceResult lists the data races of some runs.
type RaceResult struct {
	Grader string     `json:"grader"` // the grader's version
	Lab    string     `json:"lab"`
	Runs   int        `json:"runs"`
	Tests  int        `json:"tests"`
	Races  []RacePair `json:"races"` // one for each pair of accesses, sorted by file and line
	// Variables contains one race for each affected variable, including the locks that were held and advice on a fix.
	// If a variable has several races, the one that is easiest to understand is chosen.
	Variables []grader.Race `json:"variables"`
	// Failed lists the runs in which the test failed, perhaps because of a race.
	Failed []grader.Run `json:"failed"`
	// Cut lists the runs that were checked only partly, because they reached the race detector's limit on computation.
	Cut []grader.Run `json:"cut,omitempty"`
}

// RacePair is a pair of accesses to the same memory that are not synchronized. At least one of them
// writes.
type RacePair struct {
	Accesses [2]RaceAccess `json:"accesses"`
	// Run is the first run with this race, in the order of the lab's tests. The next three fields tell where and when
	// the race happened in that run.
	Run    grader.Run `json:"run"`
	Server int        `json:"server"` // -1 if the race is in a client
	Client int        `json:"client"` // -1 if the race is in a server
	Time   sim.Time   `json:"time"`   // virtual time
	Runs   int        `json:"runs"`   // number of runs with this race
	Report string     `json:"report"` // both stacks, in the style of Go's detector
}

// CollectRaces merges the runs that [grader.CheckRaces] has checked in a lab.
func CollectRaces(lab *grader.Lab, runs []grader.RaceRun) *RaceResult {
	res := &RaceResult{
		Grader: grader.Version(), Lab: lab.Name, Runs: len(runs), Tests: countTests(runs),
		Races: []RacePair{}, Failed: []grader.Run{},
	}
	var all []grader.Race
	for _, run := range runs {
		res.add(run)
		all = append(all, run.Races...)
	}
	res.Variables = append([]grader.Race{}, racedetector.ByVariable(all)...)
	return res
}

// countTests returns the number of tests that the runs belong to.
func countTests(runs []grader.RaceRun) int {
	tests := map[string]bool{}
	for _, run := range runs {
		tests[run.TestID()] = true
	}
	return len(tests)
}

// add merges the races of one run into res. Races with the same lines and kinds of access count as one race, even if
// their variables differ.
func (res *RaceResult) add(run grader.RaceRun) {
	if run.Failed {
		res.Failed = append(res.Failed, run.Run)
	}
	if run.Cut {
		res.Cut = append(res.Cut, run.Run)
	}

	var counted []RacePair // the races that were already counted for this run
	for _, found := range run.Races {
		r := RacePair{Accesses: accessesOf(found), Run: run.Run, Server: found.Server, Client: found.Client, Time: found.Time}
		if slices.ContainsFunc(counted, func(other RacePair) bool { return compareRaces(r, other) == 0 }) {
			continue
		}

		i, known := slices.BinarySearchFunc(res.Races, r, compareRaces)
		if !known {
			r.Report = formatStacks(r.Accesses)
			res.Races = slices.Insert(res.Races, i, r)
		}
		res.Races[i].Runs++
		counted = append(counted, r)
	}
}

func compareRaces(a, b RacePair) int {
	return slices.CompareFunc(a.Accesses[:], b.Accesses[:], compareAccesses)
}
