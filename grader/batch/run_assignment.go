package batch

// This file passes the course file and the submissions to package courselabs, which decides a class's lab and year.
// The first batch stores the decision in its Spec, so later submissions can't change it.

import (
	"github.com/raftlab/raftlab/internal/i18n"
)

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

	if o.Course.Edition != "" {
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
