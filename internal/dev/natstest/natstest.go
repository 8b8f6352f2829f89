// Package natstest starts real NATS servers for tests.
//
// Each server is a separate process, so a test can kill it. The server is built from a separate module, natsserver,
// so that raftlab's go.mod doesn't depend on it.
package natstest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// program returns the path of the nats-server executable. The go command builds the executable on first use, and then
// caches it.
func program(t testing.TB) string {
	t.Helper()
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		t.Fatalf("finding raftlab's sources: %v", err)
	}

	cmd := exec.Command("go", "tool", "-n", "nats-server")
	cmd.Dir = filepath.Join(strings.TrimSpace(string(root)), "internal", "dev", "natstest", "natsserver")
	cmd.Env = append(os.Environ(), "GOFLAGS=-trimpath", "GOWORK=off")
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("building nats-server: %v", err)
	}
	return strings.TrimSpace(string(out))
}

// Server is a NATS server on this machine's loopback address.
type Server struct {
	Port int
	Dir  string // the storage directory
	args []string
	exe  string
	cmd  *exec.Cmd
}

// New returns a server with a free port, without starting it. args are added to its command line. With -short, New
// skips the test.
func New(t testing.TB, args ...string) *Server {
	t.Helper()
	tier.Long(t) // compiles the NATS server

	exe := program(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Port: l.Addr().(*net.TCPAddr).Port, Dir: t.TempDir(), args: args, exe: exe}
	l.Close()
	t.Cleanup(func() { s.Kill() })
	return s
}

// Start prepares a server with JetStream and starts it.
func Start(t testing.TB, args ...string) *Server {
	t.Helper()
	s := New(t, append([]string{"-js"}, args...)...)
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	return s
}

// URL is the server's address.
func (s *Server) URL() string { return fmt.Sprintf("nats://127.0.0.1:%d", s.Port) }

// Start starts or restarts the server with the data in Dir. It returns before the server accepts connections, so
// clients must retry.
func (s *Server) Start() error {
	s.cmd = exec.Command(s.exe, append([]string{"-a", "127.0.0.1", "-p", fmt.Sprint(s.Port), "-sd", s.Dir}, s.args...)...)
	dieWithParent(s.cmd)
	return s.cmd.Start()
}

// Kill kills the server like kill -9, and waits for it to exit.
func (s *Server) Kill() {
	if s.cmd != nil && s.cmd.Process != nil {
		s.cmd.Process.Kill()
		s.cmd.Wait()
	}
	s.cmd = nil
}
