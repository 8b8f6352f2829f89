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
	// files are the added, edited and deleted files, whether committed or not. A renamed file has both names.
	files []string
	tree  fs.FS
	// baseContent returns a file of the base revision, or "" if the file is new.
	baseContent func(file string) string
	// packages are the folders of the Go packages with tests, such as "grader/sim".
	packages []string
}

// readChange asks git about the repository in root. It ignores the commits that only base has.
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
		text, _ := commandOutput(root, "git", "show", fork+":"+file) // it fails for a new file
		return text
	}
	return &change{files: slices.Compact(files), tree: os.DirFS(root), baseContent: before}, nil
}

// testedPackages asks the go command, because it knows about build constraints and nested modules.
func testedPackages() ([]string, error) {
	const format = "{{if or .TestGoFiles .XTestGoFiles}}{{slice .ImportPath (len .Module.Path)}}{{end}}"
	out, err := commandOutput(".", cmp.Or(os.Getenv("GO"), "go"), "list", "-e", "-f", format, "./...")
	dirs := strings.Fields(out)
	for i, dir := range dirs {
		dirs[i] = strings.TrimPrefix(dir, "/")
	}
	return dirs, err
}

// expand returns what a value in the table stands for, given the file that has changed. If it returns
// nothing, the target has nothing to test.
func (c *change) expand(value, separator, file string) ([]string, error) {
	switch value {
	case "{package}":
		return c.packageOf(file), nil
	case "{name}":
		if _, err := fs.Stat(c.tree, file); err != nil {
			return nil, nil // the file has been deleted
		}
		return []string{strings.TrimSuffix(path.Base(file), path.Ext(file))}, nil
	case "{tests}":
		return testsOf(c.tree, file)
	case "{rows}":
		programs, _ := c.changedRows(file)
		return programs, nil
	case "{attacks}":
		_, attacks := c.changedRows(file)
		return attacks, nil
	}
	return strings.Split(value, separator), nil
}

func (c *change) packageOf(file string) []string {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if slices.Contains(c.packages, dir) {
			return []string{"./" + dir}
		}
	}
	return nil
}

// changedRows returns the names of the new and the edited rows in the table of verdicts. A quick test checks
// that no program has lost its row.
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
