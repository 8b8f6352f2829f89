package batch

// This file writes the class report (report.html) and the formats for other tools, such as JUnit and Gradescope. Each
// grade is first converted to an export.Sheet, from which package export renders all formats.

import (
	"bytes"
	"cmp"
	"io"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// sheet converts a grade to the input of package export.
func (g *Grade) sheet(title string, v visibility) *export.Sheet {
	s := &export.Sheet{
		Student: g.ID, Name: g.Name, Page: g.feedbackPath(), Player: g.replayTest, Interview: g.interviewPage,
		Excused: g.Excused, Title: title,
		Lang: v.lang, Verdict: g.Verdict.Text().In(v.lang),
		Points: g.Points, Max: g.Max, Final: g.Final, LateDays: g.deductedDays, Secret: v.hideTests,
	}
	for _, step := range g.otherSteps() {
		s.Steps = append(s.Steps, step.In(v.lang))
	}

	o := v.options()
	switch g.Verdict {
	case verdict.Graded:
		s.Facts = export.FactsOf(g.record.Result, o.HideSeeds)
		shown, _ := g.resultBelowSteps(v.hideTests)
		s.Parts = export.PartsOf(shown)
		s.Tally = report.Tally(shown, v.lang)
		s.Further = report.FurtherAdvice(shown, o)
		if e := g.unlistedBuildError(shown); e != nil {
			var b bytes.Buffer
			report.New(&b, withCodeOf(g.record, o)).Error(e)
			s.Why, s.Where = b.String(), export.Places(e.Problems, v.lang)
		}
	case verdict.Ungraded:
		s.State = export.Ungraded
		s.Why = string(g.explainNoResult(v))
	default:
		s.State = export.Rejected
		s.Why = string(g.explainNoResult(v))
	}
	if g.rejectedAttempt != nil {
		why := string(g.explainRejectedAttempt(v))
		if s.Where != nil { // the attempt that counts has a build error too
			why += "\n" + s.Why
		}
		s.Why = why
	}

	if g.Verdict != verdict.Graded {
		s.Where = export.Places(g.record.Problems, v.lang)
		if len(s.Where) == 0 {
			s.Where = []export.Place{{Message: g.Reason.In(v.lang)}}
		}
		s.Facts = append(s.Facts, export.Fact{Name: "grader", Value: g.record.Spec.Grader},
			export.Fact{Name: "labHash", Value: g.record.Spec.Hash})
	}
	s.Facts = append(s.Facts, export.Fact{Name: "submission", Value: g.Submission},
		export.Fact{Name: "record", Value: g.Key})

	s.Tests = g.sheetTests(o, v.hideTests)
	return s
}

// sheetTests converts g.Tests to the entries of a Sheet.
func (g *Grade) sheetTests(o report.Options, hideTests bool) (all []export.Test) {
	for _, t := range g.Tests {
		x := export.Test{Part: t.Part, Name: t.Name, Title: t.Title.In(o.Lang)}
		if t.result != nil {
			x = export.TestOf(t.result, o)
		}
		if t.result == nil || t.result.BuildError == nil {
			x.Status = t.Status
		}
		x.Points = round(g.visibleTest(t, hideTests).Points)
		x.Max = round(t.Max)
		x.Hidden = t.Hidden
		all = append(all, x)
	}
	return all
}

// studentFiles and classFiles give the path of each format in the results folder. A * stands for the student's ID.
// Students may receive everything in students/ID. The Gradescope file contains hidden tests, so it is kept outside
// that folder.
var (
	studentFiles = map[export.Format]string{export.Markdown: "students/*/feedback.md",
		export.Gradescope: "gradescope/*.json", export.Classroom: "students/*/classroom.json"}
	classFiles = map[export.Format]string{export.JUnit: "junit.xml", export.Summary: "summary.md",
		export.Annotations: "annotations.txt"}
)

// title returns the heading of the reports.
func (b *GradeBook) title() string { return cmp.Or(b.Course, b.Lab) }

// heading returns the title for the web pages. In a course, it includes the name of the lab's folder.
func (b *GradeBook) heading() string { return cmp.Or(b.options.heading, b.title()) }

// dueSheet returns the sheet for a student's feedback, which omits the parts that aren't due yet.
func (g *Grade) dueSheet(title string, v visibility) *export.Sheet {
	sheet := g.onlyDueParts().sheet(title, v)
	sheet.Student = g.displayName()
	sheet.Scaled = g.scaledPoints().In(v.lang)
	return sheet
}

// exportStudent writes a grade in the given formats. It removes the files of all other formats, because they may be
// out of date. `due` is the result of dueSheet.
func (s *Store) exportStudent(b *GradeBook, g *Grade, due *export.Sheet, v visibility, formats []export.Format) error {
	// The formats for Gradescope and GitHub Classroom keep the parts that aren't due yet, because the student is working
	// on them.
	seen := due
	if g.partsNotDue != nil {
		seen = g.sheet(b.title(), v)
		seen.Student = due.Student
	}

	for f, pattern := range studentFiles {
		// The formats for Gradescope and GitHub Classroom must have a score.
		wanted := slices.Contains(formats, f) && (!g.Excused || f == export.Markdown)
		if err := s.writeOrRemove(b, pattern, g.ID, wanted, func(w *bytes.Buffer) error {
			switch f {
			case export.Gradescope:
				return export.WriteGradescope(w, seen)
			case export.Classroom:
				return export.WriteClassroom(w, seen)
			}
			return export.WriteMarkdown(w, due)
		}); err != nil {
			return err
		}
	}
	return nil
}

// writeClassFiles writes the files that cover all students.
func (s *Store) writeClassFiles(b *GradeBook, v visibility, formats []export.Format) error {
	_, err := b.runStep(b.classStep(), func(stepResult) (stepResult, error) {
		var all []*export.Sheet
		for _, g := range b.Students {
			sheet, err := b.classSheet(g, v)
			if err != nil {
				return stepResult{}, err
			}
			all = append(all, sheet)
		}
		return stepResult{}, cmp.Or(s.cache.sheets.save(), s.exportClass(b, v, formats, b.title(), all))
	})
	return err
}

// classSheet returns a student's sheet for the files that cover all students. It reads the student's records only if the
// student's own files have changed.
func (b *GradeBook) classSheet(g *Grade, v visibility) (*export.Sheet, error) {
	sheet, err := remember(&b.folder.store.cache.sheets, b.stampOf(g), func() (*export.Sheet, error) {
		detailed, err := b.withDetails(g)
		if err != nil {
			return nil, err
		}
		return b.instructorSheet(detailed, v), nil
	})
	if err != nil {
		return nil, err
	}
	sheet.Before = g.previousFinal
	return sheet, nil
}

// instructorSheet returns a sheet with all tests and seeds. g must have its details.
func (b *GradeBook) instructorSheet(g *Grade, v visibility) *export.Sheet {
	return g.sheet(b.title(), v.forInstructor())
}

// classReportSheets returns copies of the sheets for the class report, which shows names instead of IDs and omits the
// parts that aren't due yet. It also returns the displayed names by student ID.
func (b *GradeBook) classReportSheets(all []*export.Sheet) (sheets []*export.Sheet, names map[string]string) {
	names = make(map[string]string)
	namesakes := make(map[string]int) // the number of students with each display name
	for _, g := range b.Students {
		namesakes[g.displayName()]++
	}

	for i, g := range b.Students {
		s := *all[i]
		s.Name = ""
		if g.displayName() != g.ID {
			s.Student = g.displayName()
			s.Name = g.ID
		}
		if s.Name != "" && namesakes[s.Student] > 1 {
			s.Student = s.Student + " (" + g.ID + ")"
			s.Name = ""
		}
		if g.partsNotDue != nil {
			s.Tests = slices.DeleteFunc(slices.Clone(s.Tests), func(t export.Test) bool {
				return slices.Contains(g.partsNotDue, t.Part)
			})
		}
		sheets = append(sheets, &s)
		names[g.ID] = s.Student
	}
	return sheets, names
}

// isOnTrack reports whether a low total is explained by parts that aren't due yet. The student must have at least half
// the points of the parts that are due. The class report then does not list the student as needing help.
func (g *Grade) isOnTrack() bool {
	points, maxPoints := 0.0, 0.0
	for _, t := range g.onlyDueParts().Tests {
		points = points + t.Points
		maxPoints = maxPoints + t.Max
	}
	return g.partsNotDue != nil && g.Verdict == verdict.Graded && points >= maxPoints/2
}

// exportClass writes the class report, and the sheets of all students in the given formats.
func (s *Store) exportClass(b *GradeBook, v visibility, formats []export.Format, title string, all []*export.Sheet) error {
	sheets, names := b.classReportSheets(all)
	class := export.ClassOf(b.heading(), sheets)
	onTrack := make(map[string]bool)
	for _, g := range b.Students {
		onTrack[names[g.ID]] = g.isOnTrack()
	}
	class.Help = slices.DeleteFunc(class.Help, func(r export.Row) bool { return onTrack[r.Student] })

	class.Notes = append(class.Notes, b.Scope().In(v.lang))
	for _, n := range b.Notes {
		if !slices.Contains(b.Unresolved, n) {
			class.Notes = append(class.Notes, n.In(v.lang))
		}
	}
	for _, n := range b.Unresolved {
		class.Unresolved = append(class.Unresolved, n.In(v.lang))
	}
	if b.Waiting.Students != nil {
		class.Notes = append(class.Notes, b.Waiting.Text().In(v.lang))
	}

	writeClass := func(w *bytes.Buffer) error { return export.WriteClass(w, class) }
	if err := s.writeOrRemove(b, "report.html", "", true, writeClass); err != nil {
		return err
	}
	for f, name := range classFiles {
		// The JUnit file is too large for a buffer, so stream it to disk.
		if f == export.JUnit && slices.Contains(formats, f) {
			b.listFile(name)
			writeJUnit := func(w io.Writer) error { return export.WriteJUnit(w, title, all) }
			if err := safewrite.CreateDerived(filepath.Join(s.dir, name), writeJUnit); err != nil {
				return err
			}
			continue
		}
		if err := s.writeOrRemove(b, name, "", slices.Contains(formats, f), func(w *bytes.Buffer) error {
			if f == export.Annotations {
				return export.WriteAnnotations(w, "", all)
			}
			return export.WriteSummary(w, class, sheets, export.MaxSummary)
		}); err != nil {
			return err
		}
	}
	return nil
}
