package batch

import (
	"context"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// remove removes the named students from the given class and from the results of earlier batches, and returns their
// IDs. The names are written as in grades.csv. If `others` is true, students from earlier batches are removed too,
// unless they are in the given class.
//
// The submissions of a removed student stay in the results folder, and a later batch that names the student enrolls
// them again.
//
// Options.Remove does the same as part of a batch.
func (s *Store) remove(class *Class, names []string, others bool) ([]string, error) {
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
