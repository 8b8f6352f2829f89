package submission

// This file searches the student's folder for the lab's principal package, which is usually package raft. The code
// calls it "main", but it is not Go's package main. Students submit anything from a single package to a whole
// repository with several copies of that package.

import (
	"bytes"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/shell"
)

// usualDirs returns the relative paths at which a package is expected, such as raft, raft1, src/raft1 and src/raft.
func usualDirs(name string) []string {
	dirs := courseyear.Folders(name)
	slices.Reverse(dirs)
	for _, folder := range courseyear.Folders(name) {
		dirs = append(dirs, "src/"+folder)
	}
	return dirs
}

// Limits on the search for a package or a go.mod.
const (
	searchDepth   = 6     // folder levels below the student's folder
	searchEntries = 20000 // total number of files and folders
	searchUp      = 4     // folder levels above the student's folder
)

// findMain returns the folder of the package with the given name. If there are several candidates, it prefers a folder
// that declares the lab's constructor (usually Make) and belongs to a module. It fails if the choice remains
// ambiguous.
func findMain(f *folder, name string, lab Lab, confined bool) (string, error) {
	base := f.searchRoot()
	constructor := lab.constructor()
	complete := func(p string) bool {
		// In a very large folder, not all files are read (`truncated`), so the constructor may be in an unread file.
		return name != raftPackage || f.list(p).truncated || declaresFunc(f.list(p), constructor)
	}
	inModule := func(p string) bool { return f.inModule(p, confined) }

	var found []string
	if hasPackage(f.list(base), name) {
		found = append(found, base)
		if complete(base) && inModule(base) {
			return base, nil
		}
	}
	for _, p := range usualDirs(name) {
		p = path.Join(base, p)
		if hasPackage(f.list(p), name) {
			found = append(found, p)
		}
	}

	onlyStrayCopy := len(found) == 1 && found[0] == base
	if len(found) == 0 || onlyStrayCopy {
		below, err := searchPackage(f, name, complete)
		if err != nil && len(found) == 0 {
			return "", err
		}
		for _, p := range below {
			if p != base {
				found = append(found, p)
			}
		}
	}

	nextToService := func(p string) bool {
		return slices.ContainsFunc(lab.servicePackages(), func(own string) bool {
			return slices.ContainsFunc(courseyear.Folders(own), func(dir string) bool {
				return hasPackage(f.list(path.Join(path.Dir(p), dir)), own)
			})
		})
	}

	// Some versions of MIT's repository contain a second copy of a service package in a deeper folder, so prefer the
	// shallowest copy. Don't do that for package raft, because its copies belong to different assignments.
	highest := func(p string) bool {
		return name != raftPackage && strings.Count(p, "/") == strings.Count(found[0], "/")
	}

	// Apply the preferences in order, skipping any that no candidate satisfies.
	for _, better := range []func(string) bool{complete, inModule, nextToService, highest} {
		if slices.ContainsFunc(found, better) {
			found = slices.DeleteFunc(slices.Clone(found), func(p string) bool { return !better(p) })
		}
	}

	switch {
	case len(found) == 0:
		return "", noPackageError(f, name, lab)
	case len(found) == 1 || found[0] == base:
		return lab.skipNamesake(f, found[0]), nil
	}

	e := &Error{Kind: Usage, Unrecognized: true}
	for _, p := range found {
		s := f.list(p).sources[0]
		e.Problems = append(e.Problems, Problem{File: f.displayPath(path.Join(p, s.name)), Reason: i18n.Sprintf(
			"several folders contain package %s, and this is one of them",
			"有几个文件夹含有 package %s，这是其中之一", name)})
	}
	e.Problems[0].Advice = i18n.Sprintf(
		"Choose the one to grade, for example: grade %s",
		"请选择要评分的那一个，例如：grade %s", shell.Quote(f.displayPath(found[0])))
	return "", e
}

// inModule reports whether there is a go.mod in the folder p or above it. If confined is set, it does not look outside
// f.fsys.
func (f *folder) inModule(p string, confined bool) bool {
	for at := p; ; at = path.Dir(at) {
		if d := f.list(at); d != nil && d.hasGoMod {
			return true
		}
		if at == "." {
			break
		}
	}

	if f.root == nil || confined {
		return false
	}
	for up, at := 0, filepath.Dir(f.dir); up < searchUp; up, at = up+1, filepath.Dir(at) {
		if fi, err := os.Lstat(filepath.Join(at, "go.mod")); err == nil && fi.Mode().IsRegular() {
			return true
		}
	}
	return false
}

