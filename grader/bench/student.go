package main

// This file lists the students' commands, and the programs that they grade.

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// testdata returns a folder of our test programs.
func testdata(name string) fs.FS { return os.DirFS(filepath.Join("grader", "testdata", name)) }

func studentInputs() []input {
	return []input{
		{name: "start", create: func(*workspace) error { return nil }, commands: []command{
			{"help", nil, "--help", 0},
			{"list", nil, "list", 0},
			{"init", removeFolder("lab"), "init lab", 0},
			{"init, with the first step", removeFolder("steps"), "init --step 1 steps", 0},
			{"the first step fails", nil, "steps", 1},
		}},
		{name: "correct Raft", create: copyProgram(testdata("variants/actor")), commands: []command{
			{"one part, after an edit", editRaft, "election", 0},
			{"the whole lab, after an edit", editRaft, ".", 0},
			{"the whole lab, unchanged", nil, ".", 0},
			{"vet", nil, "vet", 0},
			{"race, one part", nil, "race election", 0},
			{"race, the whole lab", nil, "race", 0},
			{"hunt, 20 scenarios", nil, "hunt --scenarios 20", 0},
			{"--prints, a short run", nil, "election/reelection --seeds 1 --prints=log", 0},
			{"--prints, a long run", nil, "partition/figure8_unreliable --seeds 1 --prints=log", 0},
		}},
		{name: "correct service", create: copyProgram(testdata("variants/polling"), testdata("correct-kv")), commands: []command{
			{"one test, after an edit", editRaft, "--lab kv service/basic", 0},
			{"the whole lab, after an edit", editRaft, "--lab kv", 0},
			{"vet", nil, "--lab kv vet", 0},
		}},
		failingInput("short failure", "vote-not-saved", "persistence/two_candidates"),
		failingInput("long failure", "back-up-by-one", "partition/figure8_unreliable"),
		{name: "busy loop", create: plantBug("applier-spins"), commands: []command{
			{"one part, after an edit", editRaft, "election", 0},
		}},
	}
}

// failingInput returns the commands with which a student examines a planted bug, which fails the given test.
func failingInput(name, bug, test string) input {
	return input{name: name, create: plantBug(bug), commands: []command{
		{"the whole lab, after an edit", editRaft, ".", 1},
		{"one test, after an edit", editRaft, test, 1},
		{"--prints", nil, test + " --prints=log", 1},
		{"view", nil, "view " + test + " --html run.html", 0},
		{"debug", nil, "debug " + test + " --do state", 0},
	}}
}

// copyProgram returns a function that copies the folders into a workspace, as one program.
func copyProgram(folders ...fs.FS) func(*workspace) error {
	return func(w *workspace) error {
		files, err := corpus.Solution(folders...)
		if err != nil {
			return err
		}
		return os.CopyFS(w.dir, files)
	}
}

// plantBug returns a function that copies the correct Raft into a workspace, with a bug from testdata/bugs.
func plantBug(name string) func(*workspace) error {
	return func(w *workspace) error {
		text, readErr := fs.ReadFile(testdata("bugs"), name+".txtar")
		bug, parseErr := corpus.Parse(name, text)
		if err := cmp.Or(readErr, parseErr); err != nil {
			return err
		}
		files, err := bug.Apply(testdata("correct"))
		if err != nil {
			return err
		}
		return os.CopyFS(w.dir, files)
	}
}

// editRaft changes the compiled program but not its behavior, so that grade can reuse none of its earlier runs.
func editRaft(w *workspace, _ int) error {
	const name = "raft/edit.go"
	old, _ := os.ReadFile(filepath.Join(w.dir, name)) // the first edit creates the file
	text := cmp.Or(string(old), "package raft\n\nvar edits int\n")
	return w.write(name, fmt.Appendf(nil, "%s\nfunc init() { edits += %d }\n", text, len(text)))
}

func removeFolder(name string) func(*workspace, int) error {
	return func(w *workspace, _ int) error { return os.RemoveAll(filepath.Join(w.dir, name)) }
}
