// Package archive recognizes the format of an archive, and decodes the names of its files. Neither can be taken on
// trust: students rename archives or forget tar's flag z, and Windows writes names in the computer's code page.
package archive

import (
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"strings"
)

// The formats that grade can unpack.
const (
	Zip    = "zip"
	Tar    = "tar"
	TarGz  = "tar.gz"
	TarBz2 = "tar.bz2"
)

// HeadSize is the number of bytes that Detect needs from the start of a file.
const HeadSize = 64 << 10

// signatures lists the first bytes of formats. Those that grade can't unpack are here so that errors can name them.
var signatures = []struct{ format, prefix string }{
	{Zip, "PK\x03\x04"},
	{TarBz2, "BZh"}, // looking for the tar would take a whole block, which can exceed HeadSize
	{"rar", "Rar!\x1a\x07"},
	{"7z", "7z\xbc\xaf\x27\x1c"},
	{"xz", "\xfd7zXZ\x00"},
	{"zstd", "\x28\xb5\x2f\xfd"},
}

// Detect returns the format of the archive that starts with head, such as Zip or "rar", or "" if it is unknown.
func Detect(head []byte) string {
	if isTar(bytes.NewReader(head)) {
		return Tar
	}
	if z, err := gzip.NewReader(bytes.NewReader(head)); err == nil && isTar(z) {
		return TarGz
	}
	for _, s := range signatures {
		if bytes.HasPrefix(head, []byte(s.prefix)) {
			return s.format
		}
	}
	return ""
}

func isTar(r io.Reader) bool {
	const offset, posix, gnu = 257, "ustar\x0000", "ustar  \x00"
	header := make([]byte, offset+len(posix))
	_, err := io.ReadFull(r, header)
	magic := string(header[offset:])
	return err == nil && (magic == posix || magic == gnu)
}

// CanUnpack reports whether grade can unpack archives of the given format.
func CanUnpack(format string) bool { return slices.Contains([]string{Zip, Tar, TarGz, TarBz2}, format) }

// ByName returns the format that a file's extension claims, or "" if grade can't unpack it.
func ByName(name string) string {
	name = strings.ToLower(name)
	switch {
	case strings.HasSuffix(name, ".zip"):
		return Zip
	case strings.HasSuffix(name, ".tar.gz"), strings.HasSuffix(name, ".tgz"):
		return TarGz
	case strings.HasSuffix(name, ".tar.bz2"), strings.HasSuffix(name, ".tbz2"):
		return TarBz2
	case strings.HasSuffix(name, ".tar"):
		return Tar
	}
	return ""
}
