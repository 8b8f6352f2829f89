package grader

// This file lets a latent mistake cost points once, and not in each test that happens to contain it.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/script"
)

// A LatentMistake is a step that Raft or the handout forbids, but that did no harm under a test's own faults. Either a
// strike has turned it into a violation, or it is a snapshot that took the service back before an ordered replay.
//
// Such a step says nothing about the subject of the test. For example, a server that saves twice for each snapshot
// can be crashed between the two saves in every test that takes a snapshot.
type LatentMistake struct {
	Kind   string    `json:"kind"`   // the rule of the wrong step, or "rollback"
	Passed RunResult `json:"passed"` // the same seed without the strike, or with the rollback allowed
}

// markLatentRollback returns a failed outcome, after it has found out whether its mistake is a latent rollback. For that, it
// repeats the run and lets the service go back.
func (p *Program) markLatentRollback(ctx context.Context, t *script.Test, seed uint64, o runOptions, failed *Outcome) (*Outcome, error) {
	if !failed.rollback || !t.OnlyHarm {
		return failed, nil
	}
	allowed, err := p.runOnce(ctx, t, seed, runOptions{fuel: o.fuel, noPauses: o.noPauses, allowRollback: true})
	if err != nil {
		return nil, err
	}
	if allowed.Failure == nil {
		failed.Latent = &LatentMistake{Kind: "rollback", Passed: allowed.Run}
	}
	return failed, nil
}

// What one kind of latent mistake costs, as shares of the lab's points. Tests fail for it, in the lab's order, until
// their part has lost partShare, because courses often grade one part at a time. But no further test fails if all
// parts together would then lose more than labShare.
const (
	partShare = 0.01
	labShare  = 0.05
)

// charges records the points that latent mistakes have cost so far in one grading.
type charges struct {
	labPoints float64
	byKind    map[string]charge
}

// A charge lists the tests that have failed for one kind of latent mistake, in the lab's order.
type charge []*script.Test

// points returns the points of these tests together.
func (ch charge) points() (sum float64) {
	for _, t := range ch {
		sum += t.Points
	}
	return sum
}

// inPart returns the tests of one part.
func (ch charge) inPart(part *script.Part) charge {
	return slices.DeleteFunc(slices.Clone(ch), func(t *script.Test) bool { return t.Part != part })
}

func newCharges(lab *Lab) *charges {
	c := new(charges)
	for _, part := range lab.Parts {
		c.labPoints += part.Points
	}
	return c
}

// settle decides whether a test keeps its points although some of its runs have failed. It does if all those
// failures are latent mistakes that earlier tests have paid for. Then settle returns the name of such a test, and
// otherwise "". It must see the tests in the lab's order.
func (c *charges) settle(t *script.Test, outcomes []*Outcome) (paidBy string) {
	var kinds []string
	for _, out := range outcomes {
		switch {
		case out.Latent != nil:
			kinds = append(kinds, out.Latent.Kind)
		case out.Run.Status == Failed:
			return "" // the test fails anyway
		}
	}

	if len(kinds) == 0 {
		return ""
	}

	for _, kind := range kinds {
		if c.isPaid(c.byKind[kind], t) {
			continue
		}
		if c.byKind == nil {
			c.byKind = map[string]charge{}
		}
		c.byKind[kind] = append(c.byKind[kind], t)
		return ""
	}

	// A course may count each part from another attempt, so a test of the same part is the better one to name.
	payers := c.byKind[kinds[0]]
	first := slices.Concat(payers.inPart(t.Part), payers)[0]
	return first.Part.Name + "/" + first.Name
}

// isPaid reports whether a mistake has cost enough, so that t need not fail for it.
func (c *charges) isPaid(ch charge, t *script.Test) bool {
	partHasPaid := roundPoints(ch.inPart(t.Part).points()) >= roundPoints(partShare*c.labPoints)
	tooMuch := roundPoints(ch.points()+t.Points) > roundPoints(labShare*c.labPoints)
	return len(ch) > 0 && (partHasPaid || tooMuch)
}

// waivedFailure returns what a test that keeps its points stores of a failure. It has no cause, whose lines a course
// may withhold.
func waivedFailure(f *Failure) *Failure {
	return &Failure{
		Kind: f.Kind, Property: f.Property, Section: f.Section, Seed: f.Seed, Time: f.Time, Server: f.Server, Servers: f.Servers,
		Message: f.Message, Expected: f.Expected, Found: f.Found, Hints: f.Hints, Replay: f.Replay,
	}
}
