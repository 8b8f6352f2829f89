package build

// This file isolates builds of untrusted code. It implements a read-only build cache, and the limit on disk usage.
//
// The go command can get its cached packages from a helper process (GOCACHEPROG, since Go 1.24). With
// Options.CacheServer, that helper is ServeCache, which stores nothing. Separate builds fill the cache from trusted
// sources only: the standard library, the kit (the support code that the grader adds to each server), and the Go
// modules that the instructor allows. The compiled packages of a submission are deleted after its build, so they can't
// influence the build of another submission.

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// cacheVariable is the environment variable that passes the cache's folder to ServeCache.
const cacheVariable = "RAFTLAB_BUILD_CACHE"

// CacheAsked reports whether the go command started this process as its cache helper. If so, the process must call
// [ServeCache] and exit.
func CacheAsked() bool { return os.Getenv(cacheVariable) != "" }

// useReadOnlyCache makes the builds of tc use a read-only build cache, with a separate folder for each Go release. The
// parameter `server` is the command line of the helper process that serves the cache (GOCACHEPROG).
func (tc *toolchain) useReadOnlyCache(server []string) error {
	// GOCACHEPROG allows single or double quotes around a word, but no escapes.
	var words []string
	for _, w := range server {
		quote := `"`
		if strings.Contains(w, quote) {
			quote = "'"
		}
		if strings.Contains(w, quote) {
			return fail(submission.Toolchain, nil, i18n.Sprintf(
				"the path %s contains both kinds of quotes",
				"路径 %s 同时含有两种引号", w), i18n.New(
				"Move the program to another folder.",
				"请把程序移到别的文件夹。"))
		}
		words = append(words, quote+w+quote)
	}

	tc.cacheServer = strings.Join(words, " ")
	tc.markerDir = filepath.Join(tc.markerDir, "own")
	tc.cache = filepath.Join(tc.markerDir, strings.ReplaceAll(tc.version, " ", "-"))
	return nil
}

// cacheServerEnv returns the environment variables for a build with the read-only cache.
func (tc *toolchain) cacheServerEnv(tmp string) []string {
	return []string{
		"GOCACHEPROG=" + tc.cacheServer,
		cacheVariable + "=" + tc.cache,
		"GOCACHE=" + filepath.Join(tmp, "cache"),
	}
}

// findReusable finds the packages of t that neither contain nor import the student's code. Builds of other submissions
// can reuse these packages. The results are the files that are needed to compile the packages, including go.mod, and
// the packages' import paths.
func findReusable(t *submission.Tree, goVersion string) (files, importPaths []string) {
	packages, err := t.Packages(goVersion)
	if err != nil {
		return nil, nil
	}

	known := make(map[string]bool) // the results of isReusable, by import path
	var isReusable func(importPath string) bool
	isReusable = func(importPath string) bool {
		p := packages[importPath]
		if p == nil { // a package outside of the tree belongs to the standard library
			return true
		}
		if _, ok := known[importPath]; !ok {
			known[importPath] = false // ends the recursion in an import cycle
			known[importPath] = !p.Submitted &&
				!slices.ContainsFunc(p.Imports, func(imp string) bool { return !isReusable(imp) })
		}
		return known[importPath]
	}

	vendored := false
	for _, imp := range slices.Sorted(maps.Keys(packages)) {
		vendored = vendored || packages[imp].Module != nil
		if isReusable(imp) {
			files = append(files, packages[imp].Files...)
			importPaths = append(importPaths, imp)
		}
	}
	if vendored {
		files = append(files, "vendor/modules.txt")
	}
	return append(files, "go.mod"), importPaths
}

// compileKit fills the shared cache with the packages of t that are independent of the student's code, unless they are
// already cached. This is only an optimization, so errors are ignored.
func (tc *toolchain) compileKit(ctx context.Context, t *submission.Tree, tmp string) {
	kit, packages := findReusable(t, tc.version)
	mark := tc.kitMarker(t, kit)
	if tc.hasMarker(mark) {
		return
	}

	src := filepath.Join(tmp, "kit")
	work := filepath.Join(tmp, "kitwork")
	defer os.RemoveAll(src)
	defer os.RemoveAll(work)
	for _, name := range kit {
		if writeFile(filepath.Join(src, filepath.FromSlash(name)), t.Files[name]) != nil {
			return
		}
	}
	if os.Mkdir(work, 0o777) != nil {
		return
	}

	writable := *tc
	writable.cacheServer = ""
	args := append([]string{"build", "-trimpath", "-buildvcs=false", modFlag(t)}, packages...)
	if _, _, err := writable.run(ctx, src, work, args...); err == nil {
		tc.writeMarkers(mark)
	}
}

