// Package spreadsheet writes the CSV files that instructors open in a program such as Excel. Files for a learning
// management system are written by package lms instead, in that system's own format.
package spreadsheet

import (
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// byteOrderMark makes Excel read the file as UTF-8.
const byteOrderMark = "\ufeff"

var isNumberOrEmpty = regexp.MustCompile(`^([0-9]+(\.[0-9]+)?)?$`).MatchString

// CSV returns the rows as a comma-separated file. It quotes all text, and escapes text that a spreadsheet would
// evaluate as a formula.
func CSV(rows [][]string) []byte {
	b := []byte(byteOrderMark)
	for _, row := range rows {
		for i, cell := range row {
			if i > 0 {
				b = append(b, ',')
			}
			if !isNumberOrEmpty(cell) {
				cell = `"` + strings.ReplaceAll(Escape(cell), `"`, `""`) + `"`
			}
			b = append(b, cell...)
		}
		b = append(b, '\n')
	}
	return b
}

// Escape is like table.Safe, but also escapes a formula after a semicolon, as in "A;=8+8". In many countries, Excel
// splits the lines at semicolons. Our quotes then lie in the middle of its cells, where they protect nothing.
func Escape(text string) string {
	pieces := strings.Split(table.Safe(text), ";")
	for i, piece := range pieces {
		if bare := strings.TrimLeft(piece, `" `); i > 0 && table.Safe(bare) != bare {
			pieces[i] = "'" + piece
		}
	}
	return strings.Join(pieces, ";")
}
