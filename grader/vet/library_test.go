package vet_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/vet"
)

// Since Go 1.27, math/rand/v2 has a generic method, which is a syntax error for older parsers.
func TestLibraryOfANewerGo(t *testing.T) {
	code := "package rand\n\ntype Rand struct{}\n" +
		strings.Repeat("func (r *Rand) N[T any](n T) T { return n }\n", 20) +
		"func Int64N(n int64) int64 { return 0 }\n"
	lib := vet.NewLibrary(fstest.MapFS{
		"math/rand/v2/rand.go":  {Data: []byte(code)},
		"math/rand/v2/later.go": {Data: []byte("package rand\n\nenum Kind { Fast }\n")},
	})

	pkg, err := lib.Import("math/rand/v2")
	if err != nil || pkg.Scope().Lookup("Int64N") == nil {
		t.Errorf("expected a package with Int64N, found %v, %v", pkg, err)
	}
}
