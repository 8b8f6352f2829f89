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
)

const (
	root   = "../../.."
	shares = 5
)

// standIns replaces make and git for .ci/run. COMMIT is the repository's commit, and FAILING is a target that fails.
const standIns = `
make() { echo "ran: ${*:2}"; [ "$2" != "$FAILING" ]; }
git() { [ -n "$COMMIT" ] && echo "$COMMIT"; }
export -f make git
bash .ci/run`

// simulate runs .ci/run with the stand-ins. It returns the arguments of the make commands, separated by semicolons,
// and the whole output.
func simulate(env ...string) (commands, output string, err error) {
	cmd := exec.Command("bash", "-c", standIns)
	cmd.Dir = root
	cmd.Env = slices.Concat(os.Environ(), []string{"FAILING=", "COMMIT=", "SHARE="}, env)
	out, err := cmd.CombinedOutput()

	var ran []string
	for line := range strings.SplitSeq(string(out), "\n") {
		if arguments, ok := strings.CutPrefix(line, "ran: "); ok {
			ran = append(ran, arguments)
		}
	}
	return strings.Join(ran, "; "), string(out), err
}

func TestTheEnvironmentOrTheCommitSelectsTheShare(t *testing.T) {
	for _, c := range []struct{ env, share string }{
		{"COMMIT=0000000a", "1/5"},
		{"COMMIT=0000000b", "2/5"},
		{"COMMIT=0000000c", "3/5"},
		{"COMMIT=00000008", "4/5"},
		{"COMMIT=fffffffe" + strings.Repeat("f", 32), "5/5"},
		{"COMMIT=", "1/5"},
		{"COMMIT=0000000a SHARE=4/5", "4/5"},
		{"SHARE=1/1", "1/1"},
	} {
		commands, _, err := simulate(strings.Fields(c.env)...)
		if want := "test; test-all SHARE=" + c.share; commands != want || err != nil {
			t.Errorf("%s: want %s, got %s: %v", c.env, want, commands, err)
		}
	}
}

func TestAFailingTargetFailsCIAndSaysHowToRepeatIt(t *testing.T) {
	for _, target := range []string{"test", "test-all"} {
		_, output, err := simulate("COMMIT=0000000c", "FAILING="+target)
		if err == nil || !strings.HasSuffix(output, "SHARE=3/5 bash .ci/run\n") {
			t.Errorf("make %s fails, and CI ends with the error %v and:\n%s", target, err, output)
		}
	}
}

func TestGitHubRunsAllShares(t *testing.T) {
	workflow, err := os.ReadFile(filepath.Join(root, ".github/workflows/ci.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for share := range shares {
		all = append(all, fmt.Sprintf("%d/%d", share+1, shares))
	}
	for _, want := range []string{"share: [" + strings.Join(all, ", ") + "]", "SHARE: ${{ matrix.share }}"} {
		if !strings.Contains(string(workflow), want) {
			t.Errorf("the workflow lacks %q", want)
		}
	}
}

// dryRun returns the commands that make would run.
func dryRun(t *testing.T, arguments ...string) string {
	t.Helper()
	// With -o, make treats a target as up to date. The environment may contain the variables of an outer make.
	cmd := exec.Command("make", append([]string{"-n", "--no-print-directory", "-o", "bin/wazero/go.work"}, arguments...)...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "RUN=", "FILES=", "ATTACKS=", "BUGS=", "TESTS=", "QUICK=")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

// option returns the quoted value that follows an option such as -run in a command.
func option(t *testing.T, command, name string) string {
	t.Helper()
	m := regexp.MustCompile(" " + name + " '([^']*)'").FindStringSubmatch(command)
	if m == nil {
		t.Fatalf("the command has no option %s:\n%s", name, command)
	}
	return m[1]
}

// checkEachNameInOneShare checks that a name of any length is selected by exactly one of the shares.
func checkEachNameInOneShare(t *testing.T, what string, selects func(share int, name string) bool) {
	t.Helper()
	for length := 1; length <= 200; length++ {
		var in []int
		for share := range shares {
			if selects(share, strings.Repeat("x", length)) {
				in = append(in, share+1)
			}
		}
		if len(in) != 1 {
			t.Errorf("%s: a name of %d characters is in the shares %v", what, length, in)
			return
		}
	}
}

func TestEveryTestIsInOneShare(t *testing.T) {
	commands := make(map[string][]string)
	for _, target := range []string{
		"test-verdicts", "hostile", "test-grader", "test-cmd", "test-batch", "test-go-all", "test-site",
	} {
		for share := range shares {
			commands[target] = append(commands[target], dryRun(t, target, fmt.Sprintf("SHARE=%d/%d", share+1, shares)))
		}
	}

	for target, filter := range map[string]string{
		"test-go-all": "-run", "test-batch": "-run", "test-cmd": "-run", "test-grader": "-run",
		"hostile": "-attacks", "test-site": "grep -E",
	} {
		var patterns []*regexp.Regexp
		for _, command := range commands[target] {
			patterns = append(patterns, regexp.MustCompile(option(t, command, filter)))
		}
		checkEachNameInOneShare(t, target, func(share int, name string) bool { return patterns[share].MatchString(name) })
	}

	// TestScripts runs in every share, and -skip divides its subtests.
	var skips []*regexp.Regexp
	for _, command := range commands["test-cmd"] {
		if !regexp.MustCompile(option(t, command, "-run")).MatchString("TestScripts") {
			t.Errorf("the command doesn't run TestScripts:\n%s", command)
		}
		scripts := strings.Split(option(t, command, "-skip"), "|^TestScripts$/")[1:]
		skips = append(skips, regexp.MustCompile(strings.Join(scripts, "|")))
	}
	checkEachNameInOneShare(t, "TestScripts", func(share int, name string) bool { return !skips[share].MatchString(name) })

	// TestVerdicts divides its programs itself.
	all := dryRun(t, "test-all", fmt.Sprintf("SHARE=2/%d", shares))
	if !strings.Contains(all, fmt.Sprintf(" -share 2/%d\n", shares)) {
		t.Errorf("make test-all doesn't pass its share to TestVerdicts:\n%s", all)
	}
	for target, list := range commands {
		lines := strings.Split(strings.TrimSpace(list[1]), "\n")
		if last := lines[len(lines)-1]; !strings.Contains(all, last) {
			t.Errorf("make test-all doesn't run this command of %s: %s", target, last)
		}
	}
}
