// Package rand replaces math/rand in a student's files that call Seed.
//
// MIT's tests run all servers in one process, where they share one stream of random numbers. Here, each server is a
// separate program. With equal seeds, all servers would always draw the same election timeouts. So this package's Seed
// mixes in a number that differs between servers.
//
// The package must export every name that math/rand exports.
package rand

//lint:file-ignore SA1019 students also call the deprecated functions of math/rand

import (
	"hash/maphash"
	"math/rand"
)

// The standard package's types.
type (
	Rand     = rand.Rand
	Source   = rand.Source
	Source64 = rand.Source64
	Zipf     = rand.Zipf
)

// Seed seeds the global generator of math/rand. It combines seed with a random number that differs
// between servers.
func Seed(seed int64) {
	var own maphash.Hash
	rand.Seed(seed ^ int64(own.Sum64()))
}

// New returns a Rand that uses src. Unlike Seed, it mixes in nothing, because sources with equal seeds also produce
// equal numbers in MIT's tests.
func New(src Source) *Rand { return rand.New(src) }

// NewSource calls rand.NewSource.
func NewSource(seed int64) Source { return rand.NewSource(seed) }

// NewZipf calls rand.NewZipf.
func NewZipf(r *Rand, s float64, v float64, imax uint64) *Zipf { return rand.NewZipf(r, s, v, imax) }

// The following functions use the global generator of math/rand.

// Int63 calls rand.Int63.
func Int63() int64 { return rand.Int63() }

// Uint32 calls rand.Uint32.
func Uint32() uint32 { return rand.Uint32() }

// Uint64 calls rand.Uint64.
func Uint64() uint64 { return rand.Uint64() }

// Int31 calls rand.Int31.
func Int31() int32 { return rand.Int31() }

// Int calls rand.Int.
func Int() int { return rand.Int() }

// Int63n calls rand.Int63n.
func Int63n(n int64) int64 { return rand.Int63n(n) }

// Int31n calls rand.Int31n.
func Int31n(n int32) int32 { return rand.Int31n(n) }

// Intn calls rand.Intn.
func Intn(n int) int { return rand.Intn(n) }

// Float64 calls rand.Float64.
func Float64() float64 { return rand.Float64() }

// Float32 calls rand.Float32.
func Float32() float32 { return rand.Float32() }

// Perm calls rand.Perm.
func Perm(n int) []int { return rand.Perm(n) }

// Shuffle calls rand.Shuffle.
func Shuffle(n int, swap func(i, j int)) { rand.Shuffle(n, swap) }

// Read calls rand.Read.
func Read(p []byte) (n int, err error) { return rand.Read(p) }

// NormFloat64 calls rand.NormFloat64.
func NormFloat64() float64 { return rand.NormFloat64() }

// ExpFloat64 calls rand.ExpFloat64.
func ExpFloat64() float64 { return rand.ExpFloat64() }
