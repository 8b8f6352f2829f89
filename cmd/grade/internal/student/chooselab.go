package student

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
)

// A labChoice is the lab that a command line means.
type labChoice struct {
	lab  *grader.Lab
	name string // the value for --lab in the commands that a report suggests; "" if they need none
	// args are the arguments without the lab's name. If the lab must be graded from another folder, they have that one.
	args []string
	// byFolder is set if nothing but the folder has chosen the lab, so the student may expect more to be graded.
	byFolder bool
	note     i18n.Text // explains a choice that may surprise
	checkout *checkout
}

// chooseLab chooses the lab for every command that takes a student's folder. run and edition are the values of
// those flags. The first of these decides:
//
//  1. --lab, or a lab's name among the arguments, such as kvraft
//  2. the parts and tests that are asked for, under their names in the checkout's year: 3A is the
//     key/value service in 2021, and Raft's elections in 2024
//  3. the folder, which also decides if several labs have those tests
//
// If the choice is unclear, the error lists the checkout's labs.
func (c *Commands) chooseLab(args []string, run, edition string) (*labChoice, error) {
	var dirs, words []string
	for _, arg := range args {
		if isDir(arg) {
			dirs = append(dirs, arg)
		} else {
			words = append(words, arg)
		}
	}
	co, err := openCheckout(cmp.Or(cmp.Or(dirs...), "."), edition)
	if err != nil {
		return nil, cli.NoVerdict(err)
	}
	choice := &labChoice{name: c.Lab, args: args, byFolder: c.Lab == "" && len(words) == 0 && run == "", checkout: co}

	var chosen *checkoutLab
	if c.Lab == "" {
		chosen, words, err = co.labFor(words, run)
		if err != nil {
			return nil, err
		}
		if chosen != co.raft() || chosen != co.defaultLab() {
			choice.name = chosen.Name
		}
		choice.note = co.noteOnSkeletonLabs(chosen)
	} else if i := slices.IndexFunc(co.labs, func(l *checkoutLab) bool { return l.Name == c.Lab }); i >= 0 {
		chosen = co.labs[i]
	} else {
		choice.lab, err = c.OpenLab(c.Lab) // an instructor's own lab
		return choice, err
	}

	if dir, _ := chosen.find(); dir != "" && dir != co.dir && len(dirs) <= 1 {
		dirs = []string{dir}
		choice.note = i18n.Sprintf("Using the lab %s in the folder %s", "使用文件夹 %[2]s 中的实验 %[1]s", chosen.Name, cli.Quote(dir))
	}
	choice.lab, choice.args = chosen.Lab, slices.Concat(words, dirs)
	return choice, nil
}

// announce prints the note of a choice.
func (c *Commands) announce(choice *labChoice) {
	if !c.JSON && !choice.note.IsZero() {
		c.NoteOnce(choice.note)
	}
}

// folderAndLab is chooseLab for commands that select no tests.
func (c *Commands) folderAndLab(args []string, edition string) (dir string, lab *grader.Lab, err error) {
	choice, err := c.chooseLab(args, "", edition)
	if err != nil {
		return "", nil, err
	}
	c.announce(choice)
	return append(choice.args, ".")[0], choice.lab, nil
}

// labFor returns the lab that some arguments and --run mean, and the arguments without the lab's name.
func (co *checkout) labFor(words []string, run string) (*checkoutLab, []string, error) {
	var selectors []selector
	for i, word := range words {
		if l := co.labNamed(word); l != nil {
			return l, slices.Concat(words[:i], words[i+1:]), nil
		}
		if isMapReduce(word) {
			return nil, nil, co.errWithLabs(noMapReduce())
		}
		selectors = append(selectors, selector{text: word})
	}
	if run != "" {
		selectors = append(selectors, selector{text: run, isRun: true})
	}

	l, err := co.labWith(selectors)
	return l, words, err
}

// labNamed returns the lab with this name, package or folder, or nil. The checkout's own labs come first, so
// lock means kvlock in the course.
func (co *checkout) labNamed(word string) *checkoutLab {
	if l := co.defaultLab(); l != nil && partNamed(l.Lab, word) != nil {
		return nil
	}

	name := strings.TrimSuffix(strings.ToLower(word), "1") // since 2025, the course's folders end with a 1
	var missing *checkoutLab
	for _, l := range co.labs {
		if (l.Name == name || l.Packages[0] == name) && co.has(l) {
			return l
		}
		if l.Name == name {
			missing = l
		}
	}
	return missing
}

