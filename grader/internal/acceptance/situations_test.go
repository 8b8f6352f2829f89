package acceptance

// This file checks that the tests of the services reach the situations that their titles and comments describe.

import (
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A servicePair holds two correct solutions of a lab. A test that sleeps for a fixed time tends to miss its situation
// in one of them.
type servicePair struct {
	name       string // the lab, followed by the course year if the lab's tests depend on it
	fast, slow source
}

func (s servicePair) lab() string {
	lab, _, _ := strings.Cut(s.name, "-")
	return lab
}

func servicePairs() []servicePair {
	pair := func(name string, fast source, edits ...string) servicePair {
		return servicePair{name, fast, fast.with(edits...)}
	}

	// The slow services stay within their labs' time limits, such as 33 ms for an operation of kvraft.
	const batchDelay, pause = `time\.Sleep\(batchDelay\)`, `time\.Sleep\([125]0 \* time\.Millisecond\)`
	sleep := func(ms string) string { return "time.Sleep(" + ms + " * time.Millisecond)" }
	const retryPause = `time\.Sleep\(100 \* time\.Millisecond\)`
	return []servicePair{
		pair("kvsrv", solutions.Lock, retryPause, sleep("400")),
		pair("kvlock", correctLock2026, retryPause, sleep("400"), pause, sleep("200")),
		pair("kv", solutions.KV, batchDelay, sleep("100"), pause, sleep("200")),
		pair("kvraft-2024", checkout("kvraft2024"), batchDelay, sleep("25"), pause, sleep("100")),
		pair("kvraft-2025", checkout("kvraft2025"), batchDelay, sleep("25"), pause, sleep("100")),
		pair("shardkv-2024", solutions.Shards2024, batchDelay, sleep("25"), pause, sleep("100")),
		pair("shardkv-2025", solutions.Shards2025, batchDelay, sleep("25"), pause, sleep("100")),
	}
}

// sampledSituations matches the tests that "make check" runs: cheap ones that have to wait for their situation.
const sampledSituations = `^(kvsrv/faults/retries|kvraft-2025/(rsm/crash|rsm_snapshots/bursts|service/partitions_one))$`

// TestSituationsOfServices checks the services' sections of testdata/situations.txt. A row such as
//
//	x -  rsm/crash: Kill finds a waiting Submit
//
// states that a default grading reaches the situation with the fast service, and need not with the slow one. Reaching
// more is no error, so a change of schedules matters only if a test loses its situation.
//
// Write a new row by hand, with "- -", and teach situations_trace_test.go to find a new situation. -update sets the
// marks, but never removes one. -tests selects rows: "kvraft-2025/rsm".
//
// If a mark stays "-", let the test wait for the situation with c.wait_until, and go on after a timeout, because a
// correct program may never get there. Otherwise append "  # " and the reason to the row.
func TestSituationsOfServices(t *testing.T) {
	if !strings.HasPrefix(runtime.Version(), tableGo) {
		t.Skip("the file is for the runs of " + tableGo + "x")
	}
	pattern := *testsFlag
	if pattern == "" {
		pattern = tier.Pick(sampledSituations, "")
	}

	for _, pair := range servicePairs() {
		t.Run(pair.name, func(t *testing.T) {
			heading := "# " + pair.name + ": what each test reaches (x) in a fast and in a slow service."
			rows := readSituationRows(t, heading, labNamed(t, pair.lab()))
			selected := regexp.MustCompile(pattern)
			byTest := map[string][]*situationRow{}
			for _, row := range rows {
				if selected.MatchString(pair.name + "/" + row.test) {
					byTest[row.test] = append(byTest[row.test], row)
				}
			}
			if len(byTest) == 0 {
				return
			}

			for column, files := range []source{pair.fast, pair.slow} {
				p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, pair.lab()).Files()}.mustBuild(t)
				for _, test := range slices.Sorted(maps.Keys(byTest)) {
					checkSituations(t, p, column, byTest[test])
				}
			}
			if *update {
				lines := []string{heading}
				for _, row := range rows {
					lines = append(lines, row.String())
				}
				writeSituations(t, strings.Join(lines, "\n"))
			}
		})
	}
}

type situationRow struct {
	marks     [2]string // "x" or "-", for the fast and the slow service
	test      string
	situation situation
	comment   string // why a mark is "-"
}

func (r *situationRow) String() string {
	return fmt.Sprintf("%s %s  %s: %s%s", r.marks[0], r.marks[1], r.test, r.situation, r.comment)
}

var situationLine = regexp.MustCompile(`^([x-]) ([x-])  (\S+): (.*?)(  # .*)?$`)

func readSituationRows(t *testing.T, heading string, lab *grader.Lab) (rows []*situationRow) {
	sections, i := readSituations(t, heading)
	for _, line := range strings.Split(sections[i], "\n")[1:] {
		m := situationLine.FindStringSubmatch(line)
		if m == nil || (grader.Spec{Match: regexp.MustCompile("^" + m[3] + "$")}).Check(lab) != nil {
			t.Fatalf("%s: the row %q is malformed, or names no test", situationsFile, line)
		}
		rows = append(rows, &situationRow{[2]string{m[1], m[2]}, m[3], situation(m[4]), m[5]})
	}
	if rows == nil {
		t.Fatalf("%s has no section %q", situationsFile, heading)
	}
	return rows
}

// checkSituations runs the seeds of one test until it has reached the situations of all its rows, and marks them.
func checkSituations(t *testing.T, p *grader.Program, column int, rows []*situationRow) {
	service := []string{"fast", "slow"}[column]
	runs, err := p.Runs(grader.Spec{Match: regexp.MustCompile("^" + rows[0].test + "$"), Seed: *firstFlag})
	if err != nil {
		t.Fatal(err)
	}

	reached := map[situation]bool{}
	for _, run := range runs {
		if !slices.ContainsFunc(rows, func(r *situationRow) bool { return !reached[r.situation] }) {
			break
		}
		out, err := p.Run(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		if out.Failure != nil {
			t.Errorf("the %s service fails %s with seed %d: %v", service, rows[0].test, run.Seed, out.Failure.Message)
		}
		maps.Copy(reached, situationsIn(decodeTrace(t, out.Trace)))
	}

	for _, row := range rows {
		if reached[row.situation] {
			row.marks[column] = "x"
		} else if row.marks[column] == "x" {
			t.Errorf("the %s service no longer reaches this situation: %v", service, row)
		}
	}
}
