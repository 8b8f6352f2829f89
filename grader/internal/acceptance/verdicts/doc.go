// Package verdicts reads and updates the table of verdicts, grader/testdata/verdicts.txt, which lists the expected
// grading result of each test program. Only tests use the package. It knows nothing about building or grading
// programs.
//
// A [Table] has one [Row] for each program. A passing row lists the points of each part of the lab. The row of a
// planted bug names the test, the seed and the violated property, followed by the source line and the diagnosis rule
// in the report:
//
//	correct/kv           passes  30 40 30
//	bugs/vote-not-saved  fails   persistence/crash_points 2 Election Safety @ raft/election.go:41 (vote-lost)
//
// If the report marks a statement, "▶" follows with its line and its verb, as in "▶ raft/election.go:41 assigns".
//
// The table is generated, but regenerating it must not hide a regression. [Table.Update] therefore refuses to record
// that a bug is no longer found, or that a correct program fails. A person must write such a row by hand, and add "#"
// and the reason.
package verdicts
