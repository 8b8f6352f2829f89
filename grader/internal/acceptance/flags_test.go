package acceptance

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/corpus"
)

// By default, the tests cover every planted bug, course year and test. These flags select more or fewer of them.
var (
	seedsFlag = flag.Int("seeds", 0, "run each test of the correct servers with `N` seeds; 0 means the test's own number")
	shareFlag = flag.String("share", "1/1", "run only this share of the programs, such as 2/4")
	bugsFlag  = flag.String("bugs", "", "grade only the programs whose names contain one of these comma-separated `words`")
	update    = flag.Bool("update", false, "rewrite the expected results")
	soakFlag  = flag.Bool("soak", false, "also run the searches that take minutes")
)

// cacheDir returns the cache folder of the grade command. The tests keep their compiled modules there, so that they
// can reuse them across tests and across invocations of go test.
func cacheDir(t testing.TB) string {
	t.Helper()
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "raftlab")
}

// seedsOf returns the first seed and the number of seeds for grading a correct server. The number is the value of
// -seeds if that is set, 1 with -short, and standard otherwise. Zero means each test's own default.
func seedsOf(standard int) (first uint64, n int) {
	if testing.Short() {
		standard = 1
	}
	return *firstFlag, cmp.Or(*seedsFlag, standard)
}

// soakOnly skips a long-running test unless -soak is set.
func soakOnly(t *testing.T) {
	if !*soakFlag {
		t.Skip("needs -soak")
	}
}

// selectByFlags returns the elements of all that -bugs and -share select, and may modify all. "-share 2/4" takes every
// fourth element, starting with the second, so that all shares take about equally long.
func selectByFlags[T any](t *testing.T, all []T, name func(T) string) (list []T) {
	t.Helper()
	if *bugsFlag != "" {
		words := strings.Split(*bugsFlag, ",")
		all = slices.DeleteFunc(all, func(x T) bool {
			return !slices.ContainsFunc(words, func(w string) bool { return strings.Contains(name(x), w) })
		})
		if len(all) == 0 {
			t.Fatalf("no name contains one of %q", words)
		}
	}

	part, of := 1, 1
	if k, _ := fmt.Sscanf(*shareFlag, "%d/%d", &part, &of); k != 2 || part < 1 || part > of {
		t.Fatalf("-share: want a share such as 2/4, got %q", *shareFlag)
	}
	for i := part - 1; i < len(all); i += of {
		list = append(list, all[i])
	}
	return list
}

func selectBugs(t *testing.T, bugs []corpus.Bug) []corpus.Bug {
	t.Helper()
	return selectByFlags(t, bugs, func(b corpus.Bug) string { return b.Name })
}
