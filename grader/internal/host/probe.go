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
type Probed interface{ SetProbe(Probe) }

// SetProbe implements Probed.
func (s *server) SetProbe(p Probe) { s.process.probe = p }
