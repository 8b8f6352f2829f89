//go:build !unix

package safewrite

import (
	"io/fs"
	"os"
)

// keepOwner does nothing. On Windows, a file inherits its access rights from its folder.
func keepOwner(*os.File, fs.FileInfo) {}
