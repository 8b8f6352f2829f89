package script

// This file ends a passing test with calls of Kill, as MIT's tester does until 2025. That tester hangs if Kill blocks,
// and ends if a goroutine panics afterwards. It notices nothing else about a killed server, not even a busy loop.

import (
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const (
	// beforeKill lets the servers finish their work. Our tests end in the instant of the last commit. MIT's tester polls,
	// so it rarely kills a server that is in the middle of applying an entry.
	beforeKill = 100 * sim.Millisecond
	// afterKill lets goroutines wake up from their sleep, and notice that they were killed.
	afterKill = 500 * sim.Millisecond
	// slowKill is longer than an election timeout, so a Kill that only waits for sleeping goroutines is not slow.
	slowKill = 2 * sim.Second
)

// atShutdown is the value of KillAt that stands for the end of the test, instead of a crash.
const atShutdown = -1

type shutdownState struct {
	disabled       bool // RunConfig.NoKill
	racesWithStart bool // the test has crashed a server while other threads could call Start

	begun   bool // the test itself is over
	killing bool // a panic now counts as a consequence of Kill
	faulted bool // a node's program has ended since the shutdown began
}

// untilShutdown passes on the records of the test itself. From the shutdown, it passes on only panics and exits.
type untilShutdown struct {
	watcher sim.Watcher
	state   *shutdownState
}

func (w untilShutdown) Watch(rec *sim.Record) {
	switch {
	case !w.state.begun:
		w.watcher.Watch(rec)
	case rec.Kind == sim.RecFault:
		w.state.faulted = true
		endedByKill := w.state.killing && endsTester(rec.Name)
		if endedByKill || rec.Name == sim.FaultEngine { // a cancelled run must not count as passed
			w.watcher.Watch(rec)
		}
	}
}

// endsTester reports whether a server's fault, such as sim.FaultPanic, would end the process of MIT's tester.
func endsTester(fault string) bool { return fault == sim.FaultPanic || fault == sim.FaultExit }

// needsShutdown reports whether the test has passed so far, and should end with calls of Kill.
func (r *runner) needsShutdown() bool {
	passed := r.checker.Violation() == nil && r.outcome.Err == nil && r.outcome.Excused == nil && !r.faultPlan.due
	return passed && r.has(wire.Kills) && !r.shutdown.disabled
}

// shutDown disconnects and kills all running servers.
func (r *runner) shutDown() {
	r.shutdown.begun = true
	r.emitLine(r.test.Pos)
	for client := r.cluster.Servers(); client < r.cluster.Nodes(); client++ {
		r.cluster.Crash(client)
	}
	r.cluster.Cut(-1, -1)
	r.thawAll()
	r.runShutdown(beforeKill, new(bool))

	r.shutdown.killing = true
	for n := 0; n < r.cluster.Servers() && !r.shutdown.faulted; n++ {
		if !r.killAtEnd(n) {
			return
		}
	}

	r.runShutdown(afterKill, new(bool))
	if v := r.checker.Violation(); v != nil {
		v.Message = i18n.Sprintf("after the test called Kill, %v", "测试调用 Kill 之后，%v", v.Message)
		return
	}
	r.tryStartAfterKill()
}

// killAtEnd calls Kill on server n, and reports whether the shutdown can go on.
func (r *runner) killAtEnd(n int) bool {
	began := r.cluster.Now()
	killed := r.kill(r.cluster, n)
	if killed.blocks() && killed.fault == "" {
		// blocksAlone removes the server from the run, but the report needs its goroutines. So only a repetition with
		// RunConfig.KillAt fails, and so does a scenario that was shrunk from such a repetition.
		if r.crashKill.endAt == atShutdown || r.test.Scenario != nil {
			r.reportBlockedKill(n)
			return false
		}
		if r.blocksAlone(killed) {
			r.outcome.KillAt = atShutdown
			return false
		}
	}

	// Unlike at a crash, calls take as long here as at MIT: up to 7 s in Raft's tests, and 100 ms in those of services.
	if killed.returned && killed.callFailed && r.cluster.Now()-began > slowKill && !r.lab.Service.CourseNetwork {
		r.adviseSlowKill(n)
	}
	return true
}

// blocksAlone disconnects a killed server as at a crash, and reports whether Kill still blocks. While the links are
// only cut, even a correct Kill can outlast stallTimeout: a call that the test has blocked never returns, and each
// retry of another call can take 7 s.
func (r *runner) blocksAlone(killed *killedServer) bool {
	alone := r.cluster.SplitOff(killed.node)
	if alone == nil {
		return false
	}
	defer alone.Close()

	alone.AddWatcher(killed)
	advance(alone, stallTimeout, killed.isOver)
	return killed.blocks()
}

// adviseSlowKill gives advice that reports turn into the warning "go test may fail". MIT's TestFigure8 crashes many
// more leaders than ours, and the time in Kill counts toward its limit.
func (r *runner) adviseSlowKill(n int) {
	r.advise(&check.Violation{
		Property: check.KillStops, Server: n, Peer: -1,
		Message: i18n.Sprintf(
			"Kill on server %d takes over %d s while its RPCs are in flight, so a test with many crashes can time out",
			"还有 RPC 未返回时，服务器 %d 上的 Kill 用时超过 %d 秒，崩溃次数多的测试可能因此超时", n, slowKill/sim.Second),
		Expected: i18n.New(
			"Kill doesn't wait for RPCs, because a disconnected server's Call can take 7 s",
			"Kill 不等待 RPC，因为服务器断开后，一次 Call 可能长达 7 秒"),
	})
}

// tryStartAfterKill gives advice if Start doesn't work on a killed server. It never fails the test, because MIT's tester
// makes such a call only if a client's Start happens to overlap with a crash.
func (r *runner) tryStartAfterKill() {
	if !r.shutdown.racesWithStart || r.lab.Service.Model != "" {
		return
	}

	r.shutdown.killing = false
	if n, blocked := r.firstBlockedStart(); blocked {
		r.advise(&check.Violation{
			Property: check.KillStops, Server: n, Peer: -1,
			Message:  i18n.Sprintf("Start blocks or panics on server %d after Kill", "Kill 之后，服务器 %d 上的 Start 阻塞或发生 panic", n),
			Expected: i18n.New("Start returns false on a killed server", "在已被 Kill 的服务器上，Start 返回 false"),
		})
	}
}

// firstBlockedStart calls Start on each killed server, and returns the first that doesn't answer.
func (r *runner) firstBlockedStart() (server int, found bool) {
	for n := 0; n < r.cluster.Servers() && !r.shutdown.faulted; n++ {
		answered := false
		onAnswer := func(*sim.Effect) { answered = true }
		if r.cluster.Request(n, string(request.Kill), wire.StartAfterKill, nil, onAnswer) == 0 {
			continue
		}
		r.runShutdown(stallTimeout, &answered)
		if !answered && !r.shutdown.faulted {
			return n, true
		}
	}
	return 0, false
}

// runShutdown advances the simulation by d, but stops as soon as *done is set or a program ends.
func (r *runner) runShutdown(d sim.Time, done *bool) {
	advance(r.cluster, d, func() bool { return *done || r.shutdown.faulted })
}

// advance runs c for the duration d, or until done returns true.
func advance(c *sim.Cluster, d sim.Time, done func() bool) {
	end := c.Now() + d
	c.At(end, func() {})
	for !done() && c.Next() <= end {
		c.Step()
	}
}
