package hunt

import (
	"slices"

	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// Generate returns the random scenario for a seed. Each scenario uses only a few kinds of faults,
// because with all of them at once, servers rarely make progress. In a scenario with a service,
// its clients send the commands. snapshots allows the scenario to use snapshots.
func Generate(seed uint64, service script.Service, snapshots bool) *Scenario {
	g := &generator{rng: sim.NewRNG(seed, 77)}
	g.scenario = &Scenario{
		Seed: g.rng.Uint64() >> 1, Servers: pick(g, 3, 3, 3, 3, 5, 5, 4, 7),
		ServerConfig: script.ServerConfig{Preempt: g.n(3), SnapshotEvery: pick(g, 0, 0, 0, 3, 5, 10)},
		Net:          pick(g, nets...), Service: service,
	}
	if !snapshots {
		g.scenario.SnapshotEvery = 0
	}
	g.snapshotEvery = g.scenario.SnapshotEvery
	maneuvers := nemeses
	if service.Model != "" {
		g.useService()
		maneuvers = slices.Concat(maneuvers, clientNemeses)
	}
	g.maxPause = pick(g, 20*sim.Millisecond, 60*sim.Millisecond, 200*sim.Millisecond, 600*sim.Millisecond)
	var kinds []func(*generator)
	for n := 1 + g.n(4); len(kinds) < n; {
		if m := pick(g, maneuvers...); g.rng.Chance(m.often) && (!m.snapshots || g.snapshotEvery > 0) {
			kinds = append(kinds, m.do)
			g.scenario.Servers = max(g.scenario.Servers, pick(g, 3, m.servers))
		}
	}
	g.wait(sim.Time(200+g.n(700)) * sim.Millisecond)
	for n := 4 + g.n(12); n > 0 && len(g.scenario.Actions) < maxActions; n-- {
		g.findLeader()
		pick(g, kinds...)(g)
		if g.rng.Chance(0.4) {
			g.start(leader, 1+g.n(3))
		}
		if g.rng.Chance(0.25) {
			g.wait(sim.Time(300+g.n(900)) * sim.Millisecond)
		}
	}
	g.endScenario()
	return g.scenario
}

// maxActions limits the number of actions before the faults end.
const maxActions = 90

// nets are the networks that a scenario can have.
var nets = []sim.Link{
	sim.Reliable, sim.Reliable,
	{Min: 1 * sim.Millisecond, Max: 10 * sim.Millisecond},
	sim.Unreliable,
	sim.LongReordering,
	{Min: 1 * sim.Millisecond, Max: 20 * sim.Millisecond, Dup: 0.4},
	{Min: 1 * sim.Millisecond, Max: 30 * sim.Millisecond, Dup: 0.3, Late: 0.3, LateMin: 30 * sim.Millisecond,
		LateMax: 500 * sim.Millisecond},
	{Min: 20 * sim.Millisecond, Max: 200 * sim.Millisecond, Dup: 0.2},
	{Min: 1 * sim.Millisecond, Max: 15 * sim.Millisecond, Late: 0.15, LateMin: 200 * sim.Millisecond,
		LateMax: 1500 * sim.Millisecond},
	{Min: 100 * sim.Millisecond, Max: 450 * sim.Millisecond},
	{Min: 150 * sim.Millisecond, Max: 900 * sim.Millisecond},
}

// A nemesis is a group of actions that provoke a certain kind of problem.
type nemesis struct {
	do        func(*generator)
	often     float64 // probability of being used when drawn
	snapshots bool    // needs snapshots
	servers   int     // the number of servers for which it works best, or 0
}

var nemeses = []nemesis{
	{do: commands, often: 0.6},
	{do: crashes, often: 0.4},
	{do: crashPoints, often: 0.4},
	{do: cuts, often: 0.3},
	{do: partitions, often: 0.3},
	{do: networks, often: 0.2},
	{do: pausedApply, often: 0.15},
	{do: delays, often: 0.3},
	{do: allRestart, often: 0.15},
	{do: competingCandidates, often: 0.3},
	{do: staleReply, often: 0.25},
	{do: returningLeader, often: 0.3},
	{do: oneWay, often: 0.2},
	{do: crashAfterReply, often: 0.25},
	{do: slowFollower, often: 0.3},
	{do: lostVote, often: 0.4},
	{do: crashWhileVoting, often: 0.4},
	{do: staleCandidates, often: 0.4, servers: 9},
	{do: snapshotRace, often: 0.5, snapshots: true},
}

type generator struct {
	rng           *sim.RNG
	scenario      *Scenario
	snapshotEvery int      // number of commands between snapshots, or 0
	maxPause      sim.Time // upper limit of short pauses
	value         int
	pause         sim.Time // pause before the next action
}

var leader = NodeRef{FromLeader: true}

func after(n int) NodeRef { return NodeRef{FromLeader: true, N: n} }

func pick[T any](g *generator, of ...T) T { return of[g.n(len(of))] }

func (g *generator) n(n int) int                 { return int(g.rng.N(int64(n))) }
func (g *generator) between(lo, hi int) sim.Time { return sim.Time(lo+g.n(hi-lo+1)) * sim.Millisecond }
func (g *generator) wait(t sim.Time)             { g.pause += t }
func (g *generator) anyServer() NodeRef          { return after(g.n(g.scenario.Servers)) }
func (g *generator) follower() NodeRef           { return after(1 + g.n(g.scenario.Servers-1)) }
func (g *generator) findLeader() {
	g.add(Action{Op: FindLeader, A: NodeRef{N: g.n(g.scenario.Servers)}})
}
func (g *generator) addFor(op Op, a NodeRef)  { g.add(Action{Op: op, A: a}) }
func (g *generator) link(op Op, a, b NodeRef) { g.add(Action{Op: op, A: a, B: b}) }
func (g *generator) revive(a NodeRef)         { g.addFor(Revive, a) }
func (g *generator) shortPause() {
	g.wait(sim.Time(g.rng.N(int64(g.maxPause)))/sim.Millisecond*sim.Millisecond + sim.Millisecond)
}
func (g *generator) election()                           { g.wait(g.between(300, 1500)) }
func (g *generator) delay(a, b NodeRef, k string, n int) { g.delayBy(a, b, k, n, g.between(50, 900)) }

func (g *generator) delayBy(a, b NodeRef, kind string, n int, by sim.Time) {
	g.add(Action{Op: DelayNext, A: a, B: b, What: kind, Count: n, Skip: g.n(2), By: by})
}

func (g *generator) add(a Action) {
	a.Pause = a.Pause + g.pause
	g.pause = 0
	if g.scenario.Service.CourseNetwork {
		a.Link.Dup = 0
	}
	g.scenario.Actions = append(g.scenario.Actions, a)
}

func (g *generator) start(at NodeRef, n int) {
	if g.scenario.Service.Model != "" {
		for range n {
			g.clientCall(g.n(g.scenario.Clients))
		}
		return
	}
	g.add(Action{Op: Start, A: at, Value: g.value + 1, Count: n})
	g.value += n
}

func (g *generator) crashOn(a NodeRef) {
	g.add(Action{Op: CrashOn, A: a, What: pick(g, "save", "save", "reply", "reply", "send", "apply"),
		Before: g.rng.Chance(0.4), Skip: g.n(4)})
}

// commands sends commands to the leader, and to servers that may believe they are the leader.
func commands(g *generator) {
	for k := 1 + g.n(3); k > 0; k-- {
		g.start(pick(g, leader, leader, g.anyServer()), 1+g.n(4))
		g.shortPause()
	}
}

func crashes(g *generator) {
	a := pick(g, leader, g.anyServer())
	if g.rng.Chance(0.5) {
		g.start(leader, 1)
		g.shortPause()
	}
	g.addFor(Crash, a)
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.start(g.anyServer(), 1)
		g.election()
	}
	g.revive(a)
}

