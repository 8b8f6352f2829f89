package hunt

// This file contains the methods with which the Shrinker inspects and edits a Scenario (a sequence of faults and
// requests). None of them runs the scenario.

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
)

// unusedNumber returns a number n for which no client writes the value "<n>" yet.
func (sc *Scenario) unusedNumber() int {
	most := 0
	for i := range sc.Actions {
		for _, m := range textNumber.FindAllStringSubmatch(sc.Actions[i].Text, -1) {
			if n, err := strconv.Atoi(m[1]); err == nil {
				most = max(most, n)
			}
		}
	}
	return most + 1
}

// textNumber captures the number in a written value such as "<7>" or "<end 2>".
var textNumber = regexp.MustCompile(`"<(?:end )?(\d+)`)

// hasTimes reports whether any action is scheduled at an absolute time, instead of relative to the previous action.
func (sc *Scenario) hasTimes() bool {
	return slices.ContainsFunc(sc.Actions, func(a Action) bool { return a.At > 0 })
}

// clone returns a copy with its own Actions slice. The Group slices of the actions stay shared.
func (sc *Scenario) clone() *Scenario {
	o := *sc
	o.Actions = slices.Clone(sc.Actions)
	return &o
}

// without returns a copy of the scenario that lacks Actions[i:j]. The waiting time before each removed action is added
// to the next remaining action, so that later actions keep their times.
func (sc *Scenario) without(i, j int) *Scenario {
	o := sc.clone()
	pause := sim.Time(0)
	for _, a := range sc.Actions[i:j] {
		pause += a.Pause
	}
	o.Actions = slices.Delete(o.Actions, i, j)
	if i < len(o.Actions) && o.Actions[i].At == 0 {
		o.Actions[i].Pause += pause
	}
	return o
}

// withFixedLeader returns a copy of the scenario that lacks the FindLeader action at index i. The actions that used
// its result get fixed server numbers, as if server leaderID were the leader.
func (sc *Scenario) withFixedLeader(i, leaderID int) *Scenario {
	o := sc.without(i, i+1)
	resolve := func(x NodeRef) NodeRef {
		if x.FromLeader {
			return NodeRef{N: (leaderID + x.N) % sc.Servers}
		}
		return x
	}

	for k := i; k < len(o.Actions) && o.Actions[k].Op != FindLeader; k++ {
		a := &o.Actions[k]
		a.A, a.B = resolve(a.A), resolve(a.B)
		a.Group = slices.Clone(a.Group)
		for g := range a.Group {
			a.Group[g] = resolve(a.Group[g])
		}
	}
	return o
}

// limitClients reduces the number of clients to n, and reports whether it changed the scenario. The remaining clients
// take over the operations of the removed clients.
func (sc *Scenario) limitClients(n int) bool {
	if sc.Clients <= n {
		return false
	}
	sc.Clients = n
	for i := range sc.Actions {
		switch a := &sc.Actions[i]; a.Op {
		case ClientCall, ClientResult:
			a.A.N %= n
		case CutReplies, HealReplies:
			a.B.N %= n
		}
	}
	return true
}

// limitServers reduces the number of servers to n, and reports whether it changed the scenario. It leaves the scenario
// alone if an action is raw Starlark code (Op == Line), because it cannot renumber the servers in that code.
func (sc *Scenario) limitServers(n int) bool {
	if sc.Servers <= n || slices.ContainsFunc(sc.Actions, func(a Action) bool { return a.Op == Line }) {
		return false
	}

	sc.Servers = n
	for i := range sc.Actions {
		a := &sc.Actions[i]
		ends := []*NodeRef{&a.A, &a.B} // the references to servers, as opposed to clients
		switch a.Op {
		case ClientCall, ClientResult:
			ends = nil
		case CutReplies, HealReplies:
			ends = ends[:1]
		}
		for _, x := range ends {
			if x.N >= n {
				x.N %= n
			}
		}

		var g []NodeRef
		for _, x := range a.Group {
			x.N %= n
			if !slices.Contains(g, x) {
				g = append(g, x)
			}
		}
		a.Group = g
	}
	return true
}

// fixedTailStart returns the index from which on the Shrinker must leave the actions alone, or len(sc.Actions) if it
// may change them all.
//
// The assertions Stable, IdleTraffic and ShortLog hold only after the cluster had time to recover from the faults. To
// preserve that time, the result is the index of the EndFaults action before the last such assertion.
func (sc *Scenario) fixedTailStart() int {
	needsTail := false
	for i, a := range slices.Backward(sc.Actions) {
		switch a.Op {
		case Stable, IdleTraffic, ShortLog:
			needsTail = true
		case EndFaults:
			if needsTail {
				return i
			}
		}
	}
	return len(sc.Actions)
}

// valid reports whether a correct server can be expected to pass the scenario. Each assertion must follow an EndFaults
// for the same majority of servers, with no fault in between. Each reference to the leader must follow a FindLeader.
func (sc *Scenario) valid() bool {
	var endFaults *Action // the latest EndFaults, or nil if a fault came after it
	leaderFound := false
	for i := range sc.Actions {
		a := &sc.Actions[i]
		refersToLeader := a.Op != FindLeader && (a.A.FromLeader || a.B.FromLeader ||
			slices.ContainsFunc(a.Group, func(x NodeRef) bool { return x.FromLeader }))
		if refersToLeader && !leaderFound {
			return false
		}

		switch {
		case a.Op == FindLeader:
			leaderFound = true
		case a.Op == EndFaults:
			endFaults = a
			if a.Group != nil && len(a.Group) <= sc.Servers/2 {
				return false
			}
		case a.Op == ShortLog && sc.SnapshotEvery == 0 && sc.MaxRaftState == 0:
			return false // only snapshots keep a log short
		case a.isAssertion():
			if endFaults == nil || !slices.Equal(endFaults.Group, a.Group) {
				return false
			}
		case a.Op != Start && a.Op != ClientCall && a.Op != Wait && a.Op != Line:
			endFaults = nil
		}
	}
	return true
}

// firstBodyLine is the line number of the first action in the output of Scenario.Script("", "").
const firstBodyLine = 3

// actionAt returns the index of the action that is printed at a line such as "scenario.star:12", or -1. `paused` is
// true if that line only waits for the action's time to come.
func (sc *Scenario) actionAt(line string) (at int, paused bool) {
	_, number, _ := strings.Cut(line, ":")
	n, err := strconv.Atoi(number)
	if err != nil || n < firstBodyLine {
		return -1, false
	}

	here := firstBodyLine
	for i := range sc.Actions {
		a := &sc.Actions[i]
		if sc.pauseLine(i) != "" {
			if n == here {
				return i, true
			}
			here++
		}
		here += len(a.lines(sc.Servers))
		if n < here {
			return i, false
		}
	}
	return -1, false
}
