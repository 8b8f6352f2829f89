package raft_test

// This file tests the Raft core in the simulator (package sim). The simulator numbers servers from 0, so server n has
// the raft.ID n+1. Cut, Heal and SetLink take a sender and a receiver, and -1 stands for all servers. Request takes a
// server, an operation, a number, data, and a callback for the response. The response's Flag is set on success.

import (
	"bytes"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/reference"
	"github.com/raftlab/raftlab/raft"
)

var (
	firstSeed = flag.Uint64("seed", 1, "first seed of TestRandomFaults")
	seeds     = flag.Int("seeds", 60, "number of seeds that TestRandomFaults runs")
)

// TestRandomFaults runs clusters of 1 to 7 voters under random faults: crashes
// between any two effects, lost, duplicated and reordered messages, one-way
// partitions, the faults of a machine, snapshots, leadership transfers and
// membership changes. It checks the invariants and contracts after every event. In
// the end it repairs the faults, and the cluster must work again.
func TestRandomFaults(t *testing.T) {
	elections, commits, snapshots := 0, uint64(0), 0
	for i := range *seeds {
		seed := *firstSeed + uint64(i)
		v, err := runSeed(seed)
		if err != "" {
			t.Fatalf("seed %d: %s\nreproduce: go test ./raft -run TestRandomFaults -seed %d -seeds 1", seed, err, seed)
		}
		elections, commits, snapshots = elections+v.elections, commits+v.commits, snapshots+v.snapshots
	}
	t.Logf("%d seeds: %d elections, %d entries committed, %d snapshots installed",
		*seeds, elections, commits, snapshots)
	if *seeds >= 20 && (snapshots < *seeds/4 || commits < 20*uint64(*seeds)) {
		t.Error("too few commits or snapshots: the faults are too severe to test anything")
	}
}

// A faultRun is the simulated cluster for one seed, with the state of its checks. Its checking methods return a
// description of the failure, or "" on success.
type faultRun struct {
	*sim.Cluster
	v       *invariants
	r       *sim.RNG
	n       int    // the number of servers
	noop    bool   // new leaders append a no-op entry
	command int    // the number of commands proposed so far
	wrong   string // the first wrong answer to a request
	cfg     raft.Config
	// promised holds each command that a leader accepted, keyed by the index and term that the leader returned.
	promised map[slot][]byte

	machines  []*machine
	contracts *contracts
}

// runSeed simulates one run with the given seed. It returns the invariant checker, which holds the run's statistics,
// and a description of the first failure, or "".
func runSeed(seed uint64) (v *invariants, wrong string) {
	r := sim.NewRNG(seed, 99) // 99 selects one of the seed's independent random streams
	d := &faultRun{r: r, n: 5 + 2*int(r.N(2)), noop: !r.Chance(0.2)}
	defer func() {
		if p := recover(); p != nil {
			v, wrong = d.v, fmt.Sprint("panic: ", p)
		}
	}()

	d.cfg = d.config()
	d.boot(seed)
	defer d.Close()
	if len(d.cfg.Members.Voters) < d.n && r.Chance(0.3) {
		d.newcomerLeads()
	}

	for steps := 20 + r.N(30); steps > 0 && d.v.violation == "" && d.wrong == ""; steps-- {
		d.injectFault()
		for end := d.Now() + r.Between(0, 800*sim.Millisecond); d.Now() < end; {
			d.RunUntil(min(end, d.Now()+r.Between(1, 60*sim.Millisecond)))
			d.propose(int(r.N(4)))
		}
	}

	if d.v.violation == "" && d.wrong == "" {
		d.wrong = d.recoverAll()
	}
	if d.v.violation != "" {
		return d.v, d.v.violation
	}

	// Each committed entry must hold the command that a leader accepted for its index and term.
	for i, e := range d.v.committed {
		command, ok := d.promised[slot{uint64(i + 1), e.Term}]
		if ok && d.wrong == "" && !bytes.Equal(command, e.Data) {
			d.wrong = fmt.Sprintf("index %d in term %d was promised to %q, but holds %q", i+1, e.Term, command, e.Data)
		}
	}
	return d.v, d.wrong
}

