package diagnosis

// This file finds the other places at which a run shows the mistake of its cause.

import "slices"

// Limits for the other places of a cause. Finding the lines of a step takes a search through the tape.
const (
	maxOthers   = 2
	maxExamined = 40
)

// findOthers returns steps that make the same mistake as a cause in other code. f is the cause's finding.
func (r *replay) findOthers(c *Cause, f *finding) (others []Cause) {
	if c.Lines == nil {
		return nil
	}
	same := slices.DeleteFunc(slices.Clone(r.findings), func(o *finding) bool { return !o.isSameMistake(f) })
	named := slices.Clone(c.Lines)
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

// isSameMistake reports whether a finding shows the same mistake as another one.
func (f *finding) isSameMistake(first *finding) bool {
	sameSentence := f.rule.canRecur && f.rule == first.rule && f.format == first.format
	return f.rule == first.latentRule || (sameSentence && (f.isHarmless == nil || !f.isHarmless()))
}

// sharesCode reports whether the lines of a step have a function in common with others. Then a single repair may
// cover both.
func sharesCode(lines, others []Line) bool {
	return slices.ContainsFunc(lines, func(l Line) bool {
		return slices.ContainsFunc(others, func(o Line) bool { return o.File == l.File && o.Function == l.Function })
	})
}
