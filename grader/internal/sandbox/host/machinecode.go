//go:build !js

package host

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/sandbox/cache"
)

// wazero verifies only a part of the files in its cache, and it fails if it can't write there. So it
// gets a temporary folder with verified copies. Each of our files holds the name of one of
// wazero's, a newline, and its content.

// functionsPrefix begins the name of the file in which fastwazero keeps functions for the next module.
const functionsPrefix = "0000000000000000"

// onlyFunctions, if the linker's flag -X sets it, keeps the machine code of shared functions, but not that of whole
// modules. The table of verdicts sets it, because its 600 modules would push each other out of the cache. It is not
// the default, because a known module then takes longer to load.
var onlyFunctions string

// A codeCache names our files for one compilation.
type codeCache struct {
	inputFiles []string // wazero gets the first one that is whole
	// moduleFile and functions get what wazero adds; "" drops it.
	moduleFile, functionsFile string
}

// codeCacheFor returns nil if the options name no cache.
func codeCacheFor(opt *Options, wasm []byte) *codeCache {
	switch {
	case opt.CacheDir != "":
		prefix := filepath.Join(opt.CacheDir, fmt.Sprintf("%.8x", hashOfImports(wasm)))
		functions := prefix + ".functions"
		if opt.Races {
			raceFunctions := prefix + "-races.functions"
			return &codeCache{inputFiles: []string{raceFunctions, functions}, functionsFile: raceFunctions}
		}
		if onlyFunctions != "" {
			return &codeCache{inputFiles: []string{functions}, functionsFile: functions}
		}
		module := filepath.Join(opt.CacheDir, fmt.Sprintf("%x.code", sha256.Sum256(wasm)))
		return &codeCache{inputFiles: []string{module, functions}, moduleFile: module, functionsFile: functions}
	case opt.Functions != "" && opt.Trusted:
		return &codeCache{functionsFile: opt.Functions}
	case opt.Functions != "":
		return &codeCache{inputFiles: []string{opt.Functions}}
	}
	return nil
}

// hashOfImports returns a hash of a module's types and imports. Modules can share functions only if these are equal.
// With one file for each hash, a skeleton or a service doesn't replace the functions of a Raft.
func hashOfImports(wasm []byte) []byte {
	const header, customSection, importSection = 8, 0, 2
	h := sha256.New()
	// Sections are ordered by their number, except that custom ones may stand anywhere.
	for rest := wasm[min(header, len(wasm)):]; len(rest) > 0 && rest[0] <= importSection; {
		size, n := binary.Uvarint(rest[1:])
		if n <= 0 || size > uint64(len(rest)-1-n) {
			break // wazero will refuse the module
		}
		end := 1 + n + int(size)
		if rest[0] != customSection {
			h.Write(rest[:end])
		}
		rest = rest[end:]
	}
	return h.Sum(nil)
}

// withTempDir calls compile with a folder for wazero's cache.
func (c *codeCache) withTempDir(compile func(tmp string) error) error {
	tmp, err := os.MkdirTemp("", "raftlab-code-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	copyTime := time.Unix(1e9, 0) // tells our copy from the files that wazero writes
	var cached []byte
	for _, file := range c.inputFiles {
		if cached == nil {
			cached = cache.Read(file)
		}
	}
	if name, code, ok := bytes.Cut(cached, []byte("\n")); ok && filepath.IsLocal(string(name)) {
		file := filepath.Join(tmp, string(name))
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, code, 0o600)); err != nil {
			return err
		}
		os.Chtimes(file, copyTime, copyTime)
	}
	if err := compile(tmp); err != nil {
		return err
	}

	files := os.DirFS(tmp)
	names, _ := fs.Glob(files, "*/*")
	for _, name := range names {
		to := c.moduleFile
		if strings.HasPrefix(path.Base(name), functionsPrefix) {
			to = c.functionsFile
		}
		if info, err := fs.Stat(files, name); to == "" || err != nil || info.ModTime().Equal(copyTime) {
			continue
		}
		if code, err := fs.ReadFile(files, name); err == nil {
			cache.Write(to, append([]byte(name+"\n"), code...))
		}
	}
	if c.functionsFile != "" {
		cache.Trim(filepath.Dir(c.functionsFile), cache.MaxSize())
	}
	return nil
}
