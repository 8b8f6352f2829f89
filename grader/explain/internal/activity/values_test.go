package activity

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
)

const follower = `package a
func (rf *Raft) grant() {
	if rf.isCurrent() {
		return
	}
	rf.granted = true
}
func (rf *Raft) campaign() {
	if rf.ask(rf.term) {
		rf.votes++
	}
}
func (rf *Raft) ask(term int) bool {
	return <-rf.answers
}
func (rf *Raft) follow() {
	old := rf.term
	rf.raise()
	report(old)
}
func (rf *Raft) reset() {
	if rf.isCurrent() {
		rf.votes = 0
	}
	rf.granted = false
}
func (rf *Raft) store() {
	rf.log = rf.log[:n]
	rf.log = append(rf.log, entries...)
	report(n)
}`

// quotedValues returns the values of each line in the path through the last statement. `play` makes the trace of a
// server that begins in term 1.
func quotedValues(play func(*exectrace.Recorder)) map[int]string {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(follower)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	recorder.Watch(&sim.Record{Kind: sim.RecBoot})
	setTerm(recorder, 1)
	play(recorder)

	trace := recorder.Trace()
	trace.ServerTypes[0] = "Raft"
	last := len(trace.Marks) - 1
	values := map[int]string{}
	for _, l := range Quote(trace, Query{Servers: 1}, Spot{At: last, Part: trace.Statement(last).Node.Pos()})[0].Lines {
		values[l.Line] = l.Values
	}
	return values
}

func setTerm(r *exectrace.Recorder, term int64) {
	r.Write(0, map[exectrace.Variable][]int64{"term": {term}})
}

func setLogLength(r *exectrace.Recorder, n int) {
	r.Write(0, map[exectrace.Variable][]int64{"log[].Term": make([]int64, n)})
}

func TestAPathSaysOnlyWhatTheTraceProves(t *testing.T) {
	for _, c := range []struct {
		name string
		play func(*exectrace.Recorder)
		want map[int]string
	}{
		{"a branch ran", func(r *exectrace.Recorder) { r.Execute(0, "a.go", 3, 4) }, map[int]string{3: "true", 4: ""}},
		{"a join has the line of a skipped return", func(r *exectrace.Recorder) {
			r.Execute(0, "a.go", 3)
			r.ExecuteBlock(0, "a.go", 4, 6)
		}, map[int]string{3: "", 6: ""}},
		{"a join has the line of a skipped assignment", func(r *exectrace.Recorder) {
			r.Execute(0, "a.go", 22)
			r.ExecuteBlock(0, "a.go", 23, 25)
		}, map[int]string{22: "", 25: ""}},
		{"a read before a wait", func(r *exectrace.Recorder) { r.Execute(0, "a.go", 9) },
			map[int]string{9: "rf.term=1", 14: ""}},
		{"the variable changes during a wait", func(r *exectrace.Recorder) {
			r.Execute(0, "a.go", 9, 14)
			setTerm(r, 2)
			r.Execute(0, "a.go", 9)
		}, map[int]string{9: "", 14: ""}},
		{"a read is listed after a later write", func(r *exectrace.Recorder) {
			r.Execute(0, "a.go", 18)
			setTerm(r, 2)
			r.ExecuteBlock(0, "a.go", 17, 19)
		}, map[int]string{17: "", 18: "", 19: ""}},
		{"a cut is stored during the append", func(r *exectrace.Recorder) {
			setLogLength(r, 7)
			r.Execute(0, "a.go", 28, 29)
			setLogLength(r, 5)
			r.Execute(0, "a.go", 29)
			setLogLength(r, 6)
			r.Execute(0, "a.go", 30)
		}, map[int]string{28: "len(rf.log): 7→5", 29: "len(rf.log): 5→6", 30: ""}},
		{"a cut and an append show as one change", func(r *exectrace.Recorder) {
			setLogLength(r, 7)
			r.Execute(0, "a.go", 28, 29)
			setLogLength(r, 5)
			r.Execute(0, "a.go", 30)
		}, map[int]string{28: "len(rf.log): 7→…", 29: "len(rf.log): …→5", 30: ""}},
	} {
		if diff := cmp.Diff(c.want, quotedValues(c.play)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}
