package acceptance

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/corpus"
	"github.com/raftlab/raftlab/grader/report"
)

// A beginner's server lacks whole parts of Raft. The first hint says which one to write next.
func TestUnfinishedServersHearWhatComesNext(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ test, file, old, new, hint string }{
		{"election/initial", "election.go", "	rf.role = candidate\n	rf.currentTerm++\n", "	rf.resetElectionTimer()\n	return\n", "No server starts an election yet."},
		// This server has the code, although it never gets there.
		{"election/initial", "election.go", "	rf.role = candidate\n", "	rf.resetElectionTimer()\n	return\n", "The election timer lasts"},
		{"election/initial", "election.go", "	reply.VoteGranted = true\n", "", "nobody votes yet."},
		{"agreement/payload", "election.go", "	go rf.heartbeats(rf.currentTerm)\n", "", "it sends no heartbeats"},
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

// election/timeouts loses all messages, so nobody votes there. That says nothing about the code.
func TestLostMessagesAreNoMissingCode(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "one-timeout-and-swapped-state"), Lab: strictLab}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("election/timeouts|persistence/all_restart"), Seeds: 1})
	if err := grader.FindCauses(t.Context(), p, res); err != nil {
		t.Fatal(err)
	}
	var shown strings.Builder
	report.New(&shown, report.Options{Hints: 2}).Result(res)
	for text, want := range map[string]bool{"Write this next": false, "rf.patience = ": true, "restarts without term": true} {
		if strings.Contains(shown.String(), text) != want {
			t.Errorf("the report has %q: got %t\n%s", text, !want, &shown)
		}
	}
}

// This server saves only its entries, so a run without commands sees no save.
func TestCodeThatAnotherRunUsesIsNotUnwritten(t *testing.T) {
	t.Parallel()
	const save = "	rf.persister.Save(w.Bytes(), rf.snapshot)\n"
	edit := corpus.Bug{Edits: []corpus.Edit{{File: "raft/persist.go", Old: save, New: "	if rf.lastIndex() > 0 {\n" + save + "	}\n"}}}
	files, err := edit.Apply(os.DirFS("testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}
	p := setup{Dir: ".", Files: files}.mustBuild(t)
	for tests, want := range map[string]bool{"persistence/one_vote": true, "persistence/one_vote|agreement/basic": false} {
		f := report.FixFirst(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(tests), Seeds: 1})).Failure
		if told := strings.Contains(f.Hints[0].En, "Write this next"); f.Unfinished != want || told != want {
			t.Errorf("%s: %s, with the first hint %q", tests, f.Property, f.Hints[0].En)
		}
	}
}
