package guest

// shutDown calls the student's Kill, as MIT's tester does at the end of a test. The grader requests this only in runs
// with race detection, to find races in Kill. No response is sent.
func (s *server) shutDown() {
	if s.node != nil && !s.killed {
		s.killed = true
		go s.killServices()
	}
}

// killServices calls Kill on the values in Node.Remote: first on the student's service, and then on its Raft.
func (s *server) killServices() {
	s.made()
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
