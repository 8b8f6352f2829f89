package debug

// This file tests debugging sessions. A session records a run in the WebAssembly sandbox, and repeats it with natively
// compiled servers. Several tests attach to Delve as an editor would, with the client in live_dap_test.go.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
)

// readBug reads testdata/FOLDER/NAME.txtar, a patch that plants a bug in a correct server.
func readBug(t *testing.T, folder, name string) corpus.Bug {
	t.Helper()
	data, err := os.ReadFile("../testdata/" + folder + "/" + name + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	b, err := corpus.Parse(name, data)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// plant copies the correct server to a temporary folder, plants the named bug in the copy, and returns the folder.
func plant(t *testing.T, name string) string {
	t.Helper()
	files, err := readBug(t, "bugs", name).Apply(os.DirFS("../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

// prepare returns a debugging session for the run r of the Raft lab, with the server code in dir. goCmd is the go
// command to build with, or "" for the installed Go.
func prepare(t *testing.T, dir string, r grader.Run, goCmd string) *Session {
	t.Helper()
	return prepareIn(t, "raft", dir, r, goCmd)
}

// prepareIn is like prepare, but for any built-in lab.
func prepareIn(t *testing.T, labName, dir string, r grader.Run, goCmd string) *Session {
	t.Helper()
	tier.Long(t)
	lab, err := grader.OpenLab(labName)
	if err != nil {
		t.Fatal(err)
	}

	s, err := Prepare(t.Context(), lab, submission.Source{Dir: dir}, r,
		build.Options{GoCmd: goCmd, ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// delve returns the path of the dlv command, in the version that delve/go.mod pins. "go tool" builds the command on
// first use and caches it.
func delve(t *testing.T) string {
	t.Helper()
	cmd := exec.Command("go", "tool", "-n", "dlv")
	cmd.Dir, cmd.Env = "delve", append(os.Environ(), "GOFLAGS=-trimpath", "GOWORK=off")
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("building Delve: %v", err)
	}
	return strings.TrimSpace(string(out))
}

// debug starts the run under Delve. It returns Delve's port, and a function that waits for the outcome.
func debug(t *testing.T, s *Session) (port int, result func() (*grader.Outcome, error)) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port = l.Addr().(*net.TCPAddr).Port
	l.Close()

	ready := make(chan bool)
	ended := make(chan error, 1)
	dlv := delve(t)
	var out *grader.Outcome
	go func() {
		ended <- s.Debug(t.Context(), dlv, port, io.Discard, func() { close(ready) }, func(o *grader.Outcome) { out = o })
	}()
	select {
	case <-ready:
	case err := <-ended:
		t.Fatal(err)
	}
	return port, func() (*grader.Outcome, error) { err := <-ended; return out, err }
}

// twoCandidates is a run that fails with the planted bug vote-not-saved.
var twoCandidates = grader.Run{Part: "persistence", Test: "two_candidates", Seed: 1}

// The debugger must stop at a useful place even if the user sets no breakpoints. Each case names a planted bug, the
// reason that Delve gives for the stop, and part of a function name that must be on the stack.
func TestServersStopWhereTheyFail(t *testing.T) {
	for _, c := range []struct{ folder, bug, reason, in string }{
		{"bugs", "short-log-panics", "exception", "AppendEntries"},
		{"bugs", "make-never-returns", "breakpoint", "runHasFailed"},          // Make blocks: stop after the run
		{"bugs", "length-hint-too-high", "breakpoint", "backUp"},              // the line that the grader blames
		{"bugs-kv", "put-makes-key-of-any-version", "breakpoint", "KVServer"}, // the handler of the last request
		{"bugs", "ticker-spins", "breakpoint", "ticker"},
		{"bugs-kv", "duplicates-checked-on-arrival", "breakpoint", "Clerk"},
	} {
		t.Run(c.bug, func(t *testing.T) {
			s := findFailingRun(t, readBug(t, c.folder, c.bug))
			if s == nil {
				t.Fatal("no test fails")
			}

			port, result := debug(t, s)
			e := attach(t, port)

			var seen []string
			for {
				var stopped struct {
					Reason   string
					ThreadID int
				}
				if e.wait(&stopped, "stopped", "terminated") == "terminated" {
					t.Errorf("want a stop with the reason %s in %s, got %q", c.reason, c.in, seen)
					break
				}

				found := false
				for _, f := range e.stack(stopped.ThreadID) {
					seen = append(seen, stopped.Reason+" in "+f.Name)
					found = found || (stopped.Reason == c.reason && strings.Contains(f.Name, c.in))
				}
				if found {
					break
				}
				e.request("continue", map[string]any{"threadId": stopped.ThreadID}, nil)
			}

			e.conn.Close()
			result()
		})
	}
}

// While one server is stopped at a breakpoint, the whole cluster waits. So the run must end exactly as it does without
// a debugger.
func TestClusterWaitsForTheEditor(t *testing.T) {
	s := prepare(t, plant(t, "vote-not-saved"), twoCandidates, "")
	if same, exactly := s.Same(); !same || !exactly {
		t.Errorf("without a debugger, the run is different: %+v", s.Native)
	}

	port, result := debug(t, s)
	e := attach(t, port)

	var handlers []string
	last := ""
	for i := 0; ; i++ {
		var stopped struct {
			Reason   string
			ThreadID int
		}
		if e.wait(&stopped, "stopped", "terminated") == "terminated" {
			break
		}

		top := e.stack(stopped.ThreadID)[0]
		last = top.Name
		if i < len(s.Stops) && !strings.HasSuffix(s.Stops[i].Place, fmt.Sprint(":", top.Line)) {
			t.Errorf("stop %d is at line %d, but is listed at %s", i, top.Line, s.Stops[i].Place)
		}
		if strings.HasSuffix(top.Name, "RequestVote") {
			var threads struct {
				Threads []struct {
					ID   int
					Name string
				}
			}
			e.request("threads", nil, &threads)
			for _, x := range threads.Threads {
				if x.ID == stopped.ThreadID {
					handlers = append(handlers, x.Name)
				}
			}
			if got := e.value(top.ID, "rf.currentTerm"); got != "1" && got != "2" {
				t.Errorf("%s: rf.currentTerm is %q", top.Name, got)
			}
			time.Sleep(time.Second) // longer than any election timeout
		}
		e.request("continue", map[string]any{"threadId": stopped.ThreadID}, nil)
	}

	e.request("disconnect", nil, nil)
	out, err := result()
	if err != nil {
		t.Fatal(err)
	}

	if !strings.HasSuffix(last, "runHasFailed") {
		t.Errorf("the last stop was in %s, want one at the end of the run", last)
	}
	if len(handlers) != 3 || strings.Count(strings.Join(handlers, " "), "S0") != 3 {
		t.Errorf("want stops at both votes and at the wrong step, all on server 0, got %q", handlers)
	} else if label := regexp.MustCompile(`S0(#\d+)?`); label.FindString(handlers[0]) == label.FindString(handlers[2]) {
		t.Errorf("want different labels before and after the server's crash, got %q", handlers)
	}
	if got, want := formatOutcome(out), formatOutcome(s.Sandbox); got != want || out.Run.Behavior != s.Sandbox.Run.Behavior {
		t.Errorf("the run ended with %s, want %s", got, want)
	}
}

// formatOutcome describes the end of a run for comparisons. It truncates the time to microseconds, because in the
// sandbox each reading of the clock adds 1 ns.
func formatOutcome(o *grader.Outcome) string {
	if o.Failure == nil {
		return "no failure"
	}
	return fmt.Sprintf("%s at %d µs: %v", o.Failure.Property, o.Failure.Time/sim.Microsecond, o.Failure.Message)
}

// For debugging, all servers are compiled into one native process. Even so, each server must have its own
// package-level variables, and get fresh ones after a restart.
func TestServersHaveTheirOwnVariables(t *testing.T) {
	dir := plant(t, "vote-not-saved")
	file := filepath.Join(dir, "raft", "raft.go")
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	head, body, ok := strings.Cut(string(src), "\trf := &Raft{\n")
	if !ok {
		t.Fatal("Make has another form")
	}
	text := head + `	count++
	if table["made"]++; count+table["made"]+*pointer != 2 {
		panic("another server has used these variables")
	}
	*pointer++
	rf := &Raft{
` + body + `
var (
	count   int
	table   = map[string]int{}
	pointer = new(int)
)
`
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}

	s := prepare(t, dir, twoCandidates, "")
	if _, exactly := s.Same(); !exactly {
		t.Errorf("natively %s, want %s", formatOutcome(s.Native), formatOutcome(s.Sandbox))
	}
}

var goFlag = flag.String("go", "", "repeat a run with these `COMMANDS` of other Go releases, separated by commas")

// The native build patches Go's runtime, so it must be tested with each Go release.
func TestOtherReleasesDoTheSame(t *testing.T) {
	if *goFlag == "" {
		t.Skip("needs -go: see .ci/other-go")
	}
	for cmd := range strings.SplitSeq(*goFlag, ",") {
		s := prepare(t, plant(t, "vote-not-saved"), twoCandidates, cmd)
		if s.Sandbox.Failure == nil {
			t.Errorf("%s: %v does not find the planted bug", cmd, twoCandidates)
		}
		if _, exactly := s.Same(); !exactly {
			t.Errorf("%s: natively %s, want %s", cmd, formatOutcome(s.Native), formatOutcome(s.Sandbox))
		}
	}
}

// Delve's terminal client, "dlv connect", must work as well as an editor.
func TestTerminalConnects(t *testing.T) {
	s := prepare(t, plant(t, "vote-not-saved"), twoCandidates, "")
	port, result := debug(t, s)

	cmd := exec.Command(delve(t), "connect", fmt.Sprintf("127.0.0.1:%d", port), "--allow-non-terminal-interactive=true")
	cmd.Stdin = strings.NewReader("break (*Raft).becomeFollower\ncontinue\ncontinue\nprint rf.votedFor\nexit\n")
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "raft.go:") {
		t.Errorf("dlv connect: %v\n%s", err, out)
	}
	t.Log(string(out))

	if _, err := result(); !errors.Is(err, ErrDisconnected) {
		t.Errorf("want ErrDisconnected after the debugger has left, got %v", err)
	}
}

// The lab's test "compaction/held" pauses some of the servers' goroutines on purpose. It must pause the same
// goroutines in the native build as in the WebAssembly sandbox.
func TestNativeRunsPauseTheSameGoroutines(t *testing.T) {
	s := prepare(t, "../testdata/correct", grader.Run{Part: "compaction", Test: "held", Seed: 1}, "")
	if same, exactly := s.Same(); !same || !exactly {
		t.Errorf("the native run is different: %+v", s.Native)
	}
}
