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

// These flags make the tests do more or less work, or rewrite their expected results. By default, the tests cover
// every planted bug and course year.
var (
	seedsFlag = flag.Int("seeds", 0, "run each test of the correct servers with `N` seeds; 0 means the test's own number")
	shareFlag = flag.String("share", "1/1", "run only this share of the programs, such as 2/4")
	bugsFlag  = flag.String("bugs", "", "grade only the programs whose names contain one of these comma-separated `words`")
	update    = flag.Bool("update", false, "rewrite the expected results")
	soakFlag  = flag.Bool("soak", false, "also run the searches that take minutes")
)

// cacheDir returns the cache folder of the grade command. Compiled programs are stored there, so that other tests and
// later invocations of go test can reuse them.
func cacheDir(t testing.TB) string {
	t.Helper()
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "raftlab")
}

// seedsOf returns the first seed and the number of seeds for grading a correct server. The number is normally
// `standard`, where 0 lets each of the lab's tests use its default. The flag -short reduces the number to 1, and the
// flag -seeds overrides both.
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

// selectByFlags filters a list by the flags -bugs and -share, and may modify the input slice.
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
	for _, x := range all {
		if inShare(name(x), part, of) {
			list = append(list, x)
		}
	}
	return list
}

// inShare reports whether a name belongs to a share such as 2/5. As in the Makefile, its length decides, so that adding
// a program moves no other program to another share.
func inShare(name string, part, of int) bool {
	return len(name)%of == part%of
}

func selectBugs(t *testing.T, bugs []corpus.Bug) []corpus.Bug {
	t.Helper()
	return selectByFlags(t, bugs, func(b corpus.Bug) string { return b.Name })
}

func TestEveryProgramIsInOneShare(t *testing.T) {
	const shares = 5
	all := fixtures(t)
	count := make(map[string]int)
	for part := 1; part <= shares; part++ {
		for _, f := range all {
			if inShare(f.name, part, shares) {
				count[f.name]++
			}
		}
	}
	for _, f := range all {
		if count[f.name] != 1 {
			t.Errorf("%s is in %d shares", f.name, count[f.name])
		}
	}
}
