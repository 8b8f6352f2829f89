package view

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// parse reads a failure from JSON, in which a text may be a plain string.
func parse(t *testing.T, fields string) *grader.Failure {
	t.Helper()
	f := new(grader.Failure)
	if err := json.Unmarshal([]byte("{"+fields+"}"), f); err != nil {
		t.Fatal(err)
	}
	return f
}

const (
	wrongStep = `"cause": {"kind": "wrong", "title": "A rule is broken", "what": "votes twice", "server": 2,
		"place": {"file": "raft/vote.go", "line": 7, "verb": "assigns"}, "lines": [{"file": "raft/vote.go", "line": 7}]}`
	panics     = `"property": "No Panic", "code": "my lab/a:b.go:3"`
	answer     = `"keyHistory": {"rows": [{"lines": [{"file": "a.go", "line": 3, "text": "return data[key]"}]}]}`
	lostAppend = `"kind": "safety", "property": "Lost Update", "servers": 3, "history": [
		{"id": 4, "client": "C1", "return": 10, "operation": "Append(\"k\", \"<1.5>\")"},
		{"id": 9, "client": "C0", "return": 20, "operation": "Get(\"k\")"}]`

	placedAnswer = `"keyHistory": {"place": {"file": "a.go", "line": 3, "verb": "returns"}}`
)

