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

// An exerciseWatch implements watchSubject for an exercise folder, in which a learner builds Raft a few lines at a
// time. With it, "grade watch" shows the current exercise, and advances to the next exercise on request. Messages call
// an exercise a "step".
type exerciseWatch struct {
	*watchSession
	exercise     int         // the number of the current exercise
	hintLevel    int         // 1 shows the hints, 2 also the pseudocode, 3 also the solution
	helpRequests map[int]int // maps an exercise's number to how often the learner asked for more help
	readsLines   bool        // there is no full-screen display, so the learner types n and Enter to advance
}

// newWatchSubject returns an exerciseWatch for an exercise folder, and a labWatch otherwise. It adds any missing code
// for the current exercise to the folder.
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

func (s *exerciseWatch) prepare(
	g *grading, _ bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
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

// compare does nothing. An exercise only passes or fails, so there is no partial progress to show.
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

// currentResult returns the result of the current exercise, or nil if it wasn't graded yet.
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

// page returns the screen's content: the current exercise, its result, and the available keys.
func (s *exerciseWatch) page() screen.Page {
	c := s.c
	r := s.newReport()
	var b strings.Builder
	var keys []string

	if s.hasPassed() {
		r.writePassed(&b)
		if s.exercise == len(steps.All()) {
			r.writeText(&b, c.Tr("Your Raft is complete. Now run all tests: %s",
				"你的 Raft 完成了。现在运行全部测试：%s", s.g.withFolder("grade")))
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
			r.writeText(&b, c.Tr("For the next step, run grade watch in a terminal and press n.",
				"要进入下一步，请在终端里运行 grade watch 并按 n。"))
		}
	}

	keys = append(keys, c.Tr("q quit", "q 退出"))
	return screen.Page{
		Head: r.headline(),
		Body: b.String(),
		Keys: strings.Join(keys, "   "),
		More: c.Tr("Space more", "空格 更多"),
	}
}

// advance moves to the next exercise and adds its code to the folder, if the current exercise passed.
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

// readLines starts a goroutine that advances to the next exercise when the learner enters the line "n". This is for
// consoles that can't deliver single keys, as in some editors.
//
// If the input is a terminal but the output is redirected, readLines does nothing. The command may then be a
// background job, and a background job is suspended when it reads from the terminal.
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
