package race

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/analysis/racedetector"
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
	var res Result
	res.add(grader.RaceRun{Run: grader.Run{Seed: 1}, Races: []grader.Race{raceBetween("x", 30, 20), raceBetween("y", 30, 20)}})
	res.add(grader.RaceRun{Run: grader.Run{Seed: 2}, Races: []grader.Race{raceBetween("x", 30, 20), raceBetween("x", 9, 100)}, Failed: true})

	if len(res.Races) != 2 || len(res.Failed) != 1 {
		t.Fatalf("got %+v", res)
	}
	if r := res.Races[0]; r.Accesses[0].At.Line != 9 || r.Runs != 1 || r.Run.Seed != 2 {
		t.Errorf("the first race is %+v", r)
	}

	const report = "WARNING: DATA RACE\nRead at:\n  f()\n      a.go:20\nWrite at:\n  f()\n      a.go:30"
	if r := res.Races[1]; r.Report != report || r.Runs != 2 || r.Run.Seed != 1 {
		t.Errorf("the second race is %+v", r)
	}
}
