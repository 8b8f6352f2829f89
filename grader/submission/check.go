package submission

// This file loads the student's packages, following their imports, and checks that each file is allowed in a
// submission. The lab's support packages, such as labrpc, are normally not loaded, because the grader replaces them
// with its own versions from labs/kit ("the kit").

import (
	"cmp"
	"go/ast"
	"go/scanner"
	"go/token"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// kitName returns the name of the package in labs/kit that replaces an imported package, such as "tester" for
// "6.5840/tester1". It returns "" unless the package is one of the lab's support packages.
func kitName(importPath string) string {
	folder := path.Base(importPath)
	switch {
	case slices.Contains([]string{"labrpc", "labgob", "raftapi", "kvapi"}, folder):
		return folder
	case courseyear.IsFolderOf(folder, "tester"):
		return "tester"
	}
	return ""
}

const (
	graderModule = "github.com/raftlab/raftlab"

	// KitFolder is the folder in a [Tree] that holds package main and the grader's runtime packages.
	KitFolder = "raftlabkit"
)

// pkg is a package from the submission that will be compiled.
type pkg struct {
	dir        string // path in folder.fsys; "" for a package of another module
	importPath string
	files      []*file      // the files to compile, without files that have syntax errors
	imports    []importEdge // packages outside the standard library, in order of appearance
	module     *Module      // nil if the package belongs to the student's module
	via        importEdge   // for a package of another module, the student's import that leads to it
}

// An importEdge is an import of one package by another, with the source position of the import.
type importEdge struct {
	to string  // import path
	at Problem // only File, Line and Col are set
}

// A checker loads the student's packages and their dependencies, and collects the problems in them.
type checker struct {
	folder    *folder
	layout    *layout
	modules   *moduleResolver
	locations map[string]location // packages of other modules, by import path; zero if the lookup failed

	// The grader may leave out files of third-party modules. omittedNames maps each name that is then undefined to an
	// explanation for the student. The keys have the forms "package.Name" and "folder.Name".
	omittedNames map[string]i18n.Text

	compileErrors problems // syntax errors, missing packages, import cycles and similar mistakes
	refusals      problems // forbidden code and exceeded limits
	machineErrors problems // allowed modules that are not installed on this machine
	tooNew        problems // modules and standard packages that need a newer Go

	pkgs     []*pkg            // the loaded packages, starting with layout.main
	kitPaths map[string]string // import paths of kit packages by name, such as "tester": "6.5840/tester1"

	// MIT's test harness consists of files such as config.go, which share a package with the server but are skipped.
	harnessNames    map[string]string    // maps each name that the harness declares to its file's path
	harnessReasons  map[string]i18n.Text // why each harness file was skipped, by path
	testerAdditions map[string]bool      // cached result of namesAddedToTester
	harnessFiles    []*file              // the skipped harness files in the package layout.main

	kvtest, rpc string // import paths of MIT's packages kvtest and rpc; "" if not imported
	gobImports  []gobImport
	skipped     []Skipped

	ownFiles     limits.Usage // the student's Go files read so far, for Limits.Files
	otherFiles   limits.Usage // the Go files read so far from other modules
	sizes        limits.Usage // totalSize, by display path
	totalSize    int64        // bytes read so far, including other modules, for Limits.SourceSize
	scannedBytes int64        // bytes parsed so far by scanNames

	// importers[path][f] exists if file f imports the third-party package with that path. The value is f's alias for
	// the package, or "".
	importers map[string]map[*file]string
}

// check loads the lab's packages and the packages that they import.
func check(f *folder, l *layout, src *Source) (*checker, error) {
	modules := newModuleResolver(f, l, src)
	defer modules.close()
	c := &checker{
		folder:         f,
		layout:         l,
		modules:        modules,
		compileErrors:  problems{max: f.limits.Problems},
		refusals:       problems{max: f.limits.Problems},
		machineErrors:  problems{max: f.limits.Problems},
		tooNew:         problems{max: f.limits.Problems},
		ownFiles:       make(limits.Usage),
		otherFiles:     make(limits.Usage),
		sizes:          make(limits.Usage),
		omittedNames:   make(map[string]i18n.Text),
		locations:      make(map[string]location),
		kitPaths:       make(map[string]string),
		harnessNames:   make(map[string]string),
		harnessReasons: make(map[string]i18n.Text),
		importers:      make(map[string]map[*file]string),
	}

	var queue []*pkg
	seen := make(map[string]bool)
	for _, p := range l.packages {
		seen[p.importPath] = true
		queue = append(queue, &pkg{dir: p.dir, importPath: p.importPath})
	}
	if l.onReference {
		// The grader's reference Raft replaces the first package in the queue, which is raft. Add that package to
		// c.pkgs without loading its files.
		c.skipRaft()
		c.pkgs = queue[:1:1]
		queue = queue[1:]
	}

	for ; len(queue) > 0; queue = queue[1:] {
		p := queue[0]
		c.pkgs = append(c.pkgs, p)
		if !c.load(p) {
			break // a size limit is exceeded, so the submission is refused anyway
		}
		for _, e := range p.imports {
			if !seen[e.to] {
				seen[e.to] = true
				next := &pkg{importPath: e.to, module: c.locations[e.to].module}
				switch {
				case next.module == nil:
					next.dir = c.packageDir(e.to)
				case p.module == nil:
					next.via = e
				default:
					next.via = p.via
				}
				queue = append(queue, next)
			}
		}
	}

	c.checkCycles()
	return c, c.err()
}

// err returns the collected problems as an error, or nil if there are none. An error has only one kind, so err uses
// the first of these lists that is not empty: c.refusals, c.machineErrors, c.tooNew and c.compileErrors.
func (c *checker) err() error {
	for _, err := range []error{
		c.refusals.err(Refused), c.machineErrors.err(Toolchain), c.tooNew.err(Unsupported), c.compileErrors.err(Compile),
	} {
		if err != nil {
			return err
		}
	}
	return nil
}

// packageDir returns the folder of a package in the student's module.
func (c *checker) packageDir(importPath string) string {
	if importPath == c.layout.edition.Import {
		return c.layout.main.dir
	}
	return path.Join(c.layout.root, strings.TrimPrefix(strings.TrimPrefix(importPath, c.layout.edition.Module), "/"))
}

// load reads and checks the files of p. It returns false if the submission exceeds the limit on the number of files or
// on their total size.
func (c *checker) load(p *pkg) bool {
	if p.module != nil {
		return c.loadDependency(p, c.locations[p.importPath])
	}

	d := c.folder.list(p.dir) // not nil, because the folder was checked before p was queued
	for _, e := range d.nonGoFiles {
		shown := c.folder.displayPath(path.Join(p.dir, e.Name()))
		c.refusals.add(Problem{File: shown, Reason: i18n.Sprintf(
			"is %v, but a graded server can only contain Go files",
			"是 %v，但被评分的服务器只能包含 Go 文件", nonGoLanguages[path.Ext(e.Name())]), Advice: i18n.New(
			"Rewrite it in Go, or move it out of the folder.",
			"请用 Go 重写，或把它移出这个文件夹。")})
	}
	for _, name := range d.links {
		if path.Ext(name) == ".go" {
			c.refusals.add(linkProblem(c.folder, path.Join(p.dir, name)))
		}
	}
	c.skipped = append(c.skipped, d.skipped...)

	byLowerName := make(map[string]string)
	for _, s := range d.sources {
		shown := cmp.Or(s.givenPath, c.folder.displayPath(path.Join(p.dir, s.name)))
		if other := byLowerName[strings.ToLower(s.name)]; other != "" {
			c.compileErrors.add(Problem{File: shown, Reason: i18n.Sprintf(
				"differs from %s only in case",
				"与 %s 只有大小写不同", other), Advice: i18n.New(
				"Rename one of them.",
				"给其中一个改名。")})
		}
		byLowerName[strings.ToLower(s.name)] = s.name

		c.ownFiles[shown] = 1
		switch {
		case len(c.ownFiles) > c.folder.limits.Files:
			c.refusals.add(tooManyFiles(c.folder.limits.Files, c.ownFiles))
			return false
		case s.readError != "":
			c.refusals.add(Problem{File: shown, Reason: i18n.Sprintf(
				"can't be graded: %s",
				"无法评分：%s", s.readError), Advice: i18n.New(
				"Check that the file is readable, and remove generated data.",
				"请检查文件是否可读，并去掉生成的数据。")})
			continue
		case !validName(s.name):
			c.refusals.add(Problem{File: shown, Reason: i18n.New(
				"has a name that isn't valid on every system",
				"的文件名在某些系统上无效"), Advice: i18n.New(
				`Don't use control characters or \ : * ? " < > |`,
				`请不要使用控制字符和 \ : * ? " < > |`)})
			continue
		case !hasValidStart(s.name):
			c.refusals.add(Problem{File: shown, Reason: i18n.New(
				"has a name that the go command doesn't accept",
				"的文件名不被 go 命令接受"), Advice: i18n.New(
				"Start the name with a letter or a digit.",
				"请让文件名以字母或数字开头。")})
			continue
		}

		c.addSize(shown, len(s.src))
		if c.totalSize > c.folder.limits.SourceSize {
			c.refusals.add(c.tooMuchSource())
			return false
		}

		file := &file{displayPath: shown, src: s.src, given: s.givenPath != "", fset: token.NewFileSet()}
		file.path = path.Join(strings.TrimPrefix(strings.TrimPrefix(p.importPath, c.layout.edition.Module), "/"), s.name)
		file.ast = parse(file.fset, shown, s.src, &c.compileErrors)
		if file.ast == nil {
			c.checkDirectives(file) // forbidden directives are reported even in a file with syntax errors
			continue
		}
		p.files = append(p.files, file)
	}

	// Drop the files of MIT's test harness, such as config.go. If the lab's tests call functions of this package, tell
	// dropHarness which ones, so that it keeps the files that declare them.
	labIndex := slices.IndexFunc(c.layout.packages, func(l labPackage) bool {
		return l.dir == p.dir && len(l.functions) > 0
	})
	if labIndex >= 0 {
		c.dropHarness(p, &c.layout.packages[labIndex])
	} else {
		c.dropHarness(p, nil)
	}
	if len(d.sources) == 0 {
		shown := c.folder.displayPath(p.dir)
		c.compileErrors.add(Problem{File: shown, Reason: i18n.New(
			"is imported, but contains no Go files for this build",
			"被导入，但其中没有用于这次构建的 Go 文件"), Advice: i18n.New(
			"Files that end in _test.go or that a //go:build line excludes don't count.",
			"以 _test.go 结尾的文件，以及被 //go:build 行排除的文件都不算。")})
	}

	c.checkCopies(p)
	for _, file := range p.files {
		c.embedDataFiles(p, file)
		c.checkDirectives(file)
		c.checkPackageName(p, file)
		for _, spec := range file.ast.Imports {
			c.checkImport(p, file, spec)
		}
		c.checkStackLimit(file)
	}
	return true
}

// checkCopies reports pairs of files that declare mostly the same names, such as raft.go and "raft copy.go". Without
// this check, the compiler would print one error for each duplicate name.
func (c *checker) checkCopies(p *pkg) {
	for i, f := range p.files {
		for _, other := range p.files[:i] {
			both := 0
			for name := range f.ast.Scope.Objects {
				if other.ast.Scope.Objects[name] != nil {
					both++
				}
			}
			if all := min(len(f.ast.Scope.Objects), len(other.ast.Scope.Objects)); both > 2 && 2*both > all {
				c.compileErrors.add(Problem{File: f.displayPath, Reason: i18n.Sprintf(
					"declares the same names as %s. One of them seems to be a copy",
					"声明了与 %s 相同的名字，其中一个似乎是副本", other.displayPath), Advice: i18n.New(
					"Delete the copy, or move it to another folder.",
					"请删除副本，或把它移到别的文件夹。")})
			}
		}
	}
}

// checkStackLimit refuses uses of debug.SetMaxStack. The grader sets a maximum stack size that every WebAssembly
// engine can provide, so that deep recursion fails in the same way in a terminal and in a browser.
func (c *checker) checkStackLimit(f *file) {
	if !slices.ContainsFunc(f.ast.Imports, func(s *ast.ImportSpec) bool { return importPathOf(s) == "runtime/debug" }) {
		return
	}

	for id := range nodes.Of[*ast.Ident](f.ast) {
		if id.Name == "SetMaxStack" {
			c.refusals.add(f.problem(id.Pos(), i18n.New(
				"debug.SetMaxStack is not allowed: the grader sets the stack limit",
				"不允许 debug.SetMaxStack：栈的上限由评分器设置"), i18n.New(
				"Remove it, and replace very deep recursion with a loop.",
				"请删去，并把很深的递归改写成循环。")))
		}
	}
}

// checkPackageName reports a file whose package name differs from that of the other files in its folder.
func (c *checker) checkPackageName(p *pkg, file *file) {
	want := p.files[0].ast.Name.Name
	from := p.files[0].displayPath
	if p.dir == c.layout.main.dir {
		want, from = c.layout.main.name, ""
	}

	if got := file.ast.Name.Name; got != want {
		reason := i18n.Sprintf("expected package %s, found package %s", "应为 package %s，实为 package %s", want, got)
		if from != "" {
			reason = reason.Add(i18n.Sprintf(", in the same folder as %s", "，与 %s 在同一个文件夹", from))
		}
		c.compileErrors.add(file.problem(file.ast.Name.Pos(), reason, i18n.New(
			"All files in a folder belong to one package. Move this file to another folder, or add //go:build ignore.",
			"一个文件夹里的文件属于同一个包。请把这个文件移到别的文件夹，或加上 //go:build ignore。")))
	}
}

// checkDirectives refuses compiler directives such as //go:linkname. It scans tokens instead of the syntax tree, so it
// also works on files with syntax errors.
func (c *checker) checkDirectives(f *file) {
	fset := token.NewFileSet()
	var s scanner.Scanner
	s.Init(fset.AddFile("", -1, len(f.src)), f.src, func(token.Position, string) {}, scanner.ScanComments)

	for {
		pos, tok, text := s.Scan()
		if tok == token.EOF {
			return
		}
		if tok != token.COMMENT {
			continue
		}

		at := fset.PositionFor(pos, false)
		add := func(reason, advice i18n.Text) {
			c.refusals.add(Problem{File: f.displayPath, Line: at.Line, Col: at.Column, Reason: reason, Advice: advice})
		}
		if strings.HasPrefix(text, "//line ") || strings.HasPrefix(text, "/*line ") {
			add(i18n.Sprintf(
				"%s comments are not allowed, because they change the line numbers in reports",
				"不允许 %s 注释，因为它会改变报告中的行号", text[:6]), i18n.New(
				"Remove it. If it is ordinary text, put a space after //.",
				"请删去。如果只是普通文字，请在 // 后加一个空格。"))
			continue
		}

		name, ok := strings.CutPrefix(text, "//go:")
		if !ok {
			continue
		}
		if i := strings.IndexFunc(name, func(r rune) bool { return r < 'a' || r > 'z' }); i >= 0 {
			name = name[:i]
		}
		if allowedDirectives[name] || (name == "embed" && f.handlesEmbed) {
			continue
		}

		reason, known := refusedDirectives[name]
		if !known {
			reason = i18n.New("unknown directive", "未知指令")
		}
		add(i18n.Sprintf("//go:%s is not allowed: %v", "不允许 //go:%s：%v", name, reason), i18n.New("Remove it.", "请删去。"))
	}
}

// validName reports whether every file system allows the file name.
func validName(name string) bool {
	return utf8.ValidString(name) && !strings.ContainsFunc(name, func(r rune) bool {
		return r < ' ' || r == 0x7f || strings.ContainsRune(`\:*?"<>|`, r)
	})
}

// hasValidStart reports whether the go command accepts the first character of a file name. For example, the go command
// rejects "-x.go" and "@x.go", which a tool could mistake for a flag or an argument file.
func hasValidStart(name string) bool {
	r, _ := utf8.DecodeRuneInString(name)
	alphanumeric := unicode.IsLetter(r) || unicode.IsDigit(r)
	return r >= utf8.RuneSelf || alphanumeric || strings.ContainsRune("._", r)
}
