package hunt

import (
	"slices"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Generate returns the random scenario for a seed. Each scenario uses only a few kinds of faults, because servers
// rarely make progress under all kinds together.
//
// The parameter `service` describes a service on top of Raft, whose clients then send the commands. For plain Raft, it
// is zero and its Model is "". If `snapshots` is false, the servers take no snapshots.
//
// Users name a scenario by its seed, so a change must not alter what Generate draws. New faults belong in a second
// scenario, like those of generateScheduling.
func Generate(seed uint64, service script.Service, snapshots bool) *Scenario {
	g := newGenerator(sim.NewRNG(seed, 77), service, snapshots)
	g.choosePatterns(1+g.intN(4), g.nemeses())
	return g.generate()
}

// newGenerator draws the settings of a cluster.
func newGenerator(rng *sim.RNG, service script.Service, snapshots bool) *generator {
	g := &generator{rng: rng}
	g.scenario = &Scenario{
		Seed: g.rng.Uint64() >> 1, Servers: pick(g, 3, 3, 3, 3, 5, 5, 4, 7),
		ServerConfig: wire.ServerConfig{Preempt: g.intN(3), SnapshotEvery: pick(g, 0, 0, 0, 3, 5, 10)},
		Net:          pick(g, nets...), Service: service,
	}
	if !snapshots {
		g.scenario.SnapshotEvery = 0
	}
	g.snapshotEvery = g.scenario.SnapshotEvery

	if service.Model != "" {
		g.useService()
	}
	g.maxPause = pick(g, 20*sim.Millisecond, 60*sim.Millisecond, 200*sim.Millisecond, 600*sim.Millisecond)
	return g
}

// nemeses returns the fault patterns that disturb links and disks.
func (g *generator) nemeses() []nemesis {
	if g.scenario.Service.Model != "" {
		return slices.Concat(nemeses, clientNemeses)
	}
	return nemeses
}

// choosePatterns adds n of the available fault patterns to g.patterns.
func (g *generator) choosePatterns(n int, available []nemesis) {
	for n > 0 {
		pattern := pick(g, available...)
		if g.rng.Chance(pattern.probability) && (!pattern.needsSnapshots || g.snapshotEvery > 0) {
			g.patterns = append(g.patterns, pattern.generate)
			g.scenario.Servers = max(g.scenario.Servers, pick(g, 3, pattern.servers))
			n--
		}
	}
}

// generate adds all actions to the scenario, and returns it.
func (g *generator) generate() *Scenario {
	// Apply the chosen patterns up to 15 times in all, mixed with commands and quiet periods.
	g.wait(sim.Time(200+g.intN(700)) * sim.Millisecond)
	for n := 4 + g.intN(12); n > 0 && len(g.scenario.Actions) < maxActions; n-- {
		g.findLeader()
		pick(g, g.patterns...)(g)
		if g.rng.Chance(0.4) {
			g.start(leader, 1+g.intN(3))
		}
		if g.rng.Chance(0.25) {
			g.wait(sim.Time(300+g.intN(900)) * sim.Millisecond)
		}
	}

	g.endScenario()
	return g.scenario
}

// maxActions is the number of actions at which Generate stops adding fault patterns.
const maxActions = 90

// nets are the network behaviors from which a random scenario chooses.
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

// A nemesis (the term comes from Jepsen) is a fault pattern: a sequence of actions that provokes one kind of bug.
type nemesis struct {
	generate       func(*generator) // appends the actions to the scenario
	probability    float64          // the chance that Generate keeps the pattern after drawing it
	needsSnapshots bool
	servers        int // the cluster size for which the pattern works best, or 0
}

var nemeses = []nemesis{
	{generate: commands, probability: 0.6},
	{generate: crashes, probability: 0.4},
	{generate: crashPoints, probability: 0.4},
	{generate: cuts, probability: 0.3},
	{generate: partitions, probability: 0.3},
	{generate: networks, probability: 0.2},
	{generate: pausedApply, probability: 0.15},
	{generate: delays, probability: 0.3},
	{generate: allRestart, probability: 0.15},
	{generate: competingCandidates, probability: 0.3},
	{generate: staleReply, probability: 0.25},
	{generate: returningLeader, probability: 0.3},
	{generate: oneWay, probability: 0.2},
	{generate: crashAfterReply, probability: 0.25},
	{generate: slowFollower, probability: 0.3},
	{generate: lostVote, probability: 0.4},
	{generate: crashWhileVoting, probability: 0.4},
	{generate: staleCandidates, probability: 0.4, servers: 9},
	{generate: snapshotRace, probability: 0.5, needsSnapshots: true},
}

// A generator builds one random scenario. Its methods only append actions; nothing runs yet.
type generator struct {
	rng           *sim.RNG
	scenario      *Scenario
	snapshotEvery int      // number of commands between snapshots, or 0
	maxPause      sim.Time // upper limit of short pauses
	lastValue     int      // counter that makes commands and written values unique
	burstCommands int      // number of commands in the bursts so far
	pause         sim.Time // pause before the next action

	patterns []func(*generator) // the fault patterns that this scenario uses
}

// leader refers to the server that the latest FindLeader action found. It keeps referring to that server even after
// another server is elected.
var leader = NodeRef{FromLeader: true}

// leaderPlus refers to the n-th server after the leader, wrapping around at the end.
func leaderPlus(n int) NodeRef { return NodeRef{FromLeader: true, N: n} }

// pick returns one of its arguments at random. Callers repeat an argument to make it more likely.
func pick[T any](g *generator, of ...T) T { return of[g.intN(len(of))] }

func (g *generator) intN(n int) int { return int(g.rng.N(int64(n))) }

// millisBetween returns a random duration of lo to hi whole milliseconds, inclusive.
func (g *generator) millisBetween(lo, hi int) sim.Time {
	return sim.Time(lo+g.intN(hi-lo+1)) * sim.Millisecond
}

// wait lengthens the pause before the next action.
func (g *generator) wait(t sim.Time) { g.pause += t }

func (g *generator) anyServer() NodeRef { return leaderPlus(g.intN(g.scenario.Servers)) }
func (g *generator) follower() NodeRef  { return leaderPlus(1 + g.intN(g.scenario.Servers-1)) }

func (g *generator) findLeader() {
	g.add(Action{Op: FindLeader, A: NodeRef{N: g.intN(g.scenario.Servers)}})
}

func (g *generator) addFor(op Op, a NodeRef)        { g.add(Action{Op: op, A: a}) }
func (g *generator) addForLink(op Op, a, b NodeRef) { g.add(Action{Op: op, A: a, B: b}) }
func (g *generator) revive(a NodeRef)               { g.addFor(Revive, a) }

// shortPause waits for a random number of whole milliseconds, from 1 ms to g.maxPause.
func (g *generator) shortPause() {
	g.wait(sim.Time(g.rng.N(int64(g.maxPause)))/sim.Millisecond*sim.Millisecond + sim.Millisecond)
}

// waitForElection waits for a random time in which an election may take place.
func (g *generator) waitForElection() { g.wait(g.millisBetween(300, 1500)) }

// delay calls delayBy with a random duration.
func (g *generator) delay(a, b NodeRef, kind string, n int) {
	g.delayBy(a, b, kind, n, g.millisBetween(50, 900))
}

// delayBy delays n messages from server a to server b, beginning at random with the next message or the one after it.
// `kind` is "call", "reply" or "any".
func (g *generator) delayBy(a, b NodeRef, kind string, n int, by sim.Time) {
	g.add(Action{Op: DelayNext, A: a, B: b, What: kind, Count: n, Skip: g.intN(2), By: by})
}

// add appends an action to the scenario. The action is delayed by the time that was passed to g.wait since the
// previous action.
func (g *generator) add(a Action) {
	a.Pause = a.Pause + g.pause
	g.pause = 0
	if g.scenario.Service.CourseNetwork {
		a.Link.Dup = 0 // the network of MIT's service tests never duplicates a message
	}
	g.scenario.Actions = append(g.scenario.Actions, a)
}

// start sends n new commands to the given server. With a service, it starts n operations on random clients instead.
func (g *generator) start(at NodeRef, n int) {
	if g.scenario.Service.Model != "" {
		for range n {
			g.clientCall(g.intN(g.scenario.Clients))
		}
		return
	}
	g.add(Action{Op: Start, A: at, Value: g.lastValue + 1, Count: n})
	g.lastValue += n
}

// crashOn arranges for the given server to crash soon, when it saves, replies, sends or applies something.
func (g *generator) crashOn(a NodeRef) {
	g.add(Action{Op: CrashOn, A: a, What: pick(g, "save", "save", "reply", "reply", "send", "apply"),
		Before: g.rng.Chance(0.4), Skip: g.intN(4)})
}

// commands sends commands to the leader, and to servers that may believe they are the leader.
func commands(g *generator) {
	for k := 1 + g.intN(3); k > 0; k-- {
		g.start(pick(g, leader, leader, g.anyServer()), 1+g.intN(4))
		g.shortPause()
	}
}

// crashes crashes one server, often the leader, and restarts it later.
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
		g.waitForElection()
	}
	g.revive(a)
}

