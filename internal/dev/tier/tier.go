// Package tier tells a test how much to do. Three commands run the same test functions:
//
//	make test       passes -short, and so skips the tests that call [Long]
//	make check      also runs one [Slice] of those tests. With SLICE=all, it runs them all, as a plain "go test" does
//	make test-all   sets RAFTLAB_TEST_ALL=1, which adds the remaining cases
//
// A test that ran only before a release would become outdated unnoticed. So the slices together skip only the tests
// that need another toolchain, and the benchmarks that need input from outside the repository.
//
// # Slices
//
// The unit of a slice is a case: the outermost test or subtest that calls [Long]. A case runs with all its subtests, or
// not at all. So a test whose subtests depend on each other, or that checks their totals, must call Long itself before
// it starts them. If only the subtests call Long, each is a separate case, and must have the same name in every run.
package tier

import (
	"os"
	"sync"
	"testing"
)

// LongAttr is the key of the attribute that [Long] gives to the tests that it skips. It appears in the events of
// "go test -json", so that runtests can count these tests apart from other skips.
const LongAttr = "long"

// Long skips the test if -short is set, or if the test belongs to another slice. Each helper that compiles a student's
// server calls Long, so a new test that uses such a helper is skipped automatically. Only the smoke tests in
// grader/cli/testdata/tour and TestRunsArePinned compile servers with -short.
func Long(t testing.TB) {
	t.Helper()
	LongTable(t)
	if isInRunningCase(t.Name()) {
		return
	}

	slice, err := CurrentSlice()
	if err != nil {
		t.Fatal(err)
	}
	if !slice.Has(t.Name()) {
		skipLong(t, "a long test of another slice")
	}
	runningCases.Store(t.Name(), true)
	t.Cleanup(func() { runningCases.Delete(t.Name()) })
}

// LongTable skips the test if -short is set. Unlike [Long], it lets the test run in every slice, so that the slices
// divide its subtests. Those must call Long, and be independent of each other.
func LongTable(t testing.TB) {
	t.Helper()
	if testing.Short() {
		skipLong(t, "a long test")
	}
}

func skipLong(t testing.TB, reason string) {
	t.Helper()
	t.Attr(LongAttr, "true")
	t.Skip(reason + ": make check SLICE=all runs it")
}

// runningCases is the set of the names of the cases that have started and not ended. It is global, because a
// testing.TB gives no access to its parent.
var runningCases sync.Map

func isInRunningCase(test string) bool {
	for name := range runningCases.Range {
		if Within(test, name.(string)) {
			return true
		}
	}
	return false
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
