package cli

// This file defines the layout of the help texts, and the help topics, such as "grade help flags".

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

func init() {
	// List the commands in the order in which users need them, and not alphabetically.
	cobra.EnableCommandSorting = false
	cobra.AddTemplateFunc("flagUsages", flagUsages)
}

// flagUsages formats flags for a help text, in the form in which the user must type them.
//
// An optional value needs an equals sign, which pflag doesn't show. A flag with an optional value therefore gets two
// rows, such as --regrade and --regrade=accept. Its usage text must contain one line for each row.
func flagUsages(flags *pflag.FlagSet) string {
	rows := pflag.NewFlagSet("", pflag.ContinueOnError)
	rows.SortFlags = false
	flags.VisitAll(func(f *pflag.Flag) {
		value, usage := pflag.UnquoteUsage(f)
		if f.NoOptDefVal == "" || value == "" || f.Hidden {
			rows.AddFlag(new(*f))
			return
		}

		alone, withValue, _ := strings.Cut(usage, "\n")
		rows.BoolP(f.Name, f.Shorthand, false, alone)
		rows.Bool(f.Name+"="+value, false, withValue)
	})
	rows.VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = plainSwitch{f.Value}
		}
	})
	return rows.FlagUsages()
}

// plainSwitch hides the method IsBoolFlag of a value, for which pflag would print "[=true|false]" after the flag.
type plainSwitch struct{ pflag.Value }

// addGroup adds commands to root. The help lists them together under the given title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = title
	}
	root.AddCommand(commands...)
}

// addRow adds a row above the commands of the group with the given title. `argument` is what follows the word grade.
func addRow(root *cobra.Command, title, argument, description string) {
	root.Annotations[title] += helpRow(argument, description)
}

func helpRow(name, description string) string { return fmt.Sprintf("  %-18s%s\n", name, description) }

// listGroups lists the commands of the given groups, with their subcommands. A blank line follows each group.
func listGroups(root *cobra.Command, groups []*cobra.Group) string {
	var b strings.Builder
	for _, group := range groups {
		b.WriteString(group.Title + "\n" + root.Annotations[group.ID])
		for _, cmd := range root.Commands() {
			if cmd.GroupID != group.ID {
				continue
			}
			if cmd.Name() != "lab" { // by itself, "grade lab" only grades a folder named lab
				b.WriteString(helpRow(cmd.Name(), cmd.Short))
			}
			for _, sub := range cmd.Commands() {
				b.WriteString(helpRow(cmd.Name()+" "+sub.Name(), sub.Short))
			}
		}
		b.WriteString("\n")
	}
	return b.String()
}

// commandsTopic returns "grade help commands", which lists all commands and the other topics. Call it after setHelp.
func (c *commands) commandsTopic(root *cobra.Command) *cobra.Command {
	text := listGroups(root, root.Groups()) + c.Tr("About grade:\n", "关于 grade：\n")
	for _, cmd := range root.Commands() {
		switch {
		case cmd.Hidden || cmd.GroupID != "":
		case cmd.IsAdditionalHelpTopicCommand():
			text += helpRow("help "+cmd.Name(), cmd.Short)
		default:
			text += helpRow(cmd.Name(), cmd.Short)
		}
	}
	return &cobra.Command{Use: "commands", Short: c.Tr("List all commands", "列出所有命令"), Long: text}
}

// commandSynopsis is the template for a subcommand's usage line, examples and subcommands.
const commandSynopsis = `{{if .Runnable}}{{.UseLine}}{{else}}{{.CommandPath}} COMMAND{{end}}{{if .HasExample}}

{{.Example}}{{end}}{{if .HasAvailableSubCommands}}
{{range .Commands}}{{if .IsAvailableCommand}}
  {{rpad .CommandPath 23}} {{.Short}}{{end}}{{end}}{{end}}`

// commandHelp is the help template for all subcommands. setHelp replaces FLAGS-OF-ALL with a translated title.
const commandHelp = commandSynopsis + `{{if .HasAvailableLocalFlags}}

{{flagUsages .LocalFlags | trimTrailingWhitespaces}}{{end}}{{if .HasAvailableInheritedFlags}}

FLAGS-OF-ALL
{{flagUsages .InheritedFlags | trimTrailingWhitespaces}}{{end}}
`

// setHelp installs the help templates, in the session's language, on root and its subcommands. The root's help must fit
// on a screen of 24 lines, so it lists only mainGroups.
func (c *commands) setHelp(root *cobra.Command, mainGroups []*cobra.Group) {
	usage := c.Tr("Usage: ", "用法：")
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		// Translate the descriptions of the commands that cobra adds.
		switch cmd.Name() {
		case "help":
			cmd.Short = c.Tr("Show help for a command", "显示某个命令的帮助")
		case "completion":
			cmd.Short = c.Tr("Print a completion script for your shell", "输出 shell 的补全脚本")
		}
		cmd.SetUsageTemplate(usage + strings.ReplaceAll(commandHelp, "FLAGS-OF-ALL", c.commonFlagsTitle()))
	}

	moreHelp := c.Tr("More: grade help COMMAND, grade help flags, grade help commands (instructors)",
		"更多：grade help 命令、grade help flags、grade help commands（含教师用的命令）")
	synopsis := usage + "{{.UseLine}}\n{{.Example}}\n\n"
	groups := strings.TrimSuffix(listGroups(root, mainGroups), "\n") // a screen has no room for the last blank line
	root.SetUsageTemplate(synopsis + groups + moreHelp + "\n")

	writeHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		out := cmd.OutOrStdout()
		var page strings.Builder
		cmd.SetOut(&page)
		writeHelp(cmd, args)
		cmd.SetOut(out)
		fmt.Fprint(out, session.FitHelp(out, page.String()))
	})
}

