package student

// This file leads a learner without a course from one built-in lab to the next.

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

// A pathLab is a built-in lab with a handout and a skeleton. Its fields come from lines such as "Folder: mykv" at the
// top of its skeleton.txtar.
type pathLab struct {
	name   string
	folder string   // "Folder": the folder that the handouts' commands use
	reuses []string // "Reuses": the folders that the learner copies from earlier labs

	// A lab can include a smaller lab that has no handout, as kvlock includes kvsrv. Otherwise, these fields are "".
	firstFile string // "Start with": the smaller lab's first file
	firstLab  string // the smaller lab, which is named like that file's folder
}

// labPath lists the labs in the order in which a learner does them.
var labPath = readLabPath()

func readLabPath() []pathLab {
	var all []pathLab
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		data, err := fs.ReadFile(files, "skeleton.txtar")
		if err != nil {
			continue // this lab only grades a course's checkout
		}

		header := make(map[string]string)
		for line := range strings.Lines(string(txtar.Parse(data).Comment)) {
			key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			header[key] = value
		}
		l := pathLab{
			name: name, folder: header["Folder"], reuses: strings.Fields(header["Reuses"]), firstFile: header["Start with"],
		}
		l.firstLab, _, _ = strings.Cut(l.firstFile, "/")
		all = append(all, l)
	}
	return all
}

// pathIndex returns the position of a lab in labPath, or -1.
func pathIndex(name string) int {
	return slices.IndexFunc(labPath, func(l pathLab) bool { return l.name == name })
}

// labWithSkeleton returns the lab whose skeleton has the starter code for the named lab. The second result is false if
// there is none.
func labWithSkeleton(name string) (pathLab, bool) {
	for _, l := range labPath {
		if name != "" && (name == l.name || name == l.firstLab) {
			return l, true
		}
	}
	return pathLab{}, false
}

// initCommand returns the command that creates the lab's folder inside parent.
func (l pathLab) initCommand(parent string) string {
	return "grade init --lab " + l.name + " " + shell.Quote(filepath.Join(parent, l.folder))
}

// nextLabLine returns a line that names the next lab if res is a full score, and otherwise "". It is always "" for the
// students of a course, whose instructor decides what comes next.
func (c *Commands) nextLabLine(g *grading, res *grader.Result) string {
	if c.JSON || g.choice == nil || g.choice.bundled || g.course != nil || !isBuiltinLab(c.Lab) {
		return ""
	}
	if res.Status != grader.Passed || g.spec.Match != nil || len(g.spec.Parts) > 0 {
		return ""
	}
	if n, _ := g.currentExercise(); n > 0 {
		return "" // the finale adds the next lab to this folder, and shows its own command
	}
	co := g.choice.checkout
	current, ok := labWithSkeleton(g.lab.Name)
	if !ok || co.Year() != nil {
		return ""
	}

	root := co.dir
	if len(co.parents) > 0 {
		root = co.parents[len(co.parents)-1]
	}
	if co.archive != nil {
		root = co.archive.file
	}
	next := pathIndex(current.name)
	if g.lab.Name == current.name {
		next++
	}
	if next == len(labPath) {
		return c.Tr("\n  You have finished the last lab.\n", "\n  你已经完成了最后一个实验。\n")
	}

	// The handouts expect the labs' folders side by side. But the learner may already be in a later lab's folder, and
	// have graded the code that they copied there.
	command := labPath[next].initCommand(filepath.Join(root, ".."))
	for _, l := range co.Labs {
		if l.Name == labPath[next].name && l.Edition() != nil {
			command = co.command(l)
		}
	}
	return c.Tr("\n  Next lab: %s\n", "\n  下一个实验：%s\n", command+c.LangFlag())
}