// searchPackage searches recursively for the folders that contain the named package, and for which complete(dir) is
// true.
func searchPackage(f *folder, name string, complete func(dir string) bool) ([]string, error) {
	found, all := f.findDirs(func(d *dir) bool { return hasPackage(d, name) && complete(d.path) })
	if !all {
		return nil, unrecognizedError(i18n.Sprintf(
			"found no package %s among the first %d files here",
			"这里的前 %[2]d 个文件中没有 package %[1]s", name, searchEntries), i18n.Sprintf(
			"Pass the folder that contains it, for example: grade src/%s1",
			"请指定它所在的文件夹，例如：grade src/%s1", name))
	}
	return found, nil
}

// findDirs returns the matching folders in breadth-first order. The second result is false if the search stopped early
// at the limit searchEntries.
func (f *folder) findDirs(match func(*dir) bool) (found []string, all bool) {
	type at struct {
		path  string
		depth int
	}

	seen := 0
	for queue := []at{{f.searchRoot(), 0}}; len(queue) > 0; queue = queue[1:] {
		d := f.list(queue[0].path)
		if d == nil {
			continue
		}
		seen += d.entries
		if seen > searchEntries {
			return found, false
		}

		if match(d) {
			found = append(found, d.path)
		}
		if queue[0].depth < searchDepth {
			for _, name := range d.subdirs {
				queue = append(queue, at{path.Join(d.path, name), queue[0].depth + 1})
			}
		}
	}
	return found, true
}

