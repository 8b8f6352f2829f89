package i18n_test

// This file checks the bilingual messages in all Go and Starlark files of the repository.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"go.starlark.net/syntax"
)

// A message is a pair of English and Chinese format strings, with its source position.
type message struct{ pos, en, zh string }

// findMessages scans the repository, except for tests, and returns all messages. It also returns the regular
// expressions that contain two consecutive words, and so might match English text. Each expression maps to its source
// position.
func findMessages(t *testing.T) (all []message, patterns map[string]string) {
	t.Helper()
	patterns = make(map[string]string)
	found := func(pos any, en, zh string) { all = append(all, message{fmt.Sprint(pos), en, zh}) }

	err := fs.WalkDir(os.DirFS("../.."), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() && (e.Name() == "node_modules" || e.Name() == "testdata" || e.Name() == ".git") {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, "_test.go") {
			return nil
		}
		switch filepath.Ext(name) {
		case ".go":
			return goTexts(name, found, patterns)
		case ".star":
			return starTexts(name, found)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	if len(all) < 400 || len(patterns) == 0 {
		t.Fatalf("found only %d messages and %d patterns: the search is broken", len(all), len(patterns))
	}
	return all, patterns
}

// Every message has a Chinese text that uses the same arguments as the English one.
func TestBothTextsUseTheSameArguments(t *testing.T) {
	all, _ := findMessages(t)
	for _, m := range all {
		if !slices.Equal(arguments(m.en), arguments(m.zh)) {
			t.Errorf("%s: the arguments of %q and %q differ", m.pos, m.en, m.zh)
		}
		if !containsChinese(m.zh) && letters.MatchString(verb.ReplaceAllString(m.en, "")) {
			t.Errorf("%s: %q has no Chinese text", m.pos, m.en)
		}
	}
}

// No regular expression may match one of our messages, because rewording the message would then break the code.
func TestNoPatternMatchesOurMessages(t *testing.T) {
	all, patterns := findMessages(t)
	for pattern, pos := range patterns {
		re, err := regexp.Compile(pattern)
		if err != nil {
			t.Errorf("%s: %v", pos, err)
			continue
		}
		for _, m := range all {
			if text := verb.ReplaceAllString(m.en, "1"); re.MatchString(text) {
				t.Errorf("%s: the pattern %q matches the message %q of %s", pos, pattern, text, m.pos)
			}
		}
	}
}

// goTexts calls found(...) for each message in a Go file. A message is a pair of arguments in a function call: an
// English string and then a Chinese one. goTexts also adds the file's regular expressions to `patterns`, if they
// contain two consecutive words.
func goTexts(name string, found func(pos any, en, zh string), patterns map[string]string) error {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, filepath.Join("../..", name), nil, parser.SkipObjectResolution)
	if err != nil {
		return err
	}

	var text func(e ast.Expr) string
	text = func(e ast.Expr) string {
		if sum, ok := e.(*ast.BinaryExpr); ok && sum.Op == token.ADD { // string literals joined with +
			return text(sum.X) + text(sum.Y)
		}
		lit, ok := e.(*ast.BasicLit)
		if !ok || lit.Kind != token.STRING {
			return ""
		}
		s, _ := strconv.Unquote(lit.Value)
		return s
	}

	ast.Inspect(f, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}

		if sel, ok := call.Fun.(*ast.SelectorExpr); ok && strings.HasSuffix(sel.Sel.Name, "Compile") && len(call.Args) == 1 {
			if pattern := text(call.Args[0]); twoWords.MatchString(pattern) {
				patterns[pattern] = fset.Position(call.Pos()).String()
			}
		}

		for i := range len(call.Args) - 1 {
			en := text(call.Args[i])
			zh := text(call.Args[i+1])
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && i == 0 && slices.Contains([]string{"New", "Sprintf", "Errorf"}, sel.Sel.Name) {
				if pkg, ok := sel.X.(*ast.Ident); ok && pkg.Name == "i18n" && en != "" {
					found(fset.Position(call.Pos()), en, zh)
					return true
				}
			}
			if en != "" && containsChinese(zh) && !containsChinese(en) {
				found(fset.Position(call.Pos()), en, zh)
			}
		}
		return true
	})
	return nil
}

// starTexts calls found(...) for each message in a Starlark file. A message is a call text(en, zh, ...).
func starTexts(name string, found func(pos any, en, zh string)) error {
	f, err := new(syntax.FileOptions).Parse(filepath.Join("../..", name), nil, 0)
	if err != nil {
		return err
	}

	syntax.Walk(f, func(n syntax.Node) bool {
		call, ok := n.(*syntax.CallExpr)
		if !ok {
			return true
		}
		if fn, ok := call.Fn.(*syntax.Ident); ok && fn.Name == "text" && len(call.Args) >= 2 {
			en, _ := call.Args[0].(*syntax.Literal)
			zh, _ := call.Args[1].(*syntax.Literal)
			if en != nil && zh != nil {
				found(call.Lparen, en.Value.(string), zh.Value.(string))
			}
		}
		return true
	})
	return nil
}

var twoWords = regexp.MustCompile("[a-z]{2,} [a-z]{2,}")

var letters = regexp.MustCompile("[a-z]")

// verb matches a formatting verb such as %d or %[2]s. It captures the argument's index, if any, and the letter.
var verb = regexp.MustCompile(`%(?:\[(\d+)\])?[-+ #0]*[\d.]*([a-zA-Z%])`)

// arguments returns the index and the verb of each argument that a format uses, sorted. For example, "%d of %s" gives
// "1d" and "2s".
func arguments(format string) []string {
	var out []string
	n := 0
	for _, m := range verb.FindAllStringSubmatch(format, -1) {
		if m[2] == "%" {
			continue
		}
		n++
		if m[1] != "" {
			n, _ = strconv.Atoi(m[1])
		}
		out = append(out, strconv.Itoa(n)+m[2])
	}
	slices.Sort(out)
	return out
}

func containsChinese(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return unicode.Is(unicode.Han, r) })
}
