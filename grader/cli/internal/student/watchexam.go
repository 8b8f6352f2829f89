package student

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

// An examWatch implements watchSubject for an exam in an exercise folder. It runs the exam's parts of the Raft lab. A
// broken rule of Raft or a data race fails the exam too. watchexamfailure.go writes the failures and the hints.
type examWatch struct {
	labWatch
	steps    *stepsWatch
	after    steps.Exercise // the last exercise before the exam
	rewrites bool           // the exam tests the learner's copy, and not the exercises' code
	refusal  error          // the reason why no copy could be made, or nil

	showsOwnCode bool // the learner has asked for the last hint, which is the code from the exercises
}

func (s *examWatch) prepare(
	g *grading, retry bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	if len(s.unwritten()) > 0 {
		// The tests would fail, and the page shows only the task anyway. So don't make the learner wait.
		g.spec.FailFast = true
		return s.gradeWithEmptyMethods(g, run)
	}
	g.lab = repair.ExamLab(g.lab)
	grade := s.labWatch.prepare(g, retry, run)
	g.showCause = nil // the task stays on the screen
	return func(ctx context.Context, o explain.Options) watchResult {
		r := grade(ctx, o)
		if r.err == nil {
			r.brokenRule, r.err = repair.JudgeExam(ctx, r.program, r.res, o.Work)
		}
		if r.brokenRule != nil {
			r.res = r.brokenRule.Result
			r.explainable = r.res
		}
		return r
	}
}

// compare does nothing. An exam only passes or fails, so there is no partial progress to show.
func (s *examWatch) compare(*watchResult) {}

// gradeWithEmptyMethods returns the grading function for an exam in which a method is still empty. That function
// doesn't explain or log the failures, because the page won't show them.
func (s *examWatch) gradeWithEmptyMethods(
	g *grading, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	return func(ctx context.Context, _ explain.Options) watchResult {
		r := watchResult{defersWarnings: true, hadEmptyMethods: true}
		r.program, r.err = g.build(ctx, run)
		if r.err == nil {
			r.res, r.err = grader.Grade(ctx, r.program, g.spec, g.exerciseOptions(run))
			r.explainable = r.res
		}
		return r
	}
}

// unwritten returns the methods that the learner has yet to write in the copy.
func (s *examWatch) unwritten() []string {
	if !s.rewrites {
		return nil
	}
	copied, _ := s.after.Rewrite.Read(s.g.source.Dir) // the build reports unreadable files
	return s.after.Rewrite.Unwritten(copied)
}

func (s *examWatch) hasPassed() bool {
	return s.last.subject == s && s.last.res != nil && s.last.res.Status == grader.Passed
}

// mayAdvance reports whether the key n works. A learner who went back doesn't have to pass again.
func (s *examWatch) mayAdvance() bool {
	return s.hasPassed() || s.isBehind() || s.opensFinaleAnyway()
}

// isBehind reports whether the learner has already moved on from this exam.
func (s *examWatch) isBehind() bool { return examStage(s.after.Number) < s.steps.furthest }

// opensFinaleAnyway reports whether only a broken rule or a data race fails the last exam. Earlier releases passed
// such code, and a folder doesn't record that its learner has reached the finale.
func (s *examWatch) opensFinaleAnyway() bool {
	return s.isLast() && s.last.subject == s && s.last.brokenRule != nil
}

func (s *examWatch) isLast() bool { return s.after.Number == len(steps.All()) }

func (s *examWatch) text() string { return pageText(s.page()) }

// page returns the screen's content: the exam's result, its task, and the available keys.
func (s *examWatch) page() screen.Page {
	c := s.c
	r := c.newExerciseReport(s.g.source.Dir, s.after.Number, nil, s.options(), 0)
	var b strings.Builder
	var moves, others []string

	if s.refusal != nil {
		r.writeText(&b, i18n.Message(s.refusal).In(c.Lang))
	}
	differs := s.writeDifferences(&b, r)
	if s.hasPassed() {
		r.writeText(&b, c.Tr("PASSED. Your code has passed the lab's own tests for this chapter.",
			"通过。你的代码通过了实验里这一章的测试。"))
	} else {
		others = s.writeUnpassed(&b, r)
	}

	switch {
	case s.mayAdvance() && s.isLast():
		moves = append(moves, c.Tr("n finale", "n 终章"))
	case s.mayAdvance():
		moves = append(moves, c.Tr("n next step", "n 下一步"))
	}
	if differs {
		moves = append(moves, c.Tr("t take over", "t 同步"))
	}
	if !s.rewrites {
		moves = append(moves, c.Tr("r rewrite", "r 重写"))
	} else if !s.hasPassed() {
		moves = append(moves, c.Tr("s skip the rewrite", "s 跳过重写"))
	}
	moves = append(moves, c.Tr("p back", "p 返回"))
	return s.steps.newPage(c.Tr("Exam: %s", "测验：%s", s.after.Rewrite.In(c.Lang).Title), b.String(), moves, others)
}

