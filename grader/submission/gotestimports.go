package submission

// This file resolves imports for GoTestProblems in the same way as the go command.

import (
	"errors"
	"go/ast"
	"go/build"
	gotypes "go/types"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

func importPathOf(spec *ast.ImportSpec) string { return unquote(spec.Path.Value) }

// load returns the package that a file in the folder `from` imports. It returns nil if the package is in another
// module, or is unusable.
func (b *testBuild) load(from string, spec *ast.ImportSpec) *gotypes.Package {
	l := b.layout
	imp := importPathOf(spec)
	hasGoMod := l.edition.GoMod != ""
	rest, inModule := strings.CutPrefix(imp+"/", l.edition.Module+"/")
	switch {
	case imp == "C", b.isDependency(imp):
		return nil
	case inModule:
		b.usesModule = hasGoMod
		return b.loadFolder(path.Join(l.root, rest), spec)
	case build.IsLocalImport(imp) && !hasGoMod:
		return b.loadFolder(path.Join(from, imp), spec)
	}

	pkg, err := b.library.Import(imp)
	switch {
	case err == nil:
		return pkg
	case !errors.Is(err, fs.ErrNotExist):
		// The standard library has the package, but its types are not available.
	case hasGoMod:
		if b.listsAllModules() && !b.mayBeVendored(imp) && !b.checkCoursePath(spec) {
			b.reportMissing(spec, i18n.New(
				"Correct the path, or add the package's module to go.mod with go get.",
				"请改正路径，或者用 go get 把这个包所在的模块加入 go.mod。"))
		}
	case (imp == path.Base(imp) && kitName(imp) != "") || b.folder.list(path.Join(l.root, imp)) != nil:
		// The checkout is a GOPATH, where a package is imported by its path below the folder src.
		return b.loadFolder(path.Join(l.root, imp), spec)
	}
	return nil
}

// loadFolder returns the package in a folder of the checkout, or nil if it is unusable.
func (b *testBuild) loadFolder(dir string, spec *ast.ImportSpec) *gotypes.Package {
	if b.folder.list(dir) == nil {
		// Unlike the grader, Go follows symbolic links.
		if _, link := b.folder.isDir(dir); link != "" || !b.checkCoursePath(spec) {
			b.incomplete = true
		}
		return nil
	}

	if slices.Contains(b.importers, dir) {
		b.found.add(b.problem(spec.Path.Pos(), i18n.Sprintf(
			"import cycle: package %s imports this package, directly or indirectly",
			"循环导入：包 %s 直接或间接地导入了这个包", importPathOf(spec)), i18n.New(
			"Move the code that both need to a separate package.",
			"请把两个包都需要的代码移到一个单独的包里。")))
		return nil
	}
	return b.checkDir(dir)
}

// isDependency reports whether an import path belongs to another module that go.mod or go.work names.
func (b *testBuild) isDependency(imp string) bool {
	l := b.layout
	modules := slices.Collect(maps.Keys(l.mod.requires))
	modules = slices.AppendSeq(modules, maps.Keys(l.localModules))
	return slices.ContainsFunc(modules, func(m string) bool { return strings.HasPrefix(imp+"/", m+"/") })
}

// listsAllModules reports whether go.mod alone determines which modules the code can import. That isn't so in a
// workspace, whose modules share their requirements. A batch doesn't even store the contents of go.work.
func (b *testBuild) listsAllModules() bool {
	for at := b.layout.root; ; at = path.Dir(at) {
		if _, err := fs.Lstat(b.folder.fsys, path.Join(at, "go.work")); err == nil {
			return false
		}
		if at == "." {
			break
		}
	}

	// Before Go 1.17, a go.mod did not list the dependencies of its dependencies.
	return GoMinor("go"+b.layout.goLine) >= 17 || len(b.layout.mod.requires) == 0
}

// mayBeVendored reports whether a package that go.mod doesn't provide may be in the vendor folder. If the go line is
// below 1.23, code can import a package that was copied there by hand.
func (b *testBuild) mayBeVendored(imp string) bool {
	if GoMinor("go"+b.layout.goLine) >= 23 {
		return false
	}

	// A batch, which lists the allowed modules, doesn't store the vendor folder. So any path that looks like a module's
	// may have been in it.
	if b.src.Modules != nil {
		return !isStandard(imp)
	}
	return b.folder.list(path.Join(b.layout.root, "vendor")) != nil
}

// checkCoursePath handles an import that Go can't resolve. If it means one of the course's support packages, which the
// grader accepts under any path, checkCoursePath records the right path and returns true.
func (b *testBuild) checkCoursePath(spec *ast.ImportSpec) bool {
	name := kitName(importPathOf(spec))
	if name == "" {
		return false
	}

	for _, folder := range courseyear.Folders(name) {
		if b.folder.list(path.Join(b.layout.root, folder)) != nil {
			b.reportMissing(spec, i18n.Sprintf(
				"Import %q instead.",
				"请改为导入 %q。", b.layout.edition.Module+"/"+folder))
			return true
		}
	}
	return false
}

func (b *testBuild) reportMissing(spec *ast.ImportSpec, advice i18n.Text) {
	b.wrongImports.add(b.problem(spec.Path.Pos(), i18n.Sprintf(
		"Go can't find package %s in this checkout",
		"Go 在这份代码里找不到包 %s", importPathOf(spec)), advice))
}

// loadedPackages is an importer for packages that are already type-checked, by import path.
type loadedPackages map[string]*gotypes.Package

// Import implements gotypes.Importer. For a package that was not loaded, it returns an empty package and an error.
// The real name of that package is unknown, so it gets a name that can't collide with an identifier.
func (loaded loadedPackages) Import(imp string) (*gotypes.Package, error) {
	if pkg := loaded[imp]; pkg != nil {
		return pkg, nil
	}
	return gotypes.NewPackage(imp, strconv.Quote(imp)), errors.New("not loaded")
}
