package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
)

// viewFlags are the flags of grade view.
type viewFlags struct {
	runFlags
	serverFlags
	show report.Options
	html string
}

func (c *cli) viewCommand() *cobra.Command {
	var f viewFlags
	cmd := &cobra.Command{
		Use:   "view [PART...|FILE] [DIR] [flags]",
		Short: c.tr("Show a failing run in the browser", "在浏览器中查看失败的运行"),
		Long: c.tr(`Grade, then open the first failing run in the browser. You see the servers, every message
with its fields, what each server saved and printed, the test's commands, and the moment
the property broke. If nothing fails, you see the first run of the first test.

FILE is a saved run: a .zip file from grade --save, a .star file from grade hunt or
--shrink, or a .trace file from the web page. A .zip or .star file runs again, on the code
in DIR if you name one.

The page is a single file that works offline, so you can keep it or send it to someone.`,
			`评分，然后在浏览器中打开第一次失败的运行。你会看到各个服务器、每条消息的所有字段、每个服务器
保存和输出的内容、测试的命令，以及性质被破坏的时刻。如果全部通过，就显示第一项测试的第一次
运行。

FILE 是保存的运行：grade --save 写出的 .zip 文件，grade hunt 或 --shrink 写出的 .star 文件，
或网页写出的 .trace 文件。.zip 和 .star 文件会再运行一次；给出 DIR 时，运行那里的代码。

页面是一个文件，不联网也能打开，可以保存，也可以发给别人。`),
		Example: c.tr(`  grade view                                  show the first failure of the current folder
  grade view election                         show the first failure of one part
  grade view --run agreement/rejoin --seed 7  show one run
  grade view hunt-1-42.star                   show what grade hunt found
  grade view agreement-rejoin-1.zip           show a saved failure
  grade view --html run.html                  write the page without opening it`,
			`  grade view                                  当前文件夹的第一次失败
  grade view election                         某个部分的第一次失败
  grade view --run agreement/rejoin --seed 7  某一次运行
  grade view hunt-1-42.star                   grade hunt 找到的失败
  grade view agreement-rejoin-1.zip           保存的失败
  grade view --html run.html                  只写出网页，不打开`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && isSaved(args[0]) {
				return c.viewSaved(cmd, &f, args[0], args[1:])
			}
			return c.view(cmd.Context(), &f, args)
		},
	}
	fl := cmd.Flags()
	c.runFlags(cmd, &f.runFlags)
	c.hintsFlag(cmd, &f.show)
	c.workersFlag(cmd, &f.workers)
	fl.StringVar(&f.html, "html", "", c.tr("write the page to `FILE` and do not open it", "把网页写入 `FILE`，不打开"))
	c.raftFlag(cmd, &f.raft)
	fl.SortFlags = false
	return cmd
}

// view shows the first failing run in the browser. Its exit code doesn't depend on the tests.
func (c *cli) view(ctx context.Context, f *viewFlags, args []string) error {
	g := &grading{runFlags: f.runFlags, serverFlags: f.serverFlags}
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	run := c.startQuietly()
	defer run.Stop()
	program, res, err := g.grade(ctx, run)
	run.Stop()
	if err != nil {
		return noVerdict{err}
	}
	defer program.Close()
	t, shown := firstRun(res, grader.Failed)
	if t == nil {
		t, shown = firstRun(res, grader.Passed)
	}
	if t == nil {
		return noVerdict{grader.ErrNoTests}
	}
	f.show.Replay = g.replay
	p, err := c.recordedPage(ctx, program, t, shown, f.show)
	if err != nil {
		return err
	}
	return c.show(p, f.html)
}

// isSaved reports whether an argument is a file that contains a run.
func isSaved(word string) bool {
	info, err := os.Stat(word)
	return (err != nil || !info.IsDir()) && slices.Contains([]string{".star", ".zip", ".trace"}, strings.ToLower(filepath.Ext(word)))
}

// viewSaved shows the run in a file. It runs a saved failure or a scenario again, and shows a
// trace as it is.
func (c *cli) viewSaved(cmd *cobra.Command, f *viewFlags, file string, dirs []string) error {
	for _, name := range []string{"run", "seed", "seeds"} {
		if cmd.Flags().Changed(name) {
			return i18n.Errorf("--%s can't be combined with %s, which already says which run to show",
				"--%s 不能与 %s 一起使用，因为文件已经指定了要显示的运行", name, file)
		}
	}
	if strings.EqualFold(filepath.Ext(file), ".trace") {
		return c.viewTrace(f, file, dirs)
	}
	if len(dirs) > 1 {
		return errOneFolder("view FILE", len(dirs))
	}
	r, err := c.readFailure(file)
	if err != nil {
		return err
	}
	run := c.startQuietly()
	defer run.Stop()
	g := &grading{serverFlags: f.serverFlags}
	program, err := c.programFor(cmd.Context(), g, r, dirs, run)
	if err != nil {
		return err
	}
	defer program.Close()
	rec, err := grader.RecordReplay(cmd.Context(), program, r)
	run.Stop()
	if err != nil {
		return noVerdict{err}
	}
	lab, err := r.Lab()
	if err != nil {
		return noVerdict{err}
	}
	f.show.Replay = replaysFile(file, dirs, g.raft)
	p, err := c.pageOf(lab, rec.Test, rec, f.show)
	if err != nil {
		return err
	}
	if err := c.show(p, f.html); err != nil {
		return err
	}
	if r.Kind != "" && len(dirs) == 0 {
		c.compare(c.humanOutput(), r, p.Run.Hash)
	}
	return nil
}