// writeDifferences names the exercises whose code differs from the copy, and reports whether there are any.
func (s *examWatch) writeDifferences(b *strings.Builder, r *exerciseReport) bool {
	if !s.rewrites {
		return false
	}
	differing := s.after.Rewrite.Differing(s.g.source.Dir)
	for _, exercise := range differing {
		r.writeText(b, s.c.Tr("Step %d differs from your copy. The key t replaces that step's lines in the copy, "+
			"and keeps your rewrite.", "第 %d 步的代码与你的副本不同。按 t 会替换副本里这一步的几行，你重写的函数不受影响。",
			exercise.Number))
	}
	return len(differing) > 0
}

// writeUnpassed writes the last failure or else the task, and the requested hints. It returns the keys that act on them.
func (s *examWatch) writeUnpassed(b *strings.Builder, r *exerciseReport) (keys []string) {
	c := s.c
	failed := s.failedTest()
	switch {
	case failed != nil:
		s.writeFailure(b, r, failed)
	case s.last.subject == s && (s.last.err != nil || !s.last.hadEmptyMethods):
		// The code doesn't build, or the tests have no verdict.
		b.WriteString("\n" + s.labWatch.formatReport(fromTop))
		s.writeTask(b, r)
	default:
		s.writeTask(b, r)
	}
	s.writeHints(b, r)

	if name := s.nextHint(); name != "" {
		keys = append(keys, "h "+name)
	}
	if failed != nil {
		keys = append(keys, c.Tr("d details", "d 细节"))
	}
	if failed != nil && repair.CanRepeat(failed) {
		keys = append(keys, c.logKey(), c.Tr("b browser", "b 浏览器"))
	}
	return keys
}

func (s *examWatch) writeTask(b *strings.Builder, r *exerciseReport) {
	c := s.c
	if !s.rewrites {
		r.writeText(b, c.Tr("The lab's own tests judge the code of your steps. They may find a mistake in any step.",
			"现在用实验本身的测试检验你在各步里写的代码。它们可能发现任何一步里的错误。"))
		return
	}

	rewrite := s.after.Rewrite
	r.writeText(b, rewrite.In(c.Lang).Task)
	r.writeText(b, c.Tr("Write in %s, which is a copy of your code. It must pass the lab's tests without breaking a "+
		"rule of Raft or having a data race. You may add fields and helpers. The steps continue from your code in raft.",
		"请写在 %s 里，它是你的代码的副本。它必须通过实验的测试，不违反 Raft 的规则，也没有数据竞争。你可以添加字段和辅助函数。"+
			"之后的步骤仍然使用 raft 里的代码。",
		filepath.FromSlash(rewrite.Folder)))

	copied, _ := rewrite.Read(s.g.source.Dir)
	if unwritten := rewrite.Unwritten(copied); len(unwritten) > 0 {
		r.writeText(b, c.Tr("Still to write:", "还没写的函数：")+s.listMethods(copied, unwritten))
	}

	r.writeText(b, c.Tr("Rules so far:", "目前的规则："))
	out := report.New(b, r.options)
	for _, exercise := range steps.All()[:s.after.Number] {
		out.Text(fmt.Sprintf("%4d. ", exercise.Number), exercise.In(c.Lang).Rule)
	}
}

// listMethods returns a Markdown list of methods and their places. Each item begins with a line break.
func (s *examWatch) listMethods(copied steps.Files, names []string) (list string) {
	for _, name := range names {
		list += "\n- " + s.c.Tr("%s (%s)", "%s（%s）", name, copied.MethodPlace(name))
	}
	return list
}

// navigate handles the keys n (next), p (back), s (skip the rewrite), r (rewrite) and t (take over).
func (s *examWatch) navigate(key rune) error {
	switch {
	case key == 'n' && s.mayAdvance() && s.isLast():
		s.steps.openFinale()
	case key == 'n' && s.mayAdvance():
		return s.steps.moveTo(s.after.Number + 1)
	case key == 'n':
		s.c.Print("This exam isn't passed yet.\n", "这场测验还没有通过。\n")
	case key == 'p':
		return s.steps.openExercise(s.after.Number)
	case key == 's' && s.rewrites, key == 'r' && !s.rewrites:
		s.steps.openExam(s.after, !s.rewrites)
	case key == 't' && s.rewrites:
		return s.after.Rewrite.TakeOver(s.c.disk, s.g.source.Dir) // the changed files trigger a grading
	}
	return nil
}
