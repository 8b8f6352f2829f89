package acceptance

import (
	"cmp"
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// These flags make the tests do more or less work, or rewrite their expected results.
var (
	seedsFlag = flag.Int("seeds", 0, "run each test of the correct servers with `N` seeds; 0 means the test's own number")
	bugsFlag  = flag.String("bugs", "", "grade only the programs whose names contain one of these comma-separated `words`")
	update    = golden.Update
	soakFlag  = flag.Bool("soak", false, "run the searches on all programs, instead of one")
)

// seedsOf returns the first seed and the number of seeds for grading a correct server. The number is normally
// `standard`, where 0 lets each of the lab's tests use its default. The flag -short reduces the number to 1, and the
// flag -seeds overrides both.
func seedsOf(standard int) (first uint64, n int) {
	if testing.Short() {
		standard = 1
	}
	return *firstFlag, cmp.Or(*seedsFlag, standard)
}

// selectPrograms returns the programs that the flag -bugs selects. Without the flag, it returns all programs if
// `whole` is set, and otherwise those that `usual` names.
func selectPrograms(t *testing.T, all []fixture, whole bool, usual ...string) []fixture {
	t.Helper()
	if *bugsFlag != "" {
		words := strings.Split(*bugsFlag, ",")
		list := filter(all, func(f fixture) bool {
			return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(f.name, w) })
		})
		if len(list) == 0 {
			t.Fatalf("no name contains one of %q", words)
		}
		return list
	}
	if whole {
		return all
	}

	list := filter(all, func(f fixture) bool { return slices.Contains(usual, f.name) })
	if len(list) == 0 || len(list) != len(usual) {
		t.Fatalf("found only %d of the programs %q", len(list), usual)
	}
	return list
}

// narrowTo returns a pattern for the named tests of a lab, or for all its tests in "make test-all". `tests` is a
// regular expression for whole names, such as "election/.*|agreement/basic".
func narrowTo(tests string) *regexp.Regexp {
	return tier.Pick(regexp.MustCompile("^("+tests+")$"), nil)
}
