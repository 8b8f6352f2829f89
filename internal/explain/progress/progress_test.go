package progress

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// grading builds a result from a text of the form "VERSION TEST...", where VERSION identifies the program. A passing
// test is written as NAME, and earns one point. A failing test is NAME=SYMPTOM, or
// NAME=SYMPTOM,RULE,FUNCTION,LINE,CODE if its cause is known. For example, "2 a b=slow" means that version 2 passes
// the test "a" and fails the test "b".
func grading(t *testing.T, text string) *grader.Result {
	words := strings.Fields(text)
	res := &grader.Result{Module: words[0], Parts: make([]grader.PartResult, 1)}
	for _, word := range words[1:] {
		name, failure, fails := strings.Cut(word, "=")
		test := grader.TestResult{Part: "p", Name: name, Status: grader.Passed, Runs: []grader.RunResult{{Seed: 1}}}
		if f := strings.Split(failure, ","); fails {
			test.Status = grader.Failed
			test.Failure = &grader.Failure{
				Seed: 1, Property: strings.TrimRight(f[0], "0123456789"), Message: i18n.Verbatim(f[0]),
			}
			if len(f) > 1 {
				cause := fmt.Sprintf(`{"rule": %q, "lines": [{"file": "a.go", "function": %q, "line": %s, "text": %q}]}`,
					f[1], f[2], f[3], f[4])
				if err := json.Unmarshal([]byte(cause), &test.Failure.Cause); err != nil {
					t.Fatal(err)
				}
			}
		} else {
			res.Points++
		}
		res.Parts[0].Tests = append(res.Parts[0].Tests, test)
	}
	return res
}

func TestChanges(t *testing.T) {
	const vote, cut = "=leaders,vote,Ask,10,x", "=lost,cut,Append,20,y"
	for _, c := range []struct {
		name      string
		gradings  []string
		gone, new string
	}{
		{"the first grading", []string{"1 a" + vote}, "", ""},
		{"a repair", []string{"1 a" + vote + " b" + vote, "2 a b"}, "a", ""},
		{"another cause in the same test", []string{"1 a" + vote, "2 a" + cut}, "a", "a"},
		{"the line moves", []string{"1 a" + vote, "2 a=leaders,vote,Ask,14,x"}, "", ""},
		{"the line is edited", []string{"1 a" + vote, "2 a=leaders,vote,Ask,10,z"}, "", ""},
		{"the function is renamed", []string{"1 a" + vote, "2 a=leaders,vote,Beg,10,x"}, "", ""},
		{"the same mistake elsewhere", []string{"1 a" + vote, "2 a=leaders,vote,Tick,50,z"}, "a", "a"},
		{"the cause moves to another test", []string{"1 a" + vote + " b", "2 a b" + vote}, "", ""},
		{"one of its tests hasn't run", []string{"1 a" + vote + " b" + vote, "2 a"}, "", ""},
		{"its last test runs later", []string{"1 a" + vote + " b" + vote, "2 a", "3 b"}, "b", ""},
		{"a test runs for the first time", []string{"1 a", "2 a b" + cut}, "", ""},
		{"the search finds no lines", []string{"1 a" + vote, "2 a=leaders"}, "", ""},
		{"the search finds lines", []string{"1 a=leaders", "2 a" + vote}, "", ""},
		{"an unexplained failure may hide it", []string{"1 a" + vote, "2 a=slow"}, "", "a"},
		{"only values differ", []string{"1 a=term3", "2 a=term14"}, "", ""},
		{"failed tests first, then all", []string{"1 a" + vote + " b", "2 a", "2 a b" + cut}, "a", "b"},
		{"old news", []string{"1 a" + vote, "2 a" + cut, "3 a" + cut}, "", ""},
	} {
		var tracker Tracker
		var change Change
		for _, g := range c.gradings {
			res := grading(t, g)
			want := res.JSON()
			change = tracker.Add(res)
			if !bytes.Equal(res.JSON(), want) {
				t.Errorf("%s: Add has changed the result", c.name)
			}
		}

		names := func(tests []grader.TestResult) (s string) {
			for _, t := range tests {
				s += t.Name
			}
			return s
		}
		if gone, fresh := names(change.Gone), names(change.New); gone != c.gone || fresh != c.new {
			t.Errorf("%s: got gone %q and new %q, want %q and %q", c.name, gone, fresh, c.gone, c.new)
		}
	}
}

func TestWrite(t *testing.T) {
	var tracker Tracker
	for _, c := range []struct{ grading, want string }{
		{"1 a=leaders,vote,Ask,10,x b c", ""},
		{"2 a b=lost,cut,Append,20,y c=lost", `
  Since your last change: from 2 to 1 points
    no longer seen  Ask: leaders
    new             a.go:20: lost
    A correct fix can uncover another bug and cost points. Read the report
    before you undo it.
`},
		{"3 a", ""}, // points are not compared, because a different set of tests ran
	} {
		var b strings.Builder
		tracker.Add(grading(t, c.grading)).Write(&b, report.Options{})
		if b.String() != c.want {
			t.Errorf("after %s, got:\n%s\nwant:\n%s", c.grading, &b, c.want)
		}
	}
}

func TestStoppedGradingHasNoPoints(t *testing.T) {
	var tracker Tracker
	tracker.Add(grading(t, "1 a=slow b=slow"))
	res := grading(t, "2 a b=slow")
	res.Parts[0].Tests = append(res.Parts[0].Tests, grader.TestResult{Part: "p", Name: "c", Status: grader.Skipped})
	if change := tracker.Add(res); change.From != change.To {
		t.Errorf("the points go from %g to %g, although a test was left out", change.From, change.To)
	}
}
