package batch

// This file passes the course file and the submissions to package courselabs, which decides a class's lab and year.
// The first batch stores the decision in its Spec, so later submissions can't change it.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/checkout/courselabs"
	"github.com/raftlab/raftlab/labs"
)

// evidence returns the settings that tell the lab and the year.
func (c *Course) evidence() courselabs.Class {
	return courselabs.Class{Edition: c.Profile, Parts: c.Parts, Names: c.PartNames()}
}

// evidence returns the course's evidence, together with each student's latest attempt that can count.
func (f *folder) evidence() courselabs.Class {
	c := f.course
	class := c.evidence()
	class.Submissions = func(yield func(string, submission.Source) bool) {
		for _, s := range enrolledStudents(f.Roster) {
			attempts := f.candidates(s)
			last := attempts[len(attempts)-1]
			if last == nil {
				continue
			}
			files, err := f.store.Submission(last.Submission)
			if err != nil {
				continue // the student's verdict explains why there is no code
			}
			src := submission.Source{Dir: ".", Files: files.FS(), Folder: c.Folder, OnReference: c.Raft.IsReference()}
			if !yield(s.ID, src) {
				return
			}
		}
	}
	return class
}

// chooseAssignment decides the lab and the course year of a new class or of a regrade. It sets b.lab, and returns the
// value for Spec.Year.
func (b *batchRun) chooseAssignment() (year string, err error) {
	o := b.o
	// A folder in which nothing ran must still open without a question, for example to erase a student.
	hasNewEvidence := len(o.Class.Students) > 0 || o.Course.file != nil || o.Regrade != KeepResults
	if old := b.old.spec; old != nil && old.Lab == o.Lab.Name && !hasNewEvidence {
		return old.Year, nil
	}

	class := b.updated.evidence()
	if b.mayChooseLab() {
		name, err := class.Lab()
		if err != nil {
			return "", &InputError{i18n.Message(err)}
		}
		if name != o.Lab.Name {
			o.Lab, err = OpenLab(name)
			if err != nil {
				return "", err
			}
			b.lab = o.Lab
		}
	}

	if o.Course.Profile != "" {
		return "", nil
	}
	year, err = class.Year(b.lab)
	if err != nil {
		return "", &InputError{i18n.Message(err)}
	}
	return year, nil
}

// mayChooseLab reports whether the submissions decide the lab. Once tests have run, only the instructor can change it.
func (b *batchRun) mayChooseLab() bool {
	return b.o.DetectLab && (b.old.spec == nil || (b.old.hasDefaultLab() && b.old.anyResult() == nil))
}

// hasDefaultLab reports whether the class is graded with the Raft lab, although the instructor never asked for it.
func (f *folder) hasDefaultLab() bool {
	return f.spec.Lab == labs.Names[0] && f.course.Lab == "" && !f.log.HasNamedLab()
}

// testsByYear compares the graded parts of lab across the years.
func (s *Spec) testsByYear(lab *grader.Lab) courselabs.TestsByYear {
	return courselabs.Class{Parts: s.Parts}.TestsByYear(lab)
}

// suitsYear reports whether the folder's results also suit a class whose Spec.Year is the given one.
func (f *folder) suitsYear(year string) bool {
	if f.spec.Year == year {
		return true
	}
	lab, err := f.store.Lab(f.spec.Hash)
	return err == nil && f.spec.testsByYear(lab).Same(f.spec.Year, year)
}
