package report

// This file connects a failure with a data race on the variable that its cause is about. A failed run is not checked for
// races, so the race comes from another run, and nothing proves that it caused the failure.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
)

// writeRelatedRace writes the access that most likely needs a lock, if res has a data race on the variable of f's cause.
func (r *Report) writeRelatedRace(res *grader.Result, f *grader.Failure) {
	race := findRelatedRace(res, f.Cause)
	if race == nil {
		return
	}

	text := i18n.Sprintf("%s also has a data race, seen in %s. That can cause such a failure.",
		"%s 上还有数据竞争（见于 %s），它可能造成这类失败。", race.Variable, race.Test)
	r.writeSentence(text, r.style.liveness)
	if sides := race.Sides(); sides != nil {
		r.writeSentence(sides[0].What, r.style.plain)
		r.quote("  ", []view.Line{view.RaceLine(*race, 0)})
	}
}

// findRelatedRace returns a data race on the variable that c is about, or nil. c may be nil.
func findRelatedRace(res *grader.Result, c *grader.Cause) *grader.Race {
	// Missing code and unmatched Decode calls lose the value with or without a race.
	if c == nil || c.Omission != nil || c.Encoding != nil {
		return nil
	}
	races := res.Races()
	i := slices.IndexFunc(races, func(race grader.Race) bool { return isAbout(c, race.Variable) })
	if i < 0 {
		return nil
	}
	return &races[i]
}

// isAbout reports whether c is about the loss of a variable such as rf.log, or about an assignment to it.
func isAbout(c *grader.Cause, variable string) bool {
	if c.Lost != "" {
		return strings.HasSuffix(variable, "."+c.Lost)
	}
	return c.Place != nil && c.Place.Verb == grader.Assigns && c.Place.Object == variable
}
