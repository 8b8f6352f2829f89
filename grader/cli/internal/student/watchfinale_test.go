package student

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// finishedFolder returns the command's state for a folder in which all exercises are solved.
func finishedFolder(t *testing.T) (*Commands, *grading) {
	dir := t.TempDir()
	last := len(steps.All())
	edits := append(steps.Folder(last, "en").AddTo(dir), setExercise(dir, last))
	if err := (safewrite.Writer{}).Apply(edits...); err != nil {
		t.Fatal(err)
	}

	c := &Commands{Session: &session.Session{Lang: "en", Stdout: io.Discard, Stderr: io.Discard}}
	g := &grading{}
	if err := c.readArgs(g, []string{dir}); err != nil {
		t.Fatal(err)
	}
	return c, g
}

func TestFinaleMentionsAZipOnlyWhileItHasTheCurrentCode(t *testing.T) {
	c, g := finishedFolder(t)
	session := &watchSession{c: c, g: g, f: &gradeFlags{}, stdout: io.Discard}
	finale := &finaleWatch{labWatch: labWatch{watchSession: session}, steps: &stepsWatch{watchSession: session}}
	zip := "raft-" + steps.Courses()[0].Name + ".zip"

	if err := finale.navigate('1'); err != nil {
		t.Fatal(err)
	}
	if text := finale.text(); !strings.Contains(text, zip) {
		t.Errorf("the page doesn't mention the saved zip:\n%s", text)
	}

	if err := os.WriteFile(filepath.Join(g.source.Dir, "raft/fix.go"), []byte("package raft\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	if text := finale.text(); strings.Contains(text, zip) {
		t.Errorf("the page mentions a zip with outdated code:\n%s", text)
	}
}

func TestFinaleDoesNotCreditGivenCode(t *testing.T) {
	c, g := finishedFolder(t)
	session := &watchSession{c: c, g: g, f: &gradeFlags{}, stdout: io.Discard}
	finale := &finaleWatch{labWatch: labWatch{watchSession: session}, steps: &stepsWatch{watchSession: session}}
	built := steps.FinaleIn("en").Built
	if text := finale.text(); !strings.Contains(text, built) {
		t.Errorf("the page for the learner's own code lacks %q:\n%s", built, text)
	}

	const file = "raft/election.go"
	given := steps.StartingFolder(len(steps.All()), "en")[file]
	if err := os.WriteFile(filepath.Join(g.source.Dir, file), []byte(given), 0o666); err != nil {
		t.Fatal(err)
	}
	if text := finale.text(); strings.Contains(text, built) {
		t.Errorf("the page for given code says %q:\n%s", built, text)
	}
}

func TestAChangedProgramOfAnEarlierReleaseIsPointedOut(t *testing.T) {
	c, g := finishedFolder(t)
	dir := g.source.Dir
	archive, err := txtar.ParseFile("../../../internal/learn/realcluster/testdata/release-0.14.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(archive.Files, txtar.File{Name: "lines.go", Data: []byte("package main\n")}) {
		if err := os.WriteFile(filepath.Join(dir, file.Name), file.Data, 0o666); err != nil {
			t.Fatal(err)
		}
	}

	var finale strings.Builder
	c.newExerciseReport(dir, len(steps.All()), nil, report.Options{}, 0).writeNextSteps(&finale, g)
	if text := finale.String(); strings.Contains(text, "@1") || !strings.Contains(text, "lines.go") {
		t.Errorf("got this finale, want the changed file instead of the new commands:\n%s", text)
	}
	if err := c.init(dir); err == nil || !strings.Contains(err.Error(), "lines.go") {
		t.Errorf("grade init returned %v, want an error about lines.go", err)
	}
}

func TestOnlyTheFinaleNamesTheLabAfterTheExercises(t *testing.T) {
	c, g := finishedFolder(t)
	if got, _ := c.nextLab(g); got != "" {
		t.Errorf("got %q, want no command", got)
	}
}