// crashPoints crashes servers between saving, replying and applying.
func crashPoints(g *generator) {
	victims := 1 + g.intN(2)
	var armed []NodeRef
	for ; victims > 0; victims-- {
		a := g.anyServer()
		armed = append(armed, a)
		g.crashOn(a)
	}

	g.start(leader, 1+g.intN(3))
	g.shortPause()
	if g.rng.Chance(0.3) {
		g.addFor(Restart, leader)
	}
	g.shortPause()

	for _, a := range armed {
		g.revive(a)
		if g.rng.Chance(0.5) {
			g.addFor(Disarm, a)
		}
	}
}

// cuts cuts or heals a few random links, each in one direction.
func cuts(g *generator) {
	for k := 1 + g.intN(3); k > 0; k-- {
		a := g.intN(g.scenario.Servers)
		b := (a + 1 + g.intN(g.scenario.Servers-1)) % g.scenario.Servers
		g.addForLink(pick(g, Cut, Cut, Heal), leaderPlus(a), leaderPlus(b))
		g.shortPause()
	}
	if g.rng.Chance(0.4) {
		g.add(Action{Op: HealAll})
	}
}

// partitions splits the cluster in two, and sends commands while it is split.
func partitions(g *generator) {
	k := 1 + g.intN(g.scenario.Servers-1)
	from := g.intN(g.scenario.Servers)
	var group []NodeRef
	for i := range k {
		group = append(group, leaderPlus((from+i)%g.scenario.Servers))
	}

	g.add(Action{Op: Partition, Group: group})
	g.start(leader, 1+g.intN(3))
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.waitForElection()
		g.start(g.anyServer(), 1)
	}
	g.shortPause()
	if g.rng.Chance(0.7) {
		g.add(Action{Op: HealAll})
	}
}

