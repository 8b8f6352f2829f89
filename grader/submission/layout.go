package submission

// This file works out the structure of a student's folder: the location of the lab's packages, the Go module that they
// belong to, and the year of MIT's course for which they were written.

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// Edition describes the course year and the module that were detected in a student's folder.
type Edition struct {
	Name   string `json:"name"`            // the course year, such as "6.5840-2025"; one of Editions
	Module string `json:"module"`          // path of the student's module
	GoMod  string `json:"goMod,omitempty"` // path of the go.mod file, or "" if there is none
	// Dir is the folder of package raft, relative to the student's folder, and Import is its import path. In a lab
	// without Raft, both refer to the lab's first package.
	Dir    string `json:"dir"`
	Import string `json:"import"`
	// Number is the number of the Raft lab in the course year: "2" for the parts 2A to 2D, or "3" for 3A to 3D. It is
	// "" for raftlab's own lab.
	Number string `json:"number,omitempty"`
	// Lacks lists the functions that the lab requires in other years but not in this one, such as "Snapshot" in 2020.
	// It includes "Persister" if servers have no persistent storage.
	Lacks []string `json:"lacks,omitempty"`
	// Tests names the tests in the _test.go files in Dir. It is empty if Source.Edition is set.
	Tests []string `json:"-"`
	// TestsByFile has a list of test names for each _test.go file in the lab's packages. Only [Prepare] sets it, and only
	// for a year of MIT's course.
	TestsByFile [][]string `json:"-"`
	// OnReference is set if the grader's reference Raft replaces the student's package raft.
	OnReference bool `json:"onReference,omitempty"`
	// Why explains to the user how the package, the module and the year were detected.
	Why i18n.Text `json:"why"`
}

// String returns the name of the course year, followed by the explanation of how it was detected.
func (p *Edition) String() string { return p.Name + ": " + p.Why.En }

// A layout records the location of the lab's packages in the student's folder, their module and their course year.
type layout struct {
	lab          Lab
	edition      Edition           // the summary that is returned to callers
	year         courseYear        // the course year named by edition.Name
	evidence     *evidence         // the clues from which the year was detected
	onReference  bool              // copy of Source.OnReference
	confined     bool              // copy of Source.Confine
	anyYear      bool              // the lab is the same in every year, so the year is not detected
	isEarly2025  bool              // the code is from before 2025 got package raftapi; see early2025.go
	root         string            // the module's root, as a path in folder.fsys
	isGopath     bool              // there is no go.mod, and root is the src folder of a GOPATH workspace
	goLine       string            // the language version, such as "1.22"; also set without a go.mod
	loweredGo    *Problem          // why the code may not compile, if goLine is lower than go.mod asks for
	mod          goMod             // zero without a go.mod
	localModules map[string]string // folders of the repository's other modules, by module path
	adapter      *adapter          // the lab's package main for this course year
	main         labPackage        // package raft, or the lab's first package if the lab has no Raft
	packages     []labPackage      // all packages that the lab requires; packages[0] corresponds to the field main
}

// usesStudentRaft reports whether the servers run the student's Raft.
func (l *layout) usesStudentRaft() bool { return l.lab.HasRaft() && !l.onReference }

// recognize finds the lab's packages in the student's folder, and detects their module and their course year.
func recognize(f *folder, src *Source) (*layout, error) {
	l := &layout{lab: src.Lab, onReference: src.OnReference, confined: src.Confine, main: labPackage{name: raftPackage}}
	if _, err := l.lab.adapters(); err != nil {
		return nil, fail(Internal, err, i18n.Sprintf("the lab: %s", "实验：%s", err.Error()), i18n.Text{})
	}
	if !l.lab.HasRaft() {
		l.main.name = l.lab.Packages[0]
	}

	if err := f.findCheckoutRoot(l.lab, src.Confine); err != nil {
		return nil, err
	}
	if err := f.narrowSearch(src.Folder, l.lab.Packages); err != nil {
		return nil, err
	}

	l.anyYear = l.lab.customRaftAPI() != nil
	find := l.findMain
	if src.OnReference {
		find = l.findOnReference
	}
	imports, err := find(f)
	if err != nil {
		return nil, err
	}

	if err := l.findModule(f, src, imports); err != nil {
		return nil, err
	}
	if err := l.findLocalModules(f, src.Confine); err != nil {
		return nil, err
	}
	if err := l.addGiven(f); err != nil {
		return nil, fail(Internal, err, i18n.Sprintf("the lab: %s", "实验：%s", err.Error()), i18n.Text{})
	}

	edition := &l.edition
	edition.Dir = f.displayPath(l.main.dir)
	edition.OnReference = l.onReference
	edition.Import = l.importPath(l.main.dir)

	// Generated code must be able to import the package. That fails if the import path is invalid, is "main", or
	// collides with a standard package, as in a module named "sort". Choose a different path in these cases.
	if ok, _, _ := Allowed(edition.Import); ok || edition.Import == "main" || !validImport(edition.Import) {
		edition.Import = edition.Module + "/" + l.main.name
	}
	l.main.importPath = edition.Import

	if err := l.chooseYear(f, src, imports); err != nil {
		return nil, err
	}
	if err := l.findAdapter(); err != nil {
		return nil, err
	}
	return l, l.findPackages(f)
}

