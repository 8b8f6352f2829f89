package submission

// This file decides which type errors GoTestProblems can trust. It doesn't load the standard library, so go/types also
// reports errors in correct code. For example, a struct that embeds sync.Mutex seems to have no method Lock.

import (
	"go/ast"
	"go/token"
	gotypes "go/types"
	"reflect"
	"slices"
)

// Error codes of go/types, from Go's package internal/types/errors. Their values never change.
const (
	codeMismatchedPkgName       = 3
	codeUnusedImport            = 8
	codeDuplicateDecl           = 10
	codeDuplicateFieldAndMethod = 33
	codeDuplicateMethod         = 34
	codeUndeclaredImportedName  = 73
	codeUnexportedName          = 74
	codeUndeclaredName          = 75
	codeMissingFieldOrMethod    = 76
	codeMissingLitField         = 66
	codeUnusedVar               = 101
	codeUnsupportedFeature      = 135
)

// errorCode returns the kind of a type error, or 0 if it is unknown. go/types offers it only through reflection.
func errorCode(e gotypes.Error) int64 {
	if code := reflect.ValueOf(e).FieldByName("go116code"); code.CanInt() {
		return code.Int()
	}
	return 0
}

// isCertain reports whether e, an error in the file f, is an error whatever the packages outside the checkout declare.
func isCertain(e gotypes.Error, f *ast.File, info *gotypes.Info) bool {
	switch errorCode(e) {
	case codeMismatchedPkgName, codeUnusedImport, codeDuplicateDecl, codeDuplicateFieldAndMethod, codeDuplicateMethod,
		codeUndeclaredImportedName, codeUnexportedName, codeUndeclaredName, codeMissingLitField, codeUnsupportedFeature:
		return true
	case codeMissingFieldOrMethod:
		return selectsFromPlainStruct(f, e.Pos, info)
	case codeUnusedVar:
		// go/types may skip an expression that involves an unknown type, and then overlooks the variables in it.
		return isNeverMentioned(f, e.Pos)
	}
	return false
}

// selectsFromPlainStruct reports whether the name at pos is selected from a struct without embedded fields. All fields
// and methods of such a struct are known.
func selectsFromPlainStruct(f *ast.File, pos token.Pos, info *gotypes.Info) bool {
	for n := range ast.Preorder(f) {
		sel, ok := n.(*ast.SelectorExpr)
		if !ok || sel.Sel.Pos() != pos || info.TypeOf(sel.X) == nil {
			continue
		}

		t := info.TypeOf(sel.X).Underlying()
		if pointer, ok := t.(*gotypes.Pointer); ok {
			t = pointer.Elem().Underlying()
		}
		s, ok := t.(*gotypes.Struct)
		return ok && !slices.ContainsFunc(slices.Collect(s.Fields()), (*gotypes.Var).Embedded)
	}
	return false
}

// isNeverMentioned reports whether the variable that is declared at pos appears nowhere else in f.
func isNeverMentioned(f *ast.File, pos token.Pos) bool {
	mentions := 0
	for n := range ast.Preorder(f) {
		if id, ok := n.(*ast.Ident); ok && id.Obj != nil && id.Obj.Pos() == pos {
			mentions++
		}
	}
	return mentions == 1
}
