// Package ledger stores the history of a results folder, which is the folder in which "grade batch" keeps a class's
// submissions and grades for a semester.
//
// The history is a [Log]. Each command adds at most one [Entry], which records the command's [Input], the course file,
// and any removed students and withdrawn files. An input consists of one [File] for each argument of the command:
//
//   - A download contains students' code. It is usually the archive of a whole class from a learning management system
//     (LMS) such as Canvas, but it can also be one student's archive.
//   - A grade book is a table that was exported from the LMS.
//   - A roster file is any other table of students. It may give their submission times, teams and extensions.
//     Identifiers in the code call it a "list".
//
// The package doesn't match names to students (package roster does), and knows nothing about points.
//
// # Why a log
//
// If each command merged its input into the previous grades, the grades would depend on the order of the commands.
// Instead, every command derives the grades from scratch, from the course file and the result of [Log.Effective]. A
// later entry can withdraw or correct an earlier file, so undoing a mistake needs no code that reverses its effects.
//
// Each entry is one JSON file in the subfolder "facts". The file is named after its hash, is written atomically, and
// never changes. A command therefore takes effect completely or not at all.
//
// # Which files count
//
// Two arguments are the same file if they have the same path, or if the file moved along with the results folder
// ([Log.Paths]).
//
// Below, a "table" is a grade book or a roster file.
//
// If the instructor withdraws a file, it is treated as if it had never been passed. Tables that came with a withdrawn
// download still describe that download, and are not applied to other code.
//
// When the instructor passes a table again under the same path, these rules decide whether it is a correction, which
// replaces the earlier version retroactively:
//
//   - A table with unchanged contents corrects nothing.
//   - An edited roster file is a correction, unless it describes new submissions. That case is explained below.
//   - A plain list of names that comes with new code, and shares no student with its earlier version, is the roster of
//     another section and corrects nothing.
//   - A changed grade book is a new export and corrects nothing, unless a submission time became earlier. That shows
//     an edit by hand, so the grade book is treated like an edited roster file.
//   - A table that was merged in from another results folder can only correct tables of that folder.
//
// A table that is not a correction counts in addition to its earlier version.
//
// An edited roster file describes new submissions if it lists code, times or teams, and one of these holds:
//
//   - The same command passes new code, or a different download than last time.
//   - The newest code has no submission times yet, and the edit adds or postpones a time.
package ledger
