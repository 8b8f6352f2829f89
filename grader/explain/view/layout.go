package view

// This file arranges a path for reading: by function, indented, and with few values.

import (
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// arrange groups lines by function, in the order in which the functions first appear. Within a function, the lines
// keep their order.
func arrange(lines []Line) []Line {
	var groups [][]Line
	for _, l := range lines {
		// If the functions are unknown, grouping the lines by file would only mix up the order.
		i := slices.IndexFunc(groups, func(g []Line) bool { return l.Function != "" && l.sharesFunction(g[0]) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], l)
	}

	for _, g := range groups {
		describeValues(g)
		reindent(g)
	}
	return slices.Concat(groups...)
}

// Continues reports whether l belongs under the same heading as the line before it. A line without text is a heading.
func (l Line) Continues(previous Line) bool {
	return l.sharesFunction(previous) && !l.BeginsPath && l.Text != "" && previous.Text != ""
}

func (l Line) sharesFunction(other Line) bool {
	return l.File == other.File && l.Function == other.Function
}

// reindent uses two spaces for each level of indentation that occurs in a function. It also removes comments at the end
// of a line, where the values go.
func reindent(lines []Line) {
	for i, l := range lines {
		outer := map[int]bool{}
		for _, other := range lines {
			if other.sharesFunction(l) && other.indent < l.indent {
				outer[other.indent] = true
			}
		}
		lines[i].Text = strings.Repeat("  ", len(outer)) + withoutComment(strings.TrimSpace(l.Text))
	}
}

func withoutComment(code string) string {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(code))
	s.Init(file, []byte(code), nil, scanner.ScanComments)
	for {
		pos, kind, text := s.Scan()
		switch {
		case kind == token.EOF:
			return code
		case kind == token.COMMENT && strings.HasPrefix(text, "//") && file.Offset(pos) > 0:
			return strings.TrimSpace(code[:file.Offset(pos)])
		}
	}
}

// describeValues turns the values of one function's lines into notes. It omits a value that an earlier line shows.
func describeValues(lines []Line) {
	shown := map[string]string{}
	for i, l := range lines {
		var facts []string
		for _, fact := range splitValues(l.values) {
			name, value, _ := strings.Cut(fact, "=")
			if change := changedValue.FindStringSubmatch(fact); change != nil {
				name, value = change[1], change[3]
				fact = change[2] + " → " + value
				if !strings.HasPrefix(strings.TrimSpace(l.Text), name+" ") { // otherwise, the assignment names it
					fact = name + ": " + fact
				}
			} else if value != "" && shown[name] == value {
				continue
			}
			shown[name] = value
			facts = append(facts, fact)
		}

		if facts != nil {
			lines[i].Note, lines[i].hasValues = i18n.Verbatim(strings.Join(facts, ", ")), true
		}
	}
}

var (
	changedValue = regexp.MustCompile(`^([^\s=]+): ([^→]+)→([^→]+)$`)
	// nextValue matches the separator and the name before a value. It also matches a string, which may contain anything.
	nextValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|(,? )(?:len\()?[\pL\d_]+\.[\pL\d_.]+\)?(?:=|: )`)
)

// splitValues splits a text such as "true, rf.next=[1 2] rf.term: 1→2" into its three facts.
func splitValues(values string) (facts []string) {
	if values == "" {
		return nil
	}
	start := 0
	for _, match := range nextValue.FindAllStringSubmatchIndex(values, -1) {
		if from, to := match[2], match[3]; from >= 0 {
			facts = append(facts, values[start:from])
			start = to
		}
	}
	return append(facts, values[start:])
}
