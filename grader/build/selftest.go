package build

import (
	"embed"
	"io/fs"

	"github.com/raftlab/raftlab/grader/submission"
)

//go:embed internal/selftest/raft.go internal/selftest/adapter
var selfTestFiles embed.FS

// prepareSelfTest returns the source tree of the small server in internal/selftest, which tests whether a Go release
// works with the grader. Compiling this tree also puts the standard library into the build cache.
func prepareSelfTest(goVersion string) (*submission.Tree, error) {
	lab := selfTestLab()
	return submission.Prepare(submission.Source{Files: lab.Files, Dir: ".", Lab: lab, GoVersion: goVersion})
}

func selfTestLab() submission.Lab {
	files, err := fs.Sub(selfTestFiles, "internal/selftest")
	if err != nil {
		panic(err) // fs.Sub fails only for an invalid name
	}
	return submission.Lab{Packages: []string{"raft"}, Files: files}
}