// boot starts d.n servers with the configuration d.cfg.
func (d *faultRun) boot(seed uint64) {
	d.promised = map[slot][]byte{}
	d.v = newInvariants(d.n)
	d.contracts = &contracts{v: d.v, cfg: d.cfg, servers: make([]serverFacts, d.n), forced: map[uint64]bool{}}

	drift := sim.Time(50 * d.r.N(2)) // none, or as much as the default ClockDrift allows
	for range d.n {
		d.machines = append(d.machines, &machine{clockSpeed: d.r.Between(1000-drift, 1000+drift)})
	}

	options := reference.Options{Config: d.cfg, OneWay: !d.r.Chance(0.2)}
	newServer := func(n, incarnation int, seed uint64) sim.Server {
		options.Config.Members = d.contracts.initialMembers(n)
		d.machines[n].Server = reference.New(options)(n, incarnation, seed)
		return d.machines[n]
	}
	d.Cluster = sim.New(sim.Config{Servers: d.n, Seed: seed, New: newServer}, d.v, d.contracts)
	d.BootAll()
}

// config returns a random configuration. Its limits are so low that a short run reaches them, and some features are
// turned off.
func (d *faultRun) config() raft.Config {
	r := d.r
	cfg := raft.Config{
		ElectionTimeoutMin: 150 * time.Millisecond,
		HeartbeatInterval:  time.Duration(20+r.N(40)) * time.Millisecond,
		MaxInflight:        1 + int(r.N(6)),
		MaxMessageBytes:    1 + int(r.N(200)),
		MaxChunkBytes:      1 + int(r.N(20)),
		LeaseReads:         r.Chance(0.5),
	}
	if r.Chance(0.3) {
		cfg.MaxUncommittedEntries = 5 + int(r.N(20))
	}
	cfg.Off = raft.Features{
		PreVote: r.Chance(0.2), NoOp: !d.noop, Pipelining: r.Chance(0.1), Coalescing: r.Chance(0.1),
		FastBackup: r.Chance(0.1), EagerCommit: r.Chance(0.1), ChunkedInstall: r.Chance(0.1),
	}
	if !cfg.LeaseReads {
		cfg.Off.CheckQuorum, cfg.Off.Stickiness = r.Chance(0.1), r.Chance(0.2)
	}
	if cfg.Off.Stickiness {
		cfg.Off.PreVote = false // otherwise a removed server keeps deposing leaders
	}

	voters := d.n
	if d.noop { // only runs with no-op entries change the membership, so only they start with spare servers
		voters = 1 + int(r.N(int64(d.n)))
	}
	for i := range voters {
		cfg.Members.Voters = append(cfg.Members.Voters, raft.ID(i+1))
	}
	return cfg
}

// node returns a random server.
func (d *faultRun) node() int { return int(d.r.N(int64(d.n))) }

// leader returns a server that believes it is the leader, or -1 if there is none. Among several leaders, it usually
// picks the one with the highest term.
func (d *faultRun) leader() int {
	best := -1
	for n := range d.n {
		if !d.Up(n) || d.Status(n).Role != sim.Leader {
			continue
		}
		if best < 0 || d.Status(n).Term > d.Status(best).Term || d.r.Chance(0.1) {
			best = n
		}
	}
	return best
}

// propose sends n commands to a leader. Sometimes it also sends a command to a random server, sends a read to the
// leader, or lets a random server take a snapshot.
func (d *faultRun) propose(n int) {
	to := d.leader()
	if to < 0 {
		return
	}
	for range n {
		d.start(to)
	}
	if other := d.node(); d.Up(other) && d.r.Chance(0.2) {
		d.start(other)
	}
	if d.r.Chance(0.3) && d.Up(to) {
		d.read(to)
	}
	if n := d.node(); d.Up(n) && d.r.Chance(0.1) {
		d.snapshot(n)
	}
}

// snapshot asks server n to take a snapshot at one of its last three applied indexes.
func (d *faultRun) snapshot(n int) {
	if st := d.Status(n); st.Applied > 0 {
		index := st.Applied - uint64(d.r.N(3))
		d.Request(n, "snapshot", index, stateAt(n, index, 16), nil)
	}
}

