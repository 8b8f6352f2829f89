package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const root = "../../.."

// standIns replaces make and git for .ci/run. COMMIT is the repository's commit, and FAILING is a target that fails.
const standIns = `
make() { echo "$*"; [ "$1" != "$FAILING" ]; }
git() { [ -n "$COMMIT" ] && echo "$COMMIT"; }
export -f make git
bash .ci/run`

// simulate runs .ci/run with the stand-ins, and returns a line with the arguments of each make command.
func simulate(env string) (string, error) {
	cmd := exec.Command("bash", "-c", standIns)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "FAILING=", "COMMIT=", "SHARE=", env)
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

func TestTheSharesCoverEveryStep(t *testing.T) {
	want := wordsIn(t, "Makefile", `(?m)^STEPS = lint site-quick (.*)`)
	for variable, values := range map[string][]string{
		"SHARE":  wordsIn(t, ".github/workflows/ci.yml", `share: \[(.*)\]`),
		"COMMIT": {"", "00000009", "0000000a", strings.Repeat("f", 40)},
	} {
		var got []string
		for _, value := range values {
			out, err := simulate(variable + "=" + value)
			steps, ok := strings.CutPrefix(out, "test\ncheck STEPS=lint site-quick ")
			if !ok || err != nil {
				t.Fatalf("%s=%s: want make test and the quick steps, got %q: %v", variable, value, out, err)
			}
			got = append(got, strings.Fields(steps)...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s in %q runs the steps %q, want %q", variable, values, got, want)
		}
	}
}

// stepsOf returns the steps that "make test-all" would run with the given arguments, as 'NAME: COMMAND'.
func stepsOf(t *testing.T, args ...string) []string {
	t.Helper()
	cmd := exec.Command("make", append([]string{"--dry-run", "--no-print-directory", "test-all"}, args...)...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "MAKEFLAGS=") // the make that runs this test may have set STEPS
	out, err := cmd.CombinedOutput()
	_, steps, ok := strings.Cut(string(out), "bin/runtests '")
	if !ok || err != nil {
		t.Fatalf("make test-all %s: want a call of bin/runtests, got %q: %v", args, out, err)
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
		if _, err := simulate("FAILING=" + target); err == nil {
			t.Errorf("make %s fails, but CI passes", target)
		}
	}
}
