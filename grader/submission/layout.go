package submission

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// Edition says what a student's folder was recognized as.
type Edition struct {
	Name   string `json:"name"`            // one of Editions: "raftlab", "6.5840-2025"
	Module string `json:"module"`          // path of the student's module
	GoMod  string `json:"goMod,omitempty"` // the file with the path; "" if there is none
	// Dir is the folder of package raft, relative to the student's folder, and Import
	// is its import path. In a lab without a Raft, they belong to the lab's first
	// package.
	Dir    string `json:"dir"`
	Import string `json:"import"`
	// Number is the number of the Raft lab in that year: "2" for the parts 2A to 2D,
	// "3" for 3A to 3D, or "" outside of the course.
	Number string `json:"number,omitempty"`
	// Lacks names functions that the lab only asks for in other years, such as
	// "Snapshot" in 2020. It has "Persister" if servers have no disk.
	Lacks []string `json:"lacks,omitempty"`
	// Tests names the tests in the _test.go files in Dir. It is empty if Source.Edition is set.
	Tests []string `json:"-"`
	// OnReference: the grader's own Raft replaces package raft.
	OnReference bool `json:"onReference,omitempty"`
	// Why says in one sentence what the recognition is based on.
	Why i18n.Text `json:"why"`
}

// String returns the name and the reason.
func (p *Edition) String() string { return p.Name + ": " + p.Why.En }

// layout says where things are in the student's folder.
type layout struct {
	lab          Lab
	edition      Edition           // what callers are told
	year         courseYear        // the row of editions that edition.Name names
	onReference  bool              // Source.OnReference
	confined     bool              // Source.Confine
	anyYear      bool              // the lab is the same in every year
	root         string            // the module's folder, in fsys
	isGopath     bool              // the root is the folder src of a workspace without modules
	goLine       string            // the language version, such as "1.22"; also set without a go.mod
	mod          goMod             // zero without a go.mod
	localModules map[string]string // other modules in the repository: their folders in fsys
	adapter      *adapter          // the lab's adapter for year
	main         labPackage        // raft or, in a lab without a Raft, its first package
	packages     []labPackage      // all packages that the lab asks for, main first
}

// usesStudentRaft reports whether the servers run the student's Raft.
func (l *layout) usesStudentRaft() bool { return l.lab.HasRaft() && !l.onReference }

// recognize finds the lab's packages and their module, and the year of the lab.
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
	p := &l.edition
	p.Dir = f.displayPath(l.main.dir)
	p.OnReference = l.onReference
	p.Import = p.Module
	if rel := relativeTo(l.root, l.main.dir); rel != "." {
		p.Import += "/" + rel
	}
	// Generated code imports the package, so its path must be valid and must not mean another package.
	if ok, _, _ := Allowed(p.Import); ok || p.Import == "main" || !validImport(p.Import) {
		p.Import = p.Module + "/" + l.main.name
	}
	l.main.importPath = p.Import
	if err := l.chooseYear(f, src, imports); err != nil {
		return nil, err
	}
	if err := l.findAdapter(); err != nil {
		return nil, err
	}
	return l, l.findPackages(f)
}

// findMain finds the folder of the main package, and returns what the package imports.
func (l *layout) findMain(f *folder) (imports []string, err error) {
	l.main.dir, err = findMain(f, l.main.name, l.lab, l.confined)
	return importsOf(f.list(l.main.dir)), err
}

// findModule finds the go.mod of the main package. Without one, it makes up a module.
func (l *layout) findModule(f *folder, src *Source, imports []string) error {
	for at := l.main.dir; ; at = path.Dir(at) {
		if d := f.list(at); d != nil && d.hasGoMod {
			return l.useModule(f, at)
		}
		if at == "." {
			break
		}
	}
	if f.root != nil && !src.Confine {
		if found, err := l.findModuleAbove(f, imports); found || err != nil {
			return err
		}
		l.findSrcAbove(f, imports)
	}
	// Without a go.mod, the imports of the framework tell the module's path.
	l.root = path.Dir(l.main.dir)
	switch {
	case l.isGopath:
		l.root = "."
	case l.main.dir == f.base || !slices.Contains(usualDirs(l.main.name), path.Base(l.main.dir)):
		l.root = l.main.dir
	}
	l.goLine = "1.22" // as in the course of 2025
	l.edition.Module = "lab"
	for _, p := range imports {
		if framework[path.Base(p)] != "" && path.Dir(p) != "." && validImport(path.Dir(p)) {
			l.edition.Module = path.Dir(p)
			break
		}
	}
	return nil
}

// findModuleAbove searches the folders above the student's. A go.mod there counts only
// if the student's code imports packages of its module. Otherwise it belongs to another
// project.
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

// findSrcAbove searches the folders above the student's for the src of a workspace
// without modules. It contains the lab's framework, which the code imports by its name
// or by a relative path.
func (l *layout) findSrcAbove(f *folder, imports []string) {
	bare := slices.ContainsFunc(imports, func(p string) bool {
		return framework[path.Base(p)] != "" && (p[0] == '.' || !strings.Contains(p, "/"))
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
			l.main.dir, l.isGopath = f.base, true
			return
		}
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil || filepath.Dir(at) == at {
			return
		}
	}
}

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
	l.goLine = m.goLine
	l.mod = m
	if l.goLine == "" {
		l.goLine = "1.16" // go's default
	}
	if needsNewerGo(l.goLine, f.goVersion) {
		return &Error{Kind: Compile, Problems: []Problem{{
			File: f.displayPath(p), Line: m.line,
			Reason: i18n.Sprintf("requires Go %s, but %s is installed", "要求 Go %s，但安装的是 %s", m.goLine, f.goVersion),
			Advice: i18n.Sprintf(
				"Install Go %s from https://go.dev/dl/, or change the line to: go 1.%d",
				"请从 https://go.dev/dl/ 安装 Go %s，或把这一行改为：go 1.%d", m.goLine, GoMinor(f.goVersion)),
		}}}
	}
	l.edition.Module, l.edition.GoMod = m.module, f.displayPath(p)
	return nil
}

// relativeTo returns p relative to its ancestor root. Both are paths in an fs.FS.
func relativeTo(root, p string) string {
	if root == "." || root == p {
		if root == p {
			return "."
		}
		return p
	}
	return strings.TrimPrefix(p, root+"/")
}

// findCheckoutRoot handles a folder with one of the lab's packages, but without the
// Raft that it needs. Then it searches in the parent folder that contains the Raft.
func (f *folder) findCheckoutRoot(lab Lab, confined bool) error {
	if !lab.HasRaft() || !f.hasAnyPackage(lab.servicePackages()) {
		return nil
	}
	if f.root == nil || f.base != "." || confined {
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
	for at, up := filepath.Dir(f.dir), 0; up < 3; at, up = filepath.Dir(at), up+1 {
		for _, p := range usualDirs(raftPackage)[:2] {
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
