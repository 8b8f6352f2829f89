package view

// This file selects the code that the history of a service's key quotes.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
)

// historyLines returns the code that the short form of f's key history quotes.
func historyLines(f *grader.Failure) (lines []Line) {
	for i, row := range cmp.Or(f.KeyHistory, new(grader.KeyHistory)).Rows {
		if !row.Minor {
			lines = append(lines, RowCode(f.KeyHistory, i).Lines...)
		}
	}
	return lines
}

// The numbers of lines that a history quotes.
const (
	focusLines  = 8 // for the row that a sentence is about, and for the last row with code
	sourceLines = 4 // for another row, such as the change behind a wrong answer
)

// RowCode returns the code that row i of a history quotes.
func RowCode(h *grader.KeyHistory, i int) Quote { return rowCode(h, i, "") }

// FocusRow returns the index and the code of the row that quotes the position `focus`, or -1. Of several such rows, it
// prefers the one with the place, and then the last one.
func FocusRow(h *grader.KeyHistory, focus string) (int, Quote) {
	if i := rowWithPlace(h); i >= 0 && h.Place.String() == focus {
		return i, rowCode(h, i, focus)
	}
	for i := range slices.Backward(h.Rows) {
		if code := rowCode(h, i, focus); slices.ContainsFunc(code.Lines, func(l Line) bool { return l.IsFocus }) {
			return i, code
		}
	}
	return -1, Quote{}
}

func rowCode(h *grader.KeyHistory, i int, focus string) (code Quote) {
	paths := rowPaths(h.Rows[i])
	isSubject := slices.ContainsFunc(Lines(paths), func(l Line) bool { return l.rank == 1 })
	isLast := !slices.ContainsFunc(h.Rows[i+1:], func(row grader.KeyRow) bool { return rowPaths(row) != nil })
	room := sourceLines
	if isSubject || isLast {
		room = focusLines
	}

	var place *grader.Place
	if i == rowWithPlace(h) {
		place = h.Place
		paths[quoteWith(paths, place)].keep(place)
	}
	for k, p := range finish(cut(paths, room, keepBare), place, focus) {
		p.Lines[0].BeginsPath, p.Whole[0].BeginsPath = k > 0, k > 0
		code.Lines, code.Whole = append(code.Lines, p.Lines...), append(code.Whole, p.Whole...)
	}
	return code
}

// rowWithPlace returns the index of the row in which h.Place happened, or -1. If no row with that line has the place's
// time, it is the last one with the line.
func rowWithPlace(h *grader.KeyHistory) int {
	last := -1
	for i, row := range h.Rows {
		if indexOf(Lines(rowPaths(row)), h.Place) < 0 {
			continue
		}
		if row.Time == h.Place.Time {
			return i
		}
		last = i
	}
	return last
}

// rowPaths returns the whole paths in a row of a history.
func rowPaths(row grader.KeyRow) (paths []Quote) {
	number := 0
	for _, l := range row.Lines {
		if l.Text == "" {
			continue
		}
		if paths == nil || l.Path != number {
			paths, number = append(paths, Quote{}), l.Path
		}
		last := &paths[len(paths)-1]
		last.Lines = append(last.Lines, Line{
			File: l.File, Line: l.Line, Function: l.Function, Text: l.Text,
			Note: l.Values, hasValues: !l.Values.IsZero(), indent: l.Indent, rank: l.Rank, isDetail: l.IsDetail,
		})
	}
	return paths
}
