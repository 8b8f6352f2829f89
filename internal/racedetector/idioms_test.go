package racedetector

// These tests add the concurrency idioms in testdata to a correct Raft server. The idioms in clean.go are properly
// synchronized, those in racy.go have races, and those in greedy.go exhaust the detector's limits.

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/goruntime"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
)

// These constants are cluster sizes. The function tryIdioms in testdata chooses the idioms to run by the size of the
// cluster, so one compiled program serves all tests.
const (
	clean = iota + 3
	racy
	spinning
	manyClocks
	muchMemory
)

func exactly(name string) string { return "^" + regexp.QuoteMeta(name) + "$" }

func TestIdioms(t *testing.T) {
	files := readFolders(fixtures + "correct")
	for name, f := range readFolders("testdata") {
		files["raft/"+name] = f
	}

	// Add a variable `made` that Make writes, and that three methods read without a lock. These accesses are ordered
	// only by the happens-before edge from the end of Make to later calls.
	replace(t, files["raft/raft.go"], `\treturn rf\n`, "\ttryIdioms(len(peers), me)\n\tmade = true\n$0")
	replace(t, files["raft/raft.go"], `func \(rf \*Raft\) (GetState|Start|Snapshot)\(.*\n`, "$0\tuse(made)\n")
	replace(t, files["raft/raft.go"], `\z`, "var made bool\n")
	s := compile(t, raftSource(files))

	for _, test := range []struct {
		name string
		run  func(*testing.T, testProgram)
	}{
		{"clean ones have no race", testClean}, {"each edge is needed", testEdges}, {"racy ones have their race", testRacy},
		{"the run stays the same", testSameRun}, {"greedy ones meet a limit", testLimits},
		{"an unknown release turns the check off", testUnknownRelease}, {"hostile memory does no harm", testHostileMemory},
	} {
		t.Run(test.name, func(t *testing.T) {
			s.t = t
			test.run(t, s)
		})
	}
}

func testClean(t *testing.T, s testProgram) {
	for seed := range uint64(9) {
		if r := s.check(scenario{servers: clean, seed: seed}); r.Races != nil || r.Cut {
			t.Errorf("seed %d: %+v", seed, r)
		}
	}
}

// testEdges checks that the race-free code in testdata/clean.go uses every kind of synchronization. The detector
// observes each kind through a hook on a function such as Lock. With any one hook disabled, it must wrongly report a
// race.
func testEdges(t *testing.T, s testProgram) {
	findsRace := func(s testProgram) bool {
		return slices.ContainsFunc([]uint64{0, 1, 2}, func(seed uint64) bool {
			return s.runPass(scenario{servers: clean, seed: seed}, nil).conflicts != nil
		})
	}

	for _, name := range []string{
		goruntime.Sweep, goruntime.Makechan, goruntime.Chansend, goruntime.Chanrecv, goruntime.Closechan, goruntime.Select,
		goruntime.SetTimer, goruntime.RunTimer, goruntime.CondWait, goruntime.CondOne, goruntime.CondAll,
		goruntime.PoolGet, goruntime.PoolPut, goruntime.CoroStart, goruntime.CoroSwitch, goruntime.CoroLeave,
		kitMutex + "Lock", kitMutex + "TryLock", kitMutex + "Unlock", kitRWMutex + "Lock", kitRWMutex + "TryLock",
		kitRWMutex + "Unlock", kitRWMutex + "RLock", kitRWMutex + "TryRLock", kitRWMutex + "RUnlock", kitLoop,
		"sync/atomic.LoadInt32", "sync/atomic.StoreInt32", "sync/atomic.AddInt64", "sync/atomic.CompareAndSwapInt32",
		"sync/atomic.LoadPointer",
	} {
		if !findsRace(s.withoutHooks(exactly(name))) {
			t.Errorf("no idiom needs the hook of %s", name)
		}
	}

	// Libraries use Go's own mutexes, whose Lock and Unlock the detector doesn't watch. Watching the atomics and
	// semaphores inside a mutex must be enough. To test that, also stop watching the methods of the grader's mutexes
	// (kit/sync), which the test program uses.
	plain := s.withoutHooks("^kit/sync")
	if findsRace(plain) {
		t.Error("Go's own locks don't order the idioms")
	}
	for _, name := range []string{goruntime.Semacquire, goruntime.Semrelease} {
		if !findsRace(plain.withoutHooks(exactly(name))) {
			t.Errorf("no idiom needs the hook of %s", name)
		}
	}

	// A go statement happens before the new goroutine. We can't disable that hook, because the detector would then
	// ignore all goroutines. So erase only the ordering, by clearing the new goroutine's vector clock. Word 4 of args
	// is the new goroutine.
	orphans := s.withoutHooks()
	for i, site := range orphans.sites {
		if s.nameAt(site.First) == goruntime.Newproc1 {
			orphans.sites[i].hook = func(d *detector, t *task, args uint32) {
				d.onGoroutineCreated(t, args)
				clear(d.taskOf(d.word(args, 4)).clock)
			}
		}
	}
	if !findsRace(orphans) {
		t.Error("no idiom needs the edge of the go statement")
	}
}

