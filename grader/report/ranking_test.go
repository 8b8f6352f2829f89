package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
)

// withTraits returns a result with one failing test of a service for each list of words. A word is a kind of cause, or
// one of the traits below.
func withTraits(tests ...string) *grader.Result {
	res := withTests([]int{1, 2, 3, 4}[:len(tests)]...)
	for i, traits := range tests {
		t := &res.Parts[0].Tests[i]
		f := t.Failure
		f.Servers = 3
		f.Time = 5 * sim.Second
		for trait := range strings.FieldsSeq(traits) {
			switch trait {
			case "unknown":
				f.Cause = nil
			case "timeout":
				f.Kind, f.Property = check.Liveness, string(check.ClientProgress)
			case "deadlock":
				f.Kind, f.Property = check.Fault, string(check.NoDeadlock)
			case "round":
				f.Round, f.Time = 2, sim.Second
			case "short":
				f.Time = 2 * sim.Second
			case "course":
				t.InCourse = new(true)
			case "later":
				t.Part = "later"
			default:
				f.Cause.Kind, f.Unfinished = trait, trait == "unwritten"
			}
		}
	}
	return res
}

func TestTheFailureToFixFirst(t *testing.T) {
	for _, c := range []struct {
		tests []string
		want  string
	}{
		{[]string{"damage course", "wrong"}, "test1"},
		{[]string{"unrelated", "wrong timeout"}, "test1"},
		{[]string{"answer round", "wrong"}, "test1"},
		{[]string{"answer", "wrong deadlock"}, "test1"},
		{[]string{"damage", "wrong later"}, "test1"},
		{[]string{"wrong", "wrong later course round"}, "test0"},
		{[]string{"stall timeout", "wrong later"}, "test0"},
		{[]string{"wrong", "unwritten"}, "test1"},
		{[]string{"unwritten", "wrong later"}, "test0"},
		{[]string{"answer", "wrong later", "unwritten later"}, "test0"},

		{[]string{"unknown course", "unknown round"}, "test1"},
		{[]string{"answer course", "stall timeout round"}, "test1"},
		{[]string{"unknown short", "unknown round"}, "test0"},
		{[]string{"answer", "unknown round"}, "test0"},

		{[]string{"unknown", "unknown course"}, "test1"},
		{[]string{"wrong", "wrong course"}, "test1"},
	} {
		if got := report.FixFirst(withTraits(c.tests...)).Name; got != c.want {
			t.Errorf("%q: got %s, want %s", c.tests, got, c.want)
		}
	}
}

func TestAnEarlyCauseStaysInTheReport(t *testing.T) {
	for _, res := range []*grader.Result{withTests(1, 0), withTraits("answer", "unknown")} {
		for _, verbose := range []bool{false, true} {
			o := report.Options{Verbose: verbose}
			plain := renderUnwrapped(o, res)

			o.Early = &withTests(1, 9).Parts[0].Tests[1]
			if out := renderUnwrapped(o, res); !strings.Contains(out, "It commits (raft/a.go:9)") {
				t.Errorf("the early cause is missing:\n%s", out)
			}
			o.Early = &withTests(1, 1).Parts[0].Tests[1]
			if out := renderUnwrapped(o, res); out != plain {
				t.Errorf("a cause that the report has anyway changes it:\n%s", out)
			}
		}
	}
}

func TestAnEarlyCauseOfAServiceKeepsItsTitleUnlessProven(t *testing.T) {
	sentence := i18n.New("It deletes.", "它删除了。")
	for _, c := range []struct {
		kind, lang string
		what       i18n.Text
		want       string
	}{
		{"wrong", "en", sentence, "  It deletes (raft/a.go:1)\n"},
		{"damage", "en", sentence, "  Title: It deletes (raft/a.go:1, raft/a.go:7)\n"},
		{"unrelated", "zh", sentence, "  标题：它删除了（raft/a.go:1，raft/a.go:7）\n"},
		{"stall", "en", i18n.Text{}, "  Title: raft/a.go:1, raft/a.go:7\n"},
	} {
		var status strings.Builder
		run := report.New(&status, report.Options{Lang: c.lang}).Start(&status, false)
		run.FirstCause(report.FixFirst(withTraits("timeout unknown")))
		status.Reset()

		traced := report.FixFirst(withTraits("timeout " + c.kind))
		cause := traced.Failure.Cause
		cause.Title, cause.What = i18n.New("Title", "标题"), c.what
		cause.Lines = append(cause.Lines[:1], cause.Lines[0])
		cause.Lines[1].Line = 7
		run.FirstCause(traced)
		if got := status.String(); got != c.want {
			t.Errorf("%s: after the symptom, got %q, want %q", c.kind, got, c.want)
		}
	}
}
