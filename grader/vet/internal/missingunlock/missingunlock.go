package missingunlock

import (
	"go/ast"
	"regexp"
	"slices"

	"golang.org/x/tools/go/analysis"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports a return statement that may leave a mutex locked.
var Analyzer = &analysis.Analyzer{
	Name: "missingunlock",
	Doc: "return that leaves a lock locked\n\n" +
		"The next goroutine that needs the lock waits forever.",
	Requires: []*analysis.Analyzer{lock.Analyzer},
	Run:      run,
}

func run(pass *analysis.Pass) (any, error) {
	locks := pass.ResultOf[lock.Analyzer].(*lock.Result)
	for _, f := range locks.Funcs {
		locks.Walk(f, func(n ast.Node, s *lock.State) {
			ret, ok := n.(*ast.ReturnStmt)
			if !ok || isAfterKill(f.Body, ret) {
				return
			}

			// Collect the mutexes that may stay locked by mistake. A mutex is assumed to stay locked on purpose if the
			// function never unlocks it, or if the function only reacquired its caller's lock.
			var held []string
			for name := range s.May {
				if f.Releases[name] && !s.Deferred[name] && !s.Reacquired[name] {
					held = append(held, name)
				}
			}

			slices.Sort(held)
			for _, name := range held {
				finding.Report(pass, ret.Pos(), i18n.Sprintf(
					"%s, locked at line %d, may still be locked at this return",
					"%s 在第 %d 行加锁，在这个 return 处可能仍未解锁",
					name, pass.Fset.Position(s.May[name]).Line))
			}
		})
	}
	return nil, nil
}

// killedName matches identifiers that refer to a server's shutdown, as in rf.killed() or rf.dead.
var killedName = regexp.MustCompile(`(?i)kill|dead|stopped|shutdown|closed`)

// isAfterKill reports whether ret is guarded by a condition that mentions the server's shutdown, as in "if rf.killed()
// { return }". A killed server no longer needs its lock, so such a return is not a mistake.
func isAfterKill(body *ast.BlockStmt, ret *ast.ReturnStmt) bool {
	// The control-flow graph has an implicit return at the end of the body. If the last statement is a loop such as
	// "for !rf.killed()", the implicit return is reached after the server was killed.
	if n := len(body.List); n > 0 && ret.Pos() >= body.List[n-1].End() {
		loop, ok := body.List[n-1].(*ast.ForStmt)
		return ok && loop.Cond != nil && mentionsKilled(loop.Cond)
	}

	return nodes.Any(body, func(s *ast.IfStmt) bool {
		return s.Body.Pos() <= ret.Pos() && ret.End() <= s.Body.End() && mentionsKilled(s.Cond)
	})
}

func mentionsKilled(e ast.Expr) bool {
	return nodes.Any(e, func(id *ast.Ident) bool { return killedName.MatchString(id.Name) })
}
