package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A machine runs the tests in testdata/cases as "make check" does, and remembers their failures.
type machine struct {
	t   *testing.T
	dir string
}

func newMachine(t *testing.T) machine {
	testkit.DependOn(t, "internal/dev/runtests/testdata")
	m := machine{t, t.TempDir()}
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-o", m.dir, "./testdata/cases").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return m
}

// check runs a slice of a commit in which the test `broken` fails. It returns the sorted names of the tests that ran.
func (m machine) check(slice, commit, broken string) []string {
	bodies := filepath.Join(m.t.TempDir(), "bodies")
	failures := filepath.Join(m.dir, "cache", "failures.txt")
	m.t.Setenv(tier.SliceEnv, slice)
	m.t.Setenv(tier.CommitEnv, commit)
	m.t.Setenv(tier.FailuresEnv, failures)
	m.t.Setenv("BODIES", bodies)
	m.t.Setenv("BROKEN", broken)

	var out strings.Builder
	step := fmt.Sprintf("Go: go tool test2json -p cases '%s/cases.test' -test.v=test2json", m.dir)
	code := runSteps(m.t.Context(), &out, []string{step}, failures)

	text, _ := os.ReadFile(bodies) // a slice may be empty
	ran := strings.Fields(string(text))
	if failed := code != 0; failed != slices.Contains(ran, broken) {
		m.t.Fatalf("got exit code %d after running %q, where %q is broken:\n%s", code, ran, broken, &out)
	}
	slices.Sort(ran)
	return ran
}

func TestSlicesHaveEveryCaseOnce(t *testing.T) {
	m := newMachine(t)
	want := m.check("all", "", "")
	if len(want) != 26 {
		t.Fatalf("want all 26 tests, got %q", want)
	}

	var firstSlices [][]string
	for _, commit := range []string{"1111", "2222"} {
		first, second, third := m.check("1/3", commit, ""), m.check("2/3", commit, ""), m.check("3/3", commit, "")
		got := slices.Sorted(slices.Values(slices.Concat(first, second, third)))
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("commit %s (- all, + the slices):\n%s", commit, d)
		}

		for _, ran := range [][]string{first, second, third} {
			if n := countWithin(ran, "TestWithItsRows"); n != 0 && n != 9 {
				t.Errorf("commit %s: a slice has only a part of the case TestWithItsRows: %q", commit, ran)
			}
			if countWithin(ran, "TestTable") == 8 || countWithin(ran, "TestOnlyRows") == 8 {
				t.Errorf("commit %s: a slice has a whole table: %q", commit, ran)
			}
		}
		firstSlices = append(firstSlices, first)
	}
	if slices.Equal(firstSlices[0], firstSlices[1]) {
		t.Errorf("two commits have the same first slice: %q", firstSlices[0])
	}
}

func countWithin(tests []string, outer string) (n int) {
	for _, test := range tests {
		if tier.Within(test, outer) {
			n++
		}
	}
	return n
}

func TestSlicesHaveEveryFileOnce(t *testing.T) {
	var want []string
	for _, name := range strings.Fields("a b c d e f g h") {
		want = append(want, "tests/long/"+name+".test.ts")
	}
	var out strings.Builder
	for number := 1; number <= 3; number++ {
		printFilesOf(&out, tier.Slice{Number: number, Count: 3, Commit: "1111"}, want)
	}
	if d := cmp.Diff(want, slices.Sorted(strings.FieldsSeq(out.String()))); d != "" {
		t.Errorf("- all, + the slices:\n%s", d)
	}
}

func TestFailedCaseIsRepeatedUntilItPasses(t *testing.T) {
	const broken, repair = "TestTable/row/3", "2222"
	m := newMachine(t)
	usual := m.check("1/3", repair, "")
	if slices.Contains(usual, broken) {
		t.Fatalf("choose a commit whose first slice lacks %s", broken)
	}
	withBroken := slices.Sorted(slices.Values(append(slices.Clone(usual), broken)))

	m.check("all", "1111", broken)
	for _, run := range []struct {
		name, broken string
		want         []string
	}{
		{"a wrong repair", broken, withBroken},
		{"the repair", "", withBroken},
		{"the next run", "", usual},
	} {
		if d := cmp.Diff(run.want, m.check("1/3", repair, run.broken)); d != "" {
			t.Errorf("%s (-want +got):\n%s", run.name, d)
		}
	}
}

func TestWhichFailuresAreRemembered(t *testing.T) {
	isLong := func(test string) event { return event{Action: "attr", Test: test, Key: tier.LongAttr} }
	for _, c := range []struct {
		name, before string
		events       []event
		after        string
	}{
		{"a row fails its table", "", []event{ends("A/1", "fail"), ends("A/2", "pass"), ends("A", "fail")}, "A/1"},
		{"a table fails by itself", "", []event{ends("A/1", "pass"), ends("A", "fail")}, "A"},
		{"the table's failure shrinks to a row", "A", []event{ends("A/1", "fail"), ends("A", "fail")}, "A/1"},
		{"the test is in another step", "A", []event{ends("B", "pass")}, "A"},
		{"the test lacks a program", "A", []event{ends("A", "skip")}, "A"},
		{
			"only a part of the table runs", "A",
			[]event{ends("A/1", "pass"), isLong("A/2"), ends("A/2", "skip"), ends("A", "pass")}, "A",
		},
		{
			"the binary crashes", "",
			[]event{ends("A", "run"), ends("A/1", "run"), ends("A/1", "pause"), ends("B", "run"), ends("B/1", "run")}, "B/1",
		},
		{"a file of the website loads again", "a.test.ts", []event{ends("a.test.ts/opens", "pass")}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			lineOf := func(test string) string {
				if test == "" {
					return ""
				}
				return module + "p " + test + "\n"
			}
			file := filepath.Join(t.TempDir(), "failures.txt")
			if err := os.WriteFile(file, []byte(lineOf(c.before)), 0o666); err != nil {
				t.Fatal(err)
			}

			runSteps(t.Context(), io.Discard, []string{goTest(c.events...)}, file)
			if got, err := os.ReadFile(file); string(got) != lineOf(c.after) || err != nil {
				t.Errorf("want %q, got %q: %v", lineOf(c.after), got, err)
			}
		})
	}
}
