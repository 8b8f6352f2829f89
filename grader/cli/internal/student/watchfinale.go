package student

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
)

// A finaleWatch implements watchSubject for the page after the last exam. It runs the whole Raft lab on the exercises'
// code, and shows what the learner can do with that code. The words come from steps.Finale.
type finaleWatch struct {
	labWatch
	steps *stepsWatch

	saved     string      // the instructions for the last zip that the learner saved, or ""
	savedCode steps.Files // the exercises' code at that time
}

func (s *finaleWatch) prepare(
	g *grading, retry bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	grade := s.labWatch.prepare(g, retry, run)
	g.showCause = nil // the offers stay on the screen
	return grade
}

func (s *finaleWatch) text() string { return pageText(s.page()) }

func (s *finaleWatch) words() steps.Finale { return steps.FinaleIn(s.c.Lang) }

// isTesting reports whether the verdict is still open. A passed retry is followed by a grading of all tests.
func (s *finaleWatch) isTesting() bool {
	return s.last.subject != s || (s.last.retried && s.lastPassed())
}

func (s *finaleWatch) lastPassed() bool {
	return s.last.res != nil && s.last.res.Status == grader.Passed
}

func (s *finaleWatch) hasPassed() bool { return !s.isTesting() && s.lastPassed() }

// savedNote returns the instructions for the last zip, or "" if the code has changed since. Next to a new pass, they
// would suggest that the zip has the corrected code.
func (s *finaleWatch) savedNote() string {
	own, _ := steps.Read(s.g.source.Dir) // the build reports unreadable files
	if !maps.Equal(own, s.savedCode) {
		return ""
	}
	return s.saved
}

func (s *finaleWatch) page() screen.Page {
	c := s.c
	words := s.words()
	saved := s.savedNote()
	r := c.newExerciseReport(s.g.source.Dir, len(steps.All()), nil, s.options(), 0)
	var b strings.Builder

	head := words.Built
	if own, _ := steps.Read(s.g.source.Dir); own.HasGivenMark() { // the build reports unreadable files
		head = c.Tr("This Raft is complete", "这个 Raft 完成了")
	}
	switch {
	case s.hasPassed():
		r.writeText(&b, words.Passed+"\n"+s.headline())
	case !s.isTesting():
		head = words.Failing
		b.WriteString("\n" + s.labWatch.formatReport(fromTop))
		r.writeText(&b, words.Unproven)
	case saved != "":
		// While the tests run, warn only a learner who has already taken the code.
		r.writeText(&b, words.Testing+"\n"+words.Unproven)
	default:
		r.writeText(&b, words.Testing)
	}
	if saved != "" {
		r.writeText(&b, saved)
	}

	r.writeNextSteps(&b, s.g)
	var years []string
	for i, course := range steps.Courses() {
		years = append(years, fmt.Sprintf("%d  %s", i+1, course.Name))
	}
	r.writeOffer(&b, words.Course, years...)

	moves := []string{c.Tr("1-%d save for a year", "1-%d 按年份保存", len(steps.Courses())), c.Tr("p back", "p 返回")}
	return s.steps.newPage(head, b.String(), moves, nil)
}

// navigate handles the key p (back), and the digits that choose a year.
func (s *finaleWatch) navigate(key rune) error {
	switch courses, i := steps.Courses(), int(key-'1'); {
	case key == 'p':
		return s.steps.openExercise(len(steps.All()))
	case 0 <= i && i < len(courses):
		return s.save(courses[i])
	}
	return nil
}

// save writes the exercises' code for a course as a zip. As loose files, the code wouldn't compile in this folder's
// module.
func (s *finaleWatch) save(course steps.Course) error {
	own, err := steps.Read(s.g.source.Dir)
	if err != nil {
		return err
	}
	file := filepath.Join(s.g.source.Dir, "raft-"+course.Name+".zip")
	files := course.Convert(own)
	if err := s.c.disk.WriteFile(file, files.Zip(), 0o666); err != nil {
		return err
	}

	names := strings.Join(slices.Sorted(maps.Keys(files)), s.c.Tr(", ", "、"))
	s.saved = s.c.Tr("Saved %s. ", "已保存 %s。", file) + fmt.Sprintf(s.words().Unpack, names)
	s.savedCode = own
	if s.screen != nil {
		s.screen.Show(s.page(), screen.Start)
	} else {
		fmt.Fprintln(s.c.Stdout, s.saved)
		if !s.hasPassed() {
			fmt.Fprintln(s.c.Stdout, s.words().Unproven)
		}
	}
	return nil
}
