package batch

// This file builds the assignment of a class that was graded with release 0.9 or earlier. Those releases misread some
// names in the course file. Such a class keeps its grades until a regrade, and the instructor is told which are wrong.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/internal/checkout/courselabs"
)

// keptAssignment builds the assignment for a folder that keeps its results, in the dialect that they were graded with.
func (f *folder) keptAssignment(c *Course, lab *grader.Lab, year classYear) *assignment {
	if f.log.HasLegacyNames() {
		return newLegacyAssignment(c, lab, year)
	}
	return newAssignment(c, lab, year)
}

// newLegacyAssignment is like newAssignment, for a class that was graded with release 0.9 or earlier.
func newLegacyAssignment(c *Course, lab *grader.Lab, year classYear) *assignment {
	return assignmentInDialect(legacyNames{}, c, lab, year)
}

// legacyNames is the dialect of release 0.9 and earlier. One of MIT's names selects the parts of all years at once, and
// only an exact name selects a replaced test.
type legacyNames struct{}

func (legacyNames) resolve(c *Course, lab *grader.Lab, _ string) resolvedNames {
	own := make(map[string][]string)
	for _, use := range c.nameUses() {
		own[use.name] = use.inParts(partsInAnyYear(lab, use))
	}
	return resolvedNames{own: own, points: c.pointsByOwnName(own)}
}

// partsInAnyYear is like nameResolver.resolvePart, but ignores the class's year.
func partsInAnyYear(lab *grader.Lab, use nameUse) []string {
	if parts := courselabs.PartsInYear(lab, use.part(), ""); parts != nil {
		return parts
	}
	return []string{use.part()}
}

func (legacyNames) inexactPointsKey(*assignment, *script.Part) string { return "" }

// sharesPoints gives each year all of the points, because the key selects the parts of several years.
func (legacyNames) sharesPoints(key string, p, q *script.Part) bool {
	return slices.Equal(p.Editions[key], q.Editions[key])
}

// checkLegacyNames lists the students whose grades differ if the course file's names are read as in a new class.
func (r *review) checkLegacyNames() (misread []string) {
	if r.folder.assignment.readsNamesByYear() {
		return nil
	}

	stored := r.folder.assignment
	lab := stored.lab
	course := *stored.course
	year := stored.year
	names := namesByYear{}.resolve(&course, lab, year.ofNames)
	remedy := i18n.New("Preview the corrected grades with --regrade, and use them with --regrade=accept",
		"请用 --regrade 预览更正后的成绩，用 --regrade=accept 采用")
	if names.ambiguous != nil {
		// Propose the year of the stored results as the setting "edition", and read the names again with it.
		course.Profile = cmp.Or(course.Profile, year.ofTests)
		year = decideYear(&course, r.folder.spec, nil)
		names = namesByYear{}.resolve(&course, lab, year.ofNames)
		remedy = i18n.Sprintf("Add edition = %q to the course file, and pass it with --course. %v",
			"请在课程文件里加上 edition = %q，并用 --course 给出。%v", course.Profile, remedy)
	}
	if err := names.ambiguous; err != nil {
		r.addUnresolved(i18n.Sprintf("All grades may be wrong: %v, and add --regrade",
			"所有成绩都可能有误：%v，并加上 --regrade", err.Message()))
		return nil
	}

	affectsLaterWork := false
	resolver := nameResolver{course: &course, lab: lab, year: year.ofNames}
	for _, use := range course.nameUses() {
		if slices.Equal(partsInAnyYear(lab, use), resolver.resolvePart(use)) {
			// A pattern may now match a replaced test too, but that doesn't make the earlier grades wrong.
			names.own[use.name] = stored.ownNames(use.name)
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
	corrected := r.withAssignment(assignmentWithNames(namesByYear{}, &course, lab, year, names))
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

// withAssignment returns a grade book without students that scores b's results with another assignment. Unlike an edit
// of the course file, it also leaves out the parts that only b's assignment selects.
func (b *GradeBook) withAssignment(a *assignment) *GradeBook {
	var surplus []string
	for _, p := range a.lab.Parts {
		if b.folder.assignment.gradesPart(p) && !a.gradesPart(p) {
			surplus = append(surplus, p.Name)
		}
	}

	f := *b.folder
	f.course = a.course
	f.assignment = a
	return &GradeBook{folder: &f, labOf: func(r *Record) *grader.Lab { return withoutParts(b.labOf(r), surplus) }}
}

// correctsNames reports whether this batch moves the class to the current dialect, which the ledger must then record.
func (b *batchRun) correctsNames() bool {
	return b.assignment.readsNamesByYear() && b.old.log.HasLegacyNames()
}

// checkMisreadParts returns an error if f may have other parts than a newer folder only because its names were misread.
func (f *folder) checkMisreadParts(other *folder) error {
	if slices.Equal(f.spec.Parts, other.spec.Parts) || !f.log.HasLegacyNames() || other.log.HasLegacyNames() {
		return nil
	}
	return i18n.Errorf(
		"%s has other parts than %s, and its release may have misread their names. Regrade it first: grade batch --out %[1]s --regrade=accept",
		"%s 评分的部分与 %s 不同，当初的版本可能误解了这些部分的名称。请先重新评分：grade batch --out %[1]s --regrade=accept",
		f.store.dir, other.store.dir)
}
