package submission

// This file handles a folder with several labs, two of which have a package of the same name.

import (
	"path"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// skipNamesake returns the folder of the lab's first package. That is normally dir, where the search found a package
// of that name.
//
// But the website's zip has two packages named lock, in the folders lock and kvsrv/lock. If the one in dir doesn't
// import this lab's API, it belongs to another lab, and the nested folder is the right one.
func (l Lab) skipNamesake(f *folder, dir string) string {
	if l.HasRaft() {
		return dir
	}

	name := l.Packages[0]
	for _, outer := range l.Packages[1:] {
		nested := path.Join(path.Dir(dir), outer, name)
		if hasPackage(f.list(nested), name) && !l.importsAPI(f.list(dir)) {
			return nested
		}
	}
	return dir
}

// importsAPI reports whether d imports all packages that appear in the required signatures of the lab's first package.
func (l Lab) importsAPI(d *dir) bool {
	imported := make(map[string]bool)
	for _, imp := range importsOf(d) {
		imported[courseyear.Package(path.Base(imp))] = true
	}

	all, _ := l.adapters()
	for _, a := range all {
		for _, p := range a.packages {
			for _, fn := range p.functions {
				for _, m := range packageInSignature.FindAllStringSubmatch(fn.signature, -1) {
					if p.name == l.Packages[0] && !imported[m[1]] {
						return false
					}
				}
			}
		}
	}
	return true
}
