// Package report renders a grading as text for students: its progress, its points, the explanations of its failures,
// and errors. It also writes the HTML replay of a run ([WriteReplayPage]).
//
// [New] returns a [Report], which writes English or Chinese to an io.Writer. [Report.Result] writes a [grader.Result],
// and [Report.Error] explains why there is none. While the tests run, a [LiveProgress] shows a status line. The
// package does not inspect the terminal or read flags. The caller passes the width and the use of colors in [Options].
//
// # What a report shows
//
// Real code has several bugs, and students fix one at a time. The default report therefore groups the failing tests by
// cause, explains the failure to fix first in about one screen, and only lists the others. A verbose report explains
// every failure.
//
// An explanation begins with what went wrong, and continues with the cause and the student's code. The name of the
// violated property and the suggested command come last.
//
// The symptom of a bug often appears seconds after the mistake, so a report points to the first wrong step, which is
// the first time that a server did something that Raft forbids. Hints that name a likely cause can mislead students. A
// report therefore relies on the events of the run, and the grade command shows at most one hint by default.
//
// # Untrusted text
//
// The student's program controls some of the text in a result, such as its output and its values. Control characters
// in that text are escaped, and output is quoted behind a vertical bar. So a program can neither fake a verdict nor
// control the terminal. Colors never carry information that the text lacks.
package report
