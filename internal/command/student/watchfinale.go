package student

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/command/screen"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/learn/steps"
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

func (s *finaleWatch) text() string { return pageText(s.page()) }

func (s *finaleWatch) hasPassed() bool {
	return s.last.subject == s && s.last.res != nil && s.last.res.Status == grader.Passed
}

// warning is shown with each offer of code that hasn't passed. A passed rewrite proves nothing about that code.
func (s *finaleWatch) warning() string {
	return s.c.Tr("The code of your steps hasn't passed all of the lab's tests, so it may have mistakes.",
		"你在各步里写的代码还没有通过实验的全部测试，所以可能有错误。")
}

func (s *finaleWatch) page() screen.Page {
	c := s.c
	r := c.newExerciseReport(s.g.source.Dir, len(steps.All()), nil, s.options(), 0)
	var b strings.Builder

	head := c.Tr("Finale", "终章")
	if s.hasPassed() {
		head = c.Tr("You have built Raft", "你实现了 Raft")
		r.writeText(&b, s.headline())
	} else if s.last.subject == s {
		b.WriteString("\n" + s.labWatch.formatReport(fromTop))
		r.writeText(&b, s.warning())
	} else if s.saved != "" {
		// The tests are still running. That deserves a warning only if the learner has already taken the code.
		r.writeText(&b, s.warning())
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
	if err := os.WriteFile(file, files.Zip(), 0o666); err != nil {
		return err
	}

	s.saved = s.c.Tr("Saved %s. Unpack it at the top of your checkout, where it writes %s. It overwrites files with "+
		"these names, so use a fresh checkout, or commit your work first. It needs Go 1.24 or newer.",
		"已保存 %s。请把它解压到课程仓库的根目录，它会写入 %s。同名文件会被覆盖，所以请使用新克隆的仓库，或者先提交你的改动。"+
			"需要 Go 1.24 或更新的版本。",
		file, strings.Join(slices.Sorted(maps.Keys(files)), s.c.Tr(", ", "、")))
	if s.screen != nil {
		s.screen.Show(s.page(), screen.Start)
	} else {
		fmt.Fprintln(s.c.Stdout, s.saved)
		if !s.hasPassed() {
			fmt.Fprintln(s.c.Stdout, s.warning())
		}
	}
	return nil
}
