package build

// This file recovers from two problems with Go's build cache. The go command checks only the size of a cached package,
// so it can link damaged code without noticing. It also fails if it can't write to the cache.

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

// errDamaged is the cause of the error for a build that read a damaged package from the cache.
var errDamaged = errors.New("a package in Go's build cache is damaged")

// compile compiles t to a WebAssembly module, and retries if Go's build cache turns out to be damaged or unusable. The
// parameter record is the value of Options.Record.
func (tc *toolchain) compile(ctx context.Context, t *submission.Tree, record bool) ([]byte, error) {
	wasm, err := tc.compileOnce(ctx, t, record)

	// A retry compiles the standard library again, so it gets more time.
	retry := *tc
	retry.limits.Time = libraryTime
	if errors.Is(err, errDamaged) {
		// Rebuild all packages, because other cached packages may have been compiled against the damaged one.
		wasm, err = retry.compileOnce(ctx, t, record, "-a")
	}

	// An internal error that mentions the cache's path suggests that the cache is unusable, for example because it
	// isn't writable. Fall back on a temporary cache.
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

// close deletes the temporary build cache, if tc.compile created one.
func (tc *toolchain) close() { os.RemoveAll(*tc.tempCache) }

// removeDamaged verifies the cached packages that a build read, deletes the damaged ones, and reports whether there
// were any. `work` is the folder with the temporary files that "go build -work" left behind.
func (tc *toolchain) removeDamaged(work string) (found bool) {
	// Each importcfg file has lines of the form "packagefile fmt=CACHE/XX/HASH-d", where HASH is the SHA-256 of the
	// cached file's contents.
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

	// Builds of students' code may have only read access to the cache, and then can't restore the deleted packages. So
	// also delete the marker files, which record that the cache is filled. The grader then fills the cache again
	// before the next build.
	if found {
		marks, _ := os.ReadDir(tc.markerDir)
		for _, m := range marks {
			if ext := filepath.Ext(m.Name()); ext == ".warm" || ext == ".kit" {
				os.Remove(filepath.Join(tc.markerDir, m.Name()))
			}
		}
	}
	return found
}

// hashOfFile returns the SHA-256 of a file in hex. After an error, it returns the hash of the bytes read so far.
func hashOfFile(name string) string {
	h := sha256.New()
	if f, err := os.Open(name); err == nil {
		io.Copy(h, f)
		f.Close()
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
