package place

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

const source = `package a
func (rf *Raft) commit(n int) bool {
	rf.mu.Lock()
	if rf.role != leader {
		rf.mu.Unlock()
		return false
	}
	if n > rf.commitIndex {
		rf.commitIndex = n
	}
	rf.mu.Unlock()
	return true
}
func (rf *Raft) store(n int) {
	rf.log = rf.log[:n]
	rf.log = append(rf.log, entries...)
	rf.applyCh <- ApplyMsg{CommandIndex: n}
	rf.peers[n].Call("Raft.AppendEntries", args, reply)
}`

// newRecorder returns a recorder for the source, in which the compiler has given every line an instruction.
func newRecorder() *exectrace.Recorder { return recorderFor(source) }

func recorderFor(source string) *exectrace.Recorder {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Compiled: "a.go", Data: []byte(source)}})
	var blocks []instrument.Block
	for line := range strings.Count(source, "\n") {
		blocks = append(blocks, instrument.Block{Lines: []instrument.Line{{File: "a.go", Line: line + 1}}})
	}
	code.SetBlocks(blocks)
	return exectrace.NewRecorder(code, 2, sim.Never, 1000)
}

func describe(p *Place) string {
	if p == nil {
		return ""
	}
	return fmt.Sprintf("%d %s", p.Stored().Line, p.Stored().Label.En)
}

