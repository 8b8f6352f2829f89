package wire

import (
	"math/rand"
	"testing"
)

func TestOnlyAnIntactSealedSnapshotParses(t *testing.T) {
	for seed := int64(0); seed < 500; seed++ {
		r := rand.New(rand.NewSource(seed))
		content := make([]byte, 1+r.Intn(100))
		r.Read(content)
		want := Digest{Index: uint64(r.Intn(1000)), Sum: r.Uint64()}
		sealed := want.Seal(content)
		if got, err := ParseDigest(sealed); got != want || err != nil {
			t.Fatalf("seed %d: got %v and the error %v, want %v", seed, got, err, want)
		}

		wrapped := append([]byte("header"), sealed...)
		if got, _ := FindDigest(wrapped); got != want {
			t.Fatalf("seed %d: found %v in a wrapped snapshot, want %v", seed, got, want)
		}
		changed := append([]byte(nil), sealed...)
		changed[r.Intn(len(changed))]++
		for _, damaged := range [][]byte{wrapped, changed, sealed[:r.Intn(len(sealed))]} {
			if _, err := ParseDigest(damaged); err == nil {
				t.Fatalf("seed %d: the damaged snapshot %q parses", seed, damaged)
			}
		}
	}
}
