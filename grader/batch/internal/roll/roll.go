// Package roll derives a class from the facts of a results folder: who the students are (identity.go), who
// works in a team (teams.go), and which attempts each one has, in which order (attempts.go).
//
// [Build] is a pure function. The package must not know results, points or deadlines.
package roll

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Options are the course's settings that matter here.
type Options struct {
	Groups string                       // "teams" or "sections"; "" lets the files decide
	Time   func(ledger.Stamp) time.Time // places a time without a zone
}

// Roll is a class.
type Roll struct {
	Students []*Student // by ID, including removed ones
	Books    []*Book    // the newest first
	// Questions are ambiguities that the instructor must resolve. Until then, nothing is shared or matched.
	Questions []i18n.Text
	// Twice is an error if the last input has two submissions of a student in no known order.
	Twice error
	Notes []i18n.Text

	people registry
	byID   map[string]*Student
}

// Student is one person, with everything that the files say about them.
type Student struct {
	ledger.Person                       // with an ID that is unique in the class
	Numbers       map[lms.System]string // the latest in each system
	Ref           ledger.Person         // names the student in Fact.Removed and Fact.Restored
	Removed       bool
	InLast        bool     // the last input names the student, or has an attempt for them
	Passed        []string // the submissions for them in the last input

	Team     string     // "" without one
	Mates    []*Student // the team including the student, or only the student
	Attempts []*Attempt // the oldest first
	// Extensions are those that tables have granted, the oldest first. Zero means that one was taken back.
	Extensions []ledger.Stamp
	Draft      bool // according to the newest grade book
	Outdated   bool // a grade book knows of a later attempt

	extendedBy  string
	memberships []membership
	times       map[int]statement // by fact
	offers      []*offer
}

// Book is a grade book with the student of each of its People, or nil.
type Book struct {
	*ledger.Table
	Students []*Student
	InLast   bool // it is part of the last input
}

// sheet is a table in one fact.
type sheet struct {
	*ledger.Table
	fact  int
	rows  []*mention
	fresh bool // false if it only repeats an earlier one
}

// builder is the state of Build.
type builder struct {
	*Roll
	Options
	log    ledger.Log
	last   int // the last fact with an input
	sheets []*sheet
	offers []*offer

	files     int                   // counts tables and downloads
	tables    map[string][]*mention // by hash
	authors   map[string]*mention   // by Person.Key
	first     map[string]*mention   // by Person.Key
	teamNames map[string]bool
}

// Build replays the facts.
func Build(log ledger.Log, o Options) *Roll {
	b := &builder{
		Roll: &Roll{byID: make(map[string]*Student)}, Options: o, log: log, teamNames: teamNames(log),
		tables: make(map[string][]*mention), authors: make(map[string]*mention), first: make(map[string]*mention),
	}
	for i, f := range log {
		if f.Input != nil {
			b.last = i
			b.read(f.Input)
		}
		b.setRemoved(f.Restored, false)
		b.setRemoved(f.Removed, true)
	}
	b.Questions = b.people.questions()
	b.enroll()
	for _, t := range b.sheets {
		b.apply(t)
	}
	b.share()
	for _, s := range b.Students {
		b.replay(s)
	}
	b.noteLists()
	return b.Roll
}

func (b *builder) setRemoved(all []ledger.Person, removed bool) {
	for _, p := range all {
		if m := b.first[p.Key()]; m != nil {
			m.root().removed = removed
		}
	}
}

func (b *builder) mention(p ledger.Person) *mention {
	m := b.people.add(p, b.last)
	key := p.Key()
	b.first[key] = cmp.Or(b.first[key], m)
	return m
}

// read registers the people in an input. Attempts come first, because the first mention provides the ID.
func (b *builder) read(in *ledger.Input) {
	var given []*mention
	files := make(map[string]int)
	authors := make(map[string]*mention) // by source and person
	for i := range in.Attempts {
		a := &in.Attempts[i]
		o := &offer{Attempt: a, fact: b.last, serial: serial(a)}
		b.offers = append(b.offers, o)
		if !a.Own && b.teamNames[table.Fold(a.ID)] {
			continue
		}
		key := a.Key()
		if b.authors[key] == nil {
			b.authors[key] = b.mention(a.Person)
		}
		if files[a.Source] == 0 {
			b.files++
			files[a.Source] = b.files
		}
		o.by, authors[a.Source+key] = b.authors[key], b.authors[key]
		o.by.enrolls = true
		root := o.by.root()
		root.files = append(root.files, files[a.Source])
		if a.System == lms.Plain {
			root.handles["folder"] = idKey(a.ID)
		}
		given = append(given, o.by)
	}
	for i := range in.Tables {
		t := &in.Tables[i]
		rows, known := b.tables[t.Hash()]
		if !known {
			rows = b.readTable(t, authors)
			b.tables[t.Hash()] = rows
		}
		b.sheets = append(b.sheets, &sheet{t, b.last, rows, !known || t.Reverted})
		given = append(given, rows...)
	}
	b.people.link(given)
}

