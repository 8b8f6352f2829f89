package ledger

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file defines the stored form of a ledger entry. Existing results folders contain these JSON keys, so the keys
// must not change. "LMS" stands for a learning management system such as Canvas.

// Format is the version of an Entry's JSON form. stored.go lists the versions.
//
// A release refuses a later format, but silently ignores unknown fields. So a new field that can affect a grade needs a
// new format. TestLedgerFieldsHaveAFormat in package batch asks for that decision.
const Format = 3

// An Entry records the changes that one command made to a results folder.
type Entry struct {
	Format   int       `json:"format"`
	Received time.Time `json:"received,omitzero"` // entries are sorted by this time
	// After lists the IDs of the entry's direct predecessors, so that Read can detect a missing file.
	After []string `json:"after,omitempty"`
	// Home is the absolute path of the results folder when the command ran. It lets Log.Paths recognize files after
	// the folder is moved. It is "" if the path is unknown.
	Home string `json:"home,omitempty"`
	// From is nil unless the entry was merged in from another results folder. In that case, From lists the folders
	// that the entry passed through, the most recent first.
	From []string `json:"from,omitempty"`
	// Imported is the hash of the batch.json that the entry was converted from, or "" if a command wrote the entry.
	Imported string `json:"imported,omitempty"`
	// LostCourse means that the grades in the imported batch.json depended on a course file that was not stored.
	LostCourse bool `json:"lostCourse,omitempty"`

	Input   *Input   `json:"input,omitempty"`
	Course  *Course  `json:"course,omitempty"`
	Results *Results `json:"results,omitempty"`
	Removed []Person `json:"removed,omitempty"` // students removed from the class
	// Restored lists students who had been removed from the class, and who returned because they appear in this
	// command's input. It is empty unless Rules.ListsRestored is set.
	Restored []Person `json:"restored,omitempty"`
	// OnlyThese means that all students who don't appear in Input are removed from the class.
	OnlyThese bool         `json:"onlyThese,omitempty"`
	Withdrawn []Withdrawal `json:"withdrawn,omitempty"`
	// Namesakes is set when a student's data is erased, and lists the remaining students with the same name, by ID.
	// These students keep an ID such as "Wei Li 812", even if "Wei Li" alone is now unique.
	Namesakes map[string]Person `json:"namesakes,omitempty"`
	// Embedded contains other entries by ID. They replace the stored files with those IDs, so a merge or an erasure
	// can change many entries atomically, by writing one file.
	Embedded map[string]*Entry `json:"holds,omitempty"`

	// DownloadWithdrawn means that this command passed a download of students' code, and the instructor later withdrew
	// the download. The rosters and grade books of this command still describe the withdrawn code, so they must not be
	// applied to earlier code. Log.Effective sets the field.
	DownloadWithdrawn bool `json:"-"`

	id   string // the hash of the file in which the entry was first stored
	data []byte // the encoded entry if Log.Save still has to write it, otherwise nil
}

// A Ref identifies a File within an entry.
type Ref struct {
	EntryID string `json:"fact"` // stays valid after merges and erasures
	Source  string `json:"source"`
}

// A Withdrawal cancels a file of an earlier command, as if the file had never been passed.
type Withdrawal struct {
	Ref
	// Folder means that the file was merged in from another results folder, and that the instructor withdrew that
	// whole folder. Merging the folder again cancels the withdrawal.
	Folder bool `json:"folder,omitempty"`
}

// An Input holds the submissions and the lists of students (Tables) that the instructor passed in one command.
type Input struct {
	Attempts []Attempt          `json:"attempts,omitempty"`
	Tables   []Table            `json:"tables,omitempty"`
	Systems  map[lms.System]int `json:"systems,omitempty"`
	Unused   []lms.Unused       `json:"unused,omitempty"`
	Notes    []i18n.Text        `json:"notes,omitempty"`

	files []*File // caches the result of Files
}

// WithTables returns a copy of the input with other tables.
func (in Input) WithTables(tables []Table) *Input {
	in.Tables = tables
	in.files = nil
	return &in
}

// A Person identifies a student or a team in one input file. Other files may identify the same student differently.
type Person struct {
	lms.Identity
	System lms.System `json:"system,omitempty"`
	Number string     `json:"number,omitempty"` // the user ID in System
	Names  []string   `json:"names,omitempty"`  // other identifiers, such as a login
}

// Key returns a map key that combines all fields of p.
func (p *Person) Key() string {
	return strings.Join(slices.Concat(p.Cells(), []string{string(p.System), p.Number}, p.Names), "\x00")
}

// A Stamp is a timestamp from an input file. Time is set if the file gave a time zone. Otherwise Local holds the time
// as text, in the layout table.Local.
type Stamp struct {
	Time  time.Time `json:"time,omitzero"`
	Local string    `json:"local,omitempty"`
}

// IsZero reports whether the time is unknown.
func (s Stamp) IsZero() bool { return s.Time.IsZero() && s.Local == "" }