// kitMarker returns the path of a marker file, whose existence means that the given files of t are already compiled
// into the cache.
func (tc *toolchain) kitMarker(t *submission.Tree, files []string) string {
	h := sha256.New()
	for _, name := range files {
		fmt.Fprintf(h, "%q %d\n%s", name, len(t.Files[name]), t.Files[name])
	}
	return filepath.Join(tc.markerDir, filepath.Base(tc.cache)+"-"+hex.EncodeToString(h.Sum(nil))[:32]+".kit")
}

func writeFile(name string, data []byte) error {
	err := os.MkdirAll(filepath.Dir(name), 0o777)
	if err == nil {
		err = os.WriteFile(name, data, 0o666)
	}
	return err
}

// ServeCache answers the go command's requests for cached packages, using the GOCACHEPROG protocol. It serves them
// from an existing Go build cache, and refuses to store new entries. It only updates the modification times of the
// files that it serves.
func ServeCache(r io.Reader, w io.Writer) error {
	type response struct {
		ID            int64
		Err           string   `json:",omitempty"`
		KnownCommands []string `json:",omitempty"`
		Miss          bool     `json:",omitempty"`
		OutputID      []byte   `json:",omitempty"`
		Size          int64    `json:",omitempty"`
		DiskPath      string   `json:",omitempty"`
	}

	dir := os.Getenv(cacheVariable)
	out := json.NewEncoder(w)
	if err := out.Encode(response{KnownCommands: []string{"get", "close"}}); err != nil {
		return err
	}

	in := json.NewDecoder(bufio.NewReader(r))
	for {
		var request struct {
			ID       int64
			Command  string
			ActionID []byte
		}
		if err := in.Decode(&request); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading the go command's cache request: %w", err)
		}

		answer := response{ID: request.ID}
		switch request.Command {
		case "get":
			e, ok := lookUpEntry(dir, request.ActionID)
			answer.Miss = !ok
			if ok {
				answer.OutputID = e.output
				answer.Size = e.size
				answer.DiskPath = e.path
			}
		case "close":
		default:
			answer.Err = errors.ErrUnsupported.Error()
		}
		if err := out.Encode(answer); err != nil || request.Command == "close" {
			return err
		}
	}
}

// A cacheEntry is an entry in Go's build cache.
type cacheEntry struct {
	output []byte // SHA-256 of the contents
	size   int64
	path   string // the file that holds the contents
}

// lookUpEntry returns the entry for an action ID from the Go build cache in dir. ok is false if the entry is missing
// or malformed.
//
// An entry consists of two files. ACTION-a contains the line "v1 ACTION OUTPUT SIZE TIME", and OUTPUT-d contains the
// data. ACTION and OUTPUT are hashes in hex. Each file is in a subfolder named after its first two digits.
func lookUpEntry(dir string, action []byte) (e cacheEntry, ok bool) {
	if len(action) != sha256.Size {
		return e, false
	}
	pathOf := func(id []byte, kind string) string {
		name := hex.EncodeToString(id)
		return filepath.Join(dir, name[:2], name+kind)
	}

	name := pathOf(action, "-a")
	line, err := os.ReadFile(name)
	words := strings.Fields(string(line))
	if err != nil || len(words) != 5 || words[0] != "v1" || words[1] != hex.EncodeToString(action) {
		return e, false
	}
	e.output, err = hex.DecodeString(words[2])
	if err != nil || len(e.output) != sha256.Size {
		return e, false
	}
	e.size, err = strconv.ParseInt(words[3], 10, 64)
	if err != nil {
		return e, false
	}

	e.path = pathOf(e.output, "-d")
	info, err := os.Stat(e.path)
	if err != nil || info.Size() != e.size {
		return e, false
	}

	// Mark the entry as used, because the go command deletes entries whose files are several days old.
	if now := time.Now(); now.Sub(info.ModTime()) > time.Hour {
		os.Chtimes(e.path, now, now)
		os.Chtimes(name, now, now)
	}
	return e, true
}

// withDiskLimit returns a context that is canceled with the cause errDisk when the files in dir grow by more than max
// bytes. A goroutine polls the size of the files until the returned stop function is called.
func withDiskLimit(ctx context.Context, dir string, max int64) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	max += sizeOf(dir)

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(250 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				if sizeOf(dir) > max {
					cancel(errDisk)
				}
			}
		}
	}()

	return ctx, func() {
		// The files may have grown beyond `max` since the last poll.
		if sizeOf(dir) > max {
			cancel(errDisk)
		}
		cancel(nil)
		<-ended
	}
}

// sizeOf returns the total size in bytes of the files in and below dir. It ignores files that are deleted during the
// walk.
func sizeOf(dir string) (n int64) {
	filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			if info, err := e.Info(); err == nil {
				n += info.Size()
			}
		}
		return nil
	})
	return n
}
