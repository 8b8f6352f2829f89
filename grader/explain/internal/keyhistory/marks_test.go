package keyhistory

import (
	"testing"

	"github.com/raftlab/raftlab/internal/check"
)

func TestOwnedByOthers(t *testing.T) {
	store := func(at int, key string, owner int, accepted bool) *storedConfig {
		return &storedConfig{key: key, owner: owner, accepted: accepted, row: &row{at: at}}
	}
	stores := []*storedConfig{
		store(10, "current", 1, true), store(20, "current", 2, true), store(30, "next", 1, false), store(40, "next", 1, true),
	}

	for at, want := range map[int]bool{5: false, 15: false, 25: true, 35: true, 45: false} {
		if got := ownedByOthers(stores, 1, at); got != want {
			t.Errorf("at %d: got %t, want %t", at, got, want)
		}
	}
}

func TestMistakeMustFitTheFailure(t *testing.T) {
	const at = 10
	for _, c := range []struct {
		kind     MistakeKind
		property check.Property
		end      int // of the failing operation
		want     bool
	}{
		{LastCopy, check.LostUpdate, 20, true},
		{LastCopy, check.ClientProgress, -1, true},
		{LastCopy, check.ExactlyOnce, 20, false},
		{AppliedTwice, check.ClientProgress, -1, false},
		{WrongRestore, check.ExactlyOnce, 20, true},
		{WrongRestore, check.ExactlyOnce, 5, false},
	} {
		r := &run{failure: Failure{Property: c.property}, failed: &operation{end: c.end}}
		if got := r.canCause(c.kind, at); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
