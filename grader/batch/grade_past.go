package batch

// This file reads the grades that an earlier command has written.

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A pastBook is the subset of an earlier grades.json that is needed for a comparison with the current grades.
type pastBook struct {
	Students []pastGrade `json:"students"`

	// These fields are unexported, so that they are left out when Store.Erase rewrites the file. They could
	// mention the student whose data is being erased.
	notes   []i18n.Text
	uploads []Upload
	waiting *semester.Waiting // see hasDoubtedRow
}

// A pastGrade is a student's Grade in a pastBook.
type pastGrade struct {
	ID         string          `json:"id"`
	Key        string          `json:"key"`
	Submission string          `json:"submission"`
	Verdict    verdict.Verdict `json:"verdict"`
	Submitted  time.Time       `json:"submitted,omitzero"`
	Points     float64         `json:"points"`
	Max        float64         `json:"max,omitempty"` // 0 if it is unknown
	Final      float64         `json:"final"`
	Excused    bool            `json:"excused,omitempty"`
	Steps      []i18n.Text     `json:"steps,omitempty"`
}

func (b *GradeBook) asPastBook() *pastBook {
	p := &pastBook{}
	for _, g := range b.Students {
		p.Students = append(p.Students, pastGrade{
			ID: g.ID, Key: g.Key, Submission: g.Submission, Verdict: g.Verdict,
			Submitted: g.Submitted, Points: g.Points, Max: g.Max, Final: g.Final, Excused: g.Excused, Steps: g.Steps,
		})
	}
	return p
}

// A bookSummary has the fields of a pastBook, as they are in grades.json.
type bookSummary struct {
	Students []pastGrade
	Notes    []i18n.Text
	Uploads  []Upload
	Waiting  *semester.Waiting
}

// readPastBook reads grades.json or grades.previous.json. It returns nil if the file is missing or can't be parsed.
func (s *Store) readPastBook(name string) *pastBook {
	b, err := remember(&s.cache.books, s.bookKey(name), func() (*bookSummary, error) {
		return summarizeBook(filepath.Join(s.dir, name)), nil
	})
	if b == nil || err != nil {
		return nil
	}
	return &pastBook{b.Students, b.Notes, b.Uploads, b.Waiting}
}

// rememberBook caches the summary of b, which was just written to grades.json, so that the next command needn't parse
// that file. It drops the earlier summaries, because they may name a student who has since been erased.
func (s *Store) rememberBook(b *GradeBook) {
	summary := bookSummary{Students: b.asPastBook().Students, Notes: b.Notes, Waiting: &b.Waiting}
	for _, u := range b.Uploads {
		summary.Uploads = append(summary.Uploads, *u)
	}
	s.cache.books.markUnused()
	s.cache.books.put(s.bookKey("grades.json"), compactJSON(summary))
}

func (s *Store) bookKey(name string) string {
	h := newHasher(s)
	h.addFile(name)
	return h.sum()
}

// summarizeBook parses a grade book, or returns nil. The file is large, so it is decoded one student at a time.
func summarizeBook(path string) *bookSummary {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()

	// Skip to the key "students".
	d := json.NewDecoder(file)
	if open, _ := d.Token(); open != json.Delim('{') {
		return nil
	}
	for key, err := d.Token(); key != "students"; key, err = d.Token() {
		if err != nil || d.Decode(new(json.RawMessage)) != nil {
			return nil
		}
	}

	b := &bookSummary{}
	// In a grade book without students, the value is null instead of an array.
	for open, _ := d.Token(); open == json.Delim('[') && d.More(); {
		var g pastGrade
		if d.Decode(&g) != nil {
			return nil
		}
		b.Students = append(b.Students, g)
	}
	if b.Students == nil {
		return b
	}

	fields := map[json.Token]any{"notes": &b.Notes, "uploads": &b.Uploads, "waiting": &b.Waiting}
	// Consume the bracket that closes the students, and then decode the remaining fields.
	for _, err := d.Token(); err == nil && d.More(); {
		key, _ := d.Token() // if Token fails, Decode fails too and ends the loop
		err = d.Decode(cmp.Or(fields[key], any(new(json.RawMessage))))
	}
	return b
}
