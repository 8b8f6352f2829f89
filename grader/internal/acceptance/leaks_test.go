package acceptance

// This file tests the advice on a service that leaks goroutines.

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
)

// causeOfRule returns the first cause of advice that has the given rule, or nil.
func causeOfRule(passed []grader.TestResult, rule string) *grader.Cause {
	for _, test := range passed {
		for _, run := range test.Runs {
			for _, c := range run.Causes {
				if c.Rule == rule {
					return &c
				}
			}
		}
	}
	return nil
}

func TestAdviceNamesOnlyTheGoroutinesThatLeak(t *testing.T) {
	t.Parallel()

	// With each request, these goroutines outlast the test. But each of them would end, or is a worker.
	const harmless = `
		go func() { <-time.After(10 * time.Minute) }()
		expired := make(chan bool)
		time.AfterFunc(time.Minute, func() { time.Sleep(time.Minute); close(expired) })
		go func() { <-expired }()
		work := make(chan bool)
		go func() {
			for {
				<-work
			}
		}()
		`
	const timeout = `
		late := make(chan bool, CAPACITY)
		go func() {
			time.Sleep(time.Second)
			late <- true
		}()
		select {
		case *reply = <-w.ch:
		case <-late:
		}`

	for _, c := range []struct{ name, capacity, line string }{
		{"unbuffered", "0", "late <- true"},
		{"buffered", "1", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			files := source(solutions.KV).with(
				`\*reply = <-w\.ch`, harmless+strings.Replace(timeout, "CAPACITY", c.capacity, 1),
				`"bytes"\n\t"sync"\n\n\t"raftlab.example/lab/kvapi"`, "$0\n\t\"time\"")
			p := setup{Dir: ".", Files: files(t), Lab: labNamed(t, "kv").Files()}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^service/concurrent$"), Seeds: 1})
			tests := res.Parts[0].Tests
			findCauses(t, p, tests...)
			findCauses(t, p, tests...) // a second search adds nothing

			cause, items := causeOfRule(tests, explain.LeakRule), view.AdviceItems(res)
			if c.line == "" {
				if len(items) > 0 {
					t.Errorf("want no advice, got %v", items)
				}
				return
			}
			if cause == nil || cause.Lines[0].Text != c.line || len(tests[0].Runs[0].Causes) != 1 {
				t.Fatalf("want one cause that quotes %q, got %+v", c.line, tests[0].Runs[0].Causes)
			}
			if len(items) != 1 || !strings.Contains(items[0].Text.En, cause.Lines[0].Place()) {
				t.Errorf("want one piece of advice with the line, got %v", items)
			}
			if f := p.Lab().EnforceAdvice(&tests[0]).Failure; f != nil {
				t.Errorf("the leak costs points in a course that enforces advice: %v", f.Message)
			}
		})
	}
}
