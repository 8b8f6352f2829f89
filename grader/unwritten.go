package grader

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/diagnosis"
)

// withoutFalseGaps returns the outcomes without any claim that a part of Raft is unwritten, if another run has
// seen that part at work. Only the plan's first tests count.
func (p *Program) withoutFalseGaps(pl *plan, tests int, outcomes []*Outcome) []*Outcome {
	var seen diagnosis.Parts
	for test := range tests {
		decisive, _ := pl.decisive(test, outcomes)
		for _, out := range decisive {
			seen |= out.Work.Seen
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
