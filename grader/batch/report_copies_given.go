package batch

// This file collects the code that students were given, which never counts as copied.

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// givenCode returns the Go files that the course, the lab and the guided steps hand out, by their paths in jplag/base.
func (c *Course) givenCode(lab *grader.Lab) ([]submission.SourceFile, error) {
	files, err := goFiles(c.givenFolder(), ".")
	if err != nil {
		return nil, i18n.Errorf("cannot read given = %q: %v", "无法读取 given = %q：%v", c.Given, intake.Cause(err))
	}

	skeletonDir := "."
	if files != nil {
		skeletonDir = "raftlab-skeleton" // the course's files may have the same names
	}
	var exercises fs.FS
	if lab.Submission().HasRaft() {
		exercises = labs.Steps()
	}
	for dir, folder := range map[string]fs.FS{
		skeletonDir: skeletonOf(lab), "raftlab-given": lab.Submission().Given, "raftlab-steps": exercises,
	} {
		more, err := goFiles(folder, dir)
		if err != nil {
			return nil, err
		}
		files = append(files, more...)
	}
	slices.SortFunc(files, func(a, b submission.SourceFile) int { return strings.Compare(a.Path, b.Path) })
	return files, nil
}

// parseGiven prepares the result of givenCode for the comparison.
func parseGiven(files []submission.SourceFile) *similar.Given {
	tutorial, _ := goFiles(labs.Steps(), ".") // the files are embedded
	given := new(similar.Given)
	given.Add(files)
	given.SetTutorial(tutorial)
	return given
}

// givenFolder returns the folder that the setting "given" names, or nil.
func (c *Course) givenFolder() fs.FS {
	switch {
	case c.givenFiles != nil:
		return c.givenFiles.FS()
	case c.Given != "":
		return os.DirFS(c.Given)
	}
	return nil
}

// skeletonOf returns the lab's skeleton, or nil. A lab may inherit one that its students didn't start from: for other
// packages, as kvsrv does from kv, or for another API, if the lab has its own adapter.
func skeletonOf(lab *grader.Lab) fs.FS {
	if own, err := labs.Skeleton(lab.Files()); err == nil {
		return own
	}
	if _, err := fs.Stat(lab.Files(), "adapter/main.go.txt"); err == nil {
		return nil
	}

	skeleton, err := labs.Skeleton(lab.Starter())
	if err != nil || len(lab.Packages) == 0 {
		return nil
	}
	if _, err := fs.Stat(skeleton, lab.Packages[0]); err != nil {
		return nil
	}
	return skeleton
}

// goFiles returns the Go files of a folder, which may be nil, with paths below dir. A file x.go.txt counts as x.go.
func goFiles(folder fs.FS, dir string) (files []submission.SourceFile, err error) {
	if folder == nil {
		return nil, nil
	}
	err = fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
		plain := strings.TrimSuffix(name, ".txt")
		if err != nil || d.IsDir() || path.Ext(plain) != ".go" {
			return err
		}
		data, err := fs.ReadFile(folder, name)
		if len(data) > 0 {
			files = append(files, submission.SourceFile{Path: path.Join(dir, plain), Data: data})
		}
		return err
	})
	return files, err
}

// starter returns how much of the class's starter code givenCode knows. Only the `results` of the programs that ran show
// which course they were written for.
func (c *Course) starter(lab *grader.Lab, results []*grader.Result) similar.Starter {
	if c.givenFolder() != nil {
		return similar.Declared
	}

	isCheckout := func(res *grader.Result) bool { return res.Edition != "" && res.Edition != courseyear.Own }
	if skeletonOf(lab) == nil || results == nil || slices.ContainsFunc(results, isCheckout) {
		return similar.Unknown
	}
	return similar.Skeleton
}
