package instructor

// This file implements two commands that work on existing results. "grade batch merge" combines results folders.
// "grade batch verify" grades a submission again and compares the outcome with a stored result.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

func (c *Commands) MergeCommand() *cobra.Command {
	var f bookFlags
	cmd := &cobra.Command{
		Use:   "merge --out DIR SHARD...",
		Short: c.Tr("Combine results from several machines", "合并多台机器的结果"),
		Long: c.Tr(`Copy the results of other results folders into the folder --out and write the grade
book. The other folders come from grade batch --shard or from assistants. merge rejects
results that were graded with other settings, and results that contradict each other.
If a shard is missing or unfinished, merge fails and changes nothing.

The --out folder keeps its own course file and list of removed students, and merge reports
any differences. A new folder adopts the settings on which the other folders agree.`,
			`把别的结果文件夹里的结果复制到 --out 文件夹，并写出成绩册。那些文件夹来自助教或
grade batch --shard。如果测试或评分设置不同，或结果互相矛盾，merge 会拒绝；grade 的
版本可以不同。如果缺少分片，或有分片尚未完成，merge 会失败，且不做任何改动。

--out 文件夹保留自己的课程文件和删除记录，merge 会列出不同之处。新文件夹则采用各文件夹一致的设置。`),
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return c.merge(cmd.Context(), &f, args) },
	}
	c.addBookFlags(cmd, &f)
	return cmd
}

func (c *Commands) merge(ctx context.Context, f *bookFlags, shards []string) error {
	r, err := c.readBookFlags(f)
	if err != nil {
		return err
	}
	if err := c.lockResults(ctx, r); err != nil {
		return err
	}
	defer r.unlock()

	n, err := batch.Merge(r.store, shards)
	if err != nil {
		return err
	}
	if err := c.loadStoredSettings(r, f); err != nil {
		return err
	}

	if !c.JSON {
		c.Print("Merged %d results.\n\n", "合并了 %d 个结果。\n\n", n)
	}
	m, err := r.store.Manifest()
	if err != nil {
		return err
	}
	return c.finishBatch(r, batch.Count(r.store, m))
}

