package build

// This file searches the machine for the Go installation that builds modules.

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

// installAdvice tells the user to install the tested Go.
var installAdvice = i18n.New(
	"Install Go 1.27 from https://go.dev/dl/ and open a new terminal.",
	"请从 https://go.dev/dl/ 安装 Go 1.27，并打开新的终端。")

var (
	errOld           = errors.New("the Go release is too old")
	errNotDownloaded = errors.New("the Go release has not been downloaded")
)

// findGo returns the Go that builds modules. If GOTOOLCHAIN names a supported release, no other release will do, because
// the same seeds would give other runs. But a value such as go1.27.0+auto also allows newer releases.
func findGo(ctx context.Context, o *Options) (*toolchain, error) {
	named := namedRelease()
	usable, err := usableGos(ctx, o, named)
	if err != nil {
		return nil, err
	}
	tc := usable[0]
	if o.GoCmd != "" || named == "" || tc.compareTo(named) == 0 {
		return tc, nil
	}
	if strings.Contains(os.Getenv("GOTOOLCHAIN"), "+") {
		if i := slices.IndexFunc(usable, func(tc *toolchain) bool { return tc.compareTo(named) > 0 }); i >= 0 {
			return usable[i], nil
		}
	}

	// The go command may know another place, such as a command go1.27.1 in PATH.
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

// namedRelease returns the release that GOTOOLCHAIN names. It returns "" for a value such as "local", and for a release
// that is too old, which a student's class may prescribe for its own tests.
func namedRelease() string {
	named, _, _ := strings.Cut(os.Getenv("GOTOOLCHAIN"), "+")
	if !version.IsValid(named) || version.Lang(named) == named || !gorelease.IsSupported(named) {
		return ""
	}
	return named
}

// CanSelect reports whether setting GOTOOLCHAIN to a release, such as "go1.26.8", would make Build use it. The release
// must be supported and installed, and the user must not have named one already.
func CanSelect(ctx context.Context, release string) bool {
	if namedRelease() != "" || !gorelease.IsSupported(release) {
		return false
	}
	usable, err := usableGos(ctx, &Options{}, release)
	return err == nil && usable[0].compareTo(release) == 0
}

// compareTo compares the release of tc with another. It ignores suffixes, as in "go1.27.1-X:nodwarf5".
func (tc *toolchain) compareTo(release string) int {
	return version.Compare(gorelease.Name(tc.version), release)
}

// usableGos returns at least one installed Go that may build modules, the best first. That is the release `named`, unless
// it is "" or missing. Next come the tested releases, with which a student gets the same runs as the instructor, and
// then newer ones. It skips older ones, so students whose class prescribes an old Go can keep it in PATH.
//
// If no installation is usable, it returns the error of the first one that it tried.
func usableGos(ctx context.Context, o *Options, named string) ([]*toolchain, error) {
	commands := []string{o.GoCmd}
	tried := o.GoCmd
	if o.GoCmd == "" {
		commands = goCommands(named)
		tried = "PATH, GOROOT, " + strings.Join(usualRoots(), ", ")
	}

	usable, err := tryGos(ctx, o, commands, named)
	if usable == nil && err == nil {
		err = fail(submission.Toolchain, nil, i18n.Sprintf(
			"can't find Go: tried %s",
			"找不到 Go：试过 %s", tried), installAdvice)
	}
	return usable, err
}

// tryGos implements usableGos for a list of commands. If none of them exists, it returns neither a Go nor an error.
func tryGos(ctx context.Context, o *Options, commands []string, named string) ([]*toolchain, error) {
	var tested, newer []*toolchain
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
		isFirst := firstErr == nil && tested == nil && newer == nil
		if err != nil && isFirst && !errors.Is(err, errOld) {
			// The first Go is broken rather than too old. Report that, instead of silently using another release.
			return nil, err
		}
		if err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}

		// Asking a Go for its release takes a process, so the search ends when no later Go can be better.
		switch age := gorelease.CompareToTested(tc.version); {
		case o.GoCmd != "", named != "" && tc.compareTo(named) == 0, named == "" && age == 0:
			return []*toolchain{tc}, nil
		case age == 0:
			tested = append(tested, tc)
		case age > 0:
			newer = append(newer, tc)
		default:
			firstErr = cmp.Or(firstErr, tooOld(tc.version, cmd))
		}
	}

	if usable := append(tested, newer...); usable != nil {
		return usable, nil
	}
	return nil, firstErr
}

// tooOld returns the error for a go command whose release is older than the tested one.
func tooOld(release, cmd string) error {
	advice := installAdvice
	if gorelease.IsSupported(release) {
		advice = advice.Add(i18n.Sprintf(
			"\nIf your course is graded with this release, select it instead:\n%s",
			"\n如果你的课程用这个版本评分，请改为选用它：\n%s", gorelease.Select(release)))
	}
	return fail(submission.Toolchain, errOld, i18n.Sprintf(
		"%s at %s is too old",
		"%s（%s）版本过旧", cmp.Or(release, "Go"), cmd), advice)
}

// goCommands returns the possible paths of a go command in order of preference: the download of the release `named`,
// PATH, GOROOT, the usual installation folders, and the downloaded releases from newest to oldest.
func goCommands(named string) []string {
	downloaded := downloadedRoots()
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

// downloadedRoots maps each Go release in the module cache or in ~/sdk, such as "go1.27.1", to its GOROOT.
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
