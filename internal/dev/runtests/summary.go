package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

const module = "github.com/raftlab/raftlab/"

// An event is a line from "go test -json". See "go doc test2json" and "go help buildjson".
type event struct {
	Action, Package, Test, Output string

	ImportPath  string // replaces Package in the compiler's output
	FailedBuild string // the ImportPath whose errors made Package fail
	Key         string // the name of a test's attribute, if Action is "attr"
}

// An outcome is the result of a test that did not fail. A test with subtests has the greatest of their outcomes,
// because "go test" reports that it passed even if all of them were skipped.
type outcome int

const (
	skipped outcome = iota + 1 // for example, because a program is missing
	long                       // skipped by tier.Long
	passed
)

// A summary counts the tests of all steps, and keeps the output of those that fail. A subtest counts as a test.
type summary struct {
	w        io.Writer
	counts   map[outcome]int
	failures []string // the heading and the output of each failure
	cpu      time.Duration

	// These fields describe the current step.
	packages      map[string]*packageRun
	otherOutput   []string // the lines that aren't events
	priorPassed   int      // the number of tests that passed in earlier steps
	priorFailures int      // the number of failures in earlier steps
}

func newSummary(w io.Writer) *summary {
	return &summary{w: w, counts: make(map[outcome]int)}
}

// A packageRun holds the progress of one package's tests.
type packageRun struct {
	running        map[string][]string // the output of each test that has not ended
	output         []string            // the output that belongs to no test
	isLong         map[string]bool     // the tests with the attribute tier.LongAttr
	ofSubtests     map[string]outcome  // for each test, the greatest outcome of its subtests so far
	history        history
	passed, failed int
	cpu            time.Duration // 0 if it wasn't measured
}

func (s *summary) beginStep(name string) {
	fmt.Fprintf(s.w, "== %s\n", name)
	s.packages = make(map[string]*packageRun)
	s.otherOutput = nil
	s.priorPassed = s.counts[passed]
	s.priorFailures = len(s.failures)
}

// endStep records the result of a step. err is the error of its command.
func (s *summary) endStep(name string, cpu time.Duration, err error) {
	switch {
	case err != nil && len(s.failures) == s.priorFailures:
		// No test explains the error. The step is a linter, or the test runner itself has failed.
		s.fail(name, append(s.otherOutput, err.Error()))
	case err != nil:
		// The runner may have crashed after a test failed.
		fmt.Fprint(s.w, strings.Join(s.otherOutput, ""))
	case len(s.packages) == 0:
		s.counts[passed]++
	case s.counts[passed] == s.priorPassed:
		s.fail(name, []string{"no test ran"})
	}
	s.cpu += cpu
	s.printRow(len(s.failures) == s.priorFailures, name+", in all", "", cpu)
}

func (s *summary) addLine(line string) {
	var e event
	if json.Unmarshal([]byte(line), &e) != nil || e.Action == "" {
		s.otherOutput = append(s.otherOutput, line)
		return
	}

	switch {
	case e.ImportPath != "":
		p := s.packageNamed(e.ImportPath)
		p.output = append(p.output, e.Output)
	case strings.HasPrefix(e.Output, cpuPrefix):
		s.packageNamed(e.Package).cpu, _ = time.ParseDuration(strings.TrimSpace(e.Output[len(cpuPrefix):]))
	case e.Test != "":
		s.addTestEvent(e)
	default:
		s.addPackageEvent(e)
	}
}

func (s *summary) packageNamed(name string) *packageRun {
	if s.packages[name] == nil {
		s.packages[name] = &packageRun{
			running:    make(map[string][]string),
			isLong:     make(map[string]bool),
			ofSubtests: make(map[string]outcome),
			history:    make(history),
		}
	}
	return s.packages[name]
}

