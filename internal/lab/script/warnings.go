package script

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.starlark.net/syntax"
)

// A Warning points at a duration that a lab's author wrote without a unit. For example, c.sleep(10) sleeps for 10 ns,
// and the author probably meant 10 * ms.
type Warning struct {
	Pos  string // position, such as "mine.star:12"
	Time string // the number as it is written in the file
}

// timeArguments lists the keyword arguments that take a time. timeMethods lists the cluster methods whose first
// positional argument is a time.
var (
	timeArguments = []string{"within", "during", "every", "by", "min", "max", "late_min", "late_max"}
	timeMethods   = []string{"sleep", "until"}
)

// timesIn returns the arguments of a call that are times.
func timesIn(call *syntax.CallExpr) (times []syntax.Expr) {
	method, _ := call.Fn.(*syntax.DotExpr)
	for i, arg := range call.Args {
		if named, ok := arg.(*syntax.BinaryExpr); ok && named.Op == syntax.EQ {
			if id, ok := named.X.(*syntax.Ident); ok && slices.Contains(timeArguments, id.Name) {
				times = append(times, named.Y)
			}
		} else if i == 0 && method != nil && slices.Contains(timeMethods, method.Name.Name) {
			times = append(times, arg)
		}
	}
	return times
}

// Warnings finds times without a unit in the lab's files, such as c.sleep(10).
func (l *Lab) Warnings() []Warning {
	type number struct {
		file string
		line int32
		text string
	}
	var found []number
	l.visitCalls(func(at string, call *syntax.CallExpr) {
		file, _, _ := strings.Cut(at, ":")
		for _, e := range timesIn(call) {
			if n, ok := e.(*syntax.Literal); ok && n.Raw != "0" && (n.Token == syntax.INT || n.Token == syntax.FLOAT) {
				found = append(found, number{file, n.TokenPos.Line, n.Raw})
			}
		}
	})

	slices.SortStableFunc(found, func(a, b number) int {
		return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(a.line, b.line))
	})

	var list []Warning
	for _, n := range found {
		list = append(list, Warning{fmt.Sprintf("%s:%d", n.file, n.line), n.text})
	}
	return list
}

// visitCalls passes each call expression in the lab's files to a callback, in source order. The callback also receives
// the source position, such as "mine.star:12".
func (l *Lab) visitCalls(visit func(at string, call *syntax.CallExpr)) {
	for _, name := range slices.Sorted(maps.Keys(l.sources)) {
		file, err := dialect.Parse(name, l.File(name), 0)
		if err != nil {
			continue // cannot happen, because the file was already loaded
		}
		walk(file, func(n syntax.Node) {
			if call, ok := n.(*syntax.CallExpr); ok {
				visit(lineOf(call), call)
			}
		})
	}
}
