package conventions_test

import (
	"go/ast"
	"go/types"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// userFolders contains the packages that write into the folders of learners and instructors.
const userFolders = `grader/cli grader/batch grader/report grader/debug
	grader/internal/course grader/internal/learn grader/internal/export internal/archive`

// writesInPlace lists the functions that leave a partial file or folder behind if they fail.
var writesInPlace = []string{"os.WriteFile", "os.Create", "os.CopyFS", "os.OpenFile"}

// mayWriteInPlace maps each folder or function that may call one of writesInPlace to the reason.
var mayWriteInPlace = map[string]string{
	"grader/internal/learn/realcluster/lab": "is copied into learners' modules, and can't import our packages",
	"grader/batch.writeJPlag":               "fills a folder that is deleted and written again as a whole",
	"grader/batch/gradescope.writeSkeleton": "writes into a temporary folder",
}

// A full disk must never cost users their work, so their files are changed only through package safewrite.
func TestUsersFilesAreWrittenAtomically(t *testing.T) {
	for folder := range strings.FieldsSeq(userFolders) {
		if _, err := os.Stat(path.Join(repository, folder)); err != nil {
			t.Errorf("update userFolders: %v", err)
		}
	}

	for _, src := range parseSources(t) {
		pkg := path.Dir(src.name)
		if !isInside(pkg, userFolders) || strings.HasSuffix(src.name, "_test.go") || isExempt(pkg) {
			continue
		}
		for _, decl := range src.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && mayWriteInPlace[pkg+"."+f.Name.Name] != "" {
				continue
			}
			for n := range ast.Preorder(decl) {
				if e, ok := n.(*ast.SelectorExpr); ok && slices.Contains(writesInPlace, types.ExprString(e)) {
					t.Errorf("%s: %s can leave a partial file. Use package safewrite",
						src.lines.Position(e.Pos()), types.ExprString(e))
				}
			}
		}
	}
}

// isExempt reports whether mayWriteInPlace lists a package, or a folder above it.
func isExempt(pkg string) bool {
	return pkg != "." && (mayWriteInPlace[pkg] != "" || isExempt(path.Dir(pkg)))
}
