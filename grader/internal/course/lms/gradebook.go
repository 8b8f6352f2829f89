package lms

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// GradeBook is an exported grade book, or the grading worksheet of a Moodle assignment.
type GradeBook struct {
	System System     `json:"system"`
	Comma  string     `json:"comma"` // separates the columns
	Rows   [][]string `json:"rows"`  // the first row is the header
}

// Person is a student in a grade book.
type Person struct {
	Identity          // its ID is the student's name as it appears in the names of downloaded submissions
	Number   string   // the user ID in Canvas, Moodle or GitHub; "" if a spreadsheet program rounded it
	Names    []string // all identifiers that other files may use for the student
	Group    string
	// Submitted is the time of the submission as the system shows it; "" if it is unknown.
	Submitted string
	// Extension is the student's extended deadline, in the system's format, or "".
	Extension string
	// EarlierDue is the student's individual due date if that is before the assignment's due date, or "". It may be an
	// old extension, granted before the whole assignment was postponed.
	EarlierDue string
	Draft      bool // the student has uploaded files, but not submitted them

	row table.Row
}

// ReadTable reads a grade book or a roster. For a roster, the returned grade book is nil. The table's Notes list the
// rows that were ignored.
func ReadTable(b []byte) (*GradeBook, *table.Table, error) {
	t, err := table.Read(b, canvasTable, moodleTable, classroomTable, ClassList)
	_, undecoded := errors.AsType[*textfile.EncodingError](err)
	if err != nil && !undecoded && bytes.Contains(b, []byte(statusEnd)) {
		return nil, t, i18n.Errorf("%v. If this is a worksheet, switch Moodle to English for the download and the upload",
			"%v。如果这是评分表，请在下载和上传时把 Moodle 切换成英文", err)
	} else if err != nil {
		return nil, t, err
	}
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

// table parses g.Rows into a table whose columns can be looked up by key.
func (g *GradeBook) table() *table.Table {
	for _, kind := range []*table.Kind{canvasTable, moodleTable, classroomTable} {
		if System(kind.Name) == g.System {
			if t := table.From(kind, g.Rows); t != nil {
				return t
			}
		}
	}
	return &table.Table{} // the stored grade book was altered, and is no longer valid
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

// Only returns a copy of the grade book with only the students for whom the callback returns true. The callback
// receives an index into the result of People.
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

// columnIndex returns the index of the column with the given header, or -1. Unlike Table.Column, which finds only
// the keys that the table's Kind declares, it searches all headers.
func columnIndex(t *table.Table, name string) int {
	return slices.IndexFunc(t.Header, func(h string) bool { return strings.EqualFold(h, name) })
}

// readPerson returns the student in a row, or nil if the row is not a student's.
//
// Don't change which rows count as students: results folders refer to "the nth student" of a stored grade book. That
// is why a placeholder such as "-" counts as ordinary text in this decision.
func readPerson(system System, t *table.Table, r table.Row) *Person {
	// Both helpers return a cell of the row. Only the second one turns a placeholder such as "-" into "".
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
		p.Name = get("name")
		p.Number = table.ID(get("id"))
		if p.Name == "" && get("last")+get("first") != "" {
			p.Name = strings.TrimPrefix(get("last")+", "+get("first"), ", ")
		}
		p.Names = []string{value("sis"), value("login"), value("integration")}
		p.ID = cmp.Or(canvasID(p.Name), get("login"), p.Number)
		if p.Name == "Student, Test" || notNumber.MatchString(p.Number) { // Canvas's test student, or an invalid ID
			return nil
		}
		if get("id")+get("sis")+get("login")+get("integration") == "" { // a row such as "Points Possible"
			return nil
		}
	case Moodle:
		p.Name = get("name")
		// The identifier has the form "Participant 812345", in any language.
		p.Number = lastNumber.FindString(table.ID(get("id")))
		p.ID = cmp.Or(p.Name, get("id")) // anonymous grading hides the name
		p.Names = []string{value("number"), value("login")}
		if i := columnIndex(t, statusColumn); i >= 0 {
			status := table.Clean(r.Cells[i])
			_, p.Extension, _ = strings.Cut(status, "Extension granted until: ")
			p.Extension, _, _ = strings.Cut(p.Extension, " -")
			p.Draft = strings.HasPrefix(status, "Draft")
			// A reopened attempt is empty. Its time is that of the reopening, not of a submission.
			if strings.HasPrefix(status, "Reopened") {
				p.Submitted = ""
			}
		}
		if p.Number == "" {
			return nil
		}
	case Classroom:
		p.Name = cmp.Or(value("name"), get("id"))
		p.Number = value("login")
		// The login is empty until the student accepts the assignment.
		p.ID = cmp.Or(p.Number, get("id"), get("login"))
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
