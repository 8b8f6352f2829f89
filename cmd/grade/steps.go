package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/cmd/grade/internal/steps"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// stepFile holds the number of the step that a folder is at. The page's zip has it too.
const stepFile = "raft-step.txt"

func writeStep(dir string, n int) error {
	return os.WriteFile(filepath.Join(dir, stepFile), fmt.Appendln(nil, n), 0o666)
}

// readStep returns the folder's step, or 0 for an ordinary folder.
func readStep(dir string) (int, error) {
	file := filepath.Join(dir, stepFile)
	b, err := os.ReadFile(file)
	if err != nil {
		return 0, nil
	}
	// Editors add byte order marks, and some save UTF-16.
	n, _ := strconv.Atoi(strings.Trim(strings.ReplaceAll(string(b), "\x00", ""), " \t\r\n\ufeff\ufffd"))
	return n, checkStep(file, n)
}

func checkStep(where string, n int) error {
	if last := len(steps.All()); n < 1 || n > last {
		return i18n.Errorf("%s needs a number from 1 to %d", "%s 需要一个 1 到 %d 之间的数字", where, last)
	}
	return nil
}

// initStep writes a folder in which the steps before n are solved.
func (c *cli) initStep(dir string, n int) error {
	checks, err := grader.OpenLab(steps.LabName)
	if err != nil {
		return err
	}
	if c.lab != "" && !slices.Contains(checks.Extends, c.lab) {
		return i18n.Errorf("only the Raft lab has steps: leave out --lab", "只有 Raft 实验有步骤，请去掉 --lab")
	}
	if err := cmp.Or(checkStep("--step", n), c.mustBeEmpty(dir)); err != nil {
		return err
	}
	if err := cmp.Or(steps.Folder(n-1, c.lang).Write(dir), writeStep(dir, n)); err != nil {
		return errNoSkeleton(err)
	}
	if c.json {
		return writeJSON(c.stdout, map[string]string{"dir": dir})
	}
	c.print("This command shows step %d, and checks it after every save:\n\n    grade watch %s\n",
		"这个命令会显示第 %d 步，并在每次保存后检查：\n\n    grade watch %s\n", n, quote(dir))
	return nil
}

// findStep makes the session follow the folder's steps, unless the command line chooses tests.
func (s *watchSession) findStep() error {
	g := s.g
	checks, err := grader.OpenLab(steps.LabName)
	if err != nil || len(g.spec.Parts) > 0 || g.spec.Match != nil || !slices.Contains(checks.Extends, g.lab.Name) {
		return err
	}
	if s.step, err = readStep(g.source.Dir); err != nil || s.step == 0 {
		return err
	}
	g.lab, g.labName, g.spec.Match = checks, steps.LabName, only(steps.TestsUpTo(s.step))
	return steps.Grow(g.source.Dir, s.step, s.c.lang)
}

// stepPassed reports whether the last grading ran the tests of all steps so far, and passed.
func (s *watchSession) stepPassed() bool {
	res := s.last.res
	if res == nil || s.last.retried || res.Status != grader.Passed {
		return false
	}
	ran := 0
	for _, p := range res.Parts {
		ran += len(p.Tests)
	}
	return ran == len(steps.TestsUpTo(s.step))
}

// stepHelp returns how much help is shown: 1 the hint, 2 also pseudocode, 3 also the solution.
func (s *watchSession) stepHelp() int {
	if s.screen == nil {
		return min(3, s.f.show.Hints)
	}
	return min(3, s.help)
}

