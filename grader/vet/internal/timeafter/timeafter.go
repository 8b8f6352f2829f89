package timeafter

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"time"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports a time.After in a loop if the timer can never fire, or lasts less than a millisecond.
var Analyzer = &analysis.Analyzer{
	Name: "timeafter",
	Doc: "time.After that never fires, or is created too often\n\n" +
		"Each iteration of the loop creates a new timer.",
	Run: run,
}

func run(pass *analysis.Pass) (any, error) {
	for _, f := range pass.Files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ForStmt:
				checkLoop(pass, n.Body)
			case *ast.RangeStmt:
				checkLoop(pass, n.Body)
			}
			return true
		})
	}
	return nil, nil
}

// checkLoop checks the timers in the body of a loop, but not in the loops inside it.
func checkLoop(pass *analysis.Pass, body ast.Node) {
	ast.Inspect(body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.ForStmt, *ast.RangeStmt:
			return false
		case *ast.SelectStmt:
			checkSelect(pass, n)
			for _, c := range n.Body.List {
				for _, s := range c.(*ast.CommClause).Body {
					checkLoop(pass, s)
				}
			}
			return false
		case *ast.UnaryExpr:
			if t, ok := findTimer(pass, n); ok && t.isShort() {
				reportShort(pass, t)
			}
		}
		return true
	})
}

// A timer describes an expression <-time.After(d).
type timer struct {
	call     *ast.CallExpr
	duration time.Duration // -1 if the duration is not a constant
}

func (t timer) isShort() bool { return t.duration >= 0 && t.duration < time.Millisecond }

// findTimer returns the timer if u has the form <-time.After(d).
func findTimer(pass *analysis.Pass, u *ast.UnaryExpr) (timer, bool) {
	call, ok := ast.Unparen(u.X).(*ast.CallExpr)
	if !ok || u.Op != token.ARROW || len(call.Args) != 1 {
		return timer{}, false
	}
	fn, _ := typeutil.Callee(pass.TypesInfo, call).(*types.Func)
	if fn == nil || fn.Pkg() == nil || fn.Pkg().Path() != "time" || fn.Name() != "After" {
		return timer{}, false
	}

	if v := pass.TypesInfo.Types[call.Args[0]].Value; v != nil {
		if d, ok := constant.Int64Val(constant.ToInt(v)); ok {
			return timer{call, time.Duration(d)}, true
		}
	}
	return timer{call, -1}, true
}

// checkSelect checks the timers in the cases of a select statement that is inside a loop.
func checkSelect(pass *analysis.Pass, sel *ast.SelectStmt) {
	hasDefault := false
	var timers []timer
	for _, c := range sel.Body.List {
		comm := c.(*ast.CommClause).Comm
		if comm == nil {
			hasDefault = true
			continue
		}
		if u := findReceive(comm); u != nil {
			if t, ok := findTimer(pass, u); ok {
				timers = append(timers, t)
			}
		}
	}

	for _, t := range timers {
		if hasDefault {
			finding.Report(pass, t.call.Pos(), i18n.New(
				"this timer never fires: the select has a default case, so the loop replaces the timer at once",
				"这个计时器永远不会触发：select 有 default 分支，循环会立刻换一个新的计时器"))
		} else if t.isShort() {
			reportShort(pass, t)
		} else if first, ok := shortestDuration(timers); ok && first < t.duration {
			finding.Report(pass, t.call.Pos(), i18n.Sprintf(
				"this timer never fires: another timer in the same select fires after %s, and the loop then replaces both",
				"这个计时器永远不会触发：同一个 select 里的另一个计时器在 %s 后触发，循环随后会把两个都换掉", first))
		}
	}
}

// findReceive returns the first receive operation in s, or nil.
func findReceive(s ast.Stmt) *ast.UnaryExpr {
	for u := range nodes.Of[*ast.UnaryExpr](s) {
		if u.Op == token.ARROW {
			return u
		}
	}
	return nil
}

// shortestDuration returns the shortest constant duration of the timers, or false if no duration is constant.
func shortestDuration(timers []timer) (time.Duration, bool) {
	first := time.Duration(-1)
	for _, t := range timers {
		if t.duration >= 0 && (first < 0 || t.duration < first) {
			first = t.duration
		}
	}
	return first, first >= 0
}

func reportShort(pass *analysis.Pass, t timer) {
	finding.Report(pass, t.call.Pos(), i18n.Sprintf(
		"this loop waits only %s at a time, so it spends its time creating timers",
		"这个循环每次只等待 %s，时间都花在创建计时器上", t.duration))
}
