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

type suspect struct {
	server int
	entry  *entry
	saves  int // of the server
}

const maxSuspects = 16

func (o *Observer) suspect(n int, e *entry) {
	if len(o.suspects) == maxSuspects {
		o.suspects = slices.Delete(o.suspects, 0, 1)
	}
	o.suspects = append(o.suspects, suspect{n, e, o.servers[n].disk.saves})
}

// TakeRisk returns a risk that has arisen since the last call and still exists, or nil.
func (o *Observer) TakeRisk() *Risk {
	suspects := o.suspects
	o.suspects = o.suspects[:0]
	for _, s := range slices.Backward(suspects) {
		if s.entry == nil && s.saves == o.servers[s.server].disk.saves {
			return &Risk{Server: s.server}
		}
		if without := o.without(s.entry); 2*len(without) > len(o.servers) {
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
		o.OnTarget(o.target(step, o.applied[index]))
	}
}

func (o *Observer) target(step WrongStep, e *entry) Target {
	t := Target{WrongStep: step, Peer: o.peer}
	if s := &o.servers[step.Server]; t.Peer < 0 || t.Peer == step.Server {
		t.Peer = step.Server
		if v, voted := s.votes[s.term]; voted {
			t.Peer = v.candidate
		}
	}
	if e != nil {
		t.Index, t.Without = e.index, o.without(e)
	}
	return t
}
