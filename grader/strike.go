package grader

import (
	"context"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// tryStrikes repeats a run that has passed with each strike, and returns the first outcome that shows harm, or nil.
// It stops when the repetitions together have done the work that one run may do by default.
func (p *Program) tryStrikes(ctx context.Context, t *script.Test, seed uint64, strikes []script.Strike, record bool) (*Outcome, error) {
	// Students may work on the first parts while their persistence is unfinished.
	mayRestart := t.Part.UsesDisk() && !p.isAbsent(t.Part)
	fuel := Spec{}.runFuel(t)
	for _, s := range strikes {
		if s.Restart && !mayRestart {
			continue
		}
		out, err := p.runToFailure(ctx, t, seed, runOptions{record: record, strike: &s})
		if err != nil || out.showsHarm() {
			return out, err
		}
		if fuel -= int64(out.Run.Fuel); fuel <= 0 {
			break
		}
	}
	return nil, nil
}

// showsHarm reports whether a strike has led to a safety violation or a panic. Time and work don't count, because
// the test's limits were not made for a longer run. Nor does a strike that needs the code of a later part.
func (o *Outcome) showsHarm() bool {
	fair := o.Run.Strike != nil && o.Run.Undeclared == i18n.Text{}
	return fair && (o.Failure.Kind == check.Safety || o.Failure.Property == string(check.NoPanic))
}

// strikeOf returns the strike with which a run fails, or nil.
func (p *Program) strikeOf(ctx context.Context, t *script.Test, seed uint64) (*script.Strike, error) {
	if p.lab.StrikeFile == "" || t.Scenario != nil {
		return nil, nil
	}
	out, err := p.run(ctx, t, seed, runOptions{})
	if err != nil {
		return nil, err
	}
	return out.Run.Strike, nil
}

// struckAt says why a run has left its test.
func struckAt(step *WrongStep) i18n.Text {
	return i18n.Sprintf(
		"The test's own faults did no harm. But server %d took a wrong step at %.3f s, so grade repeated the run and "+
			"caused other faults from there.",
		"测试本身的故障没有造成损害。但服务器 %d 在 %.3f 秒走错了一步，因此 grade 重复了这次运行，并从那里开始制造其他故障。",
		step.Server, float64(step.Time)/float64(sim.Second))
}
