package student

// This file implements "grade init" for a folder that has a learner's Raft already. It adds the program for "go run ."
// if the folder lacks it, and a lab that needs nothing but that Raft, such as kv.

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path"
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
	for _, pattern := range []string{"go.mod", "*.go", "*.md", "*/*.go", "handout/*.md"} {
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

// extend adds to a learner's folder what it lacks. If it is another kind of folder, or lacks nothing, extend returns the
// error notEmpty.
func (c *Commands) extend(dir string, notEmpty error) error {
	lab, _ := labWithSkeleton(cmp.Or(c.Lab, labs.Names[0]))
	needsOnlyRaft := slices.Equal(lab.reuses, []string{"raft/"})
	if dir == "" || (lab.name != labs.Names[0] && !needsOnlyRaft) {
		return notEmpty
	}
	folder, err := readLabFolder(os.DirFS(dir))
	if err != nil || !realcluster.IsLabFolder(folder) {
		return notEmpty
	}

	existing := maps.Clone(folder)
	added := make(map[string]string)
	if needsOnlyRaft {
		added, err = missingLabFiles(lab.name, folder)
		if err != nil {
			return errNoSkeleton(err)
		}
		maps.Copy(folder, added)
	}
	addsLab := len(added) > 0

	// The lab doesn't need the program, so a conflict with the program doesn't keep a learner from the lab.
	program, conflict := realcluster.Additions(folder)
	maps.Copy(added, program)
	switch {
	case conflict != nil && !addsLab:
		return conflict
	case len(added) == 0:
		return notEmpty
	}
	if err := checkSpellings(os.DirFS(dir), existing, added); err != nil {
		return err
	}

	var edits []safewrite.Edit
	for _, name := range slices.Sorted(maps.Keys(added)) {
		file := filepath.Join(dir, filepath.FromSlash(name))
		edits = append(edits, safewrite.Update(file, []byte(existing[name]), []byte(added[name])))
	}
	if err := c.disk.Apply(edits...); err != nil {
		return errNoSkeleton(err)
	}

	if conflict != nil {
		c.Note("Note: %v.\n", "注意：%v。\n", i18n.Message(conflict))
	}
	if c.JSON {
		return session.WriteJSON(c.Stdout, initJSON{Dir: dir})
	}

	if addsLab {
		return c.printAddedLab(dir)
	}
	c.Print("Added a program that runs your code as a real cluster. README.md explains it. To start it:\n\n%s    go run .\n",
		"已添加一个程序，它把你的代码作为真正的集群运行，说明见 README.zh.md。启动方法：\n\n%s    go run .\n", cdLine(dir))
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

// missingLabFiles returns a lab's packages and handouts, except those that the folder has.
func missingLabFiles(name string, folder map[string]string) (map[string]string, error) {
	lab, _ := labs.Named(name)
	skeleton, err := labs.Skeleton(lab)
	if err != nil {
		return nil, err
	}
	skeleton, err = withHandouts(name, skeleton)
	if err != nil {
		return nil, err
	}
	files, err := readLabFolder(skeleton)
	if err != nil {
		return nil, err
	}

	// Learners rename and split their files, so a package is added as a whole or not at all.
	dirs := make(map[string]bool)
	for file := range folder {
		dirs[path.Dir(file)] = true
	}
	hasLab := dirs[path.Dir(labs.FirstFile(lab))]
	maps.DeleteFunc(files, func(file, _ string) bool {
		if path.Dir(file) == "handout" {
			_, exists := folder[file]
			return exists || hasLab
		}
		return dirs[path.Dir(file)]
	})
	return files, nil
}

// printAddedLab tells the learner how to begin the lab that was added to dir.
func (c *Commands) printAddedLab(dir string) error {
	lab, err := c.OpenLab(c.Lab)
	if err != nil {
		return err
	}
	c.Print("Added the lab %s, which runs on your Raft. Its handout is %s.\n",
		"已添加实验 %s，它运行在你的 Raft 上。实验说明见 %s。\n", c.Lab, filepath.Join(dir, handoutFile(c.Lab, c.Lang)))
	c.Print("Your code goes into %s. To test it:\n\n%s    %s\n", "请在 %s 里编写代码。测试方法：\n\n%s    %s\n",
		firstFile(lab, dir), cdLine(dir), c.firstPartCommand(lab)+c.LangFlag())
	c.Print("\nTo test only your Raft, or to go on with its steps, you now need --lab %s.\n",
		"\n从现在起，要单独测试你的 Raft 或继续它的步骤，需要加上 --lab %s。\n", labs.Names[0])
	return nil
}
