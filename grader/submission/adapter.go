package submission

// This file defines Lab, and handles a lab's adapters. An adapter is the source of package main. It passes the
// student's constructors to the kit, which is the runtime that connects a server to the simulator. A lab can have
// several adapters, because the API of MIT's course differs between years.
//
// The adapter's doc comment lists the declarations that the student must write, for example:
//
//	package kvraft
//	func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk
//
// The type layout, which describes the structure of a student's folder, uses this list to find the student's packages.
// Lab.Fit and Lab.Begun use the list to guess which lab a folder belongs to.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Lab describes the packages that a submission must contain, and how the grader calls them.
type Lab struct {
	// Packages names the packages that students write, such as "kvraft" and "raft".
	Packages []string
	// Files is the lab's folder. It contains the "adapters", versions of package main that start the student's code.
	// adapter/YEAR.go.txt is for MIT's course from that year on, and adapter/main.go.txt is for all years.
	Files fs.FS
	// Given, if not nil, holds files that the lab supplies, in one folder per package. These files are added to the
	// student's packages, and replace the student's files of the same name. A go.mod in Given is used if the
	// submission has none. File names may have the additional suffix .txt.
	Given fs.FS
}

// raftPackage is the name of the student's Raft package. Its API differs in many ways between the years of MIT's
// course, so the grader has a built-in description of it. The APIs of all other packages are described in each lab's
// files adapter/*.go.txt.
const raftPackage = "raft"

// HasRaft reports whether raft is one of the lab's packages.
func (l Lab) HasRaft() bool { return slices.Contains(l.Packages, raftPackage) }

// servicePackages returns the names of the lab's packages other than raft.
func (l Lab) servicePackages() []string {
	return slices.DeleteFunc(slices.Clone(l.Packages), func(p string) bool { return p == raftPackage })
}

// A labPackage is a package that the lab requires the student to write.
type labPackage struct {
	name            string
	dir, importPath string     // dir is a path in folder.fsys
	functions       []function // the functions and methods that the tests call
	types           []string   // names of the types that the tests use
}

// A function is a function or method that the tests call. receiver is the name of a method's receiver type, or "" for
// a plain function. signature is the expected declaration, without a body.
type function struct{ name, receiver, signature string }

// An adapter is a lab's package main, which starts the student's code. It holds the source text, and the packages that
// the student must provide.
type adapter struct {
	src      []byte
	packages []labPackage // dir and importPath are not set
}

// adapters returns the lab's versions of package main. The key is the first year of MIT's course to which a version
// applies. adapter/main.go.txt gets the year 1, so that it applies to all years.
func (l Lab) adapters() (map[int]*adapter, error) {
	all := make(map[int]*adapter)
	if l.Files == nil {
		return all, nil
	}

	names, err := fs.Glob(l.Files, "adapter/*.go.txt")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		year, err := strconv.Atoi(strings.TrimSuffix(path.Base(name), ".go.txt"))
		if name == "adapter/main.go.txt" {
			year = 1
		} else if err != nil {
			return nil, fmt.Errorf("%s: the name must be main.go.txt or a year, such as 2025.go.txt", name)
		}

		src, err := fs.ReadFile(l.Files, name)
		if err != nil {
			return nil, err
		}
		all[year], err = parseAdapter(name, src)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// parseAdapter parses a lab's package main. Indented lines in its doc comment list what the student must declare:
// "package NAME", followed by that package's functions and types, one per line.
func parseAdapter(name string, src []byte) (*adapter, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments)
	if err != nil {
		return nil, err
	}

	a := &adapter{src: src}
	for line := range strings.Lines(file.Doc.Text()) {
		line, code := strings.CutPrefix(strings.TrimRight(line, "\n"), "\t")
		if !code {
			continue
		}

		// Drop a trailing condition, such as "// if shardctrler uses a group of kvraft instead of kvsrv". findPackages
		// evaluates these conditions.
		line, _, _ = strings.Cut(line, " // if ")
		if pkg, ok := strings.CutPrefix(line, "package "); ok {
			a.packages = append(a.packages, labPackage{name: pkg})
			continue
		}

		f, err := parser.ParseFile(token.NewFileSet(), name, "package p\n"+line, parser.SkipObjectResolution)
		if err != nil || len(f.Decls) != 1 || len(a.packages) == 0 {
			return nil, fmt.Errorf("%s: expected a package, a function or a type, found %q: %v", name, line, err)
		}
		p := &a.packages[len(a.packages)-1]
		if fn, ok := f.Decls[0].(*ast.FuncDecl); ok {
			p.add(fn, line)
		} else if t, ok := f.Decls[0].(*ast.GenDecl).Specs[0].(*ast.TypeSpec); ok {
			p.types = append(p.types, t.Name.Name)
		}
	}
	return a, nil
}

