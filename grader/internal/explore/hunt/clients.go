package hunt

import (
	"fmt"

	"github.com/raftlab/raftlab/grader/internal/protocol/history"
	"github.com/raftlab/raftlab/grader/sim"
)

// Worlds of a service: its clients give the commands, and in the end each of them
// must have its answers.

// minLogLimit is the lowest size limit for the log of a service, in bytes. An entry takes about 40.
const minLogLimit = 800

// useService configures the scenario for its service.
func (g *generator) useService() {
	g.scenario.Clients = 1 + g.intN(4)
	if g.scenario.Service.CourseNetwork {
		g.scenario.Net.Dup = 0
	}
	// A command takes about a hundred bytes of the log.
	if g.snapshotEvery > 0 {
		g.scenario.SnapshotEvery, g.scenario.MaxRaftState = 0, pick(g, minLogLimit, 1500, 3000)
		g.snapshotEvery = g.scenario.MaxRaftState / 200
	}
}

var clientNemeses = []nemesis{
	{generate: lostReplies, probability: 0.5},
	{generate: oldLeader, probability: 0.5},
	{generate: restartAfterLostReplies, probability: 0.5},
}

// clientKeys are few, so that clients use the same ones. Locks have the same names.
var clientKeys = []string{"a", "a", "b"}

// clientCall gives a client a random operation.
func (g *generator) clientCall(client int) {
	key := fmt.Sprintf("%q", pick(g, clientKeys...))
	a := Action{Op: ClientCall, A: NodeRef{N: client}, What: "get", Text: key}
	g.lastValue++
	text := fmt.Sprintf(`"<%d>"`, g.lastValue)
	switch k := g.intN(10); {
	case history.HasLocks(g.scenario.Service.Model):
		// The run skips a release by a client that does not have the lock.
		a.What = pick(g, "acquire", "release")
	case k < 5:
		a.What = "append"
		a.Text = key + ", " + text
	case k == 5:
		a.What, a.Text = "test_and_set", fmt.Sprintf(`%s, "", %s`, key, text)
	case k == 6:
		a.What, a.Text = "put", fmt.Sprintf("%s, %s, %d", key, text, g.intN(4))
	}
	g.add(a)
}

// lostReplies drops all replies to a client, so that it has to retry.
func lostReplies(g *generator) {
	client := NodeRef{N: g.intN(g.scenario.Clients)}
	for i := range g.scenario.Servers {
		g.addForLink(CutReplies, NodeRef{N: i}, client)
	}
	for k := 1 + g.intN(2); k > 0; k-- {
		g.clientCall(client.N)
	}
	g.shortPause()
	if g.rng.Chance(0.4) {
		g.addFor(pick(g, Restart, Isolate), leader)
		g.waitForElection()
	}
	for i := range g.scenario.Servers {
		g.addForLink(HealReplies, NodeRef{N: i}, client)
	}
	g.shortPause()
}

// restartAfterLostReplies lets the servers apply an operation without the client learning about
// it, and restarts all of them.
func restartAfterLostReplies(g *generator) {
	client := NodeRef{N: g.intN(g.scenario.Clients)}
	for i := range g.scenario.Servers {
		g.addForLink(CutReplies, NodeRef{N: i}, client)
	}
	g.clientCall(client.N)
	g.start(leader, g.intN(2*max(g.snapshotEvery, 1)))
	g.wait(g.millisBetween(50, 500))
	allRestart(g)
	for i := range g.scenario.Servers {
		g.addForLink(HealReplies, NodeRef{N: i}, client)
	}
	g.shortPause()
}

// oldLeader separates the leader from the other servers, but not from the clients. A client that
// knows only this leader reads from it after others have written elsewhere.
func oldLeader(g *generator) {
	reader := NodeRef{N: g.intN(g.scenario.Clients)}
	g.clientCall(reader.N)
	g.shortPause()
	g.add(Action{Op: Partition, Group: []NodeRef{leader}})
	g.clientCall(reader.N)
	g.waitForElection()
	g.start(leader, 1+g.intN(3))
	g.wait(g.millisBetween(50, 400))
	g.clientCall(reader.N)
	g.shortPause()
	if g.rng.Chance(0.5) {
		g.addFor(Restart, leader)
	}
	g.add(Action{Op: HealAll})
}

// addServiceAssertions claims that every client gets its results after the faults have ended. The clients
// may have to finish earlier operations first, and to wait for leases.
func (g *generator) addServiceAssertions() {
	g.add(Action{Op: HasLeader, By: 6 * sim.Second})
	const within = 15 * sim.Second
	if history.HasLocks(g.scenario.Service.Model) {
		g.addLockAssertions(within)
		return
	}
	for i := range g.scenario.Clients {
		g.clientResult(i, "append", fmt.Sprintf(`"a", "<end %d>"`, i), within)
		g.clientResult(i, "get", `"a"`, within)
		g.clientResult(i, "get", `"b"`, within)
	}
	if !g.scenario.Service.CourseNetwork && g.scenario.MaxRaftState == minLogLimit {
		// Write enough to exceed the limit without snapshots.
		g.add(Action{Op: ClientCall, A: NodeRef{N: 0}, What: "append", Text: `"b", "<more.%d>" % i`,
			Count: 3 * minLogLimit / 40})
		g.clientResult(0, "get", `"b"`, within)
		g.wait(sim.Second)
		// Like the lab's tests, allow twice the limit, plus one or two entries.
		g.add(Action{Op: ShortLog, Value: 2*g.scenario.MaxRaftState + 500})
	}
}

// addLockAssertions does the same for locks.
func (g *generator) addLockAssertions(within sim.Time) {
	for i := range g.scenario.Clients {
		g.add(Action{Op: ClientCall, A: NodeRef{N: i}, What: "release", Text: `"a"`})
		g.add(Action{Op: ClientCall, A: NodeRef{N: i}, What: "release", Text: `"b"`})
	}
	for i := range g.scenario.Clients {
		g.clientResult(i, "acquire", `"a"`, within)
		g.clientResult(i, "release", `"a"`, within)
	}
	// Nobody holds a lock now. Released locks are free immediately, and locks do not affect each
	// other. Otherwise a client would have to wait for a lease, which takes 2 s.
	const free = 1500 * sim.Millisecond
	for i := range g.scenario.Clients {
		g.clientResult(i, "acquire", `"a"`, free)
		g.clientResult(i, "release", `"a"`, free)
		g.clientResult(i, "acquire", fmt.Sprintf(`"own %d"`, i), free)
	}
}

func (g *generator) clientResult(client int, what, args string, within sim.Time) {
	g.add(Action{Op: ClientResult, A: NodeRef{N: client}, What: what, Text: args, By: within})
}
