package acceptance

import (
	"os"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/corpus"
)

// A beginner's server lacks whole parts of Raft. The first hint says which one to write next.
func TestUnfinishedServersHearWhatComesNext(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ test, file, old, new, hint string }{
		{"election/initial", "election.go", "	rf.role = candidate\n", "	rf.resetElectionTimer()\n	return\n", "No server starts an election yet."},
		{"election/initial", "election.go", "	if args.Term < rf.currentTerm {\n		return\n	}\n", "	return\n", "nobody votes yet."},
		{"election/initial", "election.go", "	go rf.heartbeats(rf.currentTerm)\n", "", "it sends no heartbeats"},
		{"agreement/basic", "raft.go", "	if rf.role != leader || rf.killed() {\n", "	if true {\n", "Start accepts no command yet"},
		{"agreement/basic", "replication.go", "		Entries:      slices.Clone(rf.log[prev+1-rf.baseIndex:]),\n",
			"		Entries: slices.Clone(rf.log[:0]),\n", "sends committed entries to applyCh"},
		// This server already replicates entries, so it must not be told to write that.
		{"agreement/basic", "apply.go", "			rf.applyCh <- msg\n", "			_ = msg\n", "wake the goroutine that applies"},
		{"persistence/all_restart", "persist.go", "	rf.persister.Save(w.Bytes(), rf.snapshot)\n", "", "No server has saved anything yet."},
		{"compaction/basic", "snapshot.go", "	if index <= rf.baseIndex || index > rf.commitIndex {\n", "	if true {\n", "No server has saved a snapshot yet."},
	} {
		t.Run(c.hint, func(t *testing.T) {
			edit := corpus.Bug{Edits: []corpus.Edit{{File: "raft/" + c.file, Old: c.old, New: c.new}}}
			files, err := edit.Apply(os.DirFS("testdata/correct"))
			if err != nil {
				t.Fatal(err)
			}
			p := setup{Dir: ".", Files: files}.mustBuild(t)
			part, test, _ := strings.Cut(c.test, "/")
			run := grader.Run{Part: part, Test: test, Seed: 1}
			out, err := p.Run(t.Context(), run)
			if err != nil {
				t.Fatal(err)
			}
			if out.Failure == nil {
				t.Fatal("the test passes")
			}
			if err := grader.FindCause(t.Context(), p, run, out); err != nil {
				t.Fatal(err)
			}
			if hint := out.Failure.Hints[0].En; !strings.Contains(hint, c.hint) {
				t.Errorf("%s: %s\nThe first hint is %q, expected %q", out.Failure.Property, out.Failure.Message.En, hint, c.hint)
			}
		})
	}
}
