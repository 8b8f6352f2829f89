package submission

// This file loads dependencies, which are the packages that a student imports from other modules, such as a logger.
// They come from the vendor folder, from the student's repository or from Go's module cache. Nothing is downloaded.
// port.go first adapts them to the WebAssembly sandbox, and then they are checked much like the student's code.

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"io"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/goenv"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// moduleResolver finds the packages of other modules.
type moduleResolver struct {
	student *folder
	layout  *layout

	vendor   string             // path of the student's vendor folder, or "" if it is not used
	vendored map[string]*Module // the module of each vendored package, by import path

	cache     *folder            // Go's module cache, or nil
	bundled   map[string]string  // the versions in a cache that can't grow, by module path; nil for Go's cache
	versions  map[string]string  // selected versions, by module path
	replaced  map[string]string  // targets of go.mod's replace directives, by module path
	local     map[string]string  // folders of the modules in the student's repository, by module path
	allowList []string           // paths of the modules that the student may import; nil allows all
	loaded    map[string]*Module // by module path; the pointers are unique, because addModules uses them as keys
}

func newModuleResolver(f *folder, l *layout, src *Source) *moduleResolver {
	m := &moduleResolver{
		student:  f,
		layout:   l,
		loaded:   make(map[string]*Module),
		versions: make(map[string]string),
		replaced: l.mod.replaced,
		local:    l.localModules,
	}
	m.openCache(src)

	// If the instructor lists the allowed modules, the student's versions and vendor folder are ignored.
	if src.Modules != nil {
		m.allowList = []string{}
		for _, mod := range src.Modules {
			p, version, _ := strings.Cut(mod, "@")
			m.allowList = append(m.allowList, p)
			m.versions[p] = version
		}
		m.addIndirect()
		return m
	}

	maps.Copy(m.versions, l.mod.requires)
	if list, err := f.readFile(path.Join(l.root, "vendor/modules.txt"), 1<<20); err == nil {
		m.vendor = path.Join(l.root, "vendor")
		m.readVendor(string(list))
	}

	// The student's repository may contain further modules. Add their requirements, because in a workspace (go.work),
	// the main go.mod doesn't have to list them.
	for mod := range m.local {
		for p, version := range m.goMod(mod, "").requires {
			if semver.Compare(version, m.versions[p]) > 0 {
				m.versions[p] = version
			}
		}
	}

	// Before Go 1.17, a go.mod did not list all indirect dependencies.
	if GoMinor("go"+l.goLine) < 17 {
		m.addIndirect()
	}

	// The go command also selects the highest version that is required.
	for p, version := range m.bundled {
		if m.versions[p] != "" && semver.Compare(version, m.versions[p]) > 0 {
			m.versions[p] = version
		}
	}
	return m
}

// openCache opens Go's module cache. It leaves m.cache nil if there is none.
func (m *moduleResolver) openCache(src *Source) {
	f := &folder{limits: m.student.limits, goVersion: m.student.goVersion, buildContext: m.student.buildContext}
	if src.Files != nil && filepath.IsLocal(src.ModCache) {
		if files, err := fs.Sub(src.Files, src.ModCache); err == nil {
			f.fsys, f.base, f.dirs = files, ".", make(map[string]*dir)
			list, _ := f.readFile("go.mod", 1<<20) // without this file, no version stands in for another
			available, _ := parseGoMod(list)
			m.cache, m.bundled = f, available.requires
		}
		return
	}

	dir := src.ModCache
	// Most submissions require no module, and needn't wait for the go command.
	if dir == "" && len(src.Modules)+len(m.layout.mod.requires)+len(m.local) > 0 {
		dir = goenv.ModCache()
	}
	if filepath.IsAbs(dir) && f.open(dir, ".") == nil {
		m.cache = f
	}
}

func (m *moduleResolver) close() {
	if m.cache != nil {
		m.cache.close()
	}
}

// readVendor fills m.vendored from the contents of vendor/modules.txt. In that file, a line "# PATH VERSION" starts a
// module, a line such as "## explicit; go 1.21" gives its Go version, and the following lines list its packages.
func (m *moduleResolver) readVendor(list string) {
	m.vendored = make(map[string]*Module)
	var mod *Module
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
		case words[0] == "#":
			mod = nil
			if len(words) >= 3 && module.Check(words[1], words[2]) == nil {
				// If the student's go line is below 1.17, the list omits the Go versions. Go 1.20 accepts generic code,
				// and still gives older code the same meaning.
				mod = &Module{Path: words[1], Version: words[2], GoLine: "1.20"}
			}
		case mod == nil:
		case words[0] == "##":
			if _, line, ok := strings.Cut(line, "go "); ok {
				line, _, _ = strings.Cut(line, ";")
				mod.GoLine = strings.TrimSpace(line)
			}
		default:
			m.vendored[words[0]] = mod
		}
	}
}

