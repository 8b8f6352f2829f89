package student

// This file implements grade view. It writes one run as an HTML replay (a report.ReplayPage) and opens it in the
// browser.

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// viewFlags are the flags of grade view.
type viewFlags struct {
	selectFlags
	show report.Options
	html string
}

func (c *Commands) ViewCommand() *cobra.Command {
	var f viewFlags
	cmd := &cobra.Command{
		Use:   "view [PART...|FILE] [DIR] [flags]",
		Short: c.Tr("Show a failing run in the browser", "在浏览器中查看失败的运行"),
		Long: c.Tr(`Grade, then open the first failing run in the browser. You see the servers, every message
with its fields, what each server saved and printed, the test's commands, and the moment
the property broke. If nothing fails, you see the first run of the first test.

Select tests and seeds as you do for grade. To watch a test of a Raft lab without a
solution, leave out DIR and add --raft reference.

FILE is a saved run: a .zip file from grade --save, a .star file from grade hunt or
--shrink, or a .trace file from the website. A .zip or .star file runs again, on the code
in DIR if you name one.

The HTML replay is a single file that works offline, so you can keep it or share it.`,
			`评分，然后在浏览器中打开第一次失败的运行。你会看到各个服务器、每条消息的所有字段、每个服务器
保存和输出的内容、测试的命令，以及性质被破坏的时刻。如果全部通过，就显示第一项测试的第一次
运行。

选择测试和种子的方式与 grade 相同。如果没有解答也想查看 Raft 实验的测试，请省略 DIR，
并加上 --raft reference。

FILE 是保存的运行：grade --save 写出的 .zip 文件，grade hunt 或 --shrink 写出的 .star 文件，
或网站写出的 .trace 文件。.zip 和 .star 文件会再运行一次；给出 DIR 时，运行那里的代码。

HTML 回放是一个文件，不联网也能打开，可以保存，也可以发给别人。`),
		Example: c.Tr(`  grade view                                  show the first failure of the current folder
  grade view election                         show the first failure of one part
  grade view --run agreement/rejoin --seed 7  show one run
  grade view agreement-rejoin-1.zip           show a saved failure
  grade view --html run.html                  write the HTML replay without opening it`,
			`  grade view                                  当前文件夹的第一次失败
  grade view election                         某个部分的第一次失败
  grade view --run agreement/rejoin --seed 7  某一次运行
  grade view agreement-rejoin-1.zip           保存的失败
  grade view --html run.html                  只写出 HTML 回放，不打开`),
		ValidArgsFunction: c.completeParts,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, args, err := takeSavedRun(cmd, args)
			if err != nil {
				return err
			}
			if file != "" {
				return c.viewSaved(cmd, &f, file, args)
			}
			return c.view(cmd, &f, args)
		},
	}

	fl := cmd.Flags()
	c.addSelectFlags(cmd, &f.selectFlags)
	c.addHintsFlag(cmd, &f.show)
	fl.StringVar(&f.html, "html", "", c.Tr("write the HTML replay to `FILE` and do not open it", "把 HTML 回放写入 `FILE`，不打开"))
	fl.SortFlags = false
	return cmd
}

// view shows the first failing run in the browser. Its exit code doesn't depend on the tests.
func (c *Commands) view(cmd *cobra.Command, f *viewFlags, args []string) error {
	ctx := cmd.Context()
	g := f.grading()
	if err := c.readSelection(g, f.course, args); err != nil {
		return err
	}
	g.applyCourseHints(cmd, &f.show)
	g.spec.FailFast = g.seeds > 0

	// In a lab without a service, --raft reference leaves nothing for a student to supply. The run is then the same as
	// in grade lab check.
	if grader.Raft(g.raft).IsReference() && g.lab.Service.Model == "" && g.dir == "" {
		g.reference = true
		g.raft = ""
	}

	run := c.StartQuietly()
	defer run.Stop()
	program, res, err := g.grade(ctx, run)
	if err == nil {
		err = g.explain(ctx, program, res, explain.Options{}, run)
	}
	run.Stop()
	if err != nil {
		return session.NoVerdict(err)
	}
	defer program.Close()

	res, err = g.inspectableTests(res)
	if err != nil {
		return err
	}
	t, shown := chooseRun(res)
	f.show.Replay = g.replayCommand
	p, err := c.recordReplayPage(ctx, program, t, shown, f.show)
	if err != nil {
		return err
	}
	return c.showPage(p, f.html)
}

// isSavedRun reports whether an argument has the extension of a saved run and is neither a folder nor an archive of
// code. The file need not exist.
func isSavedRun(word string) bool {
	if format, _ := detectFormat(word); format != "" && !isSavedFailure(word) {
		return false
	}
	return !isDir(word) && slices.Contains([]string{".star", ".zip", ".trace"}, strings.ToLower(filepath.Ext(word)))
}

func isTrace(file string) bool { return strings.EqualFold(filepath.Ext(file), ".trace") }

