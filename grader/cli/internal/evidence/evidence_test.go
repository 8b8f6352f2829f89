package evidence

import (
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var test = Series{Seeds, "p/a"}

func passed(first, last uint64) (r Record) {
	r.Add(Passed, test, first, last)
	return r
}

func stored(s Store) Set {
	r := s.Read()
	return r.Set(Passed, test)
}

func TestSetCountsEachNumberOnce(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		base := []uint64{0, math.MaxUint64 - 63}[seed%2] // --seed accepts any number
		var set Set
		want := map[uint64]bool{}
		for range rng.IntN(20) {
			first, n := base+rng.Uint64N(60), 1+rng.Uint64N(5)
			set = set.with(first, first+n-1)
			for i := range n {
				want[first+i] = true
			}
		}

		for i := range uint64(64) {
			if set.Has(base+i) != want[base+i] || set.Len() != len(want) {
				t.Fatalf("seed %d: got %v, want %v", seed, set, want)
			}
		}
		for i := 1; i < len(set); i++ {
			if set[i].First-set[i-1].Last < 2 {
				t.Fatalf("seed %d: spans touch in %v", seed, set)
			}
		}
	}
}

func TestCommandsAtOnceNeitherLoseNorDoubleRuns(t *testing.T) {
	s := Open(t.TempDir(), "key")
	var writers sync.WaitGroup
	for w := range uint64(4) {
		writers.Go(func() {
			for n := range uint64(30) {
				s.Add(passed(20*w+n, 20*w+n)) // a third of the runs are also the next writer's
			}
		})
	}
	writers.Wait()

	if d := cmp.Diff(Set{{0, 89}}, stored(s)); d != "" {
		t.Error(d)
	}
	s.Add(passed(0, 0))
	if files := s.files(); len(files) != 1 {
		t.Errorf("the next writer leaves the files %v, want one", files)
	}
}

func TestKillsAndDamageNeverInflateTheCount(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 0))
		s := Open(t.TempDir(), "key")
		write := func(file string, data []byte) {
			if err := os.WriteFile(file, data, 0o666); err != nil {
				t.Fatal(err)
			}
		}

		var truth Set
		for range 15 {
			before, earlierFiles := stored(s), contents(t, s)
			first := rng.Uint64N(100)
			last := first + rng.Uint64N(5)
			truth = truth.with(first, last)
			s.Add(passed(first, last))
			if want := before.with(first, last); !cmp.Equal(stored(s), want) {
				t.Fatalf("seed %d: got %v, want %v", seed, stored(s), want)
			}

			files := s.files()
			file := files[rng.IntN(len(files))]
			data := contents(t, s)[file]
			switch fault := rng.IntN(5); {
			case fault == 0: // killed before it deleted the merged files
				for file, data := range earlierFiles {
					write(file, data)
				}
			case fault == 1: // killed while it wrote the next file
				write(filepath.Join(s.dir, "new-1"), data[:len(data)/2])
			case fault == 2:
				write(file, data[:rng.IntN(len(data)+1)])
			case fault == 3 && len(data) > 0:
				data[rng.IntN(len(data))] ^= 1 << rng.IntN(8)
				write(file, data)
			}

			for _, span := range stored(s) {
				if !cmp.Equal(truth.with(span.First, span.Last), truth) {
					t.Fatalf("seed %d: the store has %v, but only %v have run", seed, stored(s), truth)
				}
			}
		}
	}
}

func contents(t *testing.T, s Store) map[string][]byte {
	files := map[string][]byte{}
	for _, file := range s.files() {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		files[file] = data
	}
	return files
}

func TestAnotherKeyStartsAgain(t *testing.T) {
	dir := t.TempDir()
	Open(dir, "before").Add(passed(1, 9))
	if got := stored(Open(dir, "after")); got != nil {
		t.Errorf("got %v, want no runs", got)
	}
}

func TestUnwritableCacheKeepsNothing(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, s := range []Store{{}, Open(filepath.Join(file, "folder"), "key")} {
		s.Add(passed(1, 9))
		if got := stored(s); got != nil {
			t.Errorf("%v has the runs %v, want none", s, got)
		}
	}
}
