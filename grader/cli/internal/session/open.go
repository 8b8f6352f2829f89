package session

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/labs"
)

// OpenLab opens the lab with the given name. The name can be that of a built-in lab, the path of a results folder from
// "grade batch", or the path of a folder that contains lab.star. The empty name means the Raft lab.
func (c *Session) OpenLab(name string) (lab *grader.Lab, err error) {
	if name == "" {
		name = labs.Names[0]
	}

	if _, ok := labs.Named(name); ok || name == labs.StepsName {
		lab, err = grader.OpenLab(name)
	} else if _, manifestErr := batch.ReadStore(name).Manifest(); manifestErr == nil {
		lab, err = batch.OpenLab(name)
		c.Private = append(c.Private, name)
	} else if _, statErr := os.Stat(filepath.Join(name, "lab.star")); statErr != nil {
		return nil, errUnknownLab(name)
	} else {
		lab, err = grader.ReadLab(os.DirFS(name))
		c.Private = append(c.Private, labPaths(name)...)
	}
	if err != nil {
		return nil, NoVerdict(err)
	}

	c.NoteOnce(lab.NameNotes...)
	return lab, nil
}

// labPaths returns a lab's folder and the paths of its tests. The folder alone isn't enough, because it may contain the
// student's code, or links to files in that code.
func labPaths(dir string) []string {
	paths := []string{dir}
	fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error {
		if filepath.Ext(name) == ".star" || slices.Contains([]string{"adapter", "hints.json", "course.json"}, name) {
			paths = append(paths, dir+"/"+name) // Join would change the meaning of "link/.."
		}
		return nil
	})
	return paths
}

func ErrNoLab(dir string) error {
	return i18n.Errorf("%s: expected a folder with a lab.star file, found none",
		"%s：应为含有 lab.star 的文件夹，但没有找到", dir)
}

// ReadCourse reads a course file, which contains an instructor's settings. If the file name is "", it returns the
// default settings.
func (c *Session) ReadCourse(file string) (*batch.Course, error) {
	if file == "" {
		return &batch.Course{}, nil
	}
	c.Private = append(c.Private, file, semester.SharedSettingsOf(file))
	return batch.ReadCourse(file)
}

// ValidateCourse checks the names in a course file, and prints a note for each surprising name.
func (c *Session) ValidateCourse(course *batch.Course, file string, lab *grader.Lab) error {
	err := course.Validate(file, lab)
	c.NoteOnce(course.NameNotes...)
	return err
}

// ReadLimited reads a regular file, and fails if its size in bytes exceeds the limit. errFormat is the message for a
// missing or unreadable file. It must contain two verbs, for the file's name and the underlying error.
func (c *Session) ReadLimited(file string, limit int64, errFormat string) ([]byte, error) {
	switch info, err := os.Stat(file); {
	case err != nil:
		return nil, fmt.Errorf(errFormat, file, err)
	case !info.Mode().IsRegular():
		return nil, ErrNotSaved(file)
	case info.Size() > limit:
		return nil, i18n.Errorf("%s has %s, but the limit is %s", "%s 有 %s，而上限为 %s",
			file, limits.Size(info.Size()), limits.Size(limit))
	}

	b, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf(errFormat, file, err)
	}
	return b, nil
}

// ErrNotSaved returns the error for a file that should contain a saved run but doesn't.
func ErrNotSaved(file string) error {
	return i18n.Errorf("%s: expected a .star or .zip file from grade hunt or grade --save",
		"%s：应为 grade hunt 或 grade --save 写出的 .star 或 .zip 文件", file)
}