// Equal reports whether two stamps are the same. A stamp with a time zone never equals a stamp without one.
func (s Stamp) Equal(other Stamp) bool { return s.Local == other.Local && s.Time.Equal(other.Time) }

// An Attempt is code that someone submitted.
type Attempt struct {
	Person
	Source     string `json:"source,omitempty"` // the command-line argument that contained the code, as an absolute path
	Submission string `json:"submission"`       // the hash of the code
	Submitted  Stamp  `json:"submitted,omitzero"`
	Late       bool   `json:"late,omitempty"` // the LMS marked the submission as late

	// Path is the folder, archive or Git repository that contains the code. If Path contains the submissions of a
	// whole class, Files lists this student's files. Commit and Folder select a part of a repository.
	Path   string     `json:"path"`
	Files  []lms.File `json:"files,omitempty"`
	Commit string     `json:"commit,omitempty"`
	Folder string     `json:"folder,omitempty"`

	// Commits is set if the code is from a downloaded Git clone, and another input file lists the submitted commits.
	// The first element equals Commit. It is followed by the later submitted commits that left the Go code unchanged.
	Commits []string `json:"commits,omitempty"`
	// WorkTree is the hash of the clone's checked-out files. It is set together with Commits.
	WorkTree string `json:"workTree,omitempty"`
	// ClonedFrom is the clone's repository, as in Commit.Repository. It is set only if the founder's data was erased,
	// and with it the clone's name, which normally identifies the repository.
	ClonedFrom string `json:"clonedFrom,omitempty"`
	// Committed is when the Go code last changed according to Git, or zero. Students can forge it.
	Committed time.Time `json:"committed,omitzero"`
	// WithoutData is set if the code has data files. It is the code's hash under Rules.OmitsDataFiles.
	WithoutData string `json:"withoutData,omitempty"`
	// Unreadable is "" unless an earlier upload of this student couldn't be opened. It then holds the placeholder hash
	// that the earlier upload got as its Submission, because this attempt may be a readable copy of that upload.
	Unreadable string `json:"unreadable,omitempty"`

	// MemberCopy means that the source contains a separate copy of the attempt for each member of the team, as
	// Gradescope's export does. Each copy counts only for its own student.
	MemberCopy bool `json:"own,omitempty"`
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

// CodeKey returns a map key that combines the submitter's ID and number with the hash of the code.
func (a *Attempt) CodeKey() string { return a.ID + "\x00" + a.Number + "\x00" + a.Submission }

// Grouping is the meaning of a table's group column. The members of a team share their submissions, and the members of
// a course section don't.
type Grouping string

const (
	Teams          Grouping = "teams"
	LikelyTeams    Grouping = "likely teams"    // the column is named "group"
	LikelySections Grouping = "likely sections" // the column "Groups" in Moodle's list of participants
)

// A Table lists students. It is a roster file, a grade book of the LMS, or the metadata of a download.
type Table struct {
	Source string `json:"source,omitempty"`
	// Rows lists the students. For a grade book, the order is that of Book.People.
	Rows     []Row          `json:"rows"`
	Book     *lms.GradeBook `json:"book,omitempty"`     // nil unless the table is a grade book
	Grouping Grouping       `json:"grouping,omitempty"` // "" without a column of groups
	// ExportedGroups means that the column of groups comes from the LMS, so an empty cell is no oversight.
	ExportedGroups bool `json:"exportedGroups,omitempty"`
	// KeyColumn names the column that identifies the students in a roster file: "student", "login", "number" or
	// "email". It is "" if there is no such column.
	KeyColumn string `json:"keyColumn,omitempty"`
	// Assignment is the header of the lab's column in an export from Canvas, if a course has chosen it.
	Assignment string `json:"assignment,omitempty"`
	// UploadOnly means that the grade book only serves as a template for uploading grades, and enrolls no students.
	UploadOnly bool `json:"uploadOnly,omitempty"`
	// List means that Source is a roster file, which the instructor can correct by passing an edited version.
	List bool `json:"list,omitempty"`
	// HasFreeDays means that the table has a column for Row.FreeDays, even if all its cells are empty.
	HasFreeDays bool `json:"hasFreeDays,omitempty"`
	// CarriedOver means that the table also has a column for Row.TotalFreeDays, as the table of late days does that an
	// earlier lab's batch writes. It lists that lab's class, so it doesn't bring removed students back.
	CarriedOver bool `json:"carriedOver,omitempty"`
	// UnusedColumns names the columns whose data was ignored.
	UnusedColumns []string `json:"unusedColumns,omitempty"`
	// Doubts lists the other parts of the file that may have been misread.
	Doubts []table.Doubt `json:"doubts,omitempty"`

	hash string // caches Hash; "" before the first call
}

// Hash returns a hash of the table's contents, ignoring Source, List, Assignment, ExportedGroups, UnusedColumns and
// Doubts. The result is cached, so the table must not change afterwards.
func (t *Table) Hash() string {
	if t.hash == "" {
		contents := *t
		contents.Source = ""
		contents.List = false
		contents.Assignment = ""
		contents.ExportedGroups = false
		contents.UnusedColumns = nil
		contents.Doubts = nil
		t.hash = Hash(encode(contents))
	}
	return t.hash
}

// HasTimes reports whether any row contains a submission time.
func (t *Table) HasTimes() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return !r.Submitted.IsZero() })
}

