package submission

// This file checks the imports in the student's files. It redirects some of them, such as labrpc and sync, to the kit,
// which contains the grader's versions of these packages.

import (
	"go/ast"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// checkImport checks one import, and changes its path in the compiled copy if necessary.
func (c *checker) checkImport(p *pkg, f *file, spec *ast.ImportSpec) {
	replace := func(path string) { f.replaceImport(spec, path) }
	imp, err := strconv.Unquote(spec.Path.Value)
	if err != nil || imp == "" {
		return // the compiler reports the malformed path
	}

	module := c.layout.edition.Module
	std, reason, advice := c.folder.allowed(imp)
	if local := c.resolveGopathImport(p, imp, std); local != "" {
		imp = local
		if kitName(imp) == "" {
			replace(imp)
		}
	}

	own := isInModule(imp, module)
	if imp[0] == '.' {
		reason = i18n.New(
			"relative imports don't work in a module",
			"模块里不能使用相对导入")
		advice = i18n.Sprintf(
			"Use the full import path: %s",
			"请使用完整的导入路径：%s", module+"/"+path.Base(imp))
	}

	isHelper := c.layout.isNumberedHelper(c.folder, imp)

	// Remember the import paths of MIT's packages kvtest and rpc. addKVTest needs both to generate a replacement for
	// kvtest.
	switch last := path.Base(imp); {
	case own && !isHelper && courseyear.IsFolderOf(last, "kvtest"):
		c.kvtest = imp
		return
	case own && last == "rpc":
		c.rpc = imp
	}

	switch kit := kitName(imp); {
	case kit != "" && !isHelper:
		// Files may import the same support package under different paths, such as tester and tester1. The first
		// import determines the path, and all later imports are redirected to it.
		want := c.kitPaths[kit]
		if want == "" {
			want = imp
			if !own || !validImport(imp) {
				want = module + "/" + path.Base(imp)
			}
			c.kitPaths[kit] = want
		}
		if strconv.Quote(want) != spec.Path.Value {
			replace(want)
		}
		c.refuseRealCluster(f, spec)
		if kit == "raftapi" && c.usesStudentAPI(want) {
			c.checkStudentImport(p, f, spec, want)
		}
	case slices.Contains(strings.Split(imp, "/"), KitFolder),
		imp == graderModule, strings.HasPrefix(imp, graderModule+"/"):
		c.refusals.add(f.problem(spec.Path.Pos(), i18n.Sprintf(
			"import %q is not allowed: the grader uses that name itself",
			"不允许 import %q：评分器自己使用这个名称", imp), i18n.New(
			"Use only labrpc, labgob, raftapi and tester.",
			"请只使用 labrpc、labgob、raftapi 和 tester。")))
	case imp == "sync":
		// Use the grader's version of sync, which yields to other goroutines at points that depend on the run's seed.
		replace(c.kitPath("sync"))
	case f.seedsRand(spec, imp):
		replace(c.kitPath("rand"))
	case imp == "encoding/gob":
		c.gobImports = append(c.gobImports, gobImport{p, f, spec})
	case std, imp == "embed" && f.handlesEmbed:
	case own:
		c.checkStudentImport(p, f, spec, imp)
	case imp[0] != '.' && !isStandard(imp):
		c.checkDependencyImport(p, f, spec, imp)
	case c.noteUnknownPackage(f, spec, imp):
	default:
		c.refusals.add(f.problem(spec.Path.Pos(), i18n.Sprintf(
			"import %q is not allowed: %v",
			"不允许 import %q：%v", imp, reason), advice))
	}
}

// noteUnknownPackage reports whether a refused import is misspelled, or is a standard package of a later Go. If so, it
// records the problem.
func (c *checker) noteUnknownPackage(f *file, spec *ast.ImportSpec, imp string) bool {
	mayBeLater, reason, advice := c.folder.laterGoProblem(imp)
	// A student who has such a folder has only left out the module's name.
	isOwn := addedInGo[imp] == 0 && mayBeLater && c.folder.list(path.Join(c.layout.root, imp)) != nil
	if !mayBeLater || isOwn {
		return false
	}

	// We know all packages of the Go that go.mod names, unless that Go or the compiler is later than the tested one.
	list, goLine := &c.tooNew, c.layout.mod.goLine
	isKnownGo := goLine != "" && !needsNewerGo(goLine, c.folder.goVersion) && GoMinor(c.folder.goVersion) <= GoMinor(gorelease.Tested)
	if isKnownGo && addedInGo[imp] == 0 {
		list, advice = &c.compileErrors, i18n.New("Check the spelling of the import path.", "请检查导入路径的拼写。")
	}
	list.add(f.problem(spec.Path.Pos(), i18n.Sprintf("can't import %q: %v", "无法导入 %q：%v", imp, reason), advice))
	return true
}

func isInModule(importPath, module string) bool { return strings.HasPrefix(importPath+"/", module+"/") }

// seedsRand reports whether spec imports math/rand and f uses rand.Seed. imp is the path in spec. Servers with the
// same seed would choose the same election timeouts. So the caller substitutes the grader's version of rand, which
// gives each server different numbers.
func (f *file) seedsRand(spec *ast.ImportSpec, imp string) bool {
	return imp == "math/rand" && f.mentions(spec, "rand", "Seed")
}

// resolveGopathImport converts an import from before Go modules, such as "labrpc" or "../raft", to a path in the
// inferred module, such as "lab/raft". It returns "" for any other import, and if the submission has a go.mod. std is
// true if imp is an allowed standard package.
func (c *checker) resolveGopathImport(p *pkg, imp string, std bool) string {
	if c.layout.edition.GoMod != "" || std {
		return ""
	}

	dir := path.Join(c.layout.root, imp)
	if imp[0] == '.' {
		dir = path.Join(p.dir, imp)
		if c.layout.root != "." && dir != c.layout.root && !strings.HasPrefix(dir, c.layout.root+"/") {
			return ""
		}
	}

	switch {
	case kitName(imp) != "" && (imp[0] == '.' || !strings.Contains(imp, "/")):
		return c.layout.edition.Module + "/" + path.Base(imp)
	case strings.HasPrefix(dir, ".."):
		return ""
	}
	if c.folder.list(dir) == nil || !validImport(relativeTo(c.layout.root, dir)) {
		return ""
	}
	return c.layout.edition.Module + "/" + relativeTo(c.layout.root, dir)
}

// importClause returns the text that replaces the path in spec, which is the new path in quotes. A plain import of
// "sync" also gets an explicit name, as in: sync "6.5840/raftlabkit/sync".
func importClause(spec *ast.ImportSpec, path string) string {
	if importPathOf(spec) == "sync" && spec.Name == nil {
		return "sync " + strconv.Quote(path)
	}
	return strconv.Quote(path)
}

// checkStudentImport checks the import of a package in the student's module.
func (c *checker) checkStudentImport(p *pkg, f *file, spec *ast.ImportSpec, imp string) {
	if c.layout.onReference && imp == c.layout.edition.Import {
		p.imports = append(p.imports, importEdge{imp, f.problem(spec.Path.Pos(), i18n.Text{}, i18n.Text{})})
		return // the grader supplies package raft, so its folder need not exist
	}

	dir := c.packageDir(imp)
	// A package that the lab supplies (Lab.Given) may have no folder on disk, but c.folder.list still finds it.
	if ok, link := c.folder.isDir(dir); !ok && c.folder.list(dir) == nil {
		reason := i18n.Sprintf("package %s not found: there is no folder %s", "找不到包 %s：没有文件夹 %s", imp, c.folder.displayPath(dir))
		advice := i18n.Sprintf("Check the import path. The module is %s.", "请检查导入路径。模块是 %s。", c.layout.edition.Module)
		if link != "" {
			c.refusals.add(f.problem(spec.Path.Pos(), i18n.Sprintf(
				"package %s is behind the symbolic link %s, and the grader doesn't follow links",
				"包 %s 位于符号链接 %s 之后，而评分器不跟随链接", imp, c.folder.displayPath(link)), i18n.New(
				"Replace the link with the folder.",
				"请把链接换成文件夹本身。")))
			return
		}
		c.compileErrors.add(f.problem(spec.Path.Pos(), reason, advice))
		return
	}

	d := c.folder.list(dir)
	if d == nil || !validImport(imp) {
		c.compileErrors.add(f.problem(spec.Path.Pos(), i18n.Sprintf(
			"can't read package %s",
			"无法读取包 %s", imp), i18n.New(
			"Check the path and the folder's permissions.",
			"请检查路径和文件夹的权限。")))
		return
	}

	// A go.mod between the package and the module's root puts the package into another module.
	for at := dir; at != c.layout.root; at = path.Dir(at) {
		d := c.folder.list(at)
		if d != nil && d.hasGoMod && !slices.Contains(slices.Collect(maps.Values(c.layout.localModules)), at) {
			c.refusals.add(f.problem(spec.Path.Pos(), i18n.Sprintf(
				"package %s belongs to another module: there is a go.mod in %s",
				"包 %s 属于另一个模块：%s 里有 go.mod", imp, c.folder.displayPath(at)), i18n.Sprintf(
				"Delete that go.mod, so that the package is part of module %s.",
				"删去那个 go.mod，让这个包成为模块 %s 的一部分。", c.layout.edition.Module)))
			return
		}
		if at == "." {
			break
		}
	}

	p.imports = append(p.imports, importEdge{imp, f.problem(spec.Path.Pos(), i18n.Text{}, i18n.Text{})})
}

// checkDependencyImport checks the import of a package in another module.
func (c *checker) checkDependencyImport(p *pkg, f *file, spec *ast.ImportSpec, imp string) {
	if at, ok := c.locations[imp]; ok && at.module == nil {
		return // the lookup failed before, and the problem is already reported
	}

	at, err := c.modules.find(imp, p.module == nil)
	if err == nil && needsNewerGo(at.module.GoLine, c.folder.goVersion) {
		err = fail(Unsupported, nil, i18n.Sprintf(
			"%s requires Go %s, but %s is installed",
			"%s 要求 Go %s，但安装的是 %s", at.module, at.module.GoLine, c.folder.goVersion), i18n.Sprintf(
			"Use an older version of the module, or select that release for the grade command:\n%s",
			"请使用该模块的旧版本，或为 grade 命令选用该版本：\n%s", gorelease.Select("go"+at.module.GoLine)))
		at = location{}
	}
	c.locations[imp] = at

	if err == nil {
		if c.importers[imp] == nil {
			c.importers[imp] = make(map[*file]string)
		}
		c.importers[imp][f] = ""
		if spec.Name != nil {
			c.importers[imp][f] = spec.Name.Name
		}
		p.imports = append(p.imports, importEdge{imp, f.problem(spec.Path.Pos(), i18n.Text{}, i18n.Text{})})
		return
	}

	problem := f.problem(spec.Path.Pos(), i18n.Sprintf(
		"can't import %q: %v",
		"无法导入 %q：%v", imp, err.Problems[0].Reason), err.Problems[0].Advice)
	switch err.Kind {
	case Refused:
		c.refusals.add(problem)
	case Compile:
		c.compileErrors.add(problem)
	case Unsupported:
		c.tooNew.add(problem)
	default:
		c.machineErrors.add(problem)
	}
}

// checkCycles reports packages that import each other.
func (c *checker) checkCycles() {
	byPath := make(map[string]*pkg)
	for _, p := range c.pkgs {
		byPath[p.importPath] = p
	}

	done := make(map[string]bool)
	var stack []string
	var visit func(path string)
	visit = func(path string) {
		stack = append(stack, path)
		for _, e := range byPath[path].imports {
			if i := slices.Index(stack, e.to); i >= 0 {
				e.at.Reason = i18n.Sprintf(
					"import cycle: %s",
					"循环导入：%s", strings.Join(append(slices.Clone(stack[i:]), e.to), " imports "))
				e.at.Advice = i18n.New("Move what both packages need into a third one.", "请把两个包都需要的部分移到第三个包。")
				c.compileErrors.add(e.at)
			} else if byPath[e.to] != nil && !done[e.to] {
				visit(e.to)
			}
		}
		stack = stack[:len(stack)-1]
		done[path] = true
	}

	for _, p := range c.pkgs {
		if !done[p.importPath] {
			visit(p.importPath)
		}
	}
}
