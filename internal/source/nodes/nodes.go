// Package nodes searches Go syntax trees for the nodes of one type, such as all calls. All searches are in source
// order, with a node before its children.
package nodes

import (
	"go/ast"
	"iter"
)

// Of returns the nodes of type T in the given trees, including their roots.
func Of[T, Root ast.Node](roots ...Root) iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, root := range roots {
			for n := range ast.Preorder(root) {
				if n, ok := n.(T); ok && !yield(n) {
					return
				}
			}
		}
	}
}

// Any reports whether a tree has a node of type T that matches.
func Any[T ast.Node](root ast.Node, match func(T) bool) bool {
	for n := range Of[T](root) {
		if match(n) {
			return true
		}
	}
	return false
}

// Funcs returns the declarations of functions and methods in the given files.
func Funcs(files ...*ast.File) (funcs []*ast.FuncDecl) {
	for _, f := range files {
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				funcs = append(funcs, fn)
			}
		}
	}
	return funcs
}
