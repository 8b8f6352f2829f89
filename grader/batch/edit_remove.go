package batch

import (
	"context"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Remove leaves students out of a class and removes them from the results of earlier batches. names are
// those in grades.csv. With others, it also removes everyone who isn't in the class. Their attempts stay,
// and they come back when a later batch names them. It returns the names of those it removed.
//
// Options.Remove does the same as a part of a batch.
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
	both := course.buildRoster(append(slices.Clip(log), class.trialEntry()))
	gone, err := studentsToRemove(both, names, others)
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, st := range gone {
		ids, class.removed = append(ids, st.ID), append(class.removed, st.Refs()...)
	}
	out := func(st Student) bool {
		found, _ := both.Find(st.ID) // a name that fits several students stays
		return slices.Contains(gone, found)
	}
	class.Students, class.originalStudents = slices.DeleteFunc(class.Students, out), slices.DeleteFunc(class.originalStudents, out)
	f, err := s.derive(log.Add(ledger.Entry{Removed: class.removed}, time.Now()), course)
	if err != nil {
		return nil, err
	}
	return ids, f.save()
}

// studentsToRemove returns the students with the names and, with others, those that the last input doesn't name.
func studentsToRemove(r *roster.Roll, names []string, onlyThese bool) (gone []*roster.Student, err error) {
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

func findStudent(r *roster.Roll, name string) (*roster.Student, error) {
	s, err := r.Find(name)
	if s == nil && err == nil {
		err = i18n.Errorf("there is no student %q. Write the name as in grades.csv", "没有学生 %q。请使用 grades.csv 里的名称", name)
	}
	return s, err
}
