package host

import "github.com/raftlab/raftlab/internal/sim"

// Streams of random numbers that are derived from the server's seed.
const (
	streamProgram = 1 // numbers that the program reads
	streamPreempt = 2 // numbers that decide where goroutines are preempted
)

// random generates the random numbers that a program reads. It uses splitmix64, which is easy to implement in
// JavaScript too. A program can reconstruct the generator's initial state from the output, but not the server's seed,
// because sim.NewRNG uses a one-way function.
type random uint64

// newRandom returns the generator of a server with the given seed.
func newRandom(seed uint64) random { return random(sim.NewRNG(seed, streamProgram).Uint64()) }

func (r *random) next() uint64 {
	*r += 0x9e3779b97f4a7c15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}
