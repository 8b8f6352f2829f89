package acceptance

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/labs"
)

// writeCase writes the submission testdata/cases/NAME.txtar into a temporary folder, and returns the folder to grade.
//
// A case is a correct solution with some lines replaced. The first line of the archive names that solution:
//
//	base lab             testdata/correct
//	base variants/actor  another design of Raft
//	base correct-kv      testdata/correct with our key/value service and lock
//	base designs/NAME    a program in testdata/designs
//	base empty           no files
//	base y2021           the Raft of that course year
//	base kvraft2024      the key/value service of that course year
//	base shardkv         the skeleton of that lab, with the Raft of testdata/correct
//	base shardkv2024     the sharded service of 2024
//	base services2025    all labs of 2025
//
// As in testdata/bugs, each edit has three sections, such as "1/file", "1/old" and "1/new". Any other section is a
// file to add.
func writeCase(t *testing.T, name string) string {
	t.Helper()
	archive, err := txtar.ParseFile("../../testdata/cases/" + name + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(archive.Comment), "\n")
	dir := writeBase(t, strings.TrimPrefix(first, "base "))

	// Archive sections with names like "1/old" describe edits, and are kept for the next loop. Every other section is
	// a new file, and is written now.
	edits := slices.DeleteFunc(archive.Files, func(f txtar.File) bool {
		file := filepath.Join(dir, filepath.FromSlash(f.Name))
		if f.Name[0] <= '9' {
			return false
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, f.Data, 0o666); err != nil {
			t.Fatal(err)
		}
		return true
	})
	if len(edits)%3 != 0 {
		t.Fatalf("%s: each edit needs the sections file, old and new, but there are %d sections", name, len(edits))
	}

	for ; len(edits) > 0; edits = edits[3:] {
		file := filepath.Join(dir, filepath.FromSlash(strings.TrimSpace(string(edits[0].Data))))
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		from := string(edits[1].Data)
		to := string(edits[2].Data)
		if n := strings.Count(string(text), from); n != 1 {
			t.Fatalf("%s: edit %s: %s must contain the old lines once, found them %d times", name, edits[1].Name, file, n)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(text), from, to, 1)), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// writeBase writes a correct solution into a temporary folder, and returns the folder. base names the solution, such
// as "correct" or "kvraft2024". The comment on writeCase lists the names.
func writeBase(t *testing.T, base string) string {
	t.Helper()
	if base == "empty" {
		return t.TempDir()
	}
	if strings.HasPrefix(base, "designs/") {
		return writeCase(t, "../"+base)
	}
	if base == "lab" {
		base = "correct"
	}
	if base == "correct" || strings.HasPrefix(base, "variants/") {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("../../testdata/"+base)); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	if base == "correct-kv" {
		dir := writeBase(t, "correct")
		if err := os.CopyFS(dir, os.DirFS("../../testdata/correct-kv")); err != nil {
			t.Fatal(err)
		}
		return dir
	}

	if base == "shardkv" {
		return writeOnCorrectRaft(t, base)
	}
	if base == "shardkv2024" {
		return solutions.WithService(t, "2024", "../shardkv/2024").WriteSolution(t)
	}
	if base == "services2025" {
		return writeServices2025(t)
	}
	if year, ok := strings.CutPrefix(base, "kvraft"); ok {
		return solutions.KVRaftYear(t, year).WriteSolution(t)
	}

	year, ok := strings.CutPrefix(base, "y")
	if !ok {
		t.Fatalf("unknown base %q", base)
	}
	y := solutions.ReadYear(t, year)
	y.GradedDir = "."
	return y.WriteSolution(t)
}

// writeOnCorrectRaft writes a lab's skeleton with the Raft of testdata/correct, and returns the folder.
func writeOnCorrectRaft(t *testing.T, lab string) string {
	t.Helper()
	files, err := labs.Skeleton(labNamed(t, lab).Files())
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	raft := filepath.Join(dir, "raft")
	if err := errors.Join(
		os.CopyFS(dir, files), os.RemoveAll(raft), os.CopyFS(raft, os.DirFS("../../testdata/correct/raft")),
	); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Each file in testdata/cases replaces lines of a correct solution. Those lines must still exist in the solution.
func TestCasesApply(t *testing.T) {
	files, err := filepath.Glob("../../testdata/cases/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		writeCase(t, strings.TrimSuffix(filepath.Base(file), ".txtar"))
	}
}