// networks changes the behavior of all links, or of the links from or to one server.
func networks(g *generator) {
	a := Action{Op: Network, A: Any, B: Any, Link: pick(g, nets...)}
	switch g.intN(3) {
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
	g.start(leader, 2+g.intN(8))
	g.wait(g.millisBetween(50, 1500))
	if g.rng.Chance(0.5) {
		g.addFor(pick(g, Crash, Isolate), leader)
		g.waitForElection()
	}
	g.addFor(Resume, a)
}

// delays delays a few messages on random links.
func delays(g *generator) {
	for k := 1 + g.intN(3); k > 0; k-- {
		a := g.intN(g.scenario.Servers)
		b := (a + 1 + g.intN(g.scenario.Servers-1)) % g.scenario.Servers
		g.delay(leaderPlus(a), leaderPlus(b), pick(g, "reply", "call", "any"), 1+g.intN(3))
	}
	g.start(leader, 1+g.intN(2))
	g.shortPause()
}

// allRestart crashes all servers and restarts them.
func allRestart(g *generator) {
	for i := range g.scenario.Servers {
		g.addFor(Crash, leaderPlus(i))
	}
	g.shortPause()
	for i := range g.scenario.Servers {
		g.revive(leaderPlus(i))
		if g.rng.Chance(0.3) {
			g.shortPause()
		}
	}
}

// competingCandidates tries to create two candidates in the same term that cannot hear each other. The old leader
// restarts and becomes the voter that both can reach. The voter may get one request late, reply late, or crash while
// it votes and restart immediately.
func competingCandidates(g *generator) {
	voter, a, b := leader, leaderPlus(1), leaderPlus(2)
	g.addForLink(Cut, a, b)
	g.addForLink(Cut, b, a)

	delayReply := g.rng.Chance(0.5)
	delayRequest := g.rng.Chance(0.4)
	crashVoter := g.rng.Chance(0.5)
	if delayReply {
		g.add(Action{Op: DelayNext, A: voter, B: a, What: "reply", Count: 1 + g.intN(4), By: g.millisBetween(250, 900)})
	}
	if delayRequest {
		g.add(Action{Op: DelayNext, A: b, B: voter, What: "call", Count: 1 + g.intN(3), By: g.millisBetween(50, 500)})
	}

	g.addFor(Crash, voter)
	g.wait(g.millisBetween(50, 600))
	g.revive(voter)
	if crashVoter {
		g.add(Action{Op: CrashOn, A: voter, What: pick(g, "save", "save", "reply"), Before: g.rng.Chance(0.3),
			Skip: g.intN(4)})
	}
	for k := 2 + g.intN(4); k > 0; k-- {
		g.wait(g.millisBetween(20, 300))
		if crashVoter {
			g.revive(voter)
		}
		if g.rng.Chance(0.2) {
			g.addFor(Restart, pick(g, a, b))
		}
	}

	if crashVoter {
		g.addFor(Disarm, voter)
	}
	if g.rng.Chance(0.7) {
		g.add(Action{Op: HealAll})
	}
}

// staleReply delays a follower's reply until the leader is deposed and then elected again. By then, the entries that
// the reply confirms are gone from the leader's log.
func staleReply(g *generator) {
	l, f := leader, g.follower()
	g.delayBy(f, l, "reply", 1+g.intN(3), g.millisBetween(1000, 5000))
	g.add(Action{Op: Partition, Group: []NodeRef{l, f}})
	g.start(l, 3+g.intN(8))
	g.wait(g.millisBetween(50, 300))

	// Let a new leader overwrite the entries of the old leader l.
	g.addFor(Isolate, l)
	if g.rng.Chance(0.7) {
		g.addFor(Isolate, f)
	}
	g.waitForElection()
	rest := leaderPlus(1)
	if f == rest {
		rest = leaderPlus(2)
	}
	for i := range g.scenario.Servers {
		g.start(leaderPlus(i), 1)
	}
	g.shortPause()
	g.add(Action{Op: HealAll})
	g.wait(g.millisBetween(200, 700))

	// Restart other leaders in the hope that l wins again.
	for k := 1 + g.intN(4); k > 0; k-- {
		g.addFor(ReplaceLeader, l)
		g.wait(g.millisBetween(300, 800))
	}

	// Give the old leader l new entries that the follower f cannot receive. Only f's stale reply will then seem to
	// confirm these entries.
	g.addForLink(Cut, l, f)
	if g.rng.Chance(0.6) {
		g.addForLink(Cut, l, rest)
	}
	for k := 2 + g.intN(3); k > 0; k-- {
		g.start(l, 1+g.intN(4))
		g.wait(g.millisBetween(50, 700))
	}
	g.add(Action{Op: HealAll})
}

// returningLeader isolates a leader with uncommitted entries and lets it return.
func returningLeader(g *generator) {
	g.addFor(Isolate, leader)
	g.start(leader, 1+g.intN(6))
	g.waitForElection()
	for i := range g.scenario.Servers {
		g.start(leaderPlus(i), 1)
	}
	g.shortPause()

	if g.rng.Chance(0.4) {
		g.addFor(Isolate, g.follower())
	}
	g.addFor(Rejoin, leader)
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.addFor(ReplaceLeader, leader)
		g.waitForElection()
		g.start(leader, 1+g.intN(3))
		g.shortPause()
	}
	g.add(Action{Op: HealAll})
}

