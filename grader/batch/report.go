package batch

import (
	"cmp"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report/export"
)

// Report writes the grade book, the feedback and the given formats into the results folder. It
// uses only the records. now determines what is still hidden from students.
func Report(s *Store, c *Course, lab *grader.Lab, now time.Time, formats []export.Format) (*GradeBook, error) {
	b, err := MakeGradeBook(s, c, lab)
	if err != nil {
		return nil, err
	}
	if b.Class != nil {
		b.Notes = append(b.Notes, b.Class.Notes...)
	}
	v := c.viewOf(now)
	if err := s.uploads(b, c, v); err != nil {
		return nil, err
	}
	b.noteExceptions(c)
	b.noteLateness(c)
	if err := s.compare(b); err != nil {
		return nil, err
	}
	for name, data := range map[string][]byte{"grades.csv": b.CSV(), "grades.json": b.JSON()} {
		if err := writeWhole(filepath.Join(s.dir, name), data); err != nil {
			return nil, err
		}
		b.wrote(name)
	}
	if err := s.similar(b, c, lab); err != nil {
		return nil, err
	}
	interviews := filepath.Join(s.dir, "interviews") // those of former submissions go
	if err := cmp.Or(os.RemoveAll(interviews), os.Mkdir(interviews, 0o777)); err != nil {
		return nil, err
	}
	for _, g := range b.Students {
		if err := s.feedback(g, v, b); err != nil {
			return nil, err
		}
		if err := s.interview(g, v, b); err != nil {
			return nil, err
		}
	}
	if err := s.returnFeedback(b); err != nil {
		return nil, err
	}
	return b, s.export(b, v, formats)
}

// compare adds the points that students had before they last changed. The grade book of that
// time is kept in grades.previous.json.
func (s *Store) compare(b *GradeBook) error {
	last, now := s.finals("grades.json"), b.finals()
	if last != nil && !maps.Equal(last, now) {
		old, err := os.ReadFile(filepath.Join(s.dir, "grades.json"))
		if err == nil {
			err = writeWhole(filepath.Join(s.dir, "grades.previous.json"), old)
		}
		if err != nil {
			return err
		}
	}
	before := s.finals("grades.previous.json")
	for _, g := range b.Students {
		if f, ok := before[g.ID]; ok {
			g.before = &f
		}
	}
	return nil
}

// finals returns the final points of everyone in a grade book of the folder, or nil.
func (s *Store) finals(name string) map[string]float64 {
	var b GradeBook
	data, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil || json.Unmarshal(data, &b) != nil {
		return nil // there is none, or another version wrote it
	}
	return b.finals()
}

func (b *GradeBook) finals() map[string]float64 {
	all := make(map[string]float64)
	for _, g := range b.Students {
		if g.Verdict != Ungraded {
			all[g.ID] = g.Final
		}
	}
	return all
}
