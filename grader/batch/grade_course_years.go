package batch

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// This file applies the class's course year to the grades. A part that the year lacks, such as snapshots in 2020, is
// worth no points. The year of a single submission removes no part, or a student could skip the part by building on
// MIT's code of another year.

// countedLabFinder returns a function that narrows the lab of a stored result to the parts and tests that count.
func (b *GradeBook) countedLabFinder(m *Manifest) func(*Record) *grader.Lab {
	f := b.folder
	labOf := f.store.labFinder(m, f.assignment.lab)
	absent := make(map[string][]string)
	for _, year := range submission.Editions() {
		absent[year] = courselabs.AbsentParts(f.assignment.lab, year)
	}

	return func(r *Record) *grader.Lab {
		lab := labOf(r).ForEdition(cmp.Or(r.courseYear(), f.assignment.year.ofTests))
		if r.Spec.Edition != "" && r.Result != nil {
			// The result was planned for the class's year. It stays valid even if an older lab had other parts.
			return withoutParts(lab, absentIn(r.Result))
		}
		return withoutParts(lab, absent[r.Spec.year()])
	}
}

// absentIn returns the parts that didn't run because the submission's year lacks them.
func absentIn(res *grader.Result) (parts []string) {
	for _, p := range res.Parts {
		if p.Status == grader.Absent {
			parts = append(parts, p.Name)
		}
	}
	return parts
}

// Scope describes what was graded, as in "Lab kvraft of 2024, parts 4A and 4B, 80 points".
func (b *GradeBook) Scope() i18n.Text {
	text := i18n.Sprintf("Lab %s", "实验 %s", b.Lab)
	switch year := b.Spec.year(); {
	case year == "" || year == courseyear.Own:
	case courseyear.YearOfTests(year) == 0:
		text = i18n.Sprintf("%v (%s)", "%v（%s）", text, year)
	default:
		text = i18n.Sprintf("%v of %d", "%v（%d 年）", text, courseyear.YearOfTests(year))
	}
	if len(b.Students) == 0 {
		return text
	}

	g := b.Students[0]
	switch names := g.partNames(b.Spec.year()); len(names) {
	case 0:
	case 1:
		text = text.Add(i18n.Sprintf(", part %s", "，%s 部分", names[0]))
	default:
		first, last := names[:len(names)-1], names[len(names)-1]
		list := i18n.New(strings.Join(first, ", "), strings.Join(first, "、"))
		text = text.Add(i18n.Sprintf(", parts %v and %s", "，%v 和 %s 部分", list, last))
	}
	return text.Add(i18n.Sprintf(", %s points", "，满分 %s", twoDecimals(g.Max)))
}

// partNames returns the names of the graded parts. It uses MIT's name in the given year if all of that name's parts are
// graded: "persistence" and "partition" together are 3C.
func (g *Grade) partNames(year string) []string {
	var names []string
	for _, t := range g.Tests {
		names = append(names, t.Part)
	}
	names = slices.Compact(names)
	if g.lab == nil { // the grade was read from JSON
		return names
	}

	var mitNames []string
	for _, mitName := range courselabs.PartNames(g.lab, g.lab.Submission().Edition(year)) {
		parts := courselabs.PartsInYear(g.lab, mitName, year)
		rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(parts, name) })
		if len(rest) == len(names)-len(parts) {
			mitNames = append(mitNames, mitName)
			names = rest
		}
	}
	return append(mitNames, names...)
}

// useNamesOfYear gives res the class's year, and that year's names for parts and tests, if the two years are easily
// confused. Without MIT's test files, a kvraft of 2024 is detected as 2023, in which the part 4A is called 3A.
func useNamesOfYear(res *grader.Result, lab *grader.Lab, year string) {
	if res.Edition == year || !courselabs.EasilyConfused(res.Edition, year) {
		return
	}
	res.Edition = year

	names := make(map[string]string)
	for _, name := range courselabs.PartNames(lab, lab.Submission().Edition(year)) {
		for _, part := range courselabs.PartsInYear(lab, name, year) {
			names[part] = name
		}
	}
	for i, p := range res.Parts {
		res.Parts[i].Course = names[p.Name]
		for k, t := range p.Tests {
			if stem, ok := strings.CutSuffix(t.MITName, p.Course); ok && p.Course != "" {
				p.Tests[k].MITName = stem + names[p.Name]
			}
		}
	}
}
