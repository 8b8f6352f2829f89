package cli

// This file tests the full-screen display of grade watch and --prints through a pseudo-terminal.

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

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A terminal is the user's end of a pseudo-terminal. Tests use it to send keys to the grade command and to read the
// output.
type terminal struct {
	t      *testing.T
	cmd    *exec.Cmd
	user   *os.File
	unread string
}

// startInTerminal starts grade in a terminal with 80 columns and 24 rows.
func startInTerminal(t *testing.T, args ...string) *terminal {
	tier.Long(t)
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
	cmd.Stdin = tty
	cmd.Stdout = tty
	cmd.Stderr = tty
	cmd.Env = append(os.Environ(), "TERM=xterm", "BROWSER=true", "CI=", "LC_ALL=en_US.UTF-8")
	check(cmd.Start())
	t.Cleanup(func() { cmd.Wait(); user.Close() })
	return &terminal{t: t, cmd: cmd, user: user}
}

// await reads output until the wanted text appears, and returns the output before that text.
func (term *terminal) await(want string) (before string) {
	term.t.Helper()
	term.user.SetReadDeadline(time.Now().Add(5 * time.Minute)) // only a hang takes this long
	for buf := make([]byte, 4096); !strings.Contains(term.unread, want); {
		n, err := term.user.Read(buf)
		term.unread += string(buf[:n])
		if err != nil {
			term.t.Fatalf("expected %q: %v\n%q", want, err, term.unread)
		}
	}
	before, term.unread, _ = strings.Cut(term.unread, want)
	return before
}

// press types keys, and waits for a text.
func (term *terminal) press(keys, want string) {
	term.t.Helper()
	term.user.WriteString(keys)
	term.await(want)
}

// resize changes the terminal's height.
func (term *terminal) resize(rows uint16) {
	term.t.Helper()
	conn, err := term.user.SyscallConn() // Fd would disable the deadline in await
	if err == nil {
		conn.Control(func(fd uintptr) {
			err = unix.IoctlSetWinsize(int(fd), unix.TIOCSWINSZ, &unix.Winsize{Row: rows, Col: 80})
		})
	}
	if err != nil {
		term.t.Fatal(err)
	}
}

// awaitGrading waits for a grading to end, and then checks that its output contains the given texts in order. It
// doesn't wait for the texts themselves, because the test would then hang if the output were wrong.
func (term *terminal) awaitGrading(want ...string) {
	term.t.Helper()
	shown := term.await("Waiting for changes")
	for _, text := range want {
		_, rest, found := strings.Cut(shown, text)
		if !found {
			term.t.Fatalf("the grading has ended without showing %q:\n%q", text, shown)
		}
		shown = rest
	}
}

func TestWatchKeysForFailure(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	link := filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.CopyFS(dir, os.DirFS("../testdata/example-bug")), os.Symlink(dir, link)); err != nil {
		t.Fatal(err)
	}

	term := startInTerminal(t, "watch", "--hints", "0", "election/initial", "persistence/one_vote", link)
	term.awaitGrading("FAILED  tests: 1/2", "failed:", "assigns rf.votedFor", "Next:", "1.54 of")
	term.press(strings.Repeat("k", 60), "Failed check: Election Safety") // scroll up to the heading
	term.press("h", "Hint 1")
	term.press("b", "in your browser")
	term.press("l", "Log of persistence/one_vote, seed 2")
	term.await("Mark 1/")
	term.press("/votedFor\rn", "Match ")
	term.press("l", "FAILED  tests: 1/2")

	write(t, filepath.Join(dir, "raft", "new_test.go"), "package raft\n")
	term.awaitGrading("Tests that still fail: 1 of 1", "FAILED  tests: 1/2")
	term.press("d", "grade debug")
	term.press("q", "\x1b[?1049l") // this escape sequence leaves the full-screen display
	term.await("What happened")
}

func TestWatchKeepsTheMarkedLineOnASmallScreen(t *testing.T) {
	t.Parallel()
	term := startInTerminal(t, "watch", "persistence/one_vote", "../testdata/example-bug")
	term.awaitGrading()
	term.resize(19)
	term.await("tests: 0/1") // a new size draws all rows again
	term.await("▶")
	term.press("q", "\x1b[?1049l")
}

