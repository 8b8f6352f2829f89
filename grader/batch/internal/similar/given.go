package similar

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
)

// Given is the code that students received, which [Read] leaves out. The zero value has no code.
type Given struct {
	code         Code
	files        map[string]bool // the results of withUnixLines
	tutorial     map[string]bool // the names of the tutorial's functions
	tutorialCode Code
}

// Add adds the files to the given code.
func (g *Given) Add(files []submission.SourceFile) {
	if g.files == nil {
		g.files = make(map[string]bool)
	}
	for _, f := range files {
		g.files[withUnixLines(f.Data)] = true
		g.code.addFile(parseFile(f.Path, f.Data))
	}
	g.code.compact()
}

func (g *Given) hasFile(data []byte) bool { return g.files[withUnixLines(data)] }

// withUnixLines undoes the conversion of line endings that Git makes on Windows.
func withUnixLines(data []byte) string { return strings.ReplaceAll(string(data), "\r\n", "\n") }

// SetTutorial names the finished program of the guided steps. They dictate each function down to a few lines, so
// independent answers match each other even where they differ from our solution. In a program that follows the
// tutorial, its functions are therefore left out by name.
func (g *Given) SetTutorial(files []submission.SourceFile) {
	g.tutorial = make(map[string]bool)
	for _, f := range files {
		fset, file := parseFile(f.Path, f.Data)
		addFunctionNames(g.tutorial, file)
		g.tutorialCode.addFile(fset, file)
	}
	g.tutorialCode.compact()
}

func addFunctionNames(names map[string]bool, file *ast.File) {
	for _, d := range file.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok {
			names[fn.Name.Name] = true
		}
	}
}

// minTutorialShare is the share of the tutorial's function names from which a program counts as following it. Other
// Rafts have about a third of them, such as Start and persist.
const minTutorialShare = 0.6

// minTutorialWindows is more than an untouched skeleton has in common with the tutorial.
const minTutorialWindows = 200

// removeFrom removes the given code from c, which declares functions with the given names. It first records
// how much of c is the tutorial.
func (g *Given) removeFrom(c *Code, names map[string]bool) {
	matching := 0
	for _, w := range c.windows {
		if g.tutorialCode.has(w.hash) {
			matching++
		}
	}
	c.TutorialPercent = 100 * matching / max(1, len(c.windows))
	c.FollowsTutorial = matching >= minTutorialWindows && c.TutorialPercent > 50

	c.windows = c.without(c.windows, g.code.has)

	found := 0
	for name := range g.tutorial {
		if names[name] {
			found++
		}
	}
	if found > 0 && float64(found) >= minTutorialShare*float64(len(g.tutorial)) {
		c.FollowsTutorial = true
		c.windows = slices.DeleteFunc(c.windows, func(w window) bool { return g.tutorial[c.functions[w.function].Name] })
	}
}