// oneWay cuts a server's links in one direction, so that it can only send or only receive messages.
func oneWay(g *generator) {
	a := pick(g, leader, g.anyServer())
	mute := g.rng.Chance(0.5)
	for i := range g.scenario.Servers {
		switch b := leaderPlus(i); {
		case b == a:
		case mute:
			g.addForLink(Cut, a, b)
		default:
			g.addForLink(Cut, b, a)
		}
	}

	g.start(leader, 1+g.intN(3))
	g.waitForElection()
	g.start(g.anyServer(), 1)
	g.add(Action{Op: HealAll})
}

// crashAfterReply crashes a follower right after it accepts an entry, and then crashes the leader too.
func crashAfterReply(g *generator) {
	f := g.follower()
	for i := 1; i < g.scenario.Servers; i++ {
		if i != f.N && (i%2 == 0) == g.rng.Chance(0.5) {
			g.addFor(Isolate, leaderPlus(i))
		}
	}

	g.add(Action{Op: CrashOn, A: f, What: pick(g, "reply", "reply", "save"), Before: g.rng.Chance(0.2), Skip: g.intN(2)})
	g.start(leader, 1+g.intN(3))
	g.wait(g.millisBetween(20, 250))

	g.addFor(Crash, leader)
	g.add(Action{Op: HealAll})
	g.revive(f)
	g.addFor(Disarm, f)
	g.waitForElection()
	g.start(g.anyServer(), 1)
	g.shortPause()
	g.revive(leader)
}

