package student

// This file finds a bundled lab: a course's own lab that students receive inside their code's folder. initbundle.go
// writes it.
//
// A student can edit a bundled lab, so a grade must never depend on one. It is therefore used only by a command that
// a person types inside the folder. The lab is ignored if the command names the folder, as an instructor does, or
// writes results for a program, as an autograder does. "grade batch" never looks for one.

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// bundledLabDir is the folder of a bundled lab. Because of the underscore, Go and the grader don't take the Go files
// in it for the student's code.
const bundledLabDir = "_lab"

// findBundledLab returns the path of the lab that is bundled with the checkout, or "".
func (co *checkout) findBundledLab() string {
	for _, dir := range append([]string{co.dir}, co.parents...) {
		if lab := filepath.Join(dir, bundledLabDir); isLabDir(lab) {
			return lab
		}
	}
	return ""
}

func isLabDir(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "lab.star"))
	return err == nil
}

// writesForProgram reports whether the command writes its results for a program, such as an autograder.
func (c *Commands) writesForProgram() bool { return c.JSON || c.HasFormats }

// chooseBundledLab returns the choice of the checkout's bundled lab, or nil if there is none or the command must not
// use it. dirs and words are the positional arguments that are folders, and those that aren't.
func (c *Commands) chooseBundledLab(co *checkout, dirs, words []string) (*labChoice, error) {
	path := co.findBundledLab()
	if path == "" || c.Lab != "" || len(dirs) > 0 || c.writesForProgram() {
		return nil, nil
	}
	lab, err := c.OpenLab(path)
	if err != nil {
		return nil, err
	}

	namesBuiltinLab := func(word string) bool { return partNamed(lab, word) == nil && co.labNamed(word) != nil }
	if slices.ContainsFunc(words, namesBuiltinLab) {
		return nil, nil
	}

	choice := &labChoice{lab: lab, name: path, args: words, bundled: true, checkout: co}
	if root := filepath.Dir(path); root != co.dir {
		choice.args = append(slices.Clone(words), root)
	}
	choice.note = i18n.Sprintf("Using the lab %s from %s", "使用 %[2]s 中的实验 %[1]s", session.Printable(lab.Name), path)
	return choice, nil
}

// ignoredLabNote returns the note for a built-in lab that was chosen although the checkout has a bundled lab at path.
func ignoredLabNote(builtin, path string) i18n.Text {
	return i18n.Sprintf(
		"Using the built-in lab %s, not the lab in %s. If this is your own folder, you can pass --lab %[2]s",
		"使用内置实验 %s，而不是 %s 中的实验。如果这是你自己的文件夹，可以加上 --lab %[2]s",
		builtin, shell.Quote(path))
}

// bundledLabLine returns the line below the points that says whether they come from the checkout's bundled lab. It
// returns "" if there is no such lab, or if --lab names a folder.
func (c *Commands) bundledLabLine(g *grading) string {
	switch {
	case g.choice == nil:
		return ""
	case g.choice.bundled:
		return c.Tr("  These are the tests of the lab %s from %s.\n", "  以上是 %[2]s 中的实验 %[1]s 的测试。\n",
			session.Printable(g.lab.Name), g.choice.name)
	case g.choice.ignoredLab != "":
		return c.Tr("  These are the tests of the built-in lab %s, not of the lab in %s.\n",
			"  以上是内置实验 %s 的测试，不是 %s 中的实验的测试。\n", g.lab.Name, shell.Quote(g.choice.ignoredLab))
	}
	return ""
}
