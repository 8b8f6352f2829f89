// Package report renders a grading as text for students: its progress, its points, the explanations of its failures,
// and errors. It also writes the HTML replay of a run ([WriteReplayPage]).
//
// [New] returns a [Report], which writes English or Chinese to an io.Writer. [Report.Result] writes a [grader.Result],
// and [Report.Error] explains why there is none. While the tests run, a [LiveProgress] shows a status line. The
// package does not inspect the terminal or read flags. The caller passes the width and the use of colors in [Options].
//
// # What a report shows
//
// Real code has several bugs, and students fix one at a time. Like a compiler, the default report therefore lists the
// problems. It explains the first one, and gives each other one a row with its place and a command. A verbose report
// explains every problem.
//
// A file is read from the top, so a report begins with the first problem. A terminal keeps only the last rows, so the
// grade command ends with that problem's code, and a block with its title, a command and the verdict.
//
// The grader can prove that a server broke a rule, but not which line is wrong. So a heading names a mistake only if it
// is proven, and the quoted code is a path to read. Hints that name a likely cause can mislead students, and the grade
// command shows at most one by default.
//
// # Untrusted text
//
// The student's program controls some of the text in a result, such as its output and its values. Control characters
// in that text are escaped, and output is quoted behind a vertical bar. So a program can neither fake a verdict nor
// control the terminal. Colors never carry information that the text lacks.
package report
