package blame

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// This file locates the exercises in a learner's source files. The gap of an exercise is the text between two marker
// comments:
//
//	// STEP 7: ...
//	(the learner's code)
//	// END 7

// A Step describes one exercise.
type Step struct {
	Number int    `json:"number"` // starting at 1
	Name   string `json:"name"`
	File   string `json:"file"`
	Given  string `json:"given"` // the contents of the gap before the learner edits it

	// SameFunction is the number of an earlier exercise whose gap is further down in the same function, or 0.
	SameFunction int `json:"sameFunction"`
}

// A Folder is a learner's code.
type Folder struct {
	Files map[string]string `json:"files"` // contents by path
	Steps []Step            `json:"steps"` // all exercises in order, including the ones that the learner has not reached
}

// Span returns the byte offsets of an exercise's gap in its file, or zeros if the learner removed a marker.
func (f Folder) Span(step int) (from, to int) {
	marks := regexp.MustCompile(fmt.Sprintf(`(?s)// STEP %d:.*?\n(.*?)[ \t]*// END %[1]d\b`, step))
	if m := marks.FindStringSubmatchIndex(f.textOf(step)); m != nil {
		return m[2], m[3]
	}
	return 0, 0
}

// Marks returns the line numbers of an exercise's two markers, or zeros if the learner removed one.
func (f Folder) Marks(step int) (first, last int) {
	from, to := f.Span(step)
	if from == 0 {
		return 0, 0
	}
	text := f.textOf(step)
	return strings.Count(text[:from], "\n"), strings.Count(text[:to], "\n") + 1
}

// Untouched reports whether an exercise's gap is empty, or still contains only the given code.
func (f Folder) Untouched(step int) bool {
	from, to := f.Span(step)
	code := strings.TrimSpace(f.textOf(step)[from:to])
	return from > 0 && (code == "" || code == strings.TrimSpace(f.Steps[step-1].Given))
}

func (f Folder) textOf(step int) string { return f.Files[f.Steps[step-1].File] }

// exerciseAt returns the number of the exercise whose gap contains the line, or 0.
func (f Folder) exerciseAt(file string, line int) int {
	return 1 + slices.IndexFunc(f.Steps, func(s Step) bool {
		// The message of a crash may name a file without its folder.
		if !strings.HasSuffix("/"+s.File, "/"+file) {
			return false
		}
		first, last := f.Marks(s.Number)
		return first < line && line < last
	})
}

// findExerciseAbove looks for a later exercise whose gap is in the same function as the given exercise's, further up.
// It returns that exercise's number if the learner already wrote code there, and otherwise 0.
func (f Folder) findExerciseAbove(step int) int {
	return 1 + slices.IndexFunc(f.Steps, func(later Step) bool {
		if later.SameFunction != step {
			return false
		}
		from, _ := f.Span(later.Number)
		return from > 0 && !f.Untouched(later.Number)
	})
}
