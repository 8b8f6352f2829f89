package student

// This file keeps hidden tests out of starter code. A lab doesn't know which of its tests are hidden, and "grade init"
// takes no course file, so it looks for the course files near the lab.

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// checkHiddenTests returns an error if the copy of the lab in the folder dir would contain a test that a course file
// hides. The deadlines don't matter, because starter code for a new semester is often made with last semester's dates.
func checkHiddenTests(lab *grader.Lab, dir string) error {
	copied, err := neededFiles(lab)
	if err != nil {
		return errNoSkeleton(err)
	}
	courses, err := coursesNear(dir)
	if err != nil {
		return i18n.Errorf("%v\nCorrect this course file first, because it may hide tests of the lab.",
			"%v\n请先改正这个课程文件，因为它可能隐藏了该实验的测试。", i18n.Message(err))
	}

	for _, course := range courses {
		if leaked := leakedTests(course.Course, lab, copied); leaked != nil {
			return i18n.Errorf("%s hides tests that students could read in the starter code: %s. "+
				"Copy the lab's folder, delete these tests from the copy, and name the copy with --lab",
				"%s 隐藏了一些测试，但学生能在代码骨架里读到它们：%s。请复制实验的文件夹，从副本里删除这些测试，再用 --lab 指定该副本",
				course.source, strings.Join(leaked, ", "))
		}
	}
	return nil
}

// leakedTests returns the names of the tests that the course hides, and whose source is among the copied files of the
// lab. The source of an inherited test isn't copied, and comes with grade anyway.
func leakedTests(course *batch.Course, lab *grader.Lab, copied map[string][]byte) (names []string) {
	if len(course.Feedback.Hidden) == 0 {
		return nil
	}

	// The lab may be a copy of the course's lab from which the instructor forgot to delete a test. So the labs are
	// compared by name, and not by folder. A course file that names no lab is used with --lab, and may mean any.
	complete := lab
	if course.Lab != "" {
		if named, err := batch.OpenLab(course.Lab); err == nil {
			complete = named
		}
	}
	if complete.Name != lab.Name {
		return nil
	}

	declared := make(map[string]bool)
	for _, part := range lab.Parts {
		for _, t := range part.Tests {
			declared[part.Name+"/"+t.Name] = copied[scriptOf(t)] != nil
		}
	}
	for _, t := range course.HiddenTests(complete) {
		// A copy that merely drops a test in lab.star doesn't declare that test, but still has its source.
		source, err := fs.ReadFile(complete.Files(), scriptOf(t))
		hasSameScript := err == nil && bytes.Equal(source, copied[scriptOf(t)])
		if name := t.Part.Name + "/" + t.Name; declared[name] || hasSameScript {
			names = append(names, name)
		}
	}
	return names
}

// scriptOf returns the path of the file that declares a test, relative to its lab.
func scriptOf(t *script.Test) string {
	file, _, _ := strings.Cut(t.Pos, ":")
	return file
}

// A foundCourse is a course file that may belong to a lab.
type foundCourse struct {
	*batch.Course
	source string // the file, or the results folder that stores it
}

// coursesNear returns the course files that may belong to the lab in the folder dir.
func coursesNear(dir string) (all []foundCourse, err error) {
	store := batch.ReadStore(dir)
	if _, err := store.Manifest(); err == nil {
		course, err := store.Course()
		if err != nil {
			return nil, err
		}
		all = append(all, foundCourse{course, dir})
	}

	for _, file := range tomlFilesNear(dir) {
		course, err := batch.ReadCourseWithDue(file, time.Now()) // a course file for Gradescope may have no deadline
		switch {
		case err == nil:
			all = append(all, foundCourse{course, file})
		case filepath.Base(file) == semester.CourseFile:
			return nil, err
		default:
			// A file with another name probably belongs to another tool, as pyproject.toml does.
		}
	}
	return all, nil
}

// tomlFilesNear returns the TOML files in the folder dir, in the folders above it, and in the current folder. It also
// looks one level below the parent of dir, below the current folder, and below a course that contains dir. That finds
// lab1/grade.toml for a lab in tests/.
func tomlFilesNear(dir string) (files []string) {
	add := func(folder, pattern string) {
		names, _ := fs.Glob(os.DirFS(folder), pattern) // the patterns are valid
		for _, name := range names {
			files = append(files, filepath.Join(folder, filepath.FromSlash(name)))
		}
	}

	// The paths stay relative if dir is, which keeps them short in messages.
	parent := filepath.Join(dir, "..")
	for folder := dir; ; folder = filepath.Join(folder, "..") {
		add(folder, "*.toml")
		if folder == parent || semester.IsCourse(folder) {
			add(folder, "*/*.toml")
		}
		if abs, err := filepath.Abs(folder); err != nil || abs == filepath.Dir(abs) {
			break
		}
	}
	add(".", "*.toml")
	add(".", "*/*.toml")

	// The course file of each lab includes the shared settings, which say nothing about a lab by themselves.
	return slices.DeleteFunc(files, func(file string) bool { return filepath.Base(file) == semester.SettingsFile })
}
