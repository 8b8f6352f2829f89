package batch

import (
	"context"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/ledger"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// Remove removes the named students from the given class and from the results of earlier batches, and returns their
// IDs. The names are written as in grades.csv. If `others` is true, students from earlier batches are removed too,
// unless they are in the given class.
//
// The submissions of a removed student stay in the results folder, and a later batch that names the student enrolls
// them again.
//
// Options.Remove does the same as part of a batch.
func (s *Store) Remove(class *Class, names []string, others bool) ([]string, error) {
	s, unlock, err := s.Lock(context.Background(), nil)
	if err != nil {
		return nil, err
	}
	defer unlock()

	log, err := s.readLedger()
	if err != nil {
		return nil, err
	}
	course := s.courseOrEmpty()
	// Build one roster from the earlier batches and the given class.
	both := course.buildRoster(append(slices.Clip(log), class.trialEntry()), nil)
	gone, err := studentsToRemove(both, names, others)
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, st := range gone {
		ids = append(ids, st.ID)
		class.removed = append(class.removed, st.Refs()...)
	}
	out := func(st Student) bool {
		found, _ := both.Find(st.ID) // nil for an ambiguous name, so that student stays
		return slices.Contains(gone, found)
	}
	class.Students = slices.DeleteFunc(class.Students, out)
	class.originalStudents = slices.DeleteFunc(class.originalStudents, out)

	f, err := s.derive(log.Add(ledger.Entry{Removed: class.removed}, time.Now()), course)
	if err != nil {
		return nil, err
	}
	return ids, f.save()
}

// studentsToRemove returns the named students. If onlyThese is set, it adds the students who are missing from the
// input files of the last command. It fails if a name is unknown or if no student would remain.
func studentsToRemove(r *roster.Roster, names []string, onlyThese bool) (gone []*roster.Student, err error) {
	named := make(map[*roster.Student]bool)
	for _, name := range names {
		s, err := findStudent(r, name)
		if err != nil {
			return nil, err
		}
		named[s] = true
	}

	anyoneStays := false
	for _, s := range r.Students {
		leftOut := onlyThese && !s.InLast && !s.Removed
		if named[s] || leftOut {
			gone = append(gone, s)
		} else if !s.Removed || s.InLast {
			anyoneStays = true
		}
	}
	if !anyoneStays && gone != nil {
		return nil, i18n.Errorf("no student is left", "没有剩下任何学生")
	}
	return gone, nil
}

// findStudent is like r.Find, but returns an error for an unknown name.
func findStudent(r *roster.Roster, name string) (*roster.Student, error) {
	s, err := r.Find(name)
	if s == nil && err == nil {
		err = errUnknownStudent(name)
	}
	return s, err
}

func errUnknownStudent(name string) error {
	return i18n.Errorf("there is no student %q. Write the name as in grades.csv", "没有学生 %q。请使用 grades.csv 里的名称", name)
}
