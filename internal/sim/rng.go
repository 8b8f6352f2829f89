package sim

import (
	"crypto/sha256"
	"encoding/binary"
	"math/bits"
	"math/rand/v2"
)

// RNG generates the simulation's random numbers with ChaCha8, for two reasons. The output of ChaCha8 is specified
// (c2sp.org/chacha8rand), so new Go releases do not change trace hashes. And ChaCha8 is cryptographic, so a server
// cannot predict future delays and losses from the ones that it observed.
type RNG struct{ r *rand.ChaCha8 }

// NewRNG returns a generator for a seed. One seed yields many independent sequences of numbers, and `stream` selects
// one of them. The ChaCha8 key is a hash of seed and stream, so the output reveals neither the seed nor the other
// streams.
func NewRNG(seed, stream uint64) *RNG {
	b := []byte("raftlab stream 1")
	b = binary.BigEndian.AppendUint64(b, seed)
	b = binary.BigEndian.AppendUint64(b, stream)
	return &RNG{rand.NewChaCha8(sha256.Sum256(b))}
}

// Uint64 returns 64 random bits.
func (r *RNG) Uint64() uint64 { return r.r.Uint64() }

// N returns a random number in [0, n), or 0 if n < 1.
func (r *RNG) N(n int64) int64 {
	if n < 1 {
		return 0
	}
	hi, _ := bits.Mul64(r.Uint64(), uint64(n))
	return int64(hi)
}

// Between returns a random time in [lo, hi].
func (r *RNG) Between(lo, hi Time) Time {
	if hi <= lo {
		return lo
	}
	return lo + Time(r.N(int64(hi-lo)+1))
}

// Chance returns true with probability p.
func (r *RNG) Chance(p float64) bool {
	if p <= 0 {
		return false
	}
	// Use 53 random bits, which a float64 holds exactly.
	return float64(r.Uint64()>>11) < p*(1<<53)
}

// Shuffle permutes n elements, using swap.
func (r *RNG) Shuffle(n int, swap func(i, j int)) {
	for i := n - 1; i > 0; i-- {
		swap(i, int(r.N(int64(i)+1)))
	}
}
