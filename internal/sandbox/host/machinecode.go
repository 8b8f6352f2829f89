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

	"github.com/raftlab/raftlab/internal/sandbox/cache"
)

// This file caches wazero's machine code on disk. A .code file holds a whole module. A .functions file holds single
// functions that other modules can reuse, such as those of Go's runtime. Only the patched wazero, which the command
// fastwazero creates, writes .functions files.
//
// We don't let wazero use the cache folder directly, because wazero verifies only a part of each file, and fails if it
// can't write. Instead, it gets a temporary folder with a verified copy. Each file in our cache holds wazero's name
// for the file, a newline, and the content.

// functionsPrefix is the name prefix of the file in which the patched wazero stores reusable functions.
const functionsPrefix = "0000000000000000"

// If onlyFunctions is not empty, the cache stores single functions but no whole modules. Whole modules load faster,
// but TestVerdicts builds 600 of them, which would evict each other. So the Makefile sets this variable for that test,
// with the linker's flag -X.
var onlyFunctions string

// A codeCache holds the paths of the cache files that one compilation reads and writes.
type codeCache struct {
	// inputFiles lists the files to try, in order. wazero gets the first one that exists and is undamaged.
	inputFiles []string
	// moduleFile and functionsFile receive the new machine code. If a path is empty, that code is not stored.
	moduleFile, functionsFile string
}

// codeCacheFor returns the cache files for compiling wasm, or nil if the options specify no cache. `original` is the
// SHA-256 of the student's module, of which wasm is the instrumented copy.
func codeCacheFor(opt *Options, original [sha256.Size]byte, wasm []byte) *codeCache {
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
		// The checksum only tells apart the ways in which different graders instrument the same module.
		var instrumented cache.Checksum
		instrumented.Write(wasm)
		module := filepath.Join(opt.CacheDir, fmt.Sprintf("%x-%x.code", original, instrumented))
		return &codeCache{inputFiles: []string{module, functions}, moduleFile: module, functionsFile: functions}
	case opt.Functions != "" && opt.Trusted:
		return &codeCache{functionsFile: opt.Functions}
	case opt.Functions != "":
		return &codeCache{inputFiles: []string{opt.Functions}}
	}
	return nil
}

// hashOfImports returns a hash of a module's type and import sections. Modules can share functions only if these
// sections are equal. The cache has one functions file per hash, so that compiling a key/value service, for example,
// doesn't overwrite the functions of a Raft server.
func hashOfImports(wasm []byte) []byte {
	const header, customSection, importSection = 8, 0, 2
	h := sha256.New()
	// Sections are ordered by their ID, except that custom sections may appear anywhere.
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

// withTempDir calls compile(tmp) with a temporary folder for wazero's cache. It copies the cached code into the folder
// first, and afterwards stores the files that wazero wrote there.
func (c *codeCache) withTempDir(compile func(tmp string) error) error {
	tmp, err := os.MkdirTemp("", "raftlab-code-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)

	// The file that we copy into tmp gets this old modification time. Afterwards, any file with another time must have
	// been written by wazero.
	copyTime := time.Unix(1e9, 0)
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
