package submission

// This file contains helpers that parse, inspect and edit Go source without type information. The grader never changes
// a student's file. It records edits, and applies them to the copy that it compiles.

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// A file is a parsed Go file of the submission, with the edits to apply before it is compiled.
type file struct {
	given       bool   // the lab supplies this file (Lab.Given); the student didn't write it
	displayPath string // path for messages, relative to the student's folder
	path        string // key in Tree.Files
	src         []byte // the text that was parsed, without the edits
	ast         *ast.File
	fset        *token.FileSet
	edits       []edit // in any order, until file.rewritten sorts them by offset

	// handlesEmbed is set if embedDataFiles has replaced or refused the file's //go:embed lines and its import of embed.
	handlesEmbed bool

	selectionCache map[string]map[string]bool // cached result of file.selections
}

// An edit replaces src[from:to] with text in the compiled copy of a file. The range must lie within one line.
type edit struct {
	from, to  int // byte offsets
	line, col int // line and column at which the range starts
	text      string
}

// offset returns the offset of a position in src. It ignores //line comments.
func (f *file) offset(pos token.Pos) int { return f.fset.PositionFor(pos, false).Offset }

func (f *file) problem(pos token.Pos, reason, advice i18n.Text) Problem {
	at := f.fset.PositionFor(pos, false)
	return Problem{File: f.displayPath, Line: at.Line, Col: at.Column, Reason: reason, Advice: advice}
}

// replaceImport changes the path of an import in the compiled copy.
func (f *file) replaceImport(spec *ast.ImportSpec, path string) {
	at := spec.Path.Pos()
	f.edits = append(f.edits, f.replacement(at, at+token.Pos(len(spec.Path.Value)), importClause(spec, path)))
}

// mentions reports whether f refers to a member of an imported package, such as rand.Seed. name is the package's
// default name. spec is the package's import, which may have an alias or be a dot import.
func (f *file) mentions(spec *ast.ImportSpec, name, member string) bool {
	if spec.Name != nil {
		name = spec.Name.Name
	}

	if name == "." {
		return nodes.Any(f.ast, func(id *ast.Ident) bool { return id.Name == member })
	}
	return nodes.Any(f.ast, func(sel *ast.SelectorExpr) bool { return isIdent(sel.X, name) && sel.Sel.Name == member })
}

// rewritten returns the source with all edits applied. Line numbers are unchanged.
func (f *file) rewritten() []byte {
	// An insertion before a statement must precede a replacement of the statement's first word.
	slices.SortStableFunc(f.edits, func(a, b edit) int { return cmp.Or(a.from-b.from, a.to-b.to) })
	return splice(f.src, f.edits)
}

// originalColumn converts a column in the edited copy to the column in the student's file. A column inside inserted
// text maps to the start of the edit.
func (f *file) originalColumn(line, col int) int {
	shift := 0
	for _, e := range f.edits {
		if e.line != line {
			continue
		}
		start := e.col + shift
		switch {
		case col < start:
			return col - shift
		case col < start+len(e.text):
			return e.col
		}
		shift += len(e.text) - (e.to - e.from)
	}
	return col - shift
}

// text returns the source between two positions, with each run of white space collapsed to one space.
func (f *file) text(from, to token.Pos) string {
	return strings.Join(strings.Fields(string(f.src[f.offset(from):f.offset(to)])), " ")
}

// isolateDecl returns a file whose syntax tree contains only d and the imports that d uses. The result has no source,
// so it can be inspected but not compiled.
func (f *file) isolateDecl(d ast.Decl) *file {
	names := f.usedNames(d)
	var imports []*ast.ImportSpec
	for _, spec := range f.ast.Imports {
		if names[importName(spec)] {
			imports = append(imports, spec)
		}
	}
	return &file{ast: &ast.File{Name: f.ast.Name, Decls: []ast.Decl{d}, Imports: imports}}
}

