package activity

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

const voter = `package a
func (rf *Raft) vote() {
	rf.follow()
	if !rf.isCurrent() {
		return
	}
	rf.voted = true
	rf.granted = true
}
func (rf *Raft) follow() {
	rf.term = 1
	rf.persist()
}
func (rf *Raft) persist() {
	rf.persister.Save(state)
}
func (rf *Raft) isCurrent() bool {
	return rf.last > 0
}
func (rf *Raft) tick() {
	for {
		rf.ticks = 1
		<-rf.timer
		rf.due = true
	}
}
func (rf *Raft) stepDown() {
	defer rf.mu.Unlock()
	defer rf.persist()
	rf.role = follower
}
func (rf *Raft) apply(applyCh chan Msg) {
	for m := range applyCh {
		rf.applied = m.Index
	}
}
func (rf *Raft) expire() {
	if now.After(rf.deadline) {
		rf.due = true
	}
}
func (l *Log) After(i int) bool {
	return l.last > i
}
func (rf *Raft) count() {
	rf.mu.Lock()
	defer rf.mu.Lock()
	rf.votes++
}
func (rf *Raft) grant() {
	if rf.free {
		last := rf.next - 1
		rf.voted = last > 0
	}
}`

func TestQuoteKeepsTheWholePath(t *testing.T) {
	type lines struct{ Main, Details []int }
	for _, c := range []struct {
		name  string
		ran   []int
		spot  int
		query Query
		want  lines
	}{
		{"a helper's calls are details", []int{3, 11, 12, 15, 4, 7}, 7, Query{}, lines{[]int{3, 11, 4, 7}, []int{12, 15}}},
		{"a problem about saving", []int{3, 11, 12, 15, 4, 7}, 7, Query{AboutSaving: true},
			lines{[]int{3, 11, 12, 4, 7}, []int{15}}},
		{"a deferred call", []int{28, 29, 30, 15}, 30, Query{}, lines{[]int{29, 30}, []int{15}}},
		{"a deferred Lock", []int{46, 47, 48}, 48, Query{}, lines{Main: []int{47, 48}}},
		{"a problem about locks", []int{28, 29, 30}, 30, Query{AboutLocks: true}, lines{Main: []int{28, 29, 30}}},
		{"an inlined helper decides", []int{4, 7}, 4, Query{}, lines{Main: []int{4, 18, 7}}},
		{"a library's method has a helper's name", []int{38, 39}, 38, Query{}, lines{Main: []int{38, 39}}},
		{"a range loop's head is above its body", []int{34, 33}, 34, Query{}, lines{Main: []int{33, 34}}},
		{"straight code is in order", []int{4, 8, 7}, 7, Query{}, lines{Main: []int{4, 7, 8}}},
		{"a branch begins with an untraced write", []int{51, 53}, 53, Query{}, lines{Main: []int{51, 52, 53}}},
		{"a loop starts over", []int{24, 22}, 24, Query{}, lines{Main: []int{24, 22}}},
	} {
		code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(voter)}})
		recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
		recorder.Execute(0, "a.go", c.ran...)
		trace := recorder.Trace()
		s := trace.At("a.go", c.spot)
		at := trace.Last(0, 0, len(trace.Marks), func(other *exectrace.Statement) bool { return other == s })

		var got lines
		for _, l := range Quote(trace, c.query, Spot{At: at, Part: s.Node.Pos()})[0].Lines {
			if l.IsDetail {
				got.Details = append(got.Details, l.Line)
			} else {
				got.Main = append(got.Main, l.Line)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestALongPathKeepsItsMostRelevantLines(t *testing.T) {
	var p grader.Path
	for n := range MaxRecorded + 2 {
		p.Lines = append(p.Lines, grader.SourceLine{Line: n, Rank: 1 + n, IsDetail: n == 0})
	}
	want := grader.Path{Lines: p.Lines[1 : MaxRecorded+1], MoreLines: 2}
	if diff := cmp.Diff(want, Bounded(p)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
