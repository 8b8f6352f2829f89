package mutate_test

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/internal/dev/corpus/mutate"
)

const source = `package raft

func (rf *Raft) ask(peer int) {
	rf.mu.Lock()
	args := &Args{Term: rf.term, Entries: append([]Entry(nil), rf.log[rf.next-1:]...)}
	rf.mu.Unlock()
	ok := rf.peers[peer].Call("Raft.Ask", args, &reply)
	rf.mu.Lock()
	if !ok || args.Term != rf.term {
		return
	}
	if reply.Votes > rf.best && reply.Ok {
		rf.best = reply.Votes
		rf.persist()
	}
}
`

func TestMutantsMimicStudents(t *testing.T) {
	files := fstest.MapFS{"raft/raft.go": {Data: []byte(source)}}
	all, err := mutate.All(files, "raft")
	if err != nil {
		t.Fatal(err)
	}

	var text strings.Builder
	ids := map[string]bool{}
	for _, m := range all {
		if ids[m.ID] {
			t.Errorf("two mutants are called %s", m.ID)
		}
		ids[m.ID] = true
		text.WriteString(m.String() + "\n")

		changed, err := m.Apply(files)
		if err != nil {
			t.Fatal(err)
		}
		if b, err := fs.ReadFile(changed, "raft/raft.go"); err != nil || string(b) == source {
			t.Errorf("%v changes nothing: %v", m, err)
		}
	}

	for _, want := range []string{
		"drop         raft/raft.go:14  rf.persist()  →  (nothing)",
		"forget       raft/raft.go:9  !ok || args.Term != rf.term  →  !ok",
		"boundary     raft/raft.go:12  >  →  >=",
		"off-by-one   raft/raft.go:5  rf.next-1  →  rf.next",
		"share        raft/raft.go:5  append([]Entry(nil), rf.log[rf.next-1:]...)  →  rf.log[rf.next-1:]",
		"present      raft/raft.go:9  args.Term  →  rf.term",
		"hold-lock    raft/raft.go:6  ",
		"swap         raft/raft.go:13  ",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("expected a mutant %q in\n%s", want, text.String())
		}
	}
}
