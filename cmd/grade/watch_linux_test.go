package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// inTerminal starts grade in a terminal with 80 columns and 24 rows. The result types keys, and then
// waits for a text.
func inTerminal(t *testing.T, args ...string) func(keys, want string) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	check(err)
	user := os.NewFile(uintptr(fd), "terminal")
	check(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	check(unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 80}))
	n, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	check(err)
	tty, err := os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	defer tty.Close()

	cmd := exec.CommandContext(t.Context(), linkCommand(t, t.TempDir()), args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = tty, tty, tty
	cmd.Env = append(os.Environ(), "TERM=xterm", "BROWSER=true", "LC_ALL=en_US.UTF-8")
	check(cmd.Start())
	t.Cleanup(func() { cmd.Wait(); user.Close() })
	seen := ""
	return func(keys, want string) {
		t.Helper()
		user.WriteString(keys)
		user.SetReadDeadline(time.Now().Add(5 * time.Minute))
		for buf := make([]byte, 4096); !strings.Contains(seen, want); {
			n, err := user.Read(buf)
			if seen += string(buf[:n]); err != nil {
				t.Fatalf("after %q, expected %q: %v\n%q", keys, want, err, seen)
			}
		}
		_, seen, _ = strings.Cut(seen, want)
	}
}

func TestWatchKeysForFailure(t *testing.T) {
	t.Parallel()
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.CopyFS(dir, os.DirFS("../../grader/testdata/example-bug")), os.Symlink(dir, link)); err != nil {
		t.Fatal(err)
	}
	press := inTerminal(t, "watch", "--hints", "0", "election/initial", "persistence/one_vote", link)
	press("", "FAILED  tests: 1/2")
	press("", "rf.votedFor = args.CandidateID")
	press(strings.Repeat("j", 60), "--verbose")
	press("h", "Hint 1")
	press("b", "in your browser")
	write(t, filepath.Join(dir, "raft", "new_test.go"), "package raft\n")
	press("", "Tests that still fail: 1 of 1")
	press("", "FAILED  tests: 1/2")
	press("d", "election/initial")
	press("q", "\x1b[?1049l")
	press("", "Event log")
}

func TestWatchShowsProgress(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	correct, err := os.ReadFile("../../grader/testdata/correct/raft/election.go")
	if err := errors.Join(err, os.CopyFS(dir, os.DirFS("../../grader/testdata/example-bug"))); err != nil {
		t.Fatal(err)
	}
	press := inTerminal(t, "watch", "persistence/one_vote", dir)
	press("", "FAILED  tests: 0/1")
	write(t, filepath.Join(dir, "raft", "election.go"), string(correct))
	press("", "Since your last change: from 0 to ")
	press("", "no longer seen  RequestVote: Server ")
	press("q", "\x1b[?1049l")
}

func TestWatchGoesOnToNextPart(t *testing.T) {
	t.Parallel()
	press := inTerminal(t, "watch", "--seeds", "1", "election", "../../grader/testdata/correct")
	press("", "n next part: agreement")
	press("n", "n next part: persistence")
	press("\x03", "Next part: grade watch persistence")
}

func TestWatchLeadsThroughSteps(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	inTerminal(t, "init", "--step", "27", dir)("", "from 1 to 26")
	inTerminal(t, "init", "--step", "1", dir)("", "grade watch")
	inTerminal(t, "init", "--step", "2", dir)("", "is not empty")
	press := inTerminal(t, "watch", dir)
	press("", "Three servers wait")
	press("nh", "Hint: Add 1")
	press("h", "Hint: `rf` is")
	press("h", "raise the term")
	press("h", "rf.currentTerm++")
	file := filepath.Join(dir, "raft", "election.go")
	code, _ := os.ReadFile(file)
	write(t, file, strings.Replace(string(code), "// END 1", "rf.currentTerm++\nrf.role = leader\n// END 1", 1))
	press("", "The mistake is in step 1: Become a candidate (raft/election.go:10)")
	write(t, file, strings.Replace(string(code), "// END 1\n", "rf.currentTerm += 1; rf.role, rf.votedFor, rf.votes = candidate, rf.me, 1\n", 1))
	press("", "n next step")
	press("n", "Write your code at raft/election.go:19")
	if n, err := readStep(dir); n != 2 {
		t.Errorf("the folder is at step %d: %v", n, err)
	}
}