// slowFollower lets a follower fall behind, and sometimes replaces the leader before the follower returns.
func slowFollower(g *generator) {
	f := g.follower()
	g.addFor(pick(g, Isolate, Crash), f)
	g.start(leader, 4+g.intN(2*max(g.snapshotEvery, 4)))
	g.wait(g.millisBetween(20, 300))
	if g.rng.Chance(0.5) {
		g.addFor(pick(g, Restart, Crash, Isolate), leader)
		g.waitForElection()
	}

	g.addFor(Rejoin, f)
	g.revive(f)
	g.shortPause()
	g.addFor(Rejoin, leader)
	g.revive(leader)
}

// lostVote tries to make a server forget its vote. The candidates a and b cannot hear each other. The vote request of
// b is delayed, so that a can win. Server a then restarts, which leads to a new term. The voter crashes while it saves
// the new term. When the voter restarts, b's request for the old term may still be in flight.
func lostVote(g *generator) {
	voter, a, b := leader, leaderPlus(1), leaderPlus(2)
	g.addForLink(Cut, a, b)
	g.addForLink(Cut, b, a)
	g.add(Action{Op: DelayNext, A: b, B: voter, What: "call", Count: 1 + g.intN(2), By: g.millisBetween(250, 600)})

	g.addFor(Crash, voter)
	g.wait(g.millisBetween(20, 200))
	g.revive(voter)
	g.wait(g.millisBetween(300, 700))

	g.addFor(Restart, a)
	g.add(Action{Op: CrashOn, A: voter, What: "save", Before: g.rng.Chance(0.2), Skip: pick(g, 0, 0, 0, 1, 2)})
	for k := 4 + g.intN(4); k > 0; k-- {
		g.wait(g.millisBetween(30, 150))
		g.revive(voter)
	}

	g.addFor(Disarm, voter)
	g.add(Action{Op: HealAll})
}

// crashWhileVoting tries to make a server vote twice in a term. Two candidates compete, and one candidate's vote
// request is delayed. The winner restarts as soon as it is elected, which leads to a new term. The voter crashes while
// it handles the first message of that term, for example between two saves. The voter can then restart in the old term
// and receive the delayed request.
func crashWhileVoting(g *generator) {
	voter, a, b := leader, leaderPlus(1), leaderPlus(2)
	g.addForLink(Cut, a, b)
	g.addForLink(Cut, b, a)
	g.add(Action{Op: DelayNext, A: b, B: voter, What: "call", Count: 1 + g.intN(2), By: g.millisBetween(300, 1000)})

	g.addFor(Crash, voter)
	g.wait(g.millisBetween(10, 300))
	g.revive(voter)
	g.add(Action{Op: AwaitElection, A: voter, By: 1500 * sim.Millisecond})

	g.addFor(ReplaceLeader, voter)
	g.add(Action{Op: CrashOn, A: voter, What: pick(g, "save", "save", "save", "reply"), Before: g.rng.Chance(0.2),
		InStep: g.rng.Chance(0.8), Skip: pick(g, 0, 0, 0, 1)})
	g.add(Action{Op: KeepRunning, A: voter, By: g.millisBetween(600, 1500)})

	g.addFor(Disarm, voter)
	g.add(Action{Op: HealAll})
}

