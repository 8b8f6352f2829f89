// Package tier tells a test how much to do. Three commands run the same test functions:
//
//	make test       passes -short, and so skips the tests that call [Long]
//	make check      runs every test with at least one case, as a plain "go test" does
//	make test-all   sets RAFTLAB_TEST_ALL=1, which adds the remaining cases
//
// A test that ran only before a release would become outdated unnoticed. So "make check" skips only the tests that
// need another toolchain, and the benchmarks that need input from outside the repository.
package tier

import (
	"os"
	"testing"
)

// LongAttr is the key of the attribute that [Long] gives to the tests that it skips. It appears in the events of
// "go test -json", so that "make test" can count these tests apart from other skips.
const LongAttr = "long"

// Long skips the test if -short is set. Each helper that compiles a student's server calls Long, so a new test that
// uses such a helper is skipped automatically. Only the smoke tests in grader/cli/testdata/tour and
// TestRunsArePinned compile servers with -short.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Attr(LongAttr, "true")
		t.Skip("a long test: make check runs it")
	}
}

// OtherToolchain skips the test except in "make test-all". It is for tests that build grade with another toolchain
// configuration, such as another architecture, because little of Go's build cache applies to such a build.
func OtherToolchain(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("needs another toolchain configuration: make test-all runs it")
	}
}

// All reports whether the tests run with all their cases and seeds. It reads the environment, because a flag would
// have to be defined in every package, and in the website's tests.
func All() bool { return os.Getenv("RAFTLAB_TEST_ALL") == "1" }

// Cases returns the first n cases, or all of them in "make test-all". Use it where further cases are more examples of
// the same behavior. If each case guards different code, run them all, and make them cheap.
func Cases[T any](n int, cases []T) []T {
	if n < 1 {
		panic("tier.Cases: every test must run with at least one case")
	}
	if All() {
		return cases
	}
	return cases[:min(n, len(cases))]
}

// Pick returns `usual`, or `all` in "make test-all". Typical values are numbers of seeds, and patterns for a lab's
// tests.
func Pick[T any](usual, all T) T {
	if All() {
		return all
	}
	return usual
}
