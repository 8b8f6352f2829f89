package build

import (
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/submission"
)

// tallyDir, if not empty, is a folder in which Build creates one empty file for each distinct source tree, even if the
// module is cached. Only "make test" sets tallyDir, with the linker's flag -X. Afterwards, "make test" counts the
// files, and fails if the quick tests built too many different servers.
var tallyDir string

func tally(t *submission.Tree) {
	if tallyDir != "" {
		os.WriteFile(filepath.Join(tallyDir, t.Hash()), nil, 0o666)
	}
}
