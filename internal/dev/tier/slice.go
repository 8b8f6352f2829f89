package tier

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
)

// "make check" describes its slice in these environment variables.
const (
	SliceEnv    = "RAFTLAB_SLICE"    // such as "2/5". If it is empty or "all", every case runs
	CommitEnv   = "RAFTLAB_COMMIT"   // the hash of the commit under test
	FailuresEnv = "RAFTLAB_FAILURES" // the file in which runtests lists the tests that failed last
)

// A Slice is one of Count parts into which a commit divides the cases. Each commit divides them differently, so that a
// machine that always runs the first slice gets to all cases over time.
type Slice struct {
	Number, Count int // Number starts at 1
	Commit        string

	// Failures lists the tests that failed last. Every slice has their cases, because otherwise the commit that repairs
	// a test would usually not run it.
	Failures []Failure
}

// CurrentSlice returns the slice that the environment describes.
func CurrentSlice() (Slice, error) {
	value := os.Getenv(SliceEnv)
	if value == "" || value == "all" {
		return Slice{Number: 1, Count: 1}, nil
	}

	s := Slice{Commit: os.Getenv(CommitEnv)}
	_, err := fmt.Sscanf(value+"\n", "%d/%d\n", &s.Number, &s.Count)
	if err != nil || s.Number < 1 || s.Number > s.Count {
		return Slice{}, fmt.Errorf(`%s must be "all", or a slice's number and the number of slices, such as 2/5, got %q`,
			SliceEnv, value)
	}
	s.Failures, err = ReadFailures(os.Getenv(FailuresEnv))
	return s, err
}

// Has reports whether the slice has the named case.
func (s Slice) Has(name string) bool {
	// A failure may lie within a case, or around several, if a table fails its own check of the totals. A case doesn't
	// know its package, so a test of the same name in another package is repeated too.
	failed := slices.ContainsFunc(s.Failures, func(f Failure) bool {
		return Within(f.Test, name) || Within(name, f.Test)
	})
	if failed {
		return true
	}

	hash := sha256.Sum256([]byte(s.Commit + " " + name))
	return binary.BigEndian.Uint64(hash[:])%uint64(s.Count) == uint64(s.Number-1)
}

// Within reports whether `test` is the test `outer` or one of its subtests.
func Within(test, outer string) bool {
	return test == outer || strings.HasPrefix(test, outer+"/")
}

// A Failure names a test that failed, and has not passed since.
type Failure struct{ Package, Test string }

// String returns the failure's line in the file of failures.
func (f Failure) String() string { return f.Package + " " + f.Test }

// ReadFailures reads a file with a line for each failure. If the file doesn't exist, there are no failures.
func ReadFailures(file string) ([]Failure, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	var failures []Failure
	for line := range strings.Lines(string(text)) {
		if pkg, test, ok := strings.Cut(strings.TrimSuffix(line, "\n"), " "); ok {
			failures = append(failures, Failure{pkg, test})
		}
	}
	return failures, nil
}
