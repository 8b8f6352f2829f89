package submission

// This file uses indentation to locate a missing or extra brace, so that the syntax error points at the line that the
// student has to fix.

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
	// startsLine is set if the brace is the first token on its line.
	startsLine bool
	// indent is the indentation of the brace's line, in columns. statementIndent is the indentation of the first line
	// of the brace's statement. The two differ, for example, for the { after a condition that spans several lines.
	indent, statementIndent int
}

// linesUpWith reports whether the closing brace b is indented as if it belonged to the given opening brace.
func (b brace) linesUpWith(opening brace) bool {
	if !b.startsLine && b.statementIndent == opening.statementIndent {
		return true // a literal may end on a continuation line
	}
	return b.indent == opening.indent || b.indent == opening.statementIndent
}

// unmatchedBrace returns the brace that most likely has no partner. It returns false if src contains as many { as }.
//
// Go's parser pairs each } with the innermost open {, so it notices a missing brace only in a later function. The
// indentation shows which pairs the author meant.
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

// extraOpening returns the { that was most likely left unclosed. braces must contain more { than }.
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

		// If a } lines up with an outer block, the inner block was left open. If it lines up with no block at all, it
		// is just badly indented.
		endsOuterBlock := !b.linesUpWith(partner) && slices.ContainsFunc(open, b.linesUpWith)
		// If a function's body is not indented, the function's last } lines up with an unclosed inner block too.
		// Assume that this } was meant to end the function, so the inner block was left open.
		endsFunction := b == braces[len(braces)-1] && b.indent == 0
		if b.startsLine && (endsOuterBlock || endsFunction) {
			return partner
		}
	}
	return open[len(open)-1]
}

// extraClosing returns the } that is most likely superfluous. braces must contain more } than {.
func extraClosing(braces []brace) brace {
	var open []brace

	// An extra } ends a block too early. From there on, each enclosing block is closed by a } that is indented too
	// far. `suspect` is the first } in the current series of badly aligned braces. suspectDepth is the number of
	// blocks that were still open after the latest brace of that series.
	var suspect *brace
	suspectDepth := 0

	for i, b := range braces {
		if b.opens {
			open = append(open, b)
			continue
		}
		if len(open) == 0 {
			// The indentation gives no clue, so assume that the previous } ended the function too early.
			return braces[max(i-1, 0)]
		}

		partner := open[len(open)-1]
		open = open[:len(open)-1]

		// Ignore blocks that were opened after the suspect, because their braces pair up correctly in any case.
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

// bracesByDeclaration returns a file's braces in groups. A new group begins at each top-level declaration of a
// function or a type. The result is nil after a lexical error, because an unterminated string may hide a brace.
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
			*last = append(*last, brace{
				offset: at.Offset, opens: tok == token.LBRACE, startsLine: startsLine,
				indent: indent, statementIndent: statementIndent,
			})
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
