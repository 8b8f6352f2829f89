package ledger

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Format is the version of a Fact's JSON form. Format 1 has fewer fields, and is read as it is.
const Format = 2

// A Entry is what one command added to a results folder.
type Entry struct {
	Format   int       `json:"format"`
	Received time.Time `json:"received,omitzero"` // orders the facts
	// After names the latest facts before this one, so that Read notices a missing file.
	After []string `json:"after,omitempty"`
	// Home is where the results folder was, so that paths keep their meaning after a move. Older facts lack it.
	Home string `json:"home,omitempty"`
	// From has the folders through which merges have brought the fact, the last one first.
	From []string `json:"from,omitempty"`
	// Imported is the hash of the batch.json of an earlier release that the fact was made from.
	Imported string `json:"imported,omitempty"`
	// LostCourse means that its grades followed a course file, which that release did not store.
	LostCourse bool `json:"lostCourse,omitempty"`

	Input   *Input   `json:"input,omitempty"`
	Course  *Course  `json:"course,omitempty"`
	Results *Results `json:"results,omitempty"`
	Removed []Person `json:"removed,omitempty"`
	// Restored are the removed students whom a command of format 1 named again. Now that follows from Input.
	Restored []Person `json:"restored,omitempty"`
	// OnlyThese removes the students whom Input doesn't name.
	OnlyThese bool         `json:"onlyThese,omitempty"`
	Withdrawn []Withdrawal `json:"withdrawn,omitempty"`
	// Namesakes are students, by their IDs, who keep that ID although the others with their name are erased.
	Namesakes map[string]Person `json:"namesakes,omitempty"`
	// Embedded has other facts by their names, and replaces the files with those names. So a merge or an
	// erasure changes many facts by writing one file.
	Embedded map[string]*Entry `json:"holds,omitempty"`

	// DownloadWithdrawn means that a download of the command is withdrawn. Its tables are still about that download,
	// and not about earlier ones. Log.InForce sets it.
	DownloadWithdrawn bool `json:"-"`

	id   string // its name: the hash of the file that it had first
	data []byte // its file, until it is saved
}

// Ref names a File in a fact.
type Ref struct {
	EntryID string `json:"fact"` // its name, which survives merges and erasures
	Source  string `json:"source"`
}

// A Withdrawal takes a file back.
type Withdrawal struct {
	Ref
	// Folder means that the instructor withdrew the whole merge. Another merge undoes that.
	Folder bool `json:"folder,omitempty"`
}

// Input is what the arguments of a command contained.
type Input struct {
	Attempts []Attempt          `json:"attempts,omitempty"`
	Tables   []Table            `json:"tables,omitempty"`
	Systems  map[lms.System]int `json:"systems,omitempty"`
	Unused   []lms.Unused       `json:"unused,omitempty"`
	Notes    []i18n.Text        `json:"notes,omitempty"`

	files []*File // see Files
}

// Person is a student or a team as one file names them.
type Person struct {
	ID     string     `json:"id"`
	Name   string     `json:"name,omitempty"`
	Email  string     `json:"email,omitempty"`
	System lms.System `json:"system,omitempty"`
	Number string     `json:"number,omitempty"` // in System
	Names  []string   `json:"names,omitempty"`  // other identifiers
}

// Key is equal for persons whose fields are all equal.
func (p *Person) Key() string {
	return strings.Join(append([]string{p.ID, p.Name, p.Email, string(p.System), p.Number}, p.Names...), "\x00")
}

// Stamp is a time as a file gives it: with a time zone, or as a text in the layout table.Local.
type Stamp struct {
	Time  time.Time `json:"time,omitzero"`
	Local string    `json:"local,omitempty"`
}

// IsZero reports whether the time is unknown.
func (s Stamp) IsZero() bool { return s.Time.IsZero() && s.Local == "" }

// Equal reports whether two files give the same time in the same way.
func (s Stamp) Equal(other Stamp) bool { return s.Local == other.Local && s.Time.Equal(other.Time) }

// An Attempt is code that someone submitted.
type Attempt struct {
	Person
	Source     string `json:"source,omitempty"` // the absolute path of the argument
	Submission string `json:"submission"`       // the hash of the code
	Submitted  Stamp  `json:"submitted,omitzero"`
	Late       bool   `json:"late,omitempty"` // marked by the system

	Path   string     `json:"path"`
	Files  []lms.File `json:"files,omitempty"`
	Commit string     `json:"commit,omitempty"`
	Folder string     `json:"folder,omitempty"`

	// Commits is set if a table has chosen Commit from a clone in a download. It has Commit, and then the
	// following submitted commits with the same Go code.
	Commits []string `json:"commits,omitempty"`
	// WorkTree is the hash of the checked-out files of that clone.
	WorkTree string `json:"workTree,omitempty"`
	// Committed is when the Go code last changed according to Git, or zero. Students can forge it.
	Committed time.Time `json:"committed,omitzero"`
	// Unreadable is the Submission of the student's earlier uploads that couldn't be opened, or "".
	Unreadable string `json:"unreadable,omitempty"`

	// Own means that the source lists the attempt for each member of a team, so it needs no sharing.
	Own bool `json:"own,omitempty"`
	// Failed means that the code couldn't be read, through no fault of the student.
	Failed bool `json:"failed,omitempty"`
}

