package student

// This file detects which labs a student's folder contains, as input for chooseLab. "The course" is MIT 6.824/6.5840.
// Its layout and lab numbers change from year to year, and a submission.Edition describes one course year. A service
// is any lab other than Raft, such as kvraft.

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
	"github.com/raftlab/raftlab/internal/courselabs"
	"github.com/raftlab/raftlab/labs"
)

// maxPackageDepth is the greatest depth of a package below the module root in MIT's repository. The deepest package is
// shardkv1/shardgrp/shardrpc.
const maxPackageDepth = 3

// A checkout describes a student's folder, and the built-in labs whose code is in that folder or in its parents. The
// folder comes either from "grade init" or from MIT's repository, which contains all labs from the start.
type checkout struct {
	dir         string           // the folder from the command line, or "."
	editionFlag string           // the value of --edition
	archive     *unpackedArchive // the archive that dir is a copy of, or nil
	// parents lists the folders from the parent of dir up to the module root. It is empty unless dir is a Go package.
	parents []string

	labs         []*checkoutLab // all built-in labs, the Raft lab first
	enclosing    *checkoutLab   // the lab, other than Raft, whose package contains dir; or nil
	skeletonLabs []*checkoutLab // the labs whose starter code from "grade init" is in dir
}

// A checkoutLab is a built-in lab, whose code may be missing from the checkout.
type checkoutLab struct {
	Name string
	code submission.Lab // the packages that the lab requires
	// open loads the lab's tests on first use. Most commands need those of only one lab.
	open func() *grader.Lab
	// find returns the folder to grade and the year of the MIT course that the code belongs to. It returns "" and nil
	// if the lab's code is missing. The search parses the code, so it runs only on first use.
	find func() (string, *submission.Edition)
}

// openCheckout inspects the folder dir. editionFlag is the value of --edition.
func openCheckout(dir, editionFlag string, archive *unpackedArchive) (*checkout, error) {
	co := &checkout{dir: dir, editionFlag: editionFlag, archive: archive}
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		code, err := courselabs.Required(files)
		if err != nil {
			return nil, err
		}

		open := func() *grader.Lab { return openBuiltin(name) }
		find := func() (string, *submission.Edition) { return co.find(code) }
		l := &checkoutLab{Name: name, code: code, open: sync.OnceValue(open), find: sync.OnceValues(find)}
		co.labs = append(co.labs, l)
		if labs.FirstFile(files) != "" && code.Begun(dir) {
			co.skeletonLabs = append(co.skeletonLabs, l)
		}
	}

	co.parents = co.findParents()
	co.enclosing = co.serviceIn(dir)
	// dir may be a subpackage of a service, such as kvsrv1/rpc, so also look for a service in the parent folders. Skip
	// this search if dir contains a Raft.
	for _, parent := range co.parents {
		if co.enclosing == nil && recognizeCode(co.raft().code, dir, editionFlag) == nil {
			co.enclosing = co.serviceIn(parent)
		}
	}
	return co, nil
}

func openBuiltin(name string) *grader.Lab {
	lab, err := grader.OpenLab(name)
	if err != nil {
		panic(err) // the lab is embedded, and our tests load it
	}
	return lab
}

func (co *checkout) raft() *checkoutLab { return co.labs[0] }

// findParents returns the folders from the parent of co.dir up to the module root. They are searched for labs too.
//
// It returns nil unless co.dir is a Go package in a module that contains labs. Otherwise, the parent folders might
// contain other students' submissions.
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
		if co.archive != nil && !co.archive.contains(dir) {
			return nil
		}
		above = append(above, dir)
	}

	for _, l := range co.labs {
		if hasFolderFor(dir, l.code.Packages[0]) {
			return above
		}
	}
	return nil
}

// isModuleRoot reports whether dir contains go.mod or is named src. The name counts because MIT's repository had no
// go.mod until 2020.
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

// serviceIn returns the lab that best matches the Go package in dir, or nil. It never returns the Raft lab.
func (co *checkout) serviceIn(dir string) *checkoutLab {
	var best *checkoutLab
	bestFit := 0
	for _, l := range co.labs {
		if fit := l.code.Fit(dir); fit > bestFit {
			best, bestFit = l, fit
		}
	}
	return best
}

