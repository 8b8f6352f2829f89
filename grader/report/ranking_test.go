package report_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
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
				f.Cause.Kind, f.Unfinished = grader.CauseKind(trait), trait == "unwritten"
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

		{[]string{"unknown", "stall timeout later"}, "test1"},
		{[]string{"unknown", "unknown course"}, "test1"},
		{[]string{"wrong", "wrong course"}, "test1"},
	} {
		if got := report.FixFirst(withTraits(c.tests...)).Name; got != c.want {
			t.Errorf("%q: got %s, want %s", c.tests, got, c.want)
		}
	}
}

func TestTheReportReplacesTheEarlyCause(t *testing.T) {
	res := withTests(1, 2)
	var out strings.Builder
	r := report.New(&out, report.Options{Code: sampleCode})
	run := r.Start(&out, true)
	run.FirstCause(&res.Parts[0].Tests[1])
	early := out.String()
	checkReport(t, early, `part0/test1 fails`, `It commits`, `raft/a.go:2\n +▶ +2 │ rf.commit`)

	run.Stop()
	r.Result(res)
	erase := strings.Repeat("\x1b[A\x1b[2K", strings.Count(early, "\n"))
	usual := string(render(report.Options{}, res))
	if got := out.String(); !strings.HasPrefix(got, early+erase) || !strings.HasSuffix(got, usual) {
		t.Errorf("want the early cause erased, and then the usual report, got %q", got)
	}
}

// Rows that scroll out of the screen can't be erased, and would stay above the report.
func TestAnEarlyCauseFitsOnTheScreen(t *testing.T) {
	failed := report.FixFirst(withTests(0))
	failed.Failure.KeyHistory = new(grader.KeyHistory)
	for i := range 40 {
		row := grader.KeyRow{What: i18n.Verbatim(fmt.Sprint("event ", i))}
		failed.Failure.KeyHistory.Rows = append(failed.Failure.KeyHistory.Rows, row)
	}

	for rows := 2; rows < 50; rows++ {
		var status strings.Builder
		run := report.New(&status, report.Options{}).Start(&status, true)
		run.FitTo(rows)
		run.FirstCause(failed)
		run.Stop()
		if n := strings.Count(status.String(), "\n"); n >= rows {
			t.Errorf("got %d rows and the status line in a terminal with %d rows", n, rows)
		}
		if rows >= 10 {
			checkReport(t, oneLine(status.String()), `symptom 0 .* event 39`)
		}
	}
}

func TestOnlyTheLogOfALongGradingGetsALineForAnEarlyCause(t *testing.T) {
	failed := report.FixFirst(withTraits("damage"))
	for done, want := range map[int]string{10: "FAIL  part0/test0  symptom 0 (raft/a.go:1)\n", 90: ""} {
		synctest.Test(t, func(t *testing.T) {
			var status strings.Builder
			run := report.New(&status, report.Options{}).Start(&status, false)
			run.Progress(grader.Progress{Stage: grader.StageTest, Total: 100})
			time.Sleep(time.Second)
			run.Progress(grader.Progress{Stage: grader.StageTest, Done: done, Total: 100})
			run.FirstCause(failed)
			run.FirstCause(failed)
			run.Stop()
			if got := status.String(); got != want {
				t.Errorf("after %d of 100 runs in a second: got %q, want %q", done, got, want)
			}
		})
	}
}
