package steps

// This file tests solutions that follow their task, but can break an assumption of the code in another exercise. The
// tests must refuse such a solution exactly if it makes the finished program fail.

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Solutions of the exercises "confirm" and "retry". Only some of their combinations stall.
const (
	confirmOnlyNews   = `if index <= rf.matchIndex[peer] { return }; rf.matchIndex[peer], rf.nextIndex[peer] = index, index+1`
	confirmUnlessLate = `if index >= rf.matchIndex[peer] { rf.matchIndex[peer], rf.nextIndex[peer] = index, index+1 }`
	confirmOnlyRaises = `rf.matchIndex[peer], rf.nextIndex[peer] = max(rf.matchIndex[peer], index), max(rf.nextIndex[peer], index+1)`
	retryAboveMatch   = `if rf.nextIndex[peer] == args.PrevLogIndex+1 {
		rf.nextIndex[peer] = max(reply.ConflictIndex, rf.matchIndex[peer]+1); rf.replicate(peer) }`
)

// schedules lists the tests in testdata/schedules.star.
var schedules = []string{"late_refusal", "late_refusal_below_match", "late_success", "late_request", "two_snapshots"}

// A combination is the finished program with other solutions for some exercises.
type combination struct {
	name    string
	codes   map[string]string // by the name of the exercise
	refused string            // the exercise whose own check must fail, or "" for a correct program
	fails   []string          // the tests in testdata/schedules.star that show the bug
}

func (c combination) code(s Exercise) string {
	if code, ok := c.codes[s.Name]; ok {
		return code
	}
	return s.Solution
}

// checkCombinations runs the own checks and testdata/schedules.star on each combination in a finished folder.
func checkCombinations(t *testing.T, files Files, all []combination) {
	source := string(must(os.ReadFile("testdata/schedules.star")))
	v := compileVersionsOf(t, files, source, func(s Exercise) (codes []string) {
		for _, c := range all {
			if !slices.Contains(codes, c.code(s)) {
				codes = append(codes, c.code(s))
			}
		}
		return codes
	})

	for _, c := range all {
		t.Run(c.name, func(t *testing.T) {
			p := v.with(c.code)
			for _, s := range All() {
				if f := ownFailure(t, p, s); f == nil && s.Name == c.refused {
					t.Errorf("%s passes its step", s.Name)
				} else if f != nil && s.Name != c.refused {
					t.Errorf("%s is refused: %s", s.Name, f.Message.En)
				} else if f != nil {
					checkMessage(t, mutant{s, c.name, c.code(s)}, f)
				}
			}
			for _, name := range schedules {
				failed := check(t, p, []string{"steps/" + name}, 0)
				t.Log(name, failed)
				if want := slices.Contains(c.fails, name); (failed != nil) != want {
					t.Errorf("%s: got the failures %q, want a failure: %v", name, failed, want)
				}
			}
		})
	}
}

func TestAcceptedSolutionsWorkWithTheProvidedCode(t *testing.T) {
	// wrong returns our solution of an exercise with one piece replaced, and the schedules that show the resulting bug.
	wrong := func(name, piece, replacement string, fails ...string) combination {
		code := mutantFromRow(t, []string{name, piece, replacement}).code
		return combination{name: "wrong " + name, codes: map[string]string{name: code}, refused: name, fails: fails}
	}
	checkCombinations(t, Folder(len(All()), "en"), []combination{
		{name: "ours"},
		{name: "confirm only news", codes: map[string]string{"confirm": confirmOnlyNews}},
		{name: "confirm unless late", codes: map[string]string{"confirm": confirmUnlessLate}},
		{name: "confirm only raises", codes: map[string]string{"confirm": confirmOnlyRaises}},
		wrong("confirm", "+ 1", "+ 1; if rf.entry(index).Term == rf.currentTerm { rf.advanceCommit() }",
			"late_success", "two_snapshots"),
		wrong("learn", "rf.commitUpTo(safe)", "if rf.entry(checked).Term <= args.Term { rf.commitUpTo(safe) }",
			"late_request", "two_snapshots"),
		wrong("install", "= snapshot", "= append(rf.snapshot[:0], snapshot...)", "two_snapshots"),
	})
}

// In finished folders from earlier releases, sendSnapshot leaves nextIndex to confirm. We never rewrite a learner's
// file, so the own check must find the combinations that stall there, and accept the others.
func TestReleasedFoldersAreRefusedOnlyIfTheyStall(t *testing.T) {
	const file, added = "raft/snapshots.go", "rf.nextIndex[peer] = max(rf.nextIndex[peer], args.LastIncludedIndex+1)"
	files := Folder(len(All()), "en")
	if !strings.Contains(files[file], added) {
		t.Fatalf("%s has no %q", file, added)
	}
	files[file] = strings.Replace(files[file], added, "", 1)

	checkCombinations(t, files, []combination{
		{name: "ours"},
		{name: "confirm only raises", codes: map[string]string{"confirm": confirmOnlyRaises}},
		{name: "confirm only news", codes: map[string]string{"confirm": confirmOnlyNews}, refused: "confirm",
			fails: []string{"late_refusal", "late_refusal_below_match"}},
		{name: "confirm unless late", codes: map[string]string{"confirm": confirmUnlessLate}, refused: "confirm",
			fails: []string{"late_refusal_below_match"}},
		{name: "careful retry", codes: map[string]string{"confirm": confirmOnlyNews, "retry": retryAboveMatch}},
	})
}
