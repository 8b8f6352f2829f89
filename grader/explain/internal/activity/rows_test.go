package activity

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestASwitchComesDirectlyBeforeItsCase(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func f() {
			switch role() {
			case 1:
				lead()
			case 2:
			}
		}
		func role() int {
			return rf.role
		}`)}})

	for _, c := range []struct{ lines, want []int }{
		{[]int{3, 10, 4}, []int{10, 3, 4}},
		{[]int{3, 4, 5, 6}, []int{3, 4, 5, 6}}, // a later iteration of a loop takes another case
		{[]int{10, 4}, []int{10, 4}},
	} {
		var rows []row
		for _, line := range c.lines {
			rows = append(rows, row{statement: code.At("a.go", line), at: line})
			moveHeadToCase(rows)
		}
		if !slices.EqualFunc(rows, c.want, func(r row, line int) bool { return r.at == line }) {
			t.Errorf("lines %v: got %v, want the lines %v", c.lines, rows, c.want)
		}
	}
}

func TestAnElseBranchIsQuotedWithItsKeyword(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func f() {
			if leads() {
				lead()
			} else {
				follow()
			}
		}`)}})

	for ran, want := range map[int][]int{4: {3}, 6: {3, 5}} {
		e := &excerpt{reader: &reader{Trace: &exectrace.Trace{Code: code}}, seg: new(segment)}
		e.rows = []*candidate{bareCandidate(code.At("a.go", 3), 0), bareCandidate(code.At("a.go", ran), 1)}
		got := e.linesOf(e.rows[0].row)
		if !slices.EqualFunc(got, want, func(l grader.SourceLine, line int) bool { return l.Line == line }) {
			t.Errorf("line %d ran: got %v, want the lines %v", ran, got, want)
		}
	}
}

func TestAHelperShowsWhereItComputesItsResult(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (rf *Raft) median() int {
			sorted := sort(rf.match)
			n := sorted[len(sorted)/2]
			return n
		}`)}})

	r := &reader{Trace: &exectrace.Trace{Code: code}}
	for line, want := range map[int]bool{3: false, 4: true, 5: false} {
		if got := r.mattersInHelper(code.At("a.go", line)); got != want {
			t.Errorf("line %d: got %t, want %t", line, got, want)
		}
	}
}

func TestAnEventLoopsAnswerToGetStateIsRecognized(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func (rf *Raft) loop() {
			select {
			case answer := <-rf.queries:
				answer <- rf.role == leader
			case e := <-rf.events:
				rf.handle(e)
			}
		}
		func (rf *Raft) GetState() { rf.queries <- c; rf.events <- nil }
		func (rf *Raft) Start() { rf.events <- e }`)}})

	for line, want := range map[int]bool{5: true, 7: false, 10: true} {
		if got := code.ServesGetState(code.At("a.go", line)); got != want {
			t.Errorf("line %d: got %t, want %t", line, got, want)
		}
	}
}

// An inlined function can return without a trace, so the next mark of its condition may belong to another call.
func TestAConditionTakesNoOutcomeFromAnotherCall(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		func f() {
			a := term(1)
			b := term(0)
		}
		func term(i int) int {
			if i == 0 {
				return 0
			}
			return log[i]
		}`)}})

	for want, ran := range map[string][]int{"true": {4, 7, 8}, "": {3, 7, 4, 7, 8}} {
		recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
		recorder.Execute(0, "a.go", ran...)
		r := newReader(recorder.Trace(), Query{})
		if got := r.outcome(splitIntoSegments(r.Trace, 0)[0], code.At("a.go", 7)); got != want {
			t.Errorf("lines %v: got %q, want %q", ran, got, want)
		}
	}
}
