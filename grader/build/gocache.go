package build

// This file recovers from two problems with Go's build cache. The go command checks only the size of a cached package,
// so it can link damaged code without noticing. It also fails if it can't write to the cache.

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/cache"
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
	verified := tc.readVerified()
	known := len(verified)
	for _, list := range lists {
		text, _ := fs.ReadFile(files, list)
		for line := range strings.Lines(string(text)) {
			_, file, _ := strings.Cut(strings.TrimSpace(line), "=")
			want, cached := strings.CutSuffix(filepath.Base(file), "-d")
			if !cached || seen[file] || filepath.Dir(filepath.Dir(file)) != filepath.Clean(tc.cache) {
				continue
			}
			seen[file] = true
			if !verified.check(file, want) {
				os.Remove(file)
				found = true
			}
		}
	}
	if len(verified) > known && tc.cacheServer == "" { // a build of untrusted code writes nothing that others read
		list, _ := json.Marshal(verified) // a map of numbers can be encoded
		cache.Write(tc.verifiedFile(), list)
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

// verifiedPackages maps the SHA-256 of a cached package, in hex, to the checksum of the same bytes. Each build reads
// the same standard library, and the checksum detects later damage much faster.
type verifiedPackages map[string]cache.Checksum

// maxVerified is the number of verified packages after which the list starts again. A build uses about 100.
const maxVerified = 2000

func (tc *toolchain) verifiedFile() string { return filepath.Join(tc.markerDir, "verified") }

func (tc *toolchain) readVerified() verifiedPackages {
	var v verifiedPackages
	if json.Unmarshal(cache.Read(tc.verifiedFile()), &v) != nil || v == nil || len(v) > maxVerified {
		return make(verifiedPackages)
	}
	return v
}

// check reports whether a file has the contents with the given SHA-256. If so, it adds them to v.
func (v verifiedPackages) check(file, hash string) bool {
	var sum cache.Checksum
	if want, ok := v[hash]; ok {
		return cache.CopyFile(&sum, file) == nil && sum == want
	}

	h := sha256.New()
	if cache.CopyFile(io.MultiWriter(h, &sum), file) != nil || fmt.Sprintf("%x", h.Sum(nil)) != hash {
		return false
	}
	v[hash] = sum
	return true
}