// selectFlags returns the named flags of cmd, in the given order.
func selectFlags(cmd *cobra.Command, names ...string) *pflag.FlagSet {
	selected := pflag.NewFlagSet("", pflag.ContinueOnError)
	selected.SortFlags = false
	for _, name := range names {
		selected.AddFlag(cmd.Flags().Lookup(name))
	}
	return selected
}

// shortenBatchHelp limits "grade help batch" to the flags that a first class needs. Call it after setHelp.
func (c *commands) shortenBatchHelp(batch *cobra.Command) {
	for _, sub := range batch.Commands() {
		sub.SetUsageTemplate(batch.UsageTemplate()) // or it would inherit the short template
	}

	flags := selectFlags(batch, "out", "course", "explain", "replace-grades", "regrade")
	more := c.Tr("For other flags, corrections and several machines: grade help batch-flags",
		"其他选项、更正和多机评分：grade help batch-flags")
	batch.SetUsageTemplate(c.Tr("Usage: ", "用法：") + commandSynopsis + "\n\n" + flagUsages(flags) + "\n" + more + "\n")
}

// batchFlagsTopic returns "grade help batch-flags", which lists all flags of grade batch.
func (c *commands) batchFlagsTopic(batch *cobra.Command) *cobra.Command {
	flags := flagUsages(batch.Flags()) + "\n" + c.commonFlagsTitle() + "\n" + flagUsages(batch.Root().PersistentFlags())
	return &cobra.Command{Use: "batch-flags", Short: c.Tr("List all flags of grade batch", "列出 grade batch 的所有选项"),
		Long: c.Tr(`grade batch DIR|ARCHIVE|CSV... --out DIR [flags]

attempts.csv in the results folder lists every attempt, and inputs.csv every file. To
withdraw a file, name it with --withdraw. To correct a roster, edit it and pass it again.
The course file can correct the time, the team or the part of a single attempt.

Results are kept even if the lab, the course file or the version of grade changes. New
submissions are graded with the same tests, until you use --regrade=accept.

To grade on several machines, use shards or a queue:

  grade batch submissions/ --lab raft --shard 2/8 --out shard2/  one eighth
  grade batch merge --out results/ shard1/ shard2/ ...           combine them
  grade batch submissions/ --lab raft --out results/ --queue nats://10.0.0.5:4222

Flags:`,
			`grade batch DIR|ARCHIVE|CSV... --out DIR [flags]

结果文件夹里的 attempts.csv 列出所有提交，inputs.csv 列出所有文件。要撤回文件，请用 --withdraw。
要更正学生名单，修改后再给出一次即可。单次提交的时间、小组和计入的部分可以在课程文件里更正。

即使实验、课程文件或 grade 后来有变化，已有的结果也会保留。在使用 --regrade=accept 之前，
新的提交使用相同的测试。

要在多台机器上评分，请使用分片或队列：

  grade batch submissions/ --lab raft --shard 2/8 --out shard2/  只评八分之一
  grade batch merge --out results/ shard1/ shard2/ ...           合并所有分片
  grade batch submissions/ --lab raft --out results/ --queue nats://10.0.0.5:4222

选项：`) + "\n" + flags}
}

// exitCodesTopic returns "grade help exit-codes". Cobra treats a command without a Run function as a help topic.
func (c *commands) exitCodesTopic() *cobra.Command {
	return &cobra.Command{Use: "exit-codes", Short: c.Tr("Explain the exit codes", "退出码的含义"),
		Long: c.Tr(`Exit codes:

    0   all tests passed
    1   at least one test failed
    2   usage error, such as an unknown flag, part, folder or lab
    3   the code that a selected test needs was refused or does not compile
    4   the grader or the machine failed; no points are lost
  130   interrupted`,
			`退出码：

    0   全部测试通过
    1   至少一项测试失败
    2   用法错误，例如选项、部分、文件夹或实验不存在
    3   所选测试需要的代码被拒绝，或无法编译
    4   评分器或机器出了故障，不扣分
  130   被中断`)}
}

// flagsTopic returns "grade help flags", which lists all flags of the root command.
func (c *commands) flagsTopic(root *cobra.Command) *cobra.Command {
	flags := flagUsages(root.Flags()) + "\n" + c.commonFlagsTitle() + "\n" + flagUsages(root.PersistentFlags())
	return &cobra.Command{Use: "flags", Short: c.Tr("List all flags", "列出所有选项"),
		Long: c.Tr(`grade [PART...] [DIR] [flags]

PART is a part of the lab, such as election or 3A, or a test, such as
election/initial or TestBackup3B. grade list shows them all.
DIR is a folder made by grade init, or a checkout of MIT 6.824 or 6.5840 from 2016
or later. It can also be an archive. Without DIR, grade uses the current folder.

Flags:`,
			`grade [PART...] [DIR] [flags]

PART 是实验的一个部分，例如 election 或 3A，也可以是一项测试，例如
election/initial 或 TestBackup3B；grade list 会把它们全部列出。DIR 是
grade init 生成的文件夹，或 2016 年以来 MIT 6.824 / 6.5840 的代码仓库，也可以是压缩包；
省略时为当前文件夹。

选项：`) + "\n" + flags}
}

func (c *commands) commonFlagsTitle() string {
	return c.Tr("Global flags:", "所有命令通用的选项：")
}
