package grader

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/diagnosis"
)

// withoutFalseGaps returns the outcomes without any claim that a part of Raft is unwritten, if another run has
// seen that part at work.
func (p *Program) withoutFalseGaps(pl *plan, outcomes []*Outcome) []*Outcome {
	var seen diagnosis.Parts
	for _, t := range pl.tests {
		// Whether the runs after a decisive failure have finished depends on the workers, so they don't count.
		for _, out := range outcomes[t.first : t.first+t.seeds] {
			if out == nil {
				break
			}
			seen |= out.Work.Seen
			if pl.spec.skipsRest(out) {
				break
			}
		}
	}
	outcomes = slices.Clone(outcomes)
	for i, out := range outcomes {
		if out == nil || out.Failure == nil || out.Work.Missing&seen == 0 {
			continue
		}
		corrected, f := *out, *out.Failure
		p.fill(&f, &diagnosis.Explanation{Steps: f.Steps, Conclusion: f.Conclusion}, f.Cause)
		corrected.Failure, outcomes[i] = &f, &corrected
	}
	return outcomes
}
