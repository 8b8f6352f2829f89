package student

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

// InitCommand returns grade init, which writes a lab's skeleton, the code that a student starts from.
func (c *Commands) InitCommand() *cobra.Command {
	service := ""
	step := 0
	cmd := &cobra.Command{
		Use:   "init [DIR]",
		Short: c.Tr("Create a skeleton to start from", "生成实验的代码骨架"),
		Long: c.Tr(`Write a lab's skeleton and handout to DIR, or to the current folder. The code
compiles, and gopls and go vet accept it without a network.

Without a course, do these labs in one folder, in this order:

  raft      Raft itself (the default)
  kv        a key/value service on your Raft
  lock      a lock with leases on that service
  shardkv   a sharded service on several Raft groups

The folder must be empty, except for files whose names start with a dot. Or it has
your Raft already: then --lab adds that lab, and keeps your code. From then on, grade
tests the last of these labs that the folder has.

In the folder, "go run ." runs your Raft as a real cluster. See its README. If that
program is missing, grade init adds it. It also updates an earlier release's program,
unless you have changed that.

For MIT's course, --lab kvlock writes a skeleton of lab 2 into an empty folder.

If --lab names a lab's folder, the skeleton gets a copy of that lab in _lab. Students
can read it, so grade init refuses a lab with tests that its course file hides.`,
			`把实验的代码骨架和实验说明写入 DIR（省略时写入当前文件夹）。骨架可以直接编译，gopls 和
go vet 不联网也不会报错。

自学时，请在同一个文件夹里按以下顺序完成这些实验：

  raft      Raft 本身（默认）
  kv        基于你的 Raft 的键值服务
  lock      基于该服务的带租约的锁
  shardkv   基于多个 Raft 组的分片服务

文件夹必须为空，但可以有以点开头的文件。也可以是已经有你的 Raft 的文件夹：这时 --lab
会添加该实验，你的代码保持不变。此后 grade 测试的是文件夹里顺序最靠后的实验。

在文件夹里，“go run .” 会把你的 Raft 作为真正的集群运行，详见其中的 README。如果这个
程序缺失，grade init 会补上。旧版本的程序只要你没有修改过，也会被更新。

对于 MIT 的课程，--lab kvlock 会在空文件夹里生成实验 2 的代码骨架。

如果 --lab 指定的是实验所在的文件夹，该实验会被复制到骨架的 _lab 里。学生可以阅读它，
所以如果其中有被课程文件隐藏的测试，grade init 会拒绝生成。`),
		Args: c.Args(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dir := append(args, ".")[0]
			if service != "" {
				return c.initCI(dir, service)
			}
			if cmd.Flags().Changed("step") {
				return c.initExercise(dir, step)
			}
			return c.init(dir)
		},
	}

	cmd.Flags().StringVar(&service, "ci", "", c.Tr("write only a CI configuration that grades every push on `SERVICE`: github or gitlab",
		"只写入让 `SERVICE`（github 或 gitlab）在每次推送时评分的文件"))
	cmd.Flags().IntVar(&step, "step", 0, c.Tr("build Raft in small steps, starting at step `N`",
		"从第 `N` 步开始，分步实现 Raft"))
	cmd.MarkFlagsMutuallyExclusive("ci", "step")
	c.RestrictFlag(cmd, "ci", "github", "gitlab")
	return cmd
}

