package debug

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/native"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A process is the native program that hosts all servers of a run, started either directly or through the Delve
// debugger. It connects to the simulator over a Unix socket, receives one event at a time, and answers with what the
// server did, such as sending messages.
type process struct {
	dir    string // the temporary working directory
	cmd    *exec.Cmd
	output *output
	ended  chan struct{} // closed when cmd exits

	socket       net.Listener
	connect      sync.Once
	conn         net.Conn
	in           *bufio.Reader
	err          error // the first error on the connection
	lastServerID int   // a server gets a new ID each time it starts

	stepTimeout    time.Duration // the real time allowed for handling one event; 0 means no limit
	onDebuggerExit func()        // called if the debugger ends the process; nil without a debugger
	onConnect      func()        // called when the program begins to run; may be nil
}

// startProcess starts the given command line. The command is either a program from build.Debug, or Delve with that
// program as an argument.
func startProcess(out io.Writer, command ...string) (*process, error) {
	dir, err := os.MkdirTemp("", "raftlab-live-")
	if err != nil {
		return nil, err
	}

	p := &process{dir: dir, ended: make(chan struct{}), output: &output{to: out, listening: make(chan struct{})}}
	name := filepath.Join(dir, "host")
	p.socket, err = net.Listen("unix", name)
	if err != nil {
		os.RemoveAll(dir)
		return nil, err
	}

	p.cmd = exec.Command(command[0], command[1:]...)
	// Without asynctimerchan=0, a go.mod with a version before 1.23 would make Go 1.26 use its old
	// timers, which don't work with virtual time.
	p.cmd.Env = append(os.Environ(), "RAFTLAB_HOST="+name, "GODEBUG=asynctimerchan=0,asyncpreemptoff=1")
	p.cmd.Dir = dir
	p.cmd.Stdout = p.output
	p.cmd.Stderr = p.output
	p.cmd.WaitDelay = time.Second
	dieWithParent(p.cmd)
	if err := p.cmd.Start(); err != nil {
		p.socket.Close()
		os.RemoveAll(dir)
		return nil, err
	}

	go func() {
		p.cmd.Wait()
		p.socket.Close()
		close(p.ended)
	}()
	return p, nil
}

// waitForDelve waits until Delve accepts connections.
func (p *process) waitForDelve(ctx context.Context) error {
	select {
	case <-p.output.listening:
		return nil
	case <-p.ended:
		return fmt.Errorf("dlv exited: %s", strings.TrimSpace(p.output.String()))
	case <-ctx.Done():
		return ctx.Err()
	}
}

// launchError returns an error if Delve has failed before the program ran. Delve listens before it launches the
// program, so waitForDelve misses problems such as an unsupported version of Go.
func (p *process) launchError() error {
	select {
	case <-p.ended:
		if p.conn == nil && p.cmd.ProcessState.ExitCode() > 0 {
			return fmt.Errorf("dlv exited: %s", strings.TrimSpace(p.output.String()))
		}
	default:
	}
	return nil
}

// close ends the process and deletes its directory. It gives the process 2 s to exit before sending a signal, so that
// a debugger can see the program exit normally.
func (p *process) close() {
	if p.conn != nil {
		p.conn.Close()
	}
	p.socket.Close()

	interrupt := time.AfterFunc(2*time.Second, p.interrupt)
	kill := time.AfterFunc(6*time.Second, func() { p.cmd.Process.Kill() })
	<-p.ended
	interrupt.Stop()
	kill.Stop()
	os.RemoveAll(p.dir)
}

// interrupt ends the process, even if it is stopped at a breakpoint. If the process is Delve, the debugged program
// ends too.
func (p *process) interrupt() {
	if p.cmd.Process.Signal(os.Interrupt) != nil { // Windows has no such signal
		p.cmd.Process.Kill()
	}
}

// An output receives the standard output and error of a process. It forwards everything after Delve's "listening at:"
// line, and keeps the most recent text for error messages.
type output struct {
	mu          sync.Mutex
	to          io.Writer
	tail        bytes.Buffer
	listening   chan struct{} // closed when Delve accepts connections
	isListening bool          // true once the channel above is closed
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.tail.Len() > 1<<20 {
		o.tail.Next(1 << 19)
	}
	o.tail.Write(b)

	if !o.isListening && bytes.Contains(o.tail.Bytes(), []byte("listening at:")) {
		o.isListening = true
		close(o.listening)
		return len(b), nil
	}
	if o.isListening {
		o.to.Write(b)
	}
	return len(b), nil
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.tail.String()
}

