package batch

// This file finds the wrong grades of a class whose course file an earlier release misread. See resolvedNames.legacy.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// checkLegacyNames lists the students whose grades differ if the course file's names are read as in a new class.
func (r *review) checkLegacyNames(lab *grader.Lab) {
	stored := r.folder.course
	if !stored.names.legacy {
		return
	}

	records := make(map[string]*Record)
	for _, g := range r.Students {
		records[g.Key] = g.record
	}
	course := stored.resolve(lab, false)
	remedy := i18n.New("Preview the corrected grades with --regrade, and use them with --regrade=accept",
		"请用 --regrade 预览更正后的成绩，用 --regrade=accept 采用")
	if course.names.ambiguous != nil {
		course.Profile = cmp.Or(course.Profile, mostCommonYear(records))
		course = course.resolve(lab, false)
		remedy = i18n.Sprintf("Add edition = %q to the course file, and pass it with --course. %v",
			"请在课程文件里加上 edition = %q，并用 --course 给出。%v", course.Profile, remedy)
	}
	if err := course.names.ambiguous; err != nil {
		r.addUnresolved(i18n.Sprintf("All grades may be wrong: %v, and add --regrade",
			"所有成绩都可能有误：%v，并加上 --regrade", err.Message()))
		return
	}

	var misread []string
	for _, use := range course.nameUses() {
		differs := func(name string) bool {
			return !slices.Contains(stored.ownNames(use.name), name) || !slices.Contains(course.ownNames(use.name), name)
		}
		if slices.ContainsFunc(slices.Concat(stored.ownNames(use.name), course.ownNames(use.name)), differs) {
			misread = append(misread, use.name)
		}
	}
	if misread == nil {
		return
	}
	slices.Sort(misread)

	corrected := r.withCourse(course, lab)
	r.noteAssumption("legacy-names", i18n.Sprintf(
		"Wrong grades, because the release that graded this class selected the wrong tests for %s in the course file",
		"这些成绩有误，因为当初评分的版本为课程文件里的 %s 选错了测试", strings.Join(slices.Compact(misread), ", ")),
		remedy,
		func(g *Grade) string {
			right := corrected.gradeOf(g.student)
			if g.Verdict == Ungraded || (right.Final == g.Final && right.Max == g.Max) {
				return ""
			}
			format := func(g *Grade) string { return twoDecimals(g.Final) + "/" + twoDecimals(g.Max) }
			return format(g) + " → " + format(right)
		})
}

// withCourse returns a grade book without students that scores b's results with another course. Unlike an edit of the
// course file, it also leaves out the parts that only b's course selects.
func (b *GradeBook) withCourse(c *Course, lab *grader.Lab) *GradeBook {
	var surplus []string
	for _, p := range lab.Parts {
		if b.folder.course.gradesPart(p) && !c.gradesPart(p) {
			surplus = append(surplus, p.Name)
		}
	}

	f := *b.folder
	f.course = c
	return &GradeBook{folder: &f, labOf: func(r *Record) *grader.Lab { return withoutParts(b.labOf(r), surplus) }}
}
