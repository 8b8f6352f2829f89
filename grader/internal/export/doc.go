// Package export writes gradings in the formats of other tools: JUnit XML, Gradescope, GitHub Classroom, Classroom 50,
// the annotations and job summary of GitHub Actions, and Markdown. It also writes two web pages: a student's feedback,
// and the instructor's class report.
//
// [Of] converts a result to a [Sheet], which holds the grading of one submission as plain strings and numbers. Every
// format is written from sheets, so the writers don't need to know how a verdict is reached. [ClassOf] summarizes the
// sheets of a whole class. The caller decides where the output goes.
//
// Any text in a Sheet may come from a student's program. Each writer escapes such text, so that it can neither break
// the format nor fake a result. The tests check this with hostile text in every field.
package export
