package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/screen"
	"github.com/raftlab/raftlab/cmd/grade/internal/steps"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
)

// findStep makes the session follow the folder's steps, if it has any.
func (s *watchSession) findStep() (err error) {
	if s.step, err = s.g.folderStep(); err != nil || s.step == 0 {
		return err
	}
	s.asked = map[int]int{}
	if err := s.g.chooseStep(s.step); err != nil {
		return err
	}
	return steps.Grow(s.g.source.Dir, s.step, s.c.lang)
}

// stepResult returns the result of the current step, or nil before its first grading.
func (s *watchSession) stepResult() *grader.Result {
	if s.last.step != s.step {
		return nil
	}
	return s.last.res
}

func (s *watchSession) stepPassed() bool {
	res := s.stepResult()
	return res != nil && res.Status == grader.Passed
}

func (s *watchSession) stepReport() *stepReport {
	r := s.c.stepReport(s.g.source.Dir, s.step, s.stepResult(), s.options(), s.stepHints)
	r.asked = s.asked
	return r
}

// stepPage returns the step with its result, and the keys that apply to it.
func (s *watchSession) stepPage() screen.Page {
	c, r := s.c, s.stepReport()
	var b strings.Builder
	var keys []string
	if s.stepPassed() {
		r.passed(&b)
		if s.step == len(steps.All()) {
			r.say(&b, c.tr("Your Raft is complete. Now run all tests: %s", "你的 Raft 完成了。现在运行全部测试：%s", s.g.inFolder("grade")))
		} else {
			keys = append(keys, c.tr("n next step", "n 下一步"))
			if r.step.Exam != nil {
				r.say(&b, c.tr("This chapter's exam: %s", "本章测验：%s", s.g.inFolder("grade")))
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
			keys = append(keys, c.tr("d details", "d 细节"), c.tr("b browser", "b 浏览器"))
		}
	}
	r.races(&b, s.stepResult())
	if s.screen == nil && s.stepPassed() && s.step < len(steps.All()) {
		if s.typed {
			r.say(&b, c.tr("For the next step, type n and press Enter.", "要进入下一步，请输入 n 并按回车。"))
		} else {
			r.say(&b, c.tr("For the next step, run grade watch in a terminal and press n.", "要进入下一步，请在终端里运行 grade watch 并按 n。"))
		}
	}
	keys = append(keys, c.tr("q quit", "q 退出"))
	return screen.Page{Head: r.head(), Body: b.String(), Keys: strings.Join(keys, "   "), More: c.tr("Space more", "空格 更多")}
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
func (s *watchSession) readLines(ctx context.Context) {
	info, err := os.Stdin.Stat()
	piped := err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
	if s.typed = piped || isTerminal(os.Stdin) && isTerminal(s.stdout); !s.typed {
		return
	}
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan() && ctx.Err() == nil; {
			if strings.TrimSpace(lines.Text()) != "n" {
				continue
			}
			s.mu.Lock()
			if err := s.nextStep(); err != nil {
				fmt.Fprintln(s.c.stderr, printable(i18n.Message(err).In(s.c.lang)))
			}
			s.mu.Unlock()
		}
	}()
}