// narrowSearch limits the search for the lab's packages to the subfolder that Source.Folder names, such as
// "assignment4". The subfolder may be at any depth, and the case of its name is ignored.
func (f *folder) narrowSearch(folder string, packages []string) error {
	folder = path.Clean("/" + strings.ReplaceAll(folder, `\`, "/"))
	if folder == "/" {
		return nil
	}

	hasCode := false
	found, _ := f.findDirs(func(d *dir) bool {
		hasCode = hasCode || len(d.sources) > 0
		return strings.HasSuffix(strings.ToLower("/"+d.path), strings.ToLower(folder))
	})
	isContent := slices.ContainsFunc(packages, func(name string) bool {
		return slices.ContainsFunc(append(usualDirs(name), "."), func(p string) bool {
			return hasPackage(f.list(path.Join(f.searchRoot(), p)), name)
		})
	})

	oneIsHighest := len(found) > 1 && strings.Count(found[0], "/") < strings.Count(found[1], "/")
	// If the named folder is missing, the student may have submitted only its contents (isContent), which is fine. Go
	// code in any other place may belong to a different assignment, and must not be graded.
	codeElsewhere := hasCode && !isContent
	switch {
	case len(found) == 1 || oneIsHighest:
		f.searchDir = found[0]
	case len(found) > 1 || codeElsewhere:
		return unrecognizedError(i18n.Sprintf(
			"expected one folder %s, found %d",
			"应有一个文件夹 %s，实际有 %d 个", folder[1:], len(found)), i18n.New(
			"The course grades the code in that folder. Move yours there.",
			"课程只评这个文件夹里的代码。请把你的代码移到那里。"))
	}
	return nil
}

// noPackageError returns an error that explains why the named package was not found.
func noPackageError(f *folder, name string, lab Lab) error {
	advice := i18n.New(
		"Run grade in your lab's folder, or pass the folder: grade DIR. To start a new lab, run:\ngrade init DIR",
		"请在实验文件夹里运行 grade，或指定文件夹：grade DIR。要新建实验，请运行：\ngrade init DIR")
	if name == raftPackage && len(lab.servicePackages()) > 0 {
		advice = i18n.New(
			"Copy your Raft into the folder raft next to the service. If your instructor allows it, use the "+
				"reference Raft instead, with the flag --raft reference",
			"请把你的 Raft 复制到服务旁边的文件夹 raft。如果教师允许，也可以加上 --raft reference，使用参考 Raft")
	}

	files, tests := 0, 0
	otherInterface := false
	for _, d := range f.dirs {
		if d != nil {
			files += len(d.sources)
			tests += len(d.testFiles)
			otherInterface = otherInterface || (name == raftPackage && hasOtherInterface(d, lab))
		}
	}

	if otherInterface {
		advice = otherCourseAdvice()
	}

	// Look for a specific cause in the usual folders: a symbolic link, a syntax error or a wrong package name.
	for _, p := range append([]string{"."}, usualDirs(name)...) {
		p = path.Join(f.searchRoot(), p)
		if ok, link := f.isDir(p); !ok && link != "" {
			return &Error{Kind: Refused, Problems: []Problem{{File: f.displayPath(link), Reason: i18n.New(
				"is a symbolic link, and the grader doesn't follow links",
				"是符号链接，而评分器不跟随链接"), Advice: i18n.New(
				"Replace the link with the folder.",
				"请把链接换成文件夹本身。")}}}
		}

		d := f.list(p)
		if d == nil {
			continue
		}
		for _, s := range d.sources {
			found, line := s.packageClause()
			if found == "" && s.readError == "" {
				ps := &problems{max: 1}
				parse(token.NewFileSet(), f.displayPath(path.Join(p, s.name)), s.src, ps)
				if err := ps.err(Compile); err != nil {
					return err
				}
			}
			if found != "" {
				return &Error{Kind: Compile, Unrecognized: true, Problems: []Problem{{
					File: f.displayPath(path.Join(p, s.name)), Line: line,
					Reason: i18n.Sprintf("expected package %s, found package %s", "应为 package %s，实为 package %s", name, found),
					Advice: i18n.Sprintf(
						"The grader looks for package %s in this folder and in %s. %s",
						"评分器在这个文件夹和 %[2]s 里找 package %[1]s。%[3]s", name, strings.Join(usualDirs(name), ", "), advice),
				}}}
			}
		}
		for _, name := range d.links {
			if path.Ext(name) == ".go" {
				return &Error{Kind: Refused, Problems: []Problem{linkProblem(f, path.Join(p, name))}}
			}
		}
	}

	switch {
	case otherInterface:
		return unrecognizedError(otherInterfaceProblem(lab).Reason, advice)
	case files > 0:
		if name == raftPackage {
			if lab.customRaftAPI() == nil && len(lab.servicePackages()) == 0 {
				advice = i18n.Sprintf("%v\n%v", "%v\n%v", advice, otherCourseAdvice())
			}
			return unrecognizedError(i18n.Sprintf(
				"none of the Go files here belongs to a package raft with a func %s",
				"这里的 Go 文件都不属于带有 func %s 的 package raft", lab.constructor()), advice)
		}
		return unrecognizedError(i18n.Sprintf(
			"none of the Go files here belongs to a package %s",
			"这里的 Go 文件都不属于 package %s", name), advice)
	case tests > 0:
		return fail(Usage, nil, i18n.Sprintf(
			"there is no package %s here, only test files",
			"这里没有 package %s，只有测试文件", name), advice)
	}
	return fail(Usage, nil, i18n.New("there are no Go files here", "这里没有 Go 文件"), advice)
}

func linkProblem(f *folder, p string) Problem {
	return Problem{File: f.displayPath(p), Reason: i18n.New(
		"is not a regular file but, for example, a symbolic link",
		"不是普通文件，而是符号链接之类"), Advice: i18n.New(
		"Replace it with the file itself.",
		"请换成文件本身。")}
}

// hasAnyPackage reports whether the Go files directly in the student's folder belong to one of the named packages.
func (f *folder) hasAnyPackage(packages []string) bool {
	return slices.ContainsFunc(packages, func(name string) bool { return hasPackage(f.list(f.base), name) })
}

// hasPackage reports whether a folder contains a package with this name.
func hasPackage(d *dir, name string) bool {
	return d != nil && slices.ContainsFunc(d.sources, func(s source) bool {
		n, _ := s.packageClause()
		// MIT's course renamed raftkv to kvraft after 2018, and shardmaster to shardctrler after 2020.
		formerName := (n == "raftkv" && name == "kvraft") || (n == "shardmaster" && name == "shardctrler")
		return n == name || formerName
	})
}

// declaresFunc reports whether a file in d declares the named function. In a file with a syntax error, a textual match
// is enough, so that the student sees the syntax error instead of "package not found".
func declaresFunc(d *dir, name string) bool {
	for _, s := range d.sources {
		file, err := parser.ParseFile(token.NewFileSet(), s.name, s.src, parser.SkipObjectResolution)
		declares := findFunc(file, "", name) != nil
		seemsTo := err != nil && bytes.Contains(s.src, []byte("\nfunc "+name+"("))
		if declares || seemsTo {
			return true
		}
	}
	return false
}

// lacksFunc reports whether all files in d could be read, and none of them declares the named function.
func lacksFunc(d *dir, name string) bool {
	unread := d.truncated || len(d.links) > 0 ||
		slices.ContainsFunc(d.sources, func(s source) bool { return s.readError != "" })
	return !unread && !declaresFunc(d, name)
}
