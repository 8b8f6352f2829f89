package observer

import "slices"

// This file tells tests where to inject a fault. A wrong step is an action that Raft forbids, such as granting a vote
// without saving it. It often stays harmless, but a fault at the right moment turns it into a violation.

// A Risk is a wrong or suspicious step that a fault could turn into a violation right now.
type Risk struct {
	Server int // the server that took the step
	// Index is the log index of the entry that could be lost. If it is 0, the fault to inject is a restart of Server.
	Index int64
	// Without lists the servers whose disks lack the entry. They are a majority, unless Index is 0.
	Without []int
}

// A pendingRisk is a recent wrong or suspicious step. TakeRisk checks whether its damage has been repaired since.
type pendingRisk struct {
	server int
	entry  *entry // the affected entry, or nil
	saves  int    // the server's number of saves at the time of the step
}

const maxPendingRisks = 16

func (o *Observer) addPendingRisk(n int, e *entry) {
	if len(o.pendingRisks) == maxPendingRisks {
		o.pendingRisks = slices.Delete(o.pendingRisks, 0, 1)
	}
	o.pendingRisks = append(o.pendingRisks, pendingRisk{server: n, entry: e, saves: o.servers[n].disk.saves})
}

// TakeRisk returns the newest risk that arose since the last call and still exists, or nil. A risk to an entry exists
// while a majority lacks the entry. Any other risk exists until the server saves again.
func (o *Observer) TakeRisk() *Risk {
	pending := o.pendingRisks
	o.pendingRisks = o.pendingRisks[:0]

	for _, risk := range slices.Backward(pending) {
		if risk.entry == nil && risk.saves == o.servers[risk.server].disk.saves {
			return &Risk{Server: risk.server}
		}
		if without := o.serversWithout(risk.entry); 2*len(without) > len(o.servers) {
			return &Risk{Server: risk.server, Index: risk.entry.index, Without: without}
		}
	}
	return nil
}

// A Target is a wrong step with the details that are needed to inject a targeted fault.
type Target struct {
	WrongStep
	// Peer is the receiver of the reply, if the wrong step is a reply. Otherwise, it is the candidate that the server
	// voted for in its current term, or the server itself if it did not vote.
	Peer int
	// Index is the log index of the entry that could be lost, or 0.
	Index int64
	// Without lists the servers whose disks lack the entry.
	Without []int
}

// ReportTarget calls OnTarget for a wrong step that was detected outside of this package. index is the log index of
// the applied entry that could be lost, or 0.
func (o *Observer) ReportTarget(step WrongStep, index int64) {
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
		t.Index = e.index
		t.Without = o.serversWithout(e)
	}
	return t
}
