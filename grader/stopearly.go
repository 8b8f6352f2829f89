package grader

// The work in runaway runs after which Spec.StopEarly ends a failing grading, in loop iterations. All tests together
// take about half of it with our own Raft, and a third with our own services.
const (
	raftPatience    = 320_000_000
	servicePatience = 960_000_000
)

func (l *Lab) patience() uint64 {
	if l.Service.Model != "" {
		return servicePatience
	}
	return raftPatience
}

// testsToRun returns how many of the plan's tests a grading runs. That is all of them, until the outcomes so far
// show where Spec.StopEarly ends it. It looks at them in the lab's order, so the workers don't matter.
func (pl *plan) testsToRun(outcomes []*Outcome) int {
	if !pl.spec.StopEarly {
		return len(pl.tests)
	}
	failed, work := false, uint64(0)
	// The total is worth more than the time for the last few tests.
	for i, t := range pl.tests[:len(pl.tests)*3/4] {
		decisive, complete := pl.decisive(i, outcomes)
		if !complete {
			break
		}
		for _, out := range decisive {
			failed = failed || out.Failure != nil
			// Even the most wasteful correct solutions use only a quarter of the limit.
			if runaway := int64(out.Run.Fuel) > pl.spec.runFuel(t.Test)/4; runaway {
				work += out.Run.Fuel
			}
		}
		if failed && work > pl.patience {
			return i + 1
		}
	}
	return len(pl.tests)
}

// decisive returns the outcomes on which a test's verdict rests, and whether all of them are there. Whether
// further ones exist depends on the workers.
func (pl *plan) decisive(test int, outcomes []*Outcome) (decisive []*Outcome, complete bool) {
	t := pl.tests[test]
	own := outcomes[t.first : t.first+t.seeds]
	for k, out := range own {
		if out == nil {
			return own[:k], false
		}
		if pl.spec.skipsRest(out) {
			return own[:k+1], true
		}
	}
	return own, true
}