func (c *Commands) VerifyCommand() *cobra.Command {
	var interpreter bool
	cmd := &cobra.Command{
		Use:   "verify RESULT.json [DIR]",
		Short: c.Tr("Check a result by grading the code again", "重新评分并比较结果"),
		Long: c.Tr(`Grade the submission behind a result again, with the same seeds and limits. There are
three answers:

  Identical       the same releases of grade and Go repeat every run
  Same grade      each test has the same verdict and points. With another release,
                  a seed gives other runs, so these are not compared
  Another grade   verdicts or points differ

RESULT.json is a stored batch result (results/records/KEY.json), a file saved by the
website, or the output of grade --json. For the last one, also name the submission's
folder. The exit code is 1 for another grade, or if the same releases give other runs.
It is 4 if the result has a total with hidden tests that can't be confirmed.

For an appeal, --interpreter also repeats each failing run without compiling it to
machine code. This shows whether a bug in that compiler caused the failure, and may take
minutes. The exit code is 4 if nothing differs but some runs could not be repeated.`,
			`用相同的种子和限制，为某个结果背后的提交重新评分。结论有三种：

  完全相同   相同版本的 grade 和 Go 重现了每一次运行
  成绩相同   每项测试的结论和分数都相同。版本不同时，同一个种子会产生不同的运行，
             所以不比较运行
  成绩不同   测试结论或分数不同

RESULT.json 可以是批次保存的结果（results/records/KEY.json）、网站保存的文件，或 grade --json
的输出。最后一种还需要给出提交所在的文件夹。成绩不同，或版本相同而运行不同时，退出码为 1。
如果结果里含隐藏测试的总分无法确认，退出码为 4。

处理申诉时，--interpreter 还会把每次失败的运行解释执行一遍，不编译成机器码，以判断失败
是否由这个编译器的缺陷造成。这可能需要几分钟。如果没有不同之处，但有的运行未能重跑，
退出码为 4。`),
		Args: c.Args(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error { return c.verify(cmd.Context(), args, interpreter) },
	}
	cmd.Flags().BoolVar(&interpreter, "interpreter", false,
		c.Tr("also repeat the failing runs with wazero's interpreter", "再用 wazero 的解释器重跑失败的运行"))
	return cmd
}

func (c *Commands) verify(ctx context.Context, args []string, interpreter bool) error {
	file := args[0]
	b, err := os.ReadFile(file)
	if err != nil {
		return errNoResult(file, err)
	}

	dir := ""
	if len(args) == 2 {
		dir = args[1]
	}

	// A batch's stored result (batch.Record) is recognized by the key "submission" near the start of its JSON.
	var v *batch.Verification
	if strings.Contains(string(b[:min(len(b), 1000)]), `"submission"`) {
		v, err = c.verifyRecord(ctx, file, b, dir, interpreter)
	} else {
		v, err = c.verifyResult(ctx, file, b, dir, interpreter)
	}
	if err != nil {
		return err
	}

	if c.JSON {
		if err := session.WriteJSON(c.Stdout, v); err != nil {
			return err
		}
	} else {
		c.printVerification(v, c.verifyArguments(args))
		if interpreter {
			fmt.Fprintln(c.Stdout)
			c.printInterpreted(v)
		}
	}

	switch different, undecided := countUnconfirmed(v.Interpreted); {
	case !v.Same || different > 0:
		return session.ExitWith(session.ExitFailed)
	case undecided > 0 || v.UnconfirmedTotal:
		return session.ExitWith(session.ExitInternal)
	}
	return nil
}

// verifyArguments returns the arguments of this command, quoted for a shell.
func (c *Commands) verifyArguments(args []string) string {
	words := []string{"batch", "verify"}
	for _, arg := range args {
		words = append(words, shell.Quote(arg))
	}
	if c.Lab != "" {
		words = append(words, "--lab", shell.Quote(c.Lab))
	}
	return strings.Join(words, " ")
}

// verifyRecord verifies a result that "grade batch" stored. The parameters `file` and b are the result's path and
// content. The submission is read from the folder dir. If dir is "", it is read from the results folder.
func (c *Commands) verifyRecord(
	ctx context.Context, file string, b []byte, dir string, interpreter bool,
) (*batch.Verification, error) {
	r, err := batch.ParseRecord(b)
	if err != nil {
		return nil, errNoResult(file, err)
	}

	// The grade book looks up a stored result by its file name, which must equal the result's key. A renamed file
	// would give its points to another submission, so reject it.
	stem := strings.TrimSuffix(filepath.Base(file), ".json")
	if stem != r.Key && filepath.Base(filepath.Dir(file)) == "records" {
		return nil, i18n.Errorf("%s contains the result with key %s. Someone has renamed or changed it.",
			"%s 里是键为 %s 的结果。有人改过文件名或内容。", file, r.Key)
	}

	var files *intake.Files
	results := batch.ReadStore(filepath.Join(filepath.Dir(file), ".."))
	if dir != "" {
		files, err = intake.ReadSubmission(dir)
	} else if _, statErr := os.Stat(filepath.Join(results.Dir(), "submissions")); statErr != nil {
		return nil, errNeedFolder(file)
	} else {
		files, err = results.Submission(r.Submission)
	}
	if err != nil {
		return nil, err
	}

	lab, err := results.Lab(r.Spec.Hash)
	if c.Lab != "" || errors.Is(err, fs.ErrNotExist) {
		lab, err = batch.OpenLab(cmp.Or(c.Lab, builtInName(r.Spec.Lab)))
	}
	if err != nil {
		return nil, session.NoVerdict(err)
	}

	release, err := build.Release(ctx, build.Options{})
	if err != nil {
		return nil, session.NoVerdict(err)
	}
	self, err := os.Executable()
	if err != nil {
		return nil, session.NoVerdict(err)
	}

	command := []string{self, gradingCommandName}
	v, err := batch.Verify(ctx, command, r, files, lab, results.KnownCourse(), release)
	if err == nil && interpreter {
		err = v.Interpret(ctx, command, r, files, lab, release)
	}
	return v, session.NoVerdict(err)
}

// builtInName returns its argument if that is the name of a built-in lab, and "" otherwise.
func builtInName(lab string) string {
	if _, ok := labs.Named(lab); ok {
		return lab
	}
	return ""
}

// verifyResult verifies a result from "grade --json" or from the website. The parameters `file` and b are the result's
// path and content. The submission is read from the folder dir. If dir is "", the source files that the website embeds
// in its results are used.
func (c *Commands) verifyResult(
	ctx context.Context, file string, b []byte, dir string, interpreter bool,
) (*batch.Verification, error) {
	original, code, err := grader.ParseSubmission(b)
	if err != nil {
		return nil, errNoResult(file, err)
	}
	lab, err := c.OpenLab(cmp.Or(c.Lab, builtInName(original.Lab)))
	if err != nil {
		return nil, err
	}

	// The reference Raft passes every test, so its result must never stand for a student's code.
	reference := original.Program == "core" && dir == "" && code == nil
	src := submission.Source{Dir: dir, OnReference: original.Raft.IsReference(), Private: c.Private}
	// A result lists extra tests separately (Further) only if the instructor's settings specified the year of the MIT
	// course. Use the same year again instead of detecting it.
	if original.Further != nil {
		src.Edition = original.Edition
	}
	switch {
	case reference && interpreter:
		return nil, i18n.Errorf("%s is a result of the reference Raft, which runs natively. Leave out --interpreter",
			"%s 是参考 Raft 的结果，它以本机代码运行。请去掉 --interpreter", file)
	case dir != "" || reference:
	case code != nil:
		src.Dir = "."
		src.Files = code
	default:
		return nil, errNeedFolder(file)
	}

	run := c.StartQuietly()
	defer run.Stop()
	var program *grader.Program
	if reference {
		program = grader.Reference(lab)
	} else {
		program, err = session.Build(ctx, lab, src, 0, run)
		if err != nil {
			return nil, session.NoVerdict(err)
		}
	}
	defer program.Close()

	if reference {
		c.Note("%s is a result of raftlab's reference Raft, not of a student's code.\n",
			"%s 是 raftlab 的参考 Raft 的结果，不是学生代码的结果。\n", file)
	}
	v, err := batch.VerifyResult(ctx, program, original)
	if err == nil && interpreter {
		err = interpretResult(ctx, v, original, src, lab)
	}
	return v, session.NoVerdict(err)
}

func errNoResult(file string, err error) error {
	return i18n.Errorf("%s: expected a stored batch result, or the output of grade --json: %v",
		"%s：应为批次保存的结果，或 grade --json 的输出：%v", file, err)
}

func errNeedFolder(file string) error {
	return i18n.Errorf("%s does not contain the submission. Name its folder: grade batch verify %s DIR",
		"%s 里没有提交的代码。请给出它的文件夹：grade batch verify %s DIR", file, shell.Quote(file))
}
