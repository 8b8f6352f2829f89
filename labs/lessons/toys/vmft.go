package toys

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

// What a twin does at present.
const (
	rolePrimary = "primary"
	roleBackup  = "backup"
	roleAsking  = "asking" // silent: it waits for the decider
	roleAlone   = "alone"
	roleHalted  = "halted"
)

// vmftServer is S1 or S2 of VM fault tolerance: the primary forwards each request to
// the backup before it answers; either, when it does not hear the other, asks
// the decider who may go on alone.
type vmftServer struct {
	settings    *Settings
	node        int
	role        string
	peer        int
	lastHeard   sim.Time // the other twin
	heartbeatAt sim.Time
	askAt       sim.Time
	// forwarded are requests that the backup has not acknowledged: its number
	// is the key, the client and its question the value.
	forwarded     map[string]forwardedRequest
	lastForwarded int
	requestNumber int
}

type forwardedRequest struct {
	client int
	serial string
	sentAt sim.Time
}

const (
	vmftHeartbeatInterval = 100 * sim.Millisecond
	vmftPeerTimeout       = 500 * sim.Millisecond
	vmftAskInterval       = 300 * sim.Millisecond
)

func (s *vmftServer) Close() {}

func (s *vmftServer) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		if s.node > 2 {
			return fx, sim.Never // only S1 and S2 are twins
		}
		s.peer = 3 - s.node
		s.lastHeard = now
		s.heartbeatAt = now
		s.forwarded = map[string]forwardedRequest{}
		s.role = rolePrimary
		if s.node == 2 {
			s.role = roleBackup
		}
		fx = s.noteRole(fx)
	case sim.Receive:
		fx = s.receive(now, ev, fx)
	}
	return s.runTimers(now, fx)
}

func (s *vmftServer) noteRole(fx []sim.Effect) []sim.Effect {
	return append(fx, sim.Effect{Kind: sim.Note, Text: s.role})
}

func (s *vmftServer) become(role string, fx []sim.Effect) []sim.Effect {
	s.role = role
	clear(s.forwarded)
	return s.noteRole(fx)
}

func (s *vmftServer) receive(now sim.Time, ev *sim.Event, fx []sim.Effect) []sim.Effect {
	serial, words, _ := strings.Cut(string(ev.Msg.Body), " ")
	if ev.From == s.peer {
		s.lastHeard = now
	}
	switch ev.Msg.Method {
	case methodRequest:
		switch s.role {
		case roleAlone:
			fx = append(fx, message(ev.From, methodReply, serial+" ok"))
		case rolePrimary:
			s.lastForwarded++
			number := strconv.Itoa(s.lastForwarded)
			s.forwarded[number] = forwardedRequest{ev.From, serial, now}
			fx = append(fx, message(s.peer, methodLog, number))
		}
	case methodLog:
		if s.role == roleBackup {
			fx = append(fx, message(ev.From, methodLogged, serial))
		}
	case methodLogged:
		if f, ok := s.forwarded[serial]; ok && s.role == rolePrimary {
			delete(s.forwarded, serial)
			fx = append(fx, message(f.client, methodReply, f.serial+" ok"))
		}
	case methodReply:
		if s.role != roleAsking {
			break
		}
		if words == "yes" {
			fx = s.become(roleAlone, fx)
		} else {
			fx = s.become(roleHalted, fx)
		}
	}
	return fx
}

// runTimers does what is due, and returns when the next thing is.
func (s *vmftServer) runTimers(now sim.Time, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if s.role == rolePrimary || s.role == roleBackup {
		peerDeadline := s.lastHeard + vmftPeerTimeout
		for _, f := range s.forwarded {
			peerDeadline = min(peerDeadline, f.sentAt+vmftPeerTimeout)
		}
		if now >= peerDeadline {
			fx = s.become(roleAsking, fx)
			s.askAt = now
		} else {
			if now >= s.heartbeatAt {
				fx = append(fx, message(s.peer, methodHeartbeat, "0"))
				s.heartbeatAt = now + vmftHeartbeatInterval
			}
			return fx, min(s.heartbeatAt, peerDeadline)
		}
	}
	if s.role != roleAsking {
		return fx, sim.Never
	}
	if now >= s.askAt {
		s.requestNumber++
		fx = append(fx, message(0, methodTestAndSet, strconv.Itoa(s.requestNumber)+" "+s.settings.serverName(s.node)))
		s.askAt = now + vmftAskInterval
	}
	return fx, s.askAt
}
