//go:build js && wasm

package web

import (
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/i18n"
)

// races implements the JavaScript function races(outcomes). It repeats some of the graded tests with race detection,
// and returns one data race for each affected variable.
func (a *app) races(outcomes outcomeList) (raceCheck, error) {
	res, err := a.verdictOf(outcomes)
	if err != nil {
		return raceCheck{}, err
	}

	if err := grader.FindRaces(context.Background(), a.program, res, grader.Options{Workers: 1}); err != nil {
		return raceCheck{}, err
	}
	if len(res.Races()) > 0 {
		explain.AddFindings(a.program.Lab(), res, a.vetFindings)
	}
	return raceCheckOf(res), nil
}

// A raceCheck lists the data races of a grading.
type raceCheck struct {
	Races     []grader.Race `json:"races"`
	Unchecked i18n.Text     `json:"unchecked,omitzero"` // why the check was skipped, entirely or in part
	// Problems includes the races. Only after analyze() does it have the causes of the failures.
	Problems []view.Problem `json:"problems"`
}

func raceCheckOf(res *grader.Result) raceCheck {
	return raceCheck{append([]grader.Race{}, res.Races()...), res.RacesUnchecked, view.Problems(res)}
}

// vetFindings runs the static checks on the source of the loaded program. It is passed to package explain as a
// callback, so that the checks run only if their findings are needed.
func (a *app) vetFindings() []vet.Finding {
	if len(a.program.Sources()) == 0 {
		// The module was opened without its source, so a.tree is nil or belongs to an earlier program.
		return nil
	}
	found, _ := vet.Check(a.tree, a.types.Library, a.lib.Go)
	return found
}
