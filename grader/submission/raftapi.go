package submission

// This file decides which version of package raftapi is compiled. That package declares the interface Raft and the
// struct ApplyMsg. The grader normally uses the version in labs/kit ("the kit"), but some students extend theirs, for
// example with another field in ApplyMsg.

import (
	"fmt"
	"go/ast"
	"maps"
)

// usesStudentAPI reports whether to compile the student's package raftapi instead of the grader's version (the "kit").
// The student's version is used if it declares every name in the grader's, and also adds a name or changes a type.
func (c *checker) usesStudentAPI(importPath string) bool {
	if !c.layout.usesStudentRaft() || c.layout.year.Classic {
		return false
	}

	studentNames := namesIn(c.studentCopy(importPath))
	kitNames := namesIn(kitDir("raftapi"))
	if c.layout.year.NoKill {
		delete(kitNames, "Raft.Kill")
	}

	same := len(studentNames) == len(kitNames)
	for name, t := range kitNames {
		other, ok := studentNames[name]
		if !ok {
			return false
		}
		same = same && t == other
	}
	return !same
}

// namesIn returns the declarations in a folder, in the form that addNames describes. d may be nil.
func namesIn(d *dir) map[string]string {
	names := make(map[string]string)
	if d != nil {
		for _, s := range d.sources {
			addNames(names, parseQuietly(s))
		}
	}
	return names
}

// addNames adds a file's declarations to the given map, with keys such as "Raft", "Raft.Start" and "ApplyMsg.Command".
// For a struct field or an interface method, the value is its type. For all other declarations, the value is "".
func addNames(names map[string]string, file *ast.File) {
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv != nil {
				names[receiverType(d)+"."+d.Name.Name] = ""
			} else {
				names[d.Name.Name] = ""
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch spec := spec.(type) {
				case *ast.ValueSpec:
					for _, id := range spec.Names {
						names[id.Name] = ""
					}
				case *ast.TypeSpec:
					names[spec.Name.Name] = ""
					maps.Copy(names, members(spec))
				}
			}
		}
	}
}

// members returns the types of a struct's fields or an interface's methods, keyed by "Type.Member".
func members(spec *ast.TypeSpec) map[string]string {
	var list *ast.FieldList
	switch t := spec.Type.(type) {
	case *ast.StructType:
		list = t.Fields
	case *ast.InterfaceType:
		list = t.Methods
	default:
		return nil
	}

	names := make(map[string]string)
	for _, f := range list.List {
		t := typeName(f.Type, nil)
		if fn, ok := f.Type.(*ast.FuncType); ok {
			t = fmt.Sprint(fieldTypeNames(fn.Params, nil), fieldTypeNames(fn.Results, nil))
		}
		for _, id := range f.Names {
			names[spec.Name.Name+"."+id.Name] = t
		}
	}
	return names
}
