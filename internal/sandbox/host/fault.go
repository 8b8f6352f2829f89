package host

// This file determines why a student's program stopped, for example a panic or an endless loop, and trims stack traces
// to the student's own code.

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// diagnose determines why a program stopped. It returns a kind, such as sim.FaultSpin for an endless loop, a message
// with a stack trace, and the exit code, if any. err comes from the WebAssembly engine. `fuel` is what remains of the
// program's budget for computation.
func (p *process) diagnose(err error, fuel, exitCode int64) (kind, text string, code int64) {
	switch p.stopped.reason {
	case wire.StopSpin:
		return sim.FaultSpin, TrimStack(string(p.stopped.text)), 0
	case wire.StopExit:
		return sim.FaultExit, fmt.Sprintf("exit status %d\n\n%s", exitCode, TrimStack(string(p.stopped.text))), exitCode
	case wire.StopProtocol:
		return sim.FaultProtocol, TrimStack(string(p.stopped.text)), 0
	case wire.StopDeadlock:
		return sim.FaultDeadlock, TrimStack(string(p.stopped.text)), 0
	case stopOutput:
		return sim.FaultOutput, wire.Cause("output", strconv.Itoa(PrintMax>>20)), 0
	case stopKit:
		return sim.FaultProtocol, wire.Cause("kit-changed", string(p.stopped.text)), 0
	}

	if len(p.runtimeError) > 0 {
		return p.classifyRuntimeError()
	}

	// The program exited silently. A call of os.Exit would have been reported above, and a crash would have printed a
	// message. So the program's memory must be corrupted.
	if p.stopped.reason == stopProcExit {
		return sim.FaultProtocol, wire.Cause("memory-changed"), 0
	}

	// The budget for computation ran out where no stack trace could be taken, such as inside Go's runtime.
	if fuel < -instrument.Overdraft || err == nil {
		return sim.FaultSpin, wire.Cause("runtime-loop"), 0
	}
	if strings.Contains(err.Error(), "stack overflow") {
		return sim.FaultStack, "stack overflow", 0 // the rest of the message depends on the engine
	}

	// wazero and browsers use these two wordings for a WebAssembly trap. Go code traps only after it corrupts its
	// memory, for example with package unsafe or through a copy of a time.Timer.
	if strings.Contains(err.Error(), "wasm error: ") || strings.Contains(err.Error(), "RuntimeError: ") {
		return sim.FaultProtocol, wire.Cause("memory-changed"), 0
	}
	return sim.FaultEngine, err.Error(), 0
}

// classifyRuntimeError interprets the message that Go's runtime printed when the program died.
func (p *process) classifyRuntimeError() (kind, text string, code int64) {
	first, _, _ := bytes.Cut(p.runtimeError, []byte("\n"))
	kind = sim.FaultPanic
	if what, ok := strings.CutPrefix(string(first), "fatal error: "); ok {
		switch {
		case strings.Contains(what, "out of memory"), strings.Contains(what, "cannot allocate"):
			kind = sim.FaultMemory
		case strings.HasPrefix(what, "stack overflow"):
			kind = sim.FaultStack
		case strings.HasPrefix(what, "all goroutines are asleep"):
			kind = sim.FaultDeadlock
		}
	}

	text = TrimStack(string(p.runtimeError))
	if kind != sim.FaultDeadlock {
		// Keep only the first goroutine's stack, because that goroutine caused the crash.
		if i := strings.Index(text, "\n\ngoroutine "); i >= 0 {
			if j := strings.Index(text[i+2:], "\n\n"); j >= 0 {
				text = text[:i+2+j]
			}
		}
	}
	return kind, text, 0
}

// hiddenFunctions lists name prefixes of the runtime and library functions that TrimStack removes, because their
// frames don't help students.
var hiddenFunctions = []string{
	"runtime.", "runtime/", "internal/", "sync.", "reflect.", "syscall.", "os.", "log.", "panic(", "_rt0_",
	"raftlab_step(",
}

// hiddenFiles lists path fragments that identify the lab framework's source files. TrimStack removes their frames.
var hiddenFiles = []string{
	"/raftlabkit/", "/labs/kit/guest/", "/labs/kit/sched/", "/labs/kit/sync/", "/raftlab_generated.go",
}

func isHidden(function, file string) bool {
	for _, h := range hiddenFunctions {
		if strings.HasPrefix(function, h) {
			return true
		}
	}
	for _, k := range hiddenFiles {
		if strings.Contains(file, k) {
			return true
		}
	}
	return false
}

// TrimStack removes the frames of Go's runtime and of the lab framework from the stack traces in text. It drops
// goroutines that have no frames left. If no frame would be left at all, it returns the whole text.
func TrimStack(text string) string {
	// block collects the kept lines of the current goroutine, and frames counts its kept frames.
	var out, block []string
	frames, total := 0, 0
	inTrace := false
	flush := func() {
		if frames > 0 {
			out = append(out, block...)
			out = append(out, "")
		}
		total += frames
		block, frames = nil, 0
	}

	lines := strings.Split(text, "\n")
	for i := range lines {
		l := lines[i]
		switch {
		case strings.HasPrefix(l, "goroutine ") && strings.HasSuffix(l, ":"), l == "runtime stack:":
			flush()
			inTrace = true
			// Remove the addresses that fatal errors add, as in "goroutine 1 gp=0x1 m=nil [IO wait]:".
			if head, rest, ok := strings.Cut(l, " gp="); ok {
				l = head + rest[max(0, strings.Index(rest, " [")):]
			}
			block = append(block, l)
		case !inTrace:
			out = append(out, l)
		case l == "" || strings.HasPrefix(l, "\t"):
		case i+1 < len(lines) && strings.HasPrefix(lines[i+1], "\t"):
			// A frame consists of a line with the function, and an indented line with the file.
			f := strings.TrimPrefix(l, "created by ")
			file := lines[i+1]
			if isHidden(f, file) {
				continue
			}
			if f == l {
				frames++
			}
			if j := strings.LastIndex(file, " +0x"); j > 0 {
				file = file[:j]
			}
			block = append(block, l, file)
		case strings.HasPrefix(l, "..."):
			block = append(block, l)
		}
	}
	flush()

	if total == 0 {
		return strings.TrimSpace(text)
	}
	return strings.TrimSpace(strings.Join(out, "\n"))
}

// Dump formats the answer to a "dump" request: the locks that are held, and the stacks of
// the goroutines that run the student's code.
func Dump(data []byte) string {
	locks, stacks, _ := strings.Cut(string(markLoops(data)), "\n\n")
	if locks == "" {
		return TrimStack(stacks)
	}
	// The lab framework writes "held since 30 us", although the number is a duration. The wording is corrected only
	// here, because the framework's output is part of saved runs and must not change.
	return strings.ReplaceAll(locks, " held since ", " held for ") + "\n\n" + TrimStack(stacks)
}
