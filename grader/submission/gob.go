package submission

// This file redirects encoding/gob to labgob. MIT's labgob wraps encoding/gob, so students can mix the two: one decodes
// what the other has encoded, and knows the types that the other has registered. Our labgob has its own format and
// registry, so the student's code gets a wrapper around it instead of encoding/gob.

import (
	_ "embed"
	"go/ast"
	"slices"
	"strings"
)

// gobText is the template of a package that offers the API of encoding/gob on top of labgob.
//
//go:embed glue/gob.txt
var gobText string

// A gobImport is one file's import of encoding/gob.
type gobImport struct {
	pkg  *pkg
	file *file
	spec *ast.ImportSpec
}

// redirectGob points the imports of encoding/gob to the wrapper, and reports whether it changed any.
func (c *checker) redirectGob() (changed bool) {
	// If one file needs the real package, all keep it, because they may exchange data or encoders. That is no option in
	// the years without labgob, whose RPCs depend on gob.Register.
	if !c.layout.year.PlainGob && slices.ContainsFunc(c.gobImports, c.needsRealGob) {
		return false
	}

	for _, imp := range c.gobImports {
		if !c.needsRealGob(imp) {
			imp.file.replaceImport(imp.spec, c.kitPath("gob"))
			changed = true
		}
	}
	return changed
}

// needsRealGob reports whether a file can't import the wrapper. It then belongs to another module, or to labgob itself.
func (c *checker) needsRealGob(imp gobImport) bool {
	return imp.pkg.module != nil || imp.pkg.importPath == c.kitPath("labgob")
}

func (t *Tree) addGobWrapper() {
	t.Files[KitFolder+"/gob/gob.go"] = []byte(strings.Replace(gobText, "LABGOB", t.code.kitPath("labgob"), 1))
}
