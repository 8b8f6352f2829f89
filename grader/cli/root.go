package cli

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/instructor"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/cli/internal/student"
)

// commands builds the cobra commands for one invocation of grade.
type commands struct {
	*session.Session
	student    *student.Commands
	instructor *instructor.Commands
}

func newCommands(s *session.Session) *commands {
	return &commands{s, &student.Commands{Session: s}, &instructor.Commands{Session: s}}
}

// root returns the top-level command, "grade", with all its subcommands.
func (c *commands) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "grade [PART...] [DIR] [flags]",
		Short: c.Tr("Grade a Raft implementation", "为 Raft 实现评分"),
		Long: c.Tr("Grade a Raft implementation on a simulated cluster, and explain what breaks.",
			"在模拟的集群上为你的 Raft 实现评分，并说明哪里出了错。"),
		Example: c.Tr(`  grade                                grade the current folder
  grade 3A 3B 6.5840                   grade two parts of the MIT labs
  grade agreement/rejoin -v            run one test and show all details`,
			`  grade                                为当前文件夹评分
  grade 3A 3B 6.5840                   为 MIT 实验代码的两个部分评分
  grade agreement/rejoin -v            运行一项测试，显示全部细节`),
		SilenceErrors: true, SilenceUsage: true, Annotations: map[string]string{},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Name() == cobra.ShellCompRequestCmd {
				return nil // during shell completion, the flags are still incomplete
			}
			for _, check := range c.Checks {
				if err := check(); err != nil {
					return err
				}
			}
			return nil
		},
	}

	c.student.SetUpGrading(root)
	root.PersistentFlags().AddFlagSet(c.CommonFlags())
	session.CompleteFlag(root, "lab", session.CompleteLabs)
	c.RestrictFlag(root, "lang", "en", "zh")
	c.RestrictFlag(root, "color", "auto", "always", "never")
	root.PersistentFlags().SortFlags = false
	root.SetFlagErrorFunc(c.FlagError)

	addGroup(root, c.Tr("Everyday commands:", "日常使用："),
		c.student.InitCommand(), c.student.ListCommand(), c.student.WatchCommand())
	afterFailure := c.Tr("When a test fails:", "测试失败时：")
	addGroup(root, afterFailure, c.student.ViewCommand(), c.student.DebugCommand())
	addRow(root, afterFailure, "--prints", c.Tr("Show the whole run as a log, with your prints", "把整次运行连同你的输出显示为日志"))
	beforeSubmitting := c.Tr("Before you submit:", "提交之前：")
	addGroup(root, beforeSubmitting)
	addRow(root, beforeSubmitting, "watch", c.Tr("Let it finish: after a pass, it searches for rare bugs",
		"等它查找完毕：测试通过后，它会继续查找罕见的错误"))
	addRow(root, beforeSubmitting, "lab.zip", c.Tr("Grade the archive that you will submit", "为将要提交的压缩包评分"))
	mainGroups := root.Groups()

	addGroup(root, c.Tr("Other tools:", "其他工具："), c.student.ClinicCommand(), c.student.ReplayCommand(),
		c.student.BuildCommand(), c.student.VetCommand(), c.student.RaceCommand(), c.student.SoakCommand(),
		c.student.HuntCommand())
	batch := c.instructor.BatchCommand()
	batch.AddCommand(c.instructor.WorkerCommand(), c.instructor.MergeCommand(), c.instructor.VerifyCommand(),
		c.instructor.GradescopeCommand())
	addGroup(root, c.Tr("For instructors:", "教师："), batch, c.instructor.ProgressCommand())
	addGroup(root, c.Tr("For lab authors:", "实验作者："), c.student.LabCommand())

	root.AddCommand(c.versionCommand(), c.exitCodesTopic(), c.flagsTopic(root), c.batchFlagsTopic(batch))
	// These two hidden commands are started by grade batch and by Gradescope, not by users.
	root.AddCommand(c.instructor.GradingCommand(), c.instructor.GradescopeRunCommand())
	c.setHelp(root, mainGroups)
	root.AddCommand(c.commandsTopic(root))
	c.shortenBatchHelp(batch)

	for _, cmd := range root.Commands() {
		if !cmd.Hidden && (cmd.Runnable() || cmd.HasSubCommands()) {
			c.CommandNames = append(c.CommandNames, cmd.Name())
		}
	}
	return root
}

// releaseNumber names the release that this source is, or will be part of. It tells users which steps of the
// changelog apply to them. Stored results and CI jobs need the exact build instead, so they use [grader.Version].
const releaseNumber = "0.16"

func (c *commands) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: c.Tr("Print the version", "显示版本"),
		Args:  c.Args(0, 0),
		RunE: func(*cobra.Command, []string) error {
			if c.JSON {
				return session.WriteJSON(c.Stdout, struct {
					Release string `json:"release"`
					Version string `json:"version"`
					Go      string `json:"go"`
					System  string `json:"system"`
				}{releaseNumber, grader.Version(), runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH})
			}
			fmt.Fprintf(c.Stdout, "grade %s (%s, %s, %s/%s)\n",
				releaseNumber, grader.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return nil
		},
	}
}