// crashPoints crashes servers between saving, replying and applying.
func crashPoints(g *generator) {
	victims := 1 + g.n(2)
	var who []NodeRef
	for ; victims > 0; victims-- {
		a := g.anyServer()
		who = append(who, a)
		g.crashOn(a)
	}
	g.start(leader, 1+g.n(3))
	g.shortPause()
	if g.rng.Chance(0.3) {
		g.addFor(Restart, leader)
	}
	g.shortPause()
	for _, a := range who {
		g.revive(a)
		if g.rng.Chance(0.5) {
			g.addFor(Disarm, a)
		}
	}
}

func cuts(g *generator) {
	for k := 1 + g.n(3); k > 0; k-- {
		a := g.n(g.scenario.Servers)
		b := (a + 1 + g.n(g.scenario.Servers-1)) % g.scenario.Servers
		g.link(pick(g, Cut, Cut, Heal), after(a), after(b))
		g.shortPause()
	}
	if g.rng.Chance(0.4) {
		g.add(Action{Op: HealAll})
	}
}

func partitions(g *generator) {
	k := 1 + g.n(g.scenario.Servers-1)
	from := g.n(g.scenario.Servers)
	var group []NodeRef
	for i := range k {
		group = append(group, after((from+i)%g.scenario.Servers))
	}
	g.add(Action{Op: Partition, Group: group})
	g.start(leader, 1+g.n(3))
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.election()
		g.start(g.anyServer(), 1)
	}
	g.shortPause()
	if g.rng.Chance(0.7) {
		g.add(Action{Op: HealAll})
	}
}

