package host

// This file lets analyses, such as the race detector, observe a running program. A probe is a call to the host that
// package instrument inserts into the program's code.

// A Memory reads the memory of a running program.
type Memory interface {
	// Read returns the n bytes at address, or nil if they are out of bounds. The slice is valid until the next call.
	Read(address, n uint32) []byte
}

// Read implements Memory.
func (m *memory) Read(address, n uint32) []byte { return m.at(uint64(address), uint64(n)) }

// A Probe is a callback that runs whenever the program reaches a probe. It gets the probe's number and the address of
// the running goroutine's descriptor. For the probes of instrument.Probes, sp is Go's stack pointer. For the probes of
// instrument.Accesses, sp is the value that instrument.SiteKind describes, such as the accessed address.
type Probe func(m Memory, number int, goroutine, sp uint32)

// Probed is a server that can report the probes that its program reaches. If the module contains probes, call SetProbe
// before the first step, or set Options.Probed.
type Probed interface {
	// SetProbe replaces the callback. With a nil callback, the program stops at its next probe.
	SetProbe(Probe)
	// StackPointer returns the program's current Go stack pointer. It may be called only from the callback.
	StackPointer() uint32
}

// MaxProbes is the number of probes per step that every engine is guaranteed to report. The browser's engine drops any
// further probes, because reporting all probes of an endless loop would take too long. Execution traces lose nothing
// by that, because they hold fewer probes than MaxProbes.
const MaxProbes = 1 << 21

// StackPointer implements Probed.
func (s *server) StackPointer() uint32 { return s.instance.stackPointer() }

// SetProbe implements Probed.
func (s *server) SetProbe(p Probe) { s.process.probe = p }
