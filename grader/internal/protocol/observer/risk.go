package observer

import "slices"

// A Risk is a wrong or careless step that a fault could turn into a violation right now.
type Risk struct {
	Server int // has taken the step
	// Index is the entry at risk, and Without a majority that lacks it. If there is none, a restart of
	// Server does the harm.
	Index   int64
	Without []int
}

type pendingRisk struct {
	server int
	entry  *entry
	saves  int // of the server
}

const maxPendingRisks = 16

func (o *Observer) addPendingRisk(n int, e *entry) {
	if len(o.pendingRisks) == maxPendingRisks {
		o.pendingRisks = slices.Delete(o.pendingRisks, 0, 1)
	}
	o.pendingRisks = append(o.pendingRisks, pendingRisk{n, e, o.servers[n].disk.saves})
}

// TakeRisk returns a risk that has arisen since the last call and still exists, or nil.
func (o *Observer) TakeRisk() *Risk {
	pending := o.pendingRisks
	o.pendingRisks = o.pendingRisks[:0]
	for _, s := range slices.Backward(pending) {
		if s.entry == nil && s.saves == o.servers[s.server].disk.saves {
			return &Risk{Server: s.server}
		}
		if without := o.serversWithout(s.entry); 2*len(without) > len(o.servers) {
			return &Risk{s.server, s.entry.index, without}
		}
	}
	return nil
}

// A Target is a wrong step with its circumstances.
type Target struct {
	WrongStep
	// Peer gets the server's reply. In a step without one, it has the server's vote, or else it is the server itself.
	Peer int
	// Index is the entry at risk, or 0. Without lists the servers whose disks lack it.
	Index   int64
	Without []int
}

// Aim passes a wrong step that the caller has found to OnTarget. index is the applied entry at risk, or 0.
func (o *Observer) Aim(step WrongStep, index int64) {
	if o.OnTarget != nil && !o.stopped {
		o.OnTarget(o.newTarget(step, o.applied[index]))
	}
}

func (o *Observer) newTarget(step WrongStep, e *entry) Target {
	t := Target{WrongStep: step, Peer: o.peer}
	if s := &o.servers[step.Server]; t.Peer < 0 || t.Peer == step.Server {
		t.Peer = step.Server
		if v, voted := s.votes[s.term]; voted {
			t.Peer = v.candidate
		}
	}
	if e != nil {
		t.Index, t.Without = e.index, o.serversWithout(e)
	}
	return t
}
