package acceptance

// If a feature isn't written yet, the report says "Write this next" instead of describing a bug. This file checks that
// existing code never gets that hint. unwritten_test.go checks that missing code does.

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// These servers contain the code for a feature, but a bug keeps the code from having any effect. The hint must
// describe a bug, and not a missing feature.
func TestCodeWithoutEffectIsNotUnwritten(t *testing.T) {
	t.Parallel()
	edit := func(file, old, new string) corpus.Edit { return corpus.Edit{File: "raft/" + file, Old: old, New: new} }
	for _, c := range []struct {
		test, hint string
		edits      []corpus.Edit
	}{
		{"election/initial", "An election has three steps",
			[]corpus.Edit{edit("election.go", "	rf.role = candidate\n", "	rf.resetElectionTimer()\n	return\n")}},
		{"agreement/basic", "sends the next entry to applyCh",
			[]corpus.Edit{edit("apply.go", "			rf.applyCh <- msg\n", "			_ = msg\n")}},
		{"compaction/basic", "The old commands are",
			[]corpus.Edit{edit("snapshot.go", "	if index <= rf.baseIndex || index > rf.commitIndex {\n", "	if true {\n")}},
	} {
		t.Run(c.hint, func(t *testing.T) {
			bug := corpus.Bug{Edits: c.edits}
			files, err := bug.Apply(os.DirFS("../../testdata/correct"))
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

			if err := explain.FindCause(t.Context(), p, run, out); err != nil {
				t.Fatal(err)
			}
			if hint := out.Failure.Hints[0].En; !strings.Contains(hint, c.hint) {
				t.Errorf("%s: %s\nThe first hint is %q, expected %q", out.Failure.Property, out.Failure.Message.En, hint, c.hint)
			}
		})
	}
}

// The lab's test election/timeouts drops all messages, so no server votes. The report must not conclude that the code
// for voting is missing.
func TestLostMessagesAreNoMissingCode(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "one-timeout-and-swapped-state"), Lab: strictLab}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("election/timeouts|persistence/all_restart"), Seeds: 1})
	if err := explain.FindCauses(t.Context(), p, res); err != nil {
		t.Fatal(err)
	}

	var shown strings.Builder
	report.New(&shown, report.Options{Hints: 2, Verbose: true}).Result(allWithIDs(res))
	for text, want := range map[string]bool{"Write this next": false, "rf.patience = ": true, ", term(": true} {
		if strings.Contains(shown.String(), text) != want {
			t.Errorf("the report has %q: got %t\n%s", text, !want, &shown)
		}
	}
}

// This server saves its state only if its log has entries, so it never saves in a run without commands. The report
// must not conclude that the code for saving is missing.
func TestCodeThatARunMissesIsNotUnwritten(t *testing.T) {
	t.Parallel()
	const save = "	rf.persister.Save(w.Bytes(), rf.snapshot)\n"
	edit := corpus.Bug{
		Edits: []corpus.Edit{{File: "raft/persist.go", Old: save, New: "	if rf.lastIndex() > 0 {\n" + save + "	}\n"}},
	}
	files, err := edit.Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}

	p := setup{Dir: ".", Files: files}.mustBuild(t)
	f := report.FixFirst(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("persistence/one_vote"), Seeds: 1})).Failure
	if f.Unfinished || strings.Contains(f.Hints[0].En, "Write this next") {
		t.Errorf("%s, with the first hint %q", f.Property, f.Hints[0].En)
	}
}