// addIndirect adds the transitive requirements of the modules in m.versions. For each module, it selects the highest
// version that is required.
func (m *moduleResolver) addIndirect() {
	type need struct{ path, version string }
	var queue []need
	for _, p := range slices.Sorted(maps.Keys(m.versions)) {
		queue = append(queue, need{p, m.versions[p]})
	}

	seen := make(map[need]bool)
	for ; len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		if seen[n] {
			continue
		}
		seen[n] = true
		if semver.Compare(n.version, m.versions[n.path]) > 0 || m.versions[n.path] == "" {
			m.versions[n.path] = n.version
		}
		mod := m.goMod(n.path, n.version)
		for _, p := range slices.Sorted(maps.Keys(mod.requires)) {
			queue = append(queue, need{p, mod.requires[p]})
		}
	}
}

// goMod reads the go.mod of a module from the student's repository or from the cache. It returns an empty goMod if the
// file is missing.
func (m *moduleResolver) goMod(modPath, version string) goMod {
	if dir, ok := m.local[modPath]; ok {
		src, _ := m.student.readFile(path.Join(dir, "go.mod"), 1<<20)
		mod, _ := parseGoMod(src)
		return mod
	}

	modPath, version = m.applyReplace(modPath, version)
	p, err := module.EscapePath(modPath)
	v, err2 := module.EscapeVersion(version)
	if m.cache == nil || err != nil || err2 != nil {
		return goMod{}
	}

	src, err := m.cache.readFile("cache/download/"+p+"/@v/"+v+".mod", 1<<20)
	if err != nil {
		return goMod{}
	}
	mod, _ := parseGoMod(src)
	return mod
}

// applyReplace returns the path and version of the module that replaces modPath in go.mod. If no module replaces it,
// the arguments are returned unchanged.
func (m *moduleResolver) applyReplace(modPath, version string) (string, string) {
	if to := strings.Fields(m.replaced[modPath]); len(to) == 2 {
		return to[0], to[1]
	}
	return modPath, version
}

// A location identifies the folder and the module of a dependency.
type location struct {
	f      *folder // the student's folder or the module cache
	dir    string  // path in f
	module *Module
}

