package compare

import (
	"flag"
	"go/format"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

var (
	onlyCompiler = flag.Bool("compiled", false, "use only wazero's compiler, not its interpreter and Node")
	firstSeed    = flag.Uint64("first", 1, "the first seed of the random programs")
	soak         = flag.Int("soak", tier.Pick(1, programsPerPack), "compare `N` more random programs")
)

// casesPerProgram is the number of generated functions (cases) in a random program.
const casesPerProgram = 100

func TestGeneratedProgramsMatchNativeGo(t *testing.T) {
	tier.Long(t)

	// A pack is a list of programs that are built into one module. wazero is known to have miscompiled a&b > 0 for
	// signed integers, so the first pack contains the conditions of that form.
	packs := [][]Program{{Conditions("int", "0"), Random(*firstSeed, casesPerProgram)}}
	var conditions []Program
	for _, integer := range Integers {
		conditions = append(conditions, Conditions(integer, "0"), Conditions(integer, "y"), Conditions(integer, "WIDE"))
	}
	packs = slices.AppendSeq(packs, slices.Chunk(conditions[1:], 16))

	engines := engines(t)
	cases := map[string]int{}
	programs := 0
	for _, pack := range tier.Cases(1, packs) {
		compareCases(t, engines, pack, cases)
		programs += len(pack)
	}

	for _, e := range engines {
		t.Logf("%s: %d programs, %d cases", e.name, programs, cases[e.name])
	}
}

// TestManyRandomPrograms stops at its first failure, so that the failure is reported before "make soak" runs out of
// time and ends the process.
func TestManyRandomPrograms(t *testing.T) {
	tier.Long(t)
	engines := engines(t)
	cases := map[string]int{}

	// TestGeneratedProgramsMatchNativeGo has the first seed.
	last := *firstSeed + uint64(*soak)
	for seed := *firstSeed + 1; seed <= last && !t.Failed(); seed += programsPerPack {
		size := min(programsPerPack, last-seed+1)
		compareCases(t, engines, randomPack(seed)[:size], cases)
		t.Logf("seeds %d to %d: cases so far: %v", seed, seed+size-1, cases)
	}
}

// programsPerPack is the number of random programs in one module.
const programsPerPack = 5

func randomPack(first uint64) (pack []Program) {
	for i := range uint64(programsPerPack) {
		pack = append(pack, Random(first+i, casesPerProgram))
	}
	return pack
}

// compareCases runs generated programs natively and on each engine, and compares the outputs. Each output line is the
// result of one generated function (case). The number of compared lines is added to cases[engine name].
func compareCases(t *testing.T, engines []engine, programs []Program, cases map[string]int) {
	native, err := RunNative(t.Context(), programs)
	if err != nil {
		t.Fatal(err)
	}

	runEverywhere(t, engines, programs, func(e engine, i int, outcome Outcome) {
		p := programs[i]
		want := slices.Collect(strings.Lines(native[i].Output))
		got := slices.Collect(strings.Lines(outcome.Output))
		if native[i].Fault != "" || len(want) != len(p.Cases) {
			t.Fatalf("%s: %d of %d cases ran natively: %s\n%s",
				p.Name, len(want), len(p.Cases), native[i].Fault, native[i].Detail)
		}
		if outcome.Fault != "" || len(got) != len(want) {
			t.Errorf("%s: %s: %d of %d cases ran: %s\n%s", e.name, p.Name, len(got), len(want), outcome.Fault, outcome.Detail)
			return
		}

		var wrong []int
		for n := range want {
			cases[e.name]++
			if got[n] != want[n] {
				wrong = append(wrong, n)
			}
		}
		if len(wrong) > 0 {
			code, _ := format.Source([]byte(p.Cases[wrong[0]]))
			t.Errorf("%s: %s: the cases %v differ from native Go. The first one is:\n%s", e.name, p.Name, wrong, code)
		}
	})
}

func TestSeedDeterminesProgram(t *testing.T) {
	if !reflect.DeepEqual(Random(1, 20), Random(1, 20)) {
		t.Error("one seed gives two programs")
	}
	if slices.Equal(Random(1, 20).Cases, Random(2, 20).Cases) {
		t.Error("two seeds give the same cases")
	}
}

// Nearly all random cases must have different results. If they didn't, for example because all of them panic early,
// the comparison with native Go would prove nothing.
func TestRandomCasesHaveDistinctResults(t *testing.T) {
	native, err := RunNative(t.Context(), []Program{Random(1, casesPerProgram)})
	if err != nil {
		t.Fatal(err)
	}

	results := map[string]bool{}
	for line := range strings.Lines(native[0].Output) {
		_, hash, _ := strings.Cut(line, ": ")
		results[hash] = true
	}
	if len(results) < casesPerProgram*95/100 {
		t.Errorf("%d cases have only %d results", casesPerProgram, len(results))
	}
}
