// Package tier keeps slow tests out of make test, which runs go test -short. docs/testing.md describes the tiers.
package tier

import "testing"

// Long skips a test with -short. Each function that compiles a server for a test calls it, so a new test of that
// kind is long by default. Only the tour in cmd/grade compiles servers with -short.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("a long test: make test-all runs it")
	}
}
