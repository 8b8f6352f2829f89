package batch

// This file finds the secrets that the labs of a course share. One lab's feedback must not reveal a seed or a hidden
// test with which another lab is still graded.

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// secretsNeededElsewhere returns the secrets of l that another lab has too, unless that lab is closed. `a` is the
// assignment of l.
func (l *labRun) secretsNeededElsewhere(a *assignment, now time.Time) (needed secrets) {
	for _, other := range l.semester.labs {
		shared := secrets{tests: a.sharesHiddenTest(other.course), seed: l.sharesSecretSeed(other)}
		if other == l || shared == (secrets{}) || other.isClosed(now) {
			continue
		}
		needed.tests = needed.tests || shared.tests
		needed.seed = needed.seed || shared.seed
	}
	return needed
}

// isClosed reports whether no work for the lab can earn points any more. A lab without submissions counts as open,
// because its first download may bring extensions.
func (l *labRun) isClosed(now time.Time) bool {
	if !l.outcome.Started {
		return false
	}

	// The lab may not have been reported yet, so its folder may lack the assignment. Its students then still have the
	// free days that earlier labs will use, which can only keep the lab open for longer.
	f := *l.batch.updated
	f.assignment = l.batch.assignment
	return f.isClosed(now)
}

// sharesSecretSeed reports whether the gradings of l have the seed that the other lab keeps secret.
func (l *labRun) sharesSecretSeed(other *labRun) bool {
	switch {
	case !other.course.HasSecretSeed():
		return false
	case other.outcome.Started:
		return other.spec.Seed == l.spec.Seed
	}
	return other.course.Seeds.mayGive(l.spec.Seed, l.course.Seeds.FirstEnv, os.Getenv)
}

// trackRevealedSeed asks about a secret seed that another lab's feedback has shown in an earlier run. That happens if l
// joins the course after the other lab has closed. Without such a question, it records whether l now shows its seed.
func (l *labRun) trackRevealedSeed(r *review) {
	// The default seed is no secret. And if l has shown the seed itself, it has closed together with the other lab, or
	// the instructor has answered the question.
	seed := l.spec.Seed
	if seed <= 1 || l.revealedEarlier == seed {
		return
	}

	i := slices.IndexFunc(l.semester.labs, func(other *labRun) bool { return other.revealedEarlier == seed })
	if q := r.newQuestion(); i >= 0 && l.course.HasSecretSeed() && q.lists(wholeClass, "revealed-seed", fmt.Sprint(seed)) {
		r.askAboutClass(i18n.Sprintf(
			"Students may know the secret seed, because the feedback of %s has shown it. "+
				"Give this lab a new secret, and regrade it. To keep the seed: %s",
			"学生可能已经知道保密种子，因为 %s 的反馈显示过它。请给这个实验换一个保密种子，再重新评分。要保留这个种子：%s",
			l.semester.labs[i].files.Name, q.flag()))
		return
	}
	if r.folder.studentView(l.semester.request.Now).showSeeds {
		l.history.RevealedSeed = seed
	}
}

// mayGive reports whether a lab with the rules r may get the given seed of another lab. That seed comes from the
// environment variable `variable`, or from a course file if that is "".
func (r *SeedRules) mayGive(seed uint64, variable string, getenv func(string) string) bool {
	own, err := r.FirstSeed(getenv) // the variable of a later lab is often still unset
	return (err == nil && own == seed) || (variable != "" && r.FirstEnv == variable)
}

// sharesHiddenTest reports whether another lab, which has the course file `other`, grades and hides a test that a
// grades and hides too.
func (a *assignment) sharesHiddenTest(other *Course) bool {
	if len(a.course.Feedback.Hidden) == 0 || len(other.Feedback.Hidden) == 0 {
		return false
	}
	// Each lab of a course may have its own copy of the tests, so they are compared by name, and not by folder.
	lab := a.lab
	if other.Lab != a.course.Lab {
		var err error
		lab, err = OpenLab(other.Lab)
		if err != nil || lab.Name != a.lab.Name {
			return false
		}
	}

	own := a.hiddenTestIDs()
	return slices.ContainsFunc(newAssignment(other, lab, a.year).hiddenTestIDs(), func(id string) bool {
		return slices.Contains(own, id)
	})
}

// hiddenTestIDs returns the hidden tests of the graded parts, in the form "part/name".
func (a *assignment) hiddenTestIDs() (ids []string) {
	for _, t := range labTests(a.lab) {
		if a.gradesPart(t.Part) && a.matchesTest(a.course.Feedback.Hidden, t) {
			ids = append(ids, t.Part.Name+"/"+t.Name)
		}
	}
	return ids
}

// SharedSecrets reports whether another lab of the same course folder keeps the seed of c secret too, and whether one
// hides the same test. Both are false unless c was read from a course folder. `lab` has the tests of c, and getenv looks
// up the variables that seeds.first_env names.
func (c *Course) SharedSecrets(lab *grader.Lab, getenv func(string) string) (seed, tests bool, err error) {
	if !c.ofSemester {
		return false, false, nil
	}
	ownSeed, err := c.Seeds.FirstSeed(getenv)
	if err != nil {
		return false, false, err
	}
	names, err := semester.OtherCourseFiles(filepath.Dir(c.file.Source))
	if err != nil {
		return false, false, err
	}

	a := c.assignmentFor(lab)
	for _, name := range names {
		other, err := ReadCourseWithDue(name, c.Due.Time) // Gradescope may supply the deadline
		if err != nil {
			return false, false, err
		}
		seed = seed || (other.HasSecretSeed() && other.Seeds.mayGive(ownSeed, c.Seeds.FirstEnv, getenv))
		tests = tests || a.sharesHiddenTest(other)
	}
	return seed, tests, nil
}
