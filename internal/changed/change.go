package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// A change is the difference between the working tree and a base revision.
type change struct {
	// files are the added, edited and deleted files, whether committed or not. A renamed file is listed under both
	// names.
	files []string
	tree  fs.FS
	// baseContent returns the contents of a file in the base revision, or "" if the file is new.
	baseContent func(file string) string
	// packages are the folders of the Go packages with tests, such as "grader/sim".
	packages []string
}

// readChange compares the working tree in the folder `root` with the last commit that HEAD and the base revision have
// in common.
func readChange(root, base string) (*change, error) {
	fork, err := commandOutput(root, "git", "merge-base", "--end-of-options", base, "HEAD")
	if err != nil {
		return nil, fmt.Errorf("%w\nName the revision to compare with, such as BASE=origin/main or BASE=HEAD", err)
	}
	fork = strings.TrimSpace(fork)

	tracked, err := commandOutput(root, "git", "diff", "--name-only", "--no-renames", "-z", fork, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := commandOutput(root, "git", "ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return nil, err
	}

	files := strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 })
	slices.Sort(files)
	before := func(file string) string {
		text, _ := commandOutput(root, "git", "show", fork+":"+file) // git show fails for a new file
		return text
	}
	return &change{files: slices.Compact(files), tree: os.DirFS(root), baseContent: before}, nil
}

// testedPackages returns the folders of the Go packages that have tests. It asks the go command, which knows about
// build constraints and nested modules.
func testedPackages() ([]string, error) {
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{slice .ImportPath (len .Module.Path)}}{{end}}"
	out, err := commandOutput(".", cmp.Or(os.Getenv("GO"), "go"), "list", "-e", "-f", format, "./...")
	dirs := strings.Fields(out)
	for i, dir := range dirs {
		dirs[i] = strings.TrimPrefix(dir, "/")
	}
	return dirs, err
}

// expand turns the value of a make variable in table.go into a list, for one changed file. It resolves a placeholder
// such as {package}, and splits any other value at the separator. An empty list means that the make target has nothing
// to test.
func (c *change) expand(value, separator, file string) ([]string, error) {
	switch value {
	case "{package}":
		return c.packageOf(file), nil
	case "{name}":
		if _, err := fs.Stat(c.tree, file); err != nil {
			return nil, nil // the file was deleted
		}
		return []string{strings.TrimSuffix(path.Base(file), path.Ext(file))}, nil
	case "{tests}":
		return testsOf(c.tree, file)
	case "{checks}":
		return acceptanceFilesFor(file), nil
	case "{rows}":
		programs, _ := c.changedRows(file)
		return programs, nil
	case "{attacks}":
		_, attacks := c.changedRows(file)
		return attacks, nil
	}
	return strings.Split(value, separator), nil
}

// packageOf returns the nearest package with tests at or above the file's folder, or nil.
func (c *change) packageOf(file string) []string {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if slices.Contains(c.packages, dir) {
			return []string{"./" + dir}
		}
	}
	return nil
}

// changedRows returns the names of the new and edited rows in verdicts.txt, which lists the expected verdict of each
// test program. The second result contains the rows for hostile submissions, which attack the grader. Deleted rows are
// ignored, because "make test" already checks that each program has a row.
func (c *change) changedRows(file string) (programs, attacks []string) {
	old := strings.Split(c.baseContent(file), "\n")
	text, _ := fs.ReadFile(c.tree, file)
	for line := range strings.SplitSeq(string(text), "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") || slices.Contains(old, line) {
			continue
		}
		if attack, hostile := strings.CutPrefix(words[0], "hostile/"); hostile {
			attacks = append(attacks, attack)
		} else {
			programs = append(programs, words[0])
		}
	}
	return programs, attacks
}
