package script

// This file stops a test that loops forever. It counts Starlark's steps instead of wall time, so a test stops at the
// same line on every machine.

import (
	"fmt"

	"go.starlark.net/starlark"
)

const (
	// maxSteps limits the steps of a thread in the whole run.
	maxSteps = 100_000_000
	// pollingSteps is the number of steps at one virtual time after which a thread is probably in a polling loop.
	pollingSteps = 3_000_000
	// stepsPerCheck is the number of steps between two checks of these limits.
	stepsPerCheck = 1000
)

// limitSteps makes the thread fail with a mistake in the lab if it exceeds maxSteps.
//
// On the reference Raft, where authors try their tests, a thread already fails after pollingSteps. A student's run must
// go on: the test may only be busy, for example with the many messages that the student's program sent.
func (r *runner) limitSteps(th *starlark.Thread) {
	instant := r.cluster.Now()
	stepsBefore := uint64(0) // the thread's steps at its first check in this instant

	th.SetMaxExecutionSteps(stepsPerCheck)
	th.OnMaxSteps = func(*starlark.Thread) {
		if now := r.cluster.Now(); now != instant {
			instant = now
			stepsBefore = th.Steps
		}

		polls := th.Steps-stepsBefore >= pollingSteps
		exhausted := th.Steps >= maxSteps
		switch {
		case polls && (r.reference || exhausted):
			r.stopLoop(th)
		case exhausted:
			th.Cancel("too many steps")
		default:
			th.SetMaxExecutionSteps(th.Steps + stepsPerCheck)
		}
	}
}

// stopLoop ends the run of a thread that loops without waiting.
//
// The thread may be inside a function that the loop calls, or at an instruction for which Starlark records no line. To
// find a line of the loop itself, stopLoop follows the thread a little longer, and takes the last line that it reaches
// in the outermost function. A loop such as "while True: pass" has no recorded line at all, and gets an earlier one.
func (r *runner) stopLoop(th *starlark.Thread) {
	end := th.Steps + stepsPerCheck
	depth := th.CallStackDepth()
	pos := th.CallFrame(0).Pos

	// The thread is already past its limit, so Starlark calls this function at every step.
	th.OnMaxSteps = func(*starlark.Thread) {
		if d, p := th.CallStackDepth(), th.CallFrame(0).Pos; d < depth || (d == depth && p.Line > pos.Line) {
			depth = d
			pos = p
		}
		if th.Steps < end {
			return
		}

		r.outcome.Err = &Error{fmt.Sprintf("%s:%d", pos.Filename(), pos.Line), fmt.Sprintf(
			"a loop at or after this line took over %d million steps without waiting. Virtual time passes only in waits, "+
				"so nothing changes while a loop polls. Use c.wait_until, or add c.sleep(10 * ms) to the loop",
			pollingSteps/1_000_000)}
		th.Cancel("the test loops")
	}
}