// add records that the lab requires the function fn. For a method, the lab requires the receiver type too.
func (p *labPackage) add(fn *ast.FuncDecl, signature string) {
	f := function{name: fn.Name.Name, signature: signature}
	if fn.Recv != nil {
		f.receiver = receiverType(fn)
		if !slices.Contains(p.types, f.receiver) {
			p.types = append(p.types, f.receiver)
		}
	}
	p.functions = append(p.functions, f)
}

// declaresLabAPI reports whether a file declares a function that the lab requires, a required type, or a method of a
// required type. If so, the file is part of the student's solution, and not of MIT's test harness.
func (p *labPackage) declaresLabAPI(file *ast.File) bool {
	isRequiredFunc := func(f function) bool { return f.receiver == "" && findFunc(file, "", f.name) != nil }
	isRequiredType := func(name string) bool { return findType(file, name) != nil || len(methodsOf(file, name)) > 0 }
	return slices.ContainsFunc(p.functions, isRequiredFunc) || slices.ContainsFunc(p.types, isRequiredType)
}

// findAdapter sets l.adapter to the version of package main for the student's year of MIT's course. It also adds to
// l.edition.Lacks the functions that only other years require.
func (l *layout) findAdapter() error {
	all, _ := l.lab.adapters() // the function recognize reports this error
	if len(all) == 0 {
		return fail(Internal, nil, i18n.Sprintf(
			"the lab has no adapter for its packages: %s",
			"实验没有适用于这些包的适配器：%s", strings.Join(l.lab.Packages, ", ")), i18n.New(
			"Add adapter/main.go.txt to the lab, or remove packages from its lab.star.",
			"请为实验添加 adapter/main.go.txt，或从 lab.star 里删除 packages。"))
	}

	bestYear := 0
	firstYear := math.MaxInt
	for year := range all {
		firstYear = min(firstYear, year)
		if year <= l.year.year() && year > bestYear {
			bestYear = year
		}
	}
	l.adapter = all[bestYear]
	if l.adapter == nil {
		return unrecognizedError(i18n.Sprintf(
			"this lab can't grade a checkout of %s",
			"这个实验无法评 %s 的代码", l.year.Name), i18n.Sprintf(
			"It grades checkouts since %d. Choose another lab with --lab. Recognized: %v",
			"它能评 %d 年以来的代码。请用 --lab 选择别的实验。识别为：%v", firstYear, l.edition.Why))
	}
	l.useEarly2025(all)

	seen := make(map[string]bool)
	for _, p := range l.adapter.packages {
		for _, f := range p.functions {
			seen[f.name] = true
		}
	}
	for _, a := range all {
		for _, p := range a.packages {
			for _, f := range p.functions {
				if !seen[f.name] {
					seen[f.name] = true
					l.edition.Lacks = append(l.edition.Lacks, f.name)
				}
			}
		}
	}
	slices.Sort(l.edition.Lacks)
	return nil
}