// read sends a read request to server n. A successful read must reflect all entries that were committed before the
// request.
func (d *faultRun) read(n int) {
	committed := uint64(len(d.v.committed))
	d.Request(n, "read", 0, nil, func(e *sim.Effect) {
		if e.Flag && (e.Index < committed || d.v.nodes[n].status.Commit < e.Index) {
			d.wrong = fmt.Sprintf("server %d: stale read at %d when %d entries were committed", n, e.Index, committed)
		}
	})
}

// injectFault causes a random fault, or repairs earlier ones.
func (d *faultRun) injectFault() {
	r := d.r
	a, b := d.node(), d.node()
	switch r.N(24) {
	case 0:
		d.Cut(a, b) // cut the link in one direction only
	case 1:
		d.Cut(a, -1)
	case 2:
		d.Cut(-1, a)
	case 3:
		var groups [2][]int
		for n := range d.n {
			g := r.N(2)
			groups[g] = append(groups[g], n)
		}
		d.Partition(groups[:]...)
	case 4, 5:
		d.Heal(-1, -1)
	case 6:
		if l := d.leader(); l >= 0 && r.Chance(0.5) {
			a = l
		}
		d.Crash(a)
	case 7: // crash later, just before or after an effect such as a save
		if l := d.leader(); l >= 0 && r.Chance(0.3) {
			a = l
		}
		effects := []sim.EffectKind{sim.WriteAhead, sim.Save, sim.Send, sim.Apply, sim.LogWrite, sim.Observe}
		d.SetCrashPoint(a, &sim.CrashPoint{
			Effect: effects[r.N(6)], Before: r.Chance(0.5), Skip: int(r.N(4)), InStep: r.Chance(0.3),
		})
		if r.Chance(0.3) { // crash just after sending a vote or an acknowledgment
			method := []raft.MessageKind{raft.RequestVoteReply, raft.AppendEntriesReply}[r.N(2)]
			d.SetCrashPoint(a, &sim.CrashPoint{Effect: sim.Send, Method: method.String()})
		}
	case 8, 9:
		d.BootAll()
	case 10:
		d.SetLink(-1, -1, sim.Link{Min: 100 * sim.Microsecond, Max: r.Between(sim.Millisecond, 30*sim.Millisecond),
			Loss: float64(r.N(4)) / 10, Dup: float64(r.N(4)) / 10, Late: float64(r.N(3)) / 10,
			LateMin: 20 * sim.Millisecond, LateMax: r.Between(50*sim.Millisecond, 1500*sim.Millisecond)})
	case 11:
		if l := d.leader(); l >= 0 {
			d.Request(l, "transfer", uint64(a), nil, nil)
		}
	case 12:
		if l := d.leader(); l >= 0 && d.noop {
			d.change(l)
		}
	case 13: // crash most servers at the same time, then restart them
		for n := range d.n {
			if r.Chance(0.8) {
				d.Crash(n)
			}
		}
		d.BootAll()
	case 14: // a server's service stops or resumes reading committed commands
		if d.Up(a) {
			d.Request(a, []string{"pause", "resume"}[r.N(2)], 0, nil, nil)
		}
	case 15:
		d.shortLeaderships()
	case 16:
		d.lateVotes()
	case 17:
		d.delayedLeader()
	case 18: // the whole process stands still, and then handles all waiting messages at once
		if l := d.leader(); l >= 0 && r.Chance(0.3) {
			a = l
		}
		d.machines[a].pausedUntil = d.Now() + r.Between(0, 2*sim.Second)
	case 19:
		for _, m := range d.machines {
			m.batchFor = r.Between(0, 20*sim.Millisecond) * sim.Time(r.N(2))
		}
	case 20:
		d.machines[a].perByte = r.Between(0, 100*sim.Microsecond)
	case 21:
		d.flappingLinks()
	case 22:
		d.pauseThroughElection(a)
	case 23:
		d.interruptCatchUp(a)
	}
}

// calmDown repairs the network and restarts all servers. It returns the leader half a second later, or -1.
func (d *faultRun) calmDown() int {
	d.Heal(-1, -1)
	d.SetLink(-1, -1, sim.Reliable)
	d.BootAll()
	d.RunUntil(d.Now() + 500*sim.Millisecond)
	return d.latestLeader()
}

