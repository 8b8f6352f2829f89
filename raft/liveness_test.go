package raft_test

// This file holds the last part of each run of TestRandomFaults, which checks that the cluster makes progress.

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// recoverAll repairs all faults, and checks that the cluster works again. It then checks that the cluster stays
// available under a few specific faults, such as the crash of a minority.
func (d *faultRun) recoverAll() string {
	for n, m := range d.machines {
		d.SetCrashPoint(n, nil)
		m.batchFor, m.perByte = 0, 0
	}
	d.Heal(-1, -1)
	d.SetLink(-1, -1, sim.Reliable)
	d.RunUntil(d.Now() + 2*sim.Second) // pauses end, and late messages arrive
	if wrong := d.majoritySuffices(); wrong != "" {
		return wrong + d.statuses()
	}

	d.BootAll()
	d.RunUntil(d.Now() + sim.Second)
	for n := range d.n {
		d.Request(n, "resume", 0, nil, nil)
	}
	d.RunUntil(d.Now() + 5*sim.Second)

	checks := []func() string{
		d.works, d.followerReturns, d.slowFollower, d.deposedLeader, d.leaderCannotReceive, d.minorityDown,
	}
	for _, phase := range checks {
		if wrong := phase(); wrong != "" {
			return wrong + d.statuses()
		}
		if d.v.violation != "" {
			return d.v.violation
		}
	}
	return ""
}

// majoritySuffices checks that the cluster recovers while crashed servers stay down. It restarts servers only until
// there is a majority.
func (d *faultRun) majoritySuffices() string {
	for !d.majorityIsUp() {
		d.Boot(d.node())
		d.RunUntil(d.Now() + 20*sim.Millisecond)
	}
	return d.elects("before all servers restarted", d.Up)
}

// majorityIsUp reports whether the committed membership has a running majority, and so has each one that may follow it.
func (d *faultRun) majorityIsUp() bool {
	possible := []raft.Membership{membersAfter(d.cfg.Members, d.v.committed)}
	for _, n := range d.v.nodes {
		for i, e := range n.log {
			if m, ok := decodeMembers(e); ok && int(n.base.index)+i >= len(d.v.committed) {
				possible = append(possible, m)
			}
		}
	}

	majority := func(ids []raft.ID) bool {
		up := slices.DeleteFunc(slices.Clone(ids), func(id raft.ID) bool { return !d.Up(int(id) - 1) })
		return len(up) > len(ids)/2
	}
	for _, m := range possible {
		if !majority(m.Voters) || (m.Joint() && !majority(m.Outgoing)) {
			return false
		}
	}
	return true
}

// The method works checks a cluster without faults. The leader must not change, all members must apply the leader's
// commands, and an idle cluster must send only heartbeats.
func (d *faultRun) works() string {
	l := d.latestLeader()
	if l < 0 {
		return "no leader 6 s after the last fault"
	}

	term := d.Status(l).Term
	var last uint64
	for range 3 {
		last = d.start(l)
		if last == 0 {
			return fmt.Sprintf("leader %d rejected a command", l)
		}
		d.RunUntil(d.Now() + sim.Second)
	}

	// Count the messages of one idle second. The limit allows a request and a reply for each follower and heartbeat,
	// with a margin of ten heartbeats.
	sent := uint64(0)
	for n := range d.n {
		sent -= d.Cluster.Stats(n).Sent
	}
	d.RunUntil(d.Now() + sim.Second)
	for n := range d.n {
		sent += d.Cluster.Stats(n).Sent
	}
	if most := 2 * uint64(d.n-1) * uint64(time.Second/d.cfg.HeartbeatInterval+10); sent > most {
		return fmt.Sprintf("an idle cluster sent %d messages in a second, want at most %d", sent, most)
	}

	voters, learners := d.membership()
	for _, n := range append(voters, learners...) {
		if d.v.nodes[n].applied < last {
			return fmt.Sprintf("member %d has not applied command %d after a second", n, last)
		}
	}
	return d.stillLeads(l, term)
}

