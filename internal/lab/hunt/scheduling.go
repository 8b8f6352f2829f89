package hunt

// This file generates faults that disturb the goroutines inside a server, instead of its links or its disk.
//
// None of them can make a correct server miss a limit. Each ends before the next assertion begins. And after a pause or
// a freeze, package script ignores the limit on work, and a watchdog that aborts the program.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
)

var schedulingNemeses = []nemesis{
	{generate: bursts, probability: 0.3},
	{generate: freezes, probability: 0.5},
	{generate: longPauses, probability: 0.6},
}

// generateScheduling returns a second scenario with scheduling faults for half of the seeds, and otherwise nil. The
// parameters are those of Generate.
func generateScheduling(seed uint64, service script.Service, snapshots bool) *Scenario {
	// The limits of a lock service follow from its lease, which pauses and freezes outlast.
	if seed%2 == 0 || history.HasLocks(service.Model) {
		return nil
	}

	g := newGenerator(sim.NewRNG(seed, 78), service, snapshots)
	g.choosePatterns(1, schedulingNemeses)
	g.choosePatterns(g.intN(3), slices.Concat(g.nemeses(), schedulingNemeses))
	return g.generate()
}

// maxBurstCommands limits the commands in all bursts of a scenario. A slow Raft must still be able to replicate or
// overwrite them within the time limit of a commit.
const maxBurstCommands = 150

// bursts calls the leader's Start from many goroutines at once. With a service, every client starts an operation.
//
// The calls pile up during a short freeze, so they arrive in a single step. The freeze also lifts the limits on RPCs and
// memory, which a correct Raft can exceed if each call sends all unacknowledged entries to every follower.
func bursts(g *generator) {
	const pileUp = 5 * sim.Millisecond
	g.add(Action{Op: Freeze, A: leader, By: pileUp})

	for client := range g.scenario.Clients {
		g.clientCall(client)
	}
	n := min(pick(g, 4, 16, 64, 128), maxBurstCommands-g.burstCommands)
	if g.scenario.Service.Model == "" && n > 0 {
		g.add(Action{Op: Start, A: leader, Value: g.lastValue + 1, Count: n, NoWait: true})
		g.lastValue += n
		g.burstCommands += n
	}

	g.wait(pileUp)
	g.shortPause()
}

// freezes stops a server, often the leader, while it handles commands. A long freeze outlasts an election.
func freezes(g *generator) {
	g.start(leader, 1+g.intN(3))
	g.wait(g.millisBetween(0, 3))

	during := pick(g, g.millisBetween(10, 200), g.millisBetween(300, 2500))
	g.add(Action{Op: Freeze, A: pick(g, leader, leader, g.anyServer()), By: during})
	g.wait(during)
	g.shortPause()
}

// longPauses pauses single goroutines outside their critical sections, while commands arrive and leaders change.
func longPauses(g *generator) {
	g.add(Action{Op: HoldGoroutines})
	for k := 2 + g.intN(4); k > 0; k-- {
		g.findLeader()
		g.start(leader, 1+g.intN(3))
		g.wait(g.millisBetween(50, 1500))
	}
	if g.rng.Chance(0.3) {
		g.findLeader()
		returningLeader(g)
	}
	g.add(Action{Op: ReleaseGoroutines})
}