// find returns the location of a package in another module. The parameter direct is true if the student's code imports
// the package, and false if another dependency does.
func (m *moduleResolver) find(importPath string, direct bool) (location, *Error) {
	notFound := func(k Kind, reason, advice i18n.Text) (location, *Error) {
		return location{}, fail(k, nil, reason, advice)
	}
	inModule := func(mod string) bool { return isInModule(importPath, mod) }

	if direct && m.allowList != nil && !slices.ContainsFunc(m.allowList, inModule) {
		if len(m.allowList) == 0 {
			return notFound(Refused, i18n.New(
				"this course allows only the standard library",
				"这门课只允许使用标准库"), i18n.New(
				"Copy the code that you need into your own module.",
				"请把需要的代码复制到你自己的模块里。"))
		}
		return notFound(Refused, i18n.Sprintf(
			"this course allows only these modules: %s",
			"这门课只允许使用这些模块：%s", strings.Join(m.allowList, ", ")), i18n.New(
			"Use one of them, or the standard library.",
			"请用其中之一，或使用标准库。"))
	}

	if m.vendor != "" {
		mod := m.vendored[importPath]
		dir := path.Join(m.vendor, importPath)
		if ok, _ := m.student.isDir(dir); mod == nil || !ok {
			return notFound(Compile, i18n.New(
				"it is not in the vendor folder",
				"vendor 文件夹里没有它"), m.fetchAdvice(importPath))
		}
		return location{m.student, dir, mod}, nil
	}

	// Try each prefix of the import path as the module path, longest first.
	for prefix := importPath; prefix != "."; prefix = path.Dir(prefix) {
		if dir, ok := m.local[prefix]; ok {
			dir = path.Join(dir, strings.TrimPrefix(importPath, prefix))
			if ok, _ := m.student.isDir(dir); ok {
				return location{m.student, dir, m.load(prefix, "v0.0.0")}, nil
			}
		}

		version := m.versions[prefix]
		if version == "" {
			continue
		}
		if to := m.replaced[prefix]; isFolder(to) {
			return notFound(Compile, i18n.Sprintf(
				"go.mod replaces module %s with %s, and there is no such folder here",
				"go.mod 把模块 %s 替换成 %s，但这里没有这个文件夹", prefix, to), i18n.New(
				"Move that folder into your repository, and correct the path in go.mod.",
				"请把那个文件夹移到你的仓库里，并改正 go.mod 中的路径。"))
		}

		from, version := m.applyReplace(prefix, version)
		escapedPath, err := module.EscapePath(from)
		escapedVersion, err2 := module.EscapeVersion(version)
		if err != nil || err2 != nil {
			continue
		}
		root := escapedPath + "@" + escapedVersion
		if m.cache != nil {
			if ok, _ := m.cache.isDir(root); ok {
				dir := path.Join(root, strings.TrimPrefix(importPath, prefix))
				if ok, _ := m.cache.isDir(dir); !ok {
					continue // the package may belong to a module with a shorter path
				}
				return location{m.cache, dir, m.load(prefix, m.versions[prefix])}, nil
			}
		}

		reason := i18n.Sprintf(
			"module %s@%s is not on this machine",
			"这台机器上没有模块 %s@%s", from, version)
		switch {
		case m.bundled != nil:
			reason = i18n.Sprintf(
				"the website doesn't include module %s@%s",
				"网站没有内置模块 %s@%s", from, version)
		case m.allowList != nil:
			// The instructor allowed this module but did not download it, so the student is not at fault.
			return notFound(Toolchain, reason, i18n.Sprintf(
				"Run: go mod download %s",
				"请运行：go mod download %s", shell.Quote(from+"@"+version)))
		}
		return notFound(Compile, reason, m.fetchAdvice(importPath))
	}

	return notFound(Compile, i18n.New(
		"no module in go.mod provides this package",
		"go.mod 中没有包含这个包的模块"), m.requireAdvice(importPath))
}

// requireAdvice tells the student how to add the module of a package to go.mod.
//
// In MIT's repository, the folder main imports packages that don't exist. So no advice may contain a command that
// fails for that reason, as "go mod tidy" and a plain "go mod vendor" do.
func (m *moduleResolver) requireAdvice(importPath string) i18n.Text {
	if module.CheckImportPath(importPath) != nil {
		return i18n.New("Correct the import path.", "请改正导入路径。")
	}
	if m.layout.edition.GoMod == "" {
		// "go get" needs a go.mod, and adding one would break imports such as "../labrpc".
		return i18n.New(
			"Your code has no go.mod. Use the standard library, or copy the code that you need into your own package.",
			"你的代码没有 go.mod。请使用标准库，或把需要的代码复制到你自己的包里。")
	}
	return runAtGoMod("go get " + shell.Quote(importPath))
}

// fetchAdvice tells the student how to get the missing files of a package.
func (m *moduleResolver) fetchAdvice(importPath string) i18n.Text {
	isRequired := false
	for prefix := importPath; prefix != "."; prefix = path.Dir(prefix) {
		isRequired = isRequired || m.versions[prefix] != ""
	}

	switch {
	case !isRequired:
		return m.requireAdvice(importPath)
	case m.vendor == "" && m.bundled == nil:
		return runAtGoMod("go mod download")
	case GoMinor("go"+m.layout.goLine) >= 17:
		return runAtGoMod("go mod vendor -e")

	// With an older go line, Go compiles all vendored code as Go 1.16. Vendoring could break the student's own build.
	case m.vendor != "":
		return i18n.New("Delete the vendor folder.", "请删除 vendor 文件夹。")
	}
	return i18n.New(
		"Use the standard library instead, or run the command grade on your own machine.",
		"请改用标准库，或在自己的机器上运行 grade 命令。")
}

func runAtGoMod(command string) i18n.Text {
	return i18n.Sprintf("Run in the folder of go.mod: %s", "请在 go.mod 所在的文件夹里运行：%s", command)
}

// load returns the Module for modPath. Repeated calls return the same pointer.
func (m *moduleResolver) load(modPath, version string) *Module {
	mod := m.loaded[modPath]
	if mod == nil {
		mod = &Module{modPath, version, cmp.Or(m.goMod(modPath, version).goLine, "1.16")}
		m.loaded[modPath] = mod
	}
	return mod
}

