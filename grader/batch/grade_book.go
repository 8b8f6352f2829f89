package batch

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/spreadsheet"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// GradeBook contains the grades of all students in a results folder. Report stores it as grades.json.
type GradeBook struct {
	Format   int       `json:"format"`
	Course   string    `json:"course,omitempty"`
	Lab      string    `json:"lab"`
	Spec     Spec      `json:"spec"`
	Due      time.Time `json:"due,omitzero"`
	Students []*Grade  `json:"students"`
	// Missing lists the IDs of the students whose code has no stored result yet. Either the batch is unfinished, or it
	// is one of several shards. These students do not appear in Students.
	Missing []string `json:"missing,omitempty"`
	Class   *Class   `json:"-"` // describes the input files; nil if unknown
	// Notes are messages about things that the instructor should check.
	Notes []i18n.Text `json:"notes,omitempty"`
	// Unresolved is the subset of Notes about grades that may be wrong. Every call of [Report] repeats these notes
	// until the instructor fixes the cause or confirms the grade.
	Unresolved []i18n.Text `json:"unresolved,omitempty"`
	// Repeated is the subset of Notes that the instructor needs to read only once, and has already seen in the
	// previous grade book.
	Repeated []i18n.Text `json:"-"`
	// Uploads are the files with grades for learning management systems.
	Uploads []*Upload `json:"uploads,omitempty"`
	// NeedsExport means that the class is in Canvas, but there is no upload, because the command was given no recent export.
	NeedsExport bool `json:"-"`
	// Waiting describes what the uploads leave out until the open questions are resolved.
	Waiting semester.Waiting `json:"waiting"`
	// Files lists the files that Report wrote, sorted and relative to the results folder. A * stands for each
	// student's ID, as in "students/*/feedback.txt".
	Files []string `json:"-"`
	// Changes lists the grades that changed since the previous call of [Report]. It is nil after the first call for a
	// folder.
	Changes []Change `json:"-"`

	folder    *folder                   // nil in a grade book that was read from JSON
	labOf     func(*Record) *grader.Lab // returns the lab for a stored result, with only the parts of its course year
	copyNotes []i18n.Text               // the notes about matching code, without names; set by Report
	// getsReport tells whether a student with a row in an LMS's grade book receives feedback there. It is set by Report.
	getsReport map[bookRow]bool
	hasReport  map[bookRow]bool // the students who have received the same feedback with an earlier upload
	options    reportOptions
	kept       []semester.KeptGrade // the exported grades that differ from ours, and stay; set by Report
	stamps     *stamps              // nil unless Report is writing the files
}

// reportOptions change how a grade book is reviewed and written. A single lab uses the zero value, and RunSemester sets
// them for the labs of a course.
type reportOptions struct {
	heading string // the title for the web pages, if it differs from that of the other formats
	// confirmScope is the lab's name in --confirm, such as "lab3" in "lab3/ada". It is "" for a single lab.
	confirmScope string
	// ownsFolder deletes every outdated report and upload, so that the folder has the same files as a new one.
	ownsFolder bool
	// passesFreeDaysOn is set if the caller carries the free late days to the next lab, so the review needn't ask for them.
	passesFreeDaysOn bool
}

// listFile adds a name to b.Files, unless it is already there.
func (b *GradeBook) listFile(name string) {
	if i, there := slices.BinarySearch(b.Files, name); !there {
		b.Files = slices.Insert(b.Files, i, name)
	}
}

// MakeGradeBook computes the grades from the test results in a results folder, with the course's points and late
// policy.
func MakeGradeBook(s *Store, c *Course, lab *grader.Lab) (*GradeBook, error) {
	cached := *s // even an unlocked store may cache the results while it computes one grade book
	cached.cache = cmp.Or(s.cache, newCache(s.dir))
	f, err := cached.openGraded(c)
	if err != nil {
		return nil, err
	}
	if f.spec.Lab != lab.Name {
		return nil, i18n.Errorf(
			"the results belong to the lab %s, not to %s. Name the lab that they were graded with",
			"这些结果属于实验 %s，而不是 %s。请给出评分时使用的实验", f.spec.Lab, lab.Name)
	}

	b := f.gradeBook(lab)
	if err := f.assignment.names.ambiguous; err != nil {
		return nil, err
	}
	return b, nil
}

// gradeBook computes the grades of all enrolled students. It opens f.assignment if necessary, and writes no files.
func (f *folder) gradeBook(lab *grader.Lab) *GradeBook {
	m := f.manifest()
	f.openAssignment(lab, m)
	f.findExcused()
	c := f.course
	b := &GradeBook{
		Format: RecordFormat,
		Course: c.Title,
		Lab:    m.Lab,
		Spec:   m.Spec,
		Due:    c.Due.Time,
		Class:  m.Class,
		folder: f,
	}
	b.labOf = b.countedLabFinder(m)

	for _, s := range enrolledStudents(f.Roster) {
		if g := b.gradeOf(s); g != nil {
			b.Students = append(b.Students, g)
		} else {
			b.Missing = append(b.Missing, s.ID)
		}
	}
	return b
}

