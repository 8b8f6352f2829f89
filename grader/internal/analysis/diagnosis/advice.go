package diagnosis

// This file finds the lines for advice, in a run that has passed.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
)

// Locate returns one of the observer's steps with its lines, or nil if the tape has none for it.
func Locate(t *exectrace.Trace, known *roles.Roles, v *schema.Schema, step observer.WrongStep) *Cause {
	r := newReplay(t, known, v, replayRules)
	lines := r.blameStep(step)
	if lines == nil {
		return nil
	}
	c := &Cause{Rule: string(step.Rule), Time: step.Time, Server: step.Server, What: step.What}
	c.setKind(kindHarmless)
	c.addLines(lines())
	if c.Lines == nil {
		return nil
	}
	return c
}

// blameStep plays the tape, and returns the blame for one of the observer's steps, or nil.
func (r *replay) blameStep(step observer.WrongStep) (lines lineFinder) {
	r.observer.OnWrongStep = func(seen observer.WrongStep, index int64) {
		n := len(r.findings)
		r.handleWrongStep(seen, index)
		if seen == step && lines == nil {
			lines = r.blameFor(step, r.findings[:n], r.findings[n:])
		}
	}
	r.play()
	if step.Rule == observer.TimerKept { // only a whole run shows it, but the tape ends with the vote
		return r.blameGrant(step.Server, step.Time)
	}
	return lines
}

// blameFor returns the lines of the finding that a step has added. If the variables say more than the observer, it
// has added none, and the server's last finding about the same matter has the lines.
func (r *replay) blameFor(step observer.WrongStep, earlier, added []*finding) lineFinder {
	if len(added) > 0 {
		return added[0].lines
	}
	for _, f := range slices.Backward(earlier) {
		commitsEarly := step.Rule == observer.AppliedEarly && (f.rule == leaderCommit || f.rule == followerCommit)
		if f.server == step.Server && r.age(f.at) <= longestPause && (commitsEarly || f.rule.name == string(step.Rule)) {
			return f.lines
		}
	}
	return nil
}

// blameGrant blames the reply with which a server grants a vote at a time. It returns nil without such a reply, and
// if the handler has set a timer.
func (r *replay) blameGrant(server int, time sim.Time) lineFinder {
	for at := r.Since(time); at < len(r.Marks) && r.Time(at) == time; at++ {
		if rec := r.Record(at); rec != nil && rec.Kind == sim.RecSend && rec.Node == server {
			if c := newCall(r.calls.Of(rec.ID)); c != nil && c.Granted() && r.findTimerReset(server, c.Arrived, at) < 0 {
				return func() []Line { return append(firstLines(1, r.showReply(c)), r.showChange(server, r.Named.Vote, at)...) }
			}
		}
	}
	return nil
}

// FindWaste returns a step with lines that wastes messages again and again, or nil.
func FindWaste(t *exectrace.Trace, known *roles.Roles, v *schema.Schema) *Cause {
	r := newReplay(t, known, v, replayRules)
	r.play()
	f := bestFinding(r.findings, []topic{wasteful})
	if f == nil {
		return nil
	}
	if c := r.causeOf(f, kindWaste, f.lines()); c.Lines != nil {
		return c
	}
	return nil
}