// isStandard reports whether an import path belongs to the standard library, which is the case if its first element
// contains no dot. The caller must rule out the student's module first.
func isStandard(importPath string) bool {
	first, _, _ := strings.Cut(importPath, "/")
	return !strings.Contains(first, ".")
}

// loadDependency reads and checks the files of a package in another module. It returns false if a limit on the number
// or total size of files is exceeded.
func (c *checker) loadDependency(p *pkg, at location) bool {
	// The usual advice is to change the code, but the student can't edit a dependency. So collect the dependency's
	// problems separately, and replace their advice.
	earlier := c.refusals
	c.refusals = problems{max: c.folder.limits.Problems}
	withinLimits := c.readDependency(p, at)
	found := c.refusals
	c.refusals = earlier
	for _, problem := range found.list {
		problem.Advice = p.dependencyAdvice()
		c.refusals.add(problem)
	}
	c.refusals.more += found.more

	for _, f := range p.files {
		for _, spec := range f.ast.Imports {
			imp, err := strconv.Unquote(spec.Path.Value)
			switch {
			case err != nil || imp == "":
			case imp == "sync" || f.seedsRand(spec, imp):
				f.replaceImport(spec, c.kitPath(path.Base(imp)))
			case !isStandard(imp):
				c.checkDependencyImport(p, f, spec, imp)
			}
		}
	}
	return withinLimits
}

// dependencyAdvice returns the advice for a problem in p, which belongs to another module. The advice names the
// student's import that leads to p.
func (p *pkg) dependencyAdvice() i18n.Text {
	return i18n.Sprintf(
		"It belongs to %s. Your server needs it because %s:%d imports %q. "+
			"Use a newer version, another module, or the standard library.",
		"它属于 %s。你的服务器用到它，是因为 %s:%d 导入了 %q。请改用更新的版本、别的模块或标准库。",
		p.module, p.via.at.File, p.via.at.Line, p.via.to)
}

// All third-party modules together may have otherFilesFactor times as many files as the student's code (Limits.Files),
// because libraries have many small files. The size of these files still counts toward Limits.SourceSize.
const otherFilesFactor = 3

// readDependency reads the files of p, ports them to the sandbox and checks them, but does not resolve their imports.
// It returns false if a limit on the number or total size of files is exceeded.
func (c *checker) readDependency(p *pkg, at location) bool {
	d := c.listDependency(p, at)
	if d == nil {
		c.refusals.add(Problem{File: at.f.displayPath(at.dir), Reason: i18n.New("cannot be read", "无法读取")})
		return true
	}

	for _, e := range d.nonGoFiles {
		if at.f.matchesBuild(at.dir, e.Name()) {
			c.refusals.add(Problem{File: at.f.displayPath(path.Join(at.dir, e.Name())), Reason: i18n.Sprintf(
				"is %v, but a graded server can only contain Go files",
				"是 %v，但被评分的服务器只能包含 Go 文件", nonGoLanguages[path.Ext(e.Name())])})
		}
	}

	for i, s := range d.sources {
		f := &file{
			displayPath: at.f.displayPath(path.Join(at.dir, s.name)),
			path:        path.Join("vendor", p.importPath, portableName(s.name)),
			src:         s.src,
			fset:        token.NewFileSet(),
		}
		c.otherFiles[path.Join(p.importPath, s.name)] = 1
		c.addSize(f.displayPath, len(s.src))
		if s.readError == "" {
			c.parseDependency(f, at.module)
			if f.ast != nil {
				c.port(f, at)
			}
		}

		switch most := otherFilesFactor * c.folder.limits.Files; {
		case len(c.otherFiles) > most:
			c.refusals.add(tooManyModuleFiles(most, c.otherFiles))
			return false
		case i >= c.folder.limits.Files:
			// The folder was read only up to Limits.Files files, so the package may be incomplete and can't be used.
			c.refusals.add(Problem{File: at.f.displayPath(at.dir), Reason: i18n.Sprintf(
				"is over the limit of %d Go files",
				"超出 %d 个 Go 文件的上限", c.folder.limits.Files)})
			return false
		case c.totalSize > c.folder.limits.SourceSize:
			c.refusals.add(c.tooMuchSource())
			return false
		case s.readError != "":
			c.refusals.add(Problem{File: f.displayPath, Reason: i18n.Sprintf("can't be graded: %s", "无法评分：%s", s.readError)})
			continue
		}

		if f.ast == nil || c.omitIfUnavailable(f) {
			continue
		}
		c.checkDirectives(f)
		c.checkStackLimit(f)
		p.files = append(p.files, f)
	}

	if len(p.files) == 0 {
		c.refusals.add(Problem{File: at.f.displayPath(at.dir), Reason: i18n.New(
			"contains no Go files for this build",
			"其中没有用于这次构建的 Go 文件")})
	}
	return true
}

