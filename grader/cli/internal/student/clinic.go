package student

// This file implements grade clinic, in which learners practice debugging. Each case is a Raft server with one planted
// bug. The learner studies a failing run (clinicstudy.go), and then repairs the faulty function (clinicrepair.go).

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/casestudy"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A clinicCase is one entry in the list of cases that "grade clinic --json" prints.
type clinicCase struct {
	Number int       `json:"number"`
	Name   string    `json:"name"`
	Title  i18n.Text `json:"title"`
}

// clinicFlags are the flags of grade clinic.
type clinicFlags struct {
	show   report.Options
	html   string
	prints printsFlag
	// caseHints is the number of the case's own hints to show. It is 0 without --hints, whose default is for reports.
	caseHints int
}

func (c *Commands) ClinicCommand() *cobra.Command {
	var f clinicFlags
	cmd := &cobra.Command{
		Use: "clinic [CASE] [flags]",
		Short: c.Tr("Find and repair bugs in broken servers",
			"在有错误的服务器里找出并修复错误"),
		Long: c.Tr(`List 20 broken servers, the easiest first, or work on one of them.

The first call asks you about a failing run, and shows the code that ran. Then you get the
function with the bug as a Go file in the current folder. Repair it, and call the same
command again to test it. The server is repaired when it passes all tests of the Raft lab
without breaking a rule of Raft, and has no data race. With --hints 3, you get three
repairs to choose from.

The rest of the server is correct and comes with grade, so your editor may report undefined
names. The end of your file lists the fields and methods that you can use.`,
			`列出 20 台有错误的服务器（从易到难），或者开始其中一个病例。

第一次运行会就一次失败的运行向你提问，并显示当时执行的代码。然后你会在当前文件夹
得到一个 Go 文件，里面是有错误的函数。改好之后，再运行同一条命令来测试。
通过 Raft 实验的全部测试、不违反 Raft 的规则、也没有数据竞争，才算修好。
加上 --hints 3，会给出三种改法供你选择。

服务器的其余部分是正确的，包含在 grade 里，所以编辑器可能不认识某些名字。
文件末尾列出了你可以使用的字段和方法。`),
		Example: c.Tr(`  grade clinic                    list the cases
  grade clinic 4                  start case 4, or test your repair
  grade clinic 4 --prints         show the failing run, or that of your repair, as a log
  grade clinic 4 --html run.html  also write the failing run as an HTML replay`,
			`  grade clinic                    列出病例
  grade clinic 4                  开始病例 4，或测试你的修改
  grade clinic 4 --prints         把失败的运行或你修改后的运行显示为日志
  grade clinic 4 --html run.html  同时把失败的运行写成 HTML 回放`),
		Args: c.Args(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cases, err := clinic.Load()
			if err != nil {
				return session.NoVerdict(err)
			}

			if len(args) == 0 && c.JSON {
				list := make([]clinicCase, len(cases))
				for i, k := range cases {
					list[i] = clinicCase{Number: i + 1, Name: k.Name, Title: k.Title}
				}
				return session.WriteJSON(c.Stdout, list)
			}
			if len(args) == 0 {
				for i, k := range cases {
					fmt.Fprintf(c.Stdout, "%3d  %s\n", i+1, k.Title.In(c.Lang))
				}
				c.Print("\nStart with: grade clinic 1%s\n", "\n从这里开始：grade clinic 1%s\n", c.LangFlag())
				return nil
			}

			n, err := strconv.Atoi(args[0])
			if err != nil || n < 1 || n > len(cases) {
				return i18n.Errorf("there is no case %q: expected a number from 1 to %d",
					"没有病例 %q：应为 1 到 %d 之间的数", args[0], len(cases))
			}
			if err := c.reserveStdout(&f.prints); err != nil {
				return err
			}
			f.show.Replay = func(*grader.TestResult, uint64) string { return "grade clinic " + args[0] + c.LangFlag() }
			if cmd.Flags().Changed("hints") {
				f.caseHints = f.show.Hints
			}
			return c.runCase(cmd.Context(), &f, &cases[n-1])
		},
	}

	c.addHTMLFlag(cmd, &f.html)
	c.addHintsFlag(cmd, &f.show)
	c.addPrintsFlag(cmd, &f.prints)
	return cmd
}

// runCase starts a case. If the case's Go file already exists in the current folder, it tests the learner's repair
// instead.
func (c *Commands) runCase(ctx context.Context, f *clinicFlags, k *clinic.Case) error {
	study, err := casestudy.Load(k)
	if err != nil {
		return session.NoVerdict(err)
	}

	file := k.Name + ".go"
	code, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return c.startCase(ctx, f, k, study, file)
	}
	if err != nil {
		return err
	}

	err = c.testRepair(ctx, f, k, file, string(code))
	// Nothing may push the end of a log off the screen, unless the learner has asked for hints too.
	endsWithLog := f.prints.enabled && f.caseHints == 0
	if err != nil && ctx.Err() == nil && !c.JSON && !endsWithLog {
		c.printCaseHints(f, k, study)
	}
	return err
}

