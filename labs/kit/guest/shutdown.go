package guest

// shutDown calls Kill as the course's tester does at the end of a test. Only the race detector asks for it, after
// the run, and it needs no answer.
func (s *server) shutDown() {
	if s.node != nil && !s.killed {
		s.killed = true
		go s.killServices()
	}
}

// killServices calls Kill on the node's services. A service precedes its Raft in the list.
func (s *server) killServices() {
	s.made()
	for _, x := range s.node.Remote {
		service, ok := x.(interface{ Kill() })
		if !ok || absent(x) {
			continue
		}
		service.Kill()

		// Before 2025, the tester kills only the service, and the service kills its Raft.
		if !s.callsKill {
			return
		}
	}
}
