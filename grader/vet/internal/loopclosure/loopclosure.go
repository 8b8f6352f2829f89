package loopclosure

import (
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/passes/loopclosure"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Analyzer runs go vet's loopclosure check, and rewords its messages for students.
var Analyzer = &analysis.Analyzer{
	Name: "loopclosure",
	Doc: "goroutine that uses a loop variable\n\n" +
		"Before Go 1.22, all iterations of a loop share the variable.",
	Requires: loopclosure.Analyzer.Requires,
	Run:      run,
}

func run(pass *analysis.Pass) (any, error) {
	translating := *pass
	translating.Report = func(d analysis.Diagnostic) {
		name, _, _ := strings.Cut(strings.TrimPrefix(d.Message, "loop variable "), " ")
		finding.ReportExpr(pass, d.Pos, name, i18n.Sprintf(
			"before Go 1.22, all iterations share %s, so this may see a later value: copy it inside the loop",
			"在 Go 1.22 之前，循环的各次迭代共用 %s，这里可能看到之后的值：请在循环体内复制它", name))
	}
	return loopclosure.Analyzer.Run(&translating)
}
