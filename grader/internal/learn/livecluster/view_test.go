package livecluster

import (
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestACandidateThatKeepsTheLockIsDrawnInItsNewTerm(t *testing.T) {
	const code = `package raft
		type role int
		const (follower role = iota; candidate)
		type Raft struct { role role; currentTerm, snapshotTerm int }
		func (rf *Raft) GetState() {}`
	layout := readSource([]submission.SourceFile{{Path: "raft/raft.go", Data: []byte(code)}}).inferLayout(nil)

	server := &serverState{
		status: sim.Status{Term: 0}, // outdated, because GetState is waiting for the lock
		fields: []host.Field{{Name: "role", Value: "1"}, {Name: "currentTerm", Value: "1"}},
	}
	if got := layout.buildView(server, knownCommands{}).status; got.Role != sim.Candidate || got.Term != 1 {
		t.Errorf("got %+v, want a candidate in term 1", got)
	}
}

// A learner can type actions for the cluster, such as "partition S0/S1,S2". Any text must either be rejected or yield
// a valid scenario file.
func FuzzAction(f *testing.F) {
	for _, line := range []string{"propose S0 2 \"é\\\n", "partition S0/S1,S2", "delay S0 S1 #1 50", "crash S1 before save"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		file, err := Scenario{Setup: "scenario(run, seed = 1)", Actions: []Action{{1, " " + string([]rune(line))}}}.File(2)
		if err != nil || len(file) > script.MaxScenarioSize {
			return
		}
		if _, _, err := script.LoadScenario("story", []byte(file)); err != nil {
			t.Errorf("%v in\n%s", err, file)
		}
	})
}