// findPackages fills l.packages with the packages that the lab requires from the student, and locates their folders.
func (l *layout) findPackages(f *folder) error {
	l.packages = []labPackage{l.main}
	if l.usesStudentRaft() {
		l.year.describeRaft(&l.packages[0])
	}
	if l.isEarly2025 {
		describeEarly2025(&l.packages[0])
	}

	// Some lines of the lab's package main apply only to certain designs. They end in a comment such as
	// "if shardctrler uses a group of kvraft instead of kvsrv". Keep such a line only if the student's shardctrler
	// stores its data in a replicated kvraft group.
	src := keepIf(l.adapter.src, ifGroup, func(n []string) bool {
		client, replicated, single := n[0], n[1], n[2]
		return l.packageImports(f, client, replicated) && !l.packageImports(f, client, single) &&
			!l.namesOneServer(f, client)
	})
	var err error
	l.adapter, err = parseAdapter("adapter", src)
	if err != nil {
		return fail(Internal, err, i18n.Sprintf("the lab: %s", "实验：%s", err.Error()), i18n.Text{})
	}

	for _, p := range l.adapter.packages {
		if p.name == l.main.name {
			l.packages[0].functions = p.functions
			l.packages[0].types = p.types
			continue
		}
		p.dir = l.findPackage(f, p.name)
		if p.dir == "" {
			return unrecognizedError(i18n.Sprintf(
				"there is no package %s next to package %s",
				"package %[2]s 旁边没有 package %[1]s", p.name, l.main.name), i18n.Sprintf(
				"Run grade in the folder that contains both, or choose another lab with --lab. Recognized: %v",
				"请在包含两者的文件夹里运行 grade，或用 --lab 选择别的实验。识别为：%v", l.edition.Why))
		}
		p.importPath = l.importPath(p.dir)
		l.packages = append(l.packages, p)
	}
	return nil
}

// findPackage returns the folder of the named package, or "". It first looks in and next to the folders that are
// already known. Then it looks two levels below the module's root, as in kvraft1/rsm.
func (l *layout) findPackage(f *folder, name string) string {
	near := []string{f.base, path.Dir(f.base), path.Dir(l.main.dir), l.root}
	for _, p := range l.packages {
		near = append(near, p.dir)
	}
	for _, dir := range near {
		for _, sub := range append([]string{"."}, courseyear.Folders(name)...) {
			dir := path.Join(dir, sub)
			inside := l.root == "." || dir == l.root || strings.HasPrefix(dir, l.root+"/")
			if inside && hasPackage(f.list(dir), name) {
				return dir
			}
		}
	}

	if root := f.list(l.root); root != nil {
		for _, sub := range root.subdirs {
			if dir := path.Join(l.root, sub, name); hasPackage(f.list(dir), name) {
				return dir
			}
		}
	}
	return ""
}

// addMain adds package main to the tree: the lab's code that starts the student's server, a generated list of RPC
// handlers, and generated init functions.
func (t *Tree) addMain() error {
	t.Main = KitFolder + "/main"

	// Drop the lines of main.go that don't apply to this submission. A line such as "guest.Register(rsm.Op{})" with
	// the comment "if declared" stays only if the student declares rsm.Op. A line with the comment "if lock has
	// variables" stays only if the student's package lock, or its dependencies, have package-level variables.
	src := keepIf(t.code.layout.adapter.src, ifDeclared, func(n []string) bool {
		return t.code.declaresType(n[0], n[1])
	})
	src = keepIf(src, ifVariables, func(n []string) bool { return t.code.hasVariables(n[0]) })
	src = keepIf(src, ifWrappable, func([]string) bool { return !mayAssertRaft(t.code.ownSyntax()) })
	src, err := t.rewriteKitImports("adapter.go", src)
	if err != nil {
		return err
	}

	t.Files[t.Main+"/main.go"] = src
	t.Files[t.Main+"/handlers.go"] = t.handlersFile()
	// By default, only the clients share package-level counters, such as nextID. The servers must share them too in
	// the course years in which MIT's tests run servers and clients in one process.
	if t.code.hasCounters && t.code.layout.year.oneProcess() {
		t.Files[t.Main+"/counters.go"] = t.code.guestCallFile("OneProcess")
	}
	if l := t.code.layout; l.year.NeedsKill && !l.onReference {
		t.Files[t.Main+"/kill.go"] = t.code.guestCallFile("CallKill")
	}
	t.Files[t.Main+"/start_wasip1.go"] = []byte(`// Code generated by raftlab. DO NOT EDIT.

package main

// The host of a module doesn't call main.
func init() { main() }
`)
	return nil
}

