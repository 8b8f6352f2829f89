package batch

// This file determines the lab and the course year of the class in a results folder.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// openAssignment builds f.assignment, unless the folder already has one. m is the folder's manifest. The assignment
// has the lab that the class is graded with. If the folder has no copy of that lab, it has the current version.
func (f *folder) openAssignment(current *grader.Lab, m *Manifest) {
	if f.assignment != nil {
		return
	}

	lab := current
	if current.Hash != f.spec.Hash {
		if stored, err := f.store.Lab(f.spec.Hash); err == nil {
			lab = stored
		}
	}
	records := make(map[string]*Record)
	for _, e := range m.Entries {
		if r := f.store.outline(e.Key); r != nil {
			records[e.Key] = r
		}
	}

	f.assignment = f.keptAssignment(f.course, lab, decideYear(f.course, f.spec, records))
	f.course = f.assignment.course
}

// keptAssignment builds the assignment for a folder that keeps its results, in the dialect that they were graded with.
func (f *folder) keptAssignment(c *Course, lab *grader.Lab, year classYear) *assignment {
	if f.log.ReadsNamesInAnyYear() {
		return assignmentInDialect(namesInAnyYear{}, c, lab, year)
	}
	return newAssignment(c, lab, year)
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
