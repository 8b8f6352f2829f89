package build

// This file searches the machine for a Go installation that is new enough to build modules.

import (
	"cmp"
	"context"
	"errors"
	"go/version"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goenv"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// installAdvice tells the user to install Go. It names the releases that work for every command of grade, although some
// commands also accept older releases.
var installAdvice = i18n.New(
	"Install Go 1.27 from https://go.dev/dl/ and open a new terminal.",
	"请从 https://go.dev/dl/ 安装 Go 1.27，并打开新的终端。")

var (
	errOld           = errors.New("the Go release is too old")
	errNotDownloaded = errors.New("the Go release has not been downloaded")
)

// findGo returns the Go that builds modules. If GOTOOLCHAIN names a release that is new enough, no other release will
// do, because the same seeds would give other runs. But a value such as go1.25.0+auto also allows newer releases.
func findGo(ctx context.Context, o *Options) (*toolchain, error) {
	tc, err := firstUsableGo(ctx, o)
	named := namedRelease()
	if err != nil || o.GoCmd != "" || submission.GoMinor(named) < minGo || tc.compareTo(named) == 0 {
		return tc, err
	}
	if strings.Contains(os.Getenv("GOTOOLCHAIN"), "+") && tc.compareTo(named) > 0 {
		return tc, nil
	}

	// The go command may know another place, such as a command go1.26.1 in PATH.
	c := exec.CommandContext(ctx, tc.cmd, "env", "GOROOT")
	c.Dir = os.TempDir()
	c.Env = append(os.Environ(), "GOTOOLCHAIN="+named, "GOPROXY=off", "GOROOT=")
	out, _ := c.Output()
	if root := strings.TrimSpace(string(out)); filepath.IsAbs(root) {
		other, err := newToolchain(ctx, filepath.Join(root, "bin", exe("go")), o)
		if err == nil && other.compareTo(named) == 0 {
			return other, nil
		}
	}
	return nil, fail(submission.Toolchain, errNotDownloaded, i18n.Sprintf(
		"GOTOOLCHAIN asks for %s, which has not been downloaded",
		"GOTOOLCHAIN 要求使用 %s，但它还没有下载", named), i18n.Sprintf(
		"Unset GOTOOLCHAIN to use %s, or download the release:\n%s",
		"请取消 GOTOOLCHAIN 以使用 %s，或下载该版本：\n%s", tc.version, gorelease.Select(named)))
}

// namedRelease returns the release that GOTOOLCHAIN names, or "" for a value such as "local".
func namedRelease() string {
	named, _, _ := strings.Cut(os.Getenv("GOTOOLCHAIN"), "+")
	if !version.IsValid(named) || version.Lang(named) == named {
		return ""
	}
	return named
}

// compareTo compares the release of tc with another. It ignores suffixes, as in "go1.26.1 X:nodwarf5".
func (tc *toolchain) compareTo(release string) int {
	own, _, _ := strings.Cut(tc.version, " ")
	return version.Compare(own, release)
}

// firstUsableGo returns the first installed Go that can build modules for the grader. It skips releases that are too
// old, so students whose class prescribes an old Go can keep it in PATH. If no installation is usable, it returns the
// error of the first installation that it tried.
func firstUsableGo(ctx context.Context, o *Options) (*toolchain, error) {
	commands := []string{o.GoCmd}
	tried := o.GoCmd
	if o.GoCmd == "" {
		commands = goCommands()
		tried = "PATH, GOROOT, " + strings.Join(usualRoots(), ", ")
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
		// If the first Go is broken rather than too old, report that instead of silently using another release.
		firstIsBroken := firstErr == nil && !errors.Is(err, errOld)
		if err == nil || firstIsBroken {
			return tc, err
		}
		firstErr = cmp.Or(firstErr, err)
	}

	if firstErr != nil {
		return nil, firstErr
	}
	return nil, fail(submission.Toolchain, nil, i18n.Sprintf(
		"can't find Go: tried %s",
		"找不到 Go：试过 %s", tried), installAdvice)
}

// goCommands returns the possible paths of a go command in order of preference: the release that GOTOOLCHAIN names,
// PATH, GOROOT, the usual installation folders, and the downloaded releases from newest to oldest.
func goCommands() []string {
	downloaded := downloadedRoots()
	named := namedRelease()
	dirs := append([]string{filepath.Join(downloaded[named], "bin")}, filepath.SplitList(os.Getenv("PATH"))...)
	for _, root := range append([]string{os.Getenv("GOROOT")}, usualRoots()...) {
		dirs = append(dirs, filepath.Join(root, "bin"))
	}
	for _, release := range slices.Backward(slices.SortedFunc(maps.Keys(downloaded), version.Compare)) {
		dirs = append(dirs, filepath.Join(downloaded[release], "bin"))
	}

	var commands []string
	for _, dir := range dirs {
		// Skip relative paths, because they could lead to a program inside the submission.
		if filepath.IsAbs(dir) {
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

// downloadedRoots maps each Go release in the module cache or in ~/sdk, such as "go1.26.1", to its GOROOT.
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

	add(filepath.Join(goenv.ModCache(), "golang.org"), "toolchain@v0.0.1-", "."+runtime.GOOS+"-"+runtime.GOARCH)
	// A copy in ~/sdk takes precedence, because native builds can't patch files in the module cache.
	home, _ := os.UserHomeDir()
	add(filepath.Join(home, "sdk"), "", "")
	return roots
}
