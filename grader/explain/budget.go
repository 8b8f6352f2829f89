package explain

// This file decides in which order a search examines failures, and how much work each may take. The symptom of a failure
// is the information available without an execution trace, such as the violated property.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
)

// These constants limit the cost of execution traces (see package tracer).
const (
	causesCost = 1_000_000 // shared by all runs in one search, with exceptions in plan.limit
	shardsCost = 8_000_000 // for the first failure of a sharded service, which has many servers and long runs
	floodCost  = 400_000   // for a run that exceeded a budget, such as RPCs; such runs are repetitive
)

// Failures have the same "symptom" if they look alike (see symptomKey). A search examines up to maxSymptoms
// different symptoms, even if the first failure uses up all of causesCost.
const maxSymptoms = 12

// sortBySymptom orders failed tests so that each symptom appears once before any symptom repeats. For example, the
// symptoms A A B B C become A B C A B. It also returns the number of distinct symptoms.
//
// The first test stays first. The tests that introduce the other symptoms (the first B and C) are sorted by the length
// of their runs, shortest first, because their traces are the most likely to reach the failure.
func sortBySymptom(failed []*examination) (sorted []*examination, symptoms int) {
	var rounds [][]*examination // rounds[n] holds the nth test with each symptom
	seen := map[string]int{}
	for _, t := range failed {
		key := symptomKey(t.TestResult)
		if seen[key] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[key]] = append(rounds[seen[key]], t)
		seen[key]++
	}

	if len(rounds) > 0 {
		slices.SortStableFunc(rounds[0][1:], func(a, b *examination) int {
			return cmp.Compare(a.run.Records, b.run.Records)
		})
	}
	return slices.Concat(rounds...), len(seen)
}

// A plan divides the budget of a search among its failures, which are in the order of sortBySymptom.
//
// The failures are traced in rounds. A limit depends only on the cost of earlier rounds, so the traces of one round can
// be recorded at the same time, and the report is still the same for any number of workers.
type plan struct {
	failures int
	symptoms int // the number of failures in the first round, each with another symptom
	perRound int // the number of failures in each later round
}

// planForRaft returns the plan for failures of Raft with the given number of distinct symptoms.
func planForRaft(failures, symptoms int) plan {
	return plan{failures: failures, symptoms: min(symptoms, maxSymptoms), perRound: 2}
}

// planForService returns the plan for failures of a service. One such trace often needs the whole budget.
func planForService(failures int) plan { return plan{failures: failures, symptoms: 1, perRound: 1} }

// roundEnd returns the index that follows the round beginning with failure i.
func (p plan) roundEnd(i int) int {
	if i == 0 {
		return min(p.symptoms, p.failures)
	}
	return min(i+p.perRound, p.failures)
}

// limit returns the maximum cost of the execution trace for failure i, which has the given kind, and whose test has the
// given number of Raft groups. `spent` is the cost of the earlier rounds.
func (p plan) limit(i int, kind check.Kind, groups, spent int) int {
	var limit int
	switch {
	case i == 0 && groups > 1:
		limit = shardsCost
	case i == 0:
		limit = causesCost
	case i < p.symptoms:
		limit = causesCost / p.symptoms
	default:
		limit = (causesCost - spent) / p.perRound
	}

	if kind == check.Budget {
		return min(limit, floodCost)
	}
	return limit
}

// symptomKey returns a string that is equal for failures that look alike: they violate the same property at the same
// source line, and the servers broke the same rules of Raft during their runs.
func symptomKey(t *grader.TestResult) string {
	f := t.Failure
	key := []string{string(diagnosis.ExplainedProperty(f)), f.Code}
	for _, step := range t.FailingRun().WrongSteps {
		key = append(key, string(step.Rule))
	}
	slices.Sort(key[2:])
	return strings.Join(key, "\n")
}
