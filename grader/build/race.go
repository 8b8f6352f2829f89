package build

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

var raceMemoryAdvice = i18n.New(
	"It needs memory at fixed addresses. Outside of a container, try: setarch -R COMMAND",
	"它需要固定地址的内存。在容器之外，请试试：setarch -R COMMAND")

var cCompilerAdvice = i18n.New(
	"Go's race detector needs a C compiler for cgo: on Debian and Ubuntu apt install gcc, "+
		"on Fedora dnf install gcc, on macOS xcode-select --install.",
	"Go 的竞争检测器需要供 cgo 使用的 C 编译器：Debian 和 Ubuntu 用 apt install gcc，"+
		"Fedora 用 dnf install gcc，macOS 用 xcode-select --install。")

// Race compiles a student's folder to a native executable with Go's race detector. The executable runs with all rights
// of the user, so use Race only for trusted code.
//
// A non-nil error is a *submission.Error. Its kind is Toolchain if Go doesn't work on this machine, and Detector if Go
// works but the race detector doesn't.
//
// The grade command doesn't use Race, but has its own race detector in the sandbox. Go's detector needs a C compiler,
// runs the student's code with the user's rights, and can't repeat a run.
func Race(ctx context.Context, src submission.Source, o Options) (*Native, error) {
	tc, err := findGo(ctx, &o)
	if err != nil {
		return nil, err
	}

	if runtime.GOOS == "windows" {
		return nil, fail(submission.Detector, nil, i18n.New(
			"a native build with the race detector doesn't run on Windows",
			"带竞争检测器的本机程序不能在 Windows 上运行"), i18n.New(
			"Run it on Linux or macOS, or in WSL.",
			"请在 Linux、macOS 或 WSL 中运行。"))
	}
	if submission.GoMinor(tc.version) < 25 {
		return nil, fail(submission.Detector, nil, i18n.Sprintf(
			"%s is too old for a native build with the race detector",
			"%s 版本过旧，无法构建带竞争检测器的本机程序", tc.version), installAdvice)
	}

	cc := strings.Fields(os.Getenv("CC"))
	if len(cc) == 0 {
		cc = []string{defaultCC()}
	}
	if _, err := exec.LookPath(cc[0]); err != nil {
		return nil, fail(submission.Detector, err, i18n.Sprintf(
			"can't find a C compiler: tried %s",
			"找不到 C 编译器：试过 %s", cc[0]), cCompilerAdvice)
	}
	if os.Getenv("CGO_ENABLED") == "0" {
		return nil, fail(submission.Detector, nil, i18n.New(
			"the race detector needs cgo, but CGO_ENABLED=0 is set",
			"竞争检测器需要 cgo，但设置了 CGO_ENABLED=0"), i18n.New(
			"Run it with CGO_ENABLED=1.",
			"请用 CGO_ENABLED=1 运行。"))
	}

	o.progress(StageCheck)
	t, err := tc.prepare(ctx, src)
	if err != nil {
		return nil, err
	}

	n, err := newNative(t, "race")
	if err != nil {
		return nil, err
	}
	if err := tc.raceBuild(ctx, t, n); err != nil {
		n.Close()
		return nil, err
	}
	if err := n.checkDetectorStarts(ctx); err != nil {
		n.Close()
		return nil, err
	}
	return n, nil
}

// startTimeout limits the trial run in checkDetectorStarts.
const startTimeout = 10 * time.Second

// checkDetectorStarts runs the executable once without input, and returns an error if the race detector fails to
// start. The detector needs memory at fixed addresses, which some containers and kernels don't allow. Other failures,
// such as a panic or a data race, are ignored.
func (n *Native) checkDetectorStarts(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	c := exec.CommandContext(ctx, n.Path)
	c.Dir = n.dir
	c.Env = []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + os.TempDir(), "GORACE=atexit_sleep_ms=0"}
	c.WaitDelay = time.Second
	out := &cappedBuffer{max: 1 << 16}
	c.Stderr = out
	err := c.Run()

	text := out.String()
	if err == nil || !strings.Contains(text, "ThreadSanitizer") || strings.Contains(text, "WARNING: DATA RACE") {
		return nil
	}
	return fail(submission.Detector, err, i18n.Sprintf(
		"the race detector can't start:\n%s",
		"竞争检测器无法启动：\n%s", strings.TrimSpace(text)), raceMemoryAdvice)
}

func defaultCC() string {
	if runtime.GOOS == "darwin" || runtime.GOOS == "freebsd" {
		return "clang"
	}
	return "gcc"
}

// noDetector matches the go command's errors on a machine that can't build with the race detector.
var noDetector = regexp.MustCompile(
	`cgo: C compiler|-race requires cgo|-race is not supported|race detector runtime|runtime/cgo`)

func (tc *toolchain) raceBuild(ctx context.Context, t *submission.Tree, n *Native) error {
	flags := []string{"-race", "-trimpath", "-tags=raftlabrace"}

	// Turn the race detector off in the grader's support packages, except in the grader's version of sync. That
	// package contains a copy of the generic code behind sync.Map, which the linker may use for the whole program. If
	// the detector didn't see that code, it would miss that sync.Map synchronizes goroutines.
	for _, p := range []string{"guest", "sched", "wire", "rand"} {
		flags = append(flags, "-gcflags="+n.Kit+p+"=-race=false")
	}

	output, err := tc.nativeBuild(ctx, t, n, goruntime.Race(), "1", flags...)
	var known *submission.Error
	switch {
	case errors.As(err, &known) && known.Kind == submission.Toolchain:
		// The grader's patches for the standard library don't apply to this Go release. The release can still build
		// WebAssembly modules, so report only the race detector as unusable.
		known.Kind = submission.Detector
		return known
	case err == nil || known != nil:
		return err
	case noDetector.MatchString(output):
		return fail(submission.Detector, err, i18n.Sprintf(
			"this machine can't build programs with the race detector:\n%s",
			"这台机器无法构建带竞争检测器的程序：\n%s", strings.TrimSpace(output)), cCompilerAdvice)
	}
	return t.Explain(tc.version, output, err)
}
