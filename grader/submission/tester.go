package submission

// This file handles a student's changes to the Persister, which stands for the server's disk. Since 2025, MIT's course
// declares the Persister in package tester, which the grader normally replaces with the version in labs/kit ("the
// kit").
//
// The student's Persister is compiled instead if the student changed one of its functions, or if the server calls an
// added method. instrumentPersister then edits the Persister to report each save to the simulator.

import (
	"cmp"
	"crypto/sha256"
	_ "embed" // for the generated file
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"io/fs"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
	"github.com/raftlab/raftlab/labs/kit"
)

// testerText is the template of the generated file in package tester. Words in capitals are placeholders.
//
//go:embed glue/tester.txt
var testerText string

// testerPersister is the Persister of the student's package tester.
type testerPersister struct {
	*persisterInfo
	file *file
}

// findTesterPersister returns the student's Persister from package tester, or nil if the grader's own Persister should
// be used. If the student changed MIT's Persister in a way that the grader can't run, a note is added to Edition.Why.
func (c *checker) findTesterPersister() *testerPersister {
	imp := c.kitPaths["tester"]
	if c.layout.year.Classic || c.layout.onReference {
		return nil
	}
	p := c.parseStudentCopy(imp)
	if p == nil {
		return nil
	}

	// Find the file f that declares Persister. Collect the names that the other files declare in `elsewhere`, with
	// keys such as ".Save" for methods of Persister.
	elsewhere := make(map[string]bool)
	var f *file
	for _, other := range p.files {
		if findTypeExpr[*ast.StructType](other.ast, persisterType) != nil {
			f = other
			f.path = strings.TrimPrefix(imp, c.layout.edition.Module+"/") + "/persister.go"
			continue
		}
		for name := range other.ast.Scope.Objects {
			elsewhere[name] = true
		}
		for _, fn := range methodsOf(other.ast, persisterType) {
			elsewhere["."+fn.Name.Name] = true
		}
	}
	if f == nil {
		return nil
	}

	needed := c.callsExtraMethod(f)
	if !needed && !differsFromCourse(f) {
		return nil
	}

	broken := c.compileErrors
	refused := c.refusals
	own := c.adoptPersister(&pkg{dir: p.dir, importPath: imp, files: []*file{f}}, elsewhere)
	rejected := len(c.compileErrors.list) > len(broken.list) || len(c.refusals.list) > len(refused.list)

	// If the server needs the student's Persister, the student must fix any problems in it. Otherwise, the grader can
	// fall back on its own Persister, so these problems must not fail the build.
	usable := !rejected && !usesFiles(f)
	if own != nil && (needed || usable) {
		return own
	}

	if !needed {
		// Discard the problems that adoptPersister recorded.
		c.compileErrors = broken
		c.refusals = refused
	}
	c.layout.edition.Why = c.layout.edition.Why.Add(i18n.Sprintf(
		". The Persister in %s differs from the course's, but grade can't run it and uses the course's",
		"。%s 中的 Persister 与课程的不同，但 grade 无法运行它，因此使用课程的版本", f.displayPath))
	return nil
}

// usesFiles reports whether the code in f may store data in the file system. In the sandbox, that data would not
// survive a crash.
func usesFiles(f *file) bool {
	harmless := []string{"Stdout", "Stderr", "Getenv", "Exit"}
	return nodes.Any(f.ast, func(sel *ast.SelectorExpr) bool {
		fromOS := isIdent(sel.X, "os") || isIdent(sel.X, "ioutil")
		return fromOS && !slices.Contains(harmless, sel.Sel.Name)
	})
}

