package racedetector

// This file contains the test helpers that compile a server and run it under the detector in a small simulated
// cluster.
//
// The compiled server gets probes, which are calls that report its memory accesses and its synchronization. A site is
// the location of a probe in the code. A hook is the detector's handler for a probe at a function such as Lock. The
// detector goes over a run twice: the first pass finds conflicting accesses, and in the second pass a collector saves
// their stacks and locks.

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const fixtures = "../../grader/testdata/"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// readFolders merges the files of several folders. A file in a later folder replaces one with the same name.
func readFolders(dirs ...string) fstest.MapFS {
	files := fstest.MapFS{}
	for _, dir := range dirs {
		must(0, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				files[name] = &fstest.MapFile{Data: must(os.ReadFile(filepath.Join(dir, name)))}
			}
			return err
		}))
	}
	return files
}

// replace replaces all matches of a regular expression in f, and fails the test if there are none.
func replace(t *testing.T, f *fstest.MapFile, pattern, text string) {
	old := regexp.MustCompile(pattern)
	if !old.Match(f.Data) {
		t.Fatalf("the file doesn't contain %s", pattern)
	}
	f.Data = old.ReplaceAll(f.Data, []byte(text))
}

func raftSource(files fs.FS) submission.Source {
	return submission.Source{Dir: ".", Files: files, Lab: submission.Lab{Packages: []string{"raft"}, Files: labs.Raft()}}
}

// A testProgram is a compiled server, instrumented to report its memory accesses and synchronization to the race
// detector.
type testProgram struct {
	*Program
	t      *testing.T
	built  *build.Module
	module *host.Module
}

// compile builds the source and instruments it for the race detector. It marks the calling test as a long test.
func compile(t *testing.T, src submission.Source) testProgram {
	tier.Long(t)
	s := testProgram{t: t, built: must(build.Build(t.Context(), src, build.Options{}))}
	var files []SourceFile
	for _, f := range s.built.Sources {
		files = append(files, SourceFile(f))
	}
	s.Program = must(Prepare(s.built.Wasm, files))
	return s.withModule(s.Wasm, true)
}

// withModule returns a copy of s that runs the given WebAssembly module. `races` is set if the module is
// instrumented for the race detector, because the machine code of such modules is cached separately.
func (s testProgram) withModule(wasm []byte, races bool) testProgram {
	s.module = must(host.Compile(s.t.Context(), wasm, host.Options{CacheDir: testkit.ModuleCache(s.t), Races: races}))
	s.t.Cleanup(func() { s.module.Close() })
	return s
}

// withoutHooks returns a copy of s in which the detector ignores the functions whose names match any of the patterns.
func (s testProgram) withoutHooks(patterns ...string) testProgram {
	p := *s.Program
	p.sites = slices.Clone(p.sites)
	s.Program = &p

	for _, pattern := range patterns {
		re := regexp.MustCompile(pattern)
		found := false
		for i, site := range p.sites {
			// Ignore only the function's own entry and exit. Keep watching the calls inside it, for which site.Callee
			// is set.
			if site.hook != nil && site.Callee == nil && re.MatchString(p.nameAt(site.First)) {
				p.sites[i].hook = func(*detector, *task, uint32) {}
				found = true
			}
		}
		if !found {
			s.t.Fatalf("no hook matches %s", pattern)
		}
	}
	return s
}

// A scenario configures a simulated run that has 30 rounds, each 100 ms long. In each round, every server gets a
// command. If there is a client, the client reads a key instead.
type scenario struct {
	servers, clients int
	seed             uint64
	snapshots        bool // also request snapshots, and start server 0 so late that it needs one
}

// applied is a sim.Watcher that tracks the last applied index of each server.
type applied map[int]uint64

func (a applied) Watch(r *sim.Record) {
	if r.Kind == sim.RecApply || r.Kind == sim.RecApplySnapshot {
		a[r.Node] = r.Index
	}
}

// faults is a sim.Watcher that collects the servers' fatal errors, such as panics.
type faults []string

func (f *faults) Watch(r *sim.Record) {
	if r.Kind == sim.RecFault {
		*f = append(*f, r.Name+": "+string(r.Data))
	}
}

// lateBoot is the round in which server 0 starts, in a scenario with snapshots.
const lateBoot = 20

// run runs a scenario until it ends or enough() returns true. It returns a hash of all simulator events, which
// identifies the run.
func (s testProgram) run(sc scenario, wrap func(sim.Factory) sim.Factory, enough func() bool) string {
	rec := sim.NewRecorder(false)
	stopped := new(faults)
	last := applied{}
	c := sim.New(sim.Config{
		Servers: sc.servers, Clients: sc.clients, Seed: sc.seed, New: wrap(s.module.Factory(s.t.Context())),
		ServerConfig: wire.ServerConfig{Preempt: int(sc.seed % 3), SnapshotEvery: 10},
	}, rec, stopped, last)
	defer c.Close()
	for node := range c.Nodes() {
		if node > 0 || !sc.snapshots {
			c.Boot(node)
		}
	}

	waits := false // the client's operation has not returned yet
	for i := 0; i < 30 && !enough(); i++ {
		c.RunUntil(c.Now() + 100*sim.Millisecond)
		if sc.snapshots {
			for node := range sc.servers {
				c.Request(node, "snapshot", last[node], nil, nil)
			}
			if i == lateBoot {
				c.Boot(0)
			}
			if i >= lateBoot {
				continue // send no more commands, so that the last thing server 0 applies is a snapshot
			}
		}
		if sc.clients == 0 {
			for node := range sc.servers {
				c.Request(node, "start", 0, wire.AppendCommand(nil, i), nil)
			}
		} else if !waits {
			waits = true
			c.Request(sc.servers, "get", 0, wire.AppendTexts(nil, "key"), func(*sim.Effect) { waits = false })
		}
	}

	if *stopped != nil && !enough() {
		s.t.Fatalf("seed %d: %s", sc.seed, (*stopped)[0])
	}
	return rec.Hash().String()
}

// ampleWork is a work budget for the race detector. It is so large that no test uses it up.
const ampleWork = 50_000_000

func (s testProgram) check(sc scenario) Report {
	return s.Check(func(wrap func(sim.Factory) sim.Factory, enough func() bool) { s.run(sc, wrap, enough) }, ampleWork)
}

// runPass runs one of the race detector's two passes. If w is nil, it runs the first pass, which finds conflicting
// memory accesses. Otherwise it runs the second pass, in which w collects their stacks and locks.
func (s testProgram) runPass(sc scenario, w *collector) *pass {
	p := &pass{Program: s.Program, workLeft: ampleWork, seen: map[[2]origin]bool{}, collector: w}
	s.run(sc, p.wrap, func() bool { return p.stopped })
	return p
}
