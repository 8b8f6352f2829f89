package debug

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Session repeats one run from the WebAssembly sandbox with natively compiled servers, so that a debugger can attach
// to them.
type Session struct {
	// Sandbox is the outcome in the sandbox, and Native the outcome of a native run without a debugger.
	Sandbox, Native *grader.Outcome
	// Stops are the automatic breakpoints, in order of time. They mark the cause of the failure, and the events that
	// led to it.
	Stops []Stop

	run       grader.Run
	lab       *grader.Lab
	program   *build.Native
	recording histories
}

// A Stop is an automatic breakpoint: the server stops at Place while it handles Event.
type Stop struct {
	Event grader.TimelineEvent
	Place string // such as raft/raft.go:42
}

// stepLimit is the real time that a native server may take to handle one event. After that, the server is considered
// to be in an endless loop. The limit doesn't apply under a debugger.
const stepLimit = 5 * time.Second

// Prepare compiles a submission and repeats the run r twice. The first run is in the sandbox, and records the random
// numbers and the goroutine order. The second run replays that recording natively, to see whether the outcome is the
// same. The caller must close the Session.
//
// A problem with the submission or with the installed Go is returned as a *submission.Error.
func Prepare(ctx context.Context, lab *grader.Lab, src submission.Source, r grader.Run, o build.Options) (*Session, error) {
	graded, err := runWithCause(ctx, lab, src, r, o)
	if err != nil {
		return nil, err
	}

	o.Record = true
	program, err := explain.Build(ctx, lab, src, o)
	if err != nil {
		return nil, err
	}
	defer program.Close()

	s := &Session{run: r, lab: program.Lab(), recording: histories{}}
	recorded := program.WithServers(s.recording.factory)
	if graded.Run.KillAt != 0 {
		// Wrapped servers can't leave their simulation, so Run would not find the crash at which Kill fails.
		s.Sandbox, err = recorded.Repeat(ctx, r, graded)
	} else {
		s.Sandbox, err = recorded.Run(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	if f := s.Sandbox.Failure; f != nil && graded.Failure != nil {
		f.Cause, f.Also = graded.Failure.Cause, graded.Failure.Also
	}
	return s, s.compile(ctx, src, o)
}

// runWithCause executes the run r in the sandbox, and looks for the cause of its failure, if any.
func runWithCause(
	ctx context.Context, lab *grader.Lab, src submission.Source, r grader.Run, o build.Options,
) (*grader.Outcome, error) {
	program, err := explain.Build(ctx, lab, src, o)
	if err != nil {
		return nil, err
	}
	defer program.Close()

	out, err := program.Run(ctx, r)
	if err != nil || out.Failure == nil {
		return out, err
	}
	return out, explain.FindCause(ctx, program, r, out)
}

// compile builds the native program with its automatic breakpoints. It runs the program once without a debugger, and
// stores the outcome in s.Native.
func (s *Session) compile(ctx context.Context, src submission.Source, o build.Options) error {
	var places []string
	if f := s.Sandbox.Failure; f != nil {
		s.Stops, places = s.recording.setBreakpoints(f)
	}

	src.Lab = s.lab.Submission()
	var err error
	s.program, err = build.Debug(ctx, src, o, places)
	if err != nil {
		return err
	}

	p, err := startProcess(io.Discard, s.program.Path)
	if err == nil {
		defer p.close()
		p.stepTimeout = stepLimit
		s.Native, err = s.repeat(ctx, p)
	}
	if err != nil {
		s.Close()
	}
	return err
}

// Close deletes the native program.
func (s *Session) Close() error { return s.program.Close() }

// repeat runs the session's test with native servers inside the process p. Each server replays the random numbers and
// the goroutine order that were recorded in the sandbox.
func (s *Session) repeat(ctx context.Context, p *process) (*grader.Outcome, error) {
	defer context.AfterFunc(ctx, p.interrupt)()
	counters := new(host.Counters)
	factory := func(node, incarnation int, seed uint64) sim.Server {
		h := s.recording[incarnationID{node, incarnation}]
		if h == nil {
			// The native run has diverged from the sandbox run, so there is no recording for this incarnation.
			h = new(history)
		}
		return p.newServer(incarnationID{node, incarnation}, seed, h, counters)
	}

	native := grader.NewProgram(s.lab, s.program.Edition, func(grader.Run) sim.Factory { return factory })
	return explain.Watch(native).Repeat(ctx, s.run, s.Sandbox)
}

// Same compares the native run with the run in the sandbox. The first result is true if both runs pass, or if both
// violate the same property. The second result is true if the servers also send the same messages at the same times.
func (s *Session) Same() (same, exactly bool) {
	a, b := s.Sandbox, s.Native
	same = (a.Failure == nil) == (b.Failure == nil) && (a.Failure == nil || a.Failure.Property == b.Failure.Property)
	return same, same && a.Run.Behavior == b.Run.Behavior
}

// ErrDisconnected is returned by Debug if the debugger disconnects before the end of the run.
var ErrDisconnected = errors.New("the debugger has disconnected")

// Debug repeats the run under Delve. The parameter `delve` is the path of the dlv command, which listens on the given
// loopback port. The servers' output goes to the given writer. If the writer has a method ServersStarted(), Debug calls
// it when the debugger first lets the program run.
//
// The callback `ready` runs as soon as a debugger can connect, and the callback `ended` receives the outcome of the
// run. If the run fails, the servers then stop one last time, and Debug returns after the debugger resumes them.
func (s *Session) Debug(
	ctx context.Context, delve string, port int, output io.Writer, ready func(), ended func(*grader.Outcome),
) error {
	listen := fmt.Sprintf("--listen=127.0.0.1:%d", port)
	p, err := startProcess(output, delve, "exec", "--headless", "--api-version=2", listen, s.program.Path)
	if err != nil {
		return err
	}
	defer p.close()

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	p.onDebuggerExit = func() { cancel(cmp.Or(p.launchError(), ErrDisconnected)) }
	if w, ok := output.(interface{ ServersStarted() }); ok {
		p.onConnect = w.ServersStarted
	}
	if err := p.waitForDelve(ctx); err != nil {
		return err
	}
	ready()

	out, err := s.repeat(ctx, p)
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	if err != nil {
		return err
	}

	ended(out)
	if f := out.Failure; f != nil {
		p.stopAtEnd(ctx, f.Message.En)
	}
	return nil
}
