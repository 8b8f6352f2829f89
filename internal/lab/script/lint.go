package script

// This file finds mistakes that cause no error when a lab is loaded or run. Load accepts them, because a stored lab
// must keep grading as it did.

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"go.starlark.net/resolve"
	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Lint returns notes for the lab's author: the output of print while the lab was loaded, and a warning for each
// probable mistake, including those that Warnings finds. If a mistake is certain, Lint also returns it as an *Error.
func (l *Lab) Lint() ([]i18n.Text, error) {
	lint := &linter{notes: l.printed.output()}
	for _, w := range l.Warnings() {
		lint.warn(w.Pos, i18n.Sprintf("%s is a time in nanoseconds. Add a unit, such as s or ms.",
			"%s 是以纳秒为单位的时间。请加上单位，例如 s 或 ms。", w.Time))
	}

	for _, name := range starlarkFiles(l.files) {
		if _, loaded := l.sources[name]; loaded {
			lint.checkFile(name, l.File(name))
		} else if !l.sharesFile(name) {
			lint.warn(name, i18n.New("the lab doesn't use this file. Add it to parts in lab.star, or load it.",
				"实验没有用到这个文件。请把它加入 lab.star 的 parts，或用 load 导入。"))
		}
	}

	for _, p := range l.Parts {
		if p.Points == 0 && p.pointsOmitted {
			lint.warn(p.File, i18n.Sprintf(
				"the part %s has no points. Add points = 10 to part(...), or points = 0 if that is intended.",
				"部分 %s 没有分值。请在 part(...) 里加上 points = 10；如果本来就不计分，请写 points = 0。", p.Name))
		}
	}
	return lint.notes, lint.err
}

// sharesFile reports whether other labs can load a file of l. Only a built-in lab shares its files.
func (l *Lab) sharesFile(name string) bool {
	if l.builtIn == nil {
		return false
	}
	_, err := fs.Stat(l.builtIn, name)
	return err == nil
}

// starlarkFiles lists the .star files of a lab. It skips hidden files, unreadable folders, and folders that contain
// another lab.
func starlarkFiles(files fs.FS) (names []string) {
	fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil
		}

		hidden := strings.HasPrefix(e.Name(), ".")
		if e.IsDir() {
			if _, err := fs.Stat(files, path.Join(name, "lab.star")); err == nil || hidden {
				return fs.SkipDir
			}
		} else if path.Ext(name) == ".star" && !hidden {
			names = append(names, name)
		}
		return nil
	})
	return names
}

// A linter collects the results of Lint.
type linter struct {
	notes []i18n.Text
	err   error // the first certain mistake
}

func (lint *linter) warn(pos string, text i18n.Text) {
	lint.notes = append(lint.notes, i18n.Sprintf("%s: %v", "%s：%v", pos, text))
}

// lineOf returns the position of a node, such as "mine.star:12".
func lineOf(n syntax.Node) string {
	start, _ := n.Span()
	return fmt.Sprintf("%s:%d", start.Filename(), start.Line)
}

func (lint *linter) checkFile(name, src string) {
	if !utf8.ValidString(src) {
		lint.warn(name, i18n.New("the file is not in UTF-8, so its texts are garbled. Save it as UTF-8.",
			"文件不是 UTF-8 编码，其中的文字会变成乱码。请把它另存为 UTF-8。"))
	}

	file, err := dialect.Parse(name, src, 0)
	if err == nil {
		err = resolve.File(file, new(loader).predeclared().Has, starlark.Universe.Has)
	}
	if err != nil {
		return // cannot happen, because the file was already loaded
	}
	lint.checkHiddenUnits(file)
	lint.checkUncalledMethods(file)
}

// timeUnits lists the predefined names that are units of time.
var timeUnits = []string{"us", "ms", "s"}

// unitVariable returns the declaration of the variable that n names, if that variable hides a unit. Otherwise it
// returns nil.
func unitVariable(n syntax.Node) *syntax.Ident {
	id, ok := n.(*syntax.Ident)
	if !ok || !slices.Contains(timeUnits, id.Name) {
		return nil
	}
	if binding, ok := id.Binding.(*resolve.Binding); ok {
		return binding.First // nil for the predefined unit
	}
	return nil // a field or a keyword argument, as in struct(s = 1)
}

