// Package verdicts reads and updates grader/testdata/verdicts.txt, which has the expected verdict on
// each program in the fixtures. It knows which changes of a verdict are regressions. It doesn't know
// how programs are built or graded, and only tests use it.
package verdicts
