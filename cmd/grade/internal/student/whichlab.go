package student

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// recognise sets the lab according to the folder in args, or the current folder. In the folder of
// a lab's package, this is that lab. In a folder from grade init, it is the last lab that the
// folder contains, unless the arguments or run, the value of --run, name a part of an earlier one.
// In the course's folder src, it is the Raft lab, unless they name tests that only a later lab has.
// No lab means the Raft lab.
func (c *Commands) recognise(args []string, run string) {
	dir := "."
	var words []string
	for _, arg := range args {
		if info, err := os.Stat(arg); err == nil && info.IsDir() {
			dir = arg
		} else {
			part, _, _ := strings.Cut(arg, "/") // of a test
			words = append(words, part)
		}
	}
	best := 0
	var begun []string // labs in the folder
	asked := ""        // a lab that isn't begun, but has its package here and the tests that are asked for
	for _, name := range labs.Names {
		lab, err := grader.OpenLab(name)
		if err != nil {
			continue
		}
		in := lab.Submission()
		if fit := in.Fit(dir); fit > best {
			best, c.Lab = fit, name
		}
		switch {
		case labs.FirstFile(lab.Files()) == "":
		case in.Begun(dir):
			begun = append(begun, name)
		case in.IsPackage(filepath.Join(dir, in.Packages[0])) && hasTests(name, words, run):
			asked = name
		}
	}
	if best > 0 {
		c.noteOtherLabs(dir)
		return
	}
	if asked != "" && !slices.ContainsFunc(append(begun, labs.Names[0]), func(name string) bool { return hasTests(name, words, run) }) {
		c.Lab = asked
		return
	}
	if len(begun) == 0 {
		return // the Raft lab
	}
	if part, _, ok := strings.Cut(run, "/"); ok {
		words = append(words, part)
	}
	c.Lab = begun[len(begun)-1]
	for _, name := range slices.Backward(begun) {
		if len(words) > 0 && hasParts(name, words) {
			c.Lab = name
			break
		}
	}
	if c.Lab == labs.Names[0] {
		c.Lab = ""
		return
	}
	if !c.JSON && len(begun) > 1 {
		c.Note("Grading the lab %s because of the folder's contents. To grade %s, use --lab\n",
			"根据文件夹的内容，按实验 %s 评分。要评 %s，请使用 --lab\n", c.Lab, strings.Join(slices.DeleteFunc(begun, func(name string) bool { return name == c.Lab }), ", "))
	}
}

// noteOtherLabs names the folders below dir that another lab grades, such as the lock of the
// course's key/value server.
func (c *Commands) noteOtherLabs(dir string) {
	entries, err := os.ReadDir(dir)
	if err != nil || c.JSON {
		return
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		below := filepath.Join(dir, e.Name())
		for _, name := range labs.Names {
			lab, err := grader.OpenLab(name)
			if err == nil && name != c.Lab && lab.Submission().Fit(below) == submission.BestFit {
				if !strings.ContainsRune(below, filepath.Separator) {
					below = "." + string(filepath.Separator) + below // it may also be the name of a part
				}
				c.Note("%s belongs to another lab. To grade it: grade %s\n", "%s 属于另一个实验。要评它：grade %s\n", below, cli.Quote(below))
				break
			}
		}
	}
}

// folderAndLab returns the folder in args, or the current one, and the lab that is set or that
// the folder contains.
func (c *Commands) folderAndLab(args []string) (dir string, lab *grader.Lab, err error) {
	dir = append(args, ".")[0]
	if c.Lab == "" {
		c.recognise([]string{dir}, "")
	}
	lab, err = c.OpenLab(c.Lab)
	return dir, lab, err
}

// hasTests reports whether parts and run, the value of --run, select a test of the lab.
func hasTests(name string, parts []string, run string) bool {
	lab, err := grader.OpenLab(name)
	if err != nil {
		return false
	}
	match, err := pattern(lab, run)
	return err == nil && grader.Spec{Parts: parts, Match: match}.Check(lab) == nil
}

// hasParts reports whether all words are parts of the lab.
func hasParts(name string, words []string) bool {
	lab, err := grader.OpenLab(name)
	return err == nil && !slices.ContainsFunc(words, func(w string) bool { return partNamed(lab, w) == nil })
}
