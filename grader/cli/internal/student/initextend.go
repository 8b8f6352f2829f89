package student

// This file implements "grade init" for a folder that has a learner's Raft already. It adds a lab of labs.Path, and the
// program for "go run ." if that is missing or outdated.

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

// withCluster returns the skeleton with the program for "go run .". A course's skeleton that has other support
// packages, or its own program, stays as it is.
func withCluster(skeleton fs.FS) (fs.FS, error) {
	folder, err := readLabFolder(skeleton)
	if err != nil || !realcluster.IsLabFolder(folder) {
		return skeleton, err
	}
	additions, conflict := realcluster.Additions(folder)
	if conflict != nil {
		return skeleton, nil
	}

	files, err := readSkeleton(skeleton)
	if err != nil {
		return nil, err
	}
	for name, text := range additions {
		files[name] = []byte(text)
	}
	return skeletonFS(files)
}

// readLabFolder returns the files that decide what can be added to a folder: go.mod, and the Go files and documents at
// its top and one level below.
func readLabFolder(folder fs.FS) (map[string]string, error) {
	files := make(map[string]string)
	for _, pattern := range []string{"go.mod", "*.go", "*.md", "*/*.go", handoutDir + "/*.md"} {
		names, _ := fs.Glob(folder, pattern) // the patterns are valid
		for _, name := range names {
			if strings.HasPrefix(name, ".") || strings.Contains(name, "/.") {
				continue // a hidden file, such as an editor's lock file
			}
			text, err := fs.ReadFile(folder, name)
			if err != nil {
				return nil, err
			}
			files[name] = string(text)
		}
	}
	return files, nil
}

// isLearnerFolder reports whether dir started from one of our skeletons, so that labs can be added to it.
func isLearnerFolder(dir string) bool {
	folder, err := readLabFolder(os.DirFS(dir))
	return err == nil && realcluster.IsLabFolder(folder)
}

// extend adds to a learner's folder what it lacks. For another kind of folder, it returns the error notEmpty.
func (c *Commands) extend(dir string, notEmpty error) error {
	isOnPath := slices.Contains(labs.Path, c.Lab)
	switch parent := filepath.Join(dir, ".."); {
	case dir == "" || (c.Lab != "" && !isOnPath):
		return notEmpty
	case isLearnerFolder(dir):
	case isOnPath && isLearnerFolder(parent):
		return i18n.Errorf("%s is inside your lab's folder. To add the lab there: %s",
			"%s 在你的实验文件夹里面。要把实验添加到那个文件夹：%s", dir, c.addLabCommand(c.Lab, parent))
	default:
		return notEmpty
	}

	existing, err := readLabFolder(os.DirFS(dir))
	if err != nil {
		return errNoSkeleton(err)
	}
	addition := &labAddition{}
	if isOnPath {
		addition, err = c.planLab(dir, existing)
		if err != nil {
			return err
		}
	}

	// A lab doesn't need the program, so a conflict with the program doesn't keep a learner from the lab.
	folder := maps.Clone(existing)
	maps.Copy(folder, addition.files)
	program, conflict := realcluster.Additions(folder)
	conflict = cmp.Or(conflict, realcluster.BlockedUpdate(folder))
	written := make(map[string]string)
	maps.Copy(written, addition.files)
	maps.Copy(written, program)
	switch {
	case len(written) > 0:
	case conflict != nil:
		return conflict
	case isOnPath:
		return i18n.Errorf("the folder %s has the lab %s already. To test it: %s", "文件夹 %s 里已经有实验 %s。测试方法：%s",
			dir, c.Lab, "grade --lab "+c.Lab+folderSuffix(addition.lab, dir)+c.LangFlag())
	default:
		return notEmpty
	}
	if err := c.writeAdditions(dir, existing, written, addition.moved); err != nil {
		return err
	}

	if conflict != nil {
		c.Note("Note: %v.\n", "注意：%v。\n", i18n.Message(conflict))
	}
	if c.JSON {
		return session.WriteJSON(c.Stdout, initJSON{Dir: dir})
	}
	if len(addition.files) > 0 {
		c.printAddedLab(addition, dir)
		return nil
	}
	if realcluster.IsOutdated(existing) {
		c.Print("Updated the program that runs your code as a real cluster. README.md explains it. To start it:\n\n%s    go run .\n",
			"已更新把你的代码作为真正的集群运行的程序，说明见 README.zh.md。启动方法：\n\n%s    go run .\n", cdLine(dir))
		return nil
	}
	c.Print("Added a program that runs your code as a real cluster. README.md explains it. To start it:\n\n%s    go run .\n",
		"已添加一个程序，它把你的代码作为真正的集群运行，说明见 README.zh.md。启动方法：\n\n%s    go run .\n", cdLine(dir))
	return nil
}

// writeAdditions makes all changes to dir, or none. existing and written have the contents of files, and moved has the
// new paths of existing files.
func (c *Commands) writeAdditions(dir string, existing, written, moved map[string]string) error {
	if err := checkSpellings(os.DirFS(dir), existing, written); err != nil {
		return err
	}
	onDisk := func(name string) string { return filepath.Join(dir, filepath.FromSlash(name)) }

	// The copies come first, so that a crash in between loses no code.
	var edits []safewrite.Edit
	for _, name := range slices.Sorted(maps.Keys(moved)) {
		if to, code := onDisk(moved[name]), []byte(existing[name]); !hasContents(to, code) {
			edits = append(edits, safewrite.Add(to, code))
		}
		if _, isReplaced := written[name]; !isReplaced {
			edits = append(edits, safewrite.Delete(onDisk(name)))
		}
	}
	for _, name := range inWritingOrder(written) {
		edits = append(edits, safewrite.Update(onDisk(name), []byte(existing[name]), []byte(written[name])))
	}
	if err := c.disk.Apply(edits...); err != nil {
		return errNoSkeleton(err)
	}
	return nil
}

// checkSpellings returns an error if a file that seems new would replace one of the learner's files. On macOS and
// Windows, README.md is the same file as readme.md.
func checkSpellings(dir fs.FS, existing, added map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(added)) {
		if _, ok := existing[name]; ok {
			continue
		}
		if _, err := fs.Stat(dir, name); err == nil {
			return i18n.Errorf("adding %s would overwrite your file whose path differs only in upper and lower case. "+
				"Rename that file or its folder, and try again",
				"添加 %s 会覆盖你的一个文件，两者的路径只有大小写不同。请重命名那个文件或它所在的文件夹，然后重试", name)
		}
	}
	return nil
}
