package diagnosis

// This file finds other places in the student's code that make the same mistake as the cause of a failure. For
// example, two RPC handlers may both forget to save the term.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
)

const (
	maxOthers   = 2  // the maximum length of Cause.Others
	maxExamined = 40 // the maximum number of findings to examine, because each needs a search through the trace
)

// findOthers returns a Cause for each of a few other functions that make the same mistake as c. A "finding" is one
// occurrence of a mistake in the run, and f is the occurrence that c describes.
func (r *replay) findOthers(c *Cause, f *finding) (others []grader.Cause) {
	if c.Lines == nil {
		return nil
	}

	same := slices.DeleteFunc(slices.Clone(r.findings), func(o *finding) bool { return !o.isSameMistake(f) })
	named := slices.Clone(c.Lines)
	// If there are too many findings, take an evenly spaced sample.
	for i := 0; i < len(same) && len(others) < maxOthers; i += 1 + len(same)/maxExamined {
		other := r.causeOf(same[i], grader.CauseUnrelated, same[i].lines())
		if other.Lines != nil && !sharesCode(other.Lines, named) {
			other.Prints = nil
			if !other.listsPlace() {
				other.Place = nil // no path will show that line
			}
			others = append(others, other.Cause)
			named = append(named, other.Lines...)
		}
	}
	return others
}

// listsPlace reports whether c has a place, and one of c.Lines is its line.
func (c *Cause) listsPlace() bool {
	return c.Place != nil && slices.ContainsFunc(c.Lines, func(l grader.CauseLine) bool { return l.Place() == c.Place.String() })
}

// isSameMistake reports whether f shows the same mistake as the finding `first`. There are two cases:
//   - f is that mistake in a place where it did no damage (first.latentRule). For example, `first` is a term that a
//     crash erased, and f is another term that was not saved.
//   - Both have the same rule and wording, a program can make this mistake in several places, and f is not harmless.
func (f *finding) isSameMistake(first *finding) bool {
	sameSentence := f.rule.canRecur && f.rule == first.rule && f.ownID == first.ownID
	return f.rule == first.latentRule || (sameSentence && (f.isHarmless == nil || !f.isHarmless()))
}

// sharesCode reports whether two lists of lines have a function in common. If so, a single fix may cover both.
func sharesCode(lines, others []grader.CauseLine) bool {
	return slices.ContainsFunc(lines, func(l grader.CauseLine) bool {
		return slices.ContainsFunc(others, func(o grader.CauseLine) bool { return o.File == l.File && o.Function == l.Function })
	})
}
