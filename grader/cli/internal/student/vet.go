package student

import (
	"context"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/gotest"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/i18n"
)

// VetCommand returns grade vet, which runs the static checks of package grader/vet on a submission.
func (c *Commands) VetCommand() *cobra.Command {
	var explain, raft string
	var names []string
	for _, a := range vet.Analyzers() {
		names = append(names, a.Name)
	}

	cmd := &cobra.Command{
		Use: "vet [DIR] [flags]",
		Short: c.Tr("Find common mistakes without running the code",
			"不运行代码，查找常见错误"),
		Long: c.Tr(`Read the code in DIR and report typical mistakes in Raft labs, such as a lock held during
an RPC, a return without unlock, or a reply shared by several calls. vet runs nothing,
writes nothing, and needs no network. It does not find every bug, so run grade too.

To silence a check on a line, write // grade:ignore CHECK on that line or above it. The
exit code is 1 if a check finds anything. Errors that only stop go test don't count.`,
			`阅读 DIR 中的代码，报告 Raft 实验里的典型错误，例如持锁调用 RPC、return 前没有解锁、多次调用
共用一个 reply。vet 不运行代码，不写文件，也不需要网络。它找不出所有错误，所以还要运行 grade。

要让某项检查忽略某一行，请在该行或上一行写 // grade:ignore CHECK。只要检查发现问题，退出码就是 1。
只影响 go test 的错误不算在内。`),
		Example: c.Tr(`  grade vet                      check the current folder
  grade vet --explain staleterm  explain one check
  grade vet --json > vet.json    write JSON for other programs`,
			`  grade vet                      检查当前文件夹
  grade vet --explain staleterm  解释某项检查
  grade vet --json > vet.json    输出 JSON，供其他程序使用`),
		Args: c.Args(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if explain != "" {
				text := vet.Explain(c.Lang, explain)
				if text == "" {
					return i18n.Errorf("--explain: unknown check %q; the checks are: %s",
						"--explain：没有检查 %q，可用的有：%s", explain, strings.Join(names, ", "))
				}
				if len(args) > 0 {
					return i18n.Errorf("--explain takes no folder, found %s",
						"--explain 不需要文件夹，却给了 %s", args[0])
				}
				fmt.Fprint(c.Stdout, text)
				return nil
			}
			return c.vet(cmd.Context(), raft, args)
		},
	}

	cmd.Flags().StringVar(&explain, "explain", "", c.Tr("explain `CHECK` and exit", "解释 `CHECK`，然后退出"))
	session.CompleteFlag(cmd, "explain", session.FixedWords(names...))
	c.addRaftFlag(cmd, &raft)
	return cmd
}

func (c *Commands) vet(ctx context.Context, raft string, args []string) error {
	dir, choice, err := c.folderAndLab(args, "")
	if err != nil {
		return err
	}
	lab := choice.lab
	src := submission.Source{Dir: dir, Lab: lab.Submission(), OnReference: grader.Raft(raft).IsReference()}
	src.Confine, src.Private = c.archive.isWhole(dir), c.Private
	tree, found, err := explain.Vet(ctx, &src, build.Options{})
	if err != nil {
		return session.NoVerdict(err)
	}
	goTestProblems, err := gotest.Problems(ctx, src, build.Options{})
	if err != nil {
		return session.NoVerdict(err)
	}

	switch {
	case c.JSON:
		if err := session.WriteJSON(c.Stdout, struct {
			Edition  string        `json:"edition"`
			Go       string        `json:"go"`
			Findings []vet.Finding `json:"findings"`

			GoTestProblems []submission.Problem `json:"goTestProblems,omitempty"`
		}{tree.Edition.Name, src.GoVersion, found, goTestProblems}); err != nil {
			return err
		}
	case len(found) == 0 && len(goTestProblems) == 0:
		g := &grading{lab: lab, labName: choice.name, langFlag: c.LangFlag(), archive: c.archive}
		g.raft = raft
		if dir != "." {
			g.dir = dir
		}
		c.Print("Nothing found in the lab %s. Run %s to test the code.\n", "实验 %s 中没有发现问题。请用 %s 测试代码。\n",
			session.Printable(lab.Name), g.withFlags("grade"))
	default:
		dir = c.archive.userPath(dir)
		c.printGoTestProblems(c.Stdout, dir, goTestProblems)
		c.printFindings(tree, dir, found)
	}

	if len(found) > 0 {
		return session.ExitWith(session.ExitFailed)
	}
	return nil
}

// printFindings prints each finding in the folder dir with its line of code.
func (c *Commands) printFindings(tree *submission.Tree, dir string, found []vet.Finding) {
	if len(found) == 0 {
		return
	}

	lines := sourceLines(tree)
	for _, f := range found {
		// Show the path relative to the current folder.
		at := f
		at.File = filepath.Join(dir, filepath.FromSlash(f.File))
		fmt.Fprintf(c.Stdout, "%s\n", at.In(c.Lang))
		if l := lines[f.File]; f.Line <= len(l) {
			fmt.Fprintf(c.Stdout, "    %s\n", strings.TrimSpace(l[f.Line-1]))
		}
	}
	c.Print("\nFindings: %d. To learn more: grade vet --explain %s\n",
		"\n发现 %d 处问题。了解详情：grade vet --explain %s\n", len(found), found[0].Check+c.LangFlag())
}

// printGoTestProblems prints the errors that keep "go test" from building the checkout in the folder dir.
func (c *Commands) printGoTestProblems(w io.Writer, dir string, problems []submission.Problem) {
	if len(problems) == 0 {
		return
	}

	fmt.Fprint(w, c.Tr("go test won't build:\n", "go test 无法编译：\n"))
	for _, p := range problems {
		p.File = filepath.Join(dir, filepath.FromSlash(p.File))
		fmt.Fprintln(w, session.Printable(p.Pos()+": "+p.Reason.In(c.Lang)))
		if !p.Advice.IsZero() {
			fmt.Fprintf(w, "    %s\n", p.Advice.In(c.Lang))
		}
	}
}

// sourceLines returns the lines of the student's files by file name.
func sourceLines(tree *submission.Tree) map[string][]string {
	m := make(map[string][]string)
	for _, s := range tree.Sources {
		m[path.Clean(s.Path)] = strings.Split(string(s.Data), "\n")
	}
	return m
}
