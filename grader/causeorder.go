package grader

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// maxSymptoms is how many distinct symptoms are examined even if the first one has used up causesCost.
const maxSymptoms = 12

// bySymptom sorts failed tests so that each symptom comes once before any comes again, and counts the symptoms.
// The first test stays first. The other symptoms begin with the shortest run, which leaves most for the rest.
func bySymptom(failed []*TestResult) (sorted []*TestResult, symptoms int) {
	var rounds [][]*TestResult
	seen := map[string]int{}
	for _, t := range failed {
		key := t.symptomKey()
		if seen[key] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[key]] = append(rounds[seen[key]], t)
		seen[key]++
	}
	if len(rounds) > 0 {
		slices.SortStableFunc(rounds[0][1:], func(a, b *TestResult) int {
			return cmp.Compare(a.failingRun().Records, b.failingRun().Records)
		})
	}
	return slices.Concat(rounds...), len(seen)
}

// costLimit returns how much the run at position i of bySymptom's order may cost, if those before it have cost spent.
func costLimit(i, symptoms, spent int) int {
	left, symptoms := causesCost-spent, min(symptoms, maxSymptoms)
	if i == 0 || i >= symptoms {
		return left
	}
	return max(left/(symptoms-i), sampleCost)
}

// valuesInMessage matches what differs between the messages of one symptom.
var valuesInMessage = regexp.MustCompile(`"[^"]*"|\d+`)

// symptomKey returns a text that is equal for tests whose failing runs look the same without a tape.
func (t *TestResult) symptomKey() string {
	f := t.Failure
	message, _, _ := strings.Cut(valuesInMessage.ReplaceAllString(f.Message.En, ""), ", ")
	key := []string{f.Property, message, f.Code}
	for _, step := range t.failingRun().WrongSteps {
		key = append(key, string(step.Rule))
	}
	slices.Sort(key[3:])
	return strings.Join(key, "\n")
}

// failingRun returns the run that a test's failure describes, or an empty one.
func (t *TestResult) failingRun() RunResult {
	if i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed }); i >= 0 {
		return t.Runs[i]
	}
	return RunResult{}
}