// checkHiddenUnits warns about each variable that is named like a unit. Such a variable may be harmless, and may even
// hold a time. But it is certainly a mistake to use a loop counter as the unit in a time such as 2 * s.
func (lint *linter) checkHiddenUnits(file *syntax.File) {
	counters := unitCounters(file)
	warned := map[*syntax.Ident]bool{}
	walk(file, func(n syntax.Node) {
		if variable := unitVariable(n); variable != nil && !warned[variable] {
			warned[variable] = true
			lint.warn(lineOf(variable), i18n.Sprintf(
				"the variable %[1]s hides the unit %[1]s, so 2 * %[1]s is no longer a time. Rename the variable.",
				"变量 %[1]s 遮蔽了时间单位 %[1]s，所以 2 * %[1]s 不再表示时间。请给变量改名。", variable.Name))
		}

		call, ok := n.(*syntax.CallExpr)
		if !ok {
			return
		}
		for _, time := range timesIn(call) {
			product, ok := time.(*syntax.BinaryExpr)
			if !ok || product.Op != syntax.STAR {
				continue
			}
			number, ok := product.X.(*syntax.Literal)
			if counter := unitVariable(product.Y); ok && counters[counter] {
				lint.err = cmp.Or[error](lint.err, &Error{lineOf(product), fmt.Sprintf(
					"%s * %s is only a few nanoseconds, because %[2]s is the loop variable of %s. Rename the variable",
					number.Raw, counter.Name, lineOf(counter))})
			}
		}
	})
}

// unitCounters finds the variables that hide a unit, and get their values only from loops such as "for s in range(n)".
// The keys of the result are the variables' declarations.
func unitCounters(file *syntax.File) map[*syntax.Ident]bool {
	counters := map[*syntax.Ident]bool{}
	assign := func(target syntax.Node, counts bool) {
		walk(target, func(n syntax.Node) {
			if variable := unitVariable(n); variable != nil {
				// Only the declaration can make a variable a counter, so a parameter never is one.
				counters[variable] = counts && (n == variable || counters[variable])
			}
		})
	}

	walk(file, func(n syntax.Node) {
		switch n := n.(type) {
		case *syntax.ForStmt:
			assign(n.Vars, countsFromZero(n.X))
		case *syntax.ForClause:
			assign(n.Vars, countsFromZero(n.X))
		case *syntax.AssignStmt:
			if _, element := n.LHS.(*syntax.IndexExpr); !element { // terms[s] = 1 doesn't change s
				assign(n.LHS, false)
			}
		}
	})
	return counters
}

// countsFromZero reports whether e has the form range(n).
func countsFromZero(e syntax.Expr) bool {
	call, ok := e.(*syntax.CallExpr)
	if !ok {
		return false
	}
	function, ok := call.Fn.(*syntax.Ident)
	return ok && function.Name == "range" && len(call.Args) == 1
}

// checkUncalledMethods warns about a method of the cluster c that lacks its parentheses, as in "if c.up:",
// "c.leader == None", or "c.heal" as a statement.
func (lint *linter) checkUncalledMethods(file *syntax.File) {
	walk(file, func(n syntax.Node) {
		for _, operand := range valueOperands(n) {
			dot, ok := operand.(*syntax.DotExpr)
			if !ok || methods[dot.Name.Name] == nil {
				continue
			}
			if receiver, ok := dot.X.(*syntax.Ident); ok && receiver.Name == "c" {
				lint.warn(lineOf(dot), i18n.Sprintf("c.%[1]s is a function, and is not called here. Write c.%[1]s(...).",
					"c.%[1]s 是函数，但这里没有调用它。请写成 c.%[1]s(...)。", dot.Name.Name))
			}
		}
	})
}

// valueOperands returns the operands of n that should be values, such as the condition of an if statement. Starlark
// also accepts a function there, but that is a mistake.
func valueOperands(n syntax.Node) []syntax.Expr {
	switch n := n.(type) {
	case *syntax.ExprStmt:
		return []syntax.Expr{n.X}
	case *syntax.IfStmt:
		return []syntax.Expr{n.Cond}
	case *syntax.WhileStmt:
		return []syntax.Expr{n.Cond}
	case *syntax.IfClause:
		return []syntax.Expr{n.Cond}
	case *syntax.CondExpr:
		return []syntax.Expr{n.Cond}
	case *syntax.UnaryExpr:
		return []syntax.Expr{n.X}
	case *syntax.BinaryExpr:
		switch n.Op {
		case syntax.EQL, syntax.NEQ, syntax.AND:
			return []syntax.Expr{n.X, n.Y}
		case syntax.OR, syntax.IN, syntax.NOT_IN: // "fault or c.crash" chooses a function
			return []syntax.Expr{n.X}
		}
	}
	return nil
}

// walk calls visit for root and each node below it, in source order.
func walk(root syntax.Node, visit func(syntax.Node)) {
	syntax.Walk(root, func(n syntax.Node) bool {
		if n != nil {
			visit(n)
		}
		return true
	})
}
