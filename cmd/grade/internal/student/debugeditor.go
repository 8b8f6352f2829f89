package student

// This file implements "grade debug --editor". The grader normally runs a student's code as WebAssembly in a sandbox.
// Here it repeats one run with natively compiled code under Delve, so that an editor can attach and set breakpoints.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/live"
	"github.com/raftlab/raftlab/grader/submission"
)

// editorFlags are the flags of grade debug --editor.
type editorFlags struct {
	enabled, trust bool
	port           int
}

func (c *Commands) addEditorFlags(cmd *cobra.Command, e *editorFlags) {
	f := cmd.Flags()
	f.BoolVar(&e.enabled, "editor", false, c.Tr("repeat the run in your editor's debugger",
		"在编辑器的调试器中重现这次运行"))
	f.IntVar(&e.port, "port", 2345, c.Tr("with --editor, wait for the debugger at port `N` (default 2345)",
		"与 --editor 一起使用：在端口 `N` 等待调试器（默认 2345）"))
	f.BoolVar(&e.trust, "trust-native", false, c.Tr("with --editor, run the code even in CI, without a sandbox",
		"与 --editor 一起使用：在 CI 中也运行代码（没有沙箱）"))
	cli.HideDefaults(cmd, "port")
}

// findDelve returns the path of Delve, Go's debugger. Besides PATH, it searches the folders that "go install" writes
// to.
func findDelve() (string, error) {
	if file, err := exec.LookPath("dlv"); err == nil {
		return filepath.Abs(file)
	}

	gopath := os.Getenv("GOPATH")
	if home, err := os.UserHomeDir(); gopath == "" && err == nil {
		gopath = filepath.Join(home, "go")
	}
	folders := []string{os.Getenv("GOBIN")}
	for _, dir := range filepath.SplitList(gopath) {
		folders = append(folders, filepath.Join(dir, "bin"))
	}
	for _, dir := range folders {
		if file, err := exec.LookPath(filepath.Join(dir, "dlv")); dir != "" && err == nil {
			return file, nil
		}
	}
	return "", i18n.Errorf("can't find Delve, Go's debugger. Install it with: go install github.com/go-delve/delve/cmd/dlv@latest",
		"找不到 Go 的调试器 Delve。请用这条命令安装：go install github.com/go-delve/delve/cmd/dlv@latest")
}

// debugInEditor repeats the target run under Delve, and waits for an editor to attach.
func (c *Commands) debugInEditor(ctx context.Context, t *debugTarget, e *editorFlags) error {
	if err := requireFolder("grade debug --editor", t.args); err != nil {
		return err
	}
	if err := checkNativeAllowed("debug --editor", e.trust); err != nil {
		return err
	}
	if e.port < 1 || e.port > 65535 {
		return cli.ErrBadNumber("--port", 1, 65535, e.port)
	}
	delve, err := findDelve()
	if err != nil {
		return err
	}

	// Check that the port is free before spending time on the build.
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", e.port))
	if err != nil {
		return i18n.Errorf("port %d is in use, perhaps by another grade debug. Choose another one with --port: %v",
			"端口 %d 已被占用，也许是另一个 grade debug。请用 --port 选择别的端口：%v", e.port, err)
	}
	l.Close()

	ctx, stopSignals := untilTerminated(ctx)
	defer stopSignals()

	run := c.StartQuietly()
	defer run.Stop()
	program, failed, err := c.findRun(ctx, t, run)
	if err != nil {
		return err
	}
	g := t.g
	lab := program.Lab()
	program.Close()

	sandboxCommand := fmt.Sprintf("grade debug %s/%s --seed %d --seeds 1", failed.Part, failed.Test, failed.Seed)
	if t.file != "" {
		sandboxCommand = "grade debug " + cli.Quote(t.file)
	}

	src := g.source
	// There is no source folder if the run used the compiled server from a .zip file. In that case, build the native
	// code from the current folder.
	if src.Dir == "" {
		src = submission.Source{Dir: ".", Edition: g.edition, OnReference: grader.Raft(g.raft).IsReference()}
	}
	s, err := live.Prepare(ctx, lab, src, failed, build.Options{
		ModuleDir: cli.ModuleDir(),
		Progress:  func(s build.Stage) { run.Progress(grader.Progress{Stage: string(s)}) },
	})
	if err != nil {
		return cli.NoVerdict(err)
	}
	defer s.Close()
	run.Stop()

	onReady := func() { c.printEditorInstructions(s, failed, g.dir, e.port, g.withFlags(sandboxCommand)) }
	err = s.Debug(ctx, delve, e.port, c.Stderr, onReady, c.printEndOfRun)
	switch {
	case errors.Is(err, live.ErrDisconnected):
		c.Print("\nThe debugger has disconnected, so the servers have stopped.\n", "\n调试器已断开，所以服务器也停止了。\n")
		return nil
	case errors.Is(err, context.Canceled):
		return cli.ExitWith(cli.ExitInterrupted)
	case err != nil:
		return cli.NoVerdict(err)
	}
	return nil
}

