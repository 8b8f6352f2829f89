package batch

// This file finds the wrong grades of a class whose course file an earlier release misread. See resolvedNames.legacy.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// checkLegacyNames lists the students whose grades differ if the course file's names are read as in a new class. It
// returns the misread names.
func (r *review) checkLegacyNames(lab *grader.Lab) (misread []string) {
	stored := r.folder.course
	if !stored.names.legacy {
		return nil
	}

	course := stored.resolve(lab, false)
	remedy := i18n.New("Preview the corrected grades with --regrade, and use them with --regrade=accept",
		"请用 --regrade 预览更正后的成绩，用 --regrade=accept 采用")
	if course.names.ambiguous != nil {
		course.Profile = cmp.Or(course.Profile, r.year)
		course = course.resolve(lab, false)
		remedy = i18n.Sprintf("Add edition = %q to the course file, and pass it with --course. %v",
			"请在课程文件里加上 edition = %q，并用 --course 给出。%v", course.Profile, remedy)
	}
	if err := course.names.ambiguous; err != nil {
		r.addUnresolved(i18n.Sprintf("All grades may be wrong: %v, and add --regrade",
			"所有成绩都可能有误：%v，并加上 --regrade", err.Message()))
		return nil
	}

	affectsLaterWork := false
	for _, use := range course.nameUses() {
		if slices.Equal(stored.resolvePart(lab, use), course.resolvePart(lab, use)) {
			// A pattern may now match a replaced test too, but that doesn't make the earlier grades wrong.
			course.names.own[use.name] = stored.ownNames(use.name)
			continue
		}
		misread = append(misread, use.name)
		affectsLaterWork = affectsLaterWork || use.setting != "parts"
	}
	if misread == nil {
		return nil
	}
	slices.Sort(misread)
	misread = slices.Compact(misread)

	// The note can't be confirmed, or a "--confirm all" for another note would hide it.
	cause := i18n.Sprintf("the release that graded this class took %s in the course file for the parts of several years",
		"当初评分的版本把课程文件里的 %s 同时当成了多个年份的部分", strings.Join(misread, ", "))
	corrected := r.withCourse(course, lab)
	notes := len(r.Unresolved)
	r.noteStudents(i18n.Sprintf("Wrong grades, because %v", "这些成绩有误，因为%v", cause), remedy, func(g *Grade) string {
		right := corrected.gradeOf(g.student)
		if g.Verdict == Ungraded || (right.Final == g.Final && right.Max == g.Max) {
			return ""
		}
		format := func(g *Grade) string { return twoDecimals(g.Final) + "/" + twoDecimals(g.Max) }
		return format(g) + " → " + format(right)
	})
	if len(r.Unresolved) == notes && affectsLaterWork {
		r.addUnresolved(i18n.Sprintf("Later submissions may get wrong grades, because %v. %v",
			"之后的提交可能得到错误的成绩，因为%v。%v", cause, remedy))
	}
	return misread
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