// testRacy expects a race in each line of racy.go that ends with the comment "want VARIABLE".
func testRacy(t *testing.T, s testProgram) {
	found := s.check(scenario{servers: racy}).Races
	for i, line := range strings.Split(string(readFolders("testdata")["racy.go"].Data), "\n") {
		_, variable, wanted := strings.Cut(line, "// want ")
		here := slices.DeleteFunc(slices.Clone(found), func(r Race) bool { return !r.HasLine("raft/racy.go", i+1) })
		isExact := func(r Race) bool {
			a := r.Accesses[0]
			b := r.Accesses[1]
			if channel, onlyClose := strings.CutPrefix(variable, "close "); onlyClose {
				return r.Variable == channel && a.At.Line == i+1 && a.Write && a.onChannel && b.onChannel && !b.Write
			}
			return r.Variable == variable && a.At.Line == i+1 && b.At.Line == i+1 && !a.Near && !b.Near
		}
		if wanted && !slices.ContainsFunc(here, isExact) {
			t.Errorf("racy.go:%d: want a race on %s, got %+v", i+1, variable, here)
		}
	}

	if again := s.check(scenario{servers: racy}).Races; !reflect.DeepEqual(found, again) {
		t.Error("the same run has other races")
	}
}

// testSameRun checks that a run has the same simulator events with and without race detection.
func testSameRun(t *testing.T, s testProgram) {
	plain := s.withModule(s.built.Wasm, false)
	never := func() bool { return false }
	for _, sc := range []scenario{{servers: clean, seed: 1}, {servers: clean, seed: 2}, {servers: racy, seed: 2}} {
		p := &pass{Program: s.Program, workLeft: ampleWork, seen: map[[2]origin]bool{}}
		if s.run(sc, p.wrap, never) != plain.run(sc, func(f sim.Factory) sim.Factory { return f }, never) {
			t.Errorf("%+v: the probes have changed the run", sc)
		}
	}
}

// testLimits checks that the detector stays within its limits on work and memory.
func testLimits(t *testing.T, s testProgram) {
	for name, servers := range map[string]int{"probes in a step": spinning, "memory for clocks": manyClocks} {
		p := s.runPass(scenario{servers: servers}, nil)
		if !p.stopped {
			t.Errorf("%s: stopped = false, want true", name)
		}
		if p.workLeft <= 0 {
			t.Errorf("%s: workLeft = %d, want more than 0", name, p.workLeft)
		}
		if p.conflicts != nil {
			t.Errorf("%s: conflicts has %d entries, want nil", name, len(p.conflicts))
		}
	}

	r := s.Check(func(wrap func(sim.Factory) sim.Factory, enough func() bool) {
		s.run(scenario{servers: racy}, wrap, enough)
	}, 30_000)
	if !r.Cut || r.Races == nil {
		t.Errorf("with little work, want the first races of a run that is cut, got %+v", r)
	}

	// The detector stores past accesses in at most maxPages pages, but each server may add one more page. The constant
	// muchMemory is also the number of servers.
	p := &pass{Program: s.Program, workLeft: ampleWork}
	most := 0
	s.run(scenario{servers: muchMemory}, p.wrap, func() bool { most = max(most, p.pages); return false })
	if most == 0 || most > maxPages+muchMemory {
		t.Errorf("pages peaked at %d, want 1 to %d", most, maxPages+muchMemory)
	}
	if p.pages != 0 {
		t.Errorf("pages = %d at the end, want 0", p.pages)
	}
	if p.clockWords != 0 {
		t.Errorf("clockWords = %d at the end, want 0", p.clockWords)
	}
}

// testUnknownRelease imitates Go releases that have changed the runtime, and expects checkHooks to reject them.
func testUnknownRelease(t *testing.T, s testProgram) {
	for want, change := range map[string]func(*instrument.Function){
		"selectgo is missing":  func(f *instrument.Function) { f.Name += "2" },
		"selectgo is inlined":  func(f *instrument.Function) { f.Inlined = []string{f.Name} },
		"selectgo has 9 words": func(f *instrument.Function) { f.Args += wordSize },
		"reuses memory early":  func(f *instrument.Function) { f.Inlined = []string{goruntime.EarlyFree} },
	} {
		functions := slices.Clone(s.symbols.Functions)
		change(&functions[slices.IndexFunc(functions, func(f instrument.Function) bool { return f.Name == goruntime.Select })])
		if err := checkHooks(functions); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestOperationsOfAClientAreOrdered(t *testing.T) {
	files := readFolders(fixtures+"correct", fixtures+"correct-kv")
	lab, _ := labs.Named("kv")
	s := compile(t, submission.Source{Dir: ".", Files: files, Lab: submission.Lab{Packages: []string{"kv", "raft"}, Files: lab}})

	sc := scenario{servers: 3, clients: 1}
	if r := s.check(sc); r.Races != nil {
		t.Errorf("a clerk needs no lock, but got %+v", r)
	}
	if r := s.withoutHooks(exactly(kitOperation)).check(sc); r.Races == nil || r.Races[0].Client != 0 {
		t.Errorf("without the edge, want a race in the client, got %+v", r)
	}
}

func TestScriptedSnapshotsAreOrderedLikeAService(t *testing.T) {
	files := readFolders(fixtures + "correct")
	replace(t, files["raft/apply.go"], `rf\.applyCh <- msg`, "marks[msg.CommandIndex+msg.SnapshotIndex] = 1\n$0")
	replace(t, files["raft/snapshot.go"], `func \(rf \*Raft\) Snapshot\(.*\n`, "$0\tsum += marks[index]\n")
	replace(t, files["raft/snapshot.go"], `\z`, "var marks [100]int\nvar sum int\n")
	s := compile(t, raftSource(files))

	sc := scenario{servers: 3, snapshots: true}
	if r := s.check(sc); r.Races != nil || r.Cut {
		t.Errorf("a service receives a message before its snapshot, but got %+v", r)
	}
	for _, name := range []string{kitService + "apply", kitService + "restore", kitSnapshot} {
		if s.withoutHooks(exactly(name)).runPass(sc, nil).conflicts == nil {
			t.Errorf("the server doesn't need the hook of %s", name)
		}
	}
}
