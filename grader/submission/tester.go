package submission

import (
	"cmp"
	"crypto/sha256"
	_ "embed" // for the generated file
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/labs/kit"
)

// Since 2025, the Persister belongs to package tester, which the kit replaces. If a
// student has changed one of its functions, or the server uses an added method, then the
// student's Persister is compiled. It reports its saves as in the years before.

//go:embed glue/tester.txt
var testerText string

// ownDisk is the Persister of the student's package tester.
type ownDisk struct {
	*disk
	file *file
}

// findTesterDisk finds the student's Persister in package tester. It returns nil if the
// kit's is enough. If the student's can't be used, it returns nil and says so in the edition's reason.
func (c *checker) findTesterDisk() *ownDisk {
	imp := c.kit["tester"]
	if c.l.year.classic || c.l.onReference || !strings.HasPrefix(imp, c.l.edition.Module+"/") {
		return nil
	}
	dir := c.ownDir(imp)
	d := c.f.list(dir)
	if d == nil {
		return nil
	}
	elsewhere := make(map[string]bool) // names that other files declare; the Persister's methods start with a dot
	var f *file
	for _, s := range d.sources {
		fset := token.NewFileSet()
		parsed, err := parser.ParseFile(fset, s.name, s.src, parser.ParseComments)
		if err != nil || s.bad != "" {
			continue
		}
		if declared[*ast.StructType](parsed, diskType) != nil {
			f = &file{
				shown: c.f.shown(path.Join(dir, s.name)),
				path:  strings.TrimPrefix(imp, c.l.edition.Module+"/") + "/persister.go",
				src:   s.src, ast: parsed, fset: fset,
			}
			continue
		}
		for name := range parsed.Scope.Objects {
			elsewhere[name] = true
		}
		for name := range methodsOf(parsed) {
			elsewhere["."+name] = true
		}
	}
	if f == nil {
		return nil
	}
	needed := c.usesMore(f)
	if !needed && !isChanged(f) {
		return nil
	}
	broken := c.broken
	refused := c.refused
	own := c.adoptDisk(&pkg{dir: dir, importPath: imp, files: []*file{f}}, elsewhere)
	rejected := len(c.broken.list) > len(broken.list) || len(c.refused.list) > len(refused.list)
	// If the server needs this Persister, its problems are the student's to fix. Otherwise they must not
	// fail a server that works with the kit's.
	usable := !rejected && !usesFiles(f)
	if own != nil && (needed || usable) {
		return own
	}
	if !needed { // the server also compiles with the kit's Persister
		c.broken = broken
		c.refused = refused
	}
	c.l.edition.Why = c.l.edition.Why.Add(i18n.Sprintf(
		". The Persister in %s differs from the course's, but grade can't run it and uses the course's",
		"。%s 中的 Persister 与课程的不同，但 grade 无法运行它，因此使用课程的版本", f.shown))
	return nil
}

// selects reports whether f has a selector expression that matches.
func selects(f *file, match func(*ast.SelectorExpr) bool) bool {
	for n := range ast.Preorder(f.ast) {
		if sel, ok := n.(*ast.SelectorExpr); ok && match(sel) {
			return true
		}
	}
	return false
}

// usesFiles reports whether f may keep data in files, which don't survive a crash in the sandbox.
func usesFiles(f *file) bool {
	harmless := []string{"Stdout", "Stderr", "Getenv", "Exit"}
	return selects(f, func(sel *ast.SelectorExpr) bool {
		fromOS := isIdent(sel.X, "os") || isIdent(sel.X, "ioutil")
		return fromOS && !slices.Contains(harmless, sel.Sel.Name)
	})
}