// stepPage returns the step with its help and its result.
func (s *watchSession) stepPage() screen.Page {
	c, all := s.c, steps.All()
	files, _ := steps.Read(s.g.source.Dir) // the grading reports a file that it can't read
	step := all[s.step-1]
	var b strings.Builder
	say := func(text string) { c.paragraph(&b, text) }
	head := c.tr("Step %d of %d: %s", "第 %d/%d 步：%s", s.step, len(all), step.In(c.lang).Title)
	keys := c.tr("q quit", "q 退出")
	if s.stepPassed() {
		say(c.tr("PASSED. %s", "通过。%s", step.In(c.lang).Rule))
		s.unusedNames(&b, files)
		if step.Exam != nil {
			say(c.tr("This chapter's exam: grade %s %s", "本章测验：grade %s %s", strings.Join(step.Exam, " "), quote(s.g.source.Dir)))
		}
		switch {
		case s.step == len(all):
			say(c.tr("Your Raft is complete. Now run all tests: grade %s", "你的 Raft 完成了。现在运行全部测试：grade %s", quote(s.g.source.Dir)))
		case s.screen == nil:
			say(c.tr("To go on, write %d into %s, and start grade watch again.", "要继续，请把 %d 写入 %s，再重新运行 grade watch。", s.step+1, stepFile))
		default:
			keys = c.tr("n next step   ", "n 下一步   ") + keys
		}
		return screen.Page{Head: head, Body: b.String(), Keys: keys}
	}

	say(step.In(c.lang).Problem)
	say(step.In(c.lang).Task)
	say(c.tr("Your code goes between STEP and END at %s, and replaces what is there. "+
		"Each step adds code, so reload the file if it is open.",
		"你的代码写在 %s 处的 STEP 和 END 之间，替换原有内容。每一步都会添加代码，文件已打开的话请重新加载。", files.Place(step)))
	help := s.stepHelp()
	if help > 0 {
		say(c.tr("Hint: %s", "提示：%s", step.In(c.lang).Hints[1]))
		for _, code := range []string{step.In(c.lang).Pseudocode + "\n", step.Solution}[:help-1] {
			b.WriteString("\n" + code)
		}
	}
	task := b.String()
	b.Reset()
	if s.last.err != nil {
		b.WriteString("\n")
		report.New(&b, s.options()).Error(s.last.err)
	} else if s.last.failed() != nil {
		keys = c.tr("d details   b browser   ", "d 细节   b 浏览器   ") + keys
		s.stepFailure(&b, files)
	}
	// Both may not fit on the screen. After an attempt, its result matters more than the task.
	body := b.String() + task
	if files.Untouched(step) {
		body = task + b.String()
	}
	keys = []string{c.tr("h hint   ", "h 提示   "), c.tr("h pseudocode   ", "h 伪代码   "), c.tr("h solution   ", "h 答案   "), ""}[help] + keys
	return screen.Page{Head: head, Body: body, Keys: keys, More: c.tr("Space more", "空格 更多")}
}

// stepFailure writes the rule that is broken, what happened, and the learner's lines that led to it.
func (s *watchSession) stepFailure(w io.Writer, files steps.Files) {
	c := s.c
	step, t := files.Blame(s.step, s.last.res)
	if t == nil {
		return
	}
	c.paragraph(w, c.tr("Step %d fails (%s). The rule: %s", "第 %d 步未通过（%s）。规则：%s",
		step.Number, files.Place(step), step.In(c.lang).Rule))
	if line := files.OddLine(step); line > 0 {
		c.paragraph(w, c.tr("Check %s:%d. The step's other lines are right.", "请检查 %s:%d。这一步的其他行都是对的。", step.File, line))
	}
	s.unusedNames(w, files)
	if s.f.show.Verbose {
		report.New(w, s.options()).Failure(t)
		return
	}
	c.paragraph(w, c.tr("What happened: %s", "发生了什么：%s", printable(t.Failure.Message.In(c.lang))))
	if cause := files.OwnCause(t.Failure.Cause, step, s.step); cause != nil {
		c.paragraph(w, c.tr("%s: %s", "%s：%s", cause.Title.In(c.lang), printable(cause.What.In(c.lang))))
		for _, l := range cause.Lines {
			fmt.Fprint(w, c.tr("  %s (step %d)  %s\n", "  %s（第 %d 步）  %s\n", l.Place(), files.StepAt(l.File, l.Line), printable(l.Text)))
		}
	}
}

// unusedNames writes what the learner may have forgotten in the steps so far.
func (s *watchSession) unusedNames(w io.Writer, files steps.Files) {
	for _, step := range steps.All()[:s.step] {
		if names := files.Unused(step); names != nil {
			s.c.paragraph(w, s.c.tr("Is a line missing? Step %d (%s) doesn't use %s.", "是不是漏了一行？第 %d 步（%s）没有用到 %s。",
				step.Number, files.Place(step), strings.Join(names, ", ")))
		}
	}
}

// paragraph writes a text after an empty line. The terminal may break Chinese anywhere.
func (c *cli) paragraph(w io.Writer, text string) {
	column := 0
	for _, word := range strings.Fields(text) {
		space := " "
		if column == 0 || c.lang != "zh" && column+len(word) > 78 {
			space, column = "\n", 0
		}
		fmt.Fprint(w, space, word)
		column += len(word) + 1
	}
	fmt.Fprintln(w)
}

// nextStep goes on if the step has passed.
func (s *watchSession) nextStep() error {
	if !s.stepPassed() || s.step == len(steps.All()) {
		return nil
	}
	if err := steps.Grow(s.g.source.Dir, s.step+1, s.c.lang); err != nil {
		return err
	}
	if err := writeStep(s.g.source.Dir, s.step+1); err != nil {
		return err
	}
	s.step, s.help = s.step+1, 0
	s.g.spec.Match = only(steps.TestsUpTo(s.step))
	s.moves.Add(1)
	s.screen.Show(s.page(), screen.Top)
	return nil
}
