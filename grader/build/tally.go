package build

import (
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/submission"
)

// tallyDir lets "make test" count how many different servers the quick tests build, and fail if there are too many.
// "make test" sets it to a folder, with the linker's flag -X. Otherwise it is "".
var tallyDir string

// tally creates an empty file in tallyDir that is named after the hash of t, so each distinct source tree counts once.
func tally(t *submission.Tree) {
	if tallyDir != "" {
		os.WriteFile(filepath.Join(tallyDir, t.Hash()), nil, 0o666)
	}
}
