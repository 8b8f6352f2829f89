package build

// This file implements the cache of finished WebAssembly modules in Options.ModuleDir.

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/cache"
)

// moduleFile returns the path in dir under which the module for t is cached. The file name is a hash of the build's
// inputs: the Go release, the flags and the sources.
func (tc *toolchain) moduleFile(dir string, t *submission.Tree) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %s %s %s", tc.version, linkFlags, modFlag(t), t.Main, t.Hash()))
	return filepath.Join(dir, hex.EncodeToString(sum[:])+".wasm")
}

// ReadKept returns the data that [Keep] wrote to a cache file, or nil if the file is missing or damaged.
func ReadKept(file string) []byte { return cache.Read(file) }

// Keep writes data and its checksum to a cache file. Caching is only an optimization, so errors are ignored.
func Keep(file string, data []byte) { cache.Write(file, data) }

// isComplete reports whether a WebAssembly module has all its sections. On a full disk, the linker truncates the
// module but still reports success. The linker writes the section "name" last, so a module is complete if that section
// is present and no section is cut off.
func isComplete(wasm []byte) bool {
	const header = 8 // bytes of the magic number and the version
	hasNameSection := false

	// A section consists of an ID byte, a size and the contents. A custom section has the ID 0, and its contents start
	// with its length-prefixed name.
	for rest := wasm[min(header, len(wasm)):]; len(rest) > 0; {
		size, n := binary.Uvarint(rest[1:])
		if n <= 0 || size > uint64(len(rest)-1-n) {
			return false
		}
		hasNameSection = hasNameSection || (rest[0] == 0 && bytes.HasPrefix(rest[1+n:], []byte("\x04name")))
		rest = rest[1+n+int(size):]
	}
	return hasNameSection
}