// followerReturns checks that a follower cannot depose a working leader. The follower first returns from a partition,
// and then stops receiving the leader's messages.
func (d *faultRun) followerReturns() string {
	voters, _ := d.membership()
	if len(voters) < 3 || d.cfg.Off.PreVote || d.cfg.Off.Stickiness {
		return ""
	}
	l := d.latestLeader()
	term, f := d.Status(l).Term, voters[0]
	if f == l {
		f = voters[1]
	}

	d.Cut(f, -1)
	d.Cut(-1, f)
	d.RunUntil(d.Now() + 1500*sim.Millisecond)
	d.Heal(-1, -1)
	d.RunUntil(d.Now() + sim.Second)
	if wrong := d.stillLeads(l, term); wrong != "" {
		return "after a follower returned from a partition: " + wrong
	}

	d.Cut(l, f)
	d.RunUntil(d.Now() + 1500*sim.Millisecond)
	if wrong := d.stillLeads(l, term); wrong != "" {
		return "while a follower could not hear the leader: " + wrong
	}
	d.Heal(-1, -1)
	d.RunUntil(d.Now() + sim.Second)
	return d.stillLeads(l, term)
}

// deposedLeader checks that an old leader, which does not know that it was replaced, cannot prevent further elections.
func (d *faultRun) deposedLeader() string {
	voters, _ := d.membership()
	if len(voters) < 5 || !d.cfg.Off.CheckQuorum { // with CheckQuorum, the old leader steps down by itself
		return ""
	}

	old := d.latestLeader()
	d.Cut(-1, old)
	d.Cut(old, -1)
	wrong := d.elects("while the leader was partitioned", func(n int) bool { return n != old })
	if wrong != "" {
		return wrong
	}

	// The old leader can send again, but still receives nothing. Crash its successor to force another election.
	d.Heal(old, -1)
	next := d.latestLeader()
	d.Crash(next)
	wrong = d.elects("while a deposed leader kept sending", func(n int) bool { return n != old })
	d.Heal(-1, -1)
	d.BootAll()
	d.RunUntil(d.Now() + sim.Second)
	return wrong
}

// leaderCannotReceive checks that the cluster replaces a leader that can send but
// not receive.
func (d *faultRun) leaderCannotReceive() string {
	voters, _ := d.membership()
	if len(voters) < 3 || d.cfg.Off.CheckQuorum {
		return ""
	}
	l := d.latestLeader()
	d.Cut(-1, l)
	return d.elects("while the leader could not receive", func(n int) bool { return n != l })
}

// minorityDown checks that a majority makes progress without the other servers, even if one server's service stops
// reading committed commands.
func (d *faultRun) minorityDown() string {
	d.Heal(-1, -1)
	d.RunUntil(d.Now() + sim.Second)
	voters, _ := d.membership()
	l := d.latestLeader()
	down := (len(voters) - 1) / 2
	for i, n := range voters { // crash the leader, and others from the end of the list
		if down > 0 && (n == l || len(voters)-i <= down) {
			d.Crash(n)
			down--
		}
	}

	for _, n := range voters {
		if d.Up(n) {
			d.Request(n, "pause", 0, nil, nil)
			break
		}
	}
	return d.elects("with a minority down", d.Up)
}

// elects checks that a leader commits at least four more entries within about 6 s. Only leaders for which may(server)
// is true get commands. The parameter `when` describes the situation for the failure message.
func (d *faultRun) elects(when string, may func(int) bool) string {
	committed := len(d.v.committed)
	for range 60 {
		d.RunUntil(d.Now() + 100*sim.Millisecond)
		if l := d.latestLeader(); l >= 0 && may(l) {
			d.start(l)
			d.RunUntil(d.Now() + 300*sim.Millisecond)
			if len(d.v.committed) >= committed+4 {
				return ""
			}
		}
	}
	return "no command could be committed within 6 s " + when
}

// stillLeads checks that server l is still the leader in the given term.
func (d *faultRun) stillLeads(l int, term uint64) string {
	if st := d.Status(l); st.Role != sim.Leader || st.Term != term {
		return fmt.Sprintf("server %d lost its leadership of term %d for no reason", l, term)
	}
	return ""
}
