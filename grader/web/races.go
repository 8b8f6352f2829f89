//go:build js && wasm

package web

import (
	"context"
	"syscall/js"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/i18n"
)

// races implements the JavaScript function races(outcomes). It repeats some of the graded tests with race detection,
// and returns one data race for each affected variable.
func (a *app) races(args []js.Value) (any, error) {
	res, err := a.verdictOf(args[0].String())
	if err != nil {
		return nil, err
	}

	if err := grader.FindRaces(context.Background(), a.program, res, grader.Options{Workers: 1}); err != nil {
		return nil, err
	}
	if len(res.Races()) > 0 {
		explain.AddFindings(a.program.Lab(), res, a.vetFindings)
	}
	return racesJSON(res), nil
}

func racesJSON(res *grader.Result) any {
	return toJSON(struct {
		Races     []grader.Race  `json:"races"`
		Unchecked i18n.Text      `json:"unchecked,omitzero"`
		Problems  []view.Problem `json:"problems"`
	}{append([]grader.Race{}, res.Races()...), res.RacesUnchecked, view.Problems(res)})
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
