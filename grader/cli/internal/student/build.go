package student

import (
	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/gotest"
	"github.com/raftlab/raftlab/grader/submission"
)

// BuildCommand returns grade build, which compiles a submission to WebAssembly without running tests.
func (c *Commands) BuildCommand() *cobra.Command {
	var out, edition string
	cmd := &cobra.Command{
		Use:   "build [DIR] [-o FILE]",
		Short: c.Tr("Compile without grading", "只编译，不评分"),
		Long: c.Tr(`Check and compile the code in a folder, and write the WebAssembly module that grade
would run. The website can grade this module. The same code and Go release always give
the same bytes.`,
			`检查并编译文件夹中的代码，写出评分时运行的 WebAssembly 模块。网站可以为这个模块
评分。代码和 Go 版本相同，模块就逐字节相同。`),
		Args: c.Args(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, choice, err := c.folderAndLab(args, edition)
			if err != nil {
				return err
			}

			lab := choice.lab
			if err := grader.Warm(cmd.Context(), build.Options{}); err != nil {
				return session.NoVerdict(err)
			}
			src := submission.Source{Dir: dir, Edition: edition, Lab: lab.Submission(), Confine: c.archive.isWhole(dir)}
			src.Private = c.Private
			m, err := build.Build(cmd.Context(), src, build.Options{})
			if err != nil {
				return session.NoVerdict(err)
			}
			if err := c.disk.WriteFile(out, m.Wasm, 0o666); err != nil {
				return errCannotWrite(out, err)
			}

			goTestProblems, err := gotest.Problems(cmd.Context(), src, build.Options{})
			if err != nil {
				return session.NoVerdict(err)
			}
			if c.JSON {
				return session.WriteJSON(c.Stdout, struct {
					File  string `json:"file"`
					Bytes int    `json:"bytes"`
					Hash  string `json:"module"`
					Go    string `json:"go"`

					GoTestProblems []submission.Problem `json:"goTestProblems,omitempty"`
				}{out, len(m.Wasm), m.Hash, m.Go, goTestProblems})
			}
			c.Print("%s: %d bytes, SHA-256 %s, %s\n", "%s：%d 字节，SHA-256 %s，%s\n", out, len(m.Wasm), m.Hash, m.Go)
			c.printGoTestProblems(c.Stderr, c.archive.userPath(dir), goTestProblems)
			return nil
		},
	}

	c.addEditionFlag(cmd, &edition)
	cmd.Flags().StringVarP(&out, "output", "o", "server.wasm",
		c.Tr("write the module to `FILE` (default server.wasm)", "把模块写入 `FILE`（默认 server.wasm）"))
	session.HideDefaults(cmd, "output")
	return cmd
}