// omitIfUnavailable reports whether a dependency's file must be omitted because it imports a standard package that
// graded servers can't use. An example is a logger's HTTP handler. The server rarely needs the omitted file. If it
// does, the compiler reports undefined names, so an explanation for each name is recorded in c.omittedNames.
func (c *checker) omitIfUnavailable(f *file) bool {
	imp := unavailableImport(f.ast, "")
	if imp == "" {
		return false
	}

	for name := range f.ast.Scope.Objects {
		why := i18n.Sprintf(
			"%s is declared in %s, which isn't compiled because it imports %s.",
			"%s 在 %s 中声明，但该文件导入了 %s，因此没有编译。", name, f.displayPath, imp)
		// The first key is for unqualified uses in the same package, and the second for uses in other packages.
		c.omittedNames[path.Dir(f.displayPath)+"."+name] = why
		c.omittedNames[f.ast.Name.Name+"."+name] = why
	}
	return true
}

// unavailableImport returns the first standard package among f's imports that dependencies may not use, or "". The
// parameter except is an import path to ignore.
func unavailableImport(f *ast.File, except string) string {
	for _, spec := range f.Imports {
		imp, _ := strconv.Unquote(spec.Path.Value)
		available := allowedPackages[imp] || limits.IsExtraPackage(imp)
		if isStandard(imp) && !available && imp != except {
			return imp
		}
	}
	return ""
}

// matchesBuild reports whether a non-Go source file, such as an assembly file, belongs to the WebAssembly build
// according to its build constraints. The result is also true if the file cannot be read.
func (f *folder) matchesBuild(dir, name string) bool {
	ctx := f.buildContext
	ctx.OpenFile = func(string) (io.ReadCloser, error) {
		b, err := f.readFile(path.Join(dir, name), f.limits.FileSize)
		return io.NopCloser(bytes.NewReader(b)), err
	}
	ok, err := ctx.MatchFile(dir, name)
	return ok || err != nil
}

// addModules declares the dependencies to the go command. It adds their versions to the tree's go.mod, and lists their
// packages in vendor/modules.txt.
func (t *Tree) addModules() {
	packages := make(map[*Module][]string)
	t.otherModules = make(map[string]*Module)
	for _, p := range t.code.pkgs {
		if p.module != nil {
			packages[p.module] = append(packages[p.module], p.importPath)
			t.otherModules[p.importPath] = p.module
		}
	}
	if len(packages) == 0 {
		return
	}

	var list strings.Builder
	for _, m := range sortedModules(packages) {
		t.Files["go.mod"] = fmt.Appendf(t.Files["go.mod"], "\nrequire %s %s\n", m.Path, m.Version)
		fmt.Fprintf(&list, "# %s %s\n## explicit; go %s\n", m.Path, m.Version, languageVersion("go"+m.GoLine))
		for _, p := range slices.Sorted(slices.Values(packages[m])) {
			fmt.Fprintln(&list, p)
		}
	}
	t.Files["vendor/modules.txt"] = []byte(list.String())
}

func sortedModules[V any](m map[*Module]V) []*Module {
	return slices.SortedFunc(maps.Keys(m), func(a, b *Module) int { return strings.Compare(a.Path, b.Path) })
}

// parseDependency sets f.ast for a file of the module m, or records why the file can't be parsed.
func (c *checker) parseDependency(f *file, m *Module) {
	if GoMinor("go"+m.GoLine) <= GoMinor(runtime.Version()) {
		f.ast = parse(f.fset, f.displayPath, f.src, &c.refusals)
		return
	}

	// The module is written for a later Go than the grader's parser, so a syntax error is probably a new feature.
	found := problems{max: 1}
	f.ast = parse(f.fset, f.displayPath, f.src, &found)
	for _, p := range found.list {
		p.Reason, p.Advice = gorelease.Outdated(c.folder.goVersion)
		c.tooNew.add(p)
	}
}
