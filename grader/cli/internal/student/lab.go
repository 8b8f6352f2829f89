package student

// This file implements the commands for lab authors. "grade lab init" creates a lab's definition, lab.star. "grade lab
// check" runs a lab's tests on the reference Raft, which is the grader's own correct implementation, or on the
// author's solution if the lab tests a service.

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

func (c *Commands) LabCommand() *cobra.Command {
	lab := &cobra.Command{Use: "lab", Short: c.Tr("Work on your own lab", "编写自己的实验"), Args: c.Args(0, 0)}
	// If a student's folder is named lab, "grade lab" must grade that folder.
	if isDir("lab") {
		c.SetUpGrading(lab, "."+string(filepath.Separator)+"lab")
	}

	from := ""
	create := &cobra.Command{
		Use:   "init DIR",
		Short: c.Tr("Create a lab from a built-in one", "从内置实验创建自己的实验"),
		Long: c.Tr(`Create a lab that has all tests of a built-in one. In its lab.star you can drop
tests, change the points, and add your own tests. Nothing is copied, so your lab
also gets the corrections of later releases.`,
			`创建一个包含某个内置实验全部测试的实验。在它的 lab.star 里可以去掉测试、修改分值，
也可以加入自己的测试。测试并没有被复制，所以以后版本的修正也会生效。`),
		Args: c.Args(1, 1),
		RunE: func(_ *cobra.Command, args []string) error { return c.labInit(args[0], from) },
	}
	create.Flags().StringVar(&from, "from", labs.Names[0], c.Tr("start from lab `LAB`: %s (default raft)",
		"以实验 `LAB` 为基础：%s（默认 raft）", strings.Join(labs.Names, ", ")))
	c.RestrictFlag(create, "from", labs.Names...)

	lab.AddCommand(create, c.labCheckCommand())
	return lab
}

// labCheckFlags are the flags of grade lab check.
type labCheckFlags struct {
	gradeFlags
	workers int
	formats []string
}

func (c *Commands) labCheckCommand() *cobra.Command {
	var f labCheckFlags
	cmd := &cobra.Command{
		Use:   "check [DIR] [SOLUTION] [PART...]",
		Short: c.Tr("Run a lab's tests on the reference Raft", "用参考 Raft 运行实验的测试"),
		Long: c.Tr(`Run a lab's tests on the reference Raft. It passes every correct test, so a
failure means that the test is wrong. A test is also wrong if it relies on a log, a
disk or snapshots, and its part doesn't list them in the setting "uses".

DIR is the lab's folder. Without DIR, lab check runs the lab in the current folder
or, if there is none, the built-in Raft lab.

A lab that tests a service runs on your correct solution in the folder SOLUTION.
Its tests are also wrong if they overlap two operations of one clerk.`,
			`用参考 Raft 运行实验的测试。正确的测试它都能通过，所以一旦失败，就说明测试
写错了。如果测试依赖日志、磁盘或快照，而它所属的部分没有在 uses 里列出，也算写错。

DIR 是实验所在的文件夹。省略时使用当前文件夹里的实验；如果没有，就使用内置的 Raft
实验。

测试服务的实验要在你的正确解答上运行，SOLUTION 是它所在的文件夹。如果测试让同一个
clerk 的两个操作重叠，也算写错。`),
		Example: c.Tr(`  grade lab check mylab                      run all tests of your lab
  grade lab check mylab --seeds 1000         run each test with 1000 seeds
  grade lab check --run partition/           run some tests of the built-in lab`,
			`  grade lab check mylab                      运行你的实验的全部测试
  grade lab check mylab --seeds 1000         每项测试用 1000 个种子运行
  grade lab check --run partition/           运行内置实验的部分测试`),
		ValidArgsFunction: c.completeParts,
		RunE:              func(cmd *cobra.Command, args []string) error { return c.labCheck(cmd.Context(), &f, args) },
	}

	c.addRunFlags(cmd, &f.runFlags)
	c.addReportFlags(cmd, &f.gradeFlags)
	c.addWorkersFlag(cmd, &f.workers)
	c.addFormatFlag(cmd, &f.formats)
	cmd.Flags().SortFlags = false
	return cmd
}

// labCheck runs a lab's tests on the reference Raft. It takes the lab from the first argument if that is a folder,
// otherwise from --lab, and otherwise from the current folder. If one of those two provides a lab, a folder without
// lab.star is a solution.
func (c *Commands) labCheck(ctx context.Context, f *labCheckFlags, args []string) error {
	if c.Lab == "" && isLabDir(".") {
		c.Lab = "."
	}
	if len(args) > 0 && isDir(args[0]) && (c.Lab == "" || isLabDir(args[0])) {
		c.Lab, args = args[0], args[1:]
	}

	// Check the lab's definition. If the lab can't be opened, gradeReference reports the error.
	if lab, err := c.OpenLab(c.Lab); err == nil {
		notes, err := lab.Lint()
		for _, note := range notes {
			fmt.Fprintln(c.Stderr, session.Printable(note.In(c.Lang)))
		}
		if err != nil {
			return session.NoVerdict(err)
		}

		if _, err := fs.Stat(lab.Adapters, "adapter"); err != nil {
			return i18n.Errorf("the lab has no adapter for its packages: %s. Add adapter/main.go.txt, or remove packages from lab.star",
				"实验没有适用于这些包的适配器：%s。请添加 adapter/main.go.txt，或从 lab.star 里删除 packages",
				strings.Join(lab.Packages, ", "))
		}
		if lab.Service.Model != "" {
			return c.checkOnSolution(ctx, f, lab.Name, args)
		}
	}

	return c.gradeReference(ctx, f, args)
}

