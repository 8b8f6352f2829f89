package main

// This file keeps the list of the tests that failed last, which every slice repeats.

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A state describes a test after its latest event.
type state int

const (
	statePassed  state = iota
	stateSkipped       // by the test itself, for example because a program is missing
	stateWaiting       // left for another slice, or paused by t.Parallel
	stateRunning       // at the end of a step, this means that the test binary crashed or was interrupted
	stateFailed
)

// A history maps the tests of one package to their states.
type history map[string]state

// add records an event of a test. isLong is set if tier.Long skips that test.
func (h history) add(e event, isLong bool) {
	switch e.Action {
	case "run", "cont":
		h[e.Test] = stateRunning
	case "fail":
		h[e.Test] = stateFailed
	case "pause":
		h[e.Test] = stateWaiting
	case "pass":
		h[e.Test] = statePassed
	case "skip":
		h[e.Test] = stateSkipped
		if isLong {
			h[e.Test] = stateWaiting
		}
	}
}

// failures returns the tests that failed or never ended, except those whose subtests are the reason. Repeating such a
// parent would repeat its whole table.
func (h history) failures() (tests []string) {
	for test, state := range h {
		failed := state == stateFailed && !h.hasSubtest(test, stateFailed)
		crashed := state == stateRunning && !h.hasSubtest(test, stateFailed, stateRunning, stateWaiting)
		if failed || crashed {
			tests = append(tests, test)
		}
	}
	return tests
}

// hasSubtest reports whether a subtest of the test is in one of the states.
func (h history) hasSubtest(test string, states ...state) bool {
	for other, state := range h {
		if other != test && tier.Within(other, test) && slices.Contains(states, state) {
			return true
		}
	}
	return false
}

// settles reports whether this run replaces an earlier failure of the test: the test has passed as a whole, or
// failures lists the parts that still fail.
func (h history) settles(test string) bool {
	if h.hasSubtest(test, stateWaiting, stateRunning) {
		return false
	}
	if state, ok := h[test]; ok {
		return state == statePassed || state == stateFailed
	}
	// The website's reporter sends no event for a file that passes, so the file's tests decide.
	return h.hasSubtest(test, statePassed)
}

// updateFailures adds the failures of a step to the file, and removes the tests that have passed.
func updateFailures(file string, packages map[string]*packageRun) error {
	earlier, err := tier.ReadFailures(file)
	if err != nil {
		return err
	}

	var lines []string
	for _, f := range earlier {
		if p := packages[f.Package]; p == nil || !p.history.settles(f.Test) {
			lines = append(lines, f.String()+"\n")
		}
	}
	for name, p := range packages {
		for _, test := range p.history.failures() {
			lines = append(lines, tier.Failure{Package: name, Test: test}.String()+"\n")
		}
	}
	slices.Sort(lines)

	// The tests of another clone may be reading the file, so replace it in one step.
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	temporary := fmt.Sprintf("%s.%d", file, os.Getpid())
	if err := os.WriteFile(temporary, []byte(strings.Join(slices.Compact(lines), "")), 0o666); err != nil {
		return err
	}
	return os.Rename(temporary, file)
}