// HasExtensions reports whether the table gives anyone an extension.
func (t *Table) HasExtensions() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return !r.Extension.IsZero() })
}

// WithRows returns a copy of a table that isn't a grade book, with other rows.
func (t Table) WithRows(rows []Row) Table {
	t.Rows = rows
	t.hash = ""
	return t
}

// without returns a copy of the table that omits the people for whom the callback returns true.
func (t Table) without(gone func(*Person) bool) Table {
	rows := t.Rows
	if t.Book != nil {
		t.Book = t.Book.Only(func(i int) bool { return i >= len(rows) || !gone(&rows[i].Person) })
	}
	t.Rows = slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return gone(&r.Person) })
	t.hash = ""
	return t
}

// A Row holds a table's data about one student.
type Row struct {
	Person
	Group     string `json:"group,omitempty"`
	Submitted Stamp  `json:"submitted,omitzero"`
	Extension Stamp  `json:"extension,omitzero"` // the extended deadline
	Draft     bool   `json:"draft,omitempty"`
	// FreeDays is the number of free late days that earlier labs have left the student, or nil if the row has none.
	FreeDays *int `json:"freeDays,omitempty"`
	// TotalFreeDays is FreeDays plus the days that the student has used. It is nil if the row doesn't state it.
	TotalFreeDays *int `json:"totalFreeDays,omitempty"`
	// If a roster file has several rows for the student, they are combined into one Row. MoreExtensions holds the
	// extensions after the first. OtherTeam is a second, conflicting team, which only causes a warning.
	MoreExtensions []Stamp `json:"moreExtensions,omitempty"`
	OtherTeam      string  `json:"otherTeam,omitempty"`
	// Commits lists the student's submitted Git commits if the table gives no path to the repository. The repository
	// is then part of a separate download.
	Commits []Commit `json:"commits,omitempty"`
	// EarlierDue is the student's individual due date in Moodle, if it is before the assignment's due date.
	EarlierDue Stamp `json:"earlierDue,omitzero"`

	// CorrectedBy is set if a later command corrected the time in Submitted. It is the index of that command's entry
	// in the ledger, or 0 if there was no correction. Log.Effective sets it.
	CorrectedBy int `json:"-"`
}

// A Commit is a submitted commit or tag of a student's repository.
type Commit struct {
	Name      string `json:"name"`
	Submitted Stamp  `json:"submitted,omitzero"`
	// Repository is the RepositoryKey of the host and path of the commit's repository, or "" if the table doesn't name
	// it. Clone is the RepositoryKey of the path's last element, after which a clone is normally named.
	Repository string `json:"repository,omitempty"`
	Clone      string `json:"clone,omitempty"`
}

// RepositoryKey stands for a repository's address or name. It is a hash, because these contain the login of the
// repository's founder, which must not remain in the teammates' rows after the founder's data is erased.
func RepositoryKey(name string) string { return Hash([]byte(strings.ToLower(name)))[:16] }

// Extensions returns all extensions in the row.
func (r *Row) Extensions() []Stamp {
	if r.Extension.IsZero() {
		return nil
	}
	return append([]Stamp{r.Extension}, r.MoreExtensions...)
}

// A Course is one version of the course file, which holds the instructor's settings, such as deadlines.
type Course struct {
	Source string `json:"source"`
	Text   string `json:"text"`
	Given  string `json:"given,omitempty"` // the hash of the code that students started from
	// Replaces lists the IDs of the entries whose course files this version replaces.
	Replaces []string `json:"replaces,omitempty"`
}

// Results maps submissions to their stored grading results (batch.Record). A result may not exist yet.
type Results struct {
	Spec json.RawMessage   `json:"spec"`           // the tests and settings that apply from this entry on
	Keys map[string]string `json:"keys,omitempty"` // the key of each stored result, by submission hash
	// Regrade means that these results take precedence over earlier results for the same submissions.
	Regrade bool `json:"regrade,omitempty"`
	// NamesByYear means that a name such as 4A in the course file selects only the parts of the course's year.
	// See Log.ReadsNamesInAnyYear.
	NamesByYear bool `json:"namesByYear,omitempty"`
	// LabNamed means that the instructor chose the lab.
	LabNamed bool `json:"labNamed,omitempty"`
	// LabDetected means that this batch chose a built-in lab from the course file and the submissions.
	LabDetected bool `json:"labDetected,omitempty"`
}