// guestCallFile generates a file for package main that calls the named function of the kit's package guest.
func (c *checker) guestCallFile(function string) []byte {
	return fmt.Appendf(nil, `// Code generated by raftlab. DO NOT EDIT.

package main

import guest %q

func init() { guest.%s() }
`, c.kitPath("guest"), function)
}

// handlersFile generates the file that registers the RPC handlers with the lab framework (guest.Handlers). The file
// lists every method in the student's module that looks like a handler, whatever its receiver type, because a server
// may embed that type.
//
// For exported types in the lab's packages, the generated code finds the method with a type assertion instead of
// reflection. Each call of MethodByName would cost about 5% of a server's startup.
func (t *Tree) handlersFile() []byte {
	c := t.code
	owners := make(map[string][]string) // maps a method name to its receiver types, such as "raft.Raft"
	imports := fmt.Sprintf("\tguest %q\n", c.kitPath("guest"))
	for _, p := range c.pkgs {
		i := slices.IndexFunc(c.layout.packages, func(l labPackage) bool { return l.importPath == p.importPath })
		imported := false
		for _, f := range p.files {
			for _, fn := range nodes.Funcs(f.ast) {
				if p.module != nil || !isHandler(fn) {
					continue
				}
				owner := owners[fn.Name.Name]
				if t := receiverType(fn); i >= 0 && ast.IsExported(t) {
					owner = append(owner, c.layout.packages[i].name+"."+t)
					imported = true
				}
				owners[fn.Name.Name] = owner
			}
		}
		if imported {
			imports += fmt.Sprintf("\t%s %q\n", c.layout.packages[i].name, p.importPath)
		}
	}
	if c.layout.onReference {
		for _, n := range coreRPCs {
			owners[n] = nil
		}
	}

	var b strings.Builder
	for _, n := range slices.Sorted(maps.Keys(owners)) {
		fmt.Fprintf(&b, "\t\t%q: func(server reflect.Value) reflect.Value {\n", n)
		for _, t := range owners[n] {
			fmt.Fprintf(&b, "\t\t\tif x, ok := server.Interface().(*%s); ok {\n", t)
			fmt.Fprintf(&b, "\t\t\t\treturn reflect.ValueOf(x.%s)\n\t\t\t}\n", n)
		}
		fmt.Fprintf(&b, "\t\t\treturn server.MethodByName(%q)\n\t\t},\n", n)
	}
	return fmt.Appendf(nil, `// Code generated by raftlab. DO NOT EDIT.

package main

import (
%s	"reflect"
)

func init() {
	guest.Handlers(map[string]func(reflect.Value) reflect.Value{
%s	})
}
`, imports, b.String())
}

// isHandler reports whether a function looks like an RPC handler: an exported method with two
// parameters and no results.
func isHandler(fn *ast.FuncDecl) bool {
	exportedMethod := fn.Recv != nil && fn.Name.IsExported()
	return exportedMethod && fn.Type.Params.NumFields() == 2 && fn.Type.Results.NumFields() == 0
}

// packageInSignature matches a qualified type such as labrpc.ClientEnd, and captures the package name.
var packageInSignature = regexp.MustCompile(`\b([a-z]\w*)\.[A-Z]`)

// bestFit is the highest result of Fit.
const bestFit = 3

