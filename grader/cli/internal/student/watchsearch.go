package student

// This file connects the search for rare bugs (searchplan.go) to a watchSession. The search follows each passing
// grading of a lab, and stops at its first find. That find is then tried first after each save, until it is gone.

import (
	"context"
	"fmt"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A findState is what a watchSession remembers of its searches.
type findState struct {
	open      *find // the last find, unless it is gone
	isCurrent bool  // the current code has shown that find
	isGone    bool  // the last find is gone, and the screen says so

	// resume continues a search that has finished, and does nothing at other times. It may be nil.
	resume func()
}

// hasPassed reports whether r is a passing result of all selected tests.
func (r *watchResult) hasPassed() bool {
	return r.res != nil && r.res.Status == grader.Passed && !r.retried && r.unlisted == nil
}

// searches reports whether a search follows the last result. Steps and exams have none, and neither has --json, whose
// readers expect one result for each save. The caller must hold s.mu.
func (s *watchSession) searches() bool {
	_, isLab := s.subject.(*labWatch)
	return isLab && !s.c.JSON && s.last.hasPassed()
}

// search implements watcher.search.
func (s *watchSession) search(ctx context.Context) {
	s.mu.Lock()
	searches, last, earlier := s.searches(), s.last, s.finds.open
	fd := &finder{c: s.c, g: *s.g, f: s.f, program: last.program}
	s.mu.Unlock()
	if !searches || last.find != nil {
		return
	}

	// Tests failed after the last find, so they were tried first instead of it.
	if earlier != nil {
		if again := s.retry(ctx, fd, earlier); again != nil {
			s.showFind(ctx, again)
			return
		}
	}

	plan, ok := fd.g.planSearch(last.program, last.res, searchWork)
	if !ok || ctx.Err() != nil {
		return
	}
	if s.screen == nil {
		s.c.Print("Meanwhile, searching for rare bugs\n", "同时继续查找罕见的错误\n")
	}

	fd.g.workers = searchWorkers(fd.g.workers)
	fd.onShrink = func() {
		s.showStatus(s.c.Tr("A scenario fails. Shrinking it to a short script", "有一个场景失败了，正在把它缩减成简短的脚本"))
	}
	search := &search{
		plan: plan, try: fd.try, store: fd.g.evidenceStore(last.program), record: fd.g.recordOf(last.res),
	}
	for lap := 0; s.searchLap(ctx, search, lap); {
		if s.screen == nil { // the screen has the counts already
			fmt.Fprint(s.c.Stdout, s.c.formatSummary(fd.g.summarize(last.program, last.res, &search.record)))
		}
		s.say(s.c.searchEnded(&fd.g, search, s.screen != nil))
		if !s.waitForKeyC(ctx) {
			return
		}
		lap = search.nextLap(lap)
	}
}

// searchLap runs one lap of a search, and displays its progress and its find. It reports whether the lap has ended
// without a find.
func (s *watchSession) searchLap(ctx context.Context, search *search, lap int) bool {
	begin := time.Now()
	found := search.run(ctx, lap, func(p searchProgress) {
		s.showStatus(s.c.searchStatus(p, time.Since(begin)))
		s.refit() // the report has the counts
	})
	if found != nil && ctx.Err() == nil {
		s.showFind(ctx, found)
	}
	return found == nil && ctx.Err() == nil
}

// waitForKeyC waits until the student continues a finished search. It returns false if ctx ends first, or if there are
// no keys.
func (s *watchSession) waitForKeyC(ctx context.Context) bool {
	if s.screen == nil {
		return false
	}
	pressed, press := context.WithCancel(ctx)
	defer press()
	s.mu.Lock()
	s.finds.resume = press
	s.mu.Unlock()

	idle(pressed)
	return ctx.Err() == nil
}

// retryFind implements watcher.retryFind.
func (s *watchSession) retryFind(ctx context.Context) {
	s.mu.Lock()
	earlier, subject := s.finds.open, s.subject
	fd := &finder{c: s.c, g: *s.g, f: s.f}
	s.mu.Unlock()
	if earlier == nil {
		return
	}

	s.c.Print("Trying the last find first\n", "先重试上次发现的问题\n")
	var err error
	fd.program, err = fd.g.build(ctx, quietProgress())
	if err != nil {
		return // the grading reports it
	}

	again := s.retry(ctx, fd, earlier)
	if again != nil && s.screen != nil {
		s.show(watchResult{program: fd.program, subject: subject, find: again})
		return
	}
	fd.program.Close()
	if again != nil {
		s.c.Print("It is still there. Running the tests:\n", "它仍然存在。现在运行测试：\n")
	}
}

// retry tries an earlier find on the current code, and remembers the outcome. It returns the find if it is still there.
func (s *watchSession) retry(ctx context.Context, fd *finder, earlier *find) *find {
	again, err := fd.retry(ctx, earlier)
	if ctx.Err() != nil {
		return nil
	}
	if again != nil {
		fd.g.evidenceStore(fd.program).Add(again.record())
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	// After an error, such as a script that no longer fits the code, only a new search can tell.
	s.finds = findState{open: again, isCurrent: again != nil, isGone: again == nil && err == nil}
	if again == nil && s.last.find != nil {
		s.setLast(watchResult{})
	}

	if s.screen != nil {
		s.redraw(screen.Start)
	} else if s.finds.isGone {
		fmt.Fprintln(s.c.Stdout, s.c.goneText())
	}
	return again
}

// goneText doesn't call the bug fixed, because passing runs can't prove that.
func (c *Commands) goneText() string {
	return c.Tr("The last find is gone. An edit can also just hide a bug, so let the search finish.",
		"上次发现的问题不再出现。改动也可能只是掩盖了错误，所以请等查找结束。")
}

// showFind adds a find to the last result, and displays it.
func (s *watchSession) showFind(ctx context.Context, found *find) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finds = findState{open: found, isCurrent: true}
	s.last.find, s.last.extraHints = found, 0

	err := s.writeFindExtras(ctx, &s.last) // first, so that the output ends with the report
	if s.screen == nil {
		fmt.Fprint(s.c.Stdout, s.subject.text())
	}
	s.c.Print("\nThe search has found something. After a save, it is tried first.\n",
		"\n查找有了发现。保存之后会先重试它。\n")
	if err != nil && ctx.Err() == nil {
		fmt.Fprintln(s.c.Stderr, session.Printable(i18n.Message(err).In(s.c.Lang)))
	}
	if s.screen != nil && s.log == nil { // a student who is reading a log keeps the place in it
		s.redraw(screen.Start)
	}
}

// writeFindExtras writes what --save, --html and --prints add to the report on r.find. The caller must hold s.mu.
func (s *watchSession) writeFindExtras(ctx context.Context, r *watchResult) error {
	if r.find.failure() == nil {
		return nil
	}
	program, err := r.find.on(r.program)
	if err != nil {
		return err
	}

	f, res := *s.f, explain.Alone(r.find.test)
	f.show.Replay = r.find.replayCommand
	if r.find.method == evidence.Hunt {
		f.save = "" // the script is saved there already
	}
	if err := s.c.writeArtifacts(ctx, program, res, nil, &f); err != nil || !f.prints.enabled {
		return err
	}
	return s.c.showOutput(ctx, &s.f.prints, program, res, s.g.logOptions(f.show))
}

// showStatus replaces the status line of the screen. Other outputs get no progress, because they would keep each line.
func (s *watchSession) showStatus(text string) {
	if s.screen != nil {
		fmt.Fprintln(s.screen, text)
	}
}

// say prints a message that may take several rows of the screen.
func (s *watchSession) say(text string) {
	fmt.Fprintln(s.c.Stdout, text)
	s.refit()
}
