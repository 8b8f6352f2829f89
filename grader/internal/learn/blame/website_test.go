package blame

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

const file = "raft/election.go"

// folder returns a Folder with three exercises, named "a", "b" and "c". The argument is the learner's code for each of
// them, separated by commas. If each has one line of code, these are the lines 2, 5 and 8. The exercises "a" and "c"
// are in the same function.
func folder(gaps string) Folder {
	f := Folder{Files: map[string]string{}}
	for i, code := range strings.Split(gaps, ",") {
		f.Steps = append(f.Steps, Step{Number: i + 1, Name: "abc"[i : i+1], File: file, Given: "given\n"})
		f.Files[file] += fmt.Sprintf("// STEP %d:\n%s\n// END %[1]d\n", i+1, code)
	}
	f.Steps[2].SameFunction = 1
	return f
}

// causeAt returns a failure whose cause points to the given line numbers.
func causeAt(t *testing.T, lines []int) (failure *grader.Failure) {
	var list []string
	for _, line := range lines {
		list = append(list, fmt.Sprintf(`{"file": %q, "line": %d}`, file, line))
	}
	if err := json.Unmarshal([]byte(`{"cause": {"lines": [`+strings.Join(list, ",")+`]}}`), &failure); err != nil {
		t.Fatal(err)
	}
	return failure
}

func TestCallerHasARoleOnlyAfterAnotherLine(t *testing.T) {
	f := folder("x\ny,,")
	failure := causeAt(t, []int{20, 2, 3})
	for i, role := range []i18n.Text{i18n.Verbatim("stops here"), grader.CallerRole, grader.CallerRole} {
		failure.Cause.Lines[i].Role = role
	}
	lines := f.linesIn(1, failure)
	if len(lines) != 2 {
		t.Fatalf("got the lines %+v, want 2", lines)
	}
	if !lines[0].Role.IsZero() {
		t.Errorf("the first line has Role = %q, want none", lines[0].Role)
	}
	if lines[1].Role.IsZero() {
		t.Error("the second line has no Role, want the caller's")
	}
}

// In these cases, "own/b" is the unit test of the exercise "b", and "steps/b" is a test that runs a whole cluster.
func TestAnswer(t *testing.T) {
	for _, c := range []struct {
		name, gaps      string
		upTo            int
		failed, message string
		cause           []int  // line numbers of the cause, or nil before the search for it
		want            string // the answer's Step, Kind, shown test, Lines and Shared
	}{
		{"the first own check decides", "x,y,z", 3, "steps/a own/c own/b", "", nil, "2 wrong b [] []"},
		{"a cause adds lines", "x,y,z", 3, "steps/a own/b own/c", "", []int{2, 5, 5}, "2 wrong b [5] []"},
		{"an empty gap is no mistake", "x,,z", 3, "own/b own/c", "", nil, "2 unwritten b [] []"},
		{"given code is no mistake", "x,given,z", 3, "own/b", "", nil, "2 unwritten b [] []"},
		{"an empty gap hides no own check", "x,,z", 3, "steps/a own/c", "", nil, "3 wrong c [] []"},
		{"an empty gap hides no cluster", "x,,z", 3, "steps/c", "", nil, "0 probable c [] []"},
		{"two gaps in a function", "x,y,z", 3, "own/a", "", nil, "3 probable a [] [1 3]"},
		{"the later gap wasn't checked", "x,y,z", 1, "own/a", "", nil, "1 probable a [] [1 3]"},
		{"the later gap is empty", "x,y,", 3, "own/a", "", nil, "1 wrong a [] []"},
		{"a crash marks its line", "x,y,z", 3, "own/c", "It crashes at election.go:8", nil, "3 wrong c [8] []"},
		{"a cause without lines", "x,y,z", 3, "steps/c", "", []int{}, "0 probable c [] []"},
		{"a cause on a mark", "x,y,z", 3, "steps/c", "", []int{1}, "0 probable c [] []"},
		{"a cause in one gap", "x,y,z", 3, "steps/c", "", []int{2, 20}, "1 probable c [2] []"},
		{"a cause in two gaps", "x,y,z", 3, "steps/c", "", []int{2, 8}, "0 probable c [] []"},
		{"a later gap doesn't count", "x,y,z", 2, "steps/b", "", []int{2, 8}, "1 probable b [2] []"},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := Question{Folder: folder(c.gaps), UpTo: c.upTo}
			for test := range strings.FieldsSeq(c.failed) {
				part, name, _ := strings.Cut(test, "/")
				failure := &grader.Failure{Violation: grader.Violation{Message: i18n.New(c.message, "")}}
				q.Failed = append(q.Failed, &grader.TestResult{Part: part, Name: name, Failure: failure})
			}
			if c.cause != nil {
				q.Explained = causeAt(t, c.cause)
			}

			a, err := q.Answer()
			if err != nil {
				t.Fatal(err)
			}

			var lines []int
			for _, l := range a.Lines {
				lines = append(lines, l.Line)
			}
			if got := fmt.Sprintf("%d %s %s %v %v", a.Step, a.Kind, q.Failed[a.Shown].Name, lines, a.Shared); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestQuestionNeedsAStepAndAFailure(t *testing.T) {
	failed := []*grader.TestResult{{Failure: new(grader.Failure)}}
	for _, q := range []Question{{UpTo: 0, Failed: failed}, {UpTo: 4, Failed: failed}, {UpTo: 1}} {
		q.Folder = folder("x,y,z")
		if _, err := q.Answer(); err == nil {
			t.Errorf("step %d with %d failures gives no error", q.UpTo, len(q.Failed))
		}
	}
}