// Fit rates how well the package in the folder dir of files matches the lab. If files is nil, the folder is on disk.
// Callers use the rating to choose between labs that require packages of the same name. The result is:
//
//   - 0 if the package is raft, or is not in l.Packages;
//   - 1 if the package is in l.Packages, but is not the first;
//   - 2 if the package is l.Packages[0];
//   - bestFit if, in addition, it imports every package that appears in the signatures of its required functions.
func (l Lab) Fit(files fs.FS, dir string) int {
	fit := 0
	l.inspectFolder(files, dir, func(f *folder) bool {
		d := f.list(f.base)
		if hasPackage(d, raftPackage) || !f.hasAnyPackage(l.servicePackages()) {
			return false
		}

		fit = 1
		if !hasPackage(d, l.Packages[0]) {
			return true
		}

		fit = 2
		if l.importsAPI(d) {
			fit = bestFit
		}
		return true
	})
	return fit
}

// Begun reports whether the student has started this lab in the folder dir. That is the case if a subfolder contains
// the package l.Packages[0], with the functions that the tests call. The lab's other packages may be missing.
//
// Two labs can require functions of the same name with different types. To tell these labs apart, Begun also expects
// an import of at least one package that appears in the required signatures.
//
// Begun is meant for folders with raftlab's own starter code, and not for MIT's repositories. So it always expects the
// signatures of the newest course year. If files is nil, dir is on disk.
func (l Lab) Begun(files fs.FS, dir string) bool {
	return l.inspectFolder(files, dir, func(f *folder) bool {
		name := l.Packages[0]
		d := f.list(path.Join(f.base, name))
		all, err := l.adapters()
		if err != nil || len(all) == 0 || !hasPackage(d, name) {
			return false
		}

		declaredNames := namesIn(d)
		imports := importsOf(d)
		if name != raftPackage && inCourseCheckout(f, imports) {
			return false
		}

		usesPackageTypes, imported := false, false
		newest := slices.Max(slices.Collect(maps.Keys(all)))
		for _, p := range all[newest].packages {
			for _, f := range p.functions {
				if f.receiver != "" || p.name != name {
					continue
				}
				if _, ok := declaredNames[f.name]; !ok {
					return false
				}
				for _, m := range packageInSignature.FindAllStringSubmatch(f.signature, -1) {
					usesPackageTypes = true
					imported = imported || slices.ContainsFunc(imports, func(imp string) bool { return path.Base(imp) == m[1] })
				}
			}
		}
		return imported || !usesPackageTypes
	})
}

// inCourseCheckout reports whether a package with these imports is part of a checkout of MIT's course. Such a checkout
// contains the folders of all labs, even if the student has not started them.
func inCourseCheckout(f *folder, imports []string) bool {
	if e := (evidence{imports: imports}); e.findImport("tester")+e.findImport("kvapi")+e.findImport("kvtest") != "" {
		return false // raftlab's starter code imports these names, while MIT's imports tester1 and kvtest1
	}

	// Look for package raft, and detect its course year.
	return slices.ContainsFunc(usualDirs(raftPackage), func(dir string) bool {
		l := layout{
			lab:  Lab{Packages: []string{raftPackage}},
			main: labPackage{name: raftPackage, dir: path.Join(f.base, dir)},
		}
		d := f.list(l.main.dir)
		if !hasPackage(d, raftPackage) {
			return false
		}
		year, _ := l.recognizeYear(f, l.collectEvidence(f, importsOf(d)))
		return year != courseyear.Own
	})
}

// inspectFolder opens dir and returns the result of calling check on it, or false if dir cannot be opened.
func (l Lab) inspectFolder(files fs.FS, dir string, check func(*folder) bool) bool {
	src := Source{Files: files, Dir: dir, Lab: l}
	src.setDefaults()
	f, err := openFolder(&src)
	if err != nil {
		return false
	}
	defer f.close()
	return check(f)
}
