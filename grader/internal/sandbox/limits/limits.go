// Package limits has the limits that hold for each server in every test. The checks, the sandbox and
// the handouts take them from here.
package limits

const (
	// CallsPerSecond limits the RPCs that a server sends.
	CallsPerSecond = 3000
	// TicksPerSecond limits how often its timers fire.
	TicksPerSecond = 20000
	// Memory is in bytes.
	Memory = 32 << 20
)
