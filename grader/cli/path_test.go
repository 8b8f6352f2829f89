package cli

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
)

// printedCommand matches a command in the output of grade: an indented line, or the end of a line after a colon.
var printedCommand = regexp.MustCompile(`(?m)(?:^    |: +)((?:grade|cd)(?: [^\n]*)?)$`)

// A learner works in a terminal, and knows only the commands that grade prints.
type learner struct {
	*testing.T
	dir string
}

// run runs a command, checks that it ends with one of the exit codes, and returns its output and the commands in it.
func (l *learner) run(command string, codes ...int) (output string, printed []string) {
	l.Helper()
	cmd := exec.CommandContext(l.Context(), "sh", "-c", command)
	cmd.Dir = l.dir
	cmd.Env = append(os.Environ(), "LC_ALL=C", "COLUMNS=200")
	out, err := cmd.CombinedOutput()
	if !slices.Contains(codes, cmd.ProcessState.ExitCode()) {
		l.Fatalf("%s: %v, want the exit code %v\n%s", command, err, codes, out)
	}
	for _, m := range printedCommand.FindAllStringSubmatch(string(out), -1) {
		printed = append(printed, m[1])
	}
	l.Logf("%s printed %q", command, printed)
	return string(out), printed
}

// write replaces the learner's packages with those of a solution.
func (l *learner) write(solution fs.FS, packages ...string) {
	l.Helper()
	for _, pkg := range packages {
		files, err := fs.Sub(solution, pkg)
		if err == nil {
			err = os.RemoveAll(filepath.Join(l.dir, pkg))
		}
		if err == nil {
			err = os.CopyFS(filepath.Join(l.dir, pkg), files)
		}
		if err != nil {
			l.Fatal(err)
		}
	}
}

func TestPrintedCommandsLeadFromAnEmptyFolderThroughAllLabs(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	testdata := filepath.Join(repository, "grader", "testdata")
	services := os.DirFS(filepath.Join(testdata, "correct-kv"))
	solutions := map[string]struct {
		files    fs.FS
		packages []string
	}{
		"raft": {os.DirFS(filepath.Join(testdata, "correct")), []string{"raft"}},
		"kv":   {services, []string{"kv"}},
		"lock": {services, []string{"lock"}},
		"shardkv": {
			testkit.InSkeletonLayout(t, testdata, "kvraft/2025", "shardkv/2025"),
			[]string{"rsm", "shardctrler", "shardgrp", "shardkv"},
		},
	}
	fewSeeds := tier.Pick(" --seeds 1", "")

	l := &learner{t, t.TempDir()}
	_, printed := l.run("grade", 2, 3)
	next := strings.Replace(printed[len(printed)-1], "DIR", "mylab", 1)

	var visited []string
	for next != "" {
		output, printed := l.run(next, 0)
		lab := regexp.MustCompile(`^\w+ the lab (\w+)\.`).FindStringSubmatch(output)[1]
		visited = append(visited, lab)
		if folder, ok := strings.CutPrefix(printed[0], "cd "); ok {
			l.dir, printed = filepath.Join(l.dir, folder), printed[1:]
		}
		firstPart, wholeLab, earlierLabs := printed[0], printed[1], printed[2:]

		// The skeleton fails, and each command in that report works.
		_, suggested := l.run(firstPart+fewSeeds, 1)
		if len(suggested) == 0 {
			t.Errorf("%s: the report suggests no command", lab)
		}
		for _, command := range suggested {
			l.run(command, 0, 1)
		}

		// The earlier labs were graded a moment ago, so it is enough to see that their commands still select them.
		if len(earlierLabs) != len(visited)-1 {
			t.Fatalf("after %v, the commands for earlier labs are %q", visited, earlierLabs)
		}
		for i, command := range append(earlierLabs, wholeLab) {
			list, _ := l.run(strings.Replace(command, "grade", "grade list", 1), 0)
			if !strings.HasPrefix(list, "Lab "+visited[i]+" ") {
				t.Errorf("%q doesn't test the lab %s:\n%s", command, visited[i], list)
			}
		}

		l.write(solutions[lab].files, solutions[lab].packages...)
		output, _ = l.run(wholeLab+fewSeeds, 0)
		_, next, _ = strings.Cut(output, "Next (lab): ")
		next, _, _ = strings.Cut(next, "\n")
	}
	if diff := cmp.Diff(labs.Path, visited); diff != "" {
		t.Errorf("the labs on the way (-want +got):\n%s", diff)
	}
}

func TestTheManualAndTheHelpListTheLabsOfThePath(t *testing.T) {
	manual, _, _ := strings.Cut(repositoryFile(t, "docs/README.md"), "### The labs of MIT")
	texts := map[string]string{"docs/README.md": manual}
	for _, lang := range []string{"en", "zh"} {
		help, err := exec.Command("grade", "help", "init", "--lang", lang).Output()
		if err != nil {
			t.Fatal(err)
		}
		texts["the help in "+lang] = string(help)
	}

	row := regexp.MustCompile("(?m)^(?:\\| `|  )([a-z]+)(?:` \\||  )")
	for name, text := range texts {
		var listed []string
		for _, m := range row.FindAllStringSubmatch(text, -1) {
			listed = append(listed, m[1])
		}
		if diff := cmp.Diff(labs.Path, listed); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
