// Package limits defines the resource limits that apply to each server in every test. Package check, the sandbox and
// the tables in the lab handouts all use these constants.
package limits

const (
	// CallsPerSecond limits the RPCs that a server sends.
	CallsPerSecond = 3000
	// TicksPerSecond limits how often a server's timers fire.
	TicksPerSecond = 20000
	// Memory limits a server's memory, in bytes.
	Memory = 32 << 20
)

// OutputNotice ends a node's output in a trace that has no room for more. It counts toward the trace's hash, so a
// change would keep saved failures from replaying identically.
const OutputNotice = "\n[raftlab: more output than 256 KiB; the rest is not shown]\n"
