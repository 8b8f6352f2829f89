package batch

// This file loads the runs and explanations for a grade's feedback. The points are calculated without them.

import "slices"

// withDetails returns a copy of g that has whole records instead of their outlines. It changes no points.
func (b *GradeBook) withDetails(g *Grade) (_ *Grade, err error) {
	detailed := *g
	detailed.Tests, detailed.extraTests = slices.Clone(g.Tests), slices.Clone(g.extraTests)

	for _, outline := range g.records() {
		whole, err := b.folder.store.wholeRecord(outline)
		if err != nil {
			return nil, err
		}

		scored := b.folder.assignment.score(b.labOf(whole), g.Entry, whole)
		replaceTests(detailed.Tests, scored.Tests, outline)
		replaceTests(detailed.extraTests, scored.extraTests, outline)
		if g.record == outline {
			detailed.record = whole
		}
	}

	if g.rejectedAttempt != nil {
		detailed.rejectedAttempt, err = b.withDetails(g.rejectedAttempt)
	}
	return &detailed, err
}

// records returns the records from which g has its tests. There are several if the parts have separate deadlines.
func (g *Grade) records() []*Record {
	all := []*Record{g.record}
	for _, tests := range [][]TestGrade{g.Tests, g.extraTests} {
		for i := range tests {
			if r := tests[i].record; !slices.Contains(all, r) {
				all = append(all, r)
			}
		}
	}
	return all
}

// replaceTests replaces the tests that come from an outline with the same tests in `detailed`.
func replaceTests(tests, detailed []TestGrade, outline *Record) {
	for i, t := range tests {
		if t.record == outline {
			tests[i] = detailed[slices.IndexFunc(detailed, func(x TestGrade) bool { return x.Part == t.Part && x.Name == t.Name })]
		}
	}
}
