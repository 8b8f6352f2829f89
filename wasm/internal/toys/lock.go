package toys

// This file implements KindLock, a lock service without consensus. The servers never talk to each other, so a client
// must acquire the lock on each of them. If a server doesn't respond, the client either waits forever or, with
// Settings.GoOnAlone, skips it. Skipping lets two clients hold the lock during a partition (split brain).

import (
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

const (
	methodTestAndSet = "TestAndSet"
	methodFree       = "Free"
)

// A lockServer stores one variable on its disk: the name of the client that holds the lock, or "" if the lock is free.
type lockServer struct{ holder string }

func (s *lockServer) Close() {}

func (s *lockServer) Step(_ sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		s.holder = string(ev.Boot.Disk.State)
		fx = s.noteHolder(fx)
	case sim.Receive:
		serial, who, _ := strings.Cut(string(ev.Msg.Body), " ")
		answer := "yes"
		switch {
		case ev.Msg.Method == methodTestAndSet && s.holder != "" && s.holder != who:
			answer = "no"
		case ev.Msg.Method == methodTestAndSet && s.holder == "":
			fx = s.setHolder(fx, who)
		case ev.Msg.Method == methodFree && s.holder == who:
			fx = s.setHolder(fx, "")
		}
		fx = append(fx, message(ev.From, methodReply, serial+" "+answer))
	}
	return fx, sim.Never
}

func (s *lockServer) setHolder(fx []sim.Effect, holder string) []sim.Effect {
	s.holder = holder
	fx = append(fx, sim.Effect{Kind: sim.Save, Data: []byte(holder)})
	return s.noteHolder(fx)
}

// noteHolder appends a note with the lock's holder, which the website displays.
func (s *lockServer) noteHolder(fx []sim.Effect) []sim.Effect {
	return append(fx, sim.Effect{Kind: sim.Note, Text: "holder", Data: []byte(s.holder)})
}

// lockClient is the clientProtocol that acquires or frees the lock on one server after the other.
type lockClient struct {
	freeing  bool   // whether the client is freeing the lock, for the operation "unlock" or because a server refused
	result   string // the operation's result once the freeing is complete
	server   int    // the server that the client is contacting
	acquired []bool // by server: whether it granted the lock during this operation
}

func (l *lockClient) begin(c *clientNode, op, _ string, _ int) {
	l.freeing = op == "unlock"
	l.result = resultReleased
	l.acquired = make([]bool, c.servers)
	if l.freeing {
		for i := range l.acquired {
			l.acquired[i] = true // "unlock" frees the lock on every server
		}
	}

	l.server = -1
	l.callNextServer(c)
}

// callNextServer sends a request to the next server, or finishes the operation after the last server.
func (l *lockClient) callNextServer(c *clientNode) {
	l.server++
	for l.freeing && l.server < c.servers && !l.acquired[l.server] {
		l.server++
	}

	method := methodTestAndSet
	switch {
	case l.server < c.servers && l.freeing:
		method = methodFree
	case l.server < c.servers:
	case l.freeing:
		c.finish(l.result)
		return
	default:
		for _, yes := range l.acquired {
			if yes {
				c.finish(resultGranted)
				return
			}
		}
		// No server responded, so start over.
		l.server = 0
	}

	c.call(l.server, method, clientName(c.node, c.servers), resendInterval)
	c.alarmAt = sim.Never
	if c.settings.GoOnAlone {
		c.alarmAt = c.now + 300*sim.Millisecond
	}
}

func (l *lockClient) onReply(c *clientNode, words string) {
	c.alarmAt = sim.Never
	switch {
	case l.freeing:
	case words == "yes":
		l.acquired[l.server] = true
	default:
		// Another client holds the lock on this server. Give the lock back to the servers that already granted it.
		l.freeing = true
		l.result = resultRefused
		l.server = -1
	}
	l.callNextServer(c)
}

// onAlarm skips a server that didn't respond in time.
func (l *lockClient) onAlarm(c *clientNode) {
	c.cancelCall()
	l.callNextServer(c)
}