// init writes the lab's skeleton into dir. It never overwrites a student's work: the folder must be
// empty, except for the hidden files of Git or an editor, or be one that extend can add to.
func (c *Commands) init(dir string) error {
	notEmpty := c.checkEmpty(dir, c.initWords())
	if dir != "" {
		safewrite.Sweep(dir)
	}
	if notEmpty != nil && !isHalfCreated(dir, cmp.Or(c.Lab, labs.Names[0])) {
		return c.extend(dir, notEmpty)
	}
	if notEmpty != nil {
		safewrite.Sweep(filepath.Join(dir, "..")) // the killed command began before dir existed
	}

	lab, err := c.OpenLab(c.Lab)
	if err != nil {
		return err
	}
	if !isBuiltinLab(c.Lab) {
		if err := checkHiddenTests(lab, c.Lab); err != nil {
			return err
		}
	}
	if needsOwnStarter(lab) {
		return c.initWithoutStarter(lab, dir)
	}
	skeleton, err := labs.Skeleton(lab.Starter())
	if err != nil {
		return errNoSkeleton(err)
	}
	if !hasSkeleton(lab, skeleton) {
		if l, ok := labWithSkeleton(c.Lab); ok {
			return i18n.Errorf("the lab %s has no separate skeleton. It is the first half of the lab %s: %s",
				"实验 %s 没有单独的代码骨架，它是实验 %s 的前半部分：%s", lab.Name, l, c.newFolderCommand(l, "."))
		}
		return i18n.Errorf("the lab %s has no skeleton. Run grade in a folder that has its package %s, such as a checkout of the course",
			"实验 %s 没有代码骨架。请在含有 package %s 的文件夹里运行 grade，例如课程的代码仓库", lab.Name, lab.Packages[0])
	}
	var copied []string
	builtin, hasHandout := labWithSkeleton(cmp.Or(c.Lab, lab.Name))
	if hasHandout {
		skeleton, err = withHandouts(builtin, skeleton)
	} else if !isBuiltinLab(c.Lab) {
		skeleton, copied, err = bundleLab(lab, skeleton)
	}
	if err == nil {
		skeleton, err = withCluster(skeleton)
	}
	if err != nil {
		return errNoSkeleton(err)
	}
	if err := c.addFiles(dir, skeleton); err != nil {
		return errNoSkeleton(err)
	}

	if c.JSON {
		return session.WriteJSON(c.Stdout, initJSON{dir, copied})
	}
	if copied != nil {
		c.printBundled(lab, copied)
	}
	if hasHandout {
		c.Print("Created the lab %s. Its handout is %s.\n", "已创建实验 %s，实验说明见 %s。\n",
			builtin, filepath.Join(dir, handoutFile(builtin, c.Lang)))
	}

	// The argument of "grade init kv" names a folder, but the learner probably meant the lab.
	meant, isLabName := labWithSkeleton(filepath.Base(dir))
	if isLabName && c.Lab == "" && meant != builtin {
		command := c.addLabCommand(meant, dir)
		if !slices.Contains(labs.Path, meant) {
			command = c.newFolderCommand(meant, filepath.Dir(dir))
		}
		c.Print("This is the Raft lab, in a folder named %s. For the lab %[1]s, run: %s\n\n",
			"这是 Raft 实验，只是文件夹名叫 %s。要创建实验 %[1]s，请运行：%s\n\n", filepath.Base(dir), command)
	}
	c.printUnwritten(lab, lab.Packages)
	c.printFirstSteps(lab, dir)
	return nil
}

// initWords returns the start of a command that creates the lab that --lab names.
func (c *Commands) initWords() string {
	if c.Lab == "" {
		return "grade init"
	}
	return "grade init --lab " + shell.Quote(c.Lab)
}

// initJSON is the output of "grade init --json".
type initJSON struct {
	Dir    string   `json:"dir"`
	Copied []string `json:"copied,omitempty"` // the files of the lab, relative to Dir
}

// isBuiltinLab reports whether a value of --lab names a lab that comes with grade, and not a folder.
func isBuiltinLab(name string) bool {
	_, ok := labs.Named(name)
	return ok || name == labs.StepsName
}

// hasSkeleton reports whether the given starter code fits the lab. It fits if the lab itself defines it. Starter code
// that is inherited from another lab fits only if it contains the package that students write in this lab.
func hasSkeleton(lab *grader.Lab, skeleton fs.FS) bool {
	_, ownErr := fs.Stat(lab.Files(), "skeleton.txtar")
	_, packageErr := fs.Stat(skeleton, lab.Packages[0])
	return ownErr == nil || packageErr == nil
}

// checkEmpty returns an error if dir contains anything but hidden files. A missing folder counts as empty. The error
// suggests the given command with a new folder.
func (c *Commands) checkEmpty(dir, command string) error {
	example := command + " " + shell.Quote(newFolder(".", "mylab")) + c.LangFlag()
	if dir == "" {
		// This comes from an unset variable in a shell. It must not stand for the current folder.
		return i18n.Errorf("the folder's name is empty. Name a new folder, such as: %s",
			"文件夹名为空。请给出一个新文件夹，例如：%s", example)
	}

	entries, err := os.ReadDir(dir)
	if err != nil && !os.IsNotExist(err) {
		return errNoSkeleton(err)
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			return i18n.Errorf("%s is not empty: it contains %s. Name a new folder, such as: %s",
				"%s 不是空文件夹，里面有 %s。请换一个新文件夹，例如：%s", dir, e.Name(), example)
		}
	}
	return nil
}

// newFolder returns a path for a suggested command that creates a folder in parent. If the name is taken, it gets a
// number. A learner's folder is never suggested as the parent, because one lab's folder doesn't belong into another.
func newFolder(parent, name string) string {
	if isLearnerFolder(parent) {
		parent = filepath.Join(parent, "..")
	}
	dir := filepath.Join(parent, name)
	for n := 2; ; n++ {
		if _, err := os.Lstat(dir); err != nil {
			return dir
		}
		dir = filepath.Join(parent, name+strconv.Itoa(n))
	}
}
