package courselabs

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

var packagesArgument = regexp.MustCompile(`(?m)^ +packages = \["(.*)"\],`)

// Required returns the code that a built-in lab requires from a student, like grader.Lab.Submission. It doesn't load
// the lab's tests, which takes far longer than to look for the code in a checkout.
func Required(lab fs.FS) (submission.Lab, error) {
	declaration, err := fs.ReadFile(lab, "lab.star")
	if err != nil {
		return submission.Lab{}, err
	}
	m := packagesArgument.FindSubmatch(declaration)
	if m == nil {
		return submission.Lab{}, fmt.Errorf("lab.star has no line that matches %s", packagesArgument)
	}
	return submission.Lab{Packages: strings.Split(string(m[1]), `", "`), Files: lab}, nil
}

// A Builtin is a lab that comes with the grader.
type Builtin struct {
	Name string
	Code submission.Lab // the packages that the lab requires
	// Open loads the lab's tests on first use. Most commands need those of only one lab.
	Open func() *grader.Lab

	hasSkeleton bool
}

// Builtins returns all built-in labs, the Raft lab first.
func Builtins() ([]Builtin, error) {
	var all []Builtin
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		code, err := Required(files)
		if err != nil {
			return nil, err
		}
		open := sync.OnceValue(func() *grader.Lab { return openBuiltin(name) })
		all = append(all, Builtin{Name: name, Code: code, Open: open, hasSkeleton: labs.FirstFile(files) != ""})
	}
	return all, nil
}

func openBuiltin(name string) *grader.Lab {
	lab, err := grader.OpenLab(name)
	if err != nil {
		panic(err) // the lab is embedded, and our tests load it
	}
	return lab
}
