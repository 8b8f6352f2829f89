package student

// This file shows the log of a run on the whole screen, for --prints and for the key l of grade watch.

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
)

// logIndent is the column at which the text of a log's row begins, after the mark, the time and the node.
const logIndent = 14

// A logSource repeats a run to get its log, which takes several seconds for a long run.
type logSource func(context.Context) (*recording.Log, error)

// showLog shows a log in the pager if the user can press its keys, and otherwise prints it after the report.
func (c *Commands) showLog(ctx context.Context, f *printsFlag, source logSource) error {
	if f.wantsPager() {
		opened, err := c.pageLog(ctx, f.stdout.(*os.File), source)
		if opened {
			return session.NoVerdict(err)
		}
	}

	// The student has asked for the log, so nothing may push its end off the screen, or write over a program like less.
	c.WriteEnding()
	fmt.Fprintln(c.Stderr)
	log, err := source(ctx)
	if err == nil {
		err = c.Report(f.stdout, report.Options{}).Log(log)
	}
	return session.NoVerdict(err)
}

// wantsPager reports whether somebody sits at the terminal. A CI system may provide a terminal too, but presses no key.
func (f *printsFlag) wantsPager() bool {
	return !f.forcesLog && !f.avoidsPager && session.IsTerminal(f.stdout) && session.IsTerminal(os.Stdin) && !session.IsCI()
}

// pageLog shows a log until the user quits. The pager doesn't open if the terminal has no raw mode.
//
// The session prints the end of the report afterwards, so that it remains even in a terminal that can't restore its
// earlier content.
func (c *Commands) pageLog(ctx context.Context, terminal *os.File, source logSource) (opened bool, err error) {
	// A closed terminal first ends the input. Its SIGHUP may come after the pager, and must not replace the exit code.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	ctx, quit := untilTerminated(ctx)
	defer quit()
	s := screen.Open(os.Stdin, terminal, quit, func(rune) {})
	if s == nil {
		return false, nil
	}
	defer s.Close()

	s.Show(c.preparingLogPage(), screen.Start)
	log, err := source(ctx)
	if ctx.Err() != nil {
		return true, nil // the verdict stands, however the user leaves the pager
	}
	if err != nil {
		return true, err
	}

	page, err := c.logPage(log, c.WithStyle(terminal, report.Options{}))
	if err != nil {
		return true, err
	}
	s.Show(*page, screen.Start)
	<-ctx.Done()
	return true, nil
}

func (c *Commands) preparingLogPage() screen.Page {
	return screen.Page{Head: c.Tr("Preparing the log", "正在生成日志"), Keys: c.Tr("q quit", "q 退出")}
}

// logPage returns the page with a log. It opens at the first row that the report rests on.
func (c *Commands) logPage(log *recording.Log, o report.Options) (*screen.Page, error) {
	var text strings.Builder
	if err := report.New(&text, o).Log(log); err != nil {
		return nil, err
	}

	search := &screen.Search{
		Match:   c.Tr("Match", "匹配"),
		NoMatch: c.Tr("No row has this text", "没有哪一行包含这段文字"),
		Mark:    c.Tr("Mark", "标记"),
		NoMark:  c.Tr("This log has no marks", "这份日志没有标记"),
	}
	for i := range log.Rows {
		if log.Rows[i].IsMarked {
			search.Marks = append(search.Marks, i)
		}
	}

	head, body, _ := strings.Cut(text.String(), "\n") // the heading stays on the screen, and each row is one line
	return &screen.Page{
		Head: head, Body: body, Indent: logIndent, Search: search,
		Keys: c.Tr("/ search   n/N match   m/M mark   g/G start/end   q quit", "/ 搜索   n/N 匹配   m/M 标记   g/G 首尾   q 退出"),
		More: c.Tr("Space more", "空格 更多"),
	}, nil
}
