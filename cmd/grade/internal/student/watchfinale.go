package student

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/cmd/grade/internal/steps"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// A finaleWatch implements watchSubject for the page after the last exam. It runs the whole Raft lab on the exercises'
// code, and offers that code in the layout of MIT's course.
type finaleWatch struct {
	labWatch
	steps *stepsWatch
	saved string // the instructions for the last zip that the learner saved, or ""
}

func (s *finaleWatch) prepare(
	g *grading, retry bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	grade := s.labWatch.prepare(g, retry, run)
	g.showCause = nil // the offers stay on the screen
	return grade
}

func (s *finaleWatch) text() string {
	p := s.page()
	return p.Head + "\n" + p.Body
}

func (s *finaleWatch) page() screen.Page {
	c := s.c
	r := c.newExerciseReport(s.g.source.Dir, len(steps.All()), nil, s.options(), 0)
	var b strings.Builder

	switch {
	case s.last.subject != s:
	case s.last.res != nil && s.last.res.Status == grader.Passed:
		r.writeText(&b, s.headline())
	default:
		b.WriteString("\n" + s.labWatch.text())
	}

	if s.saved != "" {
		r.writeText(&b, s.saved)
	}
	r.writeText(&b, c.Tr("To take your Raft to MIT's course, choose your year. A course may forbid handing in code from "+
		"a tutorial, and we wrote most of this code. Ask your instructor first.",
		"要把你的 Raft 带到 MIT 的课程里，请选择年份。课程可能禁止提交来自教程的代码，而这份代码大部分是我们写的。请先问问你的老师。"))
	b.WriteString("\n")
	for i, course := range steps.Courses() {
		fmt.Fprintf(&b, "  %d  %s\n", i+1, course.Name)
	}
	r.writeStartAgain(&b)

	moves := []string{c.Tr("1-%d save for a year", "1-%d 按年份保存", len(steps.Courses())), c.Tr("p back", "p 返回")}
	return s.steps.newPage(c.Tr("You have built Raft", "你实现了 Raft"), b.String(), moves, nil)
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
	if err := os.WriteFile(file, course.Convert(own).Zip(), 0o666); err != nil {
		return err
	}

	s.saved = s.c.Tr("Saved %s. Unpack it at the top of your checkout, where it replaces %s/raft.go. It needs Go 1.22 or newer.",
		"已保存 %s。请把它解压到课程仓库的根目录，它会替换 %s/raft.go。需要 Go 1.22 或更新的版本。", file, course.Folder)
	if s.screen != nil {
		s.screen.Show(s.page(), screen.Top)
	} else {
		fmt.Fprintln(s.c.Stdout, s.saved)
	}
	return nil
}
