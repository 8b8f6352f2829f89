package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// variables shows the student's variables at the moment of the failure: the few that say most, or all of them.
// Those that don't fit into a table with a column for each server appear only if the reader asks for them.
func (r *Report) variables(f *grader.Failure) {
	if len(f.State) == 0 {
		return
	}
	head := []string{""}
	for i := range f.State[0].Values {
		head = append(head, r.node(i, 0))
	}

	table := [][]string{head}
	var wide []grader.StateRow
	for _, row := range f.State {
		if !row.Relevant && !r.o.State {
			continue
		}
		cells := []string{clean(row.Field)}
		for _, v := range row.Values {
			cells = append(cells, clean(v))
		}

		if longer := append(slices.Clip(table), cells); len(cells) == len(head) && r.fits(longer) {
			table = longer
		} else if r.o.State || r.o.Verbose {
			wide = append(wide, row)
		}
	}
	if len(table) == 1 && len(wide) == 0 {
		return
	}

	r.section(r.m.variables, "")
	if len(table) > 1 {
		r.variableTable(table)
	}
	for _, row := range wide {
		r.wideVariable(row)
	}
	if f.Ended {
		r.text("    ", fmt.Sprintf(r.m.ended, r.node(f.Server, len(head)-1)), r.p.dim)
	}
}

// fits reports whether variableTable can write some rows without exceeding the report's width.
func (r *Report) fits(rows [][]string) bool {
	total := 2
	for _, w := range columns(rows) {
		total += 2 + w
	}
	return total <= r.o.Width
}

func (r *Report) variableTable(rows [][]string) {
	w := columns(rows)
	for i, row := range rows {
		style := r.p.plain
		if i == 0 {
			style = r.p.dim
		}
		line := ""
		for k, cell := range row {
			line += pad(cell, w[k]+2)
		}
		r.printf("    %s\n", style(strings.TrimRight(line, " ")))
	}
}

// wideVariable writes each server's value on a separate line. Only Options.State shows long values in full.
func (r *Report) wideVariable(row grader.StateRow) {
	name := clean(row.Field)
	nameWidth := width(name)
	nodeWidth := width(r.node(len(row.Values)-1, 0))
	indent := 4 + nameWidth + 2 + nodeWidth + 2
	room := max(r.o.Width-indent, 20)

	for i, v := range row.Values {
		if v == "" {
			continue
		}
		lines := []string{shortMiddle(clean(v), room)}
		if r.o.State {
			lines = wrap(clean(v), room)
		}

		head := "    " + pad(name, nameWidth) + "  " + r.p.dim(pad(r.node(i, 0), nodeWidth)) + "  "
		for _, l := range lines {
			r.printf("%s%s\n", head, l)
			head = strings.Repeat(" ", indent)
		}
		name = ""
	}
}
