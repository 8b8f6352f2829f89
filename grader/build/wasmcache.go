package build

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/internal/sandbox/cache"
	"github.com/raftlab/raftlab/grader/submission"
)

// moduleFile returns the name of the file that keeps the module compiled from a tree.
// The name depends on everything that the module depends on.
func (tc *toolchain) moduleFile(dir string, t *submission.Tree) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %s %s %s", tc.version, linkFlags, modFlag(t), t.Main, t.Hash()))
	return filepath.Join(dir, hex.EncodeToString(sum[:])+".wasm")
}

// ReadKept reads what Keep wrote. It returns nil if the file is missing or damaged.
func ReadKept(file string) []byte { return cache.Read(file) }

// Keep writes data and its hash to a file. This only saves time later, so errors are ignored.
func Keep(file string, data []byte) { cache.Write(file, data) }

// isComplete reports whether a module has all its sections. On a full disk, the linker cuts it off and
// reports success. It writes the names of the functions last.
func isComplete(wasm []byte) bool {
	const header = 8
	hasNameSection := false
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
