package livecluster

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/grader/submission"
)

// parseList splits a printed slice into its elements, with "" for each element that the text omits.
func TestElements(t *testing.T) {
	for text, want := range map[string][]string{
		`[]`:                              nil,
		`nil`:                             nil,
		`[{0 nil} {1 "a} \"b"}]`:          {`{0 nil}`, `{1 "a} \"b"}`},
		`[200 bytes 1.5 s]`:               {`200 bytes`, `1.5 s`},
		`[{0 nil} {1 "cut o...`:           nil,
		`[a b ...2 more... c d e f g h]`:  {"a", "b", "", "", "c", "d", "e", "f", "g", "h"},
		`[a b ...2 more... c {1 "cut ...`: {"a", "b", "", "", "c", "", "", "", "", ""},
	} {
		if got := parseList(text); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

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

func FuzzElements(f *testing.F) {
	f.Add(`[{0 nil} {1 "a"} ...2 more... {1 [2 3]}]`)
	f.Fuzz(func(t *testing.T, text string) {
		if n := len(parseList(text)); n > len(text)+maxEntries {
			t.Errorf("%d elements", n)
		}
	})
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
