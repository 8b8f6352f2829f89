//go:build unix

package batch

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
)

var benchCommands = flag.String("commands", "", "compare these grade commands on a large folder: OLD,NEW")

// TestBenchFolder compares the time and memory that two builds of grade need for a class of 3,000 students with 2,000
// stored results. The first build creates the results folder "0", which is copied to "1" for the second build. Each
// build then repeats the batch in its folder. All stored results are copies of one real grading of the part
// "election".
func TestBenchFolder(t *testing.T) {
	if *benchCommands == "" {
		t.Skip("needs -commands")
	}

	commands := strings.Split(*benchCommands, ",")
	dir := t.TempDir()
	run := func(command, out string, args ...string) confine.ResourceUsage {
		cmd := exec.CommandContext(t.Context(), command,
			append([]string{"batch", "--course", "grade.toml", "--player=false", "--out", out}, args...)...)
		cmd.Dir = dir
		var said strings.Builder
		cmd.Stdout, cmd.Stderr = &said, &said
		usage, err := confine.Run(cmd)
		if err != nil {
			t.Fatalf("%v\n%s", err, &said)
		}
		return usage
	}

	writeFile(t, filepath.Join(dir, "grade.toml"), []byte(`parts = ["election"]`))
	writeServer(t, filepath.Join(dir, "one", "ann"))
	run(commands[0], "sample", "one")
	largeClass(t, dir)
	run(commands[0], "0", "class", "book.csv")
	if err := os.CopyFS(filepath.Join(dir, "1"), os.DirFS(filepath.Join(dir, "0"))); err != nil {
		t.Fatal(err)
	}

	for round := range 3 {
		for i, command := range commands {
			u := run(command, fmt.Sprint(i), "class", "book.csv")
			t.Logf("round %d, %s: %.1f s, %.1f s of CPU, %d MiB", round+1, command, u.Wall, u.CPU, u.Memory>>20)
		}
	}

	was, err1 := os.ReadFile(filepath.Join(dir, "0", "grades.csv"))
	is, err2 := os.ReadFile(filepath.Join(dir, "1", "grades.csv"))
	if err := cmp.Or(err1, err2); err != nil || !slices.Equal(was, is) {
		t.Errorf("the grade books differ: %v", err)
	}
}

// largeClass writes a Canvas grade book with 3,000 students into dir. For 2,000 of them, it also writes a submission,
// and a result that is copied from the results folder "sample".
func largeClass(t *testing.T, dir string) {
	sample := ReadStore(filepath.Join(dir, "sample"))
	m, err := sample.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	r := sample.Record(m.Entries[0].Key)

	book := []byte("Student,ID,Section,Raft (1)\nPoints Possible,,,100\n")
	for i := range 3000 {
		book = fmt.Appendf(book, "\"Lee, N%d\",%d,A,\n", i, i+1)
		if i >= 2000 {
			continue
		}
		code := zipped(t, member{"raft/raft.go", fmt.Sprint("package raft // ", i), 0})
		files, err := intake.Unpack("zip", code)
		if err != nil {
			t.Fatal(err)
		}
		r.Submission, r.Key = files.Hash(), r.Spec.Key(files.Hash())
		writeFile(t, filepath.Join(dir, "class", fmt.Sprintf("leen%d_%d_1_lab.zip", i, i+1)), code)
		writeFile(t, filepath.Join(dir, "0", "records", r.Key+".json"), r.JSON())
	}
	writeFile(t, filepath.Join(dir, "book.csv"), book)
}
