package cli

// This file tests grade debug in a terminal with 80 columns and 24 rows.

import (
	"net"
	"net/rpc/jsonrpc"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/wording"
)

// enterExampleBug makes a copy of the guide's buggy server the current folder.
func enterExampleBug(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../testdata/example-bug")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
}

// checkScreen checks that the last 24 lines of the output fit the terminal, and that they contain a text.
func checkScreen(t *testing.T, output, want string) {
	t.Helper()
	lines := strings.Split(output, "\r\n")
	lines = lines[max(1, len(lines)-24):] // the first line includes the progress display
	for _, line := range lines {
		if wording.Width(line) > 80 {
			t.Errorf("this line is too wide: %q", line)
		}
	}
	if screen := strings.Join(lines, "\n"); !strings.Contains(screen, want) {
		t.Errorf("the screen lacks %q:\n%s", want, screen)
	}
}

func TestDebuggerFitsTheTerminal(t *testing.T) {
	enterExampleBug(t)
	term := startInTerminal(t, "debug", "persistence/two_candidates")
	checkScreen(t, term.await(" s> "), "two leaders")
	term.user.WriteString("help\r")
	checkScreen(t, term.await(" s> "), "list the commands")

	term.press("p\t", "print paths")
	term.press("\x03print S0.votedF\t\r", "S0.votedFor = 1") // Ctrl-C clears the line
	term.press("\x03", "type quit")
}

func TestEditorCanConnectAgain(t *testing.T) {
	tier.Long(t)
	tool := exec.Command("go", "tool", "-n", "dlv")
	tool.Dir, tool.Env = "../debug/delve", append(os.Environ(), "GOFLAGS=-trimpath", "GOWORK=off")
	delve, err := tool.Output()
	if err != nil {
		t.Fatalf("building Delve: %v", err)
	}
	t.Setenv("PATH", filepath.Dir(string(delve))+":"+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir()) // a failing test kills grade, which then can't clean up

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())

	// runToFirstStop connects as dlv does, and returns the line at which the servers stop, or 0.
	runToFirstStop := func() int {
		client, err := jsonrpc.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		var reply struct {
			State struct{ CurrentThread struct{ Line int } }
		}
		if err := client.Call("RPCServer.Command", map[string]string{"name": "continue"}, &reply); err != nil {
			t.Fatal(err)
		}
		return reply.State.CurrentThread.Line
	}

	enterExampleBug(t)
	term := startInTerminal(t, "debug", "--editor", "--trust-native", "--port", port, "persistence/two_candidates")
	checkScreen(t, term.await("Restart"), "VS Code")
	first := runToFirstStop()
	term.await("Connect again")
	if second := runToFirstStop(); first == 0 || second != first {
		t.Errorf("the runs stopped at the lines %d and %d, want the same line", first, second)
	}
	term.await("Connect again")

	// The session survives a compile error, and then runs the fixed code.
	code, err := os.ReadFile("raft/election.go")
	if err != nil {
		t.Fatal(err)
	}
	const vote = "rf.votedFor = args.CandidateID"
	write(t, "raft/election.go", strings.Replace(string(code), vote, vote+"; rf.persits()", 1))
	term.await("Waiting for changes")
	write(t, "raft/election.go", strings.Replace(string(code), vote, vote+"; rf.persist()", 1))
	term.await("then continue")
	runToFirstStop()
	term.await("the test passes")
	term.await("Connect again")

	term.cmd.Process.Signal(os.Interrupt)
	if err := term.cmd.Wait(); err != nil {
		t.Errorf("after Ctrl-C between two runs: %v, want exit code 0", err)
	}
}
