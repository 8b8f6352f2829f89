package vet

import (
	"embed"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// explanations contains the documentation of the checks. The English text of a check is its package comment. The
// Chinese texts are in explain.zh.txt, where a line "== NAME" starts the section of each check.
//
//go:embed internal/*/doc.go explain.zh.txt
var explanations embed.FS

// Explain returns the explanation of the named check as plain text. lang is "en" or "zh". The result is "" if the
// check does not exist.
func Explain(lang, name string) string {
	if !slices.ContainsFunc(Analyzers(), func(a *analysis.Analyzer) bool { return a.Name == name }) {
		return ""
	}

	if lang == "zh" {
		_, rest, _ := strings.Cut("\n"+string(readExplanation("explain.zh.txt")), "\n== "+name+"\n")
		text, _, _ := strings.Cut(rest, "\n== ")
		return strings.Trim(text, "\n") + "\n"
	}

	src := readExplanation("internal/" + name + "/doc.go")
	f, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ParseComments|parser.PackageClauseOnly)
	if err != nil {
		panic(err)
	}

	var p comment.Parser
	doc := p.Parse(strings.TrimPrefix(f.Doc.Text(), "Package "))
	text := (&comment.Printer{TextWidth: 80}).Text(doc)
	return strings.ReplaceAll(string(text), "\t", "    ")
}

func readExplanation(file string) []byte {
	b, err := explanations.ReadFile(file)
	if err != nil {
		panic(err) // each check's file is embedded, so it can't be missing
	}
	return b
}
