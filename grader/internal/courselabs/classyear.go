package courselabs

// This file chooses the course year of a class. Years need to be told apart only if their tests differ: Rafts of 2024
// and 2025 can be in one class, but key/value services can't, because 2024 lacks the part "rsm".

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// A detection is the course year of one submission.
type detection struct {
	year     string   // the year that the student's command detects
	possible []string // all years that the code may be from
}

// Year returns the course year whose parts and tests count for the whole class. It returns "" if nothing tells the
// year, or if it is uncertain and makes no difference. If the evidence conflicts, the error asks for the setting
// "edition", unless most submissions have the whole lab.
func (c Class) Year(lab *grader.Lab) (string, error) {
	if c.Edition != "" {
		return c.Edition, nil
	}

	tests := c.TestsByYear(lab)
	byNames := YearsWith(lab, c.Names)
	detections, found := c.detectYears(lab)
	if len(detections) == 0 {
		differs := func(year string) bool { return !tests.Same(year, byNames[0]) }
		if slices.ContainsFunc(byNames, differs) || !differs("") {
			return "", nil
		}
		return byNames[0], nil
	}

	fitting := slices.DeleteFunc(submission.Editions(), func(year string) bool {
		return !tests.fits(year, byNames, detections)
	})
	if len(fitting) == 0 || slices.ContainsFunc(fitting, func(year string) bool { return !tests.Same(year, fitting[0]) }) {
		if tests.mostlyWholeLab(byNames, detections) {
			return "", nil // the batch lists the few students whose year lacks a part
		}
		return "", c.errChooseYear(lab, found)
	}

	// The remaining years have the same tests, so the choice among them changes no grade.
	if year := provenYear(detections); year != "" && year != courseyear.Own {
		return year, nil
	}
	if tests.Same(fitting[0], "") {
		return "", nil
	}
	if i := slices.IndexFunc(fitting, func(year string) bool { return found[year] != nil }); i >= 0 {
		return fitting[i], nil
	}
	return fitting[0], nil
}

// detectYears returns the years of the submissions that contain the lab's code.
func (c Class) detectYears(lab *grader.Lab) (all []detection, found findings) {
	found = make(findings)
	for student, src := range c.submissions {
		if e, err := Recognize(lab, src); err == nil && !isFragment(src, e) {
			all = append(all, detection{e.Name, lookalikeYears(e)})
			found.add(e.Name, student)
		}
	}
	return all, found
}

// isFragment reports whether a submission has raftlab's own year only because that is the default, as a single file
// that doesn't parse has. Working code of that year imports a package named tester.
func isFragment(src submission.Source, e *submission.Edition) bool {
	if e.Name != courseyear.Own || e.GoMod != "" || src.Files == nil {
		return false
	}
	dir := path.Join(src.Dir, e.Dir)
	files, _ := fs.ReadDir(src.Files, dir) // an unreadable submission is no evidence either
	return !slices.ContainsFunc(files, func(f fs.DirEntry) bool {
		if !f.Type().IsRegular() {
			return false
		}
		code, _ := fs.ReadFile(src.Files, path.Join(dir, f.Name()))
		return bytes.Contains(code, []byte("/tester"))
	})
}

// lookalikeYears returns the years that code may be from if e was detected. From 2020 to 2024, only MIT's test files
// tell the year for certain.
func lookalikeYears(e *submission.Edition) []string {
	var alike []string
	for _, y := range courseyear.All() {
		if y.Classic && !y.PlainGob && !y.NoDisk {
			alike = append(alike, y.Name)
		}
	}
	if hasCourseTests(e) || !slices.Contains(alike, e.Name) {
		return []string{e.Name}
	}
	return alike
}

// EasilyConfused reports whether two years are both among 2021 to 2024, which have nearly the same API.
func EasilyConfused(a, b string) bool {
	var years []string
	for _, y := range courseyear.All() {
		if y.Classic && !y.NoSnapshots {
			years = append(years, y.Name)
		}
	}
	return slices.Contains(years, a) && slices.Contains(years, b)
}

// provenYear returns the only year that all submissions may be from, or "". There must be a submission.
func provenYear(detections []detection) string {
	years := slices.Clone(detections[0].possible)
	for _, d := range detections {
		years = slices.DeleteFunc(years, func(year string) bool { return !slices.Contains(d.possible, year) })
	}
	if len(years) != 1 {
		return ""
	}
	return years[0]
}

func (c Class) errChooseYear(lab *grader.Lab, found findings) error {
	why := i18n.Sprintf("the tests of the lab %s depend on the course year, and the submissions look like %v",
		"实验 %s 的测试取决于课程年份，而提交看起来属于 %v", lab.Name, found.text())
	if years := YearsWith(lab, c.Names); len(years) < len(submission.Editions()) {
		why = why.Add(i18n.Sprintf(". The course file uses the names of %s", "。课程文件使用的是 %s 的名称",
			strings.Join(years, ", ")))
	}
	return i18n.Errorf(`%v. Write edition = "YEAR" at the top of the course file, and pass it with --course`,
		`%v。请在课程文件开头写上 edition = "YEAR"，并用 --course 给出`, why)
}

// TestsByYear holds a fingerprint of an assignment in each course year: its tests, their points, and the meaning of the
// course file's names. The year "" stands for the whole lab.
type TestsByYear map[string]string