// gradeOf computes a student's final grade. It returns nil if an attempt that can count is not graded yet.
func (b *GradeBook) gradeOf(s *roster.Student) *Grade {
	var attempts []*Grade
	for _, a := range b.folder.candidates(s) {
		attempts = append(attempts, b.score(s, a))
	}
	if slices.Contains(attempts, nil) {
		return nil
	}
	g := b.folder.finalGrade(s, attempts)
	if b.folder.isExcused(s) {
		g.excuse()
	}
	return g
}

// score returns the points that one attempt earns in the tests, before caps and penalties. It returns nil if the
// attempt is not graded yet. Pass a nil attempt for a student who submitted nothing.
func (b *GradeBook) score(s *roster.Student, a *roster.Attempt) *Grade {
	e, r := b.folder.entry(s, a)
	if r == nil {
		return nil
	}
	g := b.folder.assignment.score(b.labOf(r), e, r)
	g.attempt = a
	return g
}

// labFinder returns a function that tells which version of the lab a stored result was graded with. The parameter
// `given` is the current version.
func (s *Store) labFinder(m *Manifest, given *grader.Lab) func(r *Record) *grader.Lab {
	known := map[string]*grader.Lab{given.Hash: given}
	return func(r *Record) *grader.Lab {
		hash := r.Spec.Hash
		if known[hash] == nil {
			lab, err := s.Lab(hash)
			if err != nil {
				lab = s.labOfResults(m, hash, given)
			}
			known[hash] = lab
		}
		return known[hash]
	}
}

// writeJSON writes the grade book as JSON. It encodes one student at a time to save memory.
func (b *GradeBook) writeJSON(w io.Writer) error {
	// The outer fields hide those of the Grade, so that no program takes an excused student's 0 for a grade.
	type withoutPoints struct {
		*Grade
		Points *float64 `json:"points"`
		Final  *float64 `json:"final"`
	}
	students := make([]any, len(b.Students))
	for i, g := range b.Students {
		students[i] = g
		if g.Excused {
			students[i] = withoutPoints{Grade: g}
		}
	}

	frame := *b
	frame.Students = slices.Clone(b.Students)
	clear(frame.Students)
	return writeInPieces(w, &frame, 2, students) // the students are nested two levels deep
}

// csv returns the grade book for spreadsheets, with a row for each student and a column for each part. Untrusted text
// is escaped, so that a spreadsheet does not evaluate it as a formula.
func (b *GradeBook) csv() []byte {
	var parts []string
	if len(b.Students) > 0 {
		for _, t := range b.Students[0].Tests {
			parts = append(parts, t.Part)
		}
		parts = slices.Compact(parts)
	}

	head := append(lms.IdentityColumns(), "verdict", "points", "max", "late_days", "final")
	head = append(append(head, parts...), "reason", "submitted", "submission", "key", "hash", "exceptions")
	rows := [][]string{head}

	for _, g := range b.Students {
		submitted := ""
		if !g.Submitted.IsZero() {
			submitted = g.Submitted.Format(time.RFC3339)
		}
		// A failed grading is not the student's fault, so leave the cells empty instead of writing 0.
		cell := func(points float64) string {
			if g.Verdict == verdict.Ungraded || g.Excused {
				return ""
			}
			return formatNumber(points)
		}
		final := cell(g.Final)
		if g.Excused {
			final = semester.ExcusedCell
		}
		row := append(g.Cells(), string(g.Verdict), cell(g.Points), formatNumber(g.Max), strconv.Itoa(g.LateDays), final)

		for _, p := range parts {
			sum := 0.0
			for _, t := range g.Tests {
				if t.Part == p {
					sum += t.Points
				}
			}
			row = append(row, cell(round(sum)))
		}

		exceptions := i18n.Join(g.Exceptions, semicolon).En
		rows = append(rows, append(row, g.Reason.En, submitted, g.Submission, g.Key, g.Hash, exceptions))
	}
	return spreadsheet.CSV(rows)
}

// writeOrRemove writes a file of the results folder if `want` is true, and removes the file otherwise. It also removes
// the file if the callback returns export.ErrUngraded. The file's path is the pattern with the student's ID
// substituted for the *.
func (s *Store) writeOrRemove(b *GradeBook, pattern, student string, want bool, write func(*bytes.Buffer) error) error {
	name := filepath.Join(s.dir, filepath.FromSlash(strings.Replace(pattern, "*", student, 1)))
	var data bytes.Buffer
	if want {
		err := write(&data)
		if err != nil && !errors.Is(err, export.ErrUngraded) {
			return err
		}
		want = err == nil
	}

	if !want {
		return safewrite.Remove(name)
	}
	b.listFile(pattern)
	return safewrite.WriteDerived(name, data.Bytes())
}

// Upload is a file with grades for an LMS, together with the changes that uploading it will make.
type Upload struct {
	File   string     `json:"file"`
	System lms.System `json:"system"`
	lms.Upload
	Students []StudentChange `json:"students"`
	// DeliveredReports counts the reports that the feedback leaves out, because the export shows their grades.
	DeliveredReports int `json:"deliveredReports,omitempty"`
}

// StudentChange describes the effect of an upload on one student's grade.
type StudentChange struct {
	ID string `json:"id"`
	lms.Change
	Nothing bool `json:"nothing,omitempty"` // the student submitted nothing
	// Doubted marks a row that is in the file despite an open question, because an earlier upload already had it.
	Doubted bool `json:"doubted,omitempty"`
}
