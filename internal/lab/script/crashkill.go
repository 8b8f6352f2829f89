package script

// This file calls Kill at a crash, as MIT's tester does until 2025. That tester disconnects the server, replaces its
// Persister with a copy, calls Kill, and waits for it to return. It keeps reading applyCh. The server's goroutines live
// on: their calls fail, and requests that labrpc has already let through still arrive.
//
// None of this can reach the other servers, so the killed server runs in a separate simulation, and the test's
// schedule doesn't depend on it. If Kill blocks or leads to a panic there, the grader repeats the run with
// RunConfig.KillAt. That run ends with the same call of Kill, now with a trace, and decides the verdict.

import (
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type crashKillState struct {
	endAt   int // RunConfig.KillAt
	crashes int // the number of crashes so far at which MIT's tester would call Kill

	due    bool // the test has reached the crash endAt
	victim int  // the server of that crash

	// exhausted is set once a killed server has used up its budget. Probably it spins, and so would all later ones.
	exhausted bool
}

// crash crashes server n for the test's script. It returns errEnded at the crash that RunConfig.KillAt selects.
func (r *runner) crash(n int) error {
	if !r.killsAtCrash(n) {
		r.cluster.Crash(n)
		return nil
	}

	k := &r.crashKill
	k.crashes++
	switch {
	case k.crashes == k.endAt:
		k.due, k.victim = true, n
		return errEnded
	case k.endAt != 0 || k.exhausted || r.outcome.KillAt != 0:
		r.cluster.Crash(n)
	default:
		r.crashAndTryKill(n)
	}
	return nil
}

// killsAtCrash reports whether a crash of server n comes with a call of Kill. MIT's tester never pauses goroutines or
// the reader of applyCh, so Kill may rely on both.
func (r *runner) killsAtCrash(n int) bool {
	imitates := r.has(wire.Kills) && !r.shutdown.disabled && r.test.Scenario == nil && !r.live
	return imitates && r.cluster.Up(n) && !r.pauses.active() && !r.checker.Unread(n)
}

// crashAndTryKill crashes server n, and calls its Kill outside of the run. It sets Outcome.KillAt if that goes wrong.
func (r *runner) crashAndTryKill(n int) {
	alone := r.cluster.SplitOff(n)
	if alone == nil {
		return
	}
	defer alone.Close()

	killed := r.killAlone(alone, n)
	r.crashKill.exhausted = killed.fault == sim.FaultWork
	if endsTester(killed.fault) || killed.blocks() {
		r.outcome.KillAt = r.crashKill.crashes
	}
}

// endWithKill ends the run with a call of Kill on the server that the test was about to crash.
func (r *runner) endWithKill() {
	n := r.crashKill.victim
	r.shutdown.begun, r.shutdown.killing = true, true
	r.cluster.LeaveAlone(n)
	if killed := r.killAlone(r.cluster, n); killed.blocks() && killed.fault == "" {
		r.reportBlockedKill(n)
	}

	if v := r.checker.Violation(); v != nil {
		v.Message = i18n.Sprintf(
			"after the test called Kill to crash server %d, %v", "测试调用 Kill 让服务器 %d 崩溃之后，%v", n, v.Message)
	}
}

// killAlone calls Kill on server n, the only running node of c, and waits for the consequences.
func (r *runner) killAlone(c *sim.Cluster, n int) *killedServer {
	k := r.kill(c, n)
	if k.returned {
		advance(c, afterKill, func() bool { return k.fault != "" })
	}
	return k
}