func TestPrintsOpensAPagerAndLeavesTheReport(t *testing.T) {
	t.Parallel()
	for _, quit := range []string{"q", "/x\x03"} {
		term := startInTerminal(t, "persistence/one_vote", "../testdata/example-bug", "--prints")
		term.await("Mark 1/")
		term.press("m", "Mark 2/")
		term.press(quit, "\x1b[?1049l")
		term.await("assigns rf.votedFor")
		term.await("FAILED")
		if term.cmd.Wait(); term.cmd.ProcessState.ExitCode() != 1 {
			t.Errorf("after %q: got %v, want the exit code of a failed test", quit, term.cmd.ProcessState)
		}
	}
}

func TestWatchShowsProgress(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	correct, err := os.ReadFile("../testdata/correct/raft/election.go")
	if err := errors.Join(err, os.CopyFS(dir, os.DirFS("../testdata/example-bug"))); err != nil {
		t.Fatal(err)
	}

	term := startInTerminal(t, "watch", "persistence/one_vote", dir)
	term.awaitGrading("FAILED  tests: 0/1")
	write(t, filepath.Join(dir, "raft", "election.go"), string(correct))
	term.awaitGrading("Since your last change: from 0 to ", "PASSED")
	write(t, filepath.Join(dir, "raft", "election.go"), "syntax error")
	term.awaitGrading("Testing", "No tests ran")
	term.press("q", "\x1b[?1049l")
}

func TestWatchGoesOnToNextPart(t *testing.T) {
	t.Parallel()
	term := startInTerminal(t, "watch", "--seeds", "1", "election", "../testdata/correct")
	term.awaitGrading("n next part: agreement")
	term.await("Searching for rare bugs: ") // the key interrupts the search
	term.press("n", "Changed at")
	term.awaitGrading("n next part: persistence")
	term.press("\x03", "grade watch persistence") // Ctrl-C
}

func TestWatchLeadsThroughSteps(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir) // the screen shows paths from the current folder
	startInTerminal(t, "init", "--step", "27", dir).await("from 1 to 26")
	startInTerminal(t, "init", "--step", "1", dir).await("grade watch")
	startInTerminal(t, "init", "--step", "2", dir).await("is not empty")

	term := startInTerminal(t, "watch", dir)
	term.awaitGrading("Three servers wait")
	term.press("nh", "Hint: Four of the listed fields change")
	term.press("h", "Hint: Add 1")
	term.press("h", "raise the term")
	term.press("h", "rf.currentTerm++")

	file := filepath.Join(dir, "raft", "election.go")
	code, _ := os.ReadFile(file)
	write(t, file, strings.Replace(string(code), "// END 1", "rf.currentTerm++\nrf.role = leader\n// END 1", 1))
	term.awaitGrading("The mistake is in step 1: Become a candidate (raft/election.go:10)")
	write(t, file, strings.Replace(string(code), "// END 1\n",
		"rf.currentTerm += 1; rf.role, rf.votedFor, rf.votes = candidate, rf.me, 1\n", 1))
	term.awaitGrading("n next step")
	term.press("n", "Write your code at raft/election.go:19")
	if n, err := os.ReadFile(filepath.Join(dir, "raft-step.txt")); string(n) != "2\n" {
		t.Errorf("the folder is at step %d: %v", n, err)
	}
}

func TestWatchShowsTheDetailsOfAnExam(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	startInTerminal(t, "init", "--step", "10", dir).await("grade watch")
	write(t, filepath.Join(dir, "raft-step.txt"), "9\n")

	term := startInTerminal(t, "watch", "--seeds", "1", dir)
	term.awaitGrading("n exam")
	term.press("n", "s skip")
	term.awaitGrading()

	file := filepath.Join(dir, "exams", "election", "election.go")
	code, _ := os.ReadFile(file)
	write(t, file, strings.Replace(string(code), "// EXAM: Write this function.", "reply.VoteGranted = true", 1))
	term.awaitGrading("What happened", "d details")
	term.press("d", "──") // only the details have a heading
	term.press("l", "Log of ")
	term.press("q", "\x1b[?1049l")
}
