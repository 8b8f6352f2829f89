package steps

// This file finds and edits declarations in a learner's Go source. site/src/steps/source.ts does the same for the
// website.

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A method is the position of a method's declaration. The offsets are in bytes.
type method struct {
	file  string
	start int // the start of its doc comment
	body  int // its opening brace
	end   int
}

// findMethod returns the position of the named method of type Raft. It skips files with syntax errors.
func (files Files) findMethod(name string) (method, bool) {
	for _, file := range slices.Sorted(maps.Keys(files)) {
		fset := token.NewFileSet()
		parsed, err := parser.ParseFile(fset, file, files[file], parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			continue
		}

		offset := func(pos token.Pos) int { return fset.Position(pos).Offset }
		for _, decl := range parsed.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Name.Name != name || f.Recv == nil || f.Body == nil {
				continue
			}
			if receiver := files[file][offset(f.Recv.Pos()):offset(f.Recv.End())]; !raftReceiver.MatchString(receiver) {
				continue
			}

			m := method{file: file, start: offset(f.Pos()), body: offset(f.Body.Pos()), end: offset(f.End())}
			if f.Doc != nil {
				m.start = offset(f.Doc.Pos())
			}
			return m, true
		}
	}
	return method{}, false
}

var raftReceiver = regexp.MustCompile(`\bRaft\s*\)$`)

// placeAt returns the file and line of an offset, such as "raft/election.go:10".
func (files Files) placeAt(file string, offset int) string {
	return fmt.Sprintf("%s:%d", file, 1+strings.Count(files[file][:offset], "\n"))
}

// MethodPlace returns the file and line of the named method of type Raft, or "" if it can't be found.
func (files Files) MethodPlace(name string) string {
	m, ok := files.findMethod(name)
	if !ok {
		return ""
	}
	return files.placeAt(m.file, m.body)
}

// CallPlace returns the file and line at which s.Caller calls the exercise's method, or "" if there is no such call.
func (files Files) CallPlace(s Exercise) string {
	m, ok := files.findMethod(s.Caller)
	if !ok {
		return ""
	}
	call := strings.Index(files[m.file][m.body:m.end], "."+s.Method+"(")
	if call < 0 {
		return ""
	}
	return files.placeAt(m.file, m.body+call)
}

// importLine matches a line with one import, and the empty line after an import that isn't in a group. The submatches
// are the name and the path of a single import, and then those of an import in a group.
var importLine = regexp.MustCompile(`(?m)^[ \t]*(?:import[ \t]*` + importSpec + `(?:\r?\n)?|` + importSpec + `)`)

const importSpec = `(?:(\w+)[ \t]+)?"([\w./-]+)"[ \t;]*(?://.*|/\*.*\*/[ \t]*)?\r?\n`

var (
	majorVersion     = regexp.MustCompile(`/v\d+$`)
	commentOrLiteral = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`")
)

// usesImport reports whether code refers to the package that a match of importLine imports.
func usesImport(code, line string) bool {
	m := importLine.FindStringSubmatch(line)
	name := cmp.Or(m[1]+m[3], path.Base(majorVersion.ReplaceAllString(m[2]+m[4], "")))
	use := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\.[A-Z]`)
	return use.MatchString(commentOrLiteral.ReplaceAllString(code, " "))
}

// dropUnusedImports returns the edited code without the imports that only the old code used.
func dropUnusedImports(old, edited string) string {
	return importLine.ReplaceAllStringFunc(edited, func(line string) string {
		if usesImport(old, line) && !usesImport(edited, line) {
			return ""
		}
		return line
	})
}

var packageClause = regexp.MustCompile(`(?m)^\x{feff}?package .*\n`)

// addImports returns code with the imports that it lacks for a snippet, which was taken from the file `origin`.
func addImports(code, snippet, origin string) string {
	for _, m := range importLine.FindAllStringSubmatch(origin, -1) {
		quoted := `"` + m[2] + m[4] + `"`
		if usesImport(snippet, m[0]) && !strings.Contains(code, quoted) {
			spec := strings.TrimSpace(m[1] + m[3] + " " + quoted)
			code = packageClause.ReplaceAllString(code, "${0}\nimport "+spec+"\n")
		}
	}
	return code
}