// startCase leads the learner through the failing run, and writes the learner's file. With --prints, it only shows
// that run.
func (c *Commands) startCase(
	ctx context.Context, f *clinicFlags, k *clinic.Case, study *casestudy.Study, file string,
) error {
	code, err := k.Code()
	if err != nil {
		return session.NoVerdict(err)
	}
	if c.JSON || f.html != "" {
		if err := c.exportFailingRun(ctx, f, k, code); err != nil {
			return err
		}
	}
	if f.prints.enabled {
		return c.showCaseLog(ctx, &f.prints, k)
	}
	// JSON output is not interactive, so skip the questions.
	if c.JSON {
		return c.disk.Apply(safewrite.Add(file, []byte(code)))
	}

	if err := c.studyCase(k, study, bufio.NewScanner(os.Stdin)); err != nil {
		return session.NoVerdict(err)
	}
	if err := c.disk.Apply(safewrite.Add(file, []byte(code))); err != nil {
		return err
	}
	c.printParagraph(c.Tr("The function is in %s, above the names that you can use. Repair it, then test it:",
		"这个函数在 %s 里，函数下面列出了可用的名字。改好之后测试：", file))
	fmt.Fprintf(c.Stdout, "    %s\n\n", f.show.Replay(nil, 0))
	c.printCaseHints(f, k, study)
	return nil
}

// exportFailingRun runs the case's test on its unchanged code, and writes the outputs that --html and --json ask for.
func (c *Commands) exportFailingRun(ctx context.Context, f *clinicFlags, k *clinic.Case, code string) error {
	program, res, err := c.gradeCase(ctx, k, code, grader.Spec{Seed: k.Seed, Seeds: 1})
	if err != nil {
		return err
	}
	defer program.Close()

	failed := report.FixFirst(res)
	if failed != nil {
		if err := casestudy.AddWrongStep(ctx, program, failed, k.Event); err != nil {
			return session.NoVerdict(err)
		}
	}
	if f.html != "" {
		if err := c.writeCaseHTML(ctx, f, program, failed); err != nil {
			return err
		}
	}
	if c.JSON {
		c.Stdout.Write(res.JSON())
	}
	return nil
}

// gradeCase runs the case's test on a server that contains the learner's code. On success, the caller must close the
// program.
func (c *Commands) gradeCase(
	ctx context.Context, k *clinic.Case, code string, spec grader.Spec,
) (*grader.Program, *grader.Result, error) {
	files, err := k.Server(code)
	if err != nil {
		return nil, nil, session.NoVerdict(err)
	}
	lab, err := c.OpenLab("")
	if err != nil {
		return nil, nil, err
	}

	spec.Match = regexp.MustCompile("^" + k.Test + "$")
	run := c.StartQuietly()
	defer run.Stop()
	// With the package's folder as Dir, messages name the learner's file without a folder, as it is on the disk.
	program, err := session.Build(ctx, repair.ExamLab(lab), submission.Source{Files: files, Dir: lab.Packages[0]}, 0, run)
	if err != nil {
		return nil, nil, session.NoVerdict(err)
	}
	res, err := grader.Grade(ctx, program, spec, clinicOptions(run))
	if err == nil {
		err = view.UngradedError(res)
	}
	if err != nil {
		program.Close()
		return nil, nil, session.NoVerdict(err)
	}
	return program, res, nil
}

// clinicOptions returns grader options that update the progress display. The display omits failures, because their
// messages would answer the case's first question.
func clinicOptions(run *report.LiveProgress) grader.Options {
	return grader.Options{PassedDir: session.ModuleDir(), Progress: func(p grader.Progress) {
		p.Failed = nil
		run.Progress(p)
	}}
}

// writeCaseHTML writes the HTML replay of the run that t.Failure describes. If t is nil, it only prints a note.
func (c *Commands) writeCaseHTML(ctx context.Context, f *clinicFlags, p *grader.Program, t *grader.TestResult) error {
	if t == nil {
		c.noteNoReplay(f.html)
		return nil
	}

	page, err := c.recordReplayPage(ctx, p, t, &grader.RunResult{Seed: t.Failure.Seed}, f.show)
	if err != nil {
		return err
	}
	return c.writePage(page, f.html)
}

// printParagraph writes a paragraph and an empty line.
func (c *Commands) printParagraph(text string) {
	c.Report(c.Stdout, report.Options{}).Text("", text)
	fmt.Fprintln(c.Stdout)
}

// plainText removes Markdown's asterisks from s.
func plainText(s string) string { return strings.ReplaceAll(s, "*", "") }
