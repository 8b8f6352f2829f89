package report

// This file chooses the code with which an explanation ends in a terminal.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/analysis/activity"
	"github.com/raftlab/raftlab/internal/explain/opening"
)

// placeLast reorders quotes to end with the main one. The quotes after that one matter less and less, so they move to
// the front in reverse order.
func placeLast(quotes []opening.Quote, stuck []grader.Activity) []opening.Quote {
	end := mainQuote(quotes, stuck) + 1
	if end >= len(quotes) {
		return quotes
	}
	later := slices.Clone(quotes[end:])
	slices.Reverse(later)
	return append(later, quotes[:end]...)
}

// mainQuote returns the index of the quote that has the problem's place. A stall without a cause has no place, so its
// main quote is that of the path that the stuck nodes repeat most often. The default is 0.
func mainQuote(quotes []opening.Quote, stuck []grader.Activity) int {
	if i := slices.IndexFunc(quotes, hasPlace); i >= 0 {
		return i
	}

	best, mostRepeats := 0, 0
	for _, a := range stuck {
		for _, path := range a.Paths {
			i := slices.IndexFunc(quotes, func(q opening.Quote) bool { return isExcerpt(q, path) })
			if i >= 0 && path.Count > mostRepeats {
				best, mostRepeats = i, path.Count
			}
		}
	}
	return best
}

func hasPlace(q opening.Quote) bool {
	return slices.ContainsFunc(q.Lines, func(l opening.Line) bool { return l.IsPlace })
}

// isExcerpt reports whether all lines of q are on the path.
func isExcerpt(q opening.Quote, path activity.Path) bool {
	for _, l := range q.Lines {
		isSame := func(ran activity.SourceLine) bool { return ran.File == l.File && ran.Line == l.Line }
		if !slices.ContainsFunc(path.Lines, isSame) {
			return false
		}
	}
	return len(q.Lines) > 0
}

// quotedPlace returns a place for a failure without one: the first line of the code that ends its explanation.
// It returns "" if the explanation quotes no code.
func quotedPlace(f *grader.Failure, isDetailed bool) string {
	quotes := placeLast(opening.Code(f, isDetailed), f.Activity)
	if isDetailed && endsWithHistory(f, quotes) {
		for i := range f.KeyHistory.Rows {
			quotes = append(quotes, opening.RowCode(f.KeyHistory, i))
		}
	}

	for _, q := range slices.Backward(quotes) {
		if len(q.Lines) > 0 {
			return q.Lines[0].Place()
		}
	}

	// Without a path, a detailed report still quotes the lines at which the stuck nodes are blocked.
	for _, a := range f.Activity {
		if isDetailed && len(a.Waits) > 0 {
			return opening.Line{File: a.Waits[0].At.File, Line: a.Waits[0].At.Line}.Place()
		}
	}
	return ""
}
