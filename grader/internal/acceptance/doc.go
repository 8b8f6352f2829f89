// Package acceptance has the tests that grade whole programs with the built-in labs: the table of
// verdicts, the years of the course, hunts and explanations. They use only the exported API of package
// grader. The programs are in grader/testdata.
package acceptance
