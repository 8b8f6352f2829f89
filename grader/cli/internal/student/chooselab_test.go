package student

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
)

// This file tests how chooseLab picks a lab. More cases, on checkouts of the MIT course, are in the script
// choice.txtar. The cases here call chooseLab directly, because the script would have to run a full grading for them.

// writeCheckout writes a minimal checkout of MIT's 2025 course, and returns the path of its src folder.
func writeCheckout(t *testing.T) string {
	src := filepath.Join(t.TempDir(), "src")
	for name, text := range map[string]string{
		"go.mod":              "module 6.5840",
		"raft1/raft.go":       `package raft; import "6.5840/tester1"; func Make() {}; func (rf *Raft) Kill() {}`,
		"kvsrv1/server.go":    `package kvsrv; import "6.5840/tester1"`,
		"kvsrv1/rpc/rpc.go":   "package rpc",
		"kvsrv1/lock/lock.go": `package lock; import "6.5840/kvtest1"`,
		"kvraft1/server.go":   "package kvraft",
		"kvraft1/rsm/rsm.go":  "package rsm",
	} {
		file := filepath.Join(src, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return src
}

// The folder determines the lab, even if two labs have a package of the same name.
func TestFolderDeterminesTheLab(t *testing.T) {
	src := writeCheckout(t)
	// afterPass is part of the note about ungraded labs that is printed after all tests pass, or "" for no note.
	for dir, want := range map[string]struct{ lab, afterPass string }{
		src:                  {"raft", "grade --lab kvraft"},
		src + "/raft1":       {"raft", ""},
		src + "/kvraft1":     {"kvraft", ""},
		src + "/kvsrv1":      {"kvsrv", "lock belongs to another lab"},
		src + "/kvsrv1/lock": {"kvlock", ""},

		"../../../testdata/correct-kv/kv":   {"kv", ""},
		"../../../testdata/correct-kv/lock": {"lock", ""},
		"../../../testdata/correct":         {"raft", ""},
	} {
		c := &Commands{Session: &session.Session{Lang: "en"}}
		choice, err := c.chooseLab([]string{dir}, "", "")
		if err != nil {
			t.Fatal(err)
		}
		if choice.lab.Name != want.lab || !choice.note.IsZero() {
			t.Errorf("%s: want %s without a note, got %s and %q", dir, want.lab, choice.lab.Name, choice.note.En)
		}
		if choice.name != "" {
			t.Errorf("%s: suggested commands have --lab %s, although the folder selects that lab", dir, choice.name)
		}

		said := c.otherLabsNote(choice)
		if (want.afterPass == "" && said != "") || !strings.Contains(said, want.afterPass) {
			t.Errorf("%s: want %q after a pass, got %q", dir, want.afterPass, said)
		}
	}
}

// A bare command tests the last lab that has been begun. A name keeps its meaning, and each suggested command its lab.
func TestBareCommandTestsTheLastBegunLab(t *testing.T) {
	t.Chdir(writeCheckout(t))
	mustSucceed(t, os.WriteFile("kvraft1/rsm/mine.go", []byte("package rsm; func MakeRSM() { go read() }"), 0o666))

	for args, want := range map[string]string{
		"":          "grade --lab kvraft",
		"test":      "grade --lab kvraft",
		"4A":        "grade --lab kvraft",
		"3A":        "grade --lab raft",
		"election":  "grade --lab raft",
		"raft1":     "grade raft1",
		"lock":      "grade --lab kvlock",
		"./kvraft1": "grade ./kvraft1",
	} {
		c := &Commands{Session: &session.Session{Lang: "en", Stderr: io.Discard}}
		g := &grading{}
		mustSucceed(t, c.readArgs(g, strings.Fields(args)))
		g.langFlag = ""
		if got := g.withFlags("grade"); got != want {
			t.Errorf("grade %s suggests %q, want %q", args, got, want)
		}
	}
}

// The value of --run determines the lab, together with the course year and the folder.
func TestRunFlagDeterminesTheLab(t *testing.T) {
	src := writeCheckout(t)
	for _, x := range []struct{ edition, dir, run, lab string }{
		{"", ".", "TestBasic4B", "kvraft"},
		{"", ".", "TestInitialElection3A", "raft"},
		{"", ".", "TestInitialElection2A", "raft"},
		{"", ".", "3A", "raft"},
		{"", ".", "basic", "raft"},
		{"", ".", "rsm/", "kvraft"},
		{"", "kvraft1", "basic", "kvraft"},
		{"", "kvsrv1", "TestBackup3B", "raft"},
		{"6.824-2022", ".", "3A", "kvraft"},
		{"6.824-2022", ".", "2A", "raft"},
		{"6.824-2022", ".", "TestBasic3A", "kvraft"},
		{"6.824-2022", ".", "TestBackup3B", "raft"},
	} {
		c := &Commands{Session: &session.Session{Lang: "en"}}
		choice, err := c.chooseLab([]string{filepath.Join(src, x.dir)}, x.run, x.edition)
		if err != nil {
			t.Errorf("%+v: %v", x, err)
		} else if choice.lab.Name != x.lab {
			t.Errorf("%+v: got the lab %s", x, choice.lab.Name)
		}
	}
}

// The same name can select different tests in different years of the MIT course.
func TestATestsNameMeansThatOfTheYear(t *testing.T) {
	lab, err := grader.OpenLab("shardkv")
	if err != nil {
		t.Fatal(err)
	}

	for _, x := range []struct{ edition, name, want string }{
		{"6.5840-2023", "shards/static", "shards/static"},
		{"6.5840-2024", "shards/static", "controller/static"},
		{"6.5840-2025", "5a/static", "shards/second_group"},
		{"6.5840-2024", "5B/crashes", "shards/crashes"},
		{"6.5840-2025", "shards/crashes", "shards/group_crashes"},
	} {
		for _, isRun := range []bool{false, true} {
			spec, err := selector{x.name, isRun}.spec(lab)
			if err != nil {
				t.Fatal(err)
			}
			tests, err := courselabs.SelectedTests(lab, &submission.Edition{Name: x.edition}, spec)
			switch {
			case err != nil:
				t.Errorf("%+v, with --run: %t: %v", x, isRun, err)
			case len(tests) != 1:
				t.Errorf("%+v, with --run: %t: got %d tests, want 1", x, isRun, len(tests))
			case tests[0].Names()[0] != x.want:
				t.Errorf("%+v, with --run: %t: got %s, want %s", x, isRun, tests[0].Names()[0], x.want)
			}
		}
	}
}
