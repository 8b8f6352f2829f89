package student

// This file decides which files a lab adds to a learner's folder. None of them replaces the learner's code.

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
	"github.com/raftlab/raftlab/labs/kit"
)

// A labAddition describes the changes that add a lab to a folder. Its paths are relative to that folder.
type labAddition struct {
	lab   *grader.Lab
	isNew bool              // the folder doesn't have the lab yet; otherwise, only missing files are added
	files map[string]string // the contents of the new files
	moved map[string]string // the new paths of another lab's files that are in the way
	kept  []string          // the learner's packages that stay, although the lab comes with a different version
}

// planLab returns the changes that add the lab c.Lab to dir. existing has the result of readLabFolder.
func (c *Commands) planLab(dir string, existing map[string]string) (*labAddition, error) {
	lab, err := c.OpenLab(c.Lab)
	if err != nil {
		return nil, err
	}
	a := &labAddition{lab: lab, isNew: !lab.Submission().Begun(nil, dir)}
	skeleton, err := skeletonFiles(c.Lab)
	if err != nil {
		return nil, errNoSkeleton(err)
	}

	staying := maps.Clone(existing)
	if pkg := lab.Packages[0]; a.isNew && !isUntouched(pkg, existing, skeleton) {
		a.moved, err = moveNamesake(dir, pkg, existing)
		if err != nil {
			return nil, err
		}
		maps.DeleteFunc(staying, func(name, _ string) bool { return a.moved[name] != "" })
	}

	a.files, err = missingFiles(skeleton, staying)
	if err != nil {
		return nil, errNoSkeleton(err)
	}
	if a.isNew {
		a.kept = keptPackages(skeleton, staying)
	}
	return a, nil
}

// moveNamesake returns new paths for the files in dir's package pkg, which a new lab needs for its code. That succeeds
// only if they belong to another lab: the lock of kvlock moves to kvsrv/lock, where MIT's course has it, and where the
// grader finds it too. A package that other code imports isn't moved.
func moveNamesake(dir, pkg string, existing map[string]string) (map[string]string, error) {
	builtins, err := courselabs.Builtins()
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(builtins, func(b courselabs.Builtin) bool {
		return b.Code.Packages[0] == pkg && b.Code.Begun(nil, dir)
	})
	if i < 0 {
		return nil, i18n.Errorf("the lab needs the folder %s, but yours lacks the functions that the tests call. "+
			"If it is your code for this lab, declare them as the handout does. Otherwise, rename the folder, and try again",
			"这个实验要使用文件夹 %s，但你的同名文件夹里没有测试要调用的函数。"+
				"如果它就是你为这个实验写的代码，请按实验说明声明这些函数。否则请把文件夹改名，然后重试", pkg)
	}

	parent := builtins[i].Code.Packages[1]
	moved := make(map[string]string)
	for _, name := range slices.Sorted(maps.Keys(existing)) {
		if strings.Contains(existing[name], strconv.Quote(path.Join(realcluster.Module, pkg))) {
			// After a move, this import would refer to the new lab's package.
			return nil, i18n.Errorf("the lab needs the folder %s, but %s imports your package there. "+
				"Move that package to %s, update the import, and try again",
				"这个实验要使用文件夹 %s，但 %s 导入了你放在那里的包。请把这个包移到 %s，修改导入路径，然后重试",
				pkg, name, path.Join(parent, pkg))
		}
		if path.Dir(name) == pkg {
			moved[name] = path.Join(parent, name)
		}
	}
	return moved, nil
}

// skeletonFiles returns a built-in lab's skeleton and handouts, in the form of readLabFolder.
func skeletonFiles(name string) (map[string]string, error) {
	lab, _ := labs.Named(name)
	skeleton, err := labs.Skeleton(lab)
	if err != nil {
		return nil, err
	}
	skeleton, err = withHandouts(name, skeleton)
	if err != nil {
		return nil, err
	}
	return readLabFolder(skeleton)
}

// missingFiles returns the files of a skeleton that a folder needs.
func missingFiles(skeleton, folder map[string]string) (map[string]string, error) {
	raft, err := labs.Skeleton(labs.Raft())
	if err != nil {
		return nil, err
	}
	isInRaft := func(name string) bool {
		_, err := fs.Stat(raft, name)
		return err == nil
	}

	missing := maps.Clone(skeleton)
	maps.DeleteFunc(missing, func(name, _ string) bool {
		dir := path.Dir(name)
		extendsRaftsPackage := isInRaft(dir) && !isInRaft(name) // such as tester/clnt.go
		if dir == handoutDir || extendsRaftsPackage || isUntouched(dir, folder, skeleton) {
			_, exists := folder[name]
			return exists
		}
		return true // learners rename and split their files, so nothing is added to a package that they have changed
	})
	return missing, nil
}

// keptPackages returns the packages of a skeleton that the folder has in another version. It omits the earlier labs,
// which are expected to differ, and the packages that the grader replaces anyway.
func keptPackages(skeleton, folder map[string]string) []string {
	differing := maps.Clone(skeleton)
	maps.DeleteFunc(differing, func(name, text string) bool { return path.Ext(name) != ".go" || folder[name] == text })

	folders := foldersOf(folder)
	return slices.DeleteFunc(foldersOf(differing), func(dir string) bool {
		return !slices.Contains(folders, dir) || slices.Contains(labs.Path, dir) || slices.Contains(kit.Framework(), dir)
	})
}

// foldersOf returns the sorted folders that contain the given files.
func foldersOf(files map[string]string) []string {
	dirs := make(map[string]bool)
	for name := range files {
		dirs[path.Dir(name)] = true
	}
	return slices.Sorted(maps.Keys(dirs))
}
