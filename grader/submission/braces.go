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

// linesUpWith reports whether a } is indented as if it belonged to a given {.
func (b brace) linesUpWith(opening brace) bool {
	if !b.startsLine && b.statementIndent == opening.statementIndent {
		return true // a literal may end on a continuation line
	}
	return b.indent == opening.indent || b.indent == opening.statementIndent
}

// unmatchedBrace returns the brace that lacks its partner, if the file has more of one kind than of the other.
//
// Go's parser pairs a { with the next free }, so it notices a missing one only in a later function.
// The indentation shows which pairs the author meant.
func unmatchedBrace(src []byte) (brace, bool) {
	declarations := bracesByDeclaration(src)
	if braceBalance(slices.Concat(declarations...)) == 0 {
		return brace{}, false
	}

	first := slices.IndexFunc(declarations, func(braces []brace) bool { return braceBalance(braces) != 0 })
	braces := declarations[first]
	if braceBalance(braces) > 0 {
		return extraOpening(braces), true
	}
	return extraClosing(braces), true
}

// braceBalance returns the number of { minus the number of }.
func braceBalance(braces []brace) int {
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

// extraOpening picks a { from a function that has too many.
func extraOpening(braces []brace) brace {
	var open []brace
	for _, b := range braces {
		if b.opens {
			open = append(open, b)
			continue
		}
		if len(open) == 0 {
			continue
		}

		partner := open[len(open)-1]
		open = open[:len(open)-1]

		// A } that lines up with no block at all is only badly indented.
		endsOuterBlock := !b.linesUpWith(partner) && slices.ContainsFunc(open, b.linesUpWith)
		// In code without indentation, an inner block lines up with the } that was meant to end the function.
		endsFunction := b == braces[len(braces)-1] && b.indent == 0
		if b.startsLine && (endsOuterBlock || endsFunction) {
			return partner
		}
	}
	return open[len(open)-1]
}

// extraClosing picks a } from a function that has too many.
func extraClosing(braces []brace) brace {
	var open []brace
	// After an extra }, each enclosing block ends too early. suspect is the first } of such a series.
	var suspect *brace
	suspectDepth := 0

	for i, b := range braces {
		if b.opens {
			open = append(open, b)
			continue
		}
		if len(open) == 0 {
			// The indentation gives no clue, so assume that the previous } has ended the function too early.
			return braces[max(i-1, 0)]
		}

		partner := open[len(open)-1]
		open = open[:len(open)-1]

		// A block that began after the suspect says nothing about it.
		if suspect != nil && len(open) >= suspectDepth {
			continue
		}
		if b.linesUpWith(partner) {
			suspect = nil
			continue
		}

		if suspect == nil {
			suspect = &b
		}
		suspectDepth = len(open)
		if suspectDepth == 0 {
			break
		}
	}
	return *suspect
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
