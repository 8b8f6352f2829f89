package submission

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

	"github.com/raftlab/raftlab/grader/i18n"
)

// Lab is what a lab asks of a submission.
type Lab struct {
	// Packages are the packages that students write. If raft is one of them, the grader
	// looks for a Raft.
	Packages []string
	// Files is the lab's folder. Its files adapter/YEAR.go.txt are package main of the
	// module to compile. Each is for the course's lab from that year on. adapter/main.go.txt
	// is for all years.
	Files fs.FS
	// Given, if not nil, has a folder for each package with files that replace or join the student's.
	// Its go.mod is for submissions without one. Names may have the additional suffix .txt.
	Given fs.FS
}

// raftPackage is the only package whose API is known here, because it differs between
// years in many ways. The labs' adapters describe all other packages.
const raftPackage = "raft"

// HasRaft reports whether the student writes a Raft, or builds on one.
func (l Lab) HasRaft() bool { return slices.Contains(l.Packages, raftPackage) }

// servicePackages returns all packages except raft.
func (l Lab) servicePackages() []string {
	return slices.DeleteFunc(slices.Clone(l.Packages), func(p string) bool { return p == raftPackage })
}

// labPackage is a package that the lab asks for.
type labPackage struct {
	name            string
	dir, importPath string     // in fsys, and in the module
	functions       []function // called by the tests
	types           []string   // known to the tests
}

// function is a function, or a method of type of, that the tests call.
type function struct{ name, receiver, signature string }

// adapter is package main of the module. It passes the student's constructors to the
// kit.
type adapter struct {
	src      []byte
	packages []labPackage // without folders and import paths
}

// adapters returns the lab's adapters by their first year.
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

// parseAdapter reads the comment at the top of an adapter. It describes the student's
// packages in Go: each line "package" is followed by functions and types.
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

// declaresLabAPI reports whether a file declares something that the tests know. Then it
// doesn't belong to the course's test harness.
func (p *labPackage) declaresLabAPI(file *ast.File) bool {
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv != nil && slices.Contains(p.types, receiverType(d)) {
				return true
			}
			for _, f := range p.functions {
				if d.Recv == nil && f.receiver == "" && f.name == d.Name.Name {
					return true
				}
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if t, ok := spec.(*ast.TypeSpec); ok && slices.Contains(p.types, t.Name.Name) {
					return true
				}
			}
		}
	}
	return false
}

// findAdapter chooses the lab's latest adapter for the folder's year, and notes which
// functions only other years have.
func (l *layout) findAdapter() error {
	all, err := l.lab.adapters()
	if err != nil {
		return fail(Internal, err, i18n.Sprintf("the lab: %s", "实验：%s", err.Error()), i18n.Text{})
	}
	if len(all) == 0 {
		return fail(Internal, nil, i18n.Sprintf(
			"the lab has no adapter for its packages: %s",
			"实验没有适用于这些包的适配器：%s", strings.Join(l.lab.Packages, ", ")), i18n.New(
			"Add adapter/main.go.txt to the lab, or remove packages from its lab.star.",
			"请为实验添加 adapter/main.go.txt，或从 lab.star 里删除 packages。"))
	}

	bestYear, firstYear := 0, math.MaxInt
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
			"这个实验无法评 %s 的代码", l.year.name), i18n.Sprintf(
			"It grades checkouts since %d. Choose another lab with --lab. Recognized: %v",
			"它能评 %d 年以来的代码。请用 --lab 选择别的实验。识别为：%v", firstYear, l.edition.Why))
	}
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

