package instructor

// This file implements the two commands for the grading service Gradescope. The instructor builds an autograder zip
// with "grade batch gradescope". The scripts in that zip run "grade gradescope-run" on Gradescope's machines.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/gradescope"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
	"github.com/raftlab/raftlab/labs"
)

func (c *Commands) GradescopeCommand() *cobra.Command {
	content := gradescope.Contents{Getenv: os.Getenv}
	var out string
	cmd := &cobra.Command{
		Use:   "gradescope --out FILE",
		Short: c.Tr("Build a Gradescope autograder", "生成 Gradescope 自动评分器"),
		Long: c.Tr(`Build the zip file for a Gradescope programming assignment. Upload it under Configure
Autograder. It contains this command, the course file and the lab. When Gradescope
builds the image, it downloads Go from go.dev.

The course file sets points, late policy and hidden tests. Gradescope's deadline and
extensions apply. If the assignment has no deadline, the course file's applies.`,
			`生成 Gradescope 编程作业所需的 zip 文件，在 Configure Autograder 中上传。它包含这个命令、
课程文件和实验。Gradescope 构建镜像时会从 go.dev 下载 Go。

分值、迟交规则和隐藏的测试由课程文件决定。截止时间和延期以 Gradescope 为准；作业没有截止
时间时，以课程文件为准。`),
		Example: "  grade batch gradescope --course grade.toml --out autograder.zip",
		Args:    c.Args(0, 0),
		RunE:    func(*cobra.Command, []string) error { return c.gradescopeZip(&content, out) },
	}
	f := cmd.Flags()
	f.StringVarP(&out, "out", "o", "autograder.zip", c.Tr("write the zip to `FILE` (default autograder.zip)",
		"把 zip 写入 `FILE`（默认 autograder.zip）"))
	session.HideDefaults(cmd, "out")
	f.StringVar(&content.Course, "course", "", c.Tr("use the course file `FILE`", "使用课程文件 `FILE`"))
	f.StringVar(&content.Command, "command", "", c.Tr("pack the linux/amd64 grade command `FILE` (default: this command)",
		"打包 linux/amd64 的 grade 命令 `FILE`（默认为当前命令）"))
	f.StringVar(&content.Go, "go", "", c.Tr("install Go `RELEASE` in the image (default: the one that built grade)",
		"在镜像中安装 Go `RELEASE`（默认与当前命令相同）"))
	f.StringVar(&content.GoSum, "go-sum", "", c.Tr("check that Go's archive has this `SHA256` (default: not checked)",
		"检查 Go 压缩包的 `SHA256`（默认不检查）"))
	f.SortFlags = false
	return cmd
}

// gradescopeZip fills in defaults for the unset fields of its first argument, and writes the autograder zip to the
// path `out`.
func (c *Commands) gradescopeZip(content *gradescope.Contents, out string) error {
	course, err := gradescope.ReadCourse(content.Course)
	if err != nil {
		return err
	}
	content.Lab, err = c.labToPack(course, content.Course)
	if err != nil {
		return err
	}
	if content.Go == "" {
		content.Go = gorelease.Name(runtime.Version())
	}
	if content.Command == "" {
		if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
			return i18n.Errorf("Gradescope needs grade for linux/amd64, and this one is for %s. Build it first:\n  GOOS=linux GOARCH=amd64 CGO_ENABLED=0 go build -o grade-linux github.com/raftlab/raftlab/cmd/grade\n  grade batch gradescope --command grade-linux ...",
				"Gradescope 需要 linux/amd64 的 grade，而这个是 %s 的。请先构建：\n  GOOS=linux GOARCH=amd64 CGO_ENABLED=0 go build -o grade-linux github.com/raftlab/raftlab/cmd/grade\n  grade batch gradescope --command grade-linux ...",
				runtime.GOOS+"/"+runtime.GOARCH)
		}
		content.Command, err = os.Executable()
		if err != nil {
			return session.NoVerdict(err)
		}
	}

	var b bytes.Buffer
	if err := gradescope.Pack(&b, content); err != nil {
		return err
	}
	// Only the owner may read the zip, because it can contain the secret seed for the tests.
	if err := (safewrite.Writer{}).WriteFile(out, b.Bytes(), 0o600); err != nil {
		return err
	}

	warnings, err := content.Warnings()
	if err != nil {
		return err
	}
	for _, warning := range warnings {
		fmt.Fprintln(c.Stderr, session.Printable(warning.In(c.Lang)))
	}
	if len(course.Students) > 0 {
		c.Note("Exceptions apply to students with that name, email address or student ID in Gradescope. A team has one score, so points and adjust must be the same for all its members.\n",
			"例外按 Gradescope 里的姓名、邮箱或学号对应到学生。一个小组只有一个分数，所以全体成员的 points 和 adjust 必须相同。\n")
	}
	if course.Late.FreeDays > 0 {
		c.Note("The autograder grants all free late days again in each assignment. To share them between labs, "+
			"grade Gradescope's export with grade batch.\n",
			"自动评分器在每项作业里都重新给出全部免罚迟交天数。要让各实验共用，请用 grade batch 为 Gradescope 的导出文件评分。\n")
	}

	if c.JSON {
		return session.WriteJSON(c.Stdout, struct {
			File  string `json:"file"`
			Bytes int    `json:"bytes"`
		}{out, b.Len()})
	}
	c.Print("Wrote %s (%d bytes). Upload it in Gradescope under Configure Autograder. Choose 1 CPU and 1.5 GB of memory.\n",
		"已写入 %s（%d 字节）。请在 Gradescope 的 Configure Autograder 中上传，并选择 1 个 CPU 和 1.5 GB 内存。\n",
		out, b.Len())
	return nil
}

