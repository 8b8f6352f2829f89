package guest

// shutDown calls Kill, as the course's tester does at the end of a test. The grader requests this only after a run
// with race detection, to find races in Kill, and expects no response.
func (s *server) shutDown() {
	if s.node != nil && !s.killed {
		s.killed = true
		go s.killServices()
	}
}

// killServices calls Kill on the values in Node.Remote, where a service comes before its Raft.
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