func networks(g *generator) {
	a := Action{Op: Network, A: Any, B: Any, Link: pick(g, nets...)}
	switch g.n(3) {
	case 0:
		a.A = g.anyServer()
	case 1:
		a.B = g.anyServer()
	}
	g.add(a)
	g.shortPause()
}

// pausedApply stops reading a server's applyCh for some time.
func pausedApply(g *generator) {
	a := g.anyServer()
	g.addFor(Pause, a)
	g.start(leader, 2+g.n(8))
	g.wait(g.between(50, 1500))
	if g.rng.Chance(0.5) {
		g.addFor(pick(g, Crash, Isolate), leader)
		g.election()
	}
	g.addFor(Resume, a)
}

// delays delays single messages.
func delays(g *generator) {
	for k := 1 + g.n(3); k > 0; k-- {
		a := g.n(g.scenario.Servers)
		b := (a + 1 + g.n(g.scenario.Servers-1)) % g.scenario.Servers
		g.delay(after(a), after(b), pick(g, "reply", "call", "any"), 1+g.n(3))
	}
	g.start(leader, 1+g.n(2))
	g.shortPause()
}

func allRestart(g *generator) {
	for i := range g.scenario.Servers {
		g.addFor(Crash, after(i))
	}
	g.shortPause()
	for i := range g.scenario.Servers {
		g.revive(after(i))
		if g.rng.Chance(0.3) {
			g.shortPause()
		}
	}
}

// competingCandidates creates two candidates in the same term that cannot hear each other. The
// server that both can reach gets one request late, or replies late, or crashes while it votes
// and restarts immediately.
func competingCandidates(g *generator) {
	v, a, b := leader, after(1), after(2)
	g.link(Cut, a, b)
	g.link(Cut, b, a)
	late := g.rng.Chance(0.5)
	slow := g.rng.Chance(0.4)
	dies := g.rng.Chance(0.5)
	if late {
		g.add(Action{Op: DelayNext, A: v, B: a, What: "reply", Count: 1 + g.n(4), By: g.between(250, 900)})
	}
	if slow {
		g.add(Action{Op: DelayNext, A: b, B: v, What: "call", Count: 1 + g.n(3), By: g.between(50, 500)})
	}
	g.addFor(Crash, v)
	g.wait(g.between(50, 600))
	g.revive(v)
	if dies {
		g.add(Action{Op: CrashOn, A: v, What: pick(g, "save", "save", "reply"), Before: g.rng.Chance(0.3),
			Skip: g.n(4)})
	}
	for k := 2 + g.n(4); k > 0; k-- {
		g.wait(g.between(20, 300))
		if dies {
			g.revive(v)
		}
		if g.rng.Chance(0.2) {
			g.addFor(Restart, pick(g, a, b))
		}
	}
	if dies {
		g.addFor(Disarm, v)
	}
	if g.rng.Chance(0.7) {
		g.add(Action{Op: HealAll})
	}
}

// staleReply delays a reply to a leader until the leader has lost an election and won another
// one. By then its log has lost the entries that the reply confirms.
func staleReply(g *generator) {
	l, f := leader, g.follower()
	g.delayBy(f, l, "reply", 1+g.n(3), g.between(1000, 5000))
	g.add(Action{Op: Partition, Group: []NodeRef{l, f}})
	g.start(l, 3+g.n(8))
	g.wait(g.between(50, 300))
	g.addFor(Isolate, l)
	if g.rng.Chance(0.7) {
		g.addFor(Isolate, f)
	}
	g.election()
	rest := after(1)
	if f == rest {
		rest = after(2)
	}
	for i := range g.scenario.Servers {
		g.start(after(i), 1)
	}
	g.shortPause()
	g.add(Action{Op: HealAll})
	g.wait(g.between(200, 700))
	for k := 1 + g.n(4); k > 0; k-- {
		g.addFor(ReplaceLeader, l)
		g.wait(g.between(300, 800))
	}
	g.link(Cut, l, f)
	if g.rng.Chance(0.6) {
		g.link(Cut, l, rest)
	}
	for k := 2 + g.n(3); k > 0; k-- {
		g.start(l, 1+g.n(4))
		g.wait(g.between(50, 700))
	}
	g.add(Action{Op: HealAll})
}