// A server is the simulator's proxy for a server that runs in the native process. It implements sim.Server. A
// restarted server gets a new proxy.
type server struct {
	p  *process
	id int
	incarnationID
	seed       uint64
	history    *history         // what this server did in the earlier run in the sandbox
	counters   host.CounterCopy // synchronizes the package variables that the nodes share
	stepsTaken int
	servers    int // the size of the cluster; node IDs from here up are clients
	dead       bool
}

func (p *process) newServer(at incarnationID, seed uint64, h *history, shared *host.Counters) *server {
	p.lastServerID++
	return &server{
		p: p, id: p.lastServerID, incarnationID: at, seed: seed, history: h, counters: host.CounterCopy{Shared: shared},
	}
}

func (s *server) Close() { s.dead = true }

func (s *server) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if s.dead {
		return fx, sim.Never
	}

	m := wire.DebugStep{ID: s.id, Now: int64(now)}
	if b := ev.Boot; ev.Kind == sim.Boot {
		s.servers = b.Servers
		s.counters.Client = s.node >= b.Servers
		m.Boot = &wire.DebugBoot{
			Name: fmt.Sprint("S", s.node), Begin: host.Epoch + int64(b.ClockOffset), Seed: s.seed, Replay: s.history.replay,
		}
		if s.node >= b.Servers {
			m.Boot.Name = fmt.Sprint("C", s.node-b.Servers)
		}
		// The goroutines of a crashed server stay in the process, so each start needs its own label.
		if s.incarnation > 1 {
			m.Boot.Name += fmt.Sprint("#", s.incarnation)
		}
	}

	if f := host.Frame(ev, s.seed); f.Kind != 0 {
		m.Frame = f.Append(nil)
	}
	m.Frame = s.counters.Before(m.Frame)

	// Enable the automatic breakpoints only under a debugger.
	if s.p.onDebuggerExit != nil && s.stepsTaken < len(s.history.steps) {
		m.Stops = s.history.steps[s.stepsTaken].stops
	}
	s.stepsTaken++

	fx, next, err := s.p.step(&m, s.servers, fx)
	if err != nil {
		s.dead = true
		// ErrEnded means that the server ended itself, and its effects (fx) already contain the reason. For any other
		// error, add an effect that explains it.
		if !errors.Is(err, native.ErrEnded) {
			fx = append(fx, s.p.fault(err))
		}
		return fx, sim.Never
	}
	return s.counters.After(fx), next
}

// step sends one event to the process. It appends the server's effects, such as sent messages, to fx. It also returns
// the virtual time at which the server next needs to run.
func (p *process) step(m *wire.DebugStep, servers int, fx []sim.Effect) ([]sim.Effect, sim.Time, error) {
	p.connect.Do(func() {
		p.conn, p.err = p.socket.Accept()
		if p.err == nil {
			p.in = bufio.NewReader(p.conn)
		}
		if p.err == nil && p.onConnect != nil {
			p.onConnect()
		}
	})
	if p.err != nil {
		return fx, 0, p.err
	}

	if p.stepTimeout > 0 {
		p.conn.SetDeadline(time.Now().Add(p.stepTimeout))
	}
	p.err = json.NewEncoder(p.conn).Encode(m)
	if p.err != nil {
		return fx, 0, p.err
	}

	fx, next, err := native.Answer(p.in, servers, fx)
	if !errors.Is(err, native.ErrEnded) {
		p.err = err
	}
	return fx, next, err
}

// stopAtEnd makes the program stop at a final breakpoint after a failed run. It waits until the user resumes the
// program and it exits.
func (p *process) stopAtEnd(ctx context.Context, why string) {
	defer context.AfterFunc(ctx, p.interrupt)()
	if p.err == nil && json.NewEncoder(p.conn).Encode(wire.DebugStep{Failed: why}) == nil {
		p.in.ReadByte() // blocks until the program exits
	}
}

// fault returns a Fault effect that explains why the connection to the process failed with err.
func (p *process) fault(err error) sim.Effect {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		p.cmd.Process.Kill()
		return sim.Effect{Kind: sim.Fault, Text: sim.FaultSpin, Data: []byte(wire.Cause("long-step", stepLimit.String()))}
	}

	// Give the process time to finish its output, which may contain a panic message.
	select {
	case <-p.ended:
	case <-time.After(2 * time.Second):
	}
	text := p.output.String()
	kind := native.Fault(text)
	if p.onDebuggerExit != nil && kind != sim.FaultPanic {
		p.onDebuggerExit()
	}
	return sim.Effect{Kind: sim.Fault, Text: kind, Data: []byte(text)}
}
