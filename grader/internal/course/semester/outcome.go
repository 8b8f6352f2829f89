package semester

// This file defines the input and the output of a run on a course, and formats the output for the whole semester.

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/spreadsheet"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// A Request holds the arguments for grading a course that batch.Options lacks.
type Request struct {
	Dir string // the course folder
	// Exports has the tables among the command's arguments. More than one is an error, and so is any table other than an
	// export from Canvas.
	Exports []string
	Formats []export.Format
	Now     time.Time // decides which tests are still hidden from students, and affects no grade
	// GoRelease is the release that compiles new submissions. If it is "", that of this machine is looked up.
	GoRelease string

	// These three fields have the meaning that they have in batch.Course, except that a name can begin with a lab, as in
	// "lab3/ada". The name of a lab alone stands for --confirm all, or for a plain --replace-grades, in that lab.
	Confirm       []string
	ReplaceGrades bool
	ReplaceOnly   []string

	RegradeOnly []string // the labs to which a regrade applies; nil stands for all
	Erase       string   // the student whose stored gradings and histories are to be deleted, or ""
	// EraseElsewhere deletes the submissions with the given hashes from a queue. It is nil without a queue.
	EraseElsewhere func(submissions []string) error

	// Show presents the outcome to the instructor, and may be nil. If the run is killed before Show returns, the next
	// run lists the changed grades again.
	Show func(*Outcome)
}

// An Outcome is the result of grading a course.
type Outcome struct {
	Title    string        `json:"title,omitempty"`
	Lang     string        `json:"-"`                 // the language of the files
	Preview  bool          `json:"preview,omitempty"` // the grades are those that a regrade would give
	Labs     []*LabOutcome `json:"labs"`              // in the order in which they use the free late days
	Students []*Student    `json:"students"`          // sorted by ID
	// Written lists the files in the course that the run changed, and SetAside those in Course.SetAside. The paths are
	// relative to the course.
	Written  []string `json:"written,omitempty"`
	SetAside []string `json:"setAside,omitempty"`
}

// A LabOutcome is the part of an Outcome that concerns one lab.
type LabOutcome struct {
	Name      string   `json:"name"`
	Downloads []string `json:"downloads,omitempty"` // the oldest first
	Started   bool     `json:"started"`             // the lab has submissions; otherwise nobody has a grade
	// Regrade says how a regrade differs from the stored gradings. It is empty unless the run regrades the lab.
	Regrade i18n.Text `json:"regrade,omitzero"`
	// Compared is false if the lab's history has no earlier grades. Changes is then empty.
	Compared  bool        `json:"compared"`
	Changes   []Change    `json:"changes,omitempty"`
	Questions []i18n.Text `json:"unresolved,omitempty"`
	Ungraded  []string    `json:"ungraded,omitempty"` // the students who have no grade yet, through no fault of theirs
	// SameUploads means that upload files were written without rows, because each grade equals the export's or is in Kept.
	SameUploads bool        `json:"sameUploads,omitempty"`
	Kept        []KeptGrade `json:"kept,omitempty"`
	Waiting     Waiting     `json:"waiting,omitzero"`
	// NeedsExport means that the lab has no upload for Canvas, because the command was given no recent export.
	NeedsExport bool `json:"needsExport,omitempty"`
	// NoNews means that the last run into the same results folder has already shown the lab's grades, notes and rows.
	NoNews bool `json:"-"`
	// LargeFiles can't be pushed. They change no grade, so they are no open question.
	LargeFiles []LargeFile `json:"largeFiles,omitempty"`
}

// A KeptGrade is a student whom the upload leaves out, because the export of the grade book has another grade.
// Both grades are on the LMS's scale.
type KeptGrade struct {
	Student string `json:"student"`
	Old     string `json:"old"`
	New     string `json:"new"`
}

// A Change is the difference between a student's grade and the one in the lab's history. Nil stands for no grade.
type Change struct {
	Student string   `json:"student"`
	Before  *float64 `json:"before"`
	After   *float64 `json:"after"`
	// An excused student has no grade. WasExcused marks that case for Before, and Excused marks it for After.
	WasExcused bool      `json:"wasExcused,omitempty"`
	Excused    bool      `json:"excused,omitempty"`
	Reason     i18n.Text `json:"reason"`
}

// A Student is a row of the semester's table.
type Student struct {
	lms.Identity
	// Grades has the final points by the lab's name, or those of an edit in the LMS. It lacks the labs in which the student
	// has no grade.
	Grades   map[string]float64 `json:"grades"`
	Excused  []string           `json:"excused,omitempty"`      // the labs that the student needn't do
	FreeDays *int               `json:"freeDaysLeft,omitempty"` // nil if the course grants no free late days
}

// ExcusedCell stands in a table of grades for the points of a student who needn't do a lab.
const ExcusedCell = "excused"

// Table returns the semester's grades with a header row, a row for each student, and a column for each lab. `format`
// formats points. A missing grade is an empty cell, and so is a total that lacks the grade of a started lab.
func (o *Outcome) Table(format func(points float64) string) [][]string {
	hasFreeDays := len(o.Students) > 0 && o.Students[0].FreeDays != nil
	header := lms.IdentityColumns()
	for _, lab := range o.Labs {
		header = append(header, lab.Name)
	}
	header = append(header, "total")
	if hasFreeDays {
		header = append(header, "free days left")
	}

	rows := [][]string{header}
	for _, s := range o.Students {
		row := s.Cells()
		sum, complete := 0.0, len(s.Grades) > 0
		for _, lab := range o.Labs {
			if slices.Contains(s.Excused, lab.Name) {
				row = append(row, ExcusedCell)
				continue
			}
			points, graded := s.Grades[lab.Name]
			row = append(row, cellIf(graded, format(points)))
			sum += points
			complete = complete && (graded || !lab.Started)
		}
		row = append(row, cellIf(complete, format(sum)))
		if hasFreeDays {
			row = append(row, strconv.Itoa(*s.FreeDays))
		}
		rows = append(rows, row)
	}
	return rows
}

func cellIf(known bool, text string) string {
	if !known {
		return ""
	}
	return text
}

// CSV returns the contents of GradesFile. Like the grades.csv of a lab, it has four decimals.
func (o *Outcome) CSV() []byte {
	return spreadsheet.CSV(o.Table(func(points float64) string { return formatRounded(points, 1e4) }))
}

func formatRounded(points, scale float64) string {
	return strconv.FormatFloat(math.Round(points*scale)/scale, 'f', -1, 64)
}

// Questions returns the open questions of all labs, each with the name of its lab.
func (o *Outcome) Questions() (all []i18n.Text) {
	for _, lab := range o.Labs {
		for _, q := range lab.Questions {
			all = append(all, i18n.Sprintf("%s: %v", "%s：%v", lab.Name, q))
		}
	}
	return all
}

// QuestionsText returns the contents of QuestionsFile, or nil if no question is open.
func (o *Outcome) QuestionsText() []byte {
	questions := o.Questions()
	if questions == nil {
		return nil
	}
	var b bytes.Buffer
	for _, q := range questions {
		fmt.Fprintln(&b, q.In(o.Lang))
	}
	if w := o.Waiting(); w.Students != nil {
		fmt.Fprintln(&b, w.Text().In(o.Lang))
	}
	return []byte(wording.Sanitize(b.String())) // the questions quote names of files, and cells
}

// NotCompared explains why a lab has no list of changed grades.
func (lab *LabOutcome) NotCompared() i18n.Text {
	return i18n.Sprintf("%s/%s has no earlier grades to compare with.", "%s/%s 里没有之前的成绩可供比较。", lab.Name, HistoryFile)
}