// pauseThroughElection tries to give server f two entries, and a new leader's replacement for the second, in one batch.
func (d *faultRun) pauseThroughElection(f int) {
	l := d.calmDown()
	if l < 0 {
		return
	}
	d.machines[f].pausedUntil = d.Now() + 600*sim.Millisecond
	d.start(l)
	d.Cut(-1, l)
	d.RunUntil(d.Now() + 5*sim.Millisecond)
	d.Cut(l, -1)
	d.Heal(l, f)
	d.start(l)
}

// interruptCatchUp lets server f miss some entries, and crashes it again before it can acknowledge them. It then gets a
// snapshot that its log already covers. The leader may crash during that transfer, and its successor has a different
// snapshot for the same index.
func (d *faultRun) interruptCatchUp(f int) {
	l := d.calmDown()
	if l < 0 || l == f {
		return
	}
	d.Crash(f)
	index := d.start(l)
	if d.noop {
		d.change(l)
	}
	d.RunUntil(d.Now() + 20*sim.Millisecond)
	d.Boot(f)
	d.SetCrashPoint(f, &sim.CrashPoint{Effect: sim.WriteAhead})
	d.RunUntil(d.Now() + 100*sim.Millisecond)

	for n := range d.n {
		d.Request(n, "snapshot", index, stateAt(n, index, 30*d.cfg.MaxChunkBytes), nil)
	}
	d.Boot(f)
	d.RunUntil(d.Now() + d.r.Between(0, 100*sim.Millisecond))
	if d.r.Chance(0.5) {
		d.Crash(l)
	}
}

// newcomerLeads adds the last server, which takes a snapshot while it catches up, and then becomes the leader. A voter
// that was down meanwhile needs this snapshot. Only at the start of a run can it be older than every membership entry.
func (d *faultRun) newcomerLeads() {
	d.RunUntil(sim.Second)
	l, newcomer := d.leader(), d.n-1
	if l < 0 {
		return
	}
	d.Crash((l + 1) % len(d.cfg.Members.Voters))
	for range d.r.N(60) {
		d.start(l)
		d.RunUntil(d.Now() + sim.Millisecond)
	}

	d.change(l)
	for end := d.Now() + 200*sim.Millisecond; d.Next() < end && d.Status(newcomer).Applied == 0; {
		d.Step()
	}
	d.snapshot(newcomer)
	d.Request(l, "transfer", uint64(newcomer), nil, nil)
	d.RunUntil(d.Now() + 200*sim.Millisecond)
	d.BootAll()
	d.RunUntil(d.Now() + 200*sim.Millisecond)
}

// flappingLinks makes elections overlap with a leader's heartbeats. No commands arrive, so any server can win.
func (d *faultRun) flappingLinks() {
	d.SetLink(-1, -1, sim.Link{Min: 100 * sim.Microsecond, Max: 5 * sim.Millisecond,
		Late: 0.4, LateMin: 20 * sim.Millisecond, LateMax: 200 * sim.Millisecond})
	for range 6 {
		if l := d.leader(); l >= 0 {
			d.Cut(l, -1)
		}
		d.RunUntil(d.Now() + d.r.Between(100*sim.Millisecond, 250*sim.Millisecond))
		d.Heal(-1, -1)
		d.RunUntil(d.Now() + d.r.Between(50*sim.Millisecond, 200*sim.Millisecond))
	}
}

// shortLeaderships provokes the situation in Figure 8 of the paper. One leader after another gets a command, and
// crashes while replicating it.
func (d *faultRun) shortLeaderships() {
	d.Heal(-1, -1)
	d.SetLink(-1, -1, sim.Reliable)
	for range 4 + d.r.N(8) {
		d.BootAll()
		for waited := 0; d.leader() < 0 && waited < 20; waited++ {
			d.RunUntil(d.Now() + 50*sim.Millisecond)
		}
		l := d.leader()
		if l < 0 || d.v.violation != "" {
			return
		}

		for n := range d.n { // some followers miss the command
			if n != l && d.r.Chance(0.5) {
				d.Cut(l, n)
			}
		}
		d.start(l)
		d.RunUntil(d.Now() + d.r.Between(0, 3*sim.Millisecond))
		d.Crash(l)
		d.Heal(-1, -1)
		if d.r.Chance(0.5) { // the crashed leader misses the next election
			d.RunUntil(d.Now() + d.r.Between(100*sim.Millisecond, 600*sim.Millisecond))
		}
	}
}

