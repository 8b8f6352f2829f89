package blame

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Step is one gap in the learner's program.
type Step struct {
	Number int // from 1
	Name   string
	File   string
	Given  string // the gap before the step

	SameFunction int // an earlier step whose gap follows this one in the same function, or 0
}

// A Folder is a learner's code.
type Folder struct {
	Files map[string]string
	Steps []Step // all steps in order, also those that the learner hasn't reached
}

// Span returns the offsets of the code in a step's gap, or zeros if the learner has removed a mark.
func (f Folder) Span(step int) (from, to int) {
	marks := regexp.MustCompile(fmt.Sprintf(`(?s)// STEP %d:.*?\n(.*?)[ \t]*// END %[1]d\b`, step))
	if m := marks.FindStringSubmatchIndex(f.textOf(step)); m != nil {
		return m[2], m[3]
	}
	return 0, 0
}

// Marks returns the lines of a step's two marks, or zeros if the learner has removed one.
func (f Folder) Marks(step int) (first, last int) {
	from, to := f.Span(step)
	if from == 0 {
		return 0, 0
	}
	text := f.textOf(step)
	return strings.Count(text[:from], "\n"), strings.Count(text[:to], "\n") + 1
}

// Untouched reports whether a step's gap is empty, or still as the learner has found it.
func (f Folder) Untouched(step int) bool {
	from, to := f.Span(step)
	code := strings.TrimSpace(f.textOf(step)[from:to])
	return from > 0 && (code == "" || code == strings.TrimSpace(f.Steps[step-1].Given))
}

func (f Folder) textOf(step int) string { return f.Files[f.Steps[step-1].File] }

// exerciseAt returns the step whose gap has a line, or 0.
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

// findExerciseAbove returns a later step that has code above a step's gap in the same function, or 0.
func (f Folder) findExerciseAbove(step int) int {
	return 1 + slices.IndexFunc(f.Steps, func(later Step) bool {
		if later.SameFunction != step {
			return false
		}
		from, _ := f.Span(later.Number)
		return from > 0 && !f.Untouched(later.Number)
	})
}
