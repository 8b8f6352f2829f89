package grader

// This file limits the points that a student loses for a "latent" mistake: a forbidden action that did no damage in
// the test itself, such as granting a vote without saving it. One such bug shouldn't fail every test in which it
// occurs.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/script"
)

// A LatentMistake is an action that Raft or the lab's handout forbids, but that did no damage in the test as written.
// There are two cases:
//
//   - A server broke a rule of Raft, for example by granting a vote without saving it. The run failed only when the
//     grader repeated it and injected a fault, such as a crash, right after that action.
//   - A server violated a property in a way that the tester of MIT's course cannot see, and the run passed when it
//     was allowed to continue. For example, a deposed leader sent one more heartbeat, or a snapshot rolled the service
//     back to an older state.
//
// Such a mistake is unrelated to what the test is meant to check. For example, a server that saves twice for each
// snapshot can be crashed between the two saves in every test that takes a snapshot.
type LatentMistake struct {
	Kind   string    `json:"kind"`   // the broken rule, such as "vote-unsaved", or the check, such as "rollback"
	Passed RunResult `json:"passed"` // the same run without the injected fault, or without that check
}

// These fractions of the lab's points limit what a student loses for one kind of LatentMistake. In a lab with 100
// points, tests with that mistake fail until their part of the lab has lost at least 1 point. But a test is spared if
// the loss in the whole lab would exceed 5 points. The first test with the mistake always fails.
//
// Each part counts separately, because instructors often grade one part at a time.
const (
	partShare = 0.01
	labShare  = 0.05
)

// The type `charges` records which tests of a grading have lost their points for each kind of LatentMistake.
type charges struct {
	labPoints float64           // total points of the lab
	byKind    map[string]charge // keyed by LatentMistake.Kind
}

// A charge lists the tests that lost their points for the same kind of mistake, in the lab's order.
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

// settle decides whether the test t keeps its points despite failed runs. It must be called for the tests in the lab's
// order.
//
// The test keeps its points if each failure is a [LatentMistake] for which earlier tests already lost enough points.
// settle then returns the name of one of those earlier tests. Otherwise it returns "". If t loses its points only
// because of a LatentMistake, settle adds t to c.byKind.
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

	// Prefer to name a test in the same part of the lab, because an instructor may grade each part from a different
	// submission.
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

// waivedFailure returns a short copy of f for a test that keeps its points despite this failure. The copy omits
// f.Cause, because an instructor may hide source lines from students.
func waivedFailure(f *Failure) *Failure {
	return &Failure{
		Kind: f.Kind, Property: f.Property, Section: f.Section,
		Seed: f.Seed, Time: f.Time, Server: f.Server, Servers: f.Servers,
		Message: f.Message, Expected: f.Expected, Found: f.Found, Hints: f.Hints, Replay: f.Replay,
	}
}
