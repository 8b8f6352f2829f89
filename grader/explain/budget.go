package explain

// This file decides in which order a search examines failures, and how much work each may take. The symptom of a failure
// is the information available without an execution trace, such as the violated property.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/tracer"
	"github.com/raftlab/raftlab/internal/check"
)

// These constants limit the cost of execution traces (see package tracer).
const (
	causesCost = 1_000_000 // shared by all runs in one search, with exceptions in costLimit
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
// of their runs, shortest first. That leaves as much of the shared cost limit as possible for later tests.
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

// costLimit returns the maximum cost of the execution trace for one failure. Its parameters are:
//
//   - kind: the kind of the failure
//   - groups: the number of Raft groups in the failed test
//   - i: the index of the test in the result of sortBySymptom
//   - symptoms: the number of distinct symptoms among all failures
//   - spent: the total cost of the earlier traces
func costLimit(kind check.Kind, groups, i, symptoms, spent int) int {
	if i == 0 && kind != check.Budget && groups > 1 {
		return shardsCost
	}

	limit := causesCost - spent
	symptoms = min(symptoms, maxSymptoms)
	if 0 < i && i < symptoms { // leave an equal share for each remaining symptom
		limit = max(limit/(symptoms-i), tracer.SampleCost)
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
