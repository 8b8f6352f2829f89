package build

import (
	"embed"
	"io/fs"

	"github.com/raftlab/raftlab/grader/submission"
)

//go:embed selftest/raft.go selftest/adapter
var selfTestFiles embed.FS

// prepareSelfTest returns the tree of the server in package selftest. Compiling it also
// compiles the standard library.
func prepareSelfTest(goVersion string) (*submission.Tree, error) {
	lab := selfTestLab()
	return submission.Prepare(submission.Source{Files: lab.Files, Dir: ".", Lab: lab, GoVersion: goVersion})
}

func selfTestLab() submission.Lab {
	files, err := fs.Sub(selfTestFiles, "selftest")
	if err != nil {
		panic(err) // the name is a constant
	}
	return submission.Lab{Packages: []string{"raft"}, Files: files}
}