// findMain searches for the package l.main, usually raft, and stores its folder in l.main.dir. It returns the paths
// that the package imports.
func (l *layout) findMain(f *folder) (imports []string, err error) {
	l.main.dir, err = findMain(f, l.main.name, l.lab, l.confined)
	return importsOf(f.list(l.main.dir)), err
}

// findModule sets the root, the path and the Go language version of the student's module. It reads them from the
// nearest go.mod in or above l.main.dir, and guesses them if there is no go.mod.
func (l *layout) findModule(f *folder, src *Source, imports []string) error {
	for at := l.main.dir; ; at = path.Dir(at) {
		if d := f.list(at); d != nil && d.hasGoMod {
			return l.useModule(f, at)
		}
		if at == "." {
			break
		}
	}

	// f.root is nil if the files aren't on disk, so that there are no parent folders to search.
	if f.root != nil && !src.Confine {
		if found, err := l.findModuleAbove(f, imports); found || err != nil {
			return err
		}
		l.findSrcAbove(f, imports)
	}

	// There is no go.mod. Infer the root from the folder names, and the module path from an import such as
	// "6.5840/labrpc".
	l.root = path.Dir(l.main.dir)
	switch {
	case l.isGopath:
		l.root = "."
	case l.main.dir == f.base || !slices.Contains(usualDirs(l.main.name), path.Base(l.main.dir)):
		l.root = l.main.dir
	}
	// The installed Go compiles such code with its own language version, both with GO111MODULE=off and after "go mod
	// init". In particular, each iteration of a loop gets its own variables, however old the code is.
	l.goLine = languageVersion(f.goVersion)
	l.edition.Module = "lab"
	for _, p := range imports {
		if kitName(p) != "" && path.Dir(p) != "." && validImport(path.Dir(p)) {
			l.edition.Module = path.Dir(p)
			break
		}
	}
	return nil
}

// findModuleAbove looks for a go.mod above the student's folder. That go.mod may belong to an unrelated project, so it
// counts only if the student's code imports a package of its module. In that case, findModuleAbove reopens f at the
// module's root and returns true.
func (l *layout) findModuleAbove(f *folder, imports []string) (bool, error) {
	base := filepath.Join(f.dir, filepath.FromSlash(f.base))
	raft := relativeTo(f.base, l.main.dir)

	for up, at := 0, filepath.Dir(base); up < searchUp; up, at = up+1, filepath.Dir(at) {
		if fi, err := os.Lstat(filepath.Join(at, "go.mod")); err == nil && fi.Mode().IsRegular() {
			src, err := os.ReadFile(filepath.Join(at, "go.mod"))
			if err != nil {
				return false, nil
			}
			m, _ := parseGoMod(src)
			ofModule := func(p string) bool { return strings.HasPrefix(p, m.module+"/") }
			if m.module == "" || !slices.ContainsFunc(imports, ofModule) {
				return false, nil
			}

			rel, err := filepath.Rel(at, base)
			if err != nil {
				return false, nil
			}
			if err := f.open(at, filepath.ToSlash(rel)); err != nil {
				return false, nil
			}
			l.main.dir = path.Join(f.base, raft)
			return true, l.useModule(f, ".")
		}
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil || filepath.Dir(at) == at {
			break
		}
	}
	return false, nil
}

