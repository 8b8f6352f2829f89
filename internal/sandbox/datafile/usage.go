package datafile

// This file finds out from the source code whether a program reads files, and which names it mentions.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"iter"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// An Effect classifies a function of the standard library that behaves differently in the sandbox.
type Effect int

const (
	Reads  Effect = iota + 1 // the function needs a file that exists already
	Writes                   // the function works without data files, unless it opens a device
	Asks                     // the function asks the operating system for something other than a file
)

// wrapped lists the functions for which package submission has a wrapper, by import path and name.
var wrapped = map[string]map[string]Effect{
	"os": {
		"Open": Reads, "OpenFile": Reads, "ReadFile": Reads, "ReadDir": Reads, "Stat": Reads, "Lstat": Reads, "DirFS": Reads,
		"Create": Writes, "WriteFile": Writes, "Rename": Writes,
		"Executable": Asks, "UserHomeDir": Asks, "UserCacheDir": Asks, "UserConfigDir": Asks, "Symlink": Asks, "Link": Asks,
	},
	"io/ioutil":     {"ReadFile": Reads, "ReadDir": Reads, "WriteFile": Writes},
	"path/filepath": {"Glob": Reads, "Walk": Reads, "WalkDir": Reads},
	"text/template": {"ParseFiles": Reads, "ParseGlob": Reads},
	"os/user":       {"Current": Asks},
	"time":          {"LoadLocation": Asks},
	"runtime":       {"NumCPU": Asks},
}

// A Call is a use of a wrapped function, such as os.ReadFile. The function may be called, or used as a value.
type Call struct {
	Import string // the import path, such as "io/ioutil"
	Func   *ast.SelectorExpr
	Effect Effect

	args []ast.Expr // nil if the function is used as a value
}

// Calls returns the uses of wrapped functions in f, whose identifiers must be resolved.
func Calls(f *ast.File) (calls []Call) {
	imports := importsByName(f)
	args := make(map[ast.Expr][]ast.Expr) // by function
	harmless := make(map[ast.Expr]bool)
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.CallExpr:
			args[n.Fun] = n.Args
			harmless[setsProcessors(n)] = true
		case *ast.SelectorExpr:
			imp := imports[qualifier(n)]
			c := Call{Import: imp, Func: n, Effect: wrapped[imp][n.Sel.Name], args: args[n]}
			if n.Sel.Name == "OpenFile" && c.Effect != 0 && len(c.args) > 1 && opensLog(c.args[1]) {
				c.Effect = Writes
			}
			if c.Effect != 0 && !harmless[n] {
				calls = append(calls, c)
			}
		}
	}
	return calls
}

// importsByName returns the paths of f's imports that have wrapped functions, by their names in f.
func importsByName(f *ast.File) map[string]string {
	imports := make(map[string]string)
	for _, spec := range f.Imports {
		imp, _ := strconv.Unquote(spec.Path.Value)
		switch {
		case wrapped[imp] == nil:
		case spec.Name != nil:
			imports[spec.Name.Name] = imp
		default:
			imports[path.Base(imp)] = imp
		}
	}
	return imports
}

// qualifier returns the x of x.Name, or "" if x can't be a package because the file declares it.
func qualifier(sel *ast.SelectorExpr) string {
	if id, ok := sel.X.(*ast.Ident); ok && id.Obj == nil {
		return id.Name
	}
	return ""
}

// setsProcessors returns the function f in GOMAXPROCS(f()), or nil. With runtime.NumCPU, this idiom does nothing.
func setsProcessors(call *ast.CallExpr) ast.Expr {
	if sel, ok := call.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "GOMAXPROCS" && len(call.Args) == 1 {
		if inner, ok := call.Args[0].(*ast.CallExpr); ok {
			return inner.Fun
		}
	}
	return nil
}

// opensLog reports whether the flags of os.OpenFile create a file whose earlier contents don't matter.
func opensLog(flags ast.Expr) bool {
	has := make(map[string]bool)
	for n := range ast.Preorder(flags) {
		if id, ok := n.(*ast.Ident); ok {
			has[id.Name] = true
		}
	}
	return has["O_CREATE"] && (has["O_WRONLY"] || has["O_APPEND"] || has["O_TRUNC"])
}