// viewSaved shows the run that is saved in a file. A .zip or .star file is run again, whereas a .trace file is only
// displayed.
func (c *Commands) viewSaved(cmd *cobra.Command, f *viewFlags, file string, dirs []string) error {
	if isTrace(file) {
		return c.viewTrace(f, file, dirs)
	}
	if len(dirs) > 1 {
		return errOneFolder("view FILE", len(dirs))
	}

	r, err := c.readSavedRun(file, f.runFlags)
	if err != nil {
		return err
	}

	run := c.StartQuietly()
	defer run.Stop()
	g := f.grading()
	program, err := c.programFor(cmd.Context(), g, file, r, dirs, run)
	if err != nil {
		return err
	}
	defer program.Close()

	rec, err := recording.OfSaved(cmd.Context(), program, r)
	if err == nil {
		explain.FindLines(cmd.Context(), rec)
	}
	run.Stop()
	if err != nil {
		return session.NoVerdict(err)
	}

	lab, err := r.Lab()
	if err != nil {
		return session.NoVerdict(err)
	}
	f.show.Replay = g.fileReplayCommand(file, dirs)
	p, err := c.newReplayPage(cmd.Context(), lab, rec.Test, rec, f.show)
	if err != nil {
		return err
	}
	if err := c.showPage(p, f.html); err != nil {
		return err
	}

	// If the run used the server saved in the file, it should be identical to the saved run.
	if r.Kind != "" && len(dirs) == 0 && !f.replacesSavedSeed() {
		c.printHashComparison(c.HumanOutput(), r, p.Run.Hash)
	}
	return nil
}

// viewTrace shows a .trace file, which contains the recorded events of a run. It runs no code.
func (c *Commands) viewTrace(f *viewFlags, file string, dirs []string) error {
	if len(dirs) > 0 {
		return i18n.Errorf("%s is a trace and takes no other arguments, found %s",
			"%s 是轨迹，不需要其他参数，却给了 %s", file, strings.Join(dirs, " "))
	}

	b, err := c.ReadLimited(file, maxShownTrace, i18n.New("%s: expected a trace: %v", "%s：应为轨迹文件：%v").In(c.Lang))
	if err != nil {
		return err
	}
	trace, err := sim.DecodeTrace(b)
	if err != nil {
		return i18n.Errorf("%s: %v", "%s：%v", file, err)
	}
	tr, lab, err := explain.ReadTrace(trace)
	if err != nil {
		return session.NoVerdict(err)
	}
	p := &report.ReplayPage{Lang: c.Lang, Lab: lab, Test: tr, Run: &tr.Runs[0], Trace: b, Hints: f.show.Hints}
	return c.showPage(p, f.html)
}

// maxShownTrace limits the size of a trace file, in bytes. A typical trace takes a few megabytes, and a much larger
// HTML replay opens slowly.
const maxShownTrace = 64 << 20

// showPage writes an HTML replay to the path from --html. If that path is "", it writes to the cache folder instead
// and opens the file in the browser.
func (c *Commands) showPage(p *report.ReplayPage, html string) error {
	file := html
	var err error
	if file == "" {
		file, err = c.writeCachedPage(p)
	} else {
		err = c.writePage(p, file)
	}
	if err != nil {
		return err
	}

	name := strings.Trim(p.Test.ID(), "/")
	seed := p.Run.Seed
	if c.JSON {
		return session.WriteJSON(c.Stdout, struct {
			Test   string        `json:"test"`
			Seed   uint64        `json:"seed"`
			Status grader.Status `json:"status"`
			Hash   string        `json:"hash"`
			File   string        `json:"file"`
		}{name, seed, p.Run.Status, p.Run.Hash, file})
	}

	if p.Run.Status == grader.Passed {
		c.Print("No test fails. This is a passing run of %s, seed %d.\n",
			"没有测试失败。这是 %s 的一次通过的运行，种子 %d。\n", name, seed)
	}
	if html != "" {
		c.Print("%s, seed %d: %s\n", "%s，种子 %d：%s\n", name, seed, file)
	} else if path, opened := openInBrowser(file); opened {
		c.Print("Opening %s, seed %d, in your browser: %s\n", "正在浏览器中打开 %s，种子 %d：%s\n", name, seed, path)
	} else {
		c.Print("%s, seed %d: %s\n", "%s，种子 %d：%s\n", name, seed, file)
		c.Print("Could not open a browser. Open this file yourself: %s\n", "无法打开浏览器。请自行打开这个文件：%s\n", path)
	}
	return nil
}

// writeCachedPage writes an HTML replay to the cache folder, so that the student's folder stays unchanged. If that
// fails, it uses a temporary folder. It returns the file's path.
func (c *Commands) writeCachedPage(p *report.ReplayPage) (string, error) {
	name := fmt.Sprintf("%s-%s-%d.html", safeFileName(p.Test.Part), safeFileName(p.Test.Name), p.Run.Seed)
	file := filepath.Join(session.CacheDir(), "views", name)
	if session.CacheDir() != "" {
		err := os.MkdirAll(filepath.Dir(file), 0o755)
		if err == nil {
			err = c.writePage(p, file)
		}
		if err == nil {
			return file, nil
		}
	}

	dir, err := os.MkdirTemp("", "raftlab-view-")
	if err != nil {
		return "", errNoPage(err)
	}
	file = filepath.Join(dir, name)
	return file, c.writePage(p, file)
}

// safeFileName converts an untrusted string to a safe file name.
func safeFileName(s string) string {
	s = strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || ('0' <= r && r <= '9') || ('A' <= r && r <= 'Z') || ('a' <= r && r <= 'z') {
			return r
		}
		return '-'
	}, s)
	return s[:min(len(s), 80)]
}
