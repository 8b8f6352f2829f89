package submission

// This file finds local modules, which are other modules in the student's repository. The student's code can import a
// local module if a replace directive in go.mod points to the module's folder, or if a go.work lists both the local
// module and the student's module.

import (
	"os"
	"path"
	"path/filepath"
	"strings"
)

// findLocalModules fills l.localModules with the other Go modules in the student's repository that go.mod or go.work
// refers to. Unless `confined` is set, it also looks in the parents of the student's folder.
func (l *layout) findLocalModules(f *folder, confined bool) error {
	if f.root != nil && !confined {
		if err := l.moveRootUp(f, l.levelsAbove(f)); err != nil {
			return err
		}
	}

	l.localModules = make(map[string]string)
	add := func(from string, replaced map[string]string) {
		for mod, to := range replaced {
			if isFolder(to) && f.list(path.Join(from, to)) != nil {
				l.localModules[mod] = path.Join(from, to)
			}
		}
	}

	// Only the nearest go.work counts, and only if it lists the student's module.
	for at := l.root; ; at = path.Dir(at) {
		if src, err := f.readFile(path.Join(at, "go.work"), 1<<16); err == nil {
			work, _ := parseGoMod(src) // always reports a problem, because a go.work has no module line
			uses := make(map[string]string)
			for _, dir := range work.uses {
				if src, err := f.readFile(path.Join(at, dir, "go.mod"), 1<<16); err == nil {
					m, _ := parseGoMod(src)
					uses[m.module] = "./" + dir
				}
			}
			if _, ok := uses[l.edition.Module]; ok {
				add(at, uses)
				add(at, work.replaced)
			}
			break
		}
		if at == "." {
			break
		}
	}

	add(l.root, l.mod.replaced)
	delete(l.localModules, l.edition.Module)
	return nil
}

// isFolder reports whether the target of a replace directive is a folder, not another module.
func isFolder(replacement string) bool {
	return strings.HasPrefix(replacement, "./") || strings.HasPrefix(replacement, "../")
}

// f can read only files below its root. levelsAbove returns how many levels that root must move up to include the
// nearest go.work and the targets of go.mod's replace directives. The result is at most searchUp.
func (l *layout) levelsAbove(f *folder) int {
	levels := 0
	for _, to := range l.mod.replaced {
		if isFolder(to) {
			levels = max(levels, strings.Count(path.Join(l.root, to)+"/", "../"))
		}
	}

	for up, at := 1, f.dir; up <= searchUp; up++ {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			break
		}
		at = filepath.Dir(at)
		if _, err := os.Lstat(filepath.Join(at, "go.work")); err == nil {
			levels = max(levels, up)
			break
		}
	}
	return min(levels, searchUp)
}

// moveRootUp moves the root of f up by the given number of folders, and adjusts the relative paths in l and f.
func (l *layout) moveRootUp(f *folder, levels int) error {
	at, below := f.dir, "."
	for range levels {
		below = path.Join(filepath.Base(at), below)
		at = filepath.Dir(at)
	}
	if at == f.dir {
		return nil
	}

	if err := f.open(at, path.Join(below, f.base)); err != nil {
		return unreadableError(at, err)
	}
	for _, p := range []*string{&l.root, &l.main.dir} {
		*p = path.Join(below, *p)
	}
	if f.searchDir != "" {
		f.searchDir = path.Join(below, f.searchDir)
	}
	return nil
}
