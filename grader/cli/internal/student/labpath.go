package student

// This file leads a learner without a course from one lab of labs.Path to the next.

import (
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

// labWithSkeleton returns the built-in lab whose skeleton has the starter code for the named lab. That is the lab
// itself, or one that includes it. The second result is false if there is none.
func labWithSkeleton(name string) (string, bool) {
	for _, lab := range labs.Names {
		files, _ := labs.Named(lab)
		included, _ := labs.IncludedLab(lab)
		if name != "" && (name == lab || name == included) && labs.FirstFile(files) != "" {
			return lab, true
		}
	}
	return "", false
}

// labAfter returns the lab that follows a lab of labs.Path, or "" after the last one.
func labAfter(name string) string {
	next := slices.Index(labs.Path, name) + 1
	if next == len(labs.Path) {
		return ""
	}
	return labs.Path[next]
}

// addLabCommand returns the command that adds a lab to the learner's folder dir.
func (c *Commands) addLabCommand(lab, dir string) string {
	command := "grade init --lab " + lab
	if dir != "." {
		command += " " + shell.Quote(dir)
	}
	return command + c.LangFlag()
}

// newFolderCommand returns the command that creates a lab in a new folder inside parent.
func (c *Commands) newFolderCommand(lab, parent string) string {
	return c.addLabCommand(lab, newFolder(parent, "my"+lab))
}

// folderSuffix returns the end of a command that tests the lab in dir, or "" for the current folder.
func folderSuffix(lab *grader.Lab, dir string) string {
	if dir == "." {
		return ""
	}
	return " " + shell.Quote(folderArg(lab, dir))
}

// nextLab returns the command that begins the lab after the one that has just passed, or reports that this was the last
// lab. Both results are zero for a part of a lab, and for the students of a course, whose instructor decides what comes
// next.
func (c *Commands) nextLab(g *grading) (command string, isLast bool) {
	if g.choice.bundled || g.course != nil || !isBuiltinLab(c.Lab) || g.spec.Match != nil || len(g.spec.Parts) > 0 {
		return "", false
	}
	if n, _ := g.currentExercise(); n > 0 {
		return "", false // the finale adds the next lab to this folder, and shows its own command
	}
	co := g.choice.checkout
	if !slices.Contains(labs.Path, g.lab.Name) || co.Year() != nil {
		return "", false
	}

	next := labAfter(g.lab.Name)
	if next == "" {
		return "", true
	}
	return c.beginCommand(co, next), false
}

// beginCommand returns the command with which a learner begins a lab, after an earlier one in the checkout.
func (c *Commands) beginCommand(co *checkout, lab string) string {
	root := co.dir
	if len(co.parents) > 0 {
		root = co.parents[len(co.parents)-1]
	}

	// The edition alone doesn't tell, because another lab may have a package of the same name.
	l := co.Labs[slices.Index(labs.Names, lab)]
	hasLab := l.Edition() != nil && (l.Code.Begun(nil, root) || !isLearnerFolder(root))
	switch {
	case hasLab:
		return "grade --lab " + lab + folderSuffix(l.Open(), co.archive.userPath(root)) + c.LangFlag()
	case co.archive != nil:
		return c.addLabCommand(lab, ".") + c.Tr(" (in the unpacked folder)", "（在解压后的文件夹里）")
	case isLearnerFolder(root):
		return c.addLabCommand(lab, root)
	}
	// The code is in the learner's own module, which the imports of a skeleton don't fit.
	return c.newFolderCommand(lab, filepath.Join(root, ".."))
}