// staleCandidates leaves a bare majority in which only one server has an up-to-date log, and asserts that this
// majority elects a leader. The servers with stale logs cannot win, and must not keep the up-to-date server from
// winning.
func staleCandidates(g *generator) {
	n := g.scenario.Servers
	stale := n / 2
	quorum := []NodeRef{leaderPlus(1)}
	for i := range stale {
		g.addFor(Isolate, leaderPlus(n-1-i))
		quorum = append(quorum, leaderPlus(n-1-i))
	}
	g.start(leader, 1+g.intN(3))
	g.wait(g.millisBetween(150, 400))

	g.add(Action{Op: HealAll})
	for i := range n - stale {
		if i != 1 {
			g.addFor(pick(g, Crash, Isolate), leaderPlus(i))
		}
	}

	g.add(Action{Op: EndFaults, Group: quorum})
	g.add(Action{Op: HasLeader, Group: quorum, By: 6 * sim.Second})
	g.add(Action{Op: EndFaults})
	g.waitForElection()
}

// snapshotRace isolates a follower until it needs a snapshot. The follower then rejoins over a slow link, so that
// snapshots and entries arrive late, twice and out of order.
func snapshotRace(g *generator) {
	f := g.follower()
	g.addFor(Isolate, f)
	g.start(leader, g.snapshotEvery+1+g.intN(2*g.snapshotEvery))
	g.wait(g.millisBetween(50, 300))

	g.add(Action{Op: Network, A: pick(g, Any, leader), B: f,
		Link: sim.Link{Min: 10 * sim.Millisecond, Max: g.millisBetween(50, 500), Dup: pick(g, 0, 0.5)}})
	if g.rng.Chance(0.4) {
		g.crashOn(f)
	}
	if g.rng.Chance(0.3) {
		g.addFor(ReplaceLeader, g.follower())
		g.waitForElection()
	}

	g.addFor(Rejoin, f)
	for k := 1 + g.intN(4); k > 0; k-- {
		g.start(leader, 1+g.intN(g.snapshotEvery))
		g.shortPause()
	}

	g.revive(f)
	g.addFor(Disarm, f)
	g.add(Action{Op: Network, A: Any, B: Any, Link: g.scenario.Net})
}

// endScenario ends the faults and adds the final assertions. Sometimes it first heals only a random majority, which
// must make progress without the other servers.
func (g *generator) endScenario() {
	n := g.scenario.Servers
	var quorum []NodeRef
	if g.rng.Chance(0.4) {
		order := make([]int, n)
		for i := range order {
			order[i] = i
		}
		g.rng.Shuffle(n, func(i, j int) { order[i], order[j] = order[j], order[i] })
		for _, i := range order[:n/2+1+g.intN(n-n/2)] {
			quorum = append(quorum, NodeRef{N: i})
		}
	}

	if quorum != nil {
		g.add(Action{Op: EndFaults, Group: quorum})
		g.add(Action{Op: HasLeader, Group: quorum, By: 6 * sim.Second})
		if g.scenario.Service.Model == "" {
			g.add(Action{Op: Commit, Group: quorum, Value: 9001, By: 10 * sim.Second})
		}
	}

	g.wait(g.millisBetween(0, 500))
	g.add(Action{Op: EndFaults})
	if g.scenario.Service.Model != "" {
		g.addServiceAssertions()
		return
	}

	// The values 9001 to 9003 are arbitrary. They only have to differ from all earlier commands.
	g.add(Action{Op: Commit, Value: 9002, By: 10 * sim.Second})
	g.wait(2500 * sim.Millisecond) // wait for delayed messages
	g.add(Action{Op: Commit, Value: 9003, By: 10 * sim.Second})
	g.add(Action{Op: Stable, By: 1 * sim.Second})
	g.add(Action{Op: IdleTraffic, Value: 30 * (n - 1)}) // 30 RPCs per follower and second
	if g.scenario.SnapshotEvery > 0 {
		g.add(Action{Op: ShortLog, Value: 2000}) // bytes
	}
}
