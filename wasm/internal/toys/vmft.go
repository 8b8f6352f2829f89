package toys

// This file models the primary/backup replication of VMware FT (VariantVMFT). Node 1 is the primary, and node 2 is the
// backup. Node 0, the decider, offers a test-and-set that picks the survivor when the two lose contact.

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// Roles of a vmftServer.
const (
	rolePrimary = "primary"
	roleBackup  = "backup"
	roleAsking  = "asking" // lost contact with its peer, and serves no clients until the decider replies
	roleAlone   = "alone"  // won the test-and-set, and serves clients without a backup
	roleHalted  = "halted" // lost the test-and-set, and stopped
)

// A vmftServer is the primary or the backup. The primary forwards each request to the backup, and replies after the
// backup acknowledges it. A server that stops hearing from its peer asks the decider for permission to continue alone.
type vmftServer struct {
	settings    *Settings
	node        int
	role        string
	peer        int
	lastHeard   sim.Time // when the last message from the peer arrived
	heartbeatAt sim.Time // when to send the next heartbeat
	askAt       sim.Time // when to send the next test-and-set request
	// forwarded contains the client requests that the backup has not acknowledged yet, by sequence number.
	forwarded     map[string]forwardedRequest
	lastForwarded int // the sequence number of the last forwarded request
	requestNumber int // the number of the last test-and-set request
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
			return fx, sim.Never // any servers beyond the primary and the backup stay idle
		}
		s.peer = 3 - s.node // nodes 1 and 2 are each other's peer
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

// noteRole appends a note with the server's role, which the website displays.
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
			s.forwarded[number] = forwardedRequest{client: ev.From, serial: serial, sentAt: now}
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
	case methodReply: // the decider's reply to the test-and-set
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

// runTimers handles the timers that are due, and returns the time of the next one.
func (s *vmftServer) runTimers(now sim.Time, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	if s.role == rolePrimary || s.role == roleBackup {
		// The peer is presumed dead if it is silent for too long, or takes too long to acknowledge a request.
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