// find looks for a lab's code in co.dir and then in the parent folders. It returns the first folder that contains the
// code, and the code's course year. If there is no such folder, it returns "" and nil.
func (co *checkout) find(lab submission.Lab) (string, *submission.Edition) {
	if e := recognizeCode(lab, co.dir, co.editionFlag); e != nil {
		return co.dir, e
	}
	if declaresPackage(co.dir, lab.Packages[0]) {
		// The lab's package is in co.dir but wasn't recognized. Don't search the parent folders: the student should
		// see the error for this package, and not a grade for some other copy of it.
		return "", nil
	}

	for _, dir := range co.parents {
		// An unrelated project can also contain a package named raft. So accept a parent folder only if it has MIT's
		// layout, or if co.dir is inside a service such as kvraft.
		if e := recognizeCode(lab, dir, co.editionFlag); isCourseYear(e) || (e != nil && co.enclosing != nil) {
			return dir, e
		}
	}
	return "", nil
}

func declaresPackage(dir, name string) bool {
	files, _ := os.ReadDir(dir) // the build reports an unreadable folder
	return slices.ContainsFunc(files, func(f os.DirEntry) bool {
		if !f.Type().IsRegular() || filepath.Ext(f.Name()) != ".go" {
			return false
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, f.Name()), nil, parser.PackageClauseOnly)
		return err == nil && file.Name.Name == name
	})
}

// recognizeEdition returns the course year of a lab's code in dir, or nil if one of the lab's packages is missing.
func recognizeEdition(lab *grader.Lab, dir, editionFlag string) *submission.Edition {
	return recognizeCode(lab.Submission(), dir, editionFlag)
}

func recognizeCode(lab submission.Lab, dir, editionFlag string) *submission.Edition {
	e, err := courselabs.RecognizeCode(lab, submission.Source{Dir: dir, Edition: editionFlag})
	if err != nil {
		return nil
	}
	return e
}

// isCourseYear reports whether e is a year of the MIT course, as opposed to nil or raftlab's own layout.
func isCourseYear(e *submission.Edition) bool { return courselabs.IsCourseYear(e) }

func (l *checkoutLab) edition() *submission.Edition {
	_, e := l.find()
	return e
}

// has reports whether the checkout contains code for the lab l.
func (co *checkout) has(l *checkoutLab) bool {
	return l == co.enclosing || slices.Contains(co.skeletonLabs, l) || l.edition() != nil
}

// year returns the checkout's course year, or nil if the checkout is not from the MIT course.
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

// isYearCertain reports whether we know for sure which number the Raft lab has in this checkout. Either --edition or
// the names of MIT's tests must confirm the number. The student's code alone is ambiguous: it looks the same in 2023,
// when Raft was lab 2, and in 2024, when Raft was lab 3.
func (co *checkout) isYearCertain() bool {
	year := co.year()
	inPartA := func(test string) bool { return strings.HasSuffix(test, year.Number+"A") }
	return year != nil && (co.editionFlag != "" || slices.ContainsFunc(year.Tests, inPartA))
}

// defaultLab returns the lab to grade if the command line names only the folder. It returns nil if the folder is one
// of MIT's packages that belong to no lab, such as labrpc.
func (co *checkout) defaultLab() *checkoutLab {
	switch {
	case co.enclosing != nil:
		return co.enclosing
	case len(co.skeletonLabs) > 0:
		return co.skeletonLabs[len(co.skeletonLabs)-1]
	}

	// Search for the Raft code, first in co.dir and then in each parent folder up to the module root.
	dir, _ := co.raft().find()
	switch {
	case dir == co.dir:
		return co.raft()
	case isMapReduce(folderName(co.dir)):
		return nil
	case dir != "" && dir == co.parents[len(co.parents)-1]:
		// The search had to go all the way up to the module root. So co.dir is not inside the Raft package, but is
		// some other package of the module.
		return nil
	}
	return co.raft()
}
