package similar

// This file chooses the files of a submission that the student wrote for the lab. It can't use the files of the build,
// because code that is refused or doesn't compile is compared too.

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/submission"
)

// Read returns the code in the lab's packages and in the packages that they import, without the given code. It also
// returns the files that it used.
func Read(src submission.Source, given *Given) (*Code, []submission.SourceFile, error) {
	c := &Code{maxNodes: maxNodes}
	var files []submission.SourceFile
	functions := make(map[string]bool)
	size := 0
	err := submission.WalkFiles(src, func(f submission.SourceFile) bool {
		if size >= maxCodeSize {
			return false
		}
		f.Data = f.Data[:min(len(f.Data), maxParsedSize)]
		size += len(f.Data)
		if isHarness(f.Data) {
			return false
		}

		fset, file := parseFile(f.Path, f.Data)
		if empty := removeCourseCode(file); empty {
			return false
		}
		files = append(files, f)
		c.HasOwnFile = c.HasOwnFile || !given.hasFile(f.Data)
		c.addFile(fset, file)
		addFunctionNames(functions, file)
		return true
	})

	given.removeFrom(c, functions)
	c.compact()
	return c, files, err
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
