package submission

import (
	"fmt"
	"go/ast"
	"maps"
	"strings"
)

// Package raftapi declares what a server offers. A student may add to it, such as a
// method for the service or a field of ApplyMsg. If the student's copy has more than
// the kit's, and lacks nothing, then it is compiled.

// usesStudentAPI reports whether the student's raftapi replaces the kit's.
func (c *checker) usesStudentAPI(importPath string) bool {
	implementsAPI := c.layout.usesStudentRaft() && !c.layout.year.classic
	if !implementsAPI || !strings.HasPrefix(importPath, c.layout.edition.Module+"/") {
		return false
	}
	d := c.folder.list(c.packageDir(importPath))
	if d == nil {
		return false
	}
	studentNames := make(map[string]string)
	kitNames := c.kitNames("raftapi")
	for _, s := range d.sources {
		addNames(studentNames, parseQuietly(s))
	}
	if c.layout.year.noKill {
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

// addNames adds the names that a file declares, including fields and methods with their
// types: "Raft", "Raft.Start", "ApplyMsg.Command".
func addNames(names map[string]string, file *ast.File) {
	if file == nil {
		return
	}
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

// members returns the fields or methods in the declaration of a type.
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