func TestAVerbNeedsItsProof(t *testing.T) {
	type finder = func(t *exectrace.Trace, at int) *Place
	assigns := func(field string) finder {
		return func(t *exectrace.Trace, at int) *Place { return Assigns(t, at, field) }
	}
	skips := func(t *exectrace.Trace, at int) *Place { return Skips(t, at, Assignment("commitIndex", nil)) }

	for _, c := range []struct {
		name   string
		blocks [][]int // the lines of each basic block that ran
		find   finder
		line   int
		want   string
	}{
		{"an assignment", [][]int{{8}, {9}, {11}}, assigns("commitIndex"), 9, "9 assigns rf.commitIndex"},
		{"another variable", [][]int{{8}, {9}, {11}}, assigns("role"), 9, ""},
		{"a bystander", [][]int{{8}, {9}, {11}, {12}}, assigns("commitIndex"), 11, ""},
		{"a line listed where branches join", [][]int{{8}, {9, 11}, {12}}, assigns("commitIndex"), 9, ""},
		{"an assignment that may have panicked", [][]int{{15}}, assigns("log"), 15, ""},
		{"a field in a literal", [][]int{{17}, {18}}, assigns("CommandIndex"), 17, "17 assigns ApplyMsg.CommandIndex"},
		{"a send", [][]int{{17}}, SendsOnChannel, 17, "17 sends on rf.applyCh"},
		{"a return", [][]int{{11}, {12}, {15}}, Returns, 12, "12 returns true"},
		{"a return that the code below follows", [][]int{{4}, {6}, {8}, {11}}, Returns, 6, ""},

		{"a false condition", [][]int{{4}, {8}, {11}}, skips, 8, "8 skips rf.commitIndex = n on line 9"},
		{"an early return", [][]int{{4}, {5}, {6}}, skips, 4, "4 skips rf.commitIndex = n on line 9"},
		{"a true condition", [][]int{{4}, {8}, {9}, {11}}, skips, 8, ""},
		{"a condition before the deciding one", [][]int{{4}, {8}, {11}}, skips, 4, ""},
		{"a condition at the end of the trace", [][]int{{4}, {8}}, skips, 8, ""},
		{"a later call assigns", [][]int{{8}, {11}, {3}, {4}, {8}, {9}}, skips, 8, "8 skips rf.commitIndex = n on line 9"},
	} {
		recorder := newRecorder()
		for _, lines := range c.blocks {
			recorder.ExecuteBlock(0, "a.go", lines...)
		}
		trace := recorder.Trace()
		at := 0
		for trace.Statement(at) != trace.At("a.go", c.line) {
			at++
		}

		if got := describe(c.find(trace, at)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
		if p := c.find(trace, -1); p != nil {
			t.Errorf("%s: got %q for the position -1", c.name, describe(p))
		}
	}
}

const choices = `package a
func (rf *Raft) become(role int) {
	switch role {
	case follower:
		rf.timer.Reset(timeout)
	case leader:
		rf.role = leader
	}
}
func (rf *Raft) answer(reply *Reply) {
	if rf.isOld {
		reply.OK = false
		return
	}
	reply.OK = true
}
func (rf *Raft) advance(n int) {
	if rf.isBehind {
		rf.mu.Lock()
		rf.next = n
	} else {
		rf.next = n + 1
	}
	if rf.hasHint {
		rf.next = n
		rf.next--
	}
	if rf.isLate {
		rf.become(follower)
	}
	if rf.hasWon {
		rf.become(leader)
	}
	rf.mu.Unlock()
}`

func TestAConditionSkipsOneCertainStatement(t *testing.T) {
	accepts := Assignment("OK", func(s *exectrace.Statement) bool { return exectrace.Name(s.Assigns(".OK")) == "true" })
	next, role := Assignment("next", nil), Assignment("role", nil)

	for _, c := range []struct {
		name string
		ran  []int // begins with the condition
		step Step
		want string
	}{
		{"the variable gets another value", []int{11, 12, 13}, accepts, "11 skips reply.OK = true on line 15"},
		{"a case below the one that matches", []int{6, 4, 5}, role, ""},
		{"both branches have the step", []int{18, 19, 34}, next, ""},
		{"the branch has different steps", []int{24, 28, 31, 34}, next, ""},
		{"a call selects another case", []int{28, 31, 34}, role, ""},
		{"a call selects the step's case", []int{31, 34}, role, "31 skips rf.role = leader on line 7"},
	} {
		recorder := recorderFor(choices)
		recorder.Execute(0, "a.go", c.ran...)
		if got := describe(Skips(recorder.Trace(), 0, c.step)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyTheCutShortensALog(t *testing.T) {
	const log = "log[].Term"
	for want, after := range map[string][]int64{"15 assigns rf.log": {1}, "": {1, 1, 1}} {
		recorder := newRecorder()
		recorder.Write(0, map[exectrace.Variable][]int64{log: {1, 1}})
		recorder.ExecuteBlock(0, "a.go", 15, 16)
		recorder.Write(0, map[exectrace.Variable][]int64{log: after})

		trace := recorder.Trace()
		if got := describe(ChangesVariable(trace, trace.Version(0, log, len(trace.Marks)).At, log)); got != want {
			t.Errorf("for %d entries, got %q, want %q", len(after), got, want)
		}
	}
}

func TestACallSendsOnlyTheRPCThatItNames(t *testing.T) {
	for method, want := range map[string]string{"Raft.AppendEntries": "18 sends Raft.AppendEntries", "Raft.RequestVote": ""} {
		recorder := newRecorder()
		g := exectrace.Script(recorder, 0)
		g.Execute(recorder.Trace().At("a.go", 18))
		g.Emit(&sim.Record{Kind: sim.RecSend, Peer: 1, Name: method})

		if got := describe(SendsRPC(recorder.Trace(), 1)); got != want {
			t.Errorf("%s: got %q, want %q", method, got, want)
		}
	}
}

func TestOnlyTheInnermostStatementPanics(t *testing.T) {
	const head = "panic: x\n\ngoroutine 7 [running]:\n"
	for frames, want := range map[string]string{
		"sort.Ints()\n\tsort.go:9\nstore()\n\ta.go:15\ncommit()\n\ta.go:9": "15 panics",
		"sync.Unlock()\n\tmutex.go:9\ncommit()\n\ta.go:12":                 "", // a deferred call has failed
		"kit.Run()\n\tkit.go:9\ncreated by store\n\ta.go:15":               "",
	} {
		if got := describe(Panics(newRecorder().Trace().Code, head+frames, 0, 0)); got != want {
			t.Errorf("%q: got %q, want %q", frames, got, want)
		}
	}
}
