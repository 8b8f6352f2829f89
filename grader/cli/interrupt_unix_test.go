//go:build unix

package cli

import (
	"bytes"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// Ctrl-C must stop a grading immediately, and the command must print how far the grading got.
func TestInterrupt(t *testing.T) {
	// Catch SIGINT here too. Otherwise, a signal that arrives after the command has ended would kill the test process.
	keep := make(chan os.Signal, 1)
	signal.Notify(keep, os.Interrupt)
	defer signal.Stop(keep)

	var stdout, stderr bytes.Buffer
	code := make(chan int)
	go func() { code <- run([]string{"lab", "check", "--seeds", "2000", "--lang", "en"}, &stdout, &stderr) }()

	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if err := syscall.Kill(os.Getpid(), syscall.SIGINT); err != nil {
				t.Fatal(err)
			}
		case got := <-code:
			if got != session.ExitInterrupted {
				t.Errorf("exit code %d, expected %d", got, session.ExitInterrupted)
			}
			if !bytes.HasPrefix(stderr.Bytes(), []byte("Interrupted after ")) {
				t.Errorf("stderr: %q", stderr.String())
			}
			return
		}
	}
}