// blankAllExcept returns a copy of the source that keeps only the package clause, the given declarations, and the
// imports that these declarations use. All other text is replaced with spaces, so lines and columns are unchanged.
func (f *file) blankAllExcept(decls []ast.Decl) []byte {
	out := bytes.Repeat([]byte{' '}, len(f.src))
	for i, b := range f.src {
		if b == '\n' {
			out[i] = b
		}
	}

	keep := func(from, to token.Pos) {
		a := f.offset(from)
		b := f.offset(to)
		copy(out[a:b], f.src[a:b])
	}

	keep(f.ast.Package, f.ast.Name.End())
	uses := make(map[string]bool)
	for _, d := range decls {
		keep(d.Pos(), d.End())
		maps.Copy(uses, f.usedNames(d))
	}

	for _, d := range f.ast.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok != token.IMPORT {
			continue
		}
		for _, s := range g.Specs {
			spec := s.(*ast.ImportSpec)
			if uses[importName(spec)] {
				keep(g.Pos(), g.Pos()+token.Pos(len("import")))
				if g.Lparen.IsValid() {
					keep(g.Lparen, g.Lparen+1)
					keep(g.Rparen, g.Rparen+1)
				}
				keep(spec.Pos(), spec.Path.End())
			}
		}
	}
	return out
}

// usedNames returns the non-local identifiers in d: package-level names, imported packages and predeclared names.
func (f *file) usedNames(d ast.Decl) map[string]bool {
	names := make(map[string]bool)
	for id := range nodes.Of[*ast.Ident](d) {
		if id.Obj != nil && id.Obj == f.ast.Scope.Objects[id.Name] {
			names[id.Name] = true
		}
	}
	for _, id := range f.ast.Unresolved {
		if d.Pos() <= id.Pos() && id.Pos() < d.End() {
			names[id.Name] = true
		}
	}
	return names
}

// splice applies edits to src. They must be sorted by offset and must not overlap.
func splice(src []byte, edits []edit) []byte {
	if len(edits) == 0 {
		return src
	}
	var out []byte
	at := 0
	for _, e := range edits {
		out = append(append(out, src[at:e.from]...), e.text...)
		at = e.to
	}
	return append(out, src[at:]...)
}

// parse returns the syntax tree of src. If src has syntax errors, parse adds the first error to ps and returns nil.
// Messages refer to the file by the path `shown`.
func parse(fset *token.FileSet, shown string, src []byte, ps *problems) *ast.File {
	if at := indexInvalidUTF8(src); at >= 0 {
		from := "gbk"
		if bytes.HasPrefix(src, []byte{0xff, 0xfe}) || bytes.HasPrefix(src, []byte{0xfe, 0xff}) {
			from = "utf-16"
		}
		pos := lineCol(src, at)
		ps.add(Problem{File: shown, Line: pos.line, Col: pos.col, Reason: i18n.New(
			"the file is not encoded as UTF-8",
			"文件不是 UTF-8 编码"), Advice: i18n.Sprintf(
			"Save it as UTF-8 in your editor, or convert it, for example with: iconv -f %s -t utf-8 %s",
			"请在编辑器里另存为 UTF-8，或转换编码，例如：iconv -f %s -t utf-8 %s", from, path.Base(shown))})
		return nil
	}

	file, err := parser.ParseFile(fset, shown, src, parser.ParseComments)
	list, _ := err.(scanner.ErrorList)
	if len(list) > 0 {
		ps.add(syntaxProblem(shown, src, list))
	}
	if err != nil {
		return nil
	}
	return file
}

