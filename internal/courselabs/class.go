package courselabs

// This file chooses the lab of a whole class, by making the student's choice for each submission.

import (
	"cmp"
	"iter"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/facts/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// A Class is the evidence for an assignment's lab and course year: the course file, and the submissions. With --course,
// a class has a single submission. The lab for Gradescope is chosen without any.
//
// One student's files must not change a classmate's grade. So if submissions need different tests, the instructor has
// to choose, unless most of them fit the default: the Raft lab, and a year with all parts.
type Class struct {
	Edition string   // the configured course year, or ""
	Parts   []string // the parts to grade, as written in the course file; empty means all
	Names   []string // the names of parts in all settings, as written
	// Submissions yields each student's name and code, in a fixed order. It may be nil.
	Submissions iter.Seq2[string, submission.Source]
}

// readOnlyBuiltins loads each lab once for all classes. A Class returns only names, so no caller can modify these labs.
var readOnlyBuiltins = sync.OnceValues(Builtins)

// Single returns Class.Submissions for a class with one submission.
func Single(name string, src submission.Source) iter.Seq2[string, submission.Source] {
	return func(yield func(string, submission.Source) bool) { yield(name, src) }
}

func (c Class) submissions(yield func(string, submission.Source) bool) {
	if c.Submissions != nil {
		c.Submissions(yield)
	}
}

// Lab returns the name of the built-in lab that fits all submissions, or the Raft lab if most submissions are for it.
// It ignores submissions that lack the code of the named parts. In any other case, the error asks for the setting "lab".
func (c Class) Lab() (string, error) {
	builtins, err := readOnlyBuiltins()
	if err != nil {
		return "", err
	}

	common := slices.Clone(labs.Names)
	found := make(findings)
	total := 0
	var doubt *Doubt
	for student, src := range c.submissions {
		possible, why := c.possibleLabs(builtins, src)
		doubt = cmp.Or(doubt, why)
		if possible != nil {
			total++
			found.add(strings.Join(possible, "/"), student)
			common = slices.DeleteFunc(common, func(name string) bool { return !slices.Contains(possible, name) })
		}
	}

	switch raft := labs.Names[0]; {
	case 2*len(found[raft]) > total:
		// A student who has begun the next lab doesn't stop the batch, which lists that student instead.
		return raft, nil
	case len(common) == 1 && 2*len(found[common[0]]) >= total:
		// If most submissions fit two labs, the few others must not decide for them.
		return common[0], nil
	case len(found) > 0:
		return "", errChooseLab(i18n.Sprintf("the submissions fit different labs: %v", "提交对应不同的实验：%v", found.text()))
	case doubt != nil:
		return "", errChooseLab(doubt.Reason)
	}
	return c.labWithoutCode(builtins)
}

// PossibleLabs returns the built-in labs that each submission may be meant for, by student. It omits submissions that
// fit no lab.
func (c Class) PossibleLabs() (map[string][]string, error) {
	builtins, err := readOnlyBuiltins()
	if err != nil {
		return nil, err
	}
	all := make(map[string][]string)
	for student, src := range c.submissions {
		if possible, _ := c.possibleLabs(builtins, src); possible != nil {
			all[student] = possible
		}
	}
	return all, nil
}

// possibleLabs returns the lab that the student's command chooses for src. There can be two, if a name such as 3A
// depends on a year that the code leaves open. Both results are nil if src has the code of no lab.
func (c Class) possibleLabs(builtins []Builtin, src submission.Source) (names []string, doubt *Doubt) {
	src.Edition = c.Edition
	co := openSubmission(builtins, src)
	if !slices.ContainsFunc(co.Labs, co.Has) {
		return nil, nil
	}

	readings := []*Checkout{co}
	if year := co.Year(); year != nil && !co.isYearCertain() && slices.ContainsFunc(c.Names, hasLabNumber) {
		readings = nil
		for _, src.Edition = range yearPerNumbering(year) {
			readings = append(readings, openSubmission(builtins, src))
		}
	}
	for _, co := range readings {
		l, why := c.choose(co)
		doubt = cmp.Or(doubt, why)
		if l != nil && !slices.Contains(names, l.Name) {
			names = append(names, l.Name)
		}
	}
	return names, doubt
}

// yearPerNumbering returns the detected year, and one lookalike year for each other numbering of the labs.
func yearPerNumbering(detected *submission.Edition) []string {
	years := []string{detected.Name}
	seen := map[string]bool{detected.Number: true}
	for _, y := range courseyear.All() {
		if !seen[y.Number] && slices.Contains(lookalikeYears(detected), y.Name) {
			seen[y.Number] = true
			years = append(years, y.Name)
		}
	}
	return years
}

// labWithoutCode chooses from the course file alone, as if for a checkout that contains every lab.
func (c Class) labWithoutCode(builtins []Builtin) (string, error) {
	find := func(lab submission.Lab) (string, *submission.Edition) {
		return ".", lab.Edition(cmp.Or(c.Edition, courseyear.Own))
	}
	l, doubt := c.choose(withLabs(builtins, submission.Source{Edition: c.Edition}, find))
	if doubt != nil {
		return "", errChooseLab(doubt.Reason)
	}
	return l.Name, nil
}

func (c Class) choose(co *Checkout) (*CheckoutLab, *Doubt) {
	var selectors []Selector
	for _, name := range c.Names {
		spec := func(*grader.Lab) (grader.Spec, error) { return grader.Spec{Parts: []string{name}}, nil }
		selectors = append(selectors, Selector{Text: name, Spec: spec})
	}
	return co.Choose(cmp.Or(co.Begun(), co.Raft()), selectors)
}

// openSubmission is like NewCheckout for code that may be in a subfolder, as it is in most archives.
func openSubmission(builtins []Builtin, src submission.Source) *Checkout {
	co := withLabs(builtins, src, func(lab submission.Lab) (string, *submission.Edition) {
		code := src
		code.OnReference = src.OnReference && lab.HasRaft() && len(lab.Packages) > 1
		e, err := RecognizeCode(lab, code)
		if err != nil {
			return "", nil
		}
		return src.Dir, e
	})

	// The packages of a skeleton are next to each other, so any of them leads to the student's folder.
	dir := src.Dir
	if i := slices.IndexFunc(co.Labs, co.Has); i >= 0 {
		dir = filepath.Join(dir, path.Dir(co.Labs[i].Edition().Dir))
	}
	co.inspect(dir)
	return co
}

func errChooseLab(why i18n.Text) error {
	return i18n.Errorf(`%v. Choose the lab with --lab, or write lab = "NAME" at the top of the course file`,
		`%v。请用 --lab 选择实验，或在课程文件开头写上 lab = "NAME"`, why)
}

// findings lists students by the lab or the year of their code.
type findings map[string][]string

func (f findings) add(finding, student string) {
	if !slices.Contains(f[finding], student) {
		f[finding] = append(f[finding], student)
	}
}

// text returns a summary such as "kv (ada, bob, eve, …), raft (zoe)".
func (f findings) text() i18n.Text {
	const maxNames = 3
	var all []i18n.Text
	for _, finding := range slices.Sorted(maps.Keys(f)) {
		students := slices.Sorted(slices.Values(f[finding]))
		if len(students) > maxNames {
			students = append(students[:maxNames], "…")
		}
		all = append(all, i18n.Sprintf("%s (%s)", "%s（%s）", finding, strings.Join(students, ", ")))
	}
	return i18n.Join(all, i18n.New(", ", "、"))
}