// adoptDisk checks the only file of p, and makes its Persister report its saves. It returns nil if the file
// needs a name in elsewhere, another package of the student's or package testing. It also does so if a name
// clashes with the kit, or if no method writes a field.
func (c *checker) adoptDisk(p *pkg, elsewhere map[string]bool) *ownDisk {
	f := p.files[0]
	if slices.ContainsFunc(f.ast.Unresolved, func(id *ast.Ident) bool { return elsewhere[id.Name] }) ||
		selects(f, func(sel *ast.SelectorExpr) bool { return elsewhere["."+sel.Sel.Name] }) {
		return nil
	}
	kit := c.kitNames("tester")
	for name := range f.ast.Scope.Objects {
		if _, taken := kit[name]; taken && name != diskType && courseBodies[name] == "" {
			return nil
		}
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(methodsOf(f.ast))), assigns) {
		return nil // its saves would go unnoticed
	}
	for _, spec := range f.ast.Imports {
		if unquoted(spec.Path.Value) == "testing" {
			return nil
		}
		c.importSpec(p, f, spec)
	}
	c.directives(f)
	if len(p.imports) > 0 {
		return nil
	}
	return &ownDisk{c.diskIn(p.files), f}
}

// courseBodies has the fingerprint of each function in the course's persister.go: the first 8 bytes of the SHA-256
// of its body's tokens. No test checks these, because the project contains none of the course's code.
var courseBodies = map[string]string{
	"MakePersister": "c5b4049943407a90",
	"clone":         "c7f2375e686ebfd6",
	"Copy":          "f3975ef083a450e0",
	"Checkpoint":    "fccaa365cca5149c",
	"ReadRaftState": "6bda8083f4db76f9",
	"RaftStateSize": "484a4f055daf8ea0",
	"Save":          "4579438a61616713",
	"ReadSnapshot":  "88e8114063dd69ad",
	"SnapshotSize":  "e27280c17244011a",
}

// isChanged reports whether a function of the course's persister.go has another body in f. Stubs that
// only panic don't count.
func isChanged(f *file) bool {
	return slices.ContainsFunc(f.ast.Decls, func(d ast.Decl) bool {
		fn, ok := d.(*ast.FuncDecl)
		if !ok || fn.Body == nil || courseBodies[fn.Name.Name] == "" {
			return false
		}
		body := tokens(f.src[f.fset.PositionFor(fn.Body.Pos(), false).Offset:f.fset.PositionFor(fn.Body.End(), false).Offset])
		return !strings.HasPrefix(body, "{ panic ( ") && fmt.Sprintf("%.8x", sha256.Sum256([]byte(body))) != courseBodies[fn.Name.Name]
	})
}

// tokens returns code without its comments, semicolons and layout.
func tokens(src []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(src)), src, nil, 0)
	var words []string
	for _, tok, text := s.Scan(); tok != token.EOF; _, tok, text = s.Scan() {
		if tok != token.SEMICOLON {
			words = append(words, cmp.Or(text, tok.String()))
		}
	}
	return strings.Join(words, " ")
}

// usesMore reports whether the server calls a method of the student's Persister that
// the kit's doesn't have, or has with another signature.
func (c *checker) usesMore(f *file) bool {
	src, err := fs.ReadFile(kit.FS, "tester/persister.go")
	if err != nil {
		return false
	}
	kit, err := parser.ParseFile(token.NewFileSet(), "persister.go", src, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	has := methodsOf(kit)
	more := make(map[string]bool)
	for name, fn := range methodsOf(f.ast) {
		old := has[name]
		if old == nil || differ(types(fn.Type.Params, f), types(old.Type.Params, nil)) ||
			differ(types(fn.Type.Results, f), types(old.Type.Results, nil)) {
			more[name] = true
		}
	}
	used := false
	for _, p := range c.pkgs {
		for _, f := range p.files {
			ast.Inspect(f.ast, func(n ast.Node) bool {
				if call, ok := n.(*ast.CallExpr); ok {
					if sel, ok := call.Fun.(*ast.SelectorExpr); ok && more[sel.Sel.Name] {
						used = true
					}
				}
				return !used
			})
		}
	}
	return used
}

func methodsOf(f *ast.File) map[string]*ast.FuncDecl {
	methods := make(map[string]*ast.FuncDecl)
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv != nil && receiver(fn) == diskType {
			methods[fn.Name.Name] = fn
		}
	}
	return methods
}

// source returns the generated file for the student's Persister.
func (d *ownDisk) source() []byte {
	made, snapshot, read := d.glue("snapshot")
	words := strings.NewReplacer("READSNAPSHOT", read, "NEWDISK", made, "STATE", d.state, "SNAPSHOT", snapshot)
	return []byte(words.Replace(testerText))
}
