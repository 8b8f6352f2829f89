//go:build unix

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// With --queue, --erase also removes a student's code and results from the NATS server, unless another student has the
// same code. Without --queue, it says that they stay.
func TestEraseFromQueue(t *testing.T) {
	tier.Long(t)
	dir := t.TempDir()
	for student, text := range map[string]string{"ana": "shared", "ben": "shared", "cyd": "own"} {
		if err := os.CopyFS(filepath.Join(dir, "class", student), os.DirFS("testdata/machine/server")); err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, "class", student, "raft", "broken.go"), "package raft // "+text+"\nfunc (")
	}
	write(t, filepath.Join(dir, "other.toml"), "[seeds]\ncount = 1\n")

	server := natstest.Start(t)
	queue := "--queue=" + server.URL()
	startProcess(t, "batch", "worker", queue).waitFor(t, "connected to ")
	nc, err := nats.Connect(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	count := func(bucket string) int {
		store, err := js.ObjectStore(t.Context(), bucket)
		if err != nil {
			t.Fatal(err)
		}
		objects, _ := store.List(t.Context()) // an empty store is an error
		return len(objects)
	}

	type step struct {
		args, answer    string
		exit            int
		says            string
		inputs, results int // the inputs include the lab
	}
	play := func(steps []step) {
		for _, step := range steps {
			cmd := exec.Command("grade", strings.Fields("batch --out results "+step.args)...)
			cmd.Dir = dir
			cmd.Stdin = strings.NewReader(step.answer)
			out, _ := cmd.CombinedOutput()
			inputs, results := count("RAFTLAB_inputs"), count("RAFTLAB_results")
			if code := cmd.ProcessState.ExitCode(); code != step.exit {
				t.Fatalf("%+v: got the exit code %d, want %d\n%s", step, code, step.exit, out)
			}
			if !strings.Contains(string(out), step.says) {
				t.Fatalf("%+v: want %q in:\n%s", step, step.says, out)
			}
			if inputs != step.inputs || results != step.results {
				t.Fatalf("%+v: got %d inputs and %d results, want %d and %d\n%s",
					step, inputs, results, step.inputs, step.results, out)
			}
		}
	}
	play([]step{
		{"class " + queue, "", session.ExitPassed, "3 students", 3, 2},
		{"--regrade --course other.toml " + queue, "", session.ExitPassed, "Changed grades: 0", 3, 4},
		{"--erase cyd", "no", session.ExitUsage, "stay on its server for 30 days", 3, 4},
		{"--erase cyd " + queue, "no", session.ExitUsage, "also erased from the queue's server", 3, 4},
		{"--erase cyd --patience 1s --queue " + natstest.New(t).URL(), "yes", session.ExitInternal, "folder is unchanged", 3, 4},
		{"--erase cyd --queue " + natstest.Start(t).URL(), "yes", session.ExitInternal, "has no queue", 3, 4},
		{"--erase cyd " + queue, "yes", session.ExitPassed, "(code, jobs and results): 3\n", 2, 2},
		{"--erase ana " + queue, "yes", session.ExitPassed, "also counts for others stays", 2, 2},
	})

	// A course erases in the same way, once the student is gone from its files.
	course := filepath.Join(dir, "course")
	if err := os.CopyFS(filepath.Join(course, "lab1", "week1"), os.DirFS(filepath.Join(dir, "class"))); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(course, "semester.toml"), "")
	write(t, filepath.Join(course, "lab1", "grade.toml"), "lab = 'raft'\n")
	write(t, filepath.Join(course, "roster.csv"), "student\nana\nben\ncyd\n")
	const ofCourse = "course --out course/results "
	play([]step{{ofCourse + queue, "", session.ExitPassed, "== lab1", 3, 3}})

	write(t, filepath.Join(course, "roster.csv"), "student\nana\nben\n")
	if err := os.RemoveAll(filepath.Join(course, "lab1", "week1", "cyd")); err != nil {
		t.Fatal(err)
	}
	play([]step{
		{ofCourse + "--erase cyd --queue " + natstest.Start(t).URL(), "", session.ExitInternal, "has no queue", 3, 3},
		{ofCourse + "--erase cyd " + queue, "", session.ExitPassed, "(code, jobs and results): 2\n", 2, 2},
	})
}
