package submission

// This file explains why graded code can't use the real network and disk. A folder from grade init has them in its
// packages labrpc and tester, for "go run .". The kit replaces both packages.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// onlyForMain describes the real packages by name: a file that no other version of the package has, and the functions
// that the kit lacks.
var onlyForMain = map[string]struct {
	file  string
	funcs []string
}{
	"labrpc": {"serve.go", []string{"Dial", "Serve"}},
	"tester": {"disk.go", []string{"OpenDisk"}},
}

// refuseRealCluster reports each use in f of the real network or disk. spec imports a package that the kit replaces.
func (c *checker) refuseRealCluster(f *file, spec *ast.ImportSpec) {
	imp := importPathOf(spec)
	only := onlyForMain[kitName(imp)]
	for sel := range nodes.Of[*ast.SelectorExpr](f.ast) {
		if !isIdent(sel.X, importName(spec)) || !slices.Contains(only.funcs, sel.Sel.Name) {
			continue
		}

		// In any other folder, a function of that name is a helper that the student added.
		d := c.studentCopy(imp)
		if d == nil || !slices.ContainsFunc(d.sources, func(s source) bool { return s.name == only.file }) {
			return
		}
		c.refusals.add(f.problem(sel.Pos(), i18n.Sprintf(
			"%s.%s only works with \"go run .\": the tests have no real network or disk",
			"%s.%s 只能在 “go run .” 中使用：测试里没有真正的网络和磁盘", importName(spec), sel.Sel.Name), i18n.New(
			"Call it only from package main. Use the connections and the Persister that your code gets as arguments.",
			"请只在 package main 里调用它。你的代码应当使用通过参数传入的连接和 Persister。")))
	}
}
