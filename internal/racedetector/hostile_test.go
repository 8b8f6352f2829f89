package racedetector

// These tests check that the detector neither panics nor hangs if the student's program corrupts its own memory.

import (
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// noise imitates a server's memory that unsafe code overwrote. Its words are random numbers, or look like valid
// pointers, return addresses or the kind bytes of type descriptors.
type noise []byte

const noiseSize = 1 << 10

func newNoise(r *rand.Rand, sites []site) (n noise) {
	kinds := []reflect.Kind{reflect.Struct, reflect.Slice, reflect.Pointer, reflect.Array, reflect.Map}
	for len(n) < noiseSize {
		word := uint64(r.IntN(noiseSize) &^ (wordSize - 1))
		switch choice := r.IntN(8); {
		case choice == 0:
			word = uint64(r.Uint32())
		case choice < 3 && sites != nil:
			word = uint64(sites[r.IntN(len(sites))].Last + 1)
		}
		n = binary.LittleEndian.AppendUint64(n, word|uint64(kinds[r.IntN(len(kinds))])<<56)
	}
	return n
}

func (n noise) Read(address, size uint32) []byte {
	if uint64(address)+uint64(size) > uint64(len(n)) {
		return nil
	}
	return n[address : address+size]
}

// A noisyServer is a fake server. It keeps the callback through which a real server would report memory accesses to
// the detector, so that a test can call it directly.
type noisyServer struct {
	sim.Server
	probe host.Probe
}

func (s *noisyServer) SetProbe(p host.Probe) { s.probe = p }
func (s *noisyServer) StackPointer() uint32  { return noiseSize / 2 }
func (s *noisyServer) Printed() uint64       { return 0 }

func testHostileMemory(t *testing.T, s testProgram) {
	var hooked []int
	for i, site := range s.sites {
		if site.hook != nil && site.Callee == nil {
			hooked = append(hooked, i)
		}
	}

	described := 0
	for seed := range uint64(40) {
		report := s.Check(func(wrap func(sim.Factory) sim.Factory, _ func() bool) {
			r := rand.New(rand.NewPCG(seed, 0))
			server := new(noisyServer)
			memory := newNoise(r, s.sites)
			d := wrap(func(int, int, uint64) sim.Server { return server })(0, 0, 0).(*watchedServer).detector

			// The detector ignores a goroutine until it sees the go statement that creates it, and random input rarely
			// looks like a go statement. So mark every possible goroutine as created.
			for g := uint32(0); g < noiseSize; g += wordSize {
				d.taskOf(g).isRuntime = false
			}

			// Call the detector with random arguments until it has used up its 300,000 units of work, and removes the
			// callback.
			for server.probe != nil {
				number := r.IntN(len(s.sites))
				if r.IntN(4) == 0 {
					number = hooked[r.IntN(len(hooked))]
				}
				server.probe(memory, number, r.Uint32N(noiseSize)&^(wordSize-1), r.Uint32N(noiseSize+64)&^(wordSize-1))
			}
		}, 300_000)

		described += len(report.Races)
		if !report.Cut || len(report.Races) > maxConflicts {
			t.Errorf("seed %d: cut is %v, with %d races", seed, report.Cut, len(report.Races))
		}
	}

	if described == 0 {
		t.Error("the noise has never reached the code that describes a race")
	}
}

func TestSearchInHostileMemoryIsLimited(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		s := pathSearch{memory: memory{newNoise(r, nil)}, target: r.Uint32N(4 * noiseSize)}
		v, _ := s.findFrom([]value{{address: wordSize, typ: 2 * wordSize}}, func(string) bool { return true })
		if len(v.path) > 2*maxDepth+1 || s.visits > maxVisits+(maxDepth+1)*maxFields {
			t.Errorf("seed %d: a path of %d fields after %d visits", seed, len(v.path), s.visits)
		}
	}
}