func TestChoices(t *testing.T) {
	evidence := func(f *Failure) any { return []any{f.Opening.Notes, f.Opening.Observation, f.MoreEvidence} }
	line := func(f *Failure) any {
		if l := f.Opening.Line; l != nil {
			return []any{l.File, l.Line, l.Panics}
		}
		return nil
	}
	proven := func(f *Failure) any { return f.Opening.Proven }
	conclusion := func(f *Failure) any { return f.Opening.Conclusion }
	found := func(f *Failure) any { return f.Opening.Found }
	property := func(f *Failure) any { return f.Opening.Property.Zh }
	labels := func(f *Failure) any {
		var list []any
		for _, l := range f.Labels {
			list = append(list, l.Node, l.Operation, l.Lines)
		}
		return list
	}

	for _, c := range []struct {
		name, failure string
		part          func(*Failure) any
		want          string
	}{
		{"evidence appears once", `"evidence": ["a", "b", "c"], "keyEvidence": ["c"]`, evidence, "[[c] a [b]]"},
		{"a note replaces the observation", `"evidence": ["a", "b"], "keyEvidence": ["a"]`, evidence, "[[a]  [b]]"},
		{"unknown variables", `"unread": ["no log"]`, evidence, "[[no log]  []]"},
		{"no variables before a panic", `"kind": "fault", "unread": ["no log"]`, evidence, "[[]  []]"},
		{"the cause's line before a panic's", wrongStep + ", " + panics, line, "[raft/vote.go 7 false]"},
		{"a panic's place", panics + `, "cause": {"place": {"file": "a.go", "line": 3, "verb": "panics"}}`, line, "[a.go 3 true]"},
		{"no line from a stack", panics, line, "<nil>"},
		{"no line from a quote", `"cause": {"what": "waits", "lines": [{"file": "a.go", "line": 3}]}`, line, "<nil>"},
		{"no line from a history's code", answer + `, "conclusion": "lacks x"`, line, "<nil>"},
		{"a history's place", placedAnswer, line, "[a.go 3 false]"},
		{"no line from a history that a stall replaces",
			placedAnswer + `, "cause": {"kind": "stall"}, "activity": [{"paths": [{}]}]`, line, "<nil>"},
		{"no line from a history for a cause's sentence", placedAnswer + `, "cause": {"what": "votes twice"}`, line, "<nil>"},
		{"no line from a hint", `"hints": ["see raft/log.go:3"]`, line, "<nil>"},
		{"a proof", wrongStep, proven, "true"},
		{"a guess", `"cause": {"kind": "unrelated"}`, proven, "false"},
		{"the cause isn't repeated", wrongStep + `, "conclusion": "votes twice"`, conclusion, ""},
		{"a contradiction", wrongStep + `, "keyHistory": {"rows": [{}, {"mark": "lacks x"}]}`, conclusion, "lacks x"},
		{"nothing else explains", `"message": "no leader", "found": "3 candidates"`, found, "3 candidates"},
		{"the cause explains", wrongStep + `, "found": "3 candidates"`, found, ""},
		{"a property", `"property": "Stale Read", "section": "§8"`, property, "过时的读取（Stale Read），见 Raft 论文 §8"},
		{"the grader failed", `"kind": "engine", "property": "Engine"`, property, ""},
		{"the cause's server", wrongStep, labels, "[2 0 [0.000 s A rule is broken]]"},
		{"missing code", wrongStep + `, "unfinished": true`, labels, "[]"},
		{"a wrong answer", lostAppend, labels, `[-1 9 [answered C0's Get the result lacks "<1.5>"]]`},
		{"a result that a script rejects", `"kind": "safety", "servers": 3, "property": "Lost Update", "judgedOperation": 5`,
			labels, "[-1 5 [gave the rejected result]]"},
		{"no judged operation", `"kind": "safety", "servers": 3, "property": "Lost Update"`, labels, "[]"},
		{"a check of no result", `"kind": "safety", "servers": 3, "property": "Election Safety"`, labels, "[]"},
		{"a clerk's mistake", lostAppend + `, "cause": {"title": "Wrong", "server": 3}`, labels, "[3 0 [0.000 s Wrong]]"},
	} {
		if got := fmt.Sprint(c.part(ForPage(parse(t, c.failure)))); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestSubject(t *testing.T) {
	for _, c := range []struct{ name, failure, want string }{
		{"a panic", panics, "my lab/a:b.go:3"},
		{"a history that finds nothing", answer, ""},
		{"a history's fact", answer + `, "conclusion": "lacks x"`, "a.go:3"},
		{"code that the fact is not about", `"conclusion": "refuses", "keyHistory": {"rows": [
			{"lines": [{"file": "a.go", "line": 3, "text": "install()", "rank": 2}]}]}`, ""},
		{"a service's cause without a sentence", `"servers": 1,
			"cause": {"kind": "stall", "lines": [{"file": "lock.go", "line": 3}]}`, ""},
		{"the Raft of a busy service", `"property": "Work", "servers": 3, "code": "raft/a.go:3"`, ""},
		{"a busy service", `"property": "Work", "servers": 3, "code": "kv/a.go:3"`, "kv/a.go:3"},
	} {
		if got := Subject(parse(t, c.failure)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAPlaceIsMarkedOnceAndNeverCut(t *testing.T) {
	const (
		place = `"place": {"file": "a.go", "line": 3, "time": 20, "label": "skips x"}`
		line  = `"file": "a.go", "line": 3, "text": "if ok {", "rank": 9, "isDetail": true`
		other = `{"file": "a.go", "line": 2, "text": "step()", "rank": 1}`
		twice = `[{"time": 10, "lines": [` + other + `, {` + line + `, "values": "false"}]},
			{"time": 20, "lines": [` + other + `, {` + line + `, "values": "true"}]}]`
	)

	for name, failure := range map[string]string{
		"a cause":   `"cause": {` + place + `, "paths": ` + twice + `}`,
		"a history": `"keyHistory": {` + place + `, "rows": ` + twice + `}`,
	} {
		page := ForPage(parse(t, failure))
		var notes []string
		for _, l := range Lines(append(page.Opening.Code, page.HistoryCode...)) {
			if l.IsPlace {
				notes = append(notes, l.Note.En)
			}
		}
		if got, want := fmt.Sprint(notes), "[skips x (true)]"; got != want {
			t.Errorf("%s: the marked lines have the notes %s, want %s", name, got, want)
		}
	}
}

func TestAStoredResultGetsOnlyThePlaceOfAPanic(t *testing.T) {
	const lines = `"lines": [{"file": "a.go", "line": 3}]`
	for failure, want := range map[string]bool{
		`"property": "No Panic", "code": "a.go:3", "cause": {"kind": "stop", ` + lines + `}`: true,
		`"property": "No Panic", "code": "a.go:9", "cause": {"kind": "stop", ` + lines + `}`: false,
		`"property": "No Panic", "code": "a.go:3", "cause": {"what": "cuts", ` + lines + `}`: false,
		`"property": "Work", "code": "a.go:3", "cause": {"kind": "stop", ` + lines + `}`:     false,
	} {
		test := grader.TestResult{Failure: parse(t, failure)}
		test.Upgrade()
		if got := OpeningOf(test.Failure).Line; (got != nil) != want {
			t.Errorf("%s: got the place %v, want one: %t", failure, got, want)
		}
	}
}

func TestHiddenLinesStayHidden(t *testing.T) {
	test := grader.TestResult{Failure: parse(t, wrongStep+
		`, "evidence": ["see raft/vote.go:9"], "evidenceWithLines": ["see raft/vote.go:9"]`)}
	b, err := json.Marshal(ForPage(WithoutLines(&test).Failure))
	if err != nil || strings.Contains(string(b), "vote.go") {
		t.Errorf("got %s, %v", b, err)
	}
}

// The website hands the outcomes back to the grader for the verdict.
func TestOutcomeSurvivesThePage(t *testing.T) {
	for _, f := range []*grader.Failure{nil, {Violation: grader.Violation{Kind: check.Fault}}, parse(t, lostAppend+", "+wrongStep)} {
		sent := &grader.Outcome{Run: grader.RunResult{Seed: 7}, Failure: f}
		b, err := json.Marshal(ForOutcome(sent))
		if err != nil {
			t.Fatal(err)
		}
		got := new(grader.Outcome)
		if err := json.Unmarshal(b, got); err != nil || !reflect.DeepEqual(got, sent) {
			t.Errorf("%s decodes as %+v, %v", b, got, err)
		}
	}
}

func TestARaceNamesAFunctionOfTheSource(t *testing.T) {
	for compiled, want := range map[string]string{
		"(*Raft).vote.deferwrap1": "vote",
		"(*Raft).ticker.func1.2":  "ticker",
		"Make.gowrap2":            "Make",
		"(*Raft).phase2":          "phase2",
	} {
		var race grader.Race
		race.Accesses[0].At.Func = compiled
		if got := RaceLine(race, 0).Function; got != want {
			t.Errorf("%s: got %q, want %q", compiled, got, want)
		}
	}
}
