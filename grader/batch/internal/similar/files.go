package similar

// This file chooses the files of a submission that the student wrote for the lab. It can't use the files of the build,
// because code that is refused or doesn't compile is compared too.

import (
	"archive/zip"
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/facts/courseyear"
)

// A Layout describes where a submission has the lab's code.
type Layout struct {
	Packages    []string // the lab's packages
	OnReference bool     // package raft isn't graded
	// Folder has the graded code, at any depth. It may be "", and matters only if a package exists several times.
	Folder string
}

// Read returns the code in the lab's packages and in the packages that they import, without the given code. It also
// returns the files that it used. Most of a checkout belongs to other labs, so it unpacks only what it needs.
func Read(archive *zip.Reader, layout Layout, given *Given) (*Code, []submission.SourceFile, error) {
	r := newReader(archive, layout)
	for _, name := range layout.Packages {
		r.enqueue(name)
	}

	c := &Code{maxNodes: maxNodes}
	var files []submission.SourceFile
	functions := make(map[string]bool)
	size := 0
	for i := 0; i < len(r.queue); i++ {
		for _, f := range r.sources[r.queue[i]] {
			if size >= maxCodeSize {
				break
			}
			data := r.read(f, maxParsedSize)
			size += len(data)
			if isHarness(data) {
				continue
			}

			fset, file := parseFile(f.Name, data)
			if layout.OnReference && file.Name.Name == "raft" {
				continue
			}
			if empty := removeCourseCode(file); empty {
				continue
			}
			files = append(files, submission.SourceFile{Path: f.Name, Data: data})
			c.addFile(fset, file)
			addFunctionNames(functions, file)
			r.enqueueImports(file)
		}
	}

	given.removeFrom(c, functions)
	c.compact()
	return c, files, r.err
}

var (
	moduleLine     = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
	startsWithHost = regexp.MustCompile(`^[^/]+\.[a-z]+/`) // matches "github.com/x", but not "6.5840/raft"
)

// A reader finds the folders of a submission's packages.
type reader struct {
	graded  string                 // a folder with graded code, or ""
	modules []string               // the module paths in the go.mod files, each with a final slash
	sources map[string][]*zip.File // the Go files other than tests, by folder
	// folders has the folders that a name may refer to, by package name and by folder name. enqueue removes the name.
	folders map[string]map[string]bool
	queue   []string // the folders to read
	err     error    // set if the archive is damaged
}

func newReader(archive *zip.Reader, layout Layout) *reader {
	r := &reader{sources: make(map[string][]*zip.File), folders: make(map[string]map[string]bool)}
	for _, f := range archive.File {
		switch {
		case !f.Mode().IsRegular() || f.UncompressedSize64 > maxFileSize:
		case path.Base(f.Name) == "go.mod" && len(r.modules) < maxModules:
			if m := moduleLine.FindSubmatch(r.read(f, headSize)); m != nil {
				r.modules = append(r.modules, string(m[1])+"/")
			}
		case path.Ext(f.Name) == ".go" && !strings.HasSuffix(f.Name, "_test.go"):
			r.sources[path.Dir(f.Name)] = append(r.sources[path.Dir(f.Name)], f)
		}
	}

	wanted := strings.ToLower(path.Join("/", layout.Folder) + "/")
	for _, dir := range slices.Sorted(maps.Keys(r.sources)) {
		if dir == layout.Folder || (r.graded == "" && strings.Contains(strings.ToLower("/"+dir+"/"), wanted)) {
			r.graded = dir
		}
		name := courseyear.Package(path.Base(dir))
		if isCoursePackage(name) {
			continue
		}
		r.addFolder(path.Base(dir), dir)
		r.addFolder(name, dir)
		r.addFolder(r.packageName(r.sources[dir]), dir)
	}
	return r
}

func (r *reader) addFolder(name, dir string) {
	if r.folders[name] == nil {
		r.folders[name] = make(map[string]bool)
	}
	r.folders[name][dir] = true
}

// packageName returns the package of the files in one folder. It reads as little as it can, but looks past a stray
// main.go or a broken file.
func (r *reader) packageName(files []*zip.File) string {
	bySize := func(a, b *zip.File) int { return int(a.UncompressedSize64) - int(b.UncompressedSize64) }
	for _, f := range slices.SortedStableFunc(slices.Values(files), bySize)[:min(len(files), 3)] {
		file, err := parser.ParseFile(token.NewFileSet(), "", r.read(f, headSize), parser.PackageClauseOnly)
		if err == nil && file.Name.Name != "main" {
			return file.Name.Name
		}
	}
	return ""
}

