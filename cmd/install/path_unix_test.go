//go:build unix

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestFollowingTheAdviceRepairsPath(t *testing.T) {
	install := func(folder string) string {
		name := filepath.Join(t.TempDir(), folder, "grade")
		if err := errors.Join(os.Mkdir(filepath.Dir(name), 0o777), os.WriteFile(name, nil, 0o777)); err != nil {
			t.Fatal(err)
		}
		return name
	}
	installed, other := install("Ada's $bin"), install("old")

	for _, path := range []string{t.TempDir(), filepath.Dir(other)} {
		t.Setenv("PATH", path)
		advice := pathAdvice(installed, "linux", "/bin/bash")
		lastLine := advice[strings.LastIndex(advice, "\n")+1:]
		repaired, err := exec.Command("/bin/sh", "-c", lastLine+`; printf %s "$PATH"`).Output()
		if err != nil {
			t.Fatalf("with PATH=%s, the advice doesn't end with a command: %v\n%s", path, err, advice)
		}

		t.Setenv("PATH", string(repaired))
		if again := pathAdvice(installed, "linux", "/bin/bash"); again != "" {
			t.Errorf("after following the advice\n%s\nthere is more:\n%s", advice, again)
		}
	}
}
