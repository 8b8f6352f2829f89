package build

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// The go command checks only the size of a package in its cache, and it stops if it can't write there.

// errDamaged says that a build has read a damaged package.
var errDamaged = errors.New("a package in Go's build cache is damaged")

// compile returns the module, whatever the state of Go's build cache. record is Options.Record.
func (tc *toolchain) compile(ctx context.Context, t *submission.Tree, record bool) ([]byte, error) {
	wasm, err := tc.compileOnce(ctx, t, record)
	retry := *tc
	retry.limits.Time = libraryTime
	if errors.Is(err, errDamaged) {
		// Other packages may have been compiled from the damaged one.
		wasm, err = retry.compileOnce(ctx, t, record, "-a")
	}
	var e *submission.Error
	if errors.As(err, &e) && e.Kind == submission.Internal && strings.Contains(e.Error(), tc.cache) {
		if *tc.tempCache == "" {
			*tc.tempCache, err = os.MkdirTemp("", "raftlab-cache-")
			if err != nil {
				return nil, e
			}
		}
		retry.cache = *tc.tempCache
		retry.cacheServer = ""
		return retry.compileOnce(ctx, t, record)
	}
	return wasm, err
}

// close deletes the temporary cache, if compile has needed one.
func (tc *toolchain) close() { os.RemoveAll(*tc.tempCache) }

// removeDamaged verifies the cached packages that a build with -work has read, and reports whether
// any was damaged. The name of such a file is its hash.
func (tc *toolchain) removeDamaged(work string) (found bool) {
	files := os.DirFS(work)
	lists, _ := fs.Glob(files, "go-build*/b*/importcfg*")
	seen := make(map[string]bool)
	for _, list := range lists {
		text, _ := fs.ReadFile(files, list)
		for line := range strings.Lines(string(text)) {
			_, file, _ := strings.Cut(strings.TrimSpace(line), "=")
			want, cached := strings.CutSuffix(filepath.Base(file), "-d")
			if !cached || seen[file] || filepath.Dir(filepath.Dir(file)) != filepath.Clean(tc.cache) {
				continue
			}
			seen[file] = true
			if hashOfFile(file) != want {
				os.Remove(file)
				found = true
			}
		}
	}
	if found { // a build with the read-only cache can't put the packages back
		marks, _ := os.ReadDir(tc.markerDir)
		for _, m := range marks {
			if ext := filepath.Ext(m.Name()); ext == ".warm" || ext == ".kit" {
				os.Remove(filepath.Join(tc.markerDir, m.Name()))
			}
		}
	}
	return found
}

// hashOfFile returns the SHA-256 of what can be read from a file, in hex.
func hashOfFile(name string) string {
	h := sha256.New()
	if f, err := os.Open(name); err == nil {
		io.Copy(h, f)
		f.Close()
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
