package grader

// This file limits the points that a latent mistake costs, so that one bug doesn't fail every test in which it
// happens to occur.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/script"
)

// A LatentMistake is an action that Raft or the lab's handout forbids, but that did no damage in the test as written.
// There are two cases:
//
//   - A server took a wrong step, such as granting a vote without saving it. That led to a violation only when the
//     grader repeated the run and injected a targeted fault right after the step.
//   - A snapshot rolled the service back to an older state, but the later entries were then applied again in order.
//
// Such a mistake is unrelated to the subject of the test. For example, a server that saves twice for each snapshot can
// be crashed between the two saves in every test that takes a snapshot.
type LatentMistake struct {
	Kind   string    `json:"kind"`   // the Rule of the WrongStep, or "rollback"
	Passed RunResult `json:"passed"` // the same run without the targeted fault, or with the rollback allowed
}

// markLatentRollback sets the field Latent of a failed outcome if the only reason for the failure is a snapshot that
// rolled the service back. To find out, it repeats the run with rollbacks allowed. It returns the outcome that it was
// given.
func (p *Program) markLatentRollback(
	ctx context.Context, t *script.Test, seed uint64, o runOptions, failed *Outcome,
) (*Outcome, error) {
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

// These fractions of the lab's total points limit the cost of one kind of latent mistake. Within each part, tests fail
// for the mistake until the part has lost at least partShare. Each part counts separately, because courses often grade
// one part at a time. However, a test is spared if the loss over all parts would exceed labShare. The first test with
// the mistake always fails.
const (
	partShare = 0.01
	labShare  = 0.05
)

// The type charges records the points that latent mistakes have cost so far in one grading.
type charges struct {
	labPoints float64           // total points of the lab
	byKind    map[string]charge // keyed by LatentMistake.Kind
}

// A charge lists the tests that have failed for one kind of latent mistake, in the lab's order.
type charge []*script.Test

// points returns the total points of the tests in ch.
func (ch charge) points() (sum float64) {
	for _, t := range ch {
		sum += t.Points
	}
	return sum
}

// inPart returns the tests in ch that belong to part.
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

// settle decides whether t keeps its points despite failed runs. It must be called for the tests in the lab's order.
//
// t keeps its points if all its failures are latent mistakes, and earlier tests already lost enough points for them.
// settle then returns the name of one of those earlier tests, and otherwise "". If t loses its points only because of
// a latent mistake, settle records that loss.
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

	// Prefer to name a test of the same part, because a course may grade each part from a different submission.
	payers := c.byKind[kinds[0]]
	first := slices.Concat(payers.inPart(t.Part), payers)[0]
	return first.Part.Name + "/" + first.Name
}

// isPaid reports whether the tests in ch lost enough points for their mistake, so that t need not fail for it too.
func (c *charges) isPaid(ch charge, t *script.Test) bool {
	partHasPaid := roundPoints(ch.inPart(t.Part).points()) >= roundPoints(partShare*c.labPoints)
	tooMuch := roundPoints(ch.points()+t.Points) > roundPoints(labShare*c.labPoints)
	return len(ch) > 0 && (partHasPaid || tooMuch)
}

// waivedFailure returns a summary of f for TestResult.Waived. It omits the cause, because a course may hide source
// lines from students.
func waivedFailure(f *Failure) *Failure {
	return &Failure{
		Kind: f.Kind, Property: f.Property, Section: f.Section,
		Seed: f.Seed, Time: f.Time, Server: f.Server, Servers: f.Servers,
		Message: f.Message, Expected: f.Expected, Found: f.Found, Hints: f.Hints, Replay: f.Replay,
	}
}
