package student

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// hasFolderFor reports whether dir has a subfolder for a package under the name of any course year, such as raft1.
func hasFolderFor(dir, pkg string) bool {
	return slices.ContainsFunc(courseyear.Folders(pkg), func(name string) bool { return isDir(filepath.Join(dir, name)) })
}

// packageNamed returns the package that a word on the command line stands for, such as "kvraft" for "KVRaft1".
func packageNamed(word string) string { return courseyear.Package(strings.ToLower(word)) }
