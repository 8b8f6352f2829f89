//go:build linux

package addrspace_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	_ "go.starlark.net/starlark"

	_ "github.com/raftlab/raftlab/internal/sandbox/addrspace"
)

// With a low limit on address space, the process must exit with our message before Starlark prints its own warning.
func TestLowLimit(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	run := func(kib, lang string) (string, int) {
		// The locale is set by env, because bash prints a warning if it isn't installed.
		c := exec.Command("sh", "-c", `ulimit -v "$1" && exec env LC_ALL="$2" "$3" -test.run='^$'`, "sh", kib, lang, self)
		out, _ := c.CombinedOutput() // the caller checks the exit code
		return string(out), c.ProcessState.ExitCode()
	}

	for lang, want := range map[string]string{
		"C":           "grade: the limit on address space (ulimit -v) is too low: it is 2000000 KiB, and 7340032 KiB are needed\n",
		"zh_CN.UTF-8": "grade：地址空间的上限（ulimit -v）太低：现在是 2000000 KiB，需要 7340032 KiB\n",
	} {
		if out, code := run("2000000", lang); out != want || code != 4 {
			t.Errorf("%s: exit code %d: %s", lang, code, out)
		}
	}

	if out, code := run("7340032", "C"); code != 0 || strings.Contains(out, "Starlark") {
		t.Errorf("exit code %d: %s", code, out)
	}
}
