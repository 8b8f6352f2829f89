package courselabs

// This file decides which of a checkout's labs the names of parts and tests refer to. For example, 3A is the key/value
// service in 2021, but Raft's elections in 2024.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// A Selector is a request for tests, such as the name of a part.
type Selector struct {
	Text string
	Spec func(*grader.Lab) (grader.Spec, error) // the request's meaning in a lab
}

// A Doubt explains why no lab was chosen.
type Doubt struct {
	Reason i18n.Text
	Remedy i18n.Text // advice for a student's command line, to append to Reason; may be empty
	labs   []string  // the labs that fit equally well, or nil if that isn't the reason
}

// Choose returns the lab in which every selector matches a test. It prefers byFolder, the folder's default lab. Both
// results are nil if byFolder is nil and no lab knows any of the selectors.
func (co *Checkout) Choose(byFolder *CheckoutLab, selectors []Selector) (*CheckoutLab, *Doubt) {
	missesDefault := func(s Selector) bool { return co.match(byFolder, s) != matchThisYear }
	if byFolder != nil && !slices.ContainsFunc(selectors, missesDefault) {
		return byFolder, nil
	}

	candidates := slices.Clone(co.Labs)
	// known collects the selectors that match some lab. Unknown selectors cause an error later, after the lab is
	// chosen.
	var known []string
	for _, s := range selectors {
		owners, doubt := co.labsMatching(s)
		if doubt != nil {
			return nil, doubt
		}
		if len(owners) > 0 {
			known = append(known, s.Text)
			candidates = slices.DeleteFunc(candidates, func(l *CheckoutLab) bool { return !slices.Contains(owners, l) })
		}
	}
	if len(candidates) == 1 {
		return candidates[0], nil
	}

	// Break a tie in favor of the default lab, and then of the last lab whose skeleton is in the folder.
	for _, l := range slices.Backward(append(slices.Clone(co.skeletonLabs), byFolder)) {
		if slices.Contains(candidates, l) {
			return l, nil
		}
	}

	switch names := strings.Join(known, ", "); {
	case len(candidates) == 0:
		return nil, &Doubt{
			Reason: i18n.Sprintf("%s belong to different labs", "%s 属于不同的实验", names),
			Remedy: i18n.New(". Grade one lab at a time", "。请每次只评一个实验"),
		}
	case len(known) > 0:
		return nil, &Doubt{
			Reason: i18n.Sprintf("several labs have tests for %s: %s", "有多个实验含有 %s 对应的测试：%s",
				names, strings.Join(labNames(candidates), ", ")),
			Remedy: i18n.New(". Choose one with --lab", "。请用 --lab 选择一个"),
			labs:   labNames(candidates),
		}
	}
	return nil, nil
}

// labsMatching returns the labs in the checkout in which s matches a test. It returns a Doubt if the answer depends
// on an uncertain course year, or if s matches only labs whose code is missing.
func (co *Checkout) labsMatching(s Selector) ([]*CheckoutLab, *Doubt) {
	var present, missing []*CheckoutLab
	for _, l := range co.Labs {
		switch {
		case co.match(l, s) != matchThisYear:
		case co.Has(l):
			present = append(present, l)
		case len(PartNames(l.Open(), co.Year())) > 0:
			missing = append(missing, l)
		}
	}

	// Students may select Raft's parts by their names from other course years, such as 2A in 2024. But if another lab
	// uses the name in the checkout's year, that lab takes precedence.
	if co.match(co.Raft(), s) == matchOtherYear {
		switch {
		case len(present)+len(missing) > 0 && co.isYearCertain():
		case len(present) == 0 || co.Raft().Edition().Dir == ".":
			return []*CheckoutLab{co.Raft()}, nil
		default:
			return nil, &Doubt{
				Reason: i18n.Sprintf(
					"%s means raft or %s, depending on the year, and Raft's test files are missing",
					"%s 在不同的年份指 raft 或 %s，而这里缺少 Raft 的测试文件，无法确定年份",
					s.Text, strings.Join(labNames(present), ", ")),
				Remedy: i18n.New(". Add --edition or --lab", "。请加上 --edition 或 --lab"),
			}
		}
	}

	if len(present) == 0 && len(missing) > 0 {
		return nil, &Doubt{Reason: i18n.Sprintf("in %s, %s belongs to the lab %s, but this checkout lacks its packages",
			"在 %s 中，%s 属于实验 %s，但这份代码里缺少它的包", co.Year().Name, s.Text, missing[0].Name)}
	}
	return present, nil
}

// A match describes whether a selector finds tests in a lab.
type match int

const (
	matchNone      match = iota
	matchOtherYear       // matches Raft, but only in other course years; for example, 3A in a 2021 checkout
	matchThisYear
)

// match determines whether s selects tests of the lab l in the checkout's course year.
func (co *Checkout) match(l *CheckoutLab, s Selector) match {
	spec, err := s.Spec(l.Open())
	if err != nil || spec.Check(l.Open()) != nil {
		return matchNone
	}
	year := cmp.Or(l.Edition(), co.Year())
	if !IsCourseYear(year) {
		return matchThisYear
	}

	tests, err := SelectedTests(l.Open(), year, spec)
	if err != nil {
		return matchNone
	}
	if l != co.Raft() || l.Edition() == nil {
		return matchThisYear
	}

	// The Raft lab accepts the names that its parts and tests had in any course year. Check whether the selector uses
	// a name from the checkout's year.
	for _, t := range tests {
		for _, name := range raftNames(t, year) {
			if strings.EqualFold(name, s.Text) || (spec.Match != nil && spec.Match.MatchString(name)) {
				return matchThisYear
			}
		}
	}
	return matchOtherYear
}

// raftNames returns all names that select the Raft test t in a course year, including the names of its part.
func raftNames(t *script.Test, year *submission.Edition) []string {
	names := slices.Concat(t.Names(), t.Replaces, []string{t.Part.Name})
	for _, alias := range Aliases(t.Part, year) {
		names = append(names, alias, alias+"/"+t.Name)
	}
	for _, name := range t.CourseNames() {
		if strings.HasSuffix(strings.TrimRight(name, "ABCD"), year.Number) {
			names = append(names, name)
		}
	}
	return names
}

// SelectedTests returns the tests that spec selects in a course year. It compiles nothing.
func SelectedTests(lab *grader.Lab, edition *submission.Edition, spec grader.Spec) ([]*script.Test, error) {
	spec.Seeds = 1
	runs, err := grader.NewProgram(lab, *edition, nil).Runs(spec)

	var tests []*script.Test
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			if slices.ContainsFunc(runs, func(r grader.Run) bool { return r.Part == p.Name && r.Test == t.Name }) {
				tests = append(tests, t)
			}
		}
	}
	return tests, err
}

func labNames(labs []*CheckoutLab) []string {
	var names []string
	for _, l := range labs {
		names = append(names, l.Name)
	}
	return names
}
