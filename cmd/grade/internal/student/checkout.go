package student

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

const (
	// maxPackageDepth is how far below its module the course has packages, as in shardkv1/shardgrp/shardrpc.
	maxPackageDepth = 3
	// anyGo is newer than every go.mod. Only the build knows which Go is installed, so it checks that.
	anyGo = "go1.99"
)

// A checkout is a student's folder with the built-in labs in and around it. It is either a checkout of the
// course, which has all labs from the start, or a folder from grade init.
type checkout struct {
	dir         string // as the student has named it, or "."
	editionFlag string // the value of --edition
	// parents has the folders from the parent of dir up to its module, if dir is a Go package.
	parents []string

	labs         []*checkoutLab // all built-in labs, the Raft lab first
	enclosing    *checkoutLab   // the service whose package is or contains dir, or nil
	skeletonLabs []*checkoutLab // the labs whose skeleton from grade init is in dir
}

// A checkoutLab is a built-in lab, whose code may be missing from the checkout.
type checkoutLab struct {
	*grader.Lab
	// find returns the folder to grade and the edition of its code, or "" and nil. It parses the code, so it
	// runs only for the labs that a choice depends on.
	find func() (string, *submission.Edition)
}

func openCheckout(dir, editionFlag string) (*checkout, error) {
	co := &checkout{dir: dir, editionFlag: editionFlag}
	for _, name := range labs.Names {
		lab, err := grader.OpenLab(name)
		if err != nil {
			return nil, err
		}

		find := func() (string, *submission.Edition) { return co.find(lab) }
		l := &checkoutLab{Lab: lab, find: sync.OnceValues(find)}
		co.labs = append(co.labs, l)
		if labs.FirstFile(lab.Files()) != "" && lab.Submission().Begun(dir) {
			co.skeletonLabs = append(co.skeletonLabs, l)
		}
	}

	co.parents = co.findParents()
	co.enclosing = co.serviceIn(dir)
	for _, parent := range co.parents {
		if co.enclosing == nil && recognizeEdition(co.raft().Lab, dir, editionFlag) == nil {
			co.enclosing = co.serviceIn(parent)
		}
	}
	return co, nil
}

func (co *checkout) raft() *checkoutLab { return co.labs[0] }

// findParents returns nothing unless dir is a package in a module with labs. Otherwise, the folders next to
// it might be other students' submissions.
func (co *checkout) findParents() []string {
	entries, _ := os.ReadDir(co.dir) // the build reports the error
	if !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".go" }) {
		return nil
	}

	var above []string
	dir := co.dir
	for !isModuleRoot(dir) {
		if len(above) == maxPackageDepth {
			return nil
		}
		dir = filepath.Join(dir, "..")
		above = append(above, dir)
	}

	for _, l := range co.labs {
		first := filepath.Join(dir, l.Packages[0])
		if isDir(first) || isDir(first+"1") {
			return above
		}
	}
	return nil
}

// isModuleRoot also accepts a folder src, because the course had no go.mod until 2020.
func isModuleRoot(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "go.mod"))
	return err == nil || folderName(dir) == "src"
}

// folderName returns the last element of a folder's path, also for "." and "..".
func folderName(dir string) string {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	return filepath.Base(abs)
}

// serviceIn returns the lab that fits the package in a folder best, or nil. It never returns the Raft lab.
func (co *checkout) serviceIn(dir string) *checkoutLab {
	var best *checkoutLab
	bestFit := 0
	for _, l := range co.labs {
		if fit := l.Submission().Fit(dir); fit > bestFit {
			best, bestFit = l, fit
		}
	}
	return best
}

// find returns the nearest folder from which a lab can be graded.
func (co *checkout) find(lab *grader.Lab) (string, *submission.Edition) {
	if e := recognizeEdition(lab, co.dir, co.editionFlag); e != nil {
		return co.dir, e
	}
	if declaresPackage(co.dir, lab.Packages[0]) {
		return "", nil // the student needs this folder's error, and not the grade of another copy
	}
	for _, dir := range co.parents {
		// Any other project can have a package raft too, which nobody has asked to grade.
		if e := recognizeEdition(lab, dir, co.editionFlag); isCourseYear(e) || (e != nil && co.enclosing != nil) {
			return dir, e
		}
	}
	return "", nil
}

func declaresPackage(dir, name string) bool {
	files, _ := os.ReadDir(dir) // an unreadable folder gets its error from the build
	return slices.ContainsFunc(files, func(f os.DirEntry) bool {
		if !f.Type().IsRegular() || filepath.Ext(f.Name()) != ".go" {
			return false
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, f.Name()), nil, parser.PackageClauseOnly)
		return err == nil && file.Name.Name == name
	})
}

// recognizeEdition returns the edition of a lab's code, or nil if the folder lacks one of its packages.
func recognizeEdition(lab *grader.Lab, dir, editionFlag string) *submission.Edition {
	e, err := submission.Recognize(submission.Source{Dir: dir, Edition: editionFlag, Lab: lab.Submission(), GoVersion: anyGo})
	if err != nil {
		return nil
	}
	return e
}

// isCourseYear reports whether an edition, which may be nil, is a year of the course.
func isCourseYear(e *submission.Edition) bool { return e != nil && e.Number != "" }

func (l *checkoutLab) edition() *submission.Edition {
	_, e := l.find()
	return e
}

// has reports whether the checkout has code for a lab.
func (co *checkout) has(l *checkoutLab) bool {
	return l == co.enclosing || slices.Contains(co.skeletonLabs, l) || l.edition() != nil
}

// year returns the edition of the course that the checkout belongs to, or nil.
func (co *checkout) year() *submission.Edition {
	for _, l := range co.labs {
		if e := l.edition(); isCourseYear(e) {
			return e
		} else if e != nil {
			break
		}
	}
	return nil
}

// isYearCertain reports whether --edition or the course's test files tell the number of the Raft lab. The code
// alone looks the same in 2023, where that is lab 2, and in 2024, where it is lab 3.
func (co *checkout) isYearCertain() bool {
	year := co.year()
	inPartA := func(test string) bool { return strings.HasSuffix(test, year.Number+"A") }
	return year != nil && (co.editionFlag != "" || slices.ContainsFunc(year.Tests, inPartA))
}

// defaultLab returns the lab that the folder alone stands for. It returns nil in a package of the course that
// belongs to no lab, such as labrpc.
func (co *checkout) defaultLab() *checkoutLab {
	switch {
	case co.enclosing != nil:
		return co.enclosing
	case len(co.skeletonLabs) > 0:
		return co.skeletonLabs[len(co.skeletonLabs)-1]
	}

	dir, _ := co.raft().find()
	switch {
	case dir == co.dir:
		return co.raft()
	case isMapReduce(folderName(co.dir)):
		return nil
	case dir != "" && dir == co.parents[len(co.parents)-1]: // the Raft is next to this package, and not around it
		return nil
	}
	return co.raft()
}
