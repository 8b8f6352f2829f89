package lms

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/table"
)

// GradeBook is an exported grade book, or the grading worksheet of a Moodle assignment.
type GradeBook struct {
	System System     `json:"system"`
	Comma  string     `json:"comma"` // separates the columns
	Rows   [][]string `json:"rows"`  // the first names the columns

	generated bool // made by NewGradeBook
}

// Person is a student in a grade book.
type Person struct {
	ID     string // as in the file names of a download
	Name   string
	Email  string
	Number string   // in the system; "" if a spreadsheet has changed it
	Names  []string // everything that identifies the student elsewhere
	Group  string
	// Submitted is the time of the submission as the system shows it; "" if it is unknown.
	Submitted string
	// Extension is the end of an extension or a later due date as the system shows it, or "".
	Extension string
	// EarlierDue is the student's due date if it is before the assignment's, or "". It may be an extension
	// from the time when the assignment was due earlier.
	EarlierDue string
	Draft      bool // the student has uploaded files, but not submitted them

	row table.Row
}

// ReadTable reads a grade book or a class list. For a class list, the grade book is nil. The table's Notes
// name what was not used.
func ReadTable(b []byte) (*GradeBook, *table.Table, error) {
	t, err := table.Read(b, canvasTable, moodleTable, classroomTable, ClassList)
	if err != nil {
		return nil, t, err
	}
	noteColumns(t)
	if t.Kind == ClassList {
		return nil, t, nil
	}
	g := &GradeBook{System: System(t.Kind.Name), Comma: ",", Rows: [][]string{t.Header}}
	for _, r := range t.Rows {
		g.Rows = append(g.Rows, r.Cells)
	}
	all := readPeople(g.System, t)
	noteRows(t, all)
	if g.System == Moodle {
		noteWorksheet(t, all)
	}
	return g, t, nil
}

// ParseGradeBook returns nil if a CSV file is not a grade book.
func ParseGradeBook(b []byte) *GradeBook {
	g, _, _ := ReadTable(b)
	return g
}

// table returns the grade book with its columns.
func (g *GradeBook) table() *table.Table {
	for _, kind := range []*table.Kind{canvasTable, moodleTable, classroomTable} {
		if System(kind.Name) == g.System {
			if t := table.From(kind, g.Rows); t != nil {
				return t
			}
		}
	}
	return &table.Table{} // a stored one that was altered
}

// People returns the students in the grade book.
func (g *GradeBook) People() []Person { return readPeople(g.System, g.table()) }

func readPeople(system System, t *table.Table) []Person {
	var all []Person
	for _, r := range t.Rows {
		if p := readPerson(system, t, r); p != nil {
			all = append(all, *p)
		}
	}
	if system == Moodle {
		applyOverrides(t, all)
	}
	return all
}

// Only returns the grade book with some of its People, which keep chooses by their index.
func (g *GradeBook) Only(keep func(person int) bool) *GradeBook {
	out := *g
	out.Rows = slices.Clone(g.Rows)
	for i, p := range g.People() {
		if !keep(i) {
			out.Rows[p.row.Line-1] = nil
		}
	}
	out.Rows = slices.DeleteFunc(out.Rows, func(row []string) bool { return row == nil })
	return &out
}

// columnIndex returns the index of a column that is not uploaded again, or -1.
func columnIndex(t *table.Table, name string) int {
	return slices.IndexFunc(t.Header, func(h string) bool { return strings.EqualFold(h, name) })
}

// readPerson returns the student of a row, or nil if it is not a student's. Results folders refer to the students
// of a stored grade book by position, so every release must find them in the same rows. That is why
// placeholders count as text until the row is accepted.
func readPerson(system System, t *table.Table, r table.Row) *Person {
	get := func(key string) string {
		if i := t.Column(key); i >= 0 {
			return table.Clean(r.Cells[i])
		}
		return ""
	}
	value := func(key string) string { return t.Get(r, key) }
	p := &Person{row: r, Email: value("email"), Group: moodleGroup(value("group")), Submitted: value("submitted")}
	switch system {
	case Canvas:
		p.Name, p.Number = get("name"), table.ID(get("id"))
		if p.Name == "" && get("last")+get("first") != "" {
			p.Name = strings.TrimPrefix(get("last")+", "+get("first"), ", ")
		}
		p.Names = []string{value("sis"), value("login"), value("integration")}
		p.ID = cmp.Or(canvasID(p.Name), get("login"), p.Number)
		if p.Name == "Student, Test" || notNumber.MatchString(p.Number) { // the teacher's preview, or no student
			return nil
		}
		if get("id")+get("sis")+get("login")+get("integration") == "" { // "Points Possible"
			return nil
		}
	case Moodle:
		// "Participant 812345", in any language
		p.Name, p.Number = get("name"), lastNumber.FindString(table.ID(get("id")))
		p.ID = cmp.Or(p.Name, get("id")) // without a name for blind marking
		p.Names = []string{value("number"), value("login")}
		if i := columnIndex(t, statusColumn); i >= 0 {
			status := table.Clean(r.Cells[i])
			_, p.Extension, _ = strings.Cut(status, "Extension granted until: ")
			p.Extension, _, _ = strings.Cut(p.Extension, " -")
			p.Draft = strings.HasPrefix(status, "Draft")
			if strings.HasPrefix(status, "Reopened") { // an empty attempt, with the time of the reopening
				p.Submitted = ""
			}
		}
		if p.Number == "" {
			return nil
		}
	case Classroom:
		p.Name, p.Number = cmp.Or(value("name"), get("id")), value("login")
		p.ID = cmp.Or(p.Number, get("id"), get("login")) // without a number before accepting the assignment
		p.Names = []string{get("id")}
	}
	if p.ID == "" {
		return nil
	}
	p.Names = append(p.Names, p.ID, p.Name, p.Email, p.Number)
	return p
}

var (
	lastNumber = regexp.MustCompile(`\d+$`)
	notNumber  = regexp.MustCompile(`\D`)
	notWord    = regexp.MustCompile(`[^\p{L}\p{M}\p{N}_]`)
)

// canvasID returns a name as Canvas writes it in file names.
func canvasID(name string) string { return notWord.ReplaceAllString(strings.ToLower(name), "") }
