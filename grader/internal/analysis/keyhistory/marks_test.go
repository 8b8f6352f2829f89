package keyhistory

import (
	"testing"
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
