package grader

import (
	"cmp"
	"context"
	"fmt"
	"math"
)

// FailureRates is the result of [Soak]: the failure rate of each test over many seeds. The same program and spec give
// the same rates.
type FailureRates struct {
	Grader string `json:"grader"`
	Lab    string `json:"lab"`
	Module string `json:"module,omitempty"` // SHA-256 of the compiled submission
	Seed   uint64 `json:"seed"`             // first seed
	Seeds  int    `json:"seeds"`            // number of seeds that every test completed

	// Next is the first seed that some test has not completed. A later Soak can continue from it.
	Next uint64 `json:"next"`

	Tests []FailureRate `json:"tests"`
}

// FailureRate counts the failed runs of one test.
type FailureRate struct {
	Part   string `json:"part"`
	Name   string `json:"name"`
	Runs   int    `json:"runs"`
	Failed int    `json:"failed"`

	// Rate is Failed/Runs. The true rate is between Low and High with a confidence of
	// 95 % (Wilson's interval).
	Rate float64 `json:"rate"`
	Low  float64 `json:"low"`
	High float64 `json:"high"`

	Seeds      []uint64       `json:"seeds,omitempty"`      // failing seeds, in ascending order
	Properties map[string]int `json:"properties,omitempty"` // number of failures, by violated property
	First      *Failure       `json:"failure,omitempty"`    // failure of Seeds[0], or nil
}

// Soak runs each selected test with s.Seeds seeds (at least one), and returns the failure rates. It starts all tests
// with the first seed, then all tests with the second seed, and so on. If ctx is done, it returns the rates over the
// finished runs together with ctx's error. Other errors are the same as for [Grade].
func Soak(ctx context.Context, p *Program, s Spec, o Options) (*FailureRates, error) {
	s.Seeds = max(s.Seeds, 1)
	s.FailFast, s.StopEarly = false, false
	pl, err := p.completePlan(s)
	if err != nil {
		return nil, err
	}

	outcomes := make([]*Outcome, len(pl.runs))
	err = p.runAll(ctx, pl, outcomes, o)
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	for _, out := range outcomes {
		if out != nil && out.Run.Status == NotGraded {
			return nil, fmt.Errorf("%w: %s", ErrEngine, out.Failure.Message.En)
		}
	}

	// After a cancellation, some tests have finished more seeds than others.
	seeds := s.Seeds
	for _, t := range pl.tests {
		for k := range seeds {
			if outcomes[t.first+k] == nil {
				seeds = k
				break
			}
		}
	}

	res := &FailureRates{
		Grader: Version(), Lab: p.lab.Name, Module: p.ModuleHash(),
		Seed: pl.spec.Seed, Seeds: seeds, Next: pl.spec.Seed + uint64(seeds),
	}
	for _, t := range pl.tests {
		res.Tests = append(res.Tests, failureRate(t, outcomes[t.first:t.first+t.seeds]))
	}
	return res, ctx.Err()
}

func failureRate(t plannedTest, outcomes []*Outcome) FailureRate {
	res := FailureRate{Part: t.Part.Name, Name: t.Name}
	for _, o := range outcomes {
		if o == nil {
			continue
		}
		res.Runs++
		if o.Failure == nil {
			continue
		}
		if res.Properties == nil {
			res.Properties = make(map[string]int)
		}
		res.Failed++
		res.Seeds = append(res.Seeds, o.Run.Seed)
		res.Properties[o.Failure.Property]++
		res.First = cmp.Or(res.First, o.Failure)
	}
	if res.Runs > 0 {
		res.Rate = float64(res.Failed) / float64(res.Runs)
	}
	res.Low, res.High = Wilson(res.Failed, res.Runs)
	return res
}

// Wilson returns the 95 % confidence interval for a rate of k in n trials, using the score interval of E. B. Wilson
// (1927). It remains useful for small n and for k = 0.
func Wilson(k, n int) (low, high float64) {
	if n == 0 {
		return 0, 1
	}

	const z = 1.959963984540054 // the 97.5th percentile of the standard normal distribution
	p := float64(k) / float64(n)
	m := float64(n)
	centre := p + z*z/(2*m)
	half := z * math.Sqrt(p*(1-p)/m+z*z/(4*m*m))
	low = (centre - half) / (1 + z*z/m)
	high = (centre + half) / (1 + z*z/m)

	if k == 0 {
		low = 0
	}
	if k == n {
		high = 1
	}
	return low, high
}
