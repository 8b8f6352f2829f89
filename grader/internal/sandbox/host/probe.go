package host

// A Memory reads the memory of a running program.
type Memory interface {
	// Read returns n bytes, or nil if they are not all within the memory. They are valid until the next call.
	Read(address, n uint32) []byte
}

// Read implements Memory.
func (m *memory) Read(address, n uint32) []byte { return m.at(uint64(address), uint64(n)) }

// A Probe is called whenever a program passes one of the probes from instrument.Probes.
type Probe func(m Memory, number int, goroutine, sp uint32)

// A Probed server can report its probes. If its module has any, it needs a Probe before its first step.
type Probed interface {
	// SetProbe replaces the Probe. After nil, the program ends at its next probe.
	SetProbe(Probe)
	// StackPointer returns Go's SP. Only a Probe may call it.
	StackPointer() uint32
}

// MaxProbes is how many probes of a step every engine reports. The browser's drops the others, because an endless loop
// passes far more. A tape holds fewer.
const MaxProbes = 1 << 21

// StackPointer implements Probed.
func (s *server) StackPointer() uint32 { return s.instance.stackPointer() }

// SetProbe implements Probed.
func (s *server) SetProbe(p Probe) { s.process.probe = p }
