package explain

import (
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/vet"
)

// unreliableChecks has the checks that have been wrong on finished solutions. Only grade vet shows their findings.
var unreliableChecks = []string{"lockacross", "missingunlock", "staleterm"}

// maxFindings limits Result.Vet.
const maxFindings = 20

// AddFindings sets res.Vet, for the report of a passing grading. Call it after grader.FindRaces.
func AddFindings(lab *grader.Lab, res *grader.Result, findings Findings) {
	if lab.Lab.Hints == 0 {
		return
	}
	defer func() {
		if !testing.Testing() {
			recover() // a mistake in reading untrusted code must not cost the verdict
		}
	}()
	mergeFindings(res, findings())
}

// mergeFindings sets res.Vet to the findings that say something new. One that explains a data race becomes a part of that race.
func mergeFindings(res *grader.Result, found []vet.Finding) {
	for _, f := range found {
		known := false
		for _, part := range res.Parts {
			for _, t := range part.Tests {
				known = addToRaces(t.Races, f) || known || (f.Check == "busyloop" && hasBusyLoop(t))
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

// addToRaces adds a finding's line to the races that it explains, and reports whether there are any.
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

func explainsRace(f vet.Finding, r grader.Race) bool {
	if !slices.Contains(variableName.FindAllString(f.Message.En, -1), r.Variable) {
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
