// Package editor implements the language features of the website's Go editor: completion, hover, go to definition,
// rename and quick fixes.
//
// Each query is a method of [Workspace], and receives the current text of all the student's [Files]. The Workspace
// caches syntax trees and type information between queries. Queries don't modify the files. They return [Edit] values,
// which the caller applies.
//
// Code rarely compiles while someone is typing, so the package blanks out lines with syntax errors, and answers from
// the remaining code. That is why it runs its own type check: the grader's type check stops at a syntax error. gopls
// is no alternative, because it is large and needs to start processes, which a browser can't do.
//
// The package deals only with Go source code. It must not depend on the labs' tests, the website or the grader.
package editor
