package explain

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/racedetector"
)

// raceBetween returns a race between a write and a read with the given line numbers.
func raceBetween(variable string, write, read int) grader.Race {
	at := func(line int, write bool) racedetector.Access {
		p := racedetector.Place{File: "a.go", Line: line, Func: "f"}
		return racedetector.Access{Write: write, At: p, Stack: []racedetector.Place{p}}
	}
	return grader.Race{Variable: variable, Accesses: [2]racedetector.Access{at(write, true), at(read, false)}}
}

func TestEachPairOfLinesCountsOncePerRun(t *testing.T) {
	var res RaceResult
	res.add(grader.RaceRun{Run: grader.Run{Seed: 1}, Races: []grader.Race{raceBetween("x", 30, 20), raceBetween("y", 30, 20)}})
	res.add(grader.RaceRun{Run: grader.Run{Seed: 2}, Races: []grader.Race{raceBetween("x", 30, 20), raceBetween("x", 9, 100)}, Failed: true})

	if len(res.Races) != 2 || len(res.Failed) != 1 {
		t.Fatalf("got %+v", res)
	}

	type race struct {
		Runs int
		Seed uint64
	}
	first, second := res.Races[0], res.Races[1]
	got := []race{{first.Runs, first.Run.Seed}, {second.Runs, second.Run.Seed}}
	if d := cmp.Diff([]race{{Runs: 1, Seed: 2}, {Runs: 2, Seed: 1}}, got); d != "" {
		t.Errorf("the races (-want +got):\n%s", d)
	}
	if line := first.Accesses[0].At.Line; line != 9 {
		t.Errorf("the first race's first access has Line = %d, want 9", line)
	}

	const report = "WARNING: DATA RACE\nRead at:\n  f()\n      a.go:20\nWrite at:\n  f()\n      a.go:30"
	if d := cmp.Diff(report, second.Report); d != "" {
		t.Errorf("the second race's Report (-want +got):\n%s", d)
	}
}
