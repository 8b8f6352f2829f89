package safewrite

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func TestOnlyAbandonedFilesAreSwept(t *testing.T) {
	ended := exec.Command(os.Args[0], "-test.run=^$")
	if err := ended.Run(); err != nil {
		t.Fatal(err)
	}
	const otherMachine = tempPrefix + "0123456789ab-1-"
	files := []struct {
		name    string
		age     time.Duration
		isSwept bool
	}{
		{tempName(ended.Process.Pid), 0, true},
		{tempName(os.Getpid()), 2 * maxAge, false},
		{otherMachine + rand.Text(), 0, false},
		{otherMachine + rand.Text(), 2 * maxAge, true},
		{tempPrefix + rand.Text(), 2 * maxAge, true}, // from an earlier release
		{".writing-style.md", 2 * maxAge, false},
		{".notes", 2 * maxAge, false},
	}

	for method, sweep := range map[string]func(dir string) error{
		"Sweep": func(dir string) error { Sweep(filepath.Dir(dir)); return nil },
		"Apply": func(dir string) error { return Writer{}.Apply(Put(filepath.Join(dir, "new"), nil)) },
	} {
		dir := t.TempDir()
		for _, f := range files {
			name := filepath.Join(dir, f.name)
			if err := os.WriteFile(name, nil, 0o666); err != nil {
				t.Fatal(err)
			}
			if err := os.Chtimes(name, time.Time{}, time.Now().Add(-f.age)); err != nil {
				t.Fatal(err)
			}
		}

		if err := sweep(dir); err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			if _, err := os.Stat(filepath.Join(dir, f.name)); (err != nil) != f.isSwept {
				t.Errorf("%s: %+v: got the error %v", method, f, err)
			}
		}
	}
}
