package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// writeVariables writes the servers' variables at the time of the failure, as a table with a column for each server.
// Unless Options.State is set, it shows only the few variables that are most likely to explain the failure. Variables
// that are too wide for the table are listed below it, but only with Options.State or Options.Verbose.
func (r *Report) writeVariables(f *grader.Failure) {
	if len(f.State) == 0 {
		return
	}

	head := []string{""}
	for i := range f.State[0].Values {
		head = append(head, r.nodeName(i, 0))
	}

	table := [][]string{head}
	var wide []grader.StateRow
	for _, row := range f.State {
		if !row.Relevant && !r.opts.State {
			continue
		}
		cells := []string{sanitize(row.Field)}
		for _, v := range row.Values {
			cells = append(cells, sanitize(cmp.Or(row.Names[v], v)))
		}

		if longer := append(slices.Clip(table), cells); len(cells) == len(head) && r.tableFits(longer) {
			table = longer
		} else if r.opts.State || r.opts.Verbose {
			wide = append(wide, row)
		}
	}
	if len(table) == 1 && len(wide) == 0 {
		return
	}

	r.writeSection(r.tr("Your variables", "你的变量"), "")
	if len(table) > 1 {
		r.writeVariableTable(table)
	}
	for _, row := range wide {
		r.writeWideVariable(row)
	}
	if f.Ended { // the failing server exited, for example with a panic
		r.writeText("    ", r.tr("%s as it was before its last step, because its program has ended",
			"%s 的程序已结束，这里显示的是它最后一步之前的值", r.nodeName(f.Server, len(head)-1)), r.style.dim)
	}
}

// tableFits reports whether writeVariableTable can write rows without exceeding the report's width.
func (r *Report) tableFits(rows [][]string) bool {
	total := 2
	for _, w := range columnWidths(rows) {
		total += 2 + w
	}
	return total <= r.opts.Width
}

func (r *Report) writeVariableTable(rows [][]string) {
	w := columnWidths(rows)
	for i, row := range rows {
		style := r.style.plain
		if i == 0 {
			style = r.style.dim
		}
		line := ""
		for k, cell := range row {
			line += pad(cell, w[k]+2)
		}
		r.printf("    %s\n", style(strings.TrimRight(line, " ")))
	}
}

// writeWideVariable writes each server's value of a variable on a separate line. It truncates long values unless
// Options.State is set.
func (r *Report) writeWideVariable(row grader.StateRow) {
	name := sanitize(row.Field)
	nameWidth := width(name)
	nodeWidth := width(r.nodeName(len(row.Values)-1, 0))
	indent := 4 + nameWidth + 2 + nodeWidth + 2
	room := max(r.opts.Width-indent, 20)

	for i, v := range row.Values {
		if v == "" {
			continue
		}
		v = cmp.Or(row.Names[v], v)
		lines := []string{truncateMiddle(sanitize(v), room)}
		if r.opts.State {
			lines = wrap(sanitize(v), room)
		}

		head := "    " + pad(name, nameWidth) + "  " + r.style.dim(pad(r.nodeName(i, 0), nodeWidth)) + "  "
		for _, l := range lines {
			r.printf("%s%s\n", head, l)
			head = strings.Repeat(" ", indent)
		}
		name = ""
	}
}
