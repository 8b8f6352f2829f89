package host

import (
	"math/bits"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// unmix inverts the output function of the random number generator splitmix64. Given a number that the generator
// returned, it computes the generator's state at that point.
func unmix(z uint64) uint64 {
	z ^= z>>31 ^ z>>62
	z *= 0x319642b2d24d8ec3 // the inverse of 0x94d049bb133111eb
	z ^= z>>27 ^ z>>54
	z *= 0x96de1b173f119089 // the inverse of 0xbf58476d1ce4e5b9
	return z ^ z>>30 ^ z>>60
}

// From a random number, a student's program can compute the initial state of its generator. That state must not reveal
// the server's seed, or the separate seed that decides where goroutines are preempted.
func TestRandomNumbersDoNotRevealSeed(t *testing.T) {
	gamma := uint64(0x9e3779b97f4a7c15) // splitmix64 adds this to its state for each number
	for seed := uint64(1); seed <= 1000; seed++ {
		first := newRandom(seed)
		r := first
		r.next()
		if uint64(first) == seed || first == newRandom(seed+1) {
			t.Fatalf("seed %d: the stream begins with %#x", seed, first)
		}

		drawn := r.next()
		begin := unmix(drawn) - 2*gamma
		if begin != uint64(first) {
			t.Fatalf("seed %d: computed the initial state %#x, want %#x: unmix is wrong", seed, begin, first)
		}

		// Attack the seed as a student's program could: run splitmix64 backward from each value that the program can
		// learn. That would succeed if the values were derived from the seed with splitmix64.
		preempt := Frame(&sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{}}, seed).D
		for _, known := range []uint64{drawn, begin, begin - gamma, preempt} {
			for _, stream := range []uint64{0, streamProgram, streamPreempt} {
				named := bits.RotateLeft64(stream*gamma, 31)
				guesses := []uint64{
					known, unmix(known), unmix(known) - gamma,
					unmix(unmix(known)-gamma^named) - gamma, unmix(known^named) - gamma,
				}
				for _, guess := range guesses {
					if guess == seed || (guess == preempt && known != preempt) {
						t.Fatalf("seed %d: %#x leads to %#x", seed, known, guess)
					}
				}
			}
		}
	}
}
