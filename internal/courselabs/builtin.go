package courselabs

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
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
