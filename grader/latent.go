package grader

// This file lets a latent mistake cost points once, and not in each test that happens to contain it.

import (
	"context"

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

// weighRollback returns a failed outcome, after it has found out whether its mistake is a latent rollback. For that, it
// repeats the run and lets the service go back.
func (p *Program) weighRollback(ctx context.Context, t *script.Test, seed uint64, o runOptions, failed *Outcome) (*Outcome, error) {
	if !failed.rollback || !t.OnlyHarm {
		return failed, nil
	}
	allowed, err := p.runOnce(ctx, t, seed, runOptions{fuel: o.fuel, noHolds: o.noHolds, allowRollback: true})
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
	byKind    map[string]*charge
}

// A charge is the cost of one kind of latent mistake.
type charge struct {
	firstTest string // that has failed for it, as "part/test"
	total     float64
	byPart    map[*script.Part]float64
}

func newCharges(lab *Lab) *charges {
	c := new(charges)
	for _, part := range lab.Parts {
		c.labPoints += part.Points
	}
	return c
}

// settle decides whether a test keeps its points although some of its runs have failed. It does if all those
// failures are latent mistakes that earlier tests have paid for. Then settle returns the name of the first one, and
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

	for _, kind := range kinds {
		if !c.isPaid(kind, t) {
			c.add(kind, t)
			return ""
		}
	}
	if len(kinds) == 0 {
		return ""
	}
	return c.byKind[kinds[0]].firstTest
}

func (c *charges) isPaid(kind string, t *script.Test) bool {
	ch := c.byKind[kind]
	if ch == nil {
		return false
	}
	partHasPaid := rounded(ch.byPart[t.Part]) >= rounded(partShare*c.labPoints)
	tooMuch := rounded(ch.total+t.Points) > rounded(labShare*c.labPoints)
	return partHasPaid || tooMuch
}

func (c *charges) add(kind string, t *script.Test) {
	if c.byKind == nil {
		c.byKind = map[string]*charge{}
	}
	if c.byKind[kind] == nil {
		c.byKind[kind] = &charge{firstTest: t.Part.Name + "/" + t.Name, byPart: map[*script.Part]float64{}}
	}
	ch := c.byKind[kind]
	ch.total += t.Points
	ch.byPart[t.Part] += t.Points
}

// waived returns what a test that keeps its points stores of a failure. It has no lines, which a course may withhold.
func waived(f *Failure) *Failure {
	return &Failure{
		Kind: f.Kind, Property: f.Property, Section: f.Section, Seed: f.Seed, Time: f.Time, Server: f.Server,
		Message: f.Message, Expected: f.Expected, Found: f.Found, Replay: f.Replay,
	}
}
