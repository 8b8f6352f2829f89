package diagnosis

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestAMessageOutOfOrderIsNotBlamedOnTheNextSend(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(`package a
		type Raft struct{ applyCh chan ApplyMsg }
		func (rf *Raft) apply() {
			rf.applyCh <- snapshot
			rf.applyCh <- entry
		}`)}})
	recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
	recorder.Execute(0, "a.go", 4, 5)
	recorder.Watch(&sim.Record{Kind: sim.RecApplySnapshot})

	r := newReplay(recorder.Trace(), new(roles.Roles), nil, nil)
	if got := r.showApplyOrder(r.servers[0], -1, len(r.Marks)-1); len(got) != 1 || got[0].Line != 4 {
		t.Errorf("got %+v, want line 4", got)
	}
}
