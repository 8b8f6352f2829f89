//go:build unix

package cli

// This file tests the examples in docs/instructors/scale, which spread grade batch over several machines with Slurm
// or Kubernetes.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A scaleFolder is a working folder with the layout that the examples expect. Its field csv is the expected
// grades.csv, from a batch on one machine.
type scaleFolder struct {
	dir, scratch, csv string
}

// newScaleFolder writes and grades ten submissions. Nine contain no code, so grading them is fast. The tenth has two
// candidates for the lab's folder, so it is "not graded", and its batch exits with an error on every try.
func newScaleFolder(t *testing.T) *scaleFolder {
	t.Helper()
	c := &scaleFolder{dir: t.TempDir(), scratch: t.TempDir()}
	for i := range 9 {
		dir := filepath.Join(c.dir, "submissions", fmt.Sprintf("student%d", i))
		if err := os.MkdirAll(dir, 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("note%d.txt", i)), nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for _, lab := range []string{"lab2", "lab3"} {
		if err := os.CopyFS(filepath.Join(c.dir, "submissions", "unclear", lab), os.DirFS("testdata/machine/server")); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(c.dir, "grade.toml"), []byte("title = \"x\"\n"), 0o666); err != nil {
		t.Fatal(err)
	}

	// Each table adds a student without a submission. Neither Excel's lock file nor a student's file is a table.
	write(t, filepath.Join(c.dir, "roster.csv"), "student\nabsent\n")
	write(t, filepath.Join(c.dir, "Section B.TSV"), "student\tname\nill\tIll\n")
	write(t, filepath.Join(c.dir, "~$roster.xlsx"), "")
	write(t, filepath.Join(c.dir, "submissions", "data.csv"), "student\nnobody\n")

	cache := filepath.Join(c.scratch, "cache")
	warmCache(t, cache)
	if err := os.Symlink(cache, fmt.Sprintf("%s/grade-cache-%d", c.scratch, os.Getuid())); err != nil {
		t.Fatal(err)
	}

	c.run(t, session.ExitInternal, nil, "grade", "batch", "submissions/", "roster.csv", "Section B.TSV",
		"--course", "grade.toml", "--out", "alone")
	c.csv = c.takeGrades(t, "alone")
	if n := strings.Count(c.csv, "nothing to grade"); n != 11 || !strings.Contains(c.csv, "not graded") {
		t.Fatalf("%d empty submissions, expected 11 and an unclear one:\n%s", n, c.csv)
	}
	return c
}

// run runs a command in the folder, and checks its exit code.
func (c *scaleFolder) run(t *testing.T, want int, env []string, name string, args ...string) {
	t.Helper()
	if code, out := c.try(t, env, name, args...); code != want {
		t.Fatalf("%s %q: exit code %d, expected %d\n%s", name, args, code, want, out)
	}
}

// runShards runs an example's command for each shard, with the environment for a number from 1 to n. Only the shard
// with the unclear submission may fail.
func (c *scaleFolder) runShards(t *testing.T, n int, env func(shard int) []string, command ...string) {
	t.Helper()
	failed := 0
	for shard := 1; shard <= n; shard++ {
		code, out := c.try(t, env(shard), command[0], command[1:]...)
		if code == session.ExitInternal && strings.Contains(out, "not graded") {
			failed++
		} else if code != session.ExitPassed {
			t.Fatalf("shard %d: exit code %d\n%s", shard, code, out)
		}
	}
	if failed != 1 {
		t.Fatalf("%d shards failed, expected 1", failed)
	}
}

// killShard starts a shard in the folder `out`, and kills it when it calls the given subcommand of go.
func (c *scaleFolder) killShard(t *testing.T, out, subcommand string) {
	t.Helper()
	bin := t.TempDir()
	goCommand, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	// Without GOROOT in the answer to "go env", grade uses this script for all commands.
	script := fmt.Sprintf("#!/bin/sh\n[ $1 = %s ] && kill -KILL $(cat %q) && exit 1\nexec %q env -json GOVERSION\n",
		subcommand, filepath.Join(bin, "pid"), goCommand)
	const killed = -1
	c.run(t, killed, []string{"PATH=" + bin + ":" + os.Getenv("PATH")}, "sh", "-ec",
		`printf %s "$1" >"$0/go"; chmod +x "$0/go"; echo $$ >"$0/pid"
		exec grade batch submissions/ --course grade.toml --shard 2/3 --out "$2" --cache "$0/cache"`, bin, script, out)
}

// try runs a command in the folder, and returns its exit code and output.
func (c *scaleFolder) try(t *testing.T, env []string, name string, args ...string) (int, string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = c.dir
	cmd.Env = append(append(os.Environ(), "TMPDIR="+c.scratch), env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// checkMerge runs an example's command for the merge. With all shards, it must deliver the expected grades. If one
// shard is lost or was killed early, it must fail, and deliver no grades.
func (c *scaleFolder) checkMerge(t *testing.T, env []string, lostShard string, command ...string) {
	t.Helper()
	if code, out := c.try(t, env, command[0], command[1:]...); code != session.ExitInternal {
		t.Errorf("with all shards: exit code %d\n%s", code, out)
	}
	if csv := c.takeGrades(t, "results"); csv != c.csv {
		t.Errorf("grades.csv:\n%s\nexpected\n%s", csv, c.csv)
	}

	for _, loss := range []struct {
		killedAt string // "" if the whole folder is lost
		saved    bool
	}{{"", false}, {"env", false}, {"build", true}} {
		if err := os.RemoveAll(filepath.Join(c.dir, lostShard)); err != nil {
			t.Fatal(err)
		}
		if loss.killedAt != "" {
			c.killShard(t, lostShard, loss.killedAt)
		}
		if _, err := os.Stat(filepath.Join(c.dir, lostShard, "batch.json")); (err == nil) != loss.saved {
			t.Errorf("%+v: batch.json: %v", loss, err)
		}
		if code, out := c.try(t, env, command[0], command[1:]...); code != session.ExitUsage {
			t.Errorf("%+v: exit code %d\n%s", loss, code, out)
		}
		if csv, err := os.ReadFile(filepath.Join(c.dir, "results", "grades.csv")); err == nil {
			t.Errorf("%+v: the failed merge wrote grades.csv:\n%s", loss, csv)
		}
	}
	c.removeShards(t)
}

// takeGrades returns the content of grades.csv in the given results folder, and removes that folder.
func (c *scaleFolder) takeGrades(t *testing.T, out string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(c.dir, out, "grades.csv"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(c.dir, out)); err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// check compares an example's grades with the expected grades, and removes the results folder.
func (c *scaleFolder) check(t *testing.T) {
	t.Helper()
	if csv := c.takeGrades(t, "results"); csv != c.csv {
		t.Errorf("grades.csv:\n%s\nexpected\n%s", csv, c.csv)
	}
}

func (c *scaleFolder) removeShards(t *testing.T) {
	t.Helper()
	shards, err := filepath.Glob(filepath.Join(c.dir, "shard*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range shards {
		if err := os.RemoveAll(s); err != nil {
			t.Fatal(err)
		}
	}
}

// readScaleFile reads a YAML file of docs/instructors/scale.
func readScaleFile(t *testing.T, name string) (all []node) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("..", "..", "docs", "instructors", "scale", name))
	if err != nil {
		t.Fatal(err)
	}
	d := yaml.NewDecoder(bytes.NewReader(b))
	for {
		var v map[string]any
		if err := d.Decode(&v); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		all = append(all, node{t, name, v})
	}
}

// A node is a value in a YAML file. Its methods fail the test if a value is missing or has the wrong type.
type node struct {
	t    *testing.T
	path string
	v    any
}

// at returns a nested value. Each element of path is a string for a map key or an int for a list index.
func (n node) at(path ...any) node {
	n.t.Helper()
	for _, p := range path {
		var next any
		ok := false
		switch p := p.(type) {
		case string:
			var m map[string]any
			m, ok = n.v.(map[string]any)
			if ok {
				next, ok = m[p]
			}
		case int:
			var l []any
			l, ok = n.v.([]any)
			if ok && p < len(l) {
				next = l[p]
			} else {
				ok = false
			}
		}

		n.path = fmt.Sprintf("%s.%v", n.path, p)
		if !ok {
			n.t.Fatalf("%s is not there", n.path)
		}
		n.v = next
	}
	return n
}

func (n node) text() string {
	n.t.Helper()
	s, ok := n.v.(string)
	if !ok {
		n.t.Fatalf("%s: expected a text, found %v", n.path, n.v)
	}
	return s
}

// expect checks that the value is the given text.
func (n node) expect(want string) {
	n.t.Helper()
	if got := n.text(); got != want {
		n.t.Errorf("%s: expected %q, found %q", n.path, want, got)
	}
}

func (n node) number() int {
	n.t.Helper()
	i, ok := n.v.(int)
	if !ok {
		n.t.Fatalf("%s: expected a number, found %v", n.path, n.v)
	}
	return i
}

func (n node) list() []node {
	n.t.Helper()
	l, ok := n.v.([]any)
	if !ok {
		n.t.Fatalf("%s: expected a list, found %v", n.path, n.v)
	}
	all := make([]node, len(l))
	for i := range l {
		all[i] = n.at(i)
	}
	return all
}

func (n node) words() []string {
	n.t.Helper()
	var all []string
	for _, w := range n.list() {
		all = append(all, w.text())
	}
	return all
}

// step returns the script of the named step in a GitHub job.
func (n node) step(name string) string {
	n.t.Helper()
	for _, s := range n.at("steps").list() {
		if m := s.v.(map[string]any); m["name"] == name {
			return s.at("run").text()
		}
	}
	n.t.Fatalf("%s has no step %s", n.path, name)
	return ""
}

// This test runs each example's commands with the environment variables that its platform would set. The grades must
// equal those of a batch on one machine.
func TestScaleFilesWork(t *testing.T) {
	tier.Long(t)
	c := newScaleFolder(t)

	t.Run("slurm", func(t *testing.T) {
		script, err := filepath.Abs("../../docs/instructors/scale/slurm.sh")
		if err != nil {
			t.Fatal(err)
		}
		// Replace Slurm's sbatch command with a script that runs the tasks immediately, one after the other.
		bin := t.TempDir()
		sbatch := `#!/bin/sh
set -eu
array=
while :; do case $1 in
	--array=1-*) array=${1#--array=1-} ;;
	--dependency=*) [ "${1#*=}" = afterany:42 ] || exit 9 ;;
	--*) ;;
	*) break ;;
esac; shift; done
export SLURM_JOB_ID=42 SLURM_CPUS_PER_TASK=2
if [ -n "$array" ]; then
	export SLURM_ARRAY_TASK_COUNT=$array SLURM_ARRAY_TASK_MIN=1
	for i in $(seq 1 "$array"); do SLURM_ARRAY_TASK_ID=$i sh "$@" >&2 || true; done
else
	sh "$@" >&2 || true
fi
echo '42;cluster'
`
		if err := os.WriteFile(filepath.Join(bin, "sbatch"), []byte(sbatch), 0o777); err != nil {
			t.Fatal(err)
		}
		c.run(t, 0, []string{"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"), "SLURM_JOB_ID="}, "sh",
			script, "3")
		c.check(t)
		c.checkMerge(t, []string{"SLURM_JOB_ID=43"}, "shards/2", "sh", script, "merge")
	})

	t.Run("kubernetes shards", func(t *testing.T) {
		f := readScaleFile(t, "kubernetes-shards.yaml")
		container := func(job node) []string {
			box := job.at("spec", "template", "spec", "containers", 0)
			return append(box.at("command").words(), box.at("args").words()...)
		}
		c.runShards(t, f[0].at("spec", "completions").number(), func(i int) []string {
			return []string{fmt.Sprintf("JOB_COMPLETION_INDEX=%d", i-1)}
		}, container(f[0])...)
		c.checkMerge(t, nil, "shards/2", container(f[1])...)

		// The commands that wait for the two Jobs must also end if a Job fails.
		waits := regexp.MustCompile(`until kubectl .*`).FindAllString(repositoryFile(t, "docs/instructors/scale/kubernetes-shards.yaml"), -1)
		if len(waits) != 2 {
			t.Errorf("expected a command for each Job, found %q", waits)
		}
		for _, wait := range waits {
			for _, conditions := range []string{"SuccessCriteriaMet Complete", "FailureTarget Failed"} {
				c.run(t, 0, nil, "sh", "-c", "kubectl() { echo "+conditions+"; }; sleep() { exit 9; }; "+wait)
			}
		}
	})

	t.Run("kubernetes queue", func(t *testing.T) {
		server := map[string]string{"$(PASSWORD)": "s3cret", "/scratch": c.scratch}
		words := func(n node) (all []string) {
			for _, w := range n.words() {
				for from, to := range server {
					w = strings.ReplaceAll(w, from, to)
				}
				all = append(all, w)
			}
			return all
		}

		var nats *natstest.Server
		for _, d := range readScaleFile(t, "kubernetes-queue.yaml") {
			switch d.at("kind").text() {
			case "StatefulSet":
				args := words(d.at("spec", "template", "spec", "containers", 0, "args"))
				if args[0] != "-js" || args[1] != "-sd" { // natstest.Start passes these flags itself
					t.Fatalf("%q", args)
				}
				nats = natstest.Start(t, args[3:]...)
			case "Deployment":
				t.Setenv("QUEUE", strings.Replace(nats.URL(), "//", "//grade:s3cret@", 1))
				box := d.at("spec", "template", "spec", "containers", 0)
				w := startProcess(t, words(box.at("args"))...)
				c.run(t, session.ExitInternal, nil, "grade", "batch", "submissions/", "roster.csv", "Section B.TSV",
					"--course", "grade.toml", "--out", "results/", "--queue", "env:QUEUE")
				w.cmd.Process.Signal(syscall.SIGTERM)
				<-w.ended
				if w.cmd.ProcessState.ExitCode() != session.ExitInterrupted || strings.Contains(w.output(), "s3cret") {
					t.Errorf("%v\n%s", w.status, w.output())
				}
			}
		}
		c.check(t)
	})
}
