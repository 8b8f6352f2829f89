package pins

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode"
)

// message stands for a text whose wording no verdict depends on.
const message = "MESSAGE"

// messageFunctions lists the functions that only make a message. A whole call is ignored, because new wording often
// needs other arguments.
var messageFunctions = []string{
	"i18n.New", "i18n.Sprintf", "i18n.Errorf", "i18n.Verbatim", "sentence.New", "fmt.Errorf", "errors.New", "headline",
}

// isProse reports whether a string is meant for a reader, unlike a key such as "no-method".
func isProse(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return r == ' ' || r > unicode.MaxASCII })
}

// GoCode returns a hash of the Go code in a folder and its subfolders. It ignores tests, comments, layout, imports and
// messages, and the order and the files of the declarations.
func GoCode(fsys fs.FS, dir string) (string, error) {
	var declarations []string
	err := fs.WalkDir(fsys, dir, func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.Name() == "testdata":
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}

		src, err := fs.ReadFile(fsys, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, src, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, decl := range file.Decls {
			if d, ok := decl.(*ast.GenDecl); !ok || d.Tok != token.IMPORT {
				declarations = append(declarations, goTokens(withoutMessageCalls(decl, src, file.FileStart)))
			}
		}
		return nil
	})
	slices.Sort(declarations)
	return digest(declarations...), err
}

// withoutMessageCalls returns the source of a declaration. `start` is the position of src[0].
func withoutMessageCalls(decl ast.Decl, src []byte, start token.Pos) []byte {
	var out []byte
	copied := decl.Pos()
	ast.Inspect(decl, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || !slices.Contains(messageFunctions, types.ExprString(call.Fun)) {
			return true
		}
		out = append(out, src[copied-start:call.Pos()-start]...)
		out = append(out, message...)
		copied = call.End()
		return false
	})
	return append(out, src[copied-start:decl.End()-start]...)
}

// goTokens returns the tokens of valid Go code, in a form that doesn't depend on where its lines break.
func goTokens(src []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(src)), src, nil, 0)

	var words []string
	dropLast := func(last ...string) {
		if n := len(words) - len(last); n >= 0 && slices.Equal(words[n:], last) {
			words = words[:n]
		}
	}
	for {
		switch _, tok, literal := s.Scan(); {
		case tok == token.EOF:
			return strings.Join(words, " ")
		case tok == token.STRING && isProse(literal):
			dropLast(message, "+") // a long text is a sum of several strings
			words = append(words, message)
		case tok.IsLiteral():
			words = append(words, literal)
		case tok == token.RPAREN || tok == token.RBRACE:
			dropLast(",")
			dropLast(";")
			words = append(words, tok.String())
		default:
			words = append(words, tok.String())
		}
	}
}
