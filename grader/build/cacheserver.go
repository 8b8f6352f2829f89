package build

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

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
)

// A build with Options.CacheServer can't write to the cache. It reads a cache with
// packages that were compiled from the grader's own sources: the standard library, and
// the kit. So a submission can't influence how another one is compiled, and everything
// that the compiler writes for it is deleted after the build. The go command asks a
// helper process for cached packages (GOCACHEPROG, since Go 1.24). Our helper,
// ServeCache, can't write.

// cacheVariable tells the helper the cache's folder.
const cacheVariable = "RAFTLAB_BUILD_CACHE"

// CacheAsked reports whether the go command has started this process as its cache. Then
// the process must call [ServeCache] and exit.
func CacheAsked() bool { return os.Getenv(cacheVariable) != "" }

// useReadOnlyCache makes builds use the read-only cache.
func (tc *toolchain) useReadOnlyCache(server []string) error {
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

// cacheServerEnv returns the settings for a build with the read-only cache.
func (tc *toolchain) cacheServerEnv(tmp string) []string {
	return []string{"GOCACHEPROG=" + tc.cacheServer, cacheVariable + "=" + tc.cache, "GOCACHE=" + filepath.Join(tmp, "cache")}
}

// findReusable returns the packages that neither contain nor import code of the student:
// the kit, and modules that the course lists. files are their files, and importPaths
// are their import paths.
func findReusable(t *submission.Tree, goVersion string) (files, importPaths []string) {
	packages, err := t.Packages(goVersion)
	if err != nil {
		return nil, nil
	}
	known := make(map[string]bool)
	var isReusable func(importPath string) bool
	isReusable = func(importPath string) bool {
		p := packages[importPath]
		if p == nil { // of the standard library
			return true
		}
		if _, ok := known[importPath]; !ok {
			known[importPath] = false // in case it imports itself
			known[importPath] = !p.Submitted && !slices.ContainsFunc(p.Imports, func(imp string) bool { return !isReusable(imp) })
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

// compileKit compiles the reusable packages into the cache, if necessary. It only saves
// time, so errors are ignored.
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

// kitMarker returns the name of the file that says that the cache has these packages.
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

// ServeCache answers the go command's requests for cached packages, with the protocol
// of GOCACHEPROG. It reads the folder of another cache, and updates only the times of
// last use.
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
			return fmt.Errorf("the go command's request for its cache: %w", err)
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

// cacheEntry is an entry of the go command's cache.
type cacheEntry struct {
	output []byte // SHA-256 of the contents
	size   int64
	path   string // of the file with the contents
}

// lookUpEntry finds an entry in a cache's folder. The file XX/ID-a has the result of the
// action with this ID, and XX/OUTPUT-d has the contents.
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
	// Go deletes entries that were not used for days.
	if now := time.Now(); now.Sub(info.ModTime()) > time.Hour {
		os.Chtimes(e.path, now, now)
		os.Chtimes(name, now, now)
	}
	return e, true
}

// withDiskLimit returns a context that is cancelled with errDisk when the files in dir have
// grown by more than max bytes. Call stop to end the check.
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
		if sizeOf(dir) > max { // it grew after the last check
			cancel(errDisk)
		}
		cancel(nil)
		<-ended
	}
}

// sizeOf returns the size of all files in a folder. It ignores files that are deleted
// in the meantime.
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
