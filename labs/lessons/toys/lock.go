package toys

import (
	"strings"

	"github.com/raftlab/raftlab/grader/sim"
)

const (
	methodTestAndSet = "TestAndSet"
	methodFree       = "Free"
)

// lockServer keeps one variable on its disk: who holds the lock, or nobody.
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

func (s *lockServer) noteHolder(fx []sim.Effect) []sim.Effect {
	return append(fx, sim.Effect{Kind: sim.Note, Text: "holder", Data: []byte(s.holder)})
}

// lockClient asks one lock server after the other.
type lockClient struct {
	freeing  bool
	result   string // what unlock, or freeing after a refusal, returns
	server   int    // the server now asked
	acquired []bool // which servers said yes in this operation
}

func (l *lockClient) begin(c *clientNode, op, _ string, _ int) {
	l.freeing = op == "unlock"
	l.result = resultReleased
	l.acquired = make([]bool, c.servers)
	if l.freeing {
		for i := range l.acquired {
			l.acquired[i] = true // free them all
		}
	}
	l.server = -1
	l.callNextServer(c)
}

// callNextServer asks the next server, or ends.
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
		l.server = 0 // everybody was passed over: begin again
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
		l.freeing = true
		l.result = resultRefused
		l.server = -1
	}
	l.callNextServer(c)
}

// onAlarm passes over the server that is silent.
func (l *lockClient) onAlarm(c *clientNode) {
	c.cancelCall()
	l.callNextServer(c)
}
