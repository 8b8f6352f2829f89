package build

import (
	"cmp"
	"context"
	"errors"
	gobuild "go/build"
	"go/version"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
)

// installAdvice names a release with which every command works, although some need less.
var installAdvice = i18n.New(
	"Install Go 1.26 or newer from https://go.dev/dl/ and open a new terminal.",
	"请从 https://go.dev/dl/ 安装 Go 1.26 或更新的版本，并打开新的终端。")

var errOld = errors.New("the Go release is too old")

// findGo returns the first installed Go that can build modules for the grader. So students can keep
// the old Go of their course in PATH. If there is none, the error is about the first one.
func findGo(ctx context.Context, o *Options) (*toolchain, error) {
	commands := []string{o.GoCmd}
	tried := o.GoCmd
	if o.GoCmd == "" {
		commands, tried = goCommands(), "PATH, GOROOT, "+strings.Join(usualRoots(), ", ")
	}
	var firstErr error
	for _, name := range commands {
		cmd, err := exec.LookPath(name)
		if err == nil {
			cmd, err = filepath.Abs(cmd)
		}
		if err != nil {
			continue
		}
		tc, err := newToolchain(ctx, cmd, o)
		if (firstErr == nil && !errors.Is(err, errOld)) || err == nil {
			return tc, err // a broken Go must not silently lead to another release
		}
		firstErr = cmp.Or(firstErr, err)
	}
	if firstErr != nil {
		return nil, firstErr
	}
	return nil, fail(submission.Toolchain, nil, i18n.Sprintf("can't find Go: tried %s", "找不到 Go：试过 %s", tried), installAdvice)
}

// goCommands returns where a go command may be, the best place first: the release that GOTOOLCHAIN
// names, PATH, the usual folders, and the releases that Go has downloaded.
func goCommands() []string {
	downloaded := downloadedRoots()
	named, _, _ := strings.Cut(os.Getenv("GOTOOLCHAIN"), "+")
	dirs := append([]string{filepath.Join(downloaded[named], "bin")}, filepath.SplitList(os.Getenv("PATH"))...)
	for _, root := range append([]string{os.Getenv("GOROOT")}, usualRoots()...) {
		dirs = append(dirs, filepath.Join(root, "bin"))
	}
	for _, release := range slices.Backward(slices.SortedFunc(maps.Keys(downloaded), version.Compare)) {
		dirs = append(dirs, filepath.Join(downloaded[release], "bin"))
	}
	var commands []string
	for _, dir := range dirs {
		if filepath.IsAbs(dir) { // never a program from the submission
			commands = append(commands, filepath.Join(dir, "go"))
		}
	}
	return commands
}

func usualRoots() []string {
	if runtime.GOOS == "windows" {
		return []string{`C:\Program Files\Go`, `C:\Go`}
	}
	return []string{"/usr/local/go", "/usr/lib/go", "/opt/homebrew/opt/go/libexec", "/snap/go/current"}
}

// downloadedRoots returns the folders of the releases in the module cache and in ~/sdk, by release.
func downloadedRoots() map[string]string {
	roots := make(map[string]string)
	add := func(dir, prefix, suffix string) {
		entries, _ := os.ReadDir(dir)
		for _, e := range entries {
			release, ok := strings.CutSuffix(strings.TrimPrefix(e.Name(), prefix), suffix)
			if ok && version.IsValid(release) {
				roots[release] = filepath.Join(dir, e.Name())
			}
		}
	}
	home, _ := os.UserHomeDir()
	add(filepath.Join(home, "sdk"), "", "")
	gopath, _, _ := strings.Cut(gobuild.Default.GOPATH, string(os.PathListSeparator))
	modules := cmp.Or(os.Getenv("GOMODCACHE"), filepath.Join(gopath, "pkg", "mod"))
	add(filepath.Join(modules, "golang.org"), "toolchain@v0.0.1-", "."+runtime.GOOS+"-"+runtime.GOARCH)
	return roots
}
