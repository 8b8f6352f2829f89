package student

// This file implements "grade init" for a folder that has a learner's Raft already. It adds the program for "go run .",
// which folders from earlier releases lack, and with --lab kv also that lab.

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/class/disk"
	"github.com/raftlab/raftlab/internal/command/cli"
	"github.com/raftlab/raftlab/internal/learn/realcluster"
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
	if dir == "" || !slices.Contains([]string{"", "raft", "kv"}, c.Lab) {
		return notEmpty
	}
	folder, err := readLabFolder(os.DirFS(dir))
	if err != nil || !realcluster.IsLabFolder(folder) {
		return notEmpty
	}

	added := make(map[string]string)
	if c.Lab == "kv" {
		added, err = missingKVFiles(folder)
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
	for _, name := range slices.Sorted(maps.Keys(added)) {
		if err := disk.Write(filepath.Join(dir, filepath.FromSlash(name)), []byte(added[name])); err != nil {
			return errNoSkeleton(err)
		}
	}

	if conflict != nil {
		c.Note("Note: %v.\n", "注意：%v。\n", i18n.Message(conflict))
	}
	if c.JSON {
		return cli.WriteJSON(c.Stdout, initJSON{Dir: dir})
	}
	c.printExtended(dir, addsLab)
	return nil
}

// missingKVFiles returns the key/value lab's packages and handouts, except those that the folder has.
func missingKVFiles(folder map[string]string) (map[string]string, error) {
	lab, _ := labs.Named("kv")
	skeleton, err := labs.Skeleton(lab)
	if err != nil {
		return nil, err
	}
	skeleton, err = withHandouts("kv", skeleton)
	if err != nil {
		return nil, err
	}
	files, err := readLabFolder(skeleton)
	if err != nil {
		return nil, err
	}

	// Learners rename and split their files, so a package is added as a whole or not at all.
	dirs := make(map[string]bool)
	for name := range folder {
		dirs[path.Dir(name)] = true
	}
	maps.DeleteFunc(files, func(name, _ string) bool {
		if path.Dir(name) == "handout" {
			_, exists := folder[name]
			return exists || dirs["kv"]
		}
		return dirs[path.Dir(name)]
	})
	return files, nil
}

func (c *Commands) printExtended(dir string, addedLab bool) {
	if !addedLab {
		c.Print("Added a program that runs your code as a real cluster. README.md explains it. To start it:\n\n%s    go run .\n",
			"已添加一个程序，它把你的代码作为真正的集群运行，说明见 README.zh.md。启动方法：\n\n%s    go run .\n", cdLine(dir))
		return
	}
	c.Print("Added the lab kv, which runs on your Raft. Its handout is %s.\n",
		"已添加实验 kv，它运行在你的 Raft 上。实验说明见 %s。\n", filepath.Join(dir, handoutFile("kv", c.Lang)))
	c.Print("Your code goes into %s. To test it:\n\n%s    grade --lab kv service%s\n",
		"请在 %s 里编写代码。测试方法：\n\n%s    grade --lab kv service%s\n",
		filepath.Join(dir, "kv", "server.go"), cdLine(dir), c.LangFlag())
}
