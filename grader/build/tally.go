package build

import (
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader/submission"
)

// tallyDir gets an empty file for each different program that Build compiles or finds in a cache. Only make test
// sets it, with the linker's flag -X, to keep the quick tests within their budget of servers.
var tallyDir string

func tally(t *submission.Tree) {
	if tallyDir != "" {
		os.WriteFile(filepath.Join(tallyDir, t.Hash()), nil, 0o666)
	}
}