// A Usage describes how a program uses files. The zero value describes a program without source files.
//
// A results folder stores only the files that a Usage names, and applies this rule again to check a submission's hash.
// So a later release must not name fewer files.
type Usage struct {
	reads, embeds, asks bool
	names               map[string]bool // the elements of all paths that the strings may be
}

// Add adds one of the program's files, which must have been parsed with its comments.
func (u *Usage) Add(f *ast.File) {
	notInputs := make(map[ast.Node]bool) // such as the strings in import "log" and in os.Create("out.txt")
	for _, spec := range f.Imports {
		notInputs[spec.Path] = true
	}
	for _, c := range Calls(f) {
		u.reads = u.reads || c.Effect == Reads
		u.asks = u.asks || c.Effect == Asks
		if c.Effect == Writes && len(c.args) > 0 {
			notInputs[c.args[0]] = true
		}
	}

	imports := importsByName(f)
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			u.asks = u.asks || (imports[qualifier(n)] == "os" && n.Sel.Name == "DevNull")
		case *ast.BasicLit:
			text, err := strconv.Unquote(n.Value)
			if n.Kind != token.STRING || err != nil {
				continue
			}
			u.asks = u.asks || strings.HasPrefix(text, "/dev/")
			if !notInputs[n] {
				u.addPath(text)
			}
		}
	}

	for _, group := range f.Comments {
		for _, comment := range group.List {
			if name, ok := Embedded(comment.Text); ok {
				u.embeds = true
				u.addPath(name)
			}
		}
	}
}

func (u *Usage) addPath(text string) {
	if u.names == nil {
		u.names = make(map[string]bool)
	}
	for element := range strings.SplitSeq(text, "/") {
		u.names[element] = true
	}
}

// Embedded returns the file name in a comment such as "//go:embed config.json".
func Embedded(comment string) (name string, ok bool) {
	rest, ok := strings.CutPrefix(comment, "//go:embed")
	name = strings.TrimSpace(rest)
	if unquoted, err := strconv.Unquote(name); err == nil {
		name = unquoted
	}
	return name, ok
}

// NeedsWrappers reports whether the program does something that the sandbox alone would refuse or fake.
func (u *Usage) NeedsWrappers() bool { return u.reads || u.asks }

// Names reports whether the program may read the file or folder with the given slash-separated path.
func (u *Usage) Names(name string) bool {
	return (u.reads || u.embeds) && u.names[path.Base(name)] && !IsLog(name) && path.Ext(name) != ".go"
}

// IsLog reports whether a file's name marks it as a log. Each "go test" changes such a file, so it is never a data file.
func IsLog(name string) bool {
	return slices.Contains([]string{".log", ".out"}, strings.ToLower(path.Ext(name)))
}

// Scan returns the Usage of all servers in a checkout, for callers that don't know which packages will be compiled.
// It covers the Usage of each lab. `files` yields the paths and contents of the checkout's files.
func Scan(files iter.Seq2[string, []byte]) *Usage {
	sources := maps.Collect(files)
	maps.DeleteFunc(sources, func(name string, src []byte) bool { return !mayBeServer(name, src) })

	// Most programs read no file. Finding that out takes only a few of their files.
	u := new(Usage)
	for name, src := range sources {
		if mayRead(src) {
			u.addSource(src)
			delete(sources, name)
		}
	}
	if u.reads || u.embeds {
		for _, src := range sources {
			u.addSource(src)
		}
	}
	return u
}

func (u *Usage) addSource(src []byte) {
	if f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.ParseComments); err == nil {
		u.Add(f)
	}
}

// mayBeServer reports whether a file can be compiled into a server. MIT's commands and its MapReduce lab read files,
// but are no part of a server.
func mayBeServer(name string, src []byte) bool {
	if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
		return false
	}
	f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.PackageClauseOnly)
	return err == nil && !slices.Contains([]string{"main", "mr", "mapreduce"}, f.Name.Name)
}

// mayRead reports whether a source file imports a package that reads files.
func mayRead(src []byte) bool {
	f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.ImportsOnly)
	return err == nil && slices.ContainsFunc(f.Imports, func(spec *ast.ImportSpec) bool {
		imp, _ := strconv.Unquote(spec.Path.Value)
		return imp == "embed" || slices.Contains(slices.Collect(maps.Values(wrapped[imp])), Reads)
	})
}
