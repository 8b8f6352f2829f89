package raft_test

import "github.com/raftlab/raftlab/internal/sim"

// A machine runs one server of TestRandomFaults. It adds the faults that package sim lacks: a clock with the wrong
// speed, pauses, limited bandwidth, and a caller that passes several inputs before it calls Effects.
type machine struct {
	sim.Server
	clockSpeed  sim.Time // in thousandths of the true speed
	pausedUntil sim.Time
	perByte     sim.Time // the time that it takes to receive one byte
	batchFor    sim.Time // how long a message waits for further inputs

	inbox    []arrival // ordered by time
	deadline sim.Time  // the server's deadline, in true time
}

// An arrival is a message, and the time at which its last byte is received.
type arrival struct {
	at    sim.Time
	event sim.Event
}

func (m *machine) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		m.inbox, m.pausedUntil = nil, 0
		ev.Boot.Servers = 0 // otherwise package reference fills in an empty Config.Members
		fx = m.pass(now, ev, fx)
	case sim.RequestOp:
		if now >= m.pausedUntil { // a paused server misses the request
			fx = m.pass(now, ev, m.passInbox(now, fx))
		}
	case sim.Receive:
		start := now
		if n := len(m.inbox); n > 0 {
			start = max(now, m.inbox[n-1].at)
		}
		m.inbox = append(m.inbox, arrival{start + m.perByte*sim.Time(len(ev.Msg.Body)), *ev})
	}

	if now >= m.wakeUp() {
		fx = m.pass(now, &sim.Event{Kind: sim.Tick}, m.passInbox(now, fx))
	}
	return fx, m.wakeUp()
}

// wakeUp returns the time at which the server next has work to do.
func (m *machine) wakeUp() sim.Time {
	t := m.deadline
	if len(m.inbox) > 0 {
		t = min(t, m.inbox[0].at+m.batchFor)
	}
	return max(t, m.pausedUntil)
}

// passInbox passes the received messages to the server as one batch. The next event ends that batch.
func (m *machine) passInbox(now sim.Time, fx []sim.Effect) []sim.Effect {
	for ; len(m.inbox) > 0 && m.inbox[0].at <= now; m.inbox = m.inbox[1:] {
		ev := &m.inbox[0].event
		ev.More = true
		fx = m.pass(now, ev, fx)
	}
	return fx
}

// pass gives the server one event, and translates between its clock and the true time.
func (m *machine) pass(now sim.Time, ev *sim.Event, fx []sim.Effect) []sim.Effect {
	fx, m.deadline = m.Server.Step(now*m.clockSpeed/1000, ev, fx)
	if m.deadline != sim.Never {
		m.deadline = m.deadline*1000/m.clockSpeed + 1
	}
	return fx
}
