package student

// This file implements "grade debug --editor". The grader normally runs a student's code as WebAssembly in a sandbox.
// Here it repeats one run with natively compiled code under Delve, so that an editor can attach and set breakpoints.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/debug"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goenv"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/wording"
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
	session.HideDefaults(cmd, "port")
}

// findDelve returns the path of Delve, Go's debugger. Besides PATH, it searches the folders that "go install" writes
// to.
func findDelve() (string, error) {
	if file, err := exec.LookPath("dlv"); err == nil {
		return filepath.Abs(file)
	}

	for _, dir := range goenv.BinDirs() {
		if file, err := exec.LookPath(filepath.Join(dir, "dlv")); err == nil {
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
		return session.ErrBadNumber("--port", 1, 65535, e.port)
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

	sandboxCommand := "grade debug " + wording.RunArguments(failed.TestID(), failed.Seed)
	if t.file != "" {
		sandboxCommand = "grade debug " + shell.Quote(t.file)
	}

	src := g.source
	// There is no source folder if the run used the compiled server from a .zip file. In that case, build the native
	// code from the current folder.
	if src.Dir == "" {
		src = submission.Source{Dir: ".", Edition: g.edition, OnReference: grader.Raft(g.raft).IsReference()}
	}
	run.Stop()
	fmt.Fprint(c.Stdout, c.layOut(t.note))

	editor := &editorSession{
		c: c, lab: lab, source: src, run: failed, delve: delve, port: e.port, dir: g.dir,
		sandboxCommand: g.withFlags(sandboxCommand),
		files:          &watcher{pollInterval: editPollInterval, fingerprint: watchFiles(lab, src).fingerprint},
	}
	err = editor.serve(ctx)
	switch {
	case ctx.Err() == nil:
		return session.NoVerdict(err)
	case editor.betweenRuns:
		return nil // Ctrl-C is the normal way to end a session, and has interrupted nothing
	}
	return session.ExitWith(session.ExitInterrupted)
}

const editPollInterval = 250 * time.Millisecond

// An editorSession offers one run to debuggers, again and again. Delve can't restart a program that it didn't build,
// so each connection gets a new Delve.
type editorSession struct {
	c      *Commands
	lab    *grader.Lab
	source submission.Source
	run    grader.Run
	files  *watcher

	delve          string
	port           int
	dir            string // the folder in the arguments, or ""
	sandboxCommand string // debugs the same run without an editor

	betweenRuns bool // a debugger has finished, and the next one hasn't started the servers
}

// serve builds the code and offers its run, and starts over after each edit. It returns when ctx ends or Delve fails.
func (e *editorSession) serve(ctx context.Context) error {
	for edited := false; ; edited = true {
		version := e.files.fingerprint()
		s, err := e.prepare(ctx)
		switch {
		case err == nil:
			err = e.offerUntilEdited(ctx, s, version)
			s.Close()
			if !errors.Is(err, errChanged) {
				return err
			}
		case edited && report.CauseOf(err) == report.Build:
			e.c.Report(e.c.Stderr, report.Options{}).Error(err)
			e.c.say("\nWaiting for changes. Press Ctrl-C to quit.\n", "\n正在等待修改。按 Ctrl-C 退出。\n")
			if !e.files.waitForChange(ctx, version) {
				return ctx.Err()
			}
		default:
			return err
		}
		e.c.say("\nYour code has changed, so grade builds it again.\n\n", "\n代码有改动，正在重新构建。\n\n")
	}
}

func (e *editorSession) prepare(ctx context.Context) (*debug.Session, error) {
	run := e.c.StartQuietly()
	defer run.Stop()
	return debug.Prepare(ctx, e.lab, e.source, e.run, build.Options{
		ModuleDir: session.ModuleDir(),
		Progress:  func(s build.Stage) { run.Progress(grader.Progress{Stage: string(s)}) },
	})
}

// offerUntilEdited repeats the run for each debugger that connects. It returns errChanged once the files no longer have
// the given fingerprint.
func (e *editorSession) offerUntilEdited(ctx context.Context, s *debug.Session, version uint64) error {
	ready := func() { e.printInstructions(s) }
	for e.files.fingerprint() == version {
		if err := e.offer(ctx, s, version, ready); err != nil && !errors.Is(err, debug.ErrDisconnected) {
			return err
		}
		e.betweenRuns = true
		ready = func() {
			e.c.say("\nConnect again to repeat the run (F5 in VS Code), or press Ctrl-C to quit.\n",
				"\n再次连接即可重新运行（在 VS Code 中按 F5），按 Ctrl-C 退出。\n")
		}
	}
	return errChanged
}

// offer serves one debugger. An edit before the servers start ends the wait, because breakpoints would land on the
// wrong lines. A later edit doesn't take the user away from a breakpoint.
func (e *editorSession) offer(ctx context.Context, s *debug.Session, version uint64, ready func()) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	waiting, stopWaiting := context.WithCancel(ctx)
	defer stopWaiting()
	go func() {
		if e.files.waitForChange(waiting, version) {
			cancel(errChanged)
		}
	}()

	output := serverOutput{Writer: e.c.Stderr, started: func() {
		if ctx.Err() != nil {
			return // Ctrl-C has ended Delve, which can let the servers run for a moment
		}
		stopWaiting()
		if e.files.fingerprint() != version { // editors save all files right before they connect
			cancel(errChanged)
			return
		}
		e.betweenRuns = false
	}}
	err := s.Debug(ctx, e.delve, e.port, output, ready, e.c.printEndOfRun)
	return cmp.Or(context.Cause(ctx), err)
}

// A serverOutput receives the servers' output from debug.Session.Debug, which also tells it when they start.
type serverOutput struct {
	io.Writer
	started func()
}

func (o serverOutput) ServersStarted() { o.started() }

// say is like Print, but fits the text into the terminal.
func (c *Commands) say(en, zh string, args ...any) {
	fmt.Fprint(c.Stdout, session.Fit(c.Stdout, c.Tr(en, zh, args...)))
}

// printInstructions prints where the servers will stop, and ends with how to attach each editor, which must not scroll
// away. It also updates VS Code's launch.json.
func (e *editorSession) printInstructions(s *debug.Session) {
	c := e.c
	if f := s.Sandbox.Failure; f != nil {
		c.say("%s/%s: %v\n\n", "%s/%s：%v\n\n", e.run.Part, e.run.Test, f.Message)
		if text := view.DescribeCauses(f); !text.IsZero() {
			c.say("%v\n\n", "%v\n\n", text)
		}
	}
	e.printStops(s.Stops)
	c.printDifferences(s, e.sandboxCommand)

	c.say("The servers wait for your debugger at 127.0.0.1:%d\n", "服务器正在 127.0.0.1:%d 等待你的调试器\n", e.port)
	if folder, err := c.writeLaunch(cmp.Or(e.dir, "."), e.port); err != nil {
		c.say("  VS Code, Neovim  %v\n", "  VS Code、Neovim  %v\n", i18n.Message(err))
	} else {
		c.say("  VS Code   open %s, press F5 and choose %q\n", "  VS Code   打开 %s，按 F5，选择 %q\n", folder, launchName)
		c.say("  Neovim    start it in that folder, run :DapContinue and choose %q\n",
			"  Neovim    在这个文件夹中启动，执行 :DapContinue，选择 %q\n", launchName)
	}
	c.say("  GoLand    debug a Go Remote configuration with port %d\n",
		"  GoLand    调试一个端口为 %d 的 Go Remote 配置\n", e.port)
	c.say("  terminal  dlv connect 127.0.0.1:%d, then continue\n",
		"  终端      dlv connect 127.0.0.1:%d，然后输入 continue\n", e.port)
	c.say("To repeat the run, stop the debugger and connect again. Its Restart command doesn't work here.\n",
		"要重新运行，请停止调试器再重新连接。调试器的“重启”（Restart）在这里不可用。\n")
}

func (e *editorSession) printStops(stops []debug.Stop) {
	c := e.c
	if len(stops) == 0 {
		c.say("Set a breakpoint first. Without one, the servers run to the end.\n\n",
			"请先设置断点，否则服务器会一直运行到结束。\n\n")
		return
	}

	c.say("The run stops automatically at these events, even if you set breakpoints. Continue to pass each stop:\n",
		"即使你设置了断点，运行也会在这些事件处自动停下。每次停下后，继续运行即可：\n")
	for _, stop := range stops {
		const row = "  %.6f s  %v  %s\n"
		c.say(row, row, float64(stop.Event.Time)/1e9, stop.Event.What, filepath.Join(e.dir, filepath.FromSlash(stop.Place)))
	}
	c.say("\nSet your own breakpoints, too. While a server is stopped, the others and the clock wait. "+
		"Goroutines are labeled with their node: C0 for a client, S2 for a server, and S2#2 after its restart.\n\n",
		"\n你也可以自己设置断点。一台服务器停下时，其他服务器和时钟都会等待。"+
			"goroutine 的标签是它所属的节点：客户端如 C0，服务器如 S2，重启后是 S2#2。\n\n")
}

// printDifferences warns the user if the native run differs from the graded run in the sandbox.
func (c *Commands) printDifferences(s *debug.Session, sandboxCommand string) {
	same, exactly := s.Same()
	switch f := s.Native.Failure; {
	case exactly:
		return
	case same:
		c.say("Outside of the sandbox, this run ends in the same way, but some messages come at other times.\n\n",
			"在沙箱之外，这次运行的结局相同，但有些消息的时间不同。\n\n")
		return
	case f == nil:
		c.say("Outside of the sandbox, this run passes.\n", "在沙箱之外，这次运行会通过。\n")
	default:
		c.say("Outside of the sandbox, this run fails differently: %v\n", "在沙箱之外，这次运行以另一种方式失败：%v\n",
			f.Message)
	}
	c.Print("To step through the run in the report, use: %s\n\n", "要逐步查看报告中的那次运行，请用：%s\n\n",
		sandboxCommand)
}

func (c *Commands) printEndOfRun(out *grader.Outcome) {
	if f := out.Failure; f != nil {
		c.say("\nThe run failed at %.6f s: %v\nThe servers stop once more, so that you can see where each of them is.\n",
			"\n运行在 %.6f s 失败：%v\n服务器会再停一次，让你查看每台服务器停在哪里。\n", float64(f.Time)/1e9, f.Message)
		return
	}
	c.say("\nThe run has ended, and the test passes.\n", "\n运行结束，测试通过。\n")
}

// checkNativeAllowed returns an error on a CI system, unless the user passed --trust-native. Native code runs without
// a sandbox, and CI systems often run other people's code. The command's name is used only in the error message.
func checkNativeAllowed(command string, trust bool) error {
	if !session.IsCI() || trust {
		return nil
	}
	return i18n.Errorf("%s runs code without a sandbox, and this is a CI system (CI is set). If you trust the code, add --trust-native",
		"%s 不用沙箱就运行代码，而这里是 CI 系统（设置了 CI）。如果你信任这份代码，请加上 --trust-native", command)
}
