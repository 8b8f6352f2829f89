// Package acceptance contains the end-to-end tests of the grader. They compile whole programs, grade them with the
// built-in labs, and check the verdicts and the explanations. They use only the exported API of package grader.
//
// # Programs
//
// The programs are in grader/testdata, whose README describes each folder. The comments call it testdata. The tests
// use these terms:
//
//   - A planted bug is a small edit that breaks a correct program on purpose.
//   - A fixture is a correct, unfinished or buggy program with a row in the table of verdicts, testdata/verdicts.txt.
//     programs_test.go lists all fixtures.
//   - A case is a program in testdata/cases that was written for a particular Go test. It needs no row in the table.
//   - A checkout is a copy of the repository of MIT's course, in the layout of one course year (package solutions).
//
// Most Go tests fill in the struct `setup` (setup_test.go) with a program, a lab, and the lab's tests to run. Compiling
// a program is slow, so -short skips every test that does it. Package tier describes which cases run when.
// Searches run on one program, or on all with -soak.
//
// # What the tests check
//
// The central test is TestVerdicts (verdicts_test.go). It checks that correct programs pass and that planted bugs are
// found. The correct programs have many different designs, because a false positive is the worst mistake that a grader
// can make. A bug's row names the test and the seed that find the bug, so checking the row takes a single run.
// TestRunsArePinned (package pinned) runs even with -short, and tells when that table must be repeated.
//
// An explanation must also be true. statements_test.go checks the events and the evidence in a report, and
// sentences_test.go checks the cause. Both read the simulator's trace themselves, and don't call the code that wrote
// the explanation.
//
// Known bugs with fixed seeds can make a lab look better than it is. Therefore rates_test.go varies the seeds,
// mutants_test.go generates bugs automatically, benchmark_set_test.go grades bugs that are hidden from the lab's
// authors, and coverage_test.go records which cases of the Raft protocol the lab reaches.
package acceptance
