package session

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// NamesLab reports whether --lab or the course file names a lab. Otherwise, courselabs.Class chooses it.
func (c *Session) NamesLab(course *batch.Course) bool { return c.Lab != "" || course.Lab != "" }

// ClassOf returns the settings of a course that tell its lab and year.
func ClassOf(course *batch.Course) courselabs.Class {
	return courselabs.Class{Edition: course.Edition, Parts: course.Parts, Names: course.PartNames()}
}

// OpenCourseLab opens the lab that --lab names, or else the lab of the course. file is the name of the course file for
// error messages, and may be "".
func (c *Session) OpenCourseLab(file string, course *batch.Course) (*grader.Lab, error) {
	name := cmp.Or(c.Lab, course.Lab, labs.Names[0])
	_, builtIn := labs.Named(name)
	if info, err := os.Stat(name); builtIn || (err == nil && info.IsDir()) {
		lab, err := batch.OpenLab(name)
		return lab, NoVerdict(err)
	}

	if c.Lab != "" {
		return nil, errUnknownLab(name)
	}
	return nil, &batch.CourseError{File: file, Key: "lab", Msg: i18n.Message(errUnknownLab(name))}
}

// errUnknownLab returns the error for a name that is neither a built-in lab nor a lab's folder. It suggests a built-in
// lab or a neighboring folder with a similar name, if there is one.
func errUnknownLab(name string) error {
	candidates := slices.Clone(labs.Names)
	neighbors, _ := os.ReadDir(filepath.Dir(name))
	for _, e := range neighbors {
		if _, err := os.Stat(filepath.Join(filepath.Dir(name), e.Name(), "lab.star")); err == nil {
			candidates = append(candidates, e.Name())
		}
	}

	missing := i18n.Message(ErrNoLab(name))
	for _, candidate := range candidates {
		if IsTypo(strings.ToLower(filepath.Base(name)), strings.ToLower(candidate)) {
			return i18n.Errorf("%v. Did you mean %q?", "%v。是不是想写 %q？", missing, candidate)
		}
	}
	return i18n.Errorf("%v. The built-in labs are %s, and for MIT's course also %s",
		"%v。内置的实验有 %s，用于 MIT 课程的还有 %s", missing, strings.Join(labs.Path, ", "), strings.Join(labs.OfMIT, ", "))
}
