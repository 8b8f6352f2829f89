package build

// This file compiles a native executable with a patched standard library, for Debug. The patches are applied through
// go build -overlay, so the Go installation stays unchanged.

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
)

// Native is a student's server, compiled to an executable for this machine instead of WebAssembly.
type Native struct {
	// Path is the path of the executable.
	Path string
	// kit is the import path prefix of the support code that the grader adds to the server. It ends with a slash.
	kit string
	// Edition is the course year that the code was written for.
	Edition submission.Edition

	dir string // the temporary folder with the executable and its sources
}

// Close deletes the executable and its temporary folder.
func (n *Native) Close() error { return os.RemoveAll(n.dir) }

// newNative creates the temporary folder for an executable with the given name. It doesn't compile anything.
func newNative(t *submission.Tree, program string) (*Native, error) {
	dir, err := os.MkdirTemp("", "raftlab-"+program+"-")
	if err != nil {
		return nil, tempDirError(err)
	}

	kit := t.Module + "/" + submission.KitFolder + "/"
	return &Native{Path: filepath.Join(dir, exe(program)), Edition: t.Edition, kit: kit, dir: dir}, nil
}

// nativeBuild compiles t to n.Path, with the patches ps applied to the standard library. flags are additional flags
// for go build. It returns the go command's output and error. If preparing the files fails or ctx ends, the error is a
// *submission.Error instead.
func (tc *toolchain) nativeBuild(
	ctx context.Context, t *submission.Tree, n *Native, ps []goruntime.Patch, flags ...string,
) (string, error) {
	src := filepath.Join(n.dir, "src")
	if err := writeTree(src, t); err != nil {
		return "", err
	}

	// The grader's package guest declares functions whose bodies are in Go's runtime. The compiler allows a function
	// without a body only if the package has an assembly file, so add an empty one.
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
	c.Env = append(c.Env, "GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH, "CGO_ENABLED=0", "PWD="+src)
	// Go refuses an overlay for files in the module cache, and a downloaded Go release is stored there. So point
	// GOMODCACHE at another folder.
	c.Env = append(c.Env, "GOMODCACHE="+filepath.Join(n.dir, "modules"))

	out := &cappedBuffer{max: 1 << 20}
	c.Stdout, c.Stderr = out, out
	err = c.Run()
	if ctx.Err() != nil {
		err = stoppedError(ctx)
	}
	return out.String(), err
}

// writeTree writes the files of t to a temporary folder.
func writeTree(dir string, t *submission.Tree) error {
	for name, data := range t.Files {
		if err := writeFile(filepath.Join(dir, filepath.FromSlash(name)), data); err != nil {
			return writeError(err)
		}
	}
	return nil
}

func tempDirError(err error) error {
	return fail(submission.Internal, err, i18n.Sprintf(
		"can't create a temporary folder: %s",
		"无法创建临时文件夹：%s", err.Error()), freeSpaceAdvice)
}

func writeError(err error) error {
	return fail(submission.Internal, err, i18n.Sprintf(
		"can't write temporary files: %s",
		"无法写入临时文件：%s", err.Error()), freeSpaceAdvice)
}

// writeOverlay writes patched copies of files of the standard library to dir. It returns the path of the JSON file
// that lists them for go build -overlay.
func (tc *toolchain) writeOverlay(dir string, ps []goruntime.Patch) (string, error) {
	std := filepath.Join(filepath.Dir(filepath.Dir(tc.cmd)), "src")
	files := make(map[string]string) // the patched text, by the path of the original file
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

// announcePatchedBuild tells o.Progress that a build with a patched standard library begins. The reported phase is
// StageBuild if that library is cached, and StageDebugLibrary if not. The parameter kind names the set of patches,
// "debug" or "record". Call the returned function after the build, to record that the library is now cached.
func (tc *toolchain) announcePatchedBuild(kind string, o *Options) (done func()) {
	mark := filepath.Join(tc.markerDir, strings.ReplaceAll(tc.version, " ", "-")+"."+kind)
	if tc.hasMarker(mark) {
		o.progress(StageBuild)
	} else {
		o.progress(StageDebugLibrary)
	}
	return func() { tc.writeMarkers(mark) }
}

// patchError returns the error for a file of the standard library that can't be patched in this Go release.
func (tc *toolchain) patchError(file string) error {
	return fail(submission.Toolchain, nil, i18n.Sprintf(
		"%s of %s has an unexpected form, so the servers can't run natively",
		"%[2]s 的 %[1]s 形式与预期不符，服务器无法以本机程序运行", file, tc.version), gorelease.UseTestedNatively())
}