// adoptPersister checks the student's Persister, and instruments it to report each save. p contains only the file that
// declares it. The grader replaces the other files of package tester, and `elsewhere` holds the names declared there.
//
// The result is nil if the file can't be used, because it:
//
//   - uses a name from those other files;
//   - redeclares a name from the grader's package tester;
//   - has no method that writes a field of the Persister; or
//   - imports package testing or another submitted package.
func (c *checker) adoptPersister(p *pkg, elsewhere map[string]bool) *testerPersister {
	f := p.files[0]
	if slices.ContainsFunc(f.ast.Unresolved, func(id *ast.Ident) bool { return elsewhere[id.Name] }) ||
		nodes.Any(f.ast, func(sel *ast.SelectorExpr) bool { return elsewhere["."+sel.Sel.Name] }) {
		return nil
	}

	kit := namesIn(kitDir("tester"))
	for name := range f.ast.Scope.Objects {
		if _, taken := kit[name]; taken && name != persisterType && courseBodyHashes[name] == "" {
			return nil
		}
	}
	if !slices.ContainsFunc(methodsOf(f.ast, persisterType), writesReceiver) {
		return nil // the grader would never see a save
	}

	for _, spec := range f.ast.Imports {
		if unquote(spec.Path.Value) == "testing" {
			return nil
		}
		c.checkImport(p, f, spec)
	}
	c.checkDirectives(f)
	if len(p.imports) > 0 {
		return nil
	}
	return &testerPersister{c.instrumentPersister(p.files), f}
}

// courseBodyHashes maps each function in MIT's original persister.go to a hash of the function's body. The hash is the
// first 8 bytes of SHA-256(joinTokens(body)). No test checks these values, because this project contains none of MIT's
// code.
var courseBodyHashes = map[string]string{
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

// differsFromCourse reports whether f changes the body of a function from MIT's original persister.go. Stubs that only
// panic don't count as changes.
func differsFromCourse(f *file) bool {
	// Our own skeleton has a Persister for the student's unit tests. Unlike MIT's, it shares a file with Annotate.
	if f.ast.Scope.Lookup("Annotate") != nil {
		return false
	}

	return slices.ContainsFunc(nodes.Funcs(f.ast), func(fn *ast.FuncDecl) bool {
		if fn.Body == nil || courseBodyHashes[fn.Name.Name] == "" {
			return false
		}

		body := joinTokens(f.src[f.offset(fn.Body.Pos()):f.offset(fn.Body.End())])
		isStub := strings.HasPrefix(body, "{ panic ( ")
		return !isStub && fmt.Sprintf("%.8x", sha256.Sum256([]byte(body))) != courseBodyHashes[fn.Name.Name]
	})
}

// joinTokens returns the tokens of src separated by spaces, without comments and semicolons.
func joinTokens(src []byte) string {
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

// callsExtraMethod reports whether the server calls a Persister method that the grader's own Persister lacks, or has
// with a different signature. f declares the student's Persister. Calls are matched by name only.
func (c *checker) callsExtraMethod(f *file) bool {
	src, _ := fs.ReadFile(kit.FS, "tester/persister.go") // the file is embedded
	kitFile := parseQuietly(source{src: src})
	extra := make(map[string]bool)
	for _, fn := range methodsOf(f.ast, persisterType) {
		old := findFunc(kitFile, persisterType, fn.Name.Name)
		if old == nil || typesDiffer(fieldTypeNames(fn.Type.Params, f), fieldTypeNames(old.Type.Params, nil)) ||
			typesDiffer(fieldTypeNames(fn.Type.Results, f), fieldTypeNames(old.Type.Results, nil)) {
			extra[fn.Name.Name] = true
		}
	}

	callsExtra := func(call *ast.CallExpr) bool {
		sel, ok := call.Fun.(*ast.SelectorExpr)
		return ok && extra[sel.Sel.Name]
	}
	return slices.ContainsFunc(c.pkgs, func(p *pkg) bool {
		return slices.ContainsFunc(p.files, func(f *file) bool { return nodes.Any(f.ast, callsExtra) })
	})
}

// source returns the generated file that connects the student's Persister to the simulated disk.
func (d *testerPersister) source() []byte {
	create, snapshot, restore := d.glueSnippets("snapshot")
	words := strings.NewReplacer("READSNAPSHOT", restore, "NEWDISK", create, "STATE", d.state, "SNAPSHOT", snapshot)
	return []byte(words.Replace(testerText))
}