func (s *summary) addTestEvent(e event) {
	p := s.packageNamed(e.Package)
	p.history.add(e, p.isLong[e.Test])

	switch e.Action {
	case "output":
		if !isProgressLine(e) {
			p.running[e.Test] = append(p.running[e.Test], e.Output)
		}
		return
	case "attr":
		if e.Key == tier.LongAttr {
			p.isLong[e.Test] = true
		}
		return
	case "pass":
		s.count(p, e.Test, cmp.Or(p.ofSubtests[e.Test], passed))
	case "skip":
		if p.isLong[e.Test] {
			s.count(p, e.Test, long)
		} else {
			s.count(p, e.Test, skipped)
		}
	case "fail":
		p.failed++
		s.fail(e.Package+" "+e.Test, p.running[e.Test])
		s.printRow(false, e.Package+" "+e.Test, "", 0) // the summary may be an hour away
	default:
		return
	}
	delete(p.running, e.Test)
}

// count records the outcome of a test, and passes it on to the test's parents, which end later.
func (s *summary) count(p *packageRun, test string, o outcome) {
	s.counts[o]++
	if o == passed {
		p.passed++
	}

	// A subtest's own name may contain slashes, so the parent of TestA/bugs/vote is either TestA/bugs or TestA.
	for i, c := range test {
		if c == '/' {
			parent := test[:i]
			p.ofSubtests[parent] = max(p.ofSubtests[parent], o)
		}
	}
}

// isProgressLine reports whether e is a line such as "=== RUN   TestName".
func isProgressLine(e event) bool {
	return strings.HasPrefix(e.Output, "=== ") && strings.HasSuffix(e.Output, " "+e.Test+"\n")
}

func (s *summary) addPackageEvent(e event) {
	p := s.packageNamed(e.Package)
	switch e.Action {
	case "output":
		p.output = append(p.output, e.Output)
	case "pass":
		s.printRow(true, e.Package, fmt.Sprintf("%d passed", p.passed), p.cpu)
	case "fail":
		// After a crash or a timeout, the reason is in the output of a test that never ended.
		var reason []string
		for _, test := range slices.Sorted(maps.Keys(p.running)) {
			reason = append(reason, p.running[test]...)
		}
		if e.FailedBuild != "" {
			reason = s.packageNamed(e.FailedBuild).output
		}
		if p.failed == 0 || len(reason) > 0 {
			p.failed++
			s.fail(e.Package, slices.Concat(reason, p.output))
		}
		s.printRow(false, e.Package, fmt.Sprintf("%d failed", p.failed), p.cpu)
	}
}

func (s *summary) fail(name string, output []string) {
	text := strings.TrimRight(strings.Join(output, ""), "\n")
	s.failures = append(s.failures, "FAIL  "+strings.TrimPrefix(name, module)+"\n"+text)
}

func (s *summary) printRow(passed bool, name, count string, cpu time.Duration) {
	status := "ok"
	if !passed {
		status = "FAIL"
	}
	row := fmt.Sprintf("%-4s  %-44s %11s", status, strings.TrimPrefix(name, module), count)
	if cpu > 0 {
		row += fmt.Sprintf(" %7.1f CPU s", cpu.Seconds())
	}
	fmt.Fprintln(s.w, strings.TrimRight(row, " "))
}

// print writes the failures, and then the totals.
func (s *summary) print() {
	verdict := "PASSED"
	for _, failure := range s.failures {
		fmt.Fprintf(s.w, "\n%s\n", failure)
		verdict = "FAILED"
	}

	fmt.Fprintf(s.w, "\nThe tests took %.1f CPU minutes.\n", s.cpu.Minutes())
	switch n := s.counts[long]; {
	case n == 1:
		fmt.Fprintln(s.w, "1 long test is left for make check SLICE=all.")
	case n > 1:
		fmt.Fprintf(s.w, "%d long tests are left for make check SLICE=all.\n", n)
	}
	// CI reads this line, so it must contain nothing else.
	fmt.Fprintf(s.w, "%s: %d passed, %d failed, %d skipped\n", verdict, s.counts[passed], len(s.failures), s.counts[skipped])
}
