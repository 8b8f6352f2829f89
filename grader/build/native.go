package build

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/grader/submission"
)

// Native is a student's server as a program for this machine.
type Native struct {
	Path string // of the program
	// SourceMap maps names in stack traces to the student's files. The kit's names
	// start with Kit.
	SourceMap map[string]string
	Kit       string
	Edition   submission.Edition

	dir string
}

// Close deletes the program.
func (n *Native) Close() error { return os.RemoveAll(n.dir) }

func newNative(t *submission.Tree, program string) (*Native, error) {
	dir, err := os.MkdirTemp("", "raftlab-"+program+"-")
	if err != nil {
		return nil, fail(submission.Internal, err, i18n.Sprintf(
			"can't create a temporary folder: %s",
			"无法创建临时文件夹：%s", err.Error()), freeSpaceAdvice)
	}
	n := &Native{
		Path: filepath.Join(dir, exe(program)), SourceMap: make(map[string]string),
		Kit: t.Module + "/" + submission.KitFolder + "/", Edition: t.Edition, dir: dir,
	}
	for _, s := range t.Sources {
		n.SourceMap[s.Module] = s.Path
	}
	return n, nil
}

// nativeBuild compiles the tree with flags. It returns the go command's output and its error. If the
// files can't be written, the error is a *submission.Error.
func (tc *toolchain) nativeBuild(ctx context.Context, t *submission.Tree, n *Native, ps []goruntime.Patch, cgo string, flags ...string) (string, error) {
	src := filepath.Join(n.dir, "src")
	for name, data := range t.Files {
		if err := writeFile(filepath.Join(src, filepath.FromSlash(name)), data); err != nil {
			return "", writeError(err)
		}
	}
	// Functions without a body are only allowed if there is an assembly file.
	empty := filepath.Join(src, submission.KitFolder, "guest", "empty.s")
	if err := writeFile(empty, []byte("// The bodies are in package runtime.\n")); err != nil {
		return "", writeError(err)
	}
	list, err := tc.writeOverlay(n.dir, ps)
	if err != nil {
		return "", err
	}
	args := append([]string{"build", "-buildvcs=false", modFlag(t), "-overlay=" + list, "-o", n.Path}, flags...)
	c := exec.CommandContext(ctx, tc.cmd, append(args, "./"+t.Main)...)
	c.Dir = src
	c.Env = append(os.Environ(), tc.settings()...)
	c.Env = append(c.Env, "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH, "CGO_ENABLED="+cgo, "PWD="+src)
	// Go refuses an overlay for files in the module cache, where a downloaded release is.
	c.Env = append(c.Env, "GOMODCACHE="+filepath.Join(n.dir, "modules"))
	out := &cappedBuffer{max: 1 << 20}
	c.Stdout, c.Stderr = out, out
	if err = c.Run(); ctx.Err() != nil {
		err = stoppedError(ctx)
	}
	return out.String(), err
}

func writeError(err error) error {
	return fail(submission.Internal, err, i18n.Sprintf(
		"can't write temporary files: %s",
		"无法写入临时文件：%s", err.Error()), freeSpaceAdvice)
}

// writeOverlay writes the patched files to dir, and returns the name of the list for -overlay.
func (tc *toolchain) writeOverlay(dir string, ps []goruntime.Patch) (string, error) {
	std := filepath.Join(filepath.Dir(filepath.Dir(tc.cmd)), "src")
	files := make(map[string]string)
	for _, p := range ps {
		name := filepath.Join(std, filepath.FromSlash(p.File))
		text, ok := files[name]
		if !ok {
			src, err := os.ReadFile(name)
			if err != nil {
				return "", tc.patchError(p.File)
			}
			text = string(src)
		}
		files[name], ok = p.Apply(text)
		if !ok {
			return "", tc.patchError(p.File)
		}
	}

	replace := make(map[string]string)
	for name, text := range files {
		rel, _ := filepath.Rel(std, name)
		replace[name] = filepath.Join(dir, "overlay", rel)
		if err := writeFile(replace[name], []byte(text)); err != nil {
			return "", writeError(err)
		}
	}
	list := filepath.Join(dir, "overlay.json")
	b, err := json.Marshal(map[string]any{"Replace": replace})
	if err == nil {
		err = os.WriteFile(list, b, 0o666)
	}
	if err != nil {
		return "", writeError(err)
	}
	return list, nil
}

// announcePatchedBuild reports StageDebugLibrary if this kind of build first has to compile a patched standard library. Call
// the result after the build.
func (tc *toolchain) announcePatchedBuild(kind string, o *Options) (done func()) {
	mark := filepath.Join(tc.markerDir, strings.ReplaceAll(tc.version, " ", "-")+"."+kind)
	if tc.hasMarker(mark) {
		o.progress(StageBuild)
	} else {
		o.progress(StageDebugLibrary)
	}
	return func() { tc.writeMarkers(mark) }
}

// patchError is the error for a release that the patches don't fit.
func (tc *toolchain) patchError(file string) error {
	return fail(submission.Toolchain, nil, i18n.Sprintf(
		"%s of %s has an unexpected form, so the servers can't run natively",
		"%[2]s 的 %[1]s 形式与预期不符，服务器无法以本机程序运行", file, tc.version), i18n.New(
		"Use another Go release, and please report this.",
		"请换一个 Go 版本，并报告此事。"))
}
