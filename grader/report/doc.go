// Package report renders a grading as text for students: its progress, its points, the explanations of its failures,
// and errors. It also writes the HTML replay of a run ([WriteReplayPage]).
//
// [New] returns a [Report], which writes English or Chinese to an io.Writer. [Report.Result] writes a [grader.Result],
// and [Report.Error] explains why there is none. While the tests run, a [LiveProgress] shows a status line. The
// package does not inspect the terminal or read flags. The caller passes the width and the use of colors in [Options].
//
// # What a report shows
//
// Real code has several bugs, and only a repair can tell whether two failures share one. So the default report lists
// failures and counts no bugs. It explains the first row, and gives each other one a sentence and a command. Warnings
// follow the failures. A verbose report explains every row.
//
// A file is read from the top, so a report begins with the first row. A terminal keeps only its last lines, so the
// grade command ends with that row's code, and then its words: what the check saw, what went wrong, the hint, the next
// command and the verdict.
//
// A guess would look like knowledge, so a report leaves out what it doesn't know. It always shows the check's message.
// It names a mistake only if that is proven, and marks or cites a line only if it is a [grader.Place]. The label
// next to that line says what it did. The grader can't prove which line to edit, so the other code is a path to read.
//
// # Untrusted text
//
// The student's program controls some of the text in a result, such as its output and its values. Control characters
// in that text are escaped, and output is quoted behind a vertical bar. So a program can neither fake a verdict nor
// control the terminal. Colors never carry information that the text lacks.
package report