// printEditorInstructions prints how to attach each editor and where the servers will stop. It also updates VS Code's
// launch.json. sandboxCommand is the command that debugs the same run without an editor.
func (c *Commands) printEditorInstructions(s *live.Session, r grader.Run, dir string, port int, sandboxCommand string) {
	if f := s.Sandbox.Failure; f != nil {
		fmt.Fprintf(c.Stdout, "%s/%s: %s\n\n", r.Part, r.Test, f.Message.In(c.Lang))
		if w := f.Cause; w != nil && !w.What.IsZero() {
			c.Print("%v: %v\n\n", "%v：%v\n\n", w.Title, w.What)
		}
	}
	c.printDifferences(s, sandboxCommand)

	c.Print("The servers wait for your debugger at 127.0.0.1:%d\n", "服务器正在 127.0.0.1:%d 等待你的调试器\n", port)
	folder, err := writeLaunch(cmp.Or(dir, "."), port)
	if err != nil {
		fmt.Fprintf(c.Stdout, "  VS Code   %s\n", i18n.Message(err).In(c.Lang))
	} else {
		c.Print("  VS Code   open %s, press F5 and choose %q\n", "  VS Code   打开 %s，按 F5，选择 %q\n",
			folder, launchName)
	}
	c.Print("  GoLand    debug a Go Remote configuration with port %d\n",
		"  GoLand    调试一个端口为 %d 的 Go Remote 配置\n", port)
	c.Print("  Neovim    run :DapContinue and choose %q\n", "  Neovim    执行 :DapContinue，选择 %q\n", launchName)
	c.Print("  terminal  dlv connect 127.0.0.1:%d, then continue\n",
		"  终端      dlv connect 127.0.0.1:%d，然后输入 continue\n", port)

	if len(s.Stops) == 0 {
		c.Print("\nSet a breakpoint first. Without one, the servers run to the end.\n",
			"\n请先设置断点，否则服务器会一直运行到结束。\n")
		return
	}
	c.Print("\nThey stop automatically at these events:\n", "\n它们会自动停下：\n")
	for _, stop := range s.Stops {
		line := fmt.Sprintf("  %.6f s  %s", float64(stop.Event.Time)/1e9, stop.Event.What.In(c.Lang))
		fmt.Fprintf(c.Stdout, "%-60s %s\n", line, filepath.Join(dir, filepath.FromSlash(stop.Place)))
	}
	c.Print("\nSet your own breakpoints, too. While a server is stopped, the others and the clock wait.\n",
		"\n你也可以自己设置断点。一台服务器停下时，其他服务器和时钟都会等待。\n")
}

// printDifferences warns the user if the native run differs from the graded run in the sandbox.
func (c *Commands) printDifferences(s *live.Session, sandboxCommand string) {
	same, exactly := s.Same()
	switch f := s.Native.Failure; {
	case exactly:
		return
	case same:
		c.Print("Outside of the sandbox, this run ends in the same way, but some messages come at other times.\n\n",
			"在沙箱之外，这次运行的结局相同，但有些消息的时间不同。\n\n")
		return
	case f == nil:
		c.Print("Outside of the sandbox, this run passes.\n", "在沙箱之外，这次运行会通过。\n")
	default:
		c.Print("Outside of the sandbox, this run fails differently: %v\n", "在沙箱之外，这次运行以另一种方式失败：%v\n",
			f.Message)
	}
	c.Print("To step through the run in the report, use: %s\n\n", "要逐步查看报告中的那次运行，请用：%s\n\n",
		sandboxCommand)
}

func (c *Commands) printEndOfRun(out *grader.Outcome) {
	if f := out.Failure; f != nil {
		c.Print("\nThe run failed at %.6f s: %v\nThe servers stop once more, so that you can see where each of them is.\n",
			"\n运行在 %.6f s 失败：%v\n服务器会再停一次，让你查看每台服务器停在哪里。\n", float64(f.Time)/1e9, f.Message)
		return
	}
	c.Print("\nThe run has ended, and the test passes.\n", "\n运行结束，测试通过。\n")
}

// checkNativeAllowed returns an error on a CI system, unless the user passed --trust-native. Native code runs without
// a sandbox, and CI systems often run other people's code. The command's name is used only in the error message.
func checkNativeAllowed(command string, trust bool) error {
	if ci := os.Getenv("CI"); ci == "" || ci == "false" || ci == "0" || trust {
		return nil
	}
	return i18n.Errorf("%s runs code without a sandbox, and this is a CI system (CI is set). If you trust the code, add --trust-native",
		"%s 不用沙箱就运行代码，而这里是 CI 系统（设置了 CI）。如果你信任这份代码，请加上 --trust-native", command)
}
