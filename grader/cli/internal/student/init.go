package student

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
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

Choose the lab with --lab. If you learn on your own, do them in this order:

  raft      Raft itself (the default)
  kv        a key/value service on your Raft
  lock      a lock with leases on that service
  kvlock    a key/value server without Raft, and a lock on it
  shardkv   a sharded service on your Raft and that server

In the folder, "go run ." runs your Raft as a real cluster. See its README.

The folder must be empty, except for files whose names start with a dot. The
exception is a folder that has your Raft already. There, grade init adds the program
for "go run ." if it is missing, and --lab kv adds that lab. Your code isn't changed.

If --lab names a lab's folder, the skeleton gets a copy of that lab in _lab. Students
can read it, so grade init refuses a lab with tests that its course file hides.`,
			`把实验的代码骨架和实验说明写入 DIR（省略时写入当前文件夹）。骨架可以直接编译，gopls 和
go vet 不联网也不会报错。

用 --lab 选择实验。自学时请按以下顺序完成：

  raft      Raft 本身（默认）
  kv        基于你的 Raft 的键值服务
  lock      基于该服务的带租约的锁
  kvlock    不用 Raft 的键值服务器，以及它上面的锁
  shardkv   基于你的 Raft 和该服务器的分片服务

在生成的文件夹里，“go run .” 会把你的 Raft 作为真正的集群运行，详见其中的 README。

文件夹必须为空，但可以有以点开头的文件。也可以是已经有你的 Raft 的文件夹：这时
grade init 会补上 “go run .” 所需的程序，--lab kv 则会添加该实验。你的代码保持不变。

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
	if err := c.checkEmpty(dir); err != nil {
		return c.extend(dir, err)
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
				"实验 %s 没有单独的代码骨架，它是实验 %s 的前半部分：%s", lab.Name, l.name, l.initCommand(".")+c.LangFlag())
		}
		return i18n.Errorf("the lab %s has no skeleton. Run grade in a folder that has its package %s, such as a checkout of the course",
			"实验 %s 没有代码骨架。请在含有 package %s 的文件夹里运行 grade，例如课程的代码仓库", lab.Name, lab.Packages[0])
	}
	var copied []string
	onPath, hasHandout := labWithSkeleton(cmp.Or(c.Lab, lab.Name))
	if hasHandout {
		skeleton, err = withHandouts(onPath.name, skeleton)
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
			onPath.name, filepath.Join(dir, handoutFile(onPath.name, c.Lang)))
	}
	c.printFirstSteps(lab, dir, copied != nil)

	// The argument of "grade init kv" names a folder, but the learner probably meant the lab.
	if meant, ok := labWithSkeleton(filepath.Base(dir)); ok && c.Lab == "" && meant.name != onPath.name {
		c.Print("\nThis is the Raft lab, in a folder named %s. For the lab %[1]s, run: %s\n",
			"\n这是 Raft 实验，只是文件夹名叫 %s。要创建实验 %[1]s，请运行：%s\n",
			filepath.Base(dir), meant.initCommand(filepath.Dir(dir))+c.LangFlag())
	}
	return nil
}

// addFiles creates all the files in dir, or none. It overwrites nothing.
func (c *Commands) addFiles(dir string, files fs.FS) error {
	edits, err := safewrite.AddFS(dir, files)
	if err != nil {
		return err
	}
	return c.disk.Apply(edits...)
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

// printFirstSteps tells the student how to begin with the skeleton in dir. If bundled is set, the skeleton contains
// the lab.
func (c *Commands) printFirstSteps(lab *grader.Lab, dir string, bundled bool) {
	cd := cdLine(dir)
	first := firstFile(lab, dir)
	if len(lab.Packages) == 1 && bundled {
		c.Print("Your server goes into %s. To test it:\n\n%s    grade%s\n",
			"请在 %s 里编写你的服务器。测试方法：\n\n%s    grade%s\n", first, cd, c.LangFlag())
		return
	}
	if len(lab.Packages) == 1 {
		c.Print("Your server goes into %s. Start with the election:\n\n%s    grade election%s\n",
			"请在 %s 里编写你的服务器。先从选举开始：\n\n%s    grade election%s\n", first, cd, c.LangFlag())
		return
	}

	onPath, isOnPath := labWithSkeleton(c.Lab)
	if onPath.firstLab != "" {
		c.Print("Your server goes into %s. To test it:\n\n%s    grade --lab %s\n",
			"请在 %s 里编写你的服务器。测试方法：\n\n%s    grade --lab %s\n",
			filepath.Join(dir, onPath.firstFile), cd, onPath.firstLab+c.LangFlag())
		return
	}

	// This lab builds on earlier labs. List the folders into which the student must copy their earlier solutions.
	var below []string
	for _, p := range slices.Backward(lab.Packages[1:]) {
		if slices.Contains(labs.Names, p) {
			below = append(below, p+"/")
		}
	}
	if isOnPath {
		below = onPath.reuses
	}
	command := "grade"
	if !bundled {
		command = c.firstPartCommand(lab)
	}
	c.Print("Your code goes into %s. First copy your code from the earlier labs over %s. Then start:\n\n%s    %s\n",
		"请在 %s 里编写代码。先用你在前面实验中写的代码覆盖 %s，然后开始：\n\n%s    %s\n",
		first, strings.Join(below, ", "), cd, command+c.LangFlag())
}

// firstFile returns the file in dir with which a student begins the lab.
func firstFile(lab *grader.Lab, dir string) string {
	return filepath.Join(dir, filepath.FromSlash(labs.FirstFile(lab.Starter())))
}

// firstPartCommand returns the command that tests the first part that can run on the lab's skeleton.
func (c *Commands) firstPartCommand(lab *grader.Lab) string {
	part := lab.Parts[slices.IndexFunc(lab.Parts, func(p *script.Part) bool { return len(p.Requires) == 0 })]
	return "grade --lab " + shell.Quote(c.Lab) + " " + shell.Quote(part.Name)
}

// cdLine returns the line of an example that changes to dir, or "" for the current folder.
func cdLine(dir string) string {
	if dir == "." {
		return ""
	}
	return "    cd " + shell.Quote(dir) + "\n"
}

// hasSkeleton reports whether the given starter code fits the lab. It fits if the lab itself defines it. Starter code
// that is inherited from another lab fits only if it contains the package that students write in this lab.
func hasSkeleton(lab *grader.Lab, skeleton fs.FS) bool {
	_, ownErr := fs.Stat(lab.Files(), "skeleton.txtar")
	_, packageErr := fs.Stat(skeleton, lab.Packages[0])
	return ownErr == nil || packageErr == nil
}

// checkEmpty returns an error if dir contains anything but hidden files. A missing folder counts as empty.
func (c *Commands) checkEmpty(dir string) error {
	if dir == "" {
		// This comes from an unset variable in a shell. It must not stand for the current folder.
		return i18n.Errorf("the folder's name is empty. Name a new folder, such as: grade init mylab",
			"文件夹名为空。请给出一个新文件夹，例如：grade init mylab")
	}

	entries, err := os.ReadDir(dir)
	if err != nil && !os.IsNotExist(err) {
		return errNoSkeleton(err)
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			return i18n.Errorf("%s is not empty: it contains %s. Name a new folder, such as: grade init mylab",
				"%s 不是空文件夹，里面有 %s。请换一个新文件夹，例如：grade init mylab", dir, e.Name())
		}
	}
	return nil
}
