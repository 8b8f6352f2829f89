// Package finding lets the checks of package vet report a message in both English and Chinese.
//
// An analysis.Diagnostic has only one message, so its Related field stores the rest: first the Chinese text, and then
// the expression from [ReportExpr], if there is one.
package finding

import (
	"go/token"

	"golang.org/x/tools/go/analysis"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Report reports a probable mistake at a source position, with a message in both languages.
func Report(pass *analysis.Pass, at token.Pos, message i18n.Text) {
	pass.Report(New(at, message))
}

// ReportExpr is like [Report], but also records the expression that the mistake is about, such as "rf.log[next:]".
// [Expr] extracts it again.
func ReportExpr(pass *analysis.Pass, at token.Pos, expr string, message i18n.Text) {
	d := New(at, message)
	d.Related = append(d.Related, analysis.RelatedInformation{Pos: at, Message: expr})
	pass.Report(d)
}

// Expr returns the expression that was passed to [ReportExpr], or "" for any other diagnostic.
func Expr(d analysis.Diagnostic) string {
	if len(d.Related) < 2 {
		return ""
	}
	return d.Related[1].Message
}

// New returns a diagnostic that carries the message in both languages. [Text] extracts the message again.
func New(at token.Pos, message i18n.Text) analysis.Diagnostic {
	return analysis.Diagnostic{
		Pos: at, Message: message.En,
		Related: []analysis.RelatedInformation{{Pos: at, Message: message.Zh}},
	}
}

// Text returns the message of a diagnostic in both languages.
func Text(d analysis.Diagnostic) i18n.Text {
	t := i18n.Verbatim(d.Message)
	if len(d.Related) > 0 {
		t.Zh = d.Related[0].Message
	}
	return t
}
