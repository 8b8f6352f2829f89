package student

// This file implements the main loop of grade watch. A watcher polls the files and decides when to run which tests. It
// calls a watchSession (watchsession.go) to do the grading and to display the results.

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

func (c *Commands) WatchCommand() *cobra.Command {
	var (
		selected selectFlags
		f        gradeFlags
		until    bool
	)
	cmd := &cobra.Command{
		Use:   "watch [PART...] [DIR] [flags]",
		Short: c.Tr("Grade again after every save", "每次保存后重新评分"),
		Long: c.Tr(`Grade the folder, and grade it again each time your code changes. Tests that failed last
time run first. Saving a file cancels the grading in progress.

After a pass, watch searches for rare bugs. It checks the selected tests for data races,
and repeats them with more seeds. If you select the whole lab, it also hunts with random
faults. The search does a fixed amount of work, about five minutes on four cores, and goes
on where it last stopped. A find costs no points, and is tried first after the next save.
There is no search in steps and exams, or with --until-pass or --json.

In a terminal, the report scrolls with the arrow keys and Space, and these keys work:

  h  show the next hint            b  open the failing run in the browser
  d  show or hide the details      n  go to the next part or step, after a pass
  l  show or hide the run's log    p  go back one step
  c  continue a finished search    q  quit

In the log, / searches, n and N go to the next and the previous match, and m and M to the
next and the previous mark.`,
			`为文件夹评分，之后每当代码有改动就重新评分。上次失败的测试先运行。保存文件会取消正在
进行的评分。

通过之后，watch 会继续查找罕见的错误：检查所选测试中的数据竞争，并用更多种子重复这些测试。
如果选择的是整个实验，还会像 hunt 那样注入随机故障。查找的工作量是固定的，四个核大约需要
五分钟，并且会从上次停下的地方继续。发现的问题不扣分，下次保存后会先重试它。分步练习和测验
不做这种查找，使用 --until-pass 或 --json 时也不做。

在终端里，可以用方向键和空格键滚动报告，还可以使用这些按键：

  h  显示下一条提示                b  在浏览器中打开失败的运行
  d  显示或隐藏细节                n  通过之后，进入下一部分或下一步
  l  显示或隐藏这次运行的日志      p  返回上一步
  c  查找完成之后，继续查找        q  退出

在日志里，按 / 搜索，按 n 和 N 跳到下一处和上一处匹配，按 m 和 M 跳到下一处和上一处标记。`),
		Example: c.Tr(`  grade watch                   watch the current folder
  grade watch election          run only one part
  grade watch --until-pass 3A   stop when everything passes`,
			`  grade watch                   监视当前文件夹
  grade watch election          只运行一个部分
  grade watch --until-pass 3A   全部通过时退出`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.runFlags = selected.runFlags
			return c.watch(cmd, &selected, args, &f, until)
		},
	}

	c.addSelectFlags(cmd, &selected)
	c.addReportFlags(cmd, &f)
	c.addPrintsFlag(cmd, &f.prints)
	c.addAllFlag(cmd, &f)
	cmd.Flags().BoolVar(&until, "until-pass", false, c.Tr("stop when everything passes", "全部通过时退出"))
	cmd.Flags().SortFlags = false
	return cmd
}

func (c *Commands) watch(cmd *cobra.Command, selected *selectFlags, args []string, f *gradeFlags, until bool) error {
	if err := requireFolder("grade watch", args); err != nil {
		return err
	}
	if err := c.reserveStdout(&f.prints); err != nil {
		return err
	}
	f.prints.avoidsPager = true
	g := selected.grading()
	if err := c.readSelection(g, selected.course, args); err != nil {
		return err
	}
	c.avoidSecretSeed(g)
	g.applyCourseHints(cmd, &f.show)
	f.show.Replay = g.replayCommand
	files := watchFiles(g.lab, g.source)

	ctx, quit := untilTerminated(cmd.Context())
	defer quit()
	s := &watchSession{c: c, g: g, f: f, stdout: c.Stdout, folder: currentFolder()}
	defer s.close()
	exercises, err := s.chooseSubject(exerciseHintLevel(cmd, f), !until && !c.JSON)
	if err != nil {
		return err
	}

	// A run can print megabytes, which are better left to the terminal's own scrolling.
	if !c.JSON && !f.prints.enabled && session.IsTerminal(c.Stdout) && session.IsTerminal(os.Stdin) {
		s.takeTerminal(ctx, quit)
	}
	if exercises != nil && s.screen == nil && !c.JSON {
		exercises.readLines(ctx)
	}

	w := &watcher{
		fingerprint: func() uint64 {
			if s.folder.follow() != nil {
				return 0
			}
			// Advancing to the next part or exercise triggers a grading, just as a changed file does.
			return files.fingerprint() + s.advances.Load()
		},
		pollInterval: 200 * time.Millisecond,
		grade:        s.grade,
		retryFind:    s.retryFind,
		search:       s.search,
		notify:       s.announce,
		untilPass:    until,
		alwaysRunAll: s.screen != nil,
		skipRetry:    exercises != nil,
	}
	return w.run(ctx)
}

// A watchEvent is a change in the watcher's state that is announced to the user.
type watchEvent int

const (
	eventChanged    watchEvent = iota // a file changed
	eventRetrying                     // the previously failed tests are about to run
	eventRunningAll                   // the previously failed tests passed, and all tests are about to run
	eventWaiting                      // the grading ended, and the watcher waits for a change
)

