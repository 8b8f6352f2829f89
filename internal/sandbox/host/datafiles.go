package host

// This file serves the programs that read their own files, and reports what the sandbox refuses. The reports are no
// effects, so they never change a run or its hash. Package datafile explains the design.

import (
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
	"github.com/raftlab/raftlab/internal/sim"
)

// dataFuncs are imported by the wrappers that package submission adds to such programs.
var dataFuncs = map[string]hostFunc{
	// install(pathPtr, pathLen, dataPtr, dataLen) creates a data file, without a notice and with a fixed date.
	"install": func(p *process, m memory, a []uint64) uint64 {
		name, errno := p.readPath(m, fdRoot, a[0], a[1])
		data := m.at(a[2], a[3])
		if errno != 0 || data == nil {
			return 0
		}
		n, errno := p.create(name, false)
		if errno == 0 && !n.dir && p.resize(n, int64(len(data))) {
			copy(n.data, data)
			n.mtime = epoch
		}
		return 0
	},
	// report(textPtr, textLen) reports a request, in the format that datafile.ParseRequest reads.
	"report": func(p *process, m memory, a []uint64) uint64 {
		p.burn(uint32(a[1]))
		p.reportEncoded(m.at(a[0], a[1]))
		return 0
	},
}

// WithMonitor returns a factory whose servers pass their requests to m.
func WithMonitor(factory sim.Factory, m *datafile.Monitor) sim.Factory {
	boots := 0
	return func(node, incarnation int, seed uint64) sim.Server {
		s := factory(node, incarnation, seed)
		if s, ok := s.(*server); ok {
			boots++
			boot := boots
			s.process.onRequest = func(r datafile.Request) {
				r.Boot = boot
				m.Add(r)
			}
		}
		return s
	}
}

func (p *process) report(r datafile.Request) {
	if p.onRequest != nil {
		p.onRequest(r)
	}
}

func (p *process) reportEncoded(b []byte) {
	if r, ok := datafile.ParseRequest(b); ok {
		p.report(r)
	}
}

func (p *process) reportRefusal(name string) {
	p.report(datafile.Request{Kind: datafile.Refuse, Name: name})
}
