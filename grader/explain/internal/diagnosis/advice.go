package diagnosis

// This file finds the source lines for advice. Advice is a remark that costs no points, about a forbidden or wasteful
// step in a run that passed.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

// Locate finds the source lines behind `step`, an action that Raft forbids. It returns them as a Cause, or nil if the
// execution trace yields no lines.
func Locate(t *exectrace.Trace, known *roles.Roles, messages *schema.Schema, step observer.WrongStep) *Cause {
	r := newReplay(t, known, messages, replayRules)
	f := r.findStep(step)
	if f == nil {
		return nil
	}

	c := newCause(ruleNamed(string(step.Rule)), grader.CauseHarmless, step.Time, step.Server)
	c.Step = t.StepAt(f.at)
	c.Rule, c.What, c.Sentence = string(step.Rule), step.What, step.Sentence
	c.addLines(f.lines())
	if c.Lines == nil {
		return nil
	}
	c.pointAt(f)
	return c
}

// findStep replays the whole execution trace. It returns a finding with the lines and the place of the forbidden action
// `step`, or nil.
func (r *replay) findStep(step observer.WrongStep) (found *finding) {
	r.observer.OnWrongStep = func(seen observer.WrongStep, e observer.Evidence) {
		n := len(r.findings)
		r.handleWrongStep(seen, e)
		if !observer.IsSameStep(seen, step) || found != nil {
			return
		}
		found = r.findingFor(step, r.findings[:n], r.findings[n:])
		if at := r.now; found == nil {
			found = &finding{
				lines: func() []Line { return r.showObserved(step, e, at) },
				place: func() *place.Place { return r.placeObserved(step, e, at) },
			}
		}
	}
	r.play()

	// TimerKept means that a server granted a vote without resetting its election timer. The observer can detect that
	// only later in the run, but this trace ends at the vote. So the replay found nothing, and the vote must be looked
	// up directly.
	if step.Rule == observer.TimerKept {
		return r.findGrant(step.Server, step.Time)
	}
	return found
}

// findingFor returns the finding about the forbidden action `step`, or nil. `added` holds the findings that the
// diagnosis rules reported for this action, and `earlier` holds all previous findings.
func (r *replay) findingFor(step observer.WrongStep, earlier, added []*finding) *finding {
	if len(added) > 0 {
		return added[0]
	}

	// No diagnosis rule reported the action. That happens if a rule already detected the same mistake, more precisely,
	// from the server's variables. Use the most recent finding about that mistake on this server.
	for _, f := range slices.Backward(earlier) {
		commitsEarly := step.Rule == observer.AppliedEarly && (f.rule == leaderCommit || f.rule == followerCommit)
		if f.server == step.Server && r.age(f.at) <= longestPause && (commitsEarly || f.rule.name == string(step.Rule)) {
			return f
		}
	}
	return nil
}

// findGrant returns a finding about the vote that a server granted at the given time. It returns nil if there is no such
// vote, or if the vote's handler did reset a timer.
func (r *replay) findGrant(server int, time sim.Time) *finding {
	for at := r.Since(time); at < len(r.Marks) && r.Time(at) == time; at++ {
		if rec := r.Record(at); rec != nil && rec.Kind == sim.RecSend && rec.Node == server {
			if c := r.newCall(r.calls.Of(rec.ID)); c != nil && c.Granted() && r.findTimerReset(server, c.Arrived, at) < 0 {
				return &finding{lines: func() []Line { return r.showAction(r.findAnswer(c)) }, place: r.markAcceptance(c)}
			}
		}
	}
	return nil
}

// FindWaste returns the cause of repeatedly wasted messages, such as a leader that resends acknowledged entries. It
// returns nil if there is no such cause, or if its source lines cannot be found.
func FindWaste(t *exectrace.Trace, known *roles.Roles, messages *schema.Schema) *Cause {
	r := newReplay(t, known, messages, replayRules)
	r.play()
	f := bestFinding(r.findings, []topic{wasteful})
	if f == nil {
		return nil
	}

	if c := r.causeOf(f, grader.CauseWaste, f.lines()); c.Lines != nil {
		return c
	}
	return nil
}