// FileName returns the name of the attempt's first file or folder.
func (a *Attempt) FileName() string {
	if len(a.Files) > 0 {
		return filepath.Base(a.Files[0].Path)
	}
	return filepath.Base(a.Path)
}

// Work is equal for attempts with the same code under the same name.
func (a *Attempt) Work() string { return a.ID + "\x00" + a.Number + "\x00" + a.Submission }

// Grouping says what a table means by a group.
type Grouping string

const (
	Teams          Grouping = "teams"
	LikelyTeams    Grouping = "likely teams"    // a column "group"
	LikelySections Grouping = "likely sections" // the column "Groups" of Moodle's participants
)

// A Table is a class list or a grade book.
type Table struct {
	Source string `json:"source,omitempty"`
	// Rows are the students. In a grade book, they are in the order of its People.
	Rows     []Row          `json:"rows"`
	Book     *lms.GradeBook `json:"book,omitempty"`
	Grouping Grouping       `json:"grouping,omitempty"` // "" without a column of groups
	// KeyColumn names the column of a class list with each row's first identifier.
	KeyColumn string `json:"keyColumn,omitempty"`
	// UploadOnly means that the grade book adds nobody to the class.
	UploadOnly bool `json:"uploadOnly,omitempty"`
	// List means that Source is a class list, which the instructor can correct.
	List bool `json:"list,omitempty"`

	hash string // caches Hash; "" before the first call
}

// Hash identifies the contents of a table, which must not change afterwards.
func (t *Table) Hash() string {
	if t.hash == "" {
		contents := *t
		contents.Source = ""
		contents.List = false
		t.hash = Hash(encode(contents))
	}
	return t.hash
}

// HasTimes reports whether the table says when anyone submitted.
func (t *Table) HasTimes() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return !r.Submitted.IsZero() })
}

// HasExtensions reports whether the table gives anyone an extension.
func (t *Table) HasExtensions() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return !r.Extension.IsZero() })
}

// without returns a copy of the table that lacks some rows.
func (t Table) without(gone func(*Person) bool) Table {
	rows := t.Rows
	if t.Book != nil {
		t.Book = t.Book.Only(func(i int) bool { return i >= len(rows) || !gone(&rows[i].Person) })
	}
	t.Rows = slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return gone(&r.Person) })
	t.hash = ""
	return t
}

// Row is what a table says about a student.
type Row struct {
	Person
	Group     string `json:"group,omitempty"`
	Submitted Stamp  `json:"submitted,omitzero"`
	Extension Stamp  `json:"extension,omitzero"`
	Draft     bool   `json:"draft,omitempty"`
	// MoreExtensions and OtherTeam come from the student's further rows in a class list. OtherTeam doesn't count.
	MoreExtensions []Stamp `json:"moreExtensions,omitempty"`
	OtherTeam      string  `json:"otherTeam,omitempty"`
	// Commits are those that the student's rows name without a path.
	Commits []Commit `json:"commits,omitempty"`
	// EarlierDue is described in lms.Person.
	EarlierDue Stamp `json:"earlierDue,omitzero"`

	// CorrectedBy is the index of a later fact that has set Submitted, or 0. See Log.InForce.
	CorrectedBy int `json:"-"`
}

// A Commit is a submitted commit or tag of a student's repository.
type Commit struct {
	Name      string `json:"name"`
	Submitted Stamp  `json:"submitted,omitzero"`
}

// Extensions returns all extensions in the row.
func (r *Row) Extensions() []Stamp {
	if r.Extension.IsZero() {
		return nil
	}
	return append([]Stamp{r.Extension}, r.MoreExtensions...)
}

// Course is a version of the course file.
type Course struct {
	Source string `json:"source"`
	Text   string `json:"text"`
	Given  string `json:"given,omitempty"` // the hash of the code that students started from
	// Replaces names the facts whose course files were in use before.
	Replaces []string `json:"replaces,omitempty"`
}

// Results says which records belong to submissions. The records may not exist yet.
type Results struct {
	Spec json.RawMessage   `json:"spec"`           // the tests and settings from now on
	Keys map[string]string `json:"keys,omitempty"` // of the records, by submission
	// Regrade means that these records take precedence over earlier ones.
	Regrade bool `json:"regrade,omitempty"`
}
