package batch

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// This file protects grades that the instructor entered by hand in the learning management system (LMS). The results
// folder remembers the grades that were written into upload files. If a later export of the LMS's grade book shows
// another value, someone probably edited the grade. This is not certain, because the instructor may not have uploaded
// every file.

// assignmentKey identifies the assignment that receives a student's grade. In Canvas, it is the column's header. Moodle's
// header is always the same, but a student has another participant number in each assignment.
func assignmentKey(system lms.System, column string, s *roster.Student) string {
	if system == lms.Moodle {
		return s.Numbers[system]
	}
	return column
}

// numberedColumn matches a header such as "Raft lab (77)", and captures the name and the number.
var numberedColumn = regexp.MustCompile(`^(.*)[(（](\d+)[)）]$`)

// cell returns the grade as the upload file had it.
func (w writtenGrade) cell() string {
	if w.Excused {
		return lms.ExcusedCell
	}
	return formatNumber(w.Points)
}

// isShownAs reports whether a cell of a grade book has this grade.
func (w writtenGrade) isShownAs(system lms.System, cell string) bool {
	if w.Excused {
		return strings.EqualFold(cell, lms.ExcusedCell)
	}
	return cellEquals(system, cell, w.Points)
}

// isFor reports whether the grade is known to have been written for the given assignment. An assignment in Canvas keeps
// its number when it is renamed, but has none in the upload file that creates it.
func (w writtenGrade) isFor(assignment string) bool {
	written := numberedColumn.FindStringSubmatch(w.Assignment)
	wanted := numberedColumn.FindStringSubmatch(assignment)
	switch {
	case w.Assignment == "":
		return false
	case written != nil && wanted != nil:
		return written[2] == wanted[2]
	case wanted != nil:
		return table.Fold(w.Assignment) == table.Fold(wanted[1])
	}
	return w.Assignment == assignment
}

// mayBeFor is like isFor, but also accepts a grade whose assignment is unknown.
func (w writtenGrade) mayBeFor(assignment string) bool {
	return w.Assignment == "" || w.isFor(assignment)
}

// A provenance is the likely origin of a grade in an exported grade book.
type provenance int

const (
	// fromUpload means that the grade probably comes from one of our upload files: the last one that was written
	// before the export, or a newer one.
	fromUpload provenance = iota
	// editedInLMS means that someone changed the grade by hand: we wrote an upload file before this export, but none
	// of our upload files had this grade.
	editedInLMS
	// uncertain covers the other cases: the grade may predate all uploads, or it matches only an outdated upload.
	uncertain
)

// provenance determines the likely origin of the student's grade in the exported grade book b. The parameter `cell` is
// the text of that grade.
func (h uploadHistory) provenance(b lmsBook, assignment, cell string) provenance {
	all := h[b.System]
	matches := func(w writtenGrade) bool { return w.mayBeFor(assignment) && w.isShownAs(b.System, cell) }
	filledEarlierExport := func(w writtenGrade) bool { return w.Export != "" && w.Export != b.exportID }

	switch {
	case slices.ContainsFunc(all[h.lastBefore(b):], matches):
		return fromUpload
	case slices.ContainsFunc(all, filledEarlierExport) && !h.contains(b.System, cell):
		return editedInLMS
	}
	return uncertain
}

// wroteRecently reports whether a cell of the export b shows a grade that an upload file had for this very assignment.
// The file must be based on b or on the export before it. All files from that export count, because nothing shows which
// of them the instructor uploaded.
func (h uploadHistory) wroteRecently(b lmsBook, assignment, cell string) bool {
	all := h[b.System]
	i := h.lastBefore(b)
	for i > 0 && all[i-1].Export == all[i].Export {
		i--
	}
	return slices.ContainsFunc(all[i:], func(w writtenGrade) bool {
		return w.isFor(assignment) && w.isShownAs(b.System, cell)
	})
}

// mayDiffer reports whether the LMS may have another grade, although the export b shows the new one. For example, b shows
// 50, and a 0 was uploaded since. Or b shows 8, which is an uploaded 7.5 after rounding, and the new grade is 8.2.
func (h uploadHistory) mayDiffer(b lmsBook, change lms.Change) bool {
	return slices.ContainsFunc(h[b.System][h.lastBefore(b):], func(w writtenGrade) bool {
		return w.cell() != change.New && (w.Export == b.exportID || w.isShownAs(b.System, change.Old))
	})
}

