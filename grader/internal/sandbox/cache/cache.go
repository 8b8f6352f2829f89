// Package cache stores files that can be created again, such as compiled machine code. It treats their contents as
// opaque bytes.
//
// Each file ends with a checksum, because damaged machine code could make a correct server fail. A damaged file counts
// as missing, and writing to a full or read-only folder does nothing, so no function returns an error.
package cache

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// megabytes is the size limit of the cache, enough for about 30 compiled versions of a server. It is a string so that
// the Makefile can raise it for raftlab's own tests, with the linker's flag -X.
var megabytes = "300"

// MaxSize returns the maximum total size of the folder with compiled modules, in bytes.
func MaxSize() int64 {
	n, _ := strconv.ParseInt(megabytes, 10, 64)
	return n * 1e6
}

// Read returns the data that Write stored in file, or nil if the file is missing or damaged. It updates the file's
// modification time, which Trim treats as the time of the last use.
func Read(file string) []byte {
	b, err := os.ReadFile(file)
	end := len(b) - sha256.Size
	if err != nil || end < 0 || sha256.Sum256(b[:end]) != [sha256.Size]byte(b[end:]) {
		return nil
	}

	os.Chtimes(file, time.Time{}, time.Now())
	return b[:end]
}

// Write replaces a file atomically with data and its hash.
func Write(file string, data []byte) {
	if os.MkdirAll(filepath.Dir(file), 0o777) != nil {
		return
	}
	f, err := os.CreateTemp(filepath.Dir(file), "new-")
	if err != nil {
		return
	}

	sum := sha256.Sum256(data)
	if _, err = f.Write(data); err == nil {
		_, err = f.Write(sum[:])
	}
	if f.Close() != nil || err != nil || os.Rename(f.Name(), file) != nil {
		os.Remove(f.Name())
	}
}

// Trim deletes the least recently used files below dir until the rest takes at most max bytes.
func Trim(dir string, max int64) {
	type file struct {
		path string
		info fs.FileInfo
	}

	var files []file
	size := int64(0)
	filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return nil
		}
		if info, err := e.Info(); err == nil {
			files = append(files, file{path, info})
			size += info.Size()
		}
		return nil
	})

	slices.SortFunc(files, func(a, b file) int { return a.info.ModTime().Compare(b.info.ModTime()) })
	for _, f := range files {
		if size <= max {
			break
		}
		if os.Remove(f.path) == nil {
			size -= f.info.Size()
		}
	}
}