// labWith returns the lab that has tests for all selectors.
func (co *checkout) labWith(selectors []selector) (*checkoutLab, error) {
	byFolder := co.defaultLab()
	if byFolder != nil && !slices.ContainsFunc(selectors, func(s selector) bool { return co.match(byFolder, s) != matchThisYear }) {
		return byFolder, nil
	}

	candidates := slices.Clone(co.labs)
	var known []string // the others are reported when the lab's arguments are read
	for _, s := range selectors {
		owners, err := co.labsMatching(s)
		if err != nil {
			return nil, err
		}
		if len(owners) > 0 {
			known = append(known, s.text)
			candidates = slices.DeleteFunc(candidates, func(l *checkoutLab) bool { return !slices.Contains(owners, l) })
		}
	}
	if len(candidates) == 1 {
		return candidates[0], nil
	}
	for _, l := range slices.Backward(append(slices.Clone(co.skeletonLabs), byFolder)) {
		if slices.Contains(candidates, l) {
			return l, nil
		}
	}

	var why i18n.Text
	switch names := strings.Join(known, ", "); {
	case len(candidates) == 0:
		why = i18n.Sprintf("%s belong to different labs. Grade one lab at a time", "%s 属于不同的实验。请每次只评一个实验", names)
	case len(known) > 0:
		why = i18n.Sprintf("several labs have tests for %s: %s. Choose one with --lab",
			"有多个实验含有 %s 对应的测试：%s。请用 --lab 选择一个", names, labNames(candidates))
	case isMapReduce(folderName(co.dir)):
		why = noMapReduce()
	default:
		why = i18n.Sprintf("the folder %s belongs to no lab", "文件夹 %s 不属于任何实验", cli.Printable(folderName(co.dir)))
	}
	return nil, co.errWithLabs(why)
}

// labsMatching returns the labs in the checkout that a selector can mean.
func (co *checkout) labsMatching(s selector) ([]*checkoutLab, error) {
	var present, missing []*checkoutLab
	for _, l := range co.labs {
		switch {
		case co.match(l, s) != matchThisYear:
		case co.has(l):
			present = append(present, l)
		case len(l.courseParts(co.year())) > 0:
			missing = append(missing, l)
		}
	}

	// The Raft lab also answers to its names of other years, as long as they mean nothing else in this one.
	if co.match(co.raft(), s) == matchOtherYear {
		switch {
		case len(present)+len(missing) > 0 && co.isYearCertain():
		case len(present) == 0 || co.raft().edition().Dir == ".":
			return []*checkoutLab{co.raft()}, nil
		default:
			return nil, co.errWithLabs(i18n.Sprintf(
				"%s means raft or %s, depending on the year, and Raft's test files are missing. Add --edition or --lab",
				"%s 在不同的年份指 raft 或 %s，而这里缺少 Raft 的测试文件，无法确定年份。请加上 --edition 或 --lab", s.text, labNames(present)))
		}
	}

	if len(present) == 0 && len(missing) > 0 {
		return nil, co.errWithLabs(i18n.Sprintf("in %s, %s belongs to the lab %s, but this checkout lacks its packages",
			"在 %s 中，%s 属于实验 %s，但这份代码里缺少它的包", co.year().Name, s.text, missing[0].Name))
	}
	return present, nil
}

// A selector asks for tests. It is a part or a test among the arguments, or the value of --run.
type selector struct {
	text  string
	isRun bool
}

// spec returns what the selector asks of a lab.
func (s selector) spec(lab *grader.Lab) (grader.Spec, error) {
	run := s.text
	if !s.isRun {
		run, _ = takeTests(lab, []string{s.text})
	}
	if run == "" {
		return grader.Spec{Parts: []string{s.text}}, nil
	}
	match, err := compileRunPattern(lab, run)
	return grader.Spec{Match: match}, err
}

// A match says whether a selector finds tests in a lab.
type match int

const (
	matchNone      match = iota
	matchOtherYear       // only by the Raft lab's number in another year, such as 3A in 2021
	matchThisYear
)

func (co *checkout) match(l *checkoutLab, s selector) match {
	spec, err := s.spec(l.Lab)
	if err != nil || spec.Check(l.Lab) != nil {
		return matchNone
	}
	year := cmp.Or(l.edition(), co.year())
	if !isCourseYear(year) {
		return matchThisYear
	}

	tests, err := selectedTests(l.Lab, year, spec)
	if err != nil {
		return matchNone
	}
	if l != co.raft() || l.edition() == nil {
		return matchThisYear
	}

	for _, t := range tests {
		for _, name := range raftNames(t, year) {
			if strings.EqualFold(name, s.text) || (spec.Match != nil && spec.Match.MatchString(name)) {
				return matchThisYear
			}
		}
	}
	return matchOtherYear
}

// raftNames returns the names that select a test of the Raft lab in a year, including those of its part.
func raftNames(t *script.Test, year *submission.Edition) []string {
	names := slices.Concat(t.Names(), t.Replaces, []string{t.Part.Name})
	for _, alias := range aliasesIn(t.Part, year) {
		names = append(names, alias, alias+"/"+t.Name)
	}
	for _, name := range t.CourseNames() {
		if strings.HasSuffix(strings.TrimRight(name, "ABCD"), year.Number) {
			names = append(names, name)
		}
	}
	return names
}

// aliasesIn returns the aliases that a part has in a year of the course, such as A and 2A in 2021.
func aliasesIn(p *script.Part, year *submission.Edition) []string {
	return slices.DeleteFunc(slices.Clone(p.Aliases), func(alias string) bool {
		if p.Editions != nil {
			return !p.AliasInEdition(alias, year.Name)
		}
		return hasLabNumber(alias) && !strings.HasPrefix(alias, year.Number)
	})
}

func hasLabNumber(alias string) bool { return strings.IndexAny(alias, "123456789") == 0 }

// selectedTests returns the tests that grade would run on code of an edition. It compiles nothing.
func selectedTests(lab *grader.Lab, edition *submission.Edition, spec grader.Spec) ([]*script.Test, error) {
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
