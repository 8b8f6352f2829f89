package grader

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A mistake in a test's script is an error of the lab, with its line and its fix.
func TestMistakesInARunAreLabErrors(t *testing.T) {
	for body, want := range map[string]string{
		`c.expect(lambda: False, "Agreement", "x")`:              `Remove "lambda:"`,
		`c.expect(c.up, "Agreement", "x", harm = False)`:         "Call it: up(...)",
		`c.wait_until(lambda: c.leader)`:                         "Call it: leader(...)",
		`c.wait_until(c.up(0))`:                                  `put "lambda:" before it`,
		`c.spawn(c.commit())`:                                    `put "lambda:" before it`,
		`c.round(c.commit())`:                                    `put "lambda:" before it`,
		`while c.leader() == None: pass`:                         "without waiting",
		`while c.now < s: c.sleep(0)`:                            "without waiting",
		`c.spawn(lambda: [0 for _ in range(s) if False]).join()`: "without waiting",
	} {
		_, err := runInlineTest(t.Context(), "only_harm = True", "", body)
		mistake, ok := errors.AsType[*script.Error](err)
		if !ok || !strings.HasPrefix(mistake.Pos, "p.star:6") || !strings.Contains(mistake.Msg, want) {
			t.Errorf("%s: got %v, want %s at p.star:6", body, err, want)
		}
	}
}

func TestPlainValuesAreConditions(t *testing.T) {
	for value, passes := range map[string]bool{"[0]": true, "2": true, `"x"`: true, "[]": false, "0": false, "None": false} {
		out, err := runInlineTest(t.Context(), "", "", "c.expect("+value+`, "Agreement", "x")`)
		if err != nil || (out.Failure == nil) != passes {
			t.Errorf("%s: got %+v, %v", value, out, err)
		}
	}
}

func TestALoopThatNeverWaitsIsReportedAtItsLine(t *testing.T) {
	for _, loop := range []string{"while True: c.isolate(0)", "while not found(): pass"} {
		_, err := runInlineTest(t.Context(), "", "", "found = lambda: c.now > 100 * s\n    c.commit()\n    "+loop)
		if mistake, ok := errors.AsType[*script.Error](err); !ok || mistake.Pos != "p.star:8" {
			t.Errorf("%s: got %v, want an error at p.star:8", loop, err)
		}
	}
}

// Together, the five computations exceed the limit for steps without a wait.
func TestAWaitResetsTheStepLimit(t *testing.T) {
	const body = "for _ in range(5): c.sleep(1 * ms); [0 for _ in range(200000) if False]"
	if _, err := runInlineTest(t.Context(), "", "", body); err != nil {
		t.Error(err)
	}
}

// A student's program can make a test busy, so only the reference Raft has the low limit for steps without a wait.
func TestALongComputationDoesNotStopAGrading(t *testing.T) {
	lab, err := ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 1)
test(lambda c: [0 for _ in range(1000000) if False], name = "busy")
test(lambda c: [0 for _ in range(1000 * s) if False], name = "endless")`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	student := NewProgram(lab, submission.Edition{}, func(Run) sim.Factory {
		return Reference(lab).factories(t.Context())()
	})

	if out, err := student.Run(t.Context(), Run{"p", "busy", 1}); err != nil || out.Failure != nil {
		t.Errorf("busy: got %+v, %v", out, err)
	}
	_, err = student.Run(t.Context(), Run{"p", "endless", 1})
	if mistake, ok := errors.AsType[*script.Error](err); !ok || !strings.Contains(mistake.Msg, "without waiting") {
		t.Errorf("endless: got %v", err)
	}
}

func TestARunKeepsItsLastPrintedLines(t *testing.T) {
	out, err := runInlineTest(t.Context(), "", "", `[print(i) for i in range(150)]; print("x" * 5000)`)
	if err != nil {
		t.Fatal(err)
	}
	lines := out.Run.Printed
	if len(lines) != 101 {
		t.Fatalf("Printed has %d lines, want 101: %v", len(lines), lines)
	}
	if !strings.Contains(lines[0].En, "51") {
		t.Errorf("Printed[0] = %q, want the number of omitted lines, 51", lines[0].En)
	}
	if want := "p.star:6 (0.000 s): 51"; lines[1].En != want {
		t.Errorf("Printed[1] = %q, want %q", lines[1].En, want)
	}
	if n := len(lines[100].En); n > 1100 {
		t.Errorf("Printed[100] has %d bytes, want at most 1100", n)
	}
}
