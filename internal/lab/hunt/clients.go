package hunt

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
)

// This file generates the parts of a random scenario that are specific to a service, such as a key/value store or a
// lock service. With a service, the commands come from clients, and every client must get its answers in the end.

// minLogLimit is the lowest maxraftstate that a random scenario gives to a service, in bytes. A log entry takes about
// 40 bytes.
const minLogLimit = 800

// useService adds clients to the scenario, and adapts its network and snapshot settings to the service.
func (g *generator) useService() {
	g.scenario.Clients = 1 + g.intN(4)
	if g.scenario.Service.CourseNetwork {
		g.scenario.Net.Dup = 0 // the network of MIT's service tests never duplicates a message
	}

	// A service takes a snapshot when its log reaches a size in bytes, not after a number of commands. But the code
	// that generates faults needs to know how many commands lead to a snapshot, so estimate g.snapshotEvery from the
	// size.
	if g.snapshotEvery > 0 {
		g.scenario.SnapshotEvery = 0
		g.scenario.MaxRaftState = pick(g, minLogLimit, 1500, 3000)
		g.snapshotEvery = g.scenario.MaxRaftState / 200
	}
}

// clientNemeses lists the generators for sequences of faults that involve clients.
var clientNemeses = []nemesis{
	{generate: lostReplies, probability: 0.5},
	{generate: oldLeader, probability: 0.5},
	{generate: restartAfterLostReplies, probability: 0.5},
}

// clientKeys are the keys and lock names of random operations. There are few of them, so that clients collide. "a" is
// listed twice to make it more likely.
var clientKeys = []string{"a", "a", "b"}

// clientCall adds an action that starts a random operation on a client. Each written value is unique, such as "<7>".
func (g *generator) clientCall(client int) {
	key := fmt.Sprintf("%q", pick(g, clientKeys...))
	a := Action{Op: ClientCall, A: NodeRef{N: client}, What: "get", Text: key}
	g.lastValue++
	text := fmt.Sprintf(`"<%d>"`, g.lastValue)

	switch k := g.intN(10); {
	case history.HasLocks(g.scenario.Service.Model):
		// Any order is fine, because the run skips a release if the client does not hold the lock.
		a.What = pick(g, "acquire", "release")
	case k < 5:
		a.What = "append"
		a.Text = key + ", " + text
	case k == 5:
		a.What = "test_and_set"
		a.Text = fmt.Sprintf(`%s, "", %s`, key, text)
	case k == 6:
		a.What = "put"
		a.Text = fmt.Sprintf("%s, %s, %d", key, text, g.intN(4))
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

// restartAfterLostReplies lets the servers apply a client's operation but drops their replies. It then restarts all
// servers, so that the client's retry arrives after the restart.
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

// oldLeader separates the leader from the other servers, but not from the clients. A client that still uses the old
// leader may then get a stale read after other clients wrote through the new leader.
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

// clientDeadline is the tests' time limit for an operation. It also allows for clients that first have to finish
// earlier operations or wait for a lease to expire.
const clientDeadline = 20 * sim.Second

// addServiceAssertions asserts that every client gets its results after the faults end.
func (g *generator) addServiceAssertions() {
	g.add(Action{Op: HasLeader, By: 6 * sim.Second})
	if history.HasLocks(g.scenario.Service.Model) {
		g.addLockAssertions()
		return
	}

	workers := g.scenario.Clients
	if g.scenario.Service.CourseNetwork {
		g.addWriter()
	}
	for i := range workers {
		g.clientResult(i, "append", fmt.Sprintf(`"a", "<end %d>"`, i), clientDeadline)
		g.clientResult(i, "get", `"a"`, clientDeadline)
		g.clientResult(i, "get", `"b"`, clientDeadline)
	}

	if !g.scenario.Service.CourseNetwork && g.scenario.MaxRaftState == minLogLimit {
		// Write so much that a service without snapshots would exceed the size limit of the log.
		g.add(Action{Op: ClientCall, A: NodeRef{N: 0}, What: "append", Text: `"b", "<more.%d>" % i`,
			Count: 3 * minLogLimit / 40})
		g.clientResult(0, "get", `"b"`, clientDeadline)
		g.wait(sim.Second)
		// Allow twice MaxRaftState, as the lab's tests do, plus some room for one or two more entries.
		g.add(Action{Op: ShortLog, Value: 2*g.scenario.MaxRaftState + 500})
	}
}

// addWriter adds a client that keeps writing another key in the background, as in the endings of the lab's tests. MIT
// allows a deposed leader to keep a request until it applies an entry at the request's index.
func (g *generator) addWriter() {
	const pause = 400 * sim.Millisecond
	writer := NodeRef{N: g.scenario.Clients}
	g.scenario.Clients++

	g.wait(sim.Second) // the writer itself must not reach a leader that has yet to learn of the new term
	g.add(Action{Op: ClientCall, A: writer, What: "append", Text: `"other", "<other.%d>" % i`,
		Count: int(2 * clientDeadline / pause), By: pause})
}

// addLockAssertions asserts that every client of a lock service can acquire and release locks after the faults end.
func (g *generator) addLockAssertions() {
	for i := range g.scenario.Clients {
		g.add(Action{Op: ClientCall, A: NodeRef{N: i}, What: "release", Text: `"a"`})
		g.add(Action{Op: ClientCall, A: NodeRef{N: i}, What: "release", Text: `"b"`})
	}
	for i := range g.scenario.Clients {
		g.clientResult(i, "acquire", `"a"`, clientDeadline)
		g.clientResult(i, "release", `"a"`, clientDeadline)
	}

	// No client holds a lock now. A released lock must be free immediately, and locks must not affect each other. A
	// service that gets this wrong makes a client wait 2 s for a lease to expire, so allow each operation less than 2
	// s.
	const free = 1500 * sim.Millisecond
	for i := range g.scenario.Clients {
		g.clientResult(i, "acquire", `"a"`, free)
		g.clientResult(i, "release", `"a"`, free)
		g.clientResult(i, "acquire", fmt.Sprintf(`"own %d"`, i), free)
	}
}

// clientResult asserts that a client's operation returns within the time limit. `what` names the operation, such as
// "get", and args contains its arguments as Starlark.
func (g *generator) clientResult(client int, what, args string, within sim.Time) {
	g.add(Action{Op: ClientResult, A: NodeRef{N: client}, What: what, Text: args, By: within})
}
