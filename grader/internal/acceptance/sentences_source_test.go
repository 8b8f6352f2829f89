package acceptance

// This file compares the checks with the rules and the sentences in the grader's source. It runs no program, so it also
// notices a sentence that no planted bug triggers.

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

// rulePackages lists the packages that define diagnosis rules.
var rulePackages = []string{"../../explain/internal/diagnosis", "../../../internal/protocol/observer"}

// sentencePackages lists the packages that write the sentence of a cause or of an omission.
var sentencePackages = append([]string{"../../explain", "../../explain/internal/restart"}, rulePackages...)

// measurements lists the sentences that state what a search has measured, which the run's trace doesn't show.
// polling_test.go and leaks_test.go check that only the right programs get them.
var measurements = []string{"polls", "leaks-goroutines"}

// sourceFiles returns the Go files of the packages, without their tests.
func sourceFiles(t *testing.T, packages []string) (names []string) {
	for _, pkg := range packages {
		files, _ := filepath.Glob(pkg + "/*.go")
		if files == nil {
			t.Fatalf("there is no package %s", pkg)
		}
		names = append(names, filter(files, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })...)
	}
	return names
}

// ruleSources returns the concatenated source code of rulePackages.
func ruleSources(t *testing.T) (text string) {
	for _, file := range sourceFiles(t, rulePackages) {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text += string(data)
	}
	return text
}

func TestEveryRuleHasACheck(t *testing.T) {
	defined := map[string]bool{}
	declaration := regexp.MustCompile(`\b(?:name: +|Rule: +|Rule += +|markRule\()"([a-z-]+)"`)
	for _, m := range declaration.FindAllStringSubmatch(ruleSources(t), -1) {
		defined[m[1]] = true
	}

	checked := slices.Clone(rulesWithoutSentence)
	for _, s := range causeSentences {
		checked = append(checked, s.rule)
		if !defined[s.rule] {
			t.Errorf("there is no rule %s", s.rule)
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(defined)) {
		if !slices.Contains(checked, rule) {
			t.Errorf("rule %s has no check in causeSentences", rule)
		}
	}
}

func TestEverySentenceHasACheck(t *testing.T) {
	written := writtenSentences(t)
	checked := slices.Concat(measurements, slices.Collect(maps.Keys(snapshotChecks)))
	checked = slices.AppendSeq(checked, maps.Keys(omissionChecks))
	for i, s := range causeSentences {
		checked = append(checked, strings.Split(s.key, "+")...)
		if slices.ContainsFunc(causeSentences[:i], func(other causeSentence) bool { return other.key == s.key }) {
			t.Errorf("%q has two checks", s.key)
		}
		if got, want := parametersOf(s.check), argumentsOf(s.key, written); got != want {
			t.Errorf("%q has the arguments %+v, but its check takes %+v", s.key, want, got)
		}
	}

	for _, id := range slices.AppendSeq(slices.Clone(checked), maps.Keys(causeStatements)) {
		if _, ok := written[id]; !ok {
			t.Errorf("the sentence %q has a check, but no source file writes it", id)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(written)) {
		// A sentence about unwritten code describes the source. unwritten_test.go has the checks for all of them.
		s := written[id]
		if !slices.Contains(checked, id) && !strings.HasPrefix(filepath.Base(s.at.Filename), "unwritten") {
			t.Errorf("%v: the sentence %q has no check. Add one to causeSentences", s.at, id)
		}
	}
}

// A writtenSentence is a sentence in the source.
type writtenSentence struct {
	at     token.Position
	format string // in English; only its verbs matter
}

// writtenSentences returns the sentences in sentencePackages by their IDs. It also reports each text of a cause that
// bypasses package sentence.
func writtenSentences(t *testing.T) map[string]writtenSentence {
	written := map[string]writtenSentence{}
	fset := token.NewFileSet()
	for _, name := range sourceFiles(t, sentencePackages) {
		file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for n := range ast.Preorder(file) {
			at := fset.Position(n.Pos())
			if setsOnlyWhat(n) {
				t.Errorf("%v: this sets What without Sentence. In package diagnosis, use the method say", at)
			}
			id, format := sentenceIn(n)
			if other, ok := written[id]; ok {
				t.Errorf("%v: the ID %q is already used at %v", at, id, other.at)
			} else if id != "" {
				written[id] = writtenSentence{at, format}
			}
		}
	}
	return written
}

// sentenceIn returns the ID and the English format if n is a call that writes a sentence. Such a call has three
// constant strings in a row, and only the last of them is Chinese.
func sentenceIn(n ast.Node) (id, format string) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return "", ""
	}
	isChinese := func(s string) bool {
		return strings.ContainsFunc(s, func(r rune) bool { return unicode.Is(unicode.Han, r) })
	}
	for i := 2; i < len(call.Args); i++ {
		id, en, zh := constantText(call.Args[i-2]), constantText(call.Args[i-1]), constantText(call.Args[i])
		if id != "" && en != "" && !isChinese(id+en) && isChinese(zh) {
			return id, en
		}
	}
	return "", ""
}

// constantText returns the value of a string literal or of a sum of them, and "" for any other expression.
func constantText(e ast.Expr) (text string) {
	switch e := e.(type) {
	case *ast.BinaryExpr:
		text = constantText(e.X) + constantText(e.Y)
	case *ast.BasicLit:
		text, _ = strconv.Unquote(e.Value)
	}
	return text
}

// setsOnlyWhat reports whether n assigns a field What, or builds a cause with one, but leaves out the field Sentence.
func setsOnlyWhat(n ast.Node) bool {
	var fields []string
	switch n := n.(type) {
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			if field, ok := target.(*ast.SelectorExpr); ok {
				fields = append(fields, field.Sel.Name)
			}
		}
	case *ast.CompositeLit:
		if !slices.Contains([]string{"grader.Cause", "grader.Omission", "WrongStep"}, types.ExprString(n.Type)) {
			return false
		}
		for _, element := range n.Elts {
			if field, ok := element.(*ast.KeyValueExpr); ok {
				fields = append(fields, types.ExprString(field.Key))
			}
		}
	}
	return slices.Contains(fields, "What") && !slices.Contains(fields, "Sentence")
}

// An arity counts the arguments of a sentence, other than its parts.
type arity struct{ numbers, strings int }

func parametersOf(check any) (a arity) {
	for parameter := range reflect.TypeOf(check).Ins() {
		switch parameter.Kind() {
		case reflect.Int:
			a.numbers++
		case reflect.String:
			a.strings++
		}
	}
	return a
}

// formatVerb matches a verb such as %d or %[2]s. It captures the argument's index, if any, and the letter.
var formatVerb = regexp.MustCompile(`%(?:\[(\d+)\])?[\d.]*([a-z])`)

func argumentsOf(key string, written map[string]writtenSentence) (a arity) {
	for id := range strings.SplitSeq(key, "+") {
		letters := map[int]string{} // a format may use an argument twice
		index := 0
		for _, m := range formatVerb.FindAllStringSubmatch(written[id].format, -1) {
			index++
			if m[1] != "" {
				index, _ = strconv.Atoi(m[1])
			}
			letters[index] = m[2]
		}

		for _, letter := range letters {
			switch letter {
			case "d":
				a.numbers++
			case "s", "f":
				a.strings++
			}
		}
	}
	return a
}