// headSize is the number of bytes in which a file must name its package or module.
const headSize = 16 << 10

// read returns the start of f, up to `limit` bytes.
func (r *reader) read(f *zip.File, limit uint64) []byte {
	data := make([]byte, min(f.UncompressedSize64, limit))
	in, err := f.Open()
	if err == nil {
		defer in.Close()
		_, err = io.ReadFull(in, data)
	}
	if err != nil {
		r.err = err
	}
	return data
}

// enqueue adds the folder of a package to the queue. A repository may have a copy of the package for each assignment,
// so it takes the folders that are closest to the graded one.
func (r *reader) enqueue(name string) {
	folders := slices.Sorted(maps.Keys(r.folders[name]))
	delete(r.folders, name)

	for near := path.Clean(r.graded); len(folders) > 0; near = path.Dir(near) {
		inside := slices.DeleteFunc(slices.Clone(folders), func(dir string) bool {
			return near != path.Dir(near) && !strings.HasPrefix(dir+"/", near+"/")
		})
		for _, dir := range inside {
			if !slices.Contains(r.queue, dir) {
				r.queue = append(r.queue, dir)
			}
		}
		if len(inside) > 0 {
			return
		}
	}
}

// enqueueImports adds the imported packages, except those of other modules, such as "github.com/x/log".
func (r *reader) enqueueImports(file *ast.File) {
	for _, spec := range file.Imports {
		imported := strings.Trim(spec.Path.Value, "\"`")
		inModule := func(module string) bool { return strings.HasPrefix(imported, module) }
		if !startsWithHost.MatchString(imported) || slices.ContainsFunc(r.modules, inModule) {
			r.enqueue(path.Base(imported))
		}
	}
}

// isCoursePackage reports whether MIT's course or raftlab hands out the named package complete.
func isCoursePackage(name string) bool {
	return slices.Contains([]string{
		"labrpc", "labgob", "raftapi", "kvapi", "tester", "kvtest", "models", "porcupine", "linearizability", "shardcfg",
	}, name)
}

// serverTypes are the types that students implement.
var serverTypes = []string{"Raft", "RSM", "KVServer", "ShardKV", "ShardCtrler"}

// isHarness reports whether a file belongs to a course's package or to its tests. The build never compiles a file that
// imports testing, but it may still have the server of a refused submission. Test harnesses are long, so isHarness
// parses only the imports.
func isHarness(src []byte) bool {
	file, _ := parser.ParseFile(token.NewFileSet(), "", src, parser.ImportsOnly|parser.SkipObjectResolution)
	isTesting := func(s *ast.ImportSpec) bool { return s.Path.Value == `"testing"` }
	isDeclared := func(name string) bool { return bytes.Contains(src, []byte("\ntype "+name+" ")) }
	return (isCoursePackage(file.Name.Name) || slices.ContainsFunc(file.Imports, isTesting)) &&
		!slices.ContainsFunc(serverTypes, isDeclared)
}

// isCourseType reports whether MIT's course hands out a type of the given package complete or nearly so.
func isCourseType(pkg, name string) bool {
	if name == "Clerk" {
		return slices.Contains([]string{"shardctrler", "shardmaster", "shardkv"}, pkg)
	}
	return slices.Contains([]string{"Persister", "rfsrv", "rsmSrv", "Rfproxy", "RSMproxy"}, name)
}

// removeCourseCode removes MIT's code from a file such as persister.go, and reports whether nothing is left. Students
// rename and edit these files, so it goes by the types that they declare. The methods of the server and of other
// files' types stay, or else one empty declaration would hide a whole file.
func removeCourseCode(file *ast.File) (empty bool) {
	declaresCourseType := false
	declared := make(map[string]bool)
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.TypeSpec); ok {
			declared[spec.Name.Name] = true
			declaresCourseType = declaresCourseType || isCourseType(file.Name.Name, spec.Name.Name)
		}
		_, isFunction := n.(*ast.FuncDecl)
		return !isFunction
	})
	if !declaresCourseType {
		return false
	}

	file.Decls = slices.DeleteFunc(file.Decls, func(d ast.Decl) bool {
		fn, ok := d.(*ast.FuncDecl)
		if !ok || fn.Recv.NumFields() == 0 {
			return true
		}
		receiver := fn.Recv.List[0].Type
		if pointer, ok := receiver.(*ast.StarExpr); ok {
			receiver = pointer.X
		}
		return declared[nameOf(receiver)] && !slices.Contains(serverTypes, nameOf(receiver))
	})
	return len(file.Decls) == 0
}
