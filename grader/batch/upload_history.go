package batch

// This file compares a cell of an exported grade book with the grades that were written into upload files. A written
// grade needn't have arrived, because the instructor may not have uploaded every file.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// assignmentKey identifies the assignment that receives a student's grade. In Canvas, it is the column's header. Moodle's
// header is always the same, but a student has another participant number in each assignment.
func assignmentKey(system lms.System, column string, s *roster.Student) string {
	if system == lms.Moodle {
		return s.Numbers[system]
	}
	return column
}

// cell returns the grade as the upload file had it.
func (w writtenGrade) cell() string {
	if w.Excused {
		return lms.ExcusedCell
	}
	return formatNumber(w.Points)
}

// written returns the grades that were written for the row's student and assignment, from oldest to newest.
func (r *uploadRow) written() []writtenGrade {
	return slices.DeleteFunc(slices.Clone(r.state.Uploads[r.book.System]), func(w writtenGrade) bool {
		return !mayBeSameAssignment(r.book.System, w.Assignment, r.assignment)
	})
}

// sinceExport returns the written grades that can be in the LMS if nobody has edited it: the last one that predates the
// export, and all that were written for this export.
func (r *uploadRow) sinceExport() []writtenGrade {
	all := r.written()
	for i, w := range slices.Backward(all) {
		if r.book.isNewerThan(w.Export) {
			return all[i:]
		}
	}
	return all
}

// shows reports whether the export has a written grade, after the rounding that the LMS applies.
func (r *uploadRow) shows(w writtenGrade) bool {
	if w.Excused {
		return strings.EqualFold(r.Old, lms.ExcusedCell)
	}
	value, ok := table.Number(r.Old)
	decimals := 2
	// In Moodle, each course chooses the number of decimals. Moodle writes no thousands separators, so a comma is a
	// decimal point.
	if r.book.System == lms.Moodle {
		cell := strings.Replace(r.Old, ",", ".", 1)
		_, fraction, _ := strings.Cut(cell, ".")
		parsed, err := strconv.ParseFloat(cell, 64)
		value, ok, decimals = parsed, err == nil, min(2, len(fraction))
	}

	scale := math.Pow10(decimals)
	return ok && math.Round(value*scale) == math.Round(w.Points*scale)
}

// mayDiffer reports whether Moodle may have another grade, although the worksheet shows the new one. For example, it
// shows 50, and a 40 was uploaded since. Or it shows 8, which is an uploaded 7.5 after rounding, and the new grade is 8.2.
func (r *uploadRow) mayDiffer() bool {
	return r.book.System == lms.Moodle && slices.ContainsFunc(r.sinceExport(), func(w writtenGrade) bool {
		return w.cell() != r.New && (w.Export == r.book.hash || r.shows(w))
	})
}

// record adds a grade to the student's history, unless it is the last one there. `cell` is a number or EX, and `export` is
// for writtenGrade.Export.
func (r *uploadRow) record(cell, export string) {
	points, _ := strconv.ParseFloat(cell, 64) // 0 for EX
	w := writtenGrade{Points: points, Excused: cell == lms.ExcusedCell, Export: export, Assignment: r.assignment}
	if all := r.written(); len(all) == 0 || all[len(all)-1].cell() != cell || (export != "" && all[len(all)-1] != w) {
		r.state.Uploads[r.book.System] = append(r.state.Uploads[r.book.System], w)
	}
}
