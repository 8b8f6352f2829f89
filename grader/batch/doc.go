// Package batch grades many untrusted submissions, over a whole semester. A results folder stores what
// each command was given, and one record for each distinct submission. Grades and all other files are
// derived from these, so commands can be repeated, interrupted and run at the same time.
//
//	class.go, roster.go      find the submissions and tables in a command's arguments
//	admit.go, run.go         add them to the folder, and grade what has no record
//	clones.go                reads the submitted commits of Git repositories
//	withdraw.go, erase.go    take back a file, and erase a student
//	facts.go                 derives the state of the folder
//	grades.go, final.go      apply the course file, with corrections.go and extensions.go
//	report.go                writes the files
//	upload.go                fills in grade books; uploadhistory.go finds the grades that were edited there
//	taken.go                 says what each file was taken for
//	notes.go                 lists what needs a decision, from effects.go, guesses.go and falls.go
//
// Its internal packages read untrusted archives (intake), limit processes (confine), store facts (ledger),
// decide who is who (roll), count late days (policy) and find copies (similar). None of them builds or runs
// a submission.
//
// Start with [Run] and [Report]. [Serve] runs in the process that grades.
package batch
