package main

import (
	"encoding/json"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/testkit"
)

// goTest returns a step that prints events like "go test -json", and fails if its last event is a failure.
func goTest(events ...event) string {
	step := "Go: cat <<'END'\n"
	for _, e := range events {
		e.Package = module + "p"
		line, _ := json.Marshal(e)
		step += string(line) + "\n"
	}
	step += "END\n"
	if events[len(events)-1].Action == "fail" {
		step += "exit 1"
	}
	return step
}

func prints(test, line string) event { return event{Action: "output", Test: test, Output: line + "\n"} }
func ends(test, action string) event { return event{Action: action, Test: test} }

var totalTime = regexp.MustCompile(`The tests took \S+ CPU minutes\.\n`)

func TestOutputEndsWithFailuresAndTotals(t *testing.T) {
	passing := goTest(
		prints("TestA", "noise"), ends("TestA", "pass"), ends("TestB", "skip"),
		prints("", cpuPrefix+"1.5s"), ends("", "pass"))

	for _, c := range []struct {
		name  string
		steps []string
		code  int
		want  string // a regular expression for the end of the output, without the total time
	}{
		{
			"all pass", []string{"lint: echo noise", passing},
			0, `ok +p +1 passed +1.5 CPU s\n.*\n\nPASSED: 2 passed, 0 failed, 1 skipped`,
		},
		{
			"a test fails, and the next step still runs",
			[]string{goTest(prints("TestA", "got 1"), ends("TestA", "fail"), ends("", "fail")), passing},
			1, `FAIL  p TestA\ngot 1\n\nFAILED: 1 passed, 1 failed, 1 skipped`,
		},
		{
			"a pattern selects no test", []string{goTest(ends("", "pass"))},
			1, `FAIL  Go\nno test ran\n\nFAILED: 0 passed, 1 failed, 0 skipped`,
		},
		{
			"a linter fails", []string{"lint: echo unused >&2; exit 3"},
			1, `FAIL  lint\nunused\nexit status 3\n\nFAILED: 0 passed, 1 failed, 0 skipped`,
		},
		{
			"the binary crashes after a failure",
			[]string{goTest(ends("TestA", "fail"), prints("TestB", "panic: nil map"), ends("", "fail"))},
			1, `FAIL  p\npanic: nil map\n\nFAILED: 0 passed, 2 failed, 0 skipped`,
		},
		{
			"an import doesn't compile",
			[]string{goTest(
				event{Action: "build-output", ImportPath: "q", Output: "undefined: x\n"},
				event{Action: "fail", FailedBuild: "q"})},
			1, `FAIL  p\nundefined: x\n\nFAILED: 0 passed, 1 failed, 0 skipped`,
		},
		{
			"the runner is killed after passing tests", []string{passing + "kill $$"},
			1, `FAIL  Go\nsignal: terminated\n\nFAILED: 1 passed, 1 failed, 1 skipped`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			var out strings.Builder
			code := runSteps(t.Context(), &out, c.steps, "")
			matches := regexp.MustCompile(c.want + `\n$`).MatchString(totalTime.ReplaceAllString(out.String(), ""))
			if code != c.code || !matches || strings.Contains(out.String(), "noise") {
				t.Errorf("want exit code %d and %q, got %d and:\n%s", c.code, c.want, code, &out)
			}
		})
	}
}

// This test runs the real "go test", so that it also covers the way from tier.Long to the events.
func TestLongTestsAndOtherSkipsAreCountedApart(t *testing.T) {
	testkit.DependOn(t, "internal/dev/runtests/testdata")
	var out strings.Builder
	runSteps(t.Context(), &out, []string{"Go: go test -count=1 -vet=off -json -short ./testdata/skips"}, "")

	want := "\n7 long tests are left for make check SLICE=all.\nPASSED: 3 passed, 0 failed, 4 skipped\n"
	if !strings.HasSuffix(out.String(), want) {
		t.Errorf("want the output to end with:%sgot:\n%s", want, &out)
	}
}

func TestMeasuringKeepsTheVerdict(t *testing.T) {
	for program, want := range map[string]int{"true": 0, "false": 1, "./missing": 1} {
		var out strings.Builder
		if code := measure(&out, []string{program}); code != want || !strings.HasPrefix(out.String(), cpuPrefix) {
			t.Errorf("%s: want exit code %d and the CPU time, got %d and %q", program, want, code, &out)
		}
	}
}

func FuzzNoOutputHidesAFailedStep(f *testing.F) {
	f.Add(goTest(prints("TestA", cpuPrefix), ends("TestA", "pass"), ends("", "pass")))
	f.Add("null\n{}\n{\"Action\":")
	f.Fuzz(func(t *testing.T, output string) {
		s := newSummary(io.Discard)
		s.beginStep("step")
		for line := range strings.Lines(output) {
			s.addLine(line)
		}
		s.endStep("step", 0, io.ErrUnexpectedEOF)
		if len(s.failures) == 0 {
			t.Error("the step passes")
		}
	})
}