func (b *builder) readTable(t *ledger.Table, authors map[string]*mention) (rows []*mention) {
	b.files++
	for _, row := range t.Rows {
		m := authors[t.Source+row.Key()] // the same file also has their attempt, or another row
		if m == nil {
			m = b.mention(row.Person)
			authors[t.Source+row.Key()] = m
		}
		m.rank, m.enrolls = 1, m.enrolls || !t.UploadOnly
		if t.Book != nil {
			m.rank = 2
		}
		root := m.root()
		root.files = append(root.files, b.files)
		if t.KeyColumn != "" && row.Name != "" {
			if ids := identifiers(append(slices.Clip(row.Names), row.Email)); len(ids) > 0 {
				root.handles[t.KeyColumn] = ids[0]
			}
		}
		rows = append(rows, m)
	}
	return rows
}

// enroll makes a student of each tree of mentions.
func (b *builder) enroll() {
	type arrival struct {
		id   string
		fact int
	}
	var firsts []*mention
	arrivals := make(map[arrival]int)
	for _, m := range b.people.all {
		if root := m.root(); m.enrolls && root.student == nil {
			s := &Student{Ref: m.Person, Removed: root.removed, Numbers: make(map[lms.System]string)}
			s.Mates, root.student = []*Student{s}, s
			b.Students, firsts = append(b.Students, s), append(firsts, m)
			arrivals[arrival{idKey(m.ID), m.fact}]++
		}
	}
	for _, m := range slices.SortedStableFunc(slices.Values(b.people.all), func(x, y *mention) int { return x.rank - y.rank }) {
		if s := m.root().student; s != nil {
			s.describe(&m.Person)
		}
	}
	// Namesakes get their number as a suffix, except for one who was there before the others.
	taken := make(map[string]bool)
	for i, m := range firsts {
		s := b.Students[i]
		s.ID = cmp.Or(SafeID(m.ID), "_")
		if taken[idKey(s.ID)] || arrivals[arrival{idKey(m.ID), m.fact}] > 1 {
			taken[idKey(s.ID)] = true
			s.ID = SafeID(s.ID + " " + cmp.Or(m.Number, m.Email))
		}
		for n, id := 2, s.ID; b.byID[idKey(s.ID)] != nil; n++ {
			s.ID = id + " " + strconv.Itoa(n)
		}
		taken[idKey(s.ID)], b.byID[idKey(s.ID)] = true, s
	}
	slices.SortFunc(b.Students, func(x, y *Student) int { return strings.Compare(x.ID, y.ID) })
}

// idKey is equal for IDs that name the same folder on some file system.
func idKey(id string) string { return strings.ToLower(table.Clean(id)) }

func (s *Student) describe(p *ledger.Person) {
	s.Name, s.Email = cmp.Or(p.Name, s.Name), cmp.Or(p.Email, s.Email)
	if p.Number != "" {
		s.System, s.Number, s.Numbers[p.System] = p.System, p.Number, p.Number
	}
	for _, name := range p.Names {
		if !slices.Contains(s.Names, name) {
			s.Names = append(s.Names, name)
		}
	}
}

// apply gives the students what a table says about them.
func (b *builder) apply(t *sheet) {
	book := &Book{Table: t.Table, Students: make([]*Student, len(t.Rows))}
	for i, row := range t.Rows {
		s := t.rows[i].root().student
		if book.Students[i] = s; s == nil || t.UploadOnly {
			continue
		}
		s.InLast = s.InLast || t.fact == b.last
		if st := b.statement(row.Submitted, t); st.beats(s.times[t.fact]) {
			if s.times == nil {
				s.times = make(map[int]statement)
			}
			s.times[t.fact] = st
		}
		if t.fresh && t.Book != nil {
			s.Draft = row.Draft
		}
		if t.fresh {
			s.extend(row.Extension, t)
		}
	}
	if t.Book != nil && t.fresh {
		b.Books = slices.Insert(b.Books, 0, book)
	}
	for _, x := range b.Books {
		x.InLast = x.InLast || t.fact == b.last && x.Hash() == t.Hash()
	}
}

// extend records an extension. Only a newer version of the table that granted it can take it back.
func (s *Student) extend(until ledger.Stamp, t *sheet) {
	from := t.Source
	if t.Book != nil {
		from = string(t.Book.System)
	}
	if !until.IsZero() || s.Extensions != nil && s.extendedBy == from {
		s.Extensions, s.extendedBy = append(s.Extensions, until), from
	}
}

// noteLists points out class lists in the last input that seem to use other names than its submissions.
func (b *builder) noteLists() {
	var example *mention
	for _, t := range b.sheets {
		if t.fact != b.last || t.Book != nil || t.rows == nil {
			continue
		}
		if slices.ContainsFunc(t.rows, func(m *mention) bool { return m.root().student.Attempts != nil }) {
			return
		}
		example = t.rows[0]
	}
	if example != nil && len(b.log[b.last].Input.Attempts) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"The class list names none of the students who submitted. It has %s, and a submission is from %s. Add a column with the names in the submissions",
			"学生名单里没有任何提交了作业的学生。名单里有 %s，而有一份提交来自 %s。请加上一列，写上提交里的名称",
			example.ID, b.log[b.last].Input.Attempts[0].ID))
	}
}
