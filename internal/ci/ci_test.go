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
	root   = "../.."
	shares = 5
)

// standIns replaces make and git for .ci/run. The variables describe the repository, and name a target that fails.
const standIns = `
make() { echo "ran: ${*:2}"; [ "$2" != "$FAILING" ]; }
git() {
	[ -n "$COMMITS" ] || return 128
	case "$*" in
	rev-list*) echo "$COMMITS" ;;
	*.ci/turn) echo 1000 ;;
	*) echo $((1000 + DAYS_SINCE_TURN * 86400)) ;;
	esac
}
export -f make git
bash .ci/run`

// simulate runs a copy of .ci/run with the stand-ins, and with `turn` as the contents of .ci/turn. It returns the
// arguments of the make commands, separated by semicolons, and the whole output.
func simulate(t *testing.T, turn string, env ...string) (commands, output string, err error) {
	t.Helper()
	script, err := os.ReadFile(filepath.Join(root, ".ci/run"))
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), ".ci")
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string][]byte{"run": script, "turn": []byte(turn)} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o666); err != nil {
			t.Fatal(err)
		}
	}

	cmd := exec.Command("bash", "-c", standIns)
	cmd.Dir = filepath.Dir(dir)
	cmd.Env = slices.Concat(os.Environ(), []string{"FAILING=", "COMMITS=100", "DAYS_SINCE_TURN=0"}, env)
	out, err := cmd.CombinedOutput()

	var ran []string
	for line := range strings.SplitSeq(string(out), "\n") {
		if arguments, ok := strings.CutPrefix(line, "ran: "); ok {
			ran = append(ran, arguments)
		}
	}
	return strings.Join(ran, "; "), string(out), err
}

func TestSuccessiveTurnsRunEachShare(t *testing.T) {
	for turn := range 3 * shares {
		commands, output, err := simulate(t, fmt.Sprintln(turn))
		if want := fmt.Sprintf("test; test-all SHARE=%d/%d", turn%shares+1, shares); commands != want || err != nil {
			t.Errorf("turn %d: want %s, got %s: %v", turn, want, commands, err)
		}

		_, skipped, _ := strings.Cut(output, "skipped:")
		for i := range shares {
			if listed := strings.Contains(skipped, fmt.Sprintf("%d/%d", i+1, shares)); listed == (i == turn%shares) {
				t.Errorf("turn %d lists the wrong shares as skipped:\n%s", turn, output)
			}
		}
	}
}

func TestUnusualTurns(t *testing.T) {
	for _, c := range []struct {
		name, turn, env string
		share           int
		warns           bool
	}{
		{"saved on Windows", "\ufeff08\r\n", "", 4, false},
		{"advanced early in a long branch", "1", "DAYS_SINCE_TURN=3", 2, false},
		{"without Git", "1", "COMMITS=", 2, false},
		{"stale", "1", "DAYS_SINCE_TURN=4 COMMITS=102", 3, true},
		{"stale, a commit later", "1", "DAYS_SINCE_TURN=4 COMMITS=103", 4, true},
		{"empty", "", "COMMITS=104", 5, true},
		{"empty, without Git", "", "COMMITS=", 1, true},
	} {
		commands, output, err := simulate(t, c.turn, strings.Fields(c.env)...)
		want := fmt.Sprintf("test; test-all SHARE=%d/%d", c.share, shares)
		if commands != want || err != nil || strings.Contains(output, "WARNING") != c.warns {
			t.Errorf("%s: want %s (warning: %t), got the error %v and:\n%s", c.name, want, c.warns, err, output)
		}
	}
}

func TestAFailingTargetFailsCI(t *testing.T) {
	for _, target := range []string{"test", "test-all"} {
		if _, output, err := simulate(t, "0", "FAILING="+target); err == nil {
			t.Errorf("CI passes although make %s fails:\n%s", target, output)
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
