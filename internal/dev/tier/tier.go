// Package tier keeps slow tests out of "make test", which runs "go test -short". They run in "make test-all" instead.
package tier

import "testing"

// Long skips the test if -short is set. Each helper that compiles a student's server calls Long, so a new test that
// uses such a helper is skipped automatically. Only the smoke tests in cmd/grade/testdata/tour compile servers with
// -short.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("a long test: make test-all runs it")
	}
}