// mayBeInLMS returns the points from upload files that the LMS may have now. `cell` is the student's grade in the export
// b.
func (h uploadHistory) mayBeInLMS(b lmsBook, cell string) (points []float64) {
	all := h[b.System]
	if i := slices.IndexFunc(all, func(w writtenGrade) bool { return w.isShownAs(b.System, cell) }); i >= 0 {
		points = append(points, all[i].Points)
	}
	// An export can't show a grade that was written into it.
	if n := len(all); n > 0 && all[n-1].Export == b.exportID {
		points = append(points, all[n-1].Points)
	}
	return points
}

// contains reports whether any upload file had the grade that a cell of the grade book shows.
func (h uploadHistory) contains(system lms.System, cell string) bool {
	return slices.ContainsFunc(h[system], func(w writtenGrade) bool { return w.isShownAs(system, cell) })
}

// hasPoints reports whether any upload file had a grade other than 0.
func (h uploadHistory) hasPoints(system lms.System) bool {
	return slices.ContainsFunc(h[system], func(w writtenGrade) bool { return w.Points != 0 })
}

// lastBefore returns the index in h[b.System] of the last grade that predates the exported grade book b, or 0 if there
// is none. A grade predates b if its upload file was not based on b.
func (h uploadHistory) lastBefore(b lmsBook) int {
	for i, w := range slices.Backward(h[b.System]) {
		if w.Export != b.exportID {
			return i
		}
	}
	return 0
}

// add records a grade in an upload file that is based on the exported grade book b. It reports whether the grade
// differs from the previous one in the history.
func (h uploadHistory) add(b lmsBook, assignment string, change lms.Change) (differs bool) {
	all := h[b.System]
	if i := h.lastBefore(b); i > 0 && all[i].mayBeFor(assignment) && all[i].isShownAs(b.System, change.Old) {
		// The export contains the grade all[i], so that grade was uploaded. Forget the older grades. If an older value
		// such as 0 reappears later, someone entered it by hand.
		all = all[i:]
	}

	points, err := strconv.ParseFloat(change.New, 64)
	excuses := change.New == lms.ExcusedCell && change.HasRow()
	if (err == nil || excuses) && change.Outcome != lms.Kept {
		w := writtenGrade{Points: points, Excused: excuses, Export: b.exportID, Assignment: assignment}
		differs = len(all) == 0 || all[len(all)-1].cell() != w.cell()
		all = slices.Compact(append(all, w))
	}
	if all != nil {
		h[b.System] = all
	}
	return differs
}

// cellEquals reports whether a cell of a grade book equals points, after the rounding that the LMS applies.
func cellEquals(system lms.System, cell string, points float64) bool {
	value, ok := table.Number(cell)
	decimals := 2
	// In Moodle, each course chooses the number of decimals. Moodle writes no thousands separators, so a comma is a
	// decimal point.
	if system == lms.Moodle {
		cell = strings.Replace(cell, ",", ".", 1)
		_, fraction, _ := strings.Cut(cell, ".")
		parsed, err := strconv.ParseFloat(cell, 64)
		value = parsed
		ok = err == nil
		decimals = min(2, len(fraction))
	}

	scale := math.Pow10(decimals)
	return ok && math.Round(value*scale) == math.Round(points*scale)
}

// uploadHistories maps each student's ID to the grades that were written for upload so far. No history is nil. The
// result also has the histories of students who vanished with a withdrawn file, because their grades are still in the
// LMS. If the folder stores no histories, they are rebuilt with `past`, the previous grade book, which may be nil.
func (s *Store) uploadHistories(f *folder, states map[string]reviewState, past *pastBook) map[string]uploadHistory {
	all := make(map[string]uploadHistory)
	for _, student := range f.Students {
		all[student.ID] = uploadHistory{}
	}

	stored := false
	findRenamed := f.renamedStudents()
	for _, id := range slices.Sorted(maps.Keys(states)) {
		h := states[id].Uploads
		if h == nil {
			continue
		}
		stored = true

		if all[id] != nil {
			all[id] = h
		} else if student := findRenamed(id); student == nil {
			all[id] = h
		} else if len(all[student.ID]) == 0 {
			all[student.ID] = h
		}
	}
	if !stored {
		s.rebuildUploadHistories(all, past)
	}
	return all
}

// renamedStudents returns a function that finds the student who had an ID that is no longer in use, or nil. An ID comes
// from the first file that names the student, so it can change if the instructor withdraws or corrects that file.
func (f *folder) renamedStudents() func(id string) *roster.Student {
	everyone := sync.OnceValue(func() *roster.Roster { return f.course.buildRoster(f.log.Everything(), nil) })
	return func(id string) *roster.Student {
		// A name that fits several students finds nobody.
		if former, _ := everyone().Find(id); former != nil {
			for _, p := range everyone().Persons(former) {
				if s := f.StudentOf(&p); s != nil {
					return s
				}
			}
		}
		return nil
	}
}
