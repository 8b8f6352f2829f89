// Package skips has tests that end in each way except failure. The comments show how runtests counts them with -short.
package skips

import (
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

func pass(*testing.T)   {}
func long(t *testing.T) { tier.Long(t) }
func skip(t *testing.T) { t.Skip("a long test: make check SLICE=all runs it") } // only tier.Long makes a test long

func TestPass(t *testing.T) { pass(t) } // 1 passed
func TestLong(t *testing.T) { long(t) } // 1 long

// 2 passed, 1 long
func TestOneSubtestPasses(t *testing.T) {
	t.Run("first", pass)
	t.Run("second", long)
}

// 2 skipped
func TestSubtestIsSkipped(t *testing.T) { t.Run("only", skip) }

// 2 long, 1 skipped
func TestSubtestsAreLongOrSkipped(t *testing.T) {
	t.Run("name/with/slashes", long)
	t.Run("second", skip)
}

// 3 long, 1 skipped
func TestNestedSubtestIsLong(t *testing.T) {
	t.Run("outer", func(t *testing.T) {
		t.Parallel()
		t.Run("inner", long)
	})
	t.Run("second", skip)
}