// returningLeader isolates a leader with uncommitted entries and lets it return.
func returningLeader(g *generator) {
	g.addFor(Isolate, leader)
	g.start(leader, 1+g.n(6))
	g.election()
	for i := range g.scenario.Servers {
		g.start(after(i), 1)
	}
	g.shortPause()
	if g.rng.Chance(0.4) {
		g.addFor(Isolate, g.follower())
	}
	g.addFor(Rejoin, leader)
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.addFor(ReplaceLeader, leader)
		g.election()
		g.start(leader, 1+g.n(3))
		g.shortPause()
	}
	g.add(Action{Op: HealAll})
}

// oneWay lets a server only send or only receive messages.
func oneWay(g *generator) {
	a := pick(g, leader, g.anyServer())
	mute := g.rng.Chance(0.5)
	for i := range g.scenario.Servers {
		switch b := after(i); {
		case b == a:
		case mute:
			g.link(Cut, a, b)
		default:
			g.link(Cut, b, a)
		}
	}
	g.start(leader, 1+g.n(3))
	g.election()
	g.start(g.anyServer(), 1)
	g.add(Action{Op: HealAll})
}

// crashAfterReply crashes a follower right after it has accepted an entry, and then the leader.
func crashAfterReply(g *generator) {
	f := g.follower()
	for i := 1; i < g.scenario.Servers; i++ {
		if i != f.N && i%2 == 0 == g.rng.Chance(0.5) {
			g.addFor(Isolate, after(i))
		}
	}
	g.add(Action{Op: CrashOn, A: f, What: pick(g, "reply", "reply", "save"), Before: g.rng.Chance(0.2), Skip: g.n(2)})
	g.start(leader, 1+g.n(3))
	g.wait(g.between(20, 250))
	g.addFor(Crash, leader)
	g.add(Action{Op: HealAll})
	g.revive(f)
	g.addFor(Disarm, f)
	g.election()
	g.start(g.anyServer(), 1)
	g.shortPause()
	g.revive(leader)
}

// slowFollower lets a server fall behind, and changes the leader before it returns.
func slowFollower(g *generator) {
	f := g.follower()
	g.addFor(pick(g, Isolate, Crash), f)
	g.start(leader, 4+g.n(2*max(g.snapshotEvery, 4)))
	g.wait(g.between(20, 300))
	if g.rng.Chance(0.5) {
		g.addFor(pick(g, Restart, Crash, Isolate), leader)
		g.election()
	}
	g.addFor(Rejoin, f)
	g.revive(f)
	g.shortPause()
	g.addFor(Rejoin, leader)
	g.revive(leader)
}

// lostVote restarts the leader while a request of its term is still in flight to the voter. The
// voter crashes while it saves the next term, and restarts.
func lostVote(g *generator) {
	v, a, b := leader, after(1), after(2)
	g.link(Cut, a, b)
	g.link(Cut, b, a)
	g.add(Action{Op: DelayNext, A: b, B: v, What: "call", Count: 1 + g.n(2), By: g.between(250, 600)})
	g.addFor(Crash, v)
	g.wait(g.between(20, 200))
	g.revive(v)
	g.wait(g.between(300, 700))
	g.addFor(Restart, a)
	g.add(Action{Op: CrashOn, A: v, What: "save", Before: g.rng.Chance(0.2), Skip: pick(g, 0, 0, 0, 1, 2)})
	for k := 4 + g.n(4); k > 0; k-- {
		g.wait(g.between(30, 150))
		g.revive(v)
	}
	g.addFor(Disarm, v)
	g.add(Action{Op: HealAll})
}

