package diagnosis

// This file finds other places in the student's code that make the same mistake as the cause of a failure. For
// example, two RPC handlers may both forget to save the term.

import "slices"

const (
	maxOthers   = 2  // the maximum length of Cause.Others
	maxExamined = 40 // the maximum number of findings to examine, because each needs a search through the trace
)

// findOthers looks for other functions that make the mistake described by c. f is the finding that c was made from.
func (r *replay) findOthers(c *Cause, f *finding) (others []Cause) {
	if c.Lines == nil {
		return nil
	}

	same := slices.DeleteFunc(slices.Clone(r.findings), func(o *finding) bool { return !o.isSameMistake(f) })
	named := slices.Clone(c.Lines)
	// If there are too many findings, take an evenly spaced sample.
	for i := 0; i < len(same) && len(others) < maxOthers; i += 1 + len(same)/maxExamined {
		other := r.causeOf(same[i], kindUnrelated, same[i].lines())
		if other.Lines != nil && !sharesCode(other.Lines, named) {
			other.Prints = nil
			others = append(others, *other)
			named = append(named, other.Lines...)
		}
	}
	return others
}

// isSameMistake reports whether two findings show the same mistake.
func (f *finding) isSameMistake(first *finding) bool {
	sameSentence := f.rule.canRecur && f.rule == first.rule && f.format == first.format
	return f.rule == first.latentRule || (sameSentence && (f.isHarmless == nil || !f.isHarmless()))
}

// sharesCode reports whether two lists of lines have a function in common. If so, a single fix may cover both.
func sharesCode(lines, others []Line) bool {
	return slices.ContainsFunc(lines, func(l Line) bool {
		return slices.ContainsFunc(others, func(o Line) bool { return o.File == l.File && o.Function == l.Function })
	})
}
