package labs_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/labs"
)

// The Go tests in a skeleton (the students' starting code) run the command "grade". They must fail if that command is
// missing or fails. After any source file changes, "go test" must not reuse a cached pass.
func TestGoTestFollowsGrade(t *testing.T) {
	tier.Long(t)
	if runtime.GOOS == "windows" {
		t.Skip("the mock of grade is a shell script")
	}

	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	// This mock of the command "grade" succeeds as long as util/deep/deep.go is unchanged.
	withGrade := t.TempDir()
	mock := "#!/bin/sh\nread line <../util/deep/deep.go\n[ \"$line\" = 'package deep' ]\n"
	check(os.WriteFile(filepath.Join(withGrade, "grade"), []byte(mock), 0o777))

	packageOfLab := map[string]string{
		"raft": "raft", "kv": "kv", "lock": "lock", "kvlock": "lock", "shardkv": "shardctrler",
	}
	for name, pkg := range packageOfLab {
		lab, _ := labs.Named(name)
		files, err := labs.Skeleton(lab)
		check(err)
		dir := t.TempDir()
		check(os.CopyFS(dir, files))
		helper := filepath.Join(dir, "util", "deep", "deep.go")
		check(os.MkdirAll(filepath.Dir(helper), 0o777))
		check(os.WriteFile(helper, []byte("package deep\n"), 0o666))

		// Backdate the files, because go test doesn't cache results that depend on recently modified files.
		old := time.Now().Add(-time.Hour)
		check(filepath.WalkDir(dir, func(p string, _ fs.DirEntry, _ error) error { return os.Chtimes(p, old, old) }))

		// goTest runs "go test" with the given PATH, and checks whether it passes and what it prints.
		goTest := func(path string, pass bool, says string) {
			t.Helper()
			cmd := exec.Command("go", "test", "-vet=off", "./"+pkg)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "GOWORK=off", "PATH="+path)
			if out, err := cmd.CombinedOutput(); (err == nil) != pass || !strings.Contains(string(out), says) {
				t.Errorf("%s: expected %q, found %v\n%s", name, says, err, out)
			}
		}

		goTest(t.TempDir(), false, "grade is not installed")
		goTest(withGrade, true, "ok")
		check(os.WriteFile(helper, []byte("package broken\n"), 0o666))
		goTest(withGrade, false, "grade: exit status 1")
	}
}

// ownUnitTest saves a snapshot and reads it back, as a learner's own test might.
const ownUnitTest = `package kv

import (
	"bytes"
	"testing"

	"raftlab.example/lab/labgob"
	"raftlab.example/lab/tester"
)

func TestRoundTrip(t *testing.T) {
	type put struct{ Key string }
	labgob.Register(put{})
	var b bytes.Buffer
	if err := labgob.NewEncoder(&b).Encode([]any{put{"k"}}); err != nil {
		t.Fatal(err)
	}
	disk := tester.MakePersister()
	disk.Save(nil, b.Bytes())
	clear(b.Bytes())

	var got []any
	if err := labgob.NewDecoder(bytes.NewReader(disk.ReadSnapshot())).Decode(&got); err != nil || got[0] != (put{"k"}) {
		t.Fatal(got, err)
	}
}
`

func TestOwnUnitTestsCanEncodeAndSave(t *testing.T) {
	tier.Long(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, skeleton(t, "kv")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "kv", "own_test.go"), []byte(ownUnitTest), 0o666); err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command("go", "test", "-v", "-run", "RoundTrip", "./kv")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), "PASS: TestRoundTrip") {
		t.Errorf("%v\n%s", err, out)
	}
}