// viewTrace shows a trace.
func (c *cli) viewTrace(f *viewFlags, file string, dirs []string) error {
	if len(dirs) > 0 {
		return i18n.Errorf("%s is a trace and takes no other arguments, found %s",
			"%s 是轨迹，不需要其他参数，却给了 %s", file, strings.Join(dirs, " "))
	}
	b, err := c.readLimited(file, maxShownTrace, i18n.New("%s: expected a trace: %v", "%s：应为轨迹文件：%v").In(c.lang))
	if err != nil {
		return err
	}
	trace, err := sim.DecodeTrace(b)
	if err != nil {
		return i18n.Errorf("%s: %v", "%s：%v", file, err)
	}
	tr, lab, err := grader.ReadTrace(trace)
	if err != nil {
		return noVerdict{err}
	}
	return c.show(&report.ReplayPage{Lang: c.lang, Lab: lab, Test: tr, Run: &tr.Runs[0], Trace: b, Hints: f.show.Hints}, f.html)
}

// maxShownTrace limits the size of a trace, in bytes. A run of a test has a few megabytes, and
// larger pages open slowly.
const maxShownTrace = 64 << 20

// show writes a page to a file. Without one, it chooses a file and opens it.
func (c *cli) show(p *report.ReplayPage, html string) error {
	file, err := html, error(nil)
	if file == "" {
		file, err = c.keepPage(p)
	} else {
		err = c.writePage(p, file)
	}
	if err != nil {
		return err
	}
	name, seed := strings.Trim(p.Test.Part+"/"+p.Test.Name, "/"), p.Run.Seed
	if c.json {
		return writeJSON(c.stdout, struct {
			Test   string        `json:"test"`
			Seed   uint64        `json:"seed"`
			Status grader.Status `json:"status"`
			Hash   string        `json:"hash"`
			File   string        `json:"file"`
		}{name, seed, p.Run.Status, p.Run.Hash, file})
	}
	if p.Run.Status == grader.Passed {
		c.print("No test fails. This is a passing run of %s, seed %d.\n",
			"没有测试失败。这是 %s 的一次通过的运行，种子 %d。\n", name, seed)
	}
	switch {
	case html == "" && openInBrowser(file):
		c.print("Opening %s, seed %d, in your browser: %s\n",
			"正在浏览器中打开 %s，种子 %d：%s\n", name, seed, file)
	default:
		c.print("%s, seed %d: %s\n", "%s，种子 %d：%s\n", name, seed, file)
		if html == "" {
			c.print("No browser found. Open this file yourself: %s\n", "没有找到浏览器。请自行打开这个文件：%s\n", file)
		}
	}
	return nil
}

// keepPage writes a page without --html, and returns its file. It is in the cache, so that the
// submission's folder stays unchanged, or else in a temporary folder.
func (c *cli) keepPage(p *report.ReplayPage) (string, error) {
	name := fmt.Sprintf("%s-%s-%d.html", fileName(p.Test.Part), fileName(p.Test.Name), p.Run.Seed)
	file := filepath.Join(cacheDir(), "views", name)
	if cacheDir() != "" && os.MkdirAll(filepath.Dir(file), 0o755) == nil && c.writePage(p, file) == nil {
		return file, nil
	}
	dir, err := os.MkdirTemp("", "raftlab-view-")
	if err != nil {
		return "", errNoPage(err)
	}
	file = filepath.Join(dir, name)
	return file, c.writePage(p, file)
}

// fileName makes an untrusted name safe for a file.
func fileName(s string) string {
	s = strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || '0' <= r && r <= '9' || 'A' <= r && r <= 'Z' || 'a' <= r && r <= 'z' {
			return r
		}
		return '-'
	}, s)
	return s[:min(len(s), 80)]
}

// openInBrowser opens a file in the browser that $BROWSER or the system names. It reports
// whether there is one, and does not wait for it.
func openInBrowser(file string) bool {
	path, err := filepath.Abs(file)
	if err != nil {
		return false
	}
	var words []string
	switch b := os.Getenv("BROWSER"); {
	case b != "":
		b, _, _ = strings.Cut(b, string(os.PathListSeparator))
		words = strings.Fields(b)
	case runtime.GOOS == "darwin":
		words = []string{"open"}
	case runtime.GOOS == "windows":
		words = []string{"rundll32", "url.dll,FileProtocolHandler"}
	case os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != "":
		words = []string{"xdg-open"}
	}
	if len(words) == 0 {
		return false
	}
	cmd := exec.Command(words[0], append(words[1:], path)...)
	return cmd.Start() == nil && cmd.Process.Release() == nil
}
