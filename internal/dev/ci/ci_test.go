package ci

import (
	"fmt"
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
)

const root = "../../.."

// standIn replaces make for .ci/run. FAILING is a target that fails.
const standIn = `
make() { echo "$*"; [ "$1" != "$FAILING" ]; }
export -f make
bash .ci/run`

// simulate runs .ci/run with the stand-in, and returns a line with the arguments of each make command.
func simulate(t *testing.T, env string) (string, error) {
	testkit.DependOn(t, ".ci/run")
	cmd := exec.Command("bash", "-c", standIn)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), env)
	out, err := cmd.Output()
	return string(out), err
}

// wordsIn returns the words in the first group of a pattern's match in one of the repository's files.
func wordsIn(t *testing.T, file, pattern string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, file))
	m := regexp.MustCompile(pattern).FindStringSubmatch(string(text))
	if m == nil {
		t.Fatalf("%s lacks %s: %v", file, pattern, err)
	}
	return strings.Fields(strings.ReplaceAll(m[1], ",", ""))
}

func TestCIRunsEveryStep(t *testing.T) {
	if got, err := simulate(t, "FAILING="); got != "test TEST_COUNT=1\ncheck\n" || err != nil {
		t.Errorf("want make test without the cache, and all steps of make check, got %q: %v", got, err)
	}
}

// sliceOf returns the slice that a make command passes to its tests. env sets the variable SLICE.
func sliceOf(t *testing.T, target, env string) string {
	t.Helper()
	// The option -o keeps make from building the prerequisites, and this shell prints the slice instead of running tests.
	shell := filepath.Join(t.TempDir(), "sh")
	script := "#!/bin/sh\ncase $2 in bin/runtests*) echo \"slice=$RAFTLAB_SLICE\" ;; *) exec sh \"$@\" ;; esac\n"
	if err := os.WriteFile(shell, []byte(script), 0o777); err != nil {
		t.Fatal(err)
	}
	out := runMake(t, env, "-o", "bin/runtests", "-o", "bin/wazero/go.work", "SHELL="+shell, "STEPS=packages", target)
	_, slice, ok := strings.Cut(out, "slice=")
	if !ok {
		t.Fatalf("make %s: want a call of bin/runtests, got %q", target, out)
	}
	return strings.TrimSpace(slice)
}

func TestWorkflowRunsEverySlice(t *testing.T) {
	variable := wordsIn(t, ".github/workflows/ci.yml", `run: bash .ci/run\n +env:\n +(\w+): \$\{\{ matrix.slice \}\}`)[0]
	jobs := wordsIn(t, ".github/workflows/ci.yml", `slice: \[(.*)\]`)
	for i, job := range jobs {
		if got, want := sliceOf(t, "check", variable+"="+job), fmt.Sprintf("%d/%d", i+1, len(jobs)); got != want {
			t.Errorf("the job %s runs the slice %s, want %s", job, got, want)
		}
	}
}

func TestOnlyMakeCheckRunsASlice(t *testing.T) {
	for _, c := range []struct{ target, env, want string }{
		{"check", "SLICE=all", "all"},
		{"test", "SLICE=2", ""},
		{"test-all", "SLICE=2", ""},
	} {
		if got := sliceOf(t, c.target, c.env); got != c.want {
			t.Errorf("%s make %s runs the slice %q, want %q", c.env, c.target, got, c.want)
		}
	}
}

// runMake runs make with one more environment variable, and returns its output.
func runMake(t *testing.T, env string, args ...string) string {
	t.Helper()
	testkit.DependOn(t, "Makefile")
	cmd := exec.Command("make", append([]string{"--no-print-directory"}, args...)...)
	cmd.Dir = root
	// The make that runs this test may have set STEPS and a slice.
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", tier.SliceEnv+"=", env)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("make %s: %v\n%s", args, err, out)
	}
	return string(out)
}

// stepsOf returns the steps that "make test-all" would run with the given arguments, as 'NAME: COMMAND'.
func stepsOf(t *testing.T, args ...string) []string {
	t.Helper()
	out := runMake(t, "SLICE=", append([]string{"--dry-run", "test-all"}, args...)...)
	_, steps, ok := strings.Cut(out, "bin/runtests '")
	if !ok {
		t.Fatalf("make test-all %s: want a call of bin/runtests, got %q", args, out)
	}
	return regexp.MustCompile(`'.*?'`).FindAllString("'"+steps, -1)
}

func TestReleaseWaitsForEveryStepOfTestAll(t *testing.T) {
	var got []string
	for _, word := range wordsIn(t, ".github/workflows/test-all.yml", `step:\n((?: +- .*\n)+)`) {
		if word != "-" {
			got = append(got, stepsOf(t, "STEPS="+word)...)
		}
	}
	if d := cmp.Diff(stepsOf(t), got); d != "" {
		t.Errorf("test-all.yml runs other steps than make test-all (- Makefile, + workflow):\n%s", d)
	}

	needs := wordsIn(t, ".github/workflows/release.yml", `publish:\n +needs: \[(.*)\]`)
	if want := []string{"test", "test-all"}; !slices.Equal(needs, want) {
		t.Errorf("the release waits for the jobs %q, want %q", needs, want)
	}
}

func TestAFailingTargetFailsCI(t *testing.T) {
	for _, target := range []string{"test", "check"} {
		if _, err := simulate(t, "FAILING="+target); err == nil {
			t.Errorf("make %s fails, but CI passes", target)
		}
	}
}