// findPackages finds the folders of the packages that the adapter needs.
func (l *layout) findPackages(f *folder) error {
	l.packages = []labPackage{l.main}
	if l.usesStudentRaft() {
		if err := l.year.describeRaft(&l.packages[0]); err != nil {
			return fail(Internal, err, i18n.Verbatim(err.Error()), i18n.Text{})
		}
	}
	src := keepIf(l.adapter.src, ifGroup, func(n []string) bool {
		return l.packageImports(f, n[0], n[1]) && !l.packageImports(f, n[0], n[2]) && !l.namesOneServer(f, n[0])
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
		p.importPath = l.edition.Module
		if rel := relativeTo(l.root, p.dir); rel != "." {
			p.importPath += "/" + rel
		}
		l.packages = append(l.packages, p)
	}
	return nil
}

// findPackage returns the folder of a package. It searches near the packages that are
// known, for a folder with the package's name, with or without a 1 at the end, and then in
// the folders of the module, such as kvraft1.
func (l *layout) findPackage(f *folder, name string) string {
	near := []string{f.base, path.Dir(f.base), path.Dir(l.main.dir), l.root}
	for _, p := range l.packages {
		near = append(near, p.dir)
	}
	for _, dir := range near {
		for _, dir := range []string{dir, path.Join(dir, name+"1"), path.Join(dir, name)} {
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

// addMain writes package main: the adapter and the table of RPC handlers.
func (t *Tree) addMain() error {
	t.Main = KitFolder + "/main"
	src := keepIf(t.code.layout.adapter.src, ifDeclared, func(n []string) bool { return t.code.declaresType(n[0], n[1]) })
	src = keepIf(src, ifVariables, func(n []string) bool { return t.code.hasVariables(n[0]) })
	src, err := t.rewriteKitImports("adapter.go", src)
	if err != nil {
		return err
	}
	t.Files[t.Main+"/main.go"] = src
	t.Files[t.Main+"/handlers.go"] = t.handlersFile()
	if t.code.hasCounters && t.code.layout.year.oneProcess() {
		t.Files[t.Main+"/counters.go"] = t.code.oneProcessFile()
	}
	if l := t.code.layout; l.year.needsKill && !l.onReference {
		t.Files[t.Main+"/kill.go"] = fmt.Appendf(nil, `// Code generated by raftlab. DO NOT EDIT.

package main

import guest %q

func init() { guest.CallKill() }
`, t.code.kitPath("guest"))
	}
	t.Files[t.Main+"/start_wasip1.go"] = []byte(`// Code generated by raftlab. DO NOT EDIT.

package main

// The host of a module doesn't call main.
func init() { main() }
`)
	return nil
}

// handlersFile returns the table for guest.Handlers. It has every method that looks like an
// RPC handler, because a server may embed the type that declares it. Handlers of types
// in the lab's packages are found without reflection, which would take a twentieth of a
// boot for each of them.
func (t *Tree) handlersFile() []byte {
	c := t.code
	owners := make(map[string][]string) // by method: PACKAGE.TYPE in the lab's packages
	imports := fmt.Sprintf("\tguest %q\n", c.kitPath("guest"))
	for _, p := range c.pkgs {
		i := slices.IndexFunc(c.layout.packages, func(l labPackage) bool { return l.importPath == p.importPath })
		imported := false
		for _, f := range p.files {
			for _, d := range f.ast.Decls {
				fn, ok := d.(*ast.FuncDecl)
				if !ok || p.module != nil || !isHandler(fn) {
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

// IsPackage reports whether a folder on disk is one of the lab's packages other than
// raft.
func (l Lab) IsPackage(dir string) bool { return l.Fit(dir) > 0 }

var packageInSignature = regexp.MustCompile(`\b([a-z]\w*)\.[A-Z]`)

// BestFit is the highest result of Fit.
const BestFit = 3

// Fit says how well a folder on disk fits the lab, because labs can ask for packages of the same
// name: 0 if the folder isn't one of the lab's packages other than raft, 1 if it is, 2 if it is the
// first one, and BestFit if it also imports the types that the lab's tests pass to it.
func (l Lab) Fit(dir string) int {
	fit := 0
	l.inspectFolder(dir, func(f *folder) bool {
		d := f.list(f.base)
		if hasPackage(d, raftPackage) || !f.hasAnyPackage(l.servicePackages()) {
			return false
		}
		fit = 1
		if !hasPackage(d, l.Packages[0]) {
			return true
		}
		fit = 2
		imported := make(map[string]bool)
		for _, imp := range importsOf(d) {
			imported[strings.TrimSuffix(path.Base(imp), "1")] = true
		}
		all, _ := l.adapters()
		for _, a := range all {
			for _, p := range a.packages {
				for _, fn := range p.functions {
					for _, m := range packageInSignature.FindAllStringSubmatch(fn.signature, -1) {
						if p.name == l.Packages[0] && !imported[m[1]] {
							return true
						}
					}
				}
			}
		}
		fit = BestFit
		return true
	})
	return fit
}

// Begun reports whether a folder on disk contains the lab's first package, with the
// functions that the tests call. The other packages may be missing. Labs can ask for the
// same functions with other types, so the package must import one of those. Only folders in
// our own layout are begun, so the newest adapter counts.
func (l Lab) Begun(dir string) bool {
	return l.inspectFolder(dir, func(f *folder) bool {
		name := l.Packages[0]
		d := f.list(path.Join(f.base, name))
		all, err := l.adapters()
		if err != nil || len(all) == 0 || !hasPackage(d, name) {
			return false
		}
		declaredNames := make(map[string]string)
		for _, s := range d.sources {
			addNames(declaredNames, parseQuietly(s))
		}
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

// inCourseCheckout reports whether a package with these imports is part of a checkout of
// the course, which has the folders of all labs from the start.
func inCourseCheckout(f *folder, imports []string) bool {
	if e := (evidence{imports: imports}); e.findImport("tester")+e.findImport("kvapi")+e.findImport("kvtest") != "" {
		return false // these are the names in our skeletons
	}
	return slices.ContainsFunc(usualDirs(raftPackage), func(dir string) bool {
		l := layout{lab: Lab{Packages: []string{raftPackage}}, main: labPackage{name: raftPackage, dir: path.Join(f.base, dir)}}
		d := f.list(l.main.dir)
		if !hasPackage(d, raftPackage) {
			return false
		}
		year, _ := l.recognizeYear(f, l.collectEvidence(f, importsOf(d)))
		return year != courseYears[0].name
	})
}

func (l Lab) inspectFolder(dir string, check func(*folder) bool) bool {
	src := Source{Dir: dir, Lab: l}
	src.setDefaults()
	f, err := openFolder(&src)
	if err != nil {
		return false
	}
	defer f.close()
	return check(f)
}
