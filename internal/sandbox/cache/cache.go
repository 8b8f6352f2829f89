// Package cache stores files that can be created again, such as compiled machine code. It treats their contents as
// opaque bytes.
//
// Each file ends with a checksum, because damaged machine code could make a correct server fail. A damaged file counts
// as missing, and writing to a full or read-only folder does nothing, so Read and Write return no errors.
package cache

import (
	"encoding/binary"
	"hash/crc32"
	"io"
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

// A Checksum detects accidental changes of data. It consists of two different CRCs, which many processors compute over
// ten times as fast as SHA-256. Collisions are easy to construct, so a key that a student's code can influence needs a
// cryptographic hash instead.
//
// The zero value is the checksum of no data.
type Checksum uint64

const checksumSize = 8

// Write adds data to the checksum. It never fails.
func (c *Checksum) Write(data []byte) (int, error) {
	high := crc32.Update(uint32(*c>>32), crc32.IEEETable, data)
	low := crc32.Update(uint32(*c), crc32.MakeTable(crc32.Castagnoli), data)
	*c = Checksum(high)<<32 | Checksum(low)
	return len(data), nil
}

// CopyFile writes the contents of a file to w, which is usually a checksum or a hash.
func CopyFile(w io.Writer, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

// trailer returns the bytes that follow data in a file. They are inverted, so that a file of zeros is never valid.
func trailer(data []byte) []byte {
	var sum Checksum
	sum.Write(data)
	return binary.BigEndian.AppendUint64(nil, ^uint64(sum))
}

// Read returns the data that Write stored in file, or nil if the file is missing or damaged. It updates the file's
// modification time, which Trim treats as the time of the last use.
func Read(file string) []byte {
	b, err := os.ReadFile(file)
	end := len(b) - checksumSize
	if err != nil || end < 0 || !slices.Equal(trailer(b[:end]), b[end:]) {
		return nil
	}

	os.Chtimes(file, time.Time{}, time.Now())
	return b[:end]
}

// Write replaces a file atomically with data and its checksum.
func Write(file string, data []byte) {
	if os.MkdirAll(filepath.Dir(file), 0o777) != nil {
		return
	}
	f, err := os.CreateTemp(filepath.Dir(file), "new-")
	if err != nil {
		return
	}

	if _, err = f.Write(data); err == nil {
		_, err = f.Write(trailer(data))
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
