package student

// This file detects which labs a student's folder contains, as input for chooseLab. "The course" is MIT 6.824/6.5840.
// Its layout and lab numbers change from year to year, and a submission.Edition describes one course year. A service
// is any lab other than Raft, such as kvraft.

import (
	"cmp"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// maxPackageDepth is the greatest depth of a package below the module root in MIT's repository. The deepest package is
// shardkv1/shardgrp/shardrpc.
const maxPackageDepth = 3

// A checkout describes a student's folder, and the built-in labs whose code is in that folder or in its parents. The
// folder comes either from "grade init" or from MIT's repository, which contains all labs from the start.
type checkout struct {
	*courselabs.Checkout
	dir         string           // the folder from the command line, or "."
	editionFlag string           // the value of --edition
	langFlag    string           // the flag that keeps the language in a suggested command, or ""
	archive     *unpackedArchive // the archive that dir is a copy of, or nil
	// parents lists the folders from the parent of dir up to the module root. It is empty unless dir is a Go package.
	parents []string
}

// openCheckout inspects the folder dir. editionFlag is the value of --edition.
func openCheckout(dir, editionFlag string, archive *unpackedArchive) (*checkout, error) {
	co := &checkout{dir: dir, editionFlag: editionFlag, archive: archive}
	builtins, err := courselabs.Builtins()
	if err != nil {
		return nil, err
	}
	co.Checkout = courselabs.NewCheckout(builtins, submission.Source{Dir: dir, Edition: editionFlag}, co.find)

	co.parents = co.findParents()
	// dir may be a subpackage of a service, such as kvsrv1/rpc, so also look for a service in the parent folders. Skip
	// this search if dir contains a Raft.
	for _, parent := range co.parents {
		if co.Enclosing == nil && recognizeCode(co.Raft().Code, dir, editionFlag) == nil {
			co.Enclosing = co.ServiceIn(parent)
		}
	}
	co.correctSharedPackage()
	return co, nil
}

// correctSharedPackage corrects co.Enclosing in a package that two labs use. For example, rsm belongs to kvraft in MIT's
// repository, but to shardkv in a learner's folder, which has no kvraft.
func (co *checkout) correctSharedPackage() {
	if co.Enclosing == nil || len(co.parents) == 0 {
		return
	}
	root := co.parents[len(co.parents)-1]
	if hasFolderFor(root, co.Enclosing.Code.Packages[0]) || !isLearnerFolder(root) {
		return
	}
	for _, l := range co.Labs[1:] {
		if slices.Contains(labs.Path, l.Name) && l.Code.Begun(nil, root) {
			co.Enclosing = l
		}
	}
}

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

	for _, l := range co.Labs {
		if hasFolderFor(dir, l.Code.Packages[0]) {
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
		e := recognizeCode(lab, dir, co.editionFlag)
		if courselabs.IsCourseYear(e) || (e != nil && co.Enclosing != nil) {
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

// recognizeCode returns the course year of a lab's code in dir, or nil if one of the lab's packages is missing.
func recognizeCode(lab submission.Lab, dir, editionFlag string) *submission.Edition {
	e, err := courselabs.RecognizeCode(lab, submission.Source{Dir: dir, Edition: editionFlag})
	if err != nil {
		return nil
	}
	return e
}

// defaultLab returns the lab to grade if the command line names only the folder. That is the last lab in the folder that
// the student has begun. Like folderLab, it may return nil.
func (co *checkout) defaultLab() *courselabs.CheckoutLab {
	l := co.folderLab()
	if l != co.Raft() {
		return l
	}
	return cmp.Or(co.LastBegun(), l)
}

// folderLab returns the lab that the folder stands for, however far the student has come. In the root of MIT's
// repository, that is Raft. It has precedence for the names of parts and tests, so that a name keeps its meaning
// throughout a course. It is nil if the folder is one of MIT's packages that belong to no lab, such as labrpc.
func (co *checkout) folderLab() *courselabs.CheckoutLab {
	if l := co.Begun(); l != nil {
		return l
	}

	// Search for the Raft code, first in co.dir and then in each parent folder up to the module root.
	dir, _ := co.Raft().Find()
	switch {
	case dir == co.dir:
		return co.Raft()
	case isMapReduce(folderName(co.dir)):
		return nil
	case dir != "" && dir == co.parents[len(co.parents)-1]:
		// The search had to go all the way up to the module root. So co.dir is not inside the Raft package, but is
		// some other package of the module.
		return nil
	}
	return co.Raft()
}
