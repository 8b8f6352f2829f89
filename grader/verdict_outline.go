package grader

// This file reduces a result to the facts that decide its points.

import "slices"

// Outline returns a copy of r without the runs and the explanations, which are nearly all of its size. The outline earns
// the same points as r under any course file, also with [Lab.EnforceAdvice]. It can't be shown in a report.
//
// A part's outline has no hashes or times, so all programs that pass a part without advice have the same one.
func (r *Result) Outline() *Result {
	out := &Result{
		Format: r.Format, Rules: r.Rules, Lab: r.Lab, Edition: r.Edition,
		Status: r.Status, Points: r.Points, Max: r.Max, Hash: r.Hash,
	}
	for _, p := range r.Parts {
		part := PartResult{Name: p.Name, Status: p.Status, Points: p.Points, Max: p.Max}
		for _, t := range p.Tests {
			part.Tests = append(part.Tests, t.outline())
		}
		out.Parts = append(out.Parts, part)
	}
	return out
}

func (t *TestResult) outline() TestResult {
	out := TestResult{
		Name: t.Name, Part: t.Part, Status: t.Status,
		Points: t.Points, FloorPoints: t.FloorPoints, SetsFloor: t.SetsFloor, Max: t.Max,
		Failure: t.Failure.outline(), BuildError: t.BuildError,
		Mistake: t.Mistake, SameMistakeAs: t.SameMistakeAs, Waived: t.Waived.outline(),
	}

	// EnforceAdvice needs to know only whether there is any advice. It skips the failed runs of a waived failure, so
	// the runs keep their status.
	for _, run := range t.Runs {
		isKnown := func(other RunResult) bool { return other.Status == run.Status }
		if v := run.firstAdvice(); v != nil && !slices.ContainsFunc(out.Runs, isKnown) {
			harmless := []HarmlessViolation{{Property: v.Property}}
			out.Runs = append(out.Runs, RunResult{Seed: run.Seed, Status: run.Status, Harmless: harmless})
		}
	}
	if len(t.Races) > 0 {
		out.Races = t.Races[:1]
	}
	return out
}

// outline returns nil if f is nil.
func (f *Failure) outline() *Failure {
	if f == nil {
		return nil
	}
	return &Failure{Violation: Violation{Kind: f.Kind, Message: f.Message, Withheld: f.Withheld}}
}
