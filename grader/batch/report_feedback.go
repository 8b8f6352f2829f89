package batch

// This file writes a student's feedback.txt and feedback.html. The page stands alone, because it is often the only file
// that a student opens.

import (
	"cmp"
	"io"
	"path"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// writeFeedback writes both files, and sets g.replayTest. g must have its details, and `sheet` is its dueSheet. `kept`
// is nil if the grading has no stored trace.
func (s *Store) writeFeedback(g *Grade, sheet *export.Sheet, kept *storedTrace, v visibility, b *GradeBook) error {
	replay := g.replay(kept, v)
	if replay != nil {
		g.replayTest = kept.Test
	}
	writePage := func(w io.Writer) error { return export.WriteFeedbackPage(w, b.heading(), sheet, replay) }

	b.listFile("students/*/feedback.txt")
	b.listFile("students/*/feedback.html")
	dir := filepath.Join(s.dir, "students", g.ID)
	return cmp.Or(
		safewrite.WriteDerived(filepath.Join(dir, "feedback.txt"), g.feedbackText(v)),
		safewrite.CreateDerived(filepath.Join(dir, "feedback.html"), writePage))
}

// feedbackPath returns the path of the student's page, relative to the results folder.
func (g *Grade) feedbackPath() string { return path.Join("students", g.ID, "feedback.html") }

// replay returns the first failing run, or nil if its trace was not kept or its test is hidden. It also returns nil while
// seeds are hidden, because a trace reveals its seed.
func (g *Grade) replay(kept *storedTrace, v visibility) *report.ReplayPage {
	if kept == nil || kept.Trace == nil || !v.showSeeds {
		return nil
	}

	for _, t := range g.onlyDueParts().Tests {
		// If the lab's parts have separate deadlines, the test's points and the stored trace may come from different
		// submissions. Show the trace only if they come from the same one.
		traced := t.ID() == kept.Test && t.result != nil && t.record == g.record
		hidden := v.hideTests && t.Hidden
		if !traced || hidden {
			continue
		}

		for i := range t.result.Runs {
			if run := &t.result.Runs[i]; run.Seed == kept.Seed {
				return &report.ReplayPage{
					Lang: v.lang, Lab: g.lab, Test: t.result, Run: run,
					Trace: kept.Trace, Variables: kept.Variables, Hints: v.hints,
				}
			}
		}
	}
	return nil
}