// syntaxProblem describes the first syntax error in a file. Later errors are dropped, because they are usually caused
// by the first one and point at correct code.
func syntaxProblem(shown string, src []byte, list scanner.ErrorList) Problem {
	// The list is sorted by line numbers, which //line comments can change, so compare the offsets.
	first := slices.MinFunc(list, func(a, b *scanner.Error) int { return a.Pos.Offset - b.Pos.Offset })
	at := lineCol(src, first.Pos.Offset)
	if p, found := fullWidthProblem(shown, src, list, at.line); found {
		return p
	}
	reason := i18n.Sprintf("syntax error: %s", "语法错误：%s", first.Msg)

	b, found := unmatchedBrace(src)
	if found && b.offset < first.Pos.Offset {
		at = lineCol(src, b.offset)
		if b.opens {
			reason = i18n.Sprintf("syntax error: the { in line %d is never closed", "语法错误：第 %d 行的 { 缺少配对的 }", at.line)
		} else {
			reason = i18n.Sprintf("syntax error: the } in line %d has no matching {", "语法错误：第 %d 行的 } 缺少配对的 {", at.line)
		}
	}
	return Problem{File: shown, Line: at.line, Col: at.col, Reason: reason}
}

// indexInvalidUTF8 returns the offset of the first byte that isn't UTF-8, or -1.
func indexInvalidUTF8(src []byte) int {
	for at := 0; at < len(src); {
		r, size := utf8.DecodeRune(src[at:])
		if r == utf8.RuneError && size == 1 {
			return at
		}
		at += size
	}
	return -1
}

type linecol struct{ line, col int }

// lineCol converts a byte offset to a line and a column, both starting at 1. Unlike the positions in the parser's
// errors, the result is not affected by //line comments.
func lineCol(src []byte, offset int) linecol {
	before := src[:min(offset, len(src))]
	return linecol{1 + bytes.Count(before, []byte("\n")), len(before) - bytes.LastIndexByte(before, '\n')}
}

// parseQuietly parses s and ignores syntax errors. The result may be incomplete, but is never nil.
func parseQuietly(s source) *ast.File {
	file, _ := parser.ParseFile(token.NewFileSet(), s.name, s.src, parser.SkipObjectResolution)
	return file
}

// importName returns the name that a file uses for an import.
func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	imp, _ := strconv.Unquote(spec.Path.Value)
	// The grader replaces MIT's support packages, whose names may differ from their folders: tester1 is tester.
	if kit := kitName(imp); kit != "" {
		return kit
	}
	return path.Base(imp)
}

// importsOf returns the import paths in a folder's files, sorted.
func importsOf(d *dir) []string {
	seen := make(map[string]bool)
	if d == nil {
		return nil
	}
	for _, s := range d.sources {
		file, _ := parser.ParseFile(token.NewFileSet(), s.name, s.src, parser.ImportsOnly)
		for _, spec := range file.Imports {
			if p, err := strconv.Unquote(spec.Path.Value); err == nil {
				seen[p] = true
			}
		}
	}

	return slices.Sorted(maps.Keys(seen))
}

// findFunc returns the declaration of a method, or nil. If receiver is "", it looks for a plain function.
func findFunc(file *ast.File, receiver, name string) *ast.FuncDecl {
	for _, fn := range nodes.Funcs(file) {
		if fn.Name.Name == name && receiverType(fn) == receiver && (fn.Recv == nil) == (receiver == "") {
			return fn
		}
	}
	return nil
}

// methodsOf returns the methods of the named type that a file declares.
func methodsOf(file *ast.File, receiver string) []*ast.FuncDecl {
	return slices.DeleteFunc(nodes.Funcs(file), func(fn *ast.FuncDecl) bool {
		return fn.Recv == nil || receiverType(fn) != receiver
	})
}

// findType returns the declaration of a type, or nil.
func findType(file *ast.File, name string) *ast.TypeSpec {
	for _, d := range file.Decls {
		if g, ok := d.(*ast.GenDecl); ok {
			for _, spec := range g.Specs {
				if t, ok := spec.(*ast.TypeSpec); ok && t.Name.Name == name {
					return t
				}
			}
		}
	}
	return nil
}

