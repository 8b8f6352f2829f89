package explain

import (
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/vet"
)

// This file selects the findings of vet that a report shows as warnings when all tests pass.

// unreliableChecks lists the vet checks with known false positives on finished solutions. Their findings are not shown
// as warnings in a report, but the command "grade vet" still lists them.
var unreliableChecks = []string{"lockacross", "missingunlock", "staleterm"}

// maxFindings limits the length of Result.Vet.
const maxFindings = 20

// AddFindings stores vet's findings in res.Vet, unless the lab shows no hints. Call it after grader.FindRaces, so that
// a mistake is not reported both as a data race and as a finding.
func AddFindings(lab *grader.Lab, res *grader.Result, findings Findings) {
	if lab.Lab.Hints == 0 {
		return
	}

	defer func() {
		if !testing.Testing() {
			recover() // the student must get a verdict even if vet panics on their code
		}
	}()
	mergeFindings(res, findings())
}

// mergeFindings adds the reliable findings to res.Vet, except for mistakes that res already reports as a busy loop or
// a data race. A finding that explains a data race is attached to that race instead.
func mergeFindings(res *grader.Result, found []vet.Finding) {
	for _, f := range found {
		known := false
		for _, part := range res.Parts {
			for _, t := range part.Tests {
				added := addToRaces(t.Races, f)
				known = known || added || (f.Check == "busyloop" && hasBusyLoop(t))
			}
		}

		if !known && !slices.Contains(unreliableChecks, f.Check) && len(res.Vet) < maxFindings {
			res.Vet = append(res.Vet, grader.VetFinding{Check: f.Check, File: f.File, Line: f.Line, Message: f.Message})
		}
	}
}

func hasBusyLoop(t grader.TestResult) bool {
	return slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool { return len(r.BusyLoops) > 0 })
}

// addToRaces attaches the source line of a vet finding to each data race that the finding explains. It reports whether
// there was such a race.
func addToRaces(races []grader.Race, f vet.Finding) (added bool) {
	for i := range races {
		if explainsRace(f, races[i]) {
			races[i].AddShared(f.File, f.Line)
			added = true
		}
	}
	return added
}

// variableName matches a name such as rf.log.
var variableName = regexp.MustCompile(`[\pL\d_.]+`)

// explainsRace reports whether a finding and a data race describe the same mistake. The finding's expression must
// contain the variable of the race.
func explainsRace(f vet.Finding, r grader.Race) bool {
	if !slices.Contains(variableName.FindAllString(f.Expr, -1), r.Variable) {
		return false
	}
	switch f.Check {
	case "sharedlog":
		return r.Accesses[0].InCall()
	case "replyreuse", "loopclosure":
		return r.HasLine(f.File, f.Line)
	}
	return false
}