// crashWhileVoting crashes the voter between two effects of the step in which it learns about the
// next term. It restarts in the old term, for which another request is still in flight. The next
// term starts as soon as the first candidate has won.
func crashWhileVoting(g *generator) {
	v, a, b := leader, after(1), after(2)
	g.link(Cut, a, b)
	g.link(Cut, b, a)
	g.add(Action{Op: DelayNext, A: b, B: v, What: "call", Count: 1 + g.n(2), By: g.between(300, 1000)})
	g.addFor(Crash, v)
	g.wait(g.between(10, 300))
	g.revive(v)
	g.add(Action{Op: AwaitElection, A: v, By: 1500 * sim.Millisecond})
	g.addFor(ReplaceLeader, v)
	g.add(Action{Op: CrashOn, A: v, What: pick(g, "save", "save", "save", "reply"), Before: g.rng.Chance(0.2),
		InStep: g.rng.Chance(0.8), Skip: pick(g, 0, 0, 0, 1)})
	g.add(Action{Op: KeepRunning, A: v, By: g.between(600, 1500)})
	g.addFor(Disarm, v)
	g.add(Action{Op: HealAll})
}

// staleCandidates leaves only one server with the latest log among just enough servers that
// cannot win, and expects them to elect a leader.
func staleCandidates(g *generator) {
	n := g.scenario.Servers
	stale := n / 2
	core := []NodeRef{after(1)}
	for i := range stale {
		g.addFor(Isolate, after(n-1-i))
		core = append(core, after(n-1-i))
	}
	g.start(leader, 1+g.n(3))
	g.wait(g.between(150, 400))
	g.add(Action{Op: HealAll})
	for i := range n - stale {
		if i != 1 {
			g.addFor(pick(g, Crash, Isolate), after(i))
		}
	}
	g.add(Action{Op: EndFaults, Group: core})
	g.add(Action{Op: HasLeader, Group: core, By: 6 * sim.Second})
	g.add(Action{Op: EndFaults})
	g.election()
}

// snapshotRace lets a server that needs a snapshot return over a slow link, so that snapshots and
// entries arrive late, twice and out of order.
func snapshotRace(g *generator) {
	f := g.follower()
	g.addFor(Isolate, f)
	g.start(leader, g.snapshotEvery+1+g.n(2*g.snapshotEvery))
	g.wait(g.between(50, 300))
	g.add(Action{Op: Network, A: pick(g, Any, leader), B: f,
		Link: sim.Link{Min: 10 * sim.Millisecond, Max: g.between(50, 500), Dup: pick(g, 0, 0.5)}})
	if g.rng.Chance(0.4) {
		g.crashOn(f)
	}
	if g.rng.Chance(0.3) {
		g.addFor(ReplaceLeader, g.follower())
		g.election()
	}
	g.addFor(Rejoin, f)
	for k := 1 + g.n(4); k > 0; k-- {
		g.start(leader, 1+g.n(g.snapshotEvery))
		g.shortPause()
	}
	g.revive(f)
	g.addFor(Disarm, f)
	g.add(Action{Op: Network, A: Any, B: Any, Link: g.scenario.Net})
}

// endScenario ends the faults and adds the claims: first for some of the servers, at least a
// majority, then for all.
func (g *generator) endScenario() {
	n := g.scenario.Servers
	var core []NodeRef
	if g.rng.Chance(0.4) {
		order := make([]int, n)
		for i := range order {
			order[i] = i
		}
		g.rng.Shuffle(n, func(i, j int) { order[i], order[j] = order[j], order[i] })
		for _, i := range order[:n/2+1+g.n(n-n/2)] {
			core = append(core, NodeRef{N: i})
		}
	}
	if core != nil {
		g.add(Action{Op: EndFaults, Group: core})
		g.add(Action{Op: HasLeader, Group: core, By: 6 * sim.Second})
		if g.scenario.Service.Model == "" {
			g.add(Action{Op: Commit, Group: core, Value: 9001, By: 10 * sim.Second})
		}
	}
	g.wait(g.between(0, 500))
	g.add(Action{Op: EndFaults})
	if g.scenario.Service.Model != "" {
		g.endOfService()
		return
	}
	g.add(Action{Op: Commit, Value: 9002, By: 10 * sim.Second})
	g.wait(2500 * sim.Millisecond) // wait for delayed messages
	g.add(Action{Op: Commit, Value: 9003, By: 10 * sim.Second})
	g.add(Action{Op: Stable, By: 1 * sim.Second})
	g.add(Action{Op: IdleTraffic, Value: 30 * (n - 1)})
	if g.scenario.SnapshotEvery > 0 {
		g.add(Action{Op: ShortLog, Value: 2000})
	}
}
