package guest

import "github.com/raftlab/raftlab/labs/kit/wire"

// shutDown calls the student's Kill, as MIT's tester does at the end of a test. If `respond` is set, it answers the
// request with this id when Kill has returned.
func (s *server) shutDown(id uint64, respond bool) {
	running := s.node != nil && !s.killed
	s.killed = true
	go func() {
		if running {
			s.killServices()
		}
		if respond {
			s.emit(&wire.Frame{Kind: wire.FxRespond, A: id})
		}
	}()
}

// startAfterKill calls Start on a killed server. It answers the request with this id unless Start blocks or panics.
func (s *server) startAfterKill(id uint64) {
	defer func() { _ = recover() }()
	<-s.ready
	s.node.Raft.Start(0)
	s.emit(&wire.Frame{Kind: wire.FxRespond, A: id})
}

// killServices calls Kill on the values in Node.Remote: first on the student's service, and then on its Raft.
func (s *server) killServices() {
	for _, x := range s.node.Remote {
		service, ok := x.(interface{ Kill() })
		if !ok || absent(x) {
			continue
		}
		service.Kill()

		// Before 2025, MIT's tester kills only the service, and the service kills its Raft.
		if !s.callsKill {
			return
		}
	}
}