// labToPack validates the course, and returns the value for gradescope.Contents.Lab. An autograder sees only one
// submission at a time, so the course file alone decides the lab.
func (c *Commands) labToPack(course *batch.Course, file string) (name string, err error) {
	class := session.ClassOf(course)
	isNamed := c.NamesLab(course)
	if !isNamed {
		course.Lab, err = class.Lab()
		if err != nil {
			return "", err
		}
	}
	lab, err := c.OpenCourseLab(file, course)
	if err != nil {
		return "", err
	}
	c.NoteOnce(lab.NameNotes...)
	if err := c.ValidateCourse(course, file, lab); err != nil {
		return "", err
	}

	if !isNamed {
		c.Note("The autograder tests the lab %s in every submission. For another lab, set lab in the course file.\n",
			"自动评分器对每份提交都测试实验 %s。要评其他实验，请在课程文件里设置 lab。\n", lab.Name)
	}
	if c.Lab == "" && course.Lab == labs.Names[0] {
		return "", nil
	}

	tests := class.TestsByYear(lab)
	years := courselabs.YearsWith(lab, class.Names)
	if class.Edition == "" && slices.ContainsFunc(years, func(year string) bool { return !tests.Same(year, years[0]) }) {
		c.Note("Each submission's files decide its course year. To give everyone the same tests, set edition in the course file.\n",
			"每份提交的文件决定它的课程年份。要让所有人的测试相同，请在课程文件里设置 edition。\n")
	}
	return cmp.Or(c.Lab, course.Lab), nil
}

// GradescopeRunCommand returns the hidden command that the autograder's scripts run_autograder and setup.sh call.
func (c *Commands) GradescopeRunCommand() *cobra.Command {
	var check bool
	cmd := &cobra.Command{
		Use: "gradescope-run ROOT",
		Short: c.Tr("Grade the submission that Gradescope put into a folder",
			"为 Gradescope 放进文件夹的提交评分"), Hidden: true,
		Args: c.Args(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error { return c.gradescopeRun(cmd.Context(), args[0], check) },
	}
	cmd.Flags().BoolVar(&check, "check", false, c.Tr("grade the skeleton to check that this machine can grade",
		"为代码骨架评分，检查这台机器能否评分"))
	return cmd
}

func (c *Commands) gradescopeRun(ctx context.Context, root string, check bool) error {
	self, err := os.Executable()
	if err != nil {
		return session.NoVerdict(err)
	}

	o := gradescope.Options{Root: root, Command: []string{self, gradingCommandName}, Now: time.Now(), Check: check}
	err = gradescope.Run(ctx, o)
	var notGraded *gradescope.ErrNotGraded
	switch {
	case errors.As(err, &notGraded):
		fmt.Fprintf(c.Stderr, "grade: %v\n", err)
		return session.ExitWith(session.ExitInternal)
	case err != nil:
		return session.NoVerdict(err)
	case check:
		c.Print("this machine can grade\n", "这台机器可以评分\n")
	default:
		c.Print("wrote results/results.json\n", "已写好 results/results.json\n")
	}
	return nil
}
