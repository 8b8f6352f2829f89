package submission

import (
	"bytes"
	"go/scanner"
	"go/token"
	"slices"
)

// A brace is a { or a } in a source file.
type brace struct {
	offset int
	opens  bool
	// startsLine is set if no other token comes before it on its line.
	startsLine bool
	// indent is the indentation of its line, and statementIndent that of its statement's first line.
	// They differ after a condition that spans several lines.
	indent, statementIndent int
}

// unmatchedBrace returns the brace that lacks its partner, if the file has more of one kind than of the other.
//
// Go's parser pairs a { with the next free }, so it notices a missing one only in a later function.
// The indentation shows which pairs the author meant.
func unmatchedBrace(src []byte) (brace, bool) {
	declarations := bracesByDeclaration(src)
	if unclosed(slices.Concat(declarations...)) == 0 {
		return brace{}, false
	}

	first := slices.IndexFunc(declarations, func(braces []brace) bool { return unclosed(braces) != 0 })
	return likeliestUnmatched(declarations[first]), true
}

// unclosed returns the number of { minus the number of }.
func unclosed(braces []brace) int {
	n := 0
	for _, b := range braces {
		if b.opens {
			n++
		} else {
			n--
		}
	}
	return n
}

// likeliestUnmatched picks one of a function's braces, which must be unbalanced.
func likeliestUnmatched(braces []brace) brace {
	lacksClosing := unclosed(braces) > 0

	var open []brace
	for i, b := range braces {
		if b.opens {
			open = append(open, b)
			continue
		}
		if len(open) == 0 {
			// The previous } has ended the function too early.
			return braces[max(i-1, 0)]
		}

		partner := open[len(open)-1]
		open = open[:len(open)-1]
		if !b.startsLine {
			continue
		}

		misaligned := b.indent != partner.indent && b.indent != partner.statementIndent
		// In code without indentation, an inner block lines up with the } that was meant to end the function.
		endsFunction := i == len(braces)-1 && b.indent == 0
		switch {
		case lacksClosing && (misaligned || endsFunction):
			return partner
		case misaligned:
			return b
		}
	}
	return open[len(open)-1]
}

// bracesByDeclaration returns a file's braces, in groups that begin at each top-level declaration of a function
// or a type. It returns nil after a lexical error, because an unterminated string may hide a brace.
func bracesByDeclaration(src []byte) [][]brace {
	file := token.NewFileSet().AddFile("", -1, len(src))
	var s scanner.Scanner
	s.Init(file, src, nil, 0)

	groups := [][]brace{nil}
	var line, indent, statementIndent int
	previous := token.SEMICOLON
	for pos, tok, _ := s.Scan(); tok != token.EOF; pos, tok, _ = s.Scan() {
		at := file.PositionFor(pos, false)
		startsLine := at.Line != line
		if startsLine {
			line = at.Line
			indent = indentWidth(src[at.Offset-at.Column+1 : at.Offset])
		}
		if startsLine && (previous == token.SEMICOLON || previous == token.LBRACE || previous == token.COLON) {
			statementIndent = indent
		}
		previous = tok

		switch {
		case at.Column == 1 && (tok == token.FUNC || tok == token.TYPE):
			groups = append(groups, nil)
		case tok == token.LBRACE || tok == token.RBRACE:
			last := &groups[len(groups)-1]
			*last = append(*last, brace{at.Offset, tok == token.LBRACE, startsLine, indent, statementIndent})
		}
	}

	if s.ErrorCount > 0 {
		return nil
	}
	return groups
}

// indentWidth returns the width of an indentation in columns, with four for a tab.
func indentWidth(space []byte) int {
	return len(space) + 3*bytes.Count(space, []byte("\t"))
}
