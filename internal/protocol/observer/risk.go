package observer

import "slices"

// This file tells tests where to inject a fault. A wrong step is an action that Raft forbids, such as granting a vote
// without saving it. It often stays harmless, but a fault at the right moment turns it into a violation.

// A Risk means that a server just did something forbidden or suspicious, such as confirming an entry without saving
// it. A fault that is injected right now could turn that into a violation.
type Risk struct {
	Server int // the server that did it
	// Index is the log index of the entry that could be lost. If it is 0, the fault to inject is a restart of Server.
	Index int64
	// Without lists the servers whose disks lack the entry. They are a majority, unless Index is 0.
	Without []int
}

// A pendingRisk is a server's recent forbidden or suspicious action, such as a vote that it didn't save. TakeRisk
// checks whether the damage has been repaired since.
type pendingRisk struct {
	server int
	entry  *entry // the affected entry, or nil
	saves  int    // how often the server had saved its state before the action
}

const maxPendingRisks = 16

func (o *Observer) addPendingRisk(n int, e *entry) {
	if len(o.pendingRisks) == maxPendingRisks {
		o.pendingRisks = slices.Delete(o.pendingRisks, 0, 1)
	}
	o.pendingRisks = append(o.pendingRisks, pendingRisk{server: n, entry: e, saves: o.servers[n].disk.saves})
}

// TakeRisk returns the newest Risk that arose since the last call and still exists, or nil. The risk of losing a log
// entry exists while a majority lacks the entry on disk. Any other risk exists until the server saves again.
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

// A Target describes an action that Raft forbids, such as voting without saving the vote. It has the details that are
// needed to inject a fault that exposes the mistake.
type Target struct {
	WrongStep
	// If the forbidden action is a reply, Peer is its receiver. Otherwise, Peer is the candidate that the server voted
	// for in its current term, or the server itself if it did not vote.
	Peer int
	// Index is the log index of the entry that could be lost, or 0.
	Index int64
	// Without lists the servers whose disks lack the entry.
	Without []int
}

// ReportTarget lets other packages report an action that Raft forbids, and passes it on to o.OnTarget. index is the
// log index of the applied entry that could be lost, or 0.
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