// A watcher grades the code again whenever a file changes.
type watcher struct {
	// fingerprint returns a number that changes whenever a watched file changes.
	fingerprint  func() uint64
	pollInterval time.Duration // the time between two calls of fingerprint

	// grade runs the tests that match the given pattern, or all selected tests if the pattern is nil. It returns a nil
	// Result if the code doesn't build.
	grade func(ctx context.Context, only *regexp.Regexp) (*grader.Result, error)
	// search looks for rare bugs if the last grading has passed. It runs while the watcher waits for a change.
	search func(ctx context.Context)
	// retryFind tries the last find of a search again, if there is one.
	retryFind func(ctx context.Context)
	// notify announces an event. For eventRetrying, n is the number of tests.
	notify func(what watchEvent, n int)

	// untilPass ends the loop as soon as all tests pass.
	untilPass bool
	// alwaysRunAll runs all tests even if the previously failed tests still fail.
	alwaysRunAll bool
	// skipRetry turns off the separate first run of the previously failed tests. It is set for exercise folders, where
	// the results of all tests are needed to find the faulty exercise.
	skipRetry bool
}

// run grades the code, waits for a change, and repeats.
func (w *watcher) run(ctx context.Context) error {
	var failed []string
	for {
		seen := w.fingerprint()
		ranAll, nowFailed, err := w.gradeRound(ctx, seen, failed)
		switch {
		case errors.Is(err, errChanged):
			w.notify(eventChanged, 0)
			continue
		case ctx.Err() != nil:
			return session.ExitWith(session.ExitInterrupted)
		case err != nil && w.fingerprint() != seen:
			// The folder vanished during the build, before the next poll could cancel it.
			w.notify(eventChanged, 0)
			continue
		case err != nil:
			return err
		}

		failed = nowFailed
		if w.untilPass && ranAll && len(failed) == 0 {
			return nil
		}
		w.notify(eventWaiting, 0)
		if !w.searchUntilChange(ctx, seen) {
			return session.ExitWith(session.ExitInterrupted)
		}
		w.notify(eventChanged, 0)
	}
}

var errChanged = errors.New("a file changed")

// gradeRound grades one version of the code. It first retries the previously failed tests. If they pass, or if
// alwaysRunAll is set, it then runs all tests. If no test failed before, the last find comes first instead.
//
// The parameter `seen` is the fingerprint of the files. If it changes during the grading, gradeRound returns
// errChanged.
func (w *watcher) gradeRound(
	ctx context.Context, seen uint64, failed []string,
) (ranAll bool, nowFailed []string, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		if w.waitForChange(ctx, seen) {
			cancel(errChanged)
		}
	}()

	if len(failed) == 0 {
		w.retryFind(ctx)
	}

	var res *grader.Result
	retry := len(failed) > 0 && !w.skipRetry
	if retry {
		w.notify(eventRetrying, len(failed))
		res, err = w.grade(ctx, matchExactly(failed))
	}
	wantsAll := !retry || (res != nil && (w.alwaysRunAll || res.Status == grader.Passed))
	if err == nil && wantsAll {
		if retry && !w.alwaysRunAll {
			w.notify(eventRunningAll, 0)
		}
		ranAll = true
		res, err = w.grade(ctx, nil)
	}

	if err != nil {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
		return false, failed, err
	}
	if res == nil {
		return false, failed, nil
	}

	for _, p := range res.Parts {
		for _, t := range p.Tests {
			if t.Status == grader.Failed {
				nowFailed = append(nowFailed, p.Name+"/"+t.Name)
			}
		}
	}
	return ranAll, nowFailed, nil
}

// searchUntilChange is like waitForChange, but searches meanwhile. The search has ended when it returns.
func (w *watcher) searchUntilChange(ctx context.Context, seen uint64) bool {
	untilChange, stop := context.WithCancel(ctx)
	var search sync.WaitGroup
	search.Go(func() {
		w.search(untilChange)
		idle(untilChange)
	})
	defer search.Wait()
	defer stop()

	// The search winds down while the files settle, so the next grading doesn't have to wait for it.
	return w.poll(ctx, seen, stop)
}

// waitForChange blocks until the files have lost the given fingerprint, and have then stayed unchanged between two
// polls. It returns false if ctx ends first.
func (w *watcher) waitForChange(ctx context.Context, seen uint64) bool {
	return w.poll(ctx, seen, func() {})
}

// poll implements waitForChange. It calls onChange as soon as it sees a change.
func (w *watcher) poll(ctx context.Context, seen uint64, onChange func()) bool {
	tick := time.NewTicker(w.pollInterval)
	defer tick.Stop()

	last, hasChanged := seen, false
	for {
		select {
		case <-ctx.Done():
			return false
		case <-tick.C:
		}
		now := w.fingerprint()
		if now != last {
			last, hasChanged = now, true
			onChange()
		} else if hasChanged {
			return true
		}
	}
}

// matchExactly returns a pattern that matches exactly these tests.
func matchExactly(tests []string) *regexp.Regexp {
	var quoted []string
	for _, t := range tests {
		quoted = append(quoted, regexp.QuoteMeta(t))
	}
	return regexp.MustCompile("^(?:" + strings.Join(quoted, "|") + ")$")
}

// untilTerminated returns a context that is also canceled by SIGTERM and SIGHUP. Commands use it if they must clean up
// before exiting, for example to restore the terminal.
func untilTerminated(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGHUP)
}