// checkOnSolution runs the tests of a service on the author's solution, whose folder must be among args.
func (c *Commands) checkOnSolution(ctx context.Context, f *labCheckFlags, labName string, args []string) error {
	if !slices.ContainsFunc(args, isDir) {
		return i18n.Errorf("the lab %s tests a service, and the reference is only a Raft. Add the folder of a correct solution: grade lab check %s SOLUTION",
			"实验 %s 测试的是服务，而参考实现只有 Raft。请再给出正确解答所在的文件夹：grade lab check %s SOLUTION",
			labName, "--lab "+shell.Quote(cmp.Or(c.Lab, ".")))
	}

	g := &grading{runFlags: f.runFlags, serverFlags: serverFlags{workers: f.workers}, checksLab: true}
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	return c.grade(ctx, g, &f.gradeFlags, f.formats)
}

// gradeReference runs the tests of the parts in args on the reference Raft.
func (c *Commands) gradeReference(ctx context.Context, f *labCheckFlags, args []string) error {
	g := &grading{runFlags: f.runFlags, serverFlags: serverFlags{workers: f.workers}, reference: true, checksLab: true}
	if err := c.readArgs(g, args); err != nil {
		return err
	}
	return c.grade(ctx, g, &f.gradeFlags, f.formats)
}

// labInit writes dir/lab.star for a new lab that inherits all tests of a built-in lab. The parameter `from` names the
// built-in lab.
func (c *Commands) labInit(dir, from string) error {
	if err := c.checkEmpty(dir, "grade lab init --from "+from); err != nil {
		return err
	}
	base, err := c.OpenLab(from)
	if err != nil {
		return err
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return errNoSkeleton(err)
	}

	var parts, points strings.Builder
	for _, p := range base.Parts {
		fmt.Fprintf(&parts, "        %q,\n", from+"/"+p.File)
		fmt.Fprintf(&points, "        %q: %g,\n", p.Name, math.Round(p.Points*100)/100)
	}

	// Copy the built-in lab's settings that control what the tests check.
	checks := ""
	if base.MaxLog > 0 {
		checks = fmt.Sprintf("    max_log = %d,\n", base.MaxLog)
	}
	if base.OnlyHarm {
		checks += "    only_harm = True,\n"
	}
	if base.CourseTester {
		checks += "    course_tester = True,\n"
	}
	if base.NoUsurper {
		checks += "    no_usurper = True,\n"
	}
	if base.StrikeFile != "" {
		checks += fmt.Sprintf("    strikes = %q,\n", from+"/"+base.StrikeFile)
	}

	text := c.Tr(`# This lab has the tests of the lab %s. docs/lab-authors explains how to write your own.
lab(
    name = %q,
    extends = %q,
    parts = [
%s        # "mine.star",
    ],
%s
    # Leave out a part or a test, such as "election" or "election/many".
    drop = [],

    # The points of parts and tests.
    points = {
%s    },
)
`,
		`# 这个实验包含实验 %s 的测试。如何编写自己的测试，见 docs/lab-authors。
lab(
    name = %q,
    extends = %q,
    parts = [
%s        # "mine.star",
    ],
%s
    # 去掉一个部分或一项测试，例如 "election" 或 "election/many"。
    drop = [],

    # 各部分和测试的分值。
    points = {
%s    },
)
`, from, filepath.Base(abs), from, parts.String(), checks, points.String())

	file := filepath.Join(dir, "lab.star")
	if err := c.disk.Apply(safewrite.Add(file, []byte(text))); err != nil {
		return errNoSkeleton(err)
	}

	if c.JSON {
		return session.WriteJSON(c.Stdout, map[string]string{"dir": dir})
	}

	if base.Service.Model != "" {
		c.Print("Edit %s. Then check the lab on a correct solution:\n\n    grade lab check %s SOLUTION\n",
			"请编辑 %s，然后用一份正确的解答检查实验：\n\n    grade lab check %s SOLUTION\n", file, shell.Quote(dir)+c.LangFlag())
		return nil
	}
	c.Print("Edit %s. Then check the lab:\n\n    grade lab check %s\n",
		"请编辑 %s，然后检查实验：\n\n    grade lab check %s\n", file, shell.Quote(dir)+c.LangFlag())
	return nil
}
