package student

import (
	"testing"

	"github.com/raftlab/raftlab/internal/learn/repair"
	"github.com/raftlab/raftlab/internal/learn/steps"
)

func TestBrokenRuleTakesNoProgressAway(t *testing.T) {
	last := len(steps.All())
	for _, c := range []struct {
		name           string
		after, reached int
		brokenRule     *repair.Verdict
		mayAdvance     bool
	}{
		{"the current exam", 9, 9, &repair.Verdict{}, false},
		{"an earlier exam", 9, 10, &repair.Verdict{}, true},
		{"the last exam", last, last, &repair.Verdict{}, true},
		{"a failed test in the last exam", last, last, nil, false},
	} {
		exam := &examWatch{
			labWatch: labWatch{watchSession: &watchSession{}},
			steps:    &stepsWatch{furthest: exerciseStage(c.reached)},
			after:    steps.All()[c.after-1],
		}
		exam.last = watchResult{subject: exam, res: result("a"), brokenRule: c.brokenRule}
		if got := exam.mayAdvance(); got != c.mayAdvance {
			t.Errorf("%s: mayAdvance is %v", c.name, got)
		}
	}
}
