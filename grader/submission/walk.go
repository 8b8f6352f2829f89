package submission

// This file finds a student's own source files without checking them.

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
)

// WalkFiles calls visit for each Go file in the lab's packages, except tests and the files that the lab supplies. If
// visit returns true, the walk also covers the student's packages that the file imports.
//
// WalkFiles finds packages as [Prepare] does, but the code may be forbidden or fail to compile. If Prepare couldn't
// tell which code to grade, it visits all folders that have one of the lab's packages, and follows no imports. A
// non-nil error is an *Error.
func WalkFiles(src Source, visit func(SourceFile) (followImports bool)) error {
	f, err := src.open()
	if err != nil {
		return err
	}
	defer f.close()

	var queue []string
	l, _ := recognize(f, &src) // there is a layout even if one of the lab's packages is missing
	if l != nil {
		queue = l.packageDirs(f)
	} else {
		queue, _ = f.findDirs(func(d *dir) bool {
			return slices.ContainsFunc(src.Lab.Packages, func(name string) bool { return hasPackage(d, name) })
		})
	}

	c := &checker{folder: f, layout: l}
	seen := make(map[*dir]bool)
	for ; len(queue) > 0; queue = queue[1:] {
		d := f.list(queue[0])
		if d == nil || seen[d] {
			continue
		}
		seen[d] = true

		for _, s := range d.sources {
			name, _ := s.packageClause()
			if s.givenPath != "" || s.readError != "" || (src.OnReference && name == raftPackage) {
				continue
			}
			followImports := visit(SourceFile{Path: f.displayPath(path.Join(d.path, s.name)), Data: s.src})
			if followImports && l != nil {
				queue = append(queue, c.importedDirs(d, s)...)
			}
		}
	}
	return nil
}

// packageDirs returns the folders of those of the lab's packages that exist. It may repeat a folder.
func (l *layout) packageDirs(f *folder) (dirs []string) {
	for _, p := range l.packages {
		dirs = append(dirs, p.dir)
	}
	for _, name := range l.lab.Packages {
		if slices.ContainsFunc(l.packages, func(p labPackage) bool { return p.name == name }) {
			continue
		}
		if dir := l.findPackage(f, name); dir != "" {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// importedDirs returns the folders of the student's packages that the file s in d imports.
func (c *checker) importedDirs(d *dir, s source) (dirs []string) {
	l := c.layout
	for _, imp := range importsOf(&dir{sources: []source{s}}) {
		if std, _, _ := c.folder.allowed(imp); std || imp == "" {
			continue
		}
		imp = cmp.Or(c.resolveGopathImport(&pkg{dir: d.path}, imp, false), imp)

		switch {
		case kitName(imp) != "" && !l.isNumberedHelper(c.folder, imp):
		case isInModule(imp, l.edition.Module):
			dirs = append(dirs, c.packageDir(imp))
		default:
			for _, module := range slices.Sorted(maps.Keys(l.localModules)) {
				if isInModule(imp, module) {
					dirs = append(dirs, path.Join(l.localModules[module], strings.TrimPrefix(imp, module)))
				}
			}
		}
	}
	return dirs
}
