package courselabs

// This file chooses the lab of a whole class. A submission can rule labs out, but it can't tell which of its labs was
// assigned: a finished Raft next to an untouched kv/ earns all points in one assignment, and none in the other.

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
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

// Lab returns the name of the only built-in lab that fits the submissions, or the Raft lab if most submissions fit no
// other. It ignores submissions that lack the code of the named parts. In any other case, the error asks for the
// setting "lab".
func (c Class) Lab() (string, error) {
	builtins, err := readOnlyBuiltins()
	if err != nil {
		return "", err
	}

	common := slices.Clone(labs.Names)
	var seen []string
	found := make(findings)
	total := 0
	severalBegun := false
	var doubt *Doubt
	for student, src := range c.submissions {
		fit, why := c.fit(builtins, src)
		doubt = cmp.Or(doubt, why)
		if fit.Labs == nil {
			continue
		}
		total++
		found.add(strings.Join(fit.Labs, "/"), student)
		seen = append(seen, fit.Labs...)
		common = slices.DeleteFunc(common, func(name string) bool { return !slices.Contains(fit.Labs, name) })
		severalBegun = severalBegun || fit.SeveralBegun
	}

	switch raft := labs.Names[0]; {
	case 2*len(found[raft]) > total:
		// A student who has begun the next lab doesn't stop the batch, which lists that student instead.
		return raft, nil
	case len(common) == 1 && 2*len(found[common[0]]) >= total && !severalBegun:
		// Students who omit MIT's test files get the year of the others, unless they are the majority. That reasoning
		// doesn't hold for skeletons, where a student could choose the lab by deleting a folder.
		return common[0], nil
	case len(found) > 0:
		why := i18n.Sprintf("the code could be for several labs: %v", "代码可能属于多个实验：%v", found.text())
		return "", errChooseLab(why, seen)
	case doubt != nil:
		return "", errChooseLab(doubt.Reason, doubt.labs)
	}
	return c.labWithoutCode(builtins)
}

// LabOfCourseFile is like Lab, for a student who passes the course file. It returns the lab that an autograder tests,
// which the file alone decides. The code matters only if the file has a name such as 3A, whose lab depends on the
// course year, or if no autograder could be packed from the file.
func (c Class) LabOfCourseFile(onReference bool) (string, error) {
	builtins, err := readOnlyBuiltins()
	if err != nil {
		return "", err
	}

	name, err := c.labWithoutCode(builtins)
	dependsOnYear := c.Edition == "" && slices.ContainsFunc(c.Names, hasLabNumber)
	if err != nil || dependsOnYear || (onReference && name == labs.Names[0]) {
		return c.Lab()
	}
	return name, nil
}

// A Fit lists the built-in labs that a submission may be meant for, given the course file.
type Fit struct {
	Labs []string
	// SeveralBegun means that the submission contains the skeletons of several of these labs. Otherwise, there are
	// several only if a name such as 3A depends on a year that the code leaves open.
	SeveralBegun bool
}

// Fits returns the Fit of each submission, by student.
func (c Class) Fits() (map[string]Fit, error) {
	builtins, err := readOnlyBuiltins()
	if err != nil {
		return nil, err
	}
	all := make(map[string]Fit)
	for student, src := range c.submissions {
		all[student], _ = c.fit(builtins, src)
	}
	return all, nil
}

// fit returns the labs that src may be meant for. Both results are zero if src has the code of no lab.
func (c Class) fit(builtins []Builtin, src submission.Source) (fit Fit, doubt *Doubt) {
	src.Edition = c.Edition
	co := openSubmission(builtins, src)
	if !slices.ContainsFunc(co.Labs, co.Has) {
		return Fit{}, nil
	}

	readings := []*Checkout{co}
	if year := co.Year(); year != nil && !co.isYearCertain() && slices.ContainsFunc(c.Names, hasLabNumber) {
		readings = nil
		for _, src.Edition = range yearPerNumbering(year) {
			readings = append(readings, openSubmission(builtins, src))
		}
	}
	for _, co := range readings {
		chosen := make(map[string]bool)
		for _, candidate := range co.candidates() {
			l, why := co.Choose(candidate, c.selectors())
			doubt = cmp.Or(doubt, why)
			if l == nil {
				continue
			}
			chosen[l.Name] = true
			if !slices.Contains(fit.Labs, l.Name) {
				fit.Labs = append(fit.Labs, l.Name)
			}
		}
		fit.SeveralBegun = fit.SeveralBegun || len(chosen) > 1
	}
	return fit, doubt
}

// candidates returns the labs that a submission may be meant for if no setting selects one: Raft, and each service that
// the student has begun. MIT's repository contains every lab from the start, so its services don't count as begun.
func (co *Checkout) candidates() []*CheckoutLab {
	var services []*CheckoutLab
	for _, l := range co.Labs[1:] {
		if l == co.Enclosing || slices.Contains(co.skeletonLabs, l) {
			services = append(services, l)
		}
	}

	// Only a service can run on the reference Raft, so that setting rules out the Raft lab.
	if services != nil && (co.source.OnReference || !co.Has(co.Raft())) {
		return services
	}
	return append([]*CheckoutLab{co.Raft()}, services...)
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
	co := withLabs(builtins, submission.Source{Edition: c.Edition}, find)
	l, doubt := co.Choose(co.Raft(), c.selectors())
	if doubt != nil {
		return "", errChooseLab(doubt.Reason, doubt.labs)
	}
	return l.Name, nil
}

func (c Class) selectors() []Selector {
	var selectors []Selector
	for _, name := range c.Names {
		spec := func(*grader.Lab) (grader.Spec, error) { return grader.Spec{Parts: []string{name}}, nil }
		selectors = append(selectors, Selector{Text: name, Spec: spec})
	}
	return selectors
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

// errChooseLab asks for the setting "lab", and shows the line for each of the choices. nil means all labs.
func errChooseLab(why i18n.Text, choices []string) error {
	var lines strings.Builder
	for _, name := range labs.Names {
		if choices == nil || slices.Contains(choices, name) {
			fmt.Fprintf(&lines, "\n    lab = %q", name)
		}
	}
	return i18n.Errorf("%v. Choose the lab with --lab, or write one of these lines at the top of the course file:\n%s",
		"%v。请用 --lab 选择实验，或在课程文件开头写上下面几行中的一行：\n%s", why, lines.String())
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