// TestsByYear compares the assignment's tests across the years. It doesn't look at the submissions.
func (c Class) TestsByYear(lab *grader.Lab) TestsByYear {
	all := make(TestsByYear)
	for _, year := range append(submission.Editions(), "") {
		var text strings.Builder
		var graded []string
		for _, name := range slices.Concat(c.Parts, c.Names) {
			parts, _ := c.PartsNamed(lab, name, year)
			fmt.Fprintln(&text, name, parts)
			if slices.Contains(c.Parts, name) {
				graded = append(graded, parts...)
			}
		}

		absent := AbsentParts(lab, year)
		for _, p := range lab.ForEdition(year).Parts {
			if slices.Contains(absent, p.Name) || (len(c.Parts) > 0 && !slices.Contains(graded, p.Name)) {
				continue
			}
			for _, t := range p.Tests {
				fmt.Fprintln(&text, p.Name, t.Name, t.Points)
			}
		}
		all[year] = text.String()
	}
	return all
}

// Same reports whether the assignment is the same in two years.
func (t TestsByYear) Same(a, b string) bool { return t[a] == t[b] }

func (t TestsByYear) sameAsAny(year string, others []string) bool {
	return slices.ContainsFunc(others, func(other string) bool { return t.Same(year, other) })
}

// fits reports whether the tests of a year suit the years of the course file's names, and every submission.
func (t TestsByYear) fits(year string, byNames []string, detections []detection) bool {
	overruled := 0
	for _, d := range detections {
		if !t.sameAsAny(year, d.possible) {
			return false
		}
		if !t.Same(year, d.year) && t.sameAsAny(d.year, byNames) {
			overruled++
		}
	}
	// A student who omits MIT's test files gets the year of the others. But if most students omit them, one student's
	// test files must not change the tests for everyone.
	return t.sameAsAny(year, byNames) && 2*overruled <= len(detections)
}

// mostlyWholeLab reports whether all of the lab's tests suit the course file's names, and most submissions.
func (t TestsByYear) mostlyWholeLab(byNames []string, detections []detection) bool {
	whole := 0
	for _, d := range detections {
		if t.Same(d.year, "") {
			whole++
		}
	}
	return t.sameAsAny("", byNames) && 2*whole > len(detections)
}

// EditionFor returns the value of Source.Edition for a submission in a class of the given year. That is "", unless the
// code may be from that year, but would be detected as a year with other tests.
func EditionFor(lab *grader.Lab, src submission.Source, year string) string {
	if lab.ForEdition(year) == lab { // all years have the same tests
		return ""
	}
	e, err := Recognize(lab, src)
	if err != nil || !slices.Contains(lookalikeYears(e), year) || (Class{}).TestsByYear(lab).Same(e.Name, year) {
		return ""
	}
	return year
}

// AbsentParts returns the parts that need code which a course year lacks, such as "compaction" in 2020.
func AbsentParts(lab *grader.Lab, year string) (absent []string) {
	e := lab.Submission().Edition(year)
	if e == nil || len(e.Lacks) == 0 {
		return nil
	}

	// Ask the planner of gradings, so that the answer can't differ from a result. It fails only if no part remains.
	runs, _ := grader.NewProgram(lab, *e, nil).Runs(grader.Spec{Seeds: 1})
	for _, p := range lab.Parts {
		if len(p.Tests) > 0 && !slices.ContainsFunc(runs, func(r grader.Run) bool { return r.Part == p.Name }) {
			absent = append(absent, p.Name)
		}
	}
	return absent
}

// PartsNamed returns the parts that a name in the course file selects, and the years from which the name may come.
// That is the given year if it has the name. Otherwise the file's other names narrow the choice. The parts are nil if
// the name is unknown, or if those years disagree.
func (c Class) PartsNamed(lab *grader.Lab, name, year string) (parts, years []string) {
	if parts := PartsInYear(lab, name, year); year != "" && parts != nil {
		return parts, []string{year}
	}

	years = YearsWith(lab, append([]string{name}, c.Names...))
	parts = PartsInYear(lab, name, years[0])
	for _, other := range years {
		if !slices.Equal(parts, PartsInYear(lab, name, other)) {
			return nil, years
		}
	}
	return parts, years
}

// YearsWith returns the years that have all of the names. For example, 4A and 4C occur together only since 2025. It
// skips a name that would leave no year.
func YearsWith(lab *grader.Lab, names []string) []string {
	years := submission.Editions()
	for _, name := range names {
		lacksName := func(year string) bool { return PartsInYear(lab, name, year) == nil }
		if rest := slices.DeleteFunc(slices.Clone(years), lacksName); len(rest) > 0 {
			years = rest
		}
	}
	return years
}

// PartsInYear returns the own names of the parts that a name or an alias selects in a course year. The year "" stands
// for all years.
func PartsInYear(lab *grader.Lab, name, year string) (parts []string) {
	for _, p := range lab.Parts {
		isAlias := slices.ContainsFunc(p.Aliases, func(alias string) bool {
			return strings.EqualFold(alias, name) && (year == "" || p.AliasInEdition(alias, year))
		})
		if isAlias || strings.EqualFold(p.Name, name) {
			parts = append(parts, p.Name)
		}
	}
	return parts
}