// lateVotes tries to make votes arrive after their election is over. It delays many messages by up to 900 ms, and
// repeatedly crashes the leader.
func (d *faultRun) lateVotes() {
	d.Heal(-1, -1)
	d.SetLink(-1, -1, sim.Link{Min: 100 * sim.Microsecond, Max: sim.Millisecond, Dup: 0.3,
		Late: 0.3 + float64(d.r.N(6))/10, LateMin: 100 * sim.Millisecond,
		LateMax: d.r.Between(200*sim.Millisecond, 900*sim.Millisecond)})
	for range 2 + d.r.N(4) {
		if l := d.leader(); l >= 0 {
			d.Crash(l)
		}
		d.RunUntil(d.Now() + d.r.Between(100*sim.Millisecond, 500*sim.Millisecond))
		d.BootAll()
	}
}

// delayedLeader tries to provoke stale reads. It delays all messages to the leader, and then drops all messages from
// it. The old leader keeps getting read requests while a new leader commits commands.
func (d *faultRun) delayedLeader() {
	l := d.leader()
	if l < 0 {
		return
	}
	d.Heal(-1, -1)
	d.SetLink(-1, l, sim.Link{Min: 50 * sim.Millisecond, Max: d.r.Between(60*sim.Millisecond, 400*sim.Millisecond)})
	d.RunUntil(d.Now() + d.r.Between(0, 400*sim.Millisecond))
	d.Cut(l, -1)

	for range 15 {
		d.RunUntil(d.Now() + 40*sim.Millisecond)
		if other := d.latestLeader(); other >= 0 && other != l {
			d.start(other)
		}
		if d.Up(l) {
			d.read(l)
		}
	}
}

// change asks the leader to switch to a random membership.
func (d *faultRun) change(leader int) {
	var voters, learners []string
	for n := range d.n {
		switch d.r.N(4) {
		case 0, 1:
			voters = append(voters, fmt.Sprint(n))
		case 2:
			learners = append(learners, fmt.Sprint(n))
		}
	}
	if len(voters) > 0 {
		d.Request(leader, "members", 0, []byte(strings.Join(voters, ",")+";"+strings.Join(learners, ",")), nil)
	}
}

// latestLeader returns the running leader with the highest term, or -1 if there is none.
func (d *faultRun) latestLeader() int {
	l := -1
	for n := range d.n {
		if d.Up(n) && d.Status(n).Role == sim.Leader && (l < 0 || d.Status(n).Term > d.Status(l).Term) {
			l = n
		}
	}
	return l
}

// start gives server n a command. It returns the command's index, or 0 if the
// server rejected it.
func (d *faultRun) start(n int) (index uint64) {
	d.command++
	command := fmt.Appendf(nil, "c%d", d.command)
	d.Request(n, "start", 0, command, func(e *sim.Effect) {
		if !e.Flag {
			return
		}
		index = e.Index
		at := slot{e.Index, e.Term}
		if _, ok := d.promised[at]; ok || e.Index == 0 || d.v.nodes[n].status.Role != sim.Leader {
			d.wrong = fmt.Sprintf("server %d wrongly accepted a command at index %d in term %d", n, e.Index, e.Term)
		}
		d.promised[at] = command
	})
	return index
}

// membership returns the servers of the last committed membership.
func (d *faultRun) membership() (voters, learners []int) {
	m := membersAfter(d.cfg.Members, d.v.committed)
	for _, id := range m.Voters {
		voters = append(voters, int(id)-1)
	}
	for _, id := range m.Learners {
		learners = append(learners, int(id)-1)
	}
	return voters, learners
}

func (d *faultRun) statuses() string {
	text := ""
	for n := range d.n {
		text += fmt.Sprintf("\n  server %d: %+v", n, d.Status(n))
	}
	return text
}
