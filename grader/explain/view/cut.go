package view

// This file cuts the paths of a result to the lines that a report quotes. It marks each cut, because an unmarked one
// misleads: without its call of persist, a correct function seems to have a bug. Code chooses the paths themselves.

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A bareRule tells cut what to do with a function whose only line says too little to be worth a heading.
type bareRule bool

const (
	keepBare bareRule = false
	dropBare bareRule = true
)

// cut returns copies of the quotes with the most relevant lines that fit into `room`, and with Line.AlsoRan set for all
// other lines. Lines with a rank of at most 1 always stay, and details never do.
func cut(quotes []Quote, room int, bare bareRule) (result []Quote) {
	// A statement is all lines of a quote with one rank, such as a condition of three lines.
	type statement struct{ quote, rank int }
	sizes := map[statement]int{}
	var statements []statement
	candidates := make([][]Line, len(quotes))
	for i, q := range quotes {
		candidates[i] = bare.apply(mainLines(q))
		for _, l := range candidates[i] {
			s := statement{i, l.rank}
			if sizes[s] == 0 {
				statements = append(statements, s)
			}
			sizes[s]++
		}
	}

	slices.SortStableFunc(statements, func(a, b statement) int { return cmp.Compare(a.rank, b.rank) })
	stays := map[statement]bool{}
	for _, s := range statements {
		if s.rank <= 1 || sizes[s] <= room {
			stays[s] = true
			room -= sizes[s]
		}
	}

	for i, q := range quotes {
		// The lack of room can leave another function with a single line.
		q.Whole = slices.Clone(q.Lines)
		q.Lines = bare.apply(slices.DeleteFunc(candidates[i], func(l Line) bool { return !stays[statement{i, l.rank}] }))

		// The clinic removes the lines that the learner didn't write, so a path may have no line of rank 1.
		if len(q.Lines) > 0 || len(q.Whole) == 0 {
			q.markCuts()
			result = append(result, q)
		}
	}
	return result
}

// bareStep matches a line that says little without values: a condition, or the return of a variable.
var bareStep = regexp.MustCompile(`^(if|for) |^return( \w+)?$`)

func (rule bareRule) apply(lines []Line) []Line {
	count := map[string]int{}
	for _, l := range lines {
		count[l.Function]++
	}
	return slices.DeleteFunc(lines, func(l Line) bool {
		isAlone := rule == dropBare && count[l.Function] == 1 && l.rank > 1
		return isAlone && bareStep.MatchString(l.Text) && !strings.Contains(l.values, "=")
	})
}

// markCuts sets AlsoRan in the first quoted line of each function. A function without any quoted line is named in the
// heading of the last quoted function that ran before it, which is usually its caller.
func (q Quote) markCuts() {
	numbers := make([][]int, len(q.Lines))
	functions := make([][]string, len(q.Lines))
	named := map[string]bool{}
	previous := 0
	for _, l := range q.Whole {
		switch first := slices.IndexFunc(q.Lines, l.sharesFunction); {
		case l.isIn(q.Lines):
			previous = first
		case first >= 0:
			numbers[first] = append(numbers[first], l.Line)
			previous = first
		default:
			name := cmp.Or(l.Function, l.File) // the function may be unknown
			if !named[name] {
				functions[previous] = append(functions[previous], name)
			}
			named[name] = true
		}
	}

	for i := range q.Lines {
		q.Lines[i].AlsoRan = append(formatRanges(numbers[i]), functions[i]...)
	}
}

// formatRanges returns "3", "5-7" for the numbers 3, 5, 6 and 7, in any order.
func formatRanges(numbers []int) (ranges []string) {
	numbers = slices.Compact(slices.Sorted(slices.Values(numbers)))
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[0]+n {
			n++
		}
		if n == 1 {
			ranges = append(ranges, strconv.Itoa(numbers[0]))
		} else {
			ranges = append(ranges, fmt.Sprintf("%d-%d", numbers[0], numbers[n-1]))
		}
		numbers = numbers[n:]
	}
	return ranges
}
