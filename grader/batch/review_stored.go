package batch

// This file reviews a class that an earlier release graded.
//
// It warns about grades that a regrade would change, because that release misread names in the course file, had other
// rules for points (see assignment_stored.go), or guessed the lab.
//
// A folder can also lack highest.json. The grades in its last grades.json then count as the highest.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/score"
	"github.com/raftlab/raftlab/internal/shell"
)

// checkMisreadNames lists the students whose grades differ if the course file's names are read as in a new class.
func (r *review) checkMisreadNames() (misread []string) {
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
		course.Edition = cmp.Or(course.Edition, year.ofTests)
		year = decideYear(&course, r.folder.spec, nil)
		names = namesByYear{}.resolve(&course, lab, year.ofNames)
		remedy = i18n.Sprintf("Add edition = %q to the course file, and pass it with --course. %v",
			"请在课程文件里加上 edition = %q，并用 --course 给出。%v", course.Edition, remedy)
	}
	if err := names.ambiguous; err != nil {
		r.askAboutClass(i18n.Sprintf("All grades may be wrong: %v, and add --regrade",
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
		if g.Verdict == verdict.Ungraded || (right.Final == g.Final && right.Max == g.Max) {
			return ""
		}
		format := func(g *Grade) string { return twoDecimals(g.Final) + "/" + twoDecimals(g.Max) }
		return format(g) + " → " + format(right)
	})
	if len(r.Unresolved) == notes && affectsLaterWork {
		// No grade is wrong yet. Once one is, the question above names it.
		r.askAbout(nil, i18n.Sprintf("Later submissions may get wrong grades, because %v. %v",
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

// checkRules warns if the class has results under both the earlier and the current rules. That happens if a
// submission is added after an upgrade, or if results folders are merged.
func (r *review) checkRules() {
	oldestSpec, oldestResult := score.Rules, score.Rules
	for _, g := range r.Students {
		for _, t := range g.Tests {
			if t.record.Result != nil {
				oldestSpec = min(oldestSpec, t.record.Spec.Rules)
				oldestResult = min(oldestResult, t.record.Result.Rules)
			}
		}
	}

	// Code that passes all tests earns all points under any rules.
	mayDiffer := func(t TestGrade) bool {
		return t.Status == grader.Failed && (t.record.Spec.Rules > oldestSpec || t.record.Result.Rules > oldestResult)
	}
	r.noteAssumption("mixed-rules",
		i18n.New("Graded under newer rules for points than others in the class, so the same code may get different points",
			"这些学生的计分规则比班里其他人的新，所以相同的代码可能得到不同的分数"),
		i18n.New("Preview the same rules for everyone with --regrade, and use them with --regrade=accept",
			"请用 --regrade 预览对所有人使用同一规则的结果，用 --regrade=accept 采用"),
		func(g *Grade) string {
			if slices.ContainsFunc(g.Tests, mayDiffer) {
				return twoDecimals(g.Points)
			}
			return ""
		})
}

// noteGuessedLab lists the students of a service's class who have begun several labs. Release 0.11 graded the last of
// these labs without asking.
func (r *review) noteGuessedLab(fits map[string]courselabs.Fit) {
	lab := r.folder.spec.Lab
	r.noteAssumption("guessed-lab",
		i18n.Sprintf("These grades may be wrong, because the lab %s was guessed from the submissions, which contain several labs",
			"这些成绩可能有误，因为实验 %s 是根据提交猜测的，而提交里含有多个实验", lab),
		regradeOtherLab(),
		func(g *Grade) string {
			if fit := fits[g.ID]; fit.SeveralBegun {
				return strings.Join(fit.Labs, "/")
			}
			return ""
		})
}

// checkMisreadParts returns an error if f may have other parts than a newer folder only because its names were misread.
func (f *folder) checkMisreadParts(other *folder) error {
	if slices.Equal(f.spec.Parts, other.spec.Parts) || !f.log.ReadsNamesInAnyYear() || other.log.ReadsNamesInAnyYear() {
		return nil
	}
	return i18n.Errorf(
		"%s has other parts than %s, and its release may have misread their names. Regrade it first: grade batch --out %s --regrade=accept",
		"%s 评分的部分与 %s 不同，当初的版本可能误解了这些部分的名称。请先重新评分：grade batch --out %s --regrade=accept",
		f.store.dir, other.store.dir, shell.Quote(f.store.dir))
}