// findTypeExpr returns the definition of the named type if that definition is a node of type T, such as
// *ast.StructType. The result is nil if the type is of another kind, or is not declared in the file.
func findTypeExpr[T ast.Expr](file *ast.File, name string) (found T) {
	if t := findType(file, name); t != nil {
		found, _ = t.Type.(T)
	}
	return found
}

// findField returns the named field of a struct or method of an interface, or nil.
func findField(list *ast.FieldList, name string) *ast.Field {
	for _, f := range list.List {
		if slices.ContainsFunc(f.Names, func(id *ast.Ident) bool { return id.Name == name }) {
			return f
		}
	}
	return nil
}

// receiverType returns the name of a method's receiver type, such as "Raft" for (rf *Raft), or "" for a function.
func receiverType(fn *ast.FuncDecl) string {
	if fn.Recv.NumFields() == 0 {
		return ""
	}
	t := fn.Recv.List[0].Type
	if star, ok := t.(*ast.StarExpr); ok {
		t = star.X
	}
	if id, ok := t.(*ast.Ident); ok {
		return id.Name
	}
	return ""
}

func isIdent(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}

// fieldTypeNames returns one type name for each parameter or result in list.
func fieldTypeNames(list *ast.FieldList, f *file) []string {
	var ts []string
	if list == nil {
		return nil
	}
	for _, field := range list.List {
		for range max(1, len(field.Names)) {
			ts = append(ts, typeName(field.Type, f))
		}
	}
	return ts
}

var basicTypes = wordSet(`bool byte rune string error any float32 float64
	int int8 int16 int32 int64 uint uint8 uint16 uint32 uint64`)

// typeName formats a type so that it can be compared across files. It replaces f's import aliases with the real
// package names. Parts that it cannot resolve, such as most of the student's own types, become unknownType. f may be
// nil.
func typeName(t ast.Expr, f *file) string {
	switch t := t.(type) {
	case *ast.Ident:
		if basicTypes[t.Name] || t.Name == "Raft" {
			return t.Name
		}
	case *ast.ParenExpr:
		return typeName(t.X, f)
	case *ast.StarExpr:
		return "*" + typeName(t.X, f)
	case *ast.ArrayType:
		if t.Len == nil {
			return "[]" + typeName(t.Elt, f)
		}
	case *ast.ChanType:
		switch t.Dir {
		case ast.SEND:
			return "chan<- " + typeName(t.Value, f)
		case ast.RECV:
			return "<-chan " + typeName(t.Value, f)
		}
		return "chan " + typeName(t.Value, f)
	case *ast.InterfaceType:
		if len(t.Methods.List) == 0 {
			return "any"
		}
	case *ast.SelectorExpr:
		if id, ok := t.X.(*ast.Ident); ok {
			return f.packageOf(id.Name) + "." + t.Sel.Name
		}
	}
	return unknownType
}

// packageOf returns the real name of the package that f imports under the given name, or unknownType if f has no such
// import. A package that the kit replaces gets the kit's name: for example, "tester" for "6.5840/tester1". If f is nil,
// packageOf returns name unchanged.
func (f *file) packageOf(name string) string {
	if f == nil {
		return name
	}

	for _, spec := range f.ast.Imports {
		imp, _ := strconv.Unquote(spec.Path.Value)
		last := path.Base(imp)
		kit := kitName(last)
		if kit == "" {
			kit = last
		}
		byAlias := spec.Name != nil && spec.Name.Name == name
		byPath := spec.Name == nil && (kit == name || last == name)
		if byAlias || byPath {
			return kit
		}
	}
	return unknownType
}

// unknownType is the placeholder for a type that cannot be identified without type checking.
const unknownType = "?"

// typesDiffer reports whether two lists of type names are certainly different. A name in `got` that contains
// unknownType, such as "*?", matches any type.
func typesDiffer(got, want []string) bool {
	return !slices.EqualFunc(got, want, func(g, w string) bool { return g == w || strings.Contains(g, unknownType) })
}
