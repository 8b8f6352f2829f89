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

// A exerciseWatch is the watchSubject of a folder of steps.
type exerciseWatch struct {
	*watchSession
	exercise     int
	hintLevel    int         // see newReport.hints
	helpRequests map[int]int // see newReport.asked
	readsLines   bool        // there is no screen, but the learner can type lines
}

// newWatchSubject returns what the session's folder needs. It adds the code of the folder's step, if there is one.
func newWatchSubject(session *watchSession, hintLevel int) (watchSubject, error) {
	g := session.g
	n, err := g.currentExercise()
	if err != nil || n == 0 {
		return &labWatch{watchSession: session}, err
	}
	if err := g.selectExercise(n); err != nil {
		return nil, err
	}
	s := &exerciseWatch{watchSession: session, exercise: n, hintLevel: hintLevel, helpRequests: map[int]int{}}
	return s, steps.Grow(g.source.Dir, n, s.c.Lang)
}

func (s *exerciseWatch) prepare(g *grading, _ bool, run *report.LiveProgress) func(context.Context, explain.Options) watchResult {
	r := watchResult{exercise: s.exercise, defersWarnings: true}
	return func(ctx context.Context, o explain.Options) watchResult {
		r.program, r.res, r.err = g.gradeExercise(ctx, r.exercise, run)
		if r.err == nil {
			r.explainable = clusterFailure(r.res)
			r.err = explain.Failures(ctx, r.program, r.explainable, o)
		}
		return r
	}
}

// compare does nothing, because a step only passes or fails.
func (s *exerciseWatch) compare(*watchResult) {}

func (s *exerciseWatch) text() string {
	p := s.page()
	return p.Head + "\n" + p.Body
}

func (s *exerciseWatch) printRaces(res *grader.Result) { s.newReport().writeRaces(s.c.Stdout, res) }

func (s *exerciseWatch) revealHint() bool {
	s.helpRequests[s.newReport().focus().Number]++
	return true
}

// currentResult returns the result of the current step, or nil before its first grading.
func (s *exerciseWatch) currentResult() *grader.Result {
	if s.last.exercise != s.exercise {
		return nil
	}
	return s.last.res
}

func (s *exerciseWatch) hasPassed() bool {
	res := s.currentResult()
	return res != nil && res.Status == grader.Passed
}

func (s *exerciseWatch) newReport() *exerciseReport {
	r := s.c.newExerciseReport(s.g.source.Dir, s.exercise, s.currentResult(), s.options(), s.hintLevel)
	r.helpRequests = s.helpRequests
	return r
}

// page returns the step with its result, and the keys that apply to it.
func (s *exerciseWatch) page() screen.Page {
	c, r := s.c, s.newReport()
	var b strings.Builder
	var keys []string
	if s.hasPassed() {
		r.writePassed(&b)
		if s.exercise == len(steps.All()) {
			r.writeText(&b, c.Tr("Your Raft is complete. Now run all tests: %s", "你的 Raft 完成了。现在运行全部测试：%s", s.g.withFolder("grade")))
		} else {
			keys = append(keys, c.Tr("n next step", "n 下一步"))
			if r.exercise.Exam != nil {
				r.writeText(&b, c.Tr("This chapter's exam: %s", "本章测验：%s", s.g.withFolder("grade")))
			}
		}
	} else {
		if s.last.err != nil {
			b.WriteString("\n")
			report.New(&b, s.options()).Error(s.last.err)
		}
		failed := s.last.testToFix()
		if failed != nil && s.f.show.Verbose {
			report.New(&b, s.options()).Failure(failed)
		}
		r.writeUnsolved(&b)
		if _, rest := r.helpPieces(); len(rest) > 0 {
			keys = append(keys, "h "+rest[0].name)
		}
		if failed != nil {
			keys = append(keys, c.Tr("d details", "d 细节"), c.Tr("b browser", "b 浏览器"))
		}
	}
	r.writeRaces(&b, s.currentResult())
	if s.screen == nil && s.hasPassed() && s.exercise < len(steps.All()) {
		if s.readsLines {
			r.writeText(&b, c.Tr("For the next step, type n and press Enter.", "要进入下一步，请输入 n 并按回车。"))
		} else {
			r.writeText(&b, c.Tr("For the next step, run grade watch in a terminal and press n.", "要进入下一步，请在终端里运行 grade watch 并按 n。"))
		}
	}
	keys = append(keys, c.Tr("q quit", "q 退出"))
	return screen.Page{Head: r.headline(), Body: b.String(), Keys: strings.Join(keys, "   "), More: c.Tr("Space more", "空格 更多")}
}

// advance goes on if the step has passed.
func (s *exerciseWatch) advance() error {
	if !s.hasPassed() || s.exercise == len(steps.All()) {
		return nil
	}
	if err := steps.Grow(s.g.source.Dir, s.exercise+1, s.c.Lang); err != nil {
		return err
	}
	if err := writeExerciseNumber(s.g.source.Dir, s.exercise+1); err != nil {
		return err
	}
	s.exercise++
	s.g.spec.Match = matchExactly(steps.TestsUpTo(s.exercise))
	s.advances.Add(1)
	if s.screen != nil {
		s.screen.Show(s.page(), screen.Top)
	}
	return nil
}

// readLines takes the key n as a line where single keys can't be read, as in the consoles of some editors.
// It leaves a terminal alone if the output goes elsewhere, because reading would stop a background job.
func (s *exerciseWatch) readLines(ctx context.Context) {
	info, err := os.Stdin.Stat()
	piped := err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
	s.readsLines = piped || (cli.IsTerminal(os.Stdin) && cli.IsTerminal(s.stdout))
	if !s.readsLines {
		return
	}
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan() && ctx.Err() == nil; {
			if strings.TrimSpace(lines.Text()) != "n" {
				continue
			}
			s.mu.Lock()
			if err := s.advance(); err != nil {
				fmt.Fprintln(s.c.Stderr, cli.Printable(i18n.Message(err).In(s.c.Lang)))
			}
			s.mu.Unlock()
		}
	}()
}
