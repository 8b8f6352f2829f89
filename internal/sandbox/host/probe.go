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

// A Probe is a callback that runs whenever the program reaches an instrumented point in its code. It gets the number
// of that point, and the address of the running goroutine's descriptor.
//
// The meaning of sp depends on how the program was instrumented. After instrument.Probes, it is Go's stack pointer.
// After instrument.Accesses, it depends on the instrument.SiteKind: for example, a load reads the address sp +
// Site.Offset.
type Probe func(m Memory, number int, goroutine, sp uint32)

// Probed is a server whose program can contain probes, which are inserted calls to the host. If it contains any, call
// SetProbe before the server handles its first event, or set Options.Probed.
type Probed interface {
	// SetProbe replaces the callback. With a nil callback, the program stops at its next probe.
	SetProbe(Probe)
	// StackPointer returns the program's current Go stack pointer. It may be called only from the callback.
	StackPointer() uint32
	// Printed returns the number of bytes that the program has printed so far. It may be called only from the callback.
	Printed() uint64
}

// MaxProbes is the number of calls of the Probe callback that are guaranteed while a server handles one event. In the
// browser, further calls are dropped, because an endless loop would otherwise take too long. That doesn't affect
// execution traces, whose own size limit is lower.
const MaxProbes = 1 << 21

// StackPointer implements Probed.
func (s *server) StackPointer() uint32 { return s.instance.stackPointer() }

// Printed implements Probed.
func (s *server) Printed() uint64 { return s.process.printedBytes + s.instance.unreadOutput() }

// SetProbe implements Probed.
func (s *server) SetProbe(p Probe) { s.process.probe = p }
