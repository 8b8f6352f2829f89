//go:build unix

package build

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// TestMain lets tests start the test binary as a helper process in two roles. It can be the go command's cache server.
// With the arguments "run-go CMD", it acts as a grader that runs CMD as its go command.
func TestMain(m *testing.M) {
	if CacheAsked() {
		if err := ServeCache(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if len(os.Args) == 3 && os.Args[1] == "run-go" {
		tc := &toolchain{cmd: os.Args[2], cache: os.TempDir()}
		tc.limits = Limits{}.withDefaults()
		out, _, err := tc.run(context.Background(), os.TempDir(), os.TempDir(), "build")
		fmt.Println(out, err)
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// endlessGoScript is a fake go command, which starts a "compiler" that never exits. All of the script's processes keep
// the FIFO $0.fifo open, so a reader of the FIFO gets EOF only when the last process exits.
const endlessGoScript = `#!/bin/sh
exec 9>"$0.fifo"
sh -c 'echo compiling >&9; while :; do sleep 1; done' &
wait
`

// When the grader gets SIGKILL or SIGTERM during a build, the go command and its compilers exit too.
func TestCompilersEndWithTheirParent(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	fake := filepath.Join(dir, "go")
	if err := os.WriteFile(fake, []byte(endlessGoScript), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mkfifo(fake+".fifo", 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name string
		kill syscall.Signal
	}{{"kill -9", syscall.SIGKILL}, {"kill", syscall.SIGTERM}} {
		parent := exec.Command(self, "run-go", fake)
		if err := parent.Start(); err != nil {
			t.Fatal(err)
		}
		fifo, err := os.Open(fake + ".fifo") // blocks until the script opens the FIFO for writing
		if err != nil {
			t.Fatal(err)
		}
		in := bufio.NewReader(fifo)
		if line, err := in.ReadString('\n'); err != nil || line != "compiling\n" {
			t.Fatalf("%s: %q %v", c.name, line, err)
		}

		if err := parent.Process.Signal(c.kill); err != nil {
			t.Fatal(err)
		}
		parent.Wait()

		// ReadAll returns only after all processes that hold the FIFO open have exited.
		if rest, err := io.ReadAll(in); err != nil || len(rest) > 0 {
			t.Errorf("%s: %q %v", c.name, rest, err)
		}
		fifo.Close()
	}
}

// The go command runs inside a shell script that limits its resources. The script must pass the arguments, the output
// and the exit code through unchanged.
func TestLimitedIsTransparent(t *testing.T) {
	dir := t.TempDir()
	fake := filepath.Join(dir, "go")
	if err := os.WriteFile(fake, []byte("#!/bin/sh\nprintf '<%s>' \"$@\"\necho oops >&2\nexit 7\n"), 0o777); err != nil {
		t.Fatal(err)
	}

	tc := &toolchain{cmd: fake, cache: dir, limits: Limits{}.withDefaults()}
	out, _, err := tc.run(t.Context(), dir, dir, "a b", "$x", "*")
	if want := "exit status 7"; err == nil || err.Error() != want {
		t.Errorf("got the error %v, want %s", err, want)
	}
	if want := "<a b><$x><*>oops\n"; out != want {
		t.Errorf("the output is %q, want %q", out, want)
	}
}
