package grader

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// An mitList lists the names of MIT's tests for one lab in one course year (edition).
type mitList struct {
	lab, edition string
	names        []string
	unsupported  string // why raftlab can't grade the lab of that year, or ""
}

// readMITLists parses testdata/mit-tests.txt, in which a header "[LAB YEAR...]" precedes each list of names.
func readMITLists(t *testing.T) (lists []mitList) {
	data, err := os.ReadFile("testdata/mit-tests.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, section := range strings.Split(string(data), "\n[")[1:] {
		header, names, _ := strings.Cut(section, "\n")
		header, reason, _ := strings.Cut(header, "]")
		words := strings.Fields(header)
		for _, year := range words[1:] {
			lists = append(lists, mitList{words[0], "6.5840-" + year, strings.Fields(names), reason})
		}
	}
	return lists
}

// selectedBy returns the tests that --run '^NAME$' selects.
func selectedBy(p *Program, name string) (tests []*script.Test) {
	pl, err := p.plan(Spec{Match: regexp.MustCompile("^" + name + "$")})
	if err != nil {
		return nil
	}
	for _, t := range pl.tests {
		tests = append(tests, t.Test)
	}
	return tests
}

// A report tells the student how many of raftlab's tests have a counterpart among MIT's tests. That number is right
// only if each MIT test corresponds to exactly one of raftlab's tests.
func TestEveryMITTestHasACounterpart(t *testing.T) {
	manual, err := os.ReadFile("../docs/students/mit-tests.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, list := range readMITLists(t) {
		t.Run(list.lab+"/"+list.edition, func(t *testing.T) {
			p := NewProgram(mustOpen(t, list.lab), submission.Edition{Name: list.edition}, nil)
			unclaimed := p.courseTests()
			for _, name := range list.names {
				if list.unsupported != "" {
					if !strings.Contains(string(manual), "`"+name+"`") {
						t.Errorf("%s has no counterpart, and the manual doesn't name it", name)
					}
					continue
				}

				tests := selectedBy(p, name)
				if len(tests) != 1 || !unclaimed[tests[0]] {
					t.Errorf("%s selects %d tests, want its own counterpart", name, len(tests))
					continue
				}
				delete(unclaimed, tests[0])
			}

			for test := range unclaimed {
				t.Errorf("%s counts as one of MIT's tests, but none of their names selects it", test.Names()[0])
			}
		})
	}
}

// The tests of the lab shardkv differ between course years. A name that a course file may have for several years
// must select exactly one test in each.
func TestNamesOfShardTestsWorkInEveryYear(t *testing.T) {
	always := strings.Fields(`shards/static shards/join_leave shards/snapshot shards/miss_change shards/concurrent
		shards/crashes shards/unreliable shards/shared shards/walk shards/interrupted challenges/delete challenges/unaffected`)
	old := strings.Fields("controller/basic controller/concurrent")
	recent := strings.Fields("recovery/unfinished fencing/returns fencing/rivals")

	lab := mustOpen(t, "shardkv")
	for edition, names := range map[string][]string{
		"6.824-2020":  old,
		"6.5840-2024": old,
		"6.5840-2025": append(slices.Clone(recent), "5A/static"),
		"raftlab":     recent,
	} {
		p := NewProgram(lab, submission.Edition{Name: edition}, nil)
		for _, name := range slices.Concat(always, names) {
			if n := len(selectedBy(p, name)); n != 1 {
				t.Errorf("%s selects %d tests in %s, want 1", name, n, edition)
			}
		}
	}
}

// A report names a failed course test as "go test" does. Only shardkv's suffixes need the course's test files.
func TestCourseTestsHaveMITsNames(t *testing.T) {
	for _, list := range readMITLists(t) {
		if list.unsupported != "" {
			continue
		}
		lab := mustOpen(t, list.lab)
		edition := submission.Edition{Name: list.edition, Number: "3"}
		if list.edition == "6.5840-2023" {
			edition.Number = "2"
		}

		for _, edition.TestsByFile = range [][][]string{nil, {list.names}} {
			p := NewProgram(lab, edition, nil)
			for _, want := range list.names {
				got := p.mitName(selectedBy(p, want)[0])
				if list.lab == "shardkv" && edition.TestsByFile == nil {
					want = strings.TrimSuffix(partSuffix.ReplaceAllString(want, ""), "_")
				}
				if got != want {
					t.Errorf("%s of %s: got %s, want %s", list.lab, list.edition, got, want)
				}
			}
		}
	}
}