// findSrcAbove handles code from before Go modules, which imports "labrpc" or "../labrpc". It looks above the
// student's folder for the GOPATH src folder, which contains labrpc, and reopens f there.
func (l *layout) findSrcAbove(f *folder, imports []string) {
	bare := slices.ContainsFunc(imports, func(p string) bool {
		return kitName(p) != "" && (p[0] == '.' || !strings.Contains(p, "/"))
	})
	base := filepath.Join(f.dir, filepath.FromSlash(f.base))
	if !bare || l.main.dir != f.base {
		return
	}

	for up, at := 0, filepath.Dir(base); up < searchUp; up, at = up+1, filepath.Dir(at) {
		if fi, err := os.Lstat(filepath.Join(at, "labrpc")); err == nil && fi.IsDir() {
			rel, err := filepath.Rel(at, base)
			if err != nil || f.open(at, filepath.ToSlash(rel)) != nil {
				return
			}
			l.main.dir = f.base
			l.isGopath = true
			return
		}
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil || filepath.Dir(at) == at {
			return
		}
	}
}

// useModule reads the go.mod in the given folder, and records that folder as the root of the student's module.
func (l *layout) useModule(f *folder, root string) error {
	p := path.Join(root, "go.mod")
	src, err := f.readFile(p, 1<<16)
	if err != nil {
		return &Error{Kind: Refused, Problems: []Problem{{File: f.displayPath(p), Reason: i18n.Sprintf(
			"cannot be read: %s",
			"无法读取：%s", unwrapPathError(err).Error())}}, Cause: err}
	}
	m, bad := parseGoMod(src)
	if bad != nil {
		bad.File = f.displayPath(p)
		return &Error{Kind: Compile, Problems: []Problem{*bad}}
	}

	l.root = root
	l.goLine = cmp.Or(m.goLine, "1.16") // the go command assumes this version if there is no go line
	l.mod = m
	if needsNewerGo(l.goLine, f.goVersion) {
		problem := Problem{
			File: f.displayPath(p), Line: m.line,
			Reason: i18n.Sprintf("requires Go %s, but %s is installed", "要求 Go %s，但安装的是 %s", m.goLine, f.goVersion),
			Advice: i18n.Sprintf(
				"Change the line to \"go 1.%d\", or select that release for the grade command:\n%s",
				"请把这一行改为 \"go 1.%d\"，或为 grade 命令选用该版本：\n%s", GoMinor(f.goVersion), gorelease.Select("go"+m.goLine)),
		}
		if gorelease.CompareToTested("go"+l.goLine) > 0 {
			return unsupportedError(problem)
		}
		// A course may still be graded with the previous Go, while our skeleton names the tested one. Code that
		// compiles with both means the same in both, so try it. Nobody knows that of later versions.
		l.goLine, l.loweredGo = languageVersion(f.goVersion), &problem
	}

	l.edition.Module = m.module
	l.edition.GoMod = f.displayPath(p)
	return nil
}

// importPath returns the import path of a folder in the student's module.
func (l *layout) importPath(dir string) string {
	return path.Join(l.edition.Module, relativeTo(l.root, dir))
}

// relativeTo returns the path p relative to root, which must be p or an ancestor of p. Both are paths in an fs.FS.
func relativeTo(root, p string) string {
	if root == p {
		return "."
	}
	return strings.TrimPrefix(p, root+"/")
}

// findCheckoutRoot handles the case that the student passed the folder of a service, such as src/kvraft, although the
// lab also needs package raft. It moves the search to the nearest ancestor that contains the Raft package, at most
// three levels up.
func (f *folder) findCheckoutRoot(lab Lab, confined bool) error {
	if !lab.HasRaft() || !f.hasAnyPackage(lab.servicePackages()) {
		return nil
	}

	if f.root == nil || f.base != "." || confined {
		// The search must stay inside f.fsys.
		for at, up := path.Dir(f.base), 0; up < 3; at, up = path.Dir(at), up+1 {
			for _, p := range usualDirs(raftPackage) {
				if hasPackage(f.list(path.Join(at, p)), raftPackage) {
					f.searchDir = at
					return nil
				}
			}
		}
		return nil
	}

	// Search the ancestors on disk, and reopen f at the first ancestor that has a folder for package raft.
	for at, up := filepath.Dir(f.dir), 0; up < 3; at, up = filepath.Dir(at), up+1 {
		for _, p := range courseyear.Folders(raftPackage) {
			if fi, err := os.Lstat(filepath.Join(at, p)); err != nil || !fi.IsDir() {
				continue
			}
			rel, err := filepath.Rel(at, f.dir)
			if err != nil {
				return nil
			}
			if err := f.open(at, filepath.ToSlash(rel)); err != nil {
				return unreadableError(at, err)
			}
			f.searchDir = "."
			return nil
		}
	}
	return nil
}
