package student

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/cmd/grade/internal/steps"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/explain"
)

// A stepWatch is the watchSubject of a folder of steps.
type stepWatch struct {
	*watchSession
	step  int
	hints int         // see stepReport.hints
	asked map[int]int // see stepReport.asked
	typed bool        // there is no screen, but the learner can type lines
}

// findSubject returns what the session's folder needs. It adds the code of the folder's step, if there is one.
func findSubject(session *watchSession, stepHints int) (watchSubject, error) {
	g := session.g
	step, err := g.folderStep()
	if err != nil || step == 0 {
		return &labWatch{watchSession: session}, err
	}
	if err := g.chooseStep(step); err != nil {
		return nil, err
	}
	s := &stepWatch{watchSession: session, step: step, hints: stepHints, asked: map[int]int{}}
	return s, steps.Grow(g.source.Dir, step, s.c.Lang)
}

func (s *stepWatch) prepare(g *grading, _ bool, run *report.LiveProgress) func(context.Context, explain.Options) watchResult {
	r := watchResult{step: s.step, warnsLater: true}
	return func(ctx context.Context, o explain.Options) watchResult {
		r.program, r.res, r.err = g.gradeStep(ctx, r.step, run)
		if r.err == nil {
			r.runs = clusterFailure(r.res)
			r.err = explain.Failures(ctx, r.program, r.runs, o)
		}
		return r
	}
}

// compare does nothing, because a step only passes or fails.
func (s *stepWatch) compare(*watchResult) {}

func (s *stepWatch) text() string {
	p := s.page()
	return p.Head + "\n" + p.Body
}

func (s *stepWatch) races(res *grader.Result) { s.stepReport().races(s.c.Stdout, res) }

func (s *stepWatch) hint() bool {
	s.asked[s.stepReport().open().Number]++
	return true
}

// stepResult returns the result of the current step, or nil before its first grading.
func (s *stepWatch) stepResult() *grader.Result {
	if s.last.step != s.step {
		return nil
	}
	return s.last.res
}

func (s *stepWatch) stepPassed() bool {
	res := s.stepResult()
	return res != nil && res.Status == grader.Passed
}

func (s *stepWatch) stepReport() *stepReport {
	r := s.c.stepReport(s.g.source.Dir, s.step, s.stepResult(), s.options(), s.hints)
	r.asked = s.asked
	return r
}

// page returns the step with its result, and the keys that apply to it.
func (s *stepWatch) page() screen.Page {
	c, r := s.c, s.stepReport()
	var b strings.Builder
	var keys []string
	if s.stepPassed() {
		r.passed(&b)
		if s.step == len(steps.All()) {
			r.say(&b, c.Tr("Your Raft is complete. Now run all tests: %s", "你的 Raft 完成了。现在运行全部测试：%s", s.g.inFolder("grade")))
		} else {
			keys = append(keys, c.Tr("n next step", "n 下一步"))
			if r.step.Exam != nil {
				r.say(&b, c.Tr("This chapter's exam: %s", "本章测验：%s", s.g.inFolder("grade")))
			}
		}
	} else {
		if s.last.err != nil {
			b.WriteString("\n")
			report.New(&b, s.options()).Error(s.last.err)
		}
		failed := s.last.failed()
		if failed != nil && s.f.show.Verbose {
			report.New(&b, s.options()).Failure(failed)
		}
		r.unsolved(&b)
		if _, rest := r.helpPieces(); len(rest) > 0 {
			keys = append(keys, "h "+rest[0].name)
		}
		if failed != nil {
			keys = append(keys, c.Tr("d details", "d 细节"), c.Tr("b browser", "b 浏览器"))
		}
	}
	r.races(&b, s.stepResult())
	if s.screen == nil && s.stepPassed() && s.step < len(steps.All()) {
		if s.typed {
			r.say(&b, c.Tr("For the next step, type n and press Enter.", "要进入下一步，请输入 n 并按回车。"))
		} else {
			r.say(&b, c.Tr("For the next step, run grade watch in a terminal and press n.", "要进入下一步，请在终端里运行 grade watch 并按 n。"))
		}
	}
	keys = append(keys, c.Tr("q quit", "q 退出"))
	return screen.Page{Head: r.head(), Body: b.String(), Keys: strings.Join(keys, "   "), More: c.Tr("Space more", "空格 更多")}
}

// next goes on if the step has passed.
func (s *stepWatch) next() error {
	if !s.stepPassed() || s.step == len(steps.All()) {
		return nil
	}
	if err := steps.Grow(s.g.source.Dir, s.step+1, s.c.Lang); err != nil {
		return err
	}
	if err := writeStep(s.g.source.Dir, s.step+1); err != nil {
		return err
	}
	s.step++
	s.g.spec.Match = only(steps.TestsUpTo(s.step))
	s.moves.Add(1)
	if s.screen != nil {
		s.screen.Show(s.page(), screen.Top)
	}
	return nil
}

// readLines takes the key n as a line where single keys can't be read, as in the consoles of some editors.
// It leaves a terminal alone if the output goes elsewhere, because reading would stop a background job.
func (s *stepWatch) readLines(ctx context.Context) {
	info, err := os.Stdin.Stat()
	piped := err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
	s.typed = piped || (cli.IsTerminal(os.Stdin) && cli.IsTerminal(s.stdout))
	if !s.typed {
		return
	}
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan() && ctx.Err() == nil; {
			if strings.TrimSpace(lines.Text()) != "n" {
				continue
			}
			s.mu.Lock()
			if err := s.next(); err != nil {
				fmt.Fprintln(s.c.Stderr, cli.Printable(i18n.Message(err).In(s.c.Lang)))
			}
			s.mu.Unlock()
		}
	}()
}
