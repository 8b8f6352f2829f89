package compare

import (
	"encoding/gob"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// An engine is one way to execute a WebAssembly module.
type engine struct {
	name   string
	probes bool // whether to instrument the module so that it records the executed code
	// run takes a module that bundles many test programs, and executes the first n of them.
	run func(wasm []byte, n int) ([]Outcome, error)
}

const interpreter = "wazero's interpreter"

// engines returns every way in which raftlab runs a module. The first engine is the one used for grading.
func engines(t *testing.T) []engine {
	// raftlab's patched version of wazero can reuse the machine code of unchanged functions after a student's edit.
	// All modules share one cache here, so that this reuse is tested too.
	cache := t.TempDir()
	compiled := func(wasm []byte, n int) ([]Outcome, error) {
		return Run(t.Context(), wasm, n, host.Options{CacheDir: cache})
	}
	interpreted := func(wasm []byte, n int) ([]Outcome, error) {
		return Run(t.Context(), wasm, n, host.Options{Interpreted: true})
	}
	list := []engine{{wazeroName(), false, compiled}, {wazeroName() + " with probes", true, compiled}}
	if *onlyCompiler {
		return list
	}

	node := newNodeRunner(t)
	return append(list, engine{interpreter, false, interpreted}, engine{"Node", false, node},
		engine{"Node with probes", true, node})
}

// wazeroName returns a label for the version of wazero in this test binary. Building with raftlab's go.work file
// replaces the original wazero with a patched copy.
func wazeroName() string {
	if strings.HasSuffix(os.Getenv("GOWORK"), "go.work") {
		return "patched wazero"
	}
	return "original wazero"
}

// newNodeRunner returns a function that runs modules in Node.js, with the engine that the website uses.
func newNodeRunner(t *testing.T) func(wasm []byte, n int) ([]Outcome, error) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Fatal("the browser's engine needs Node; install it, or pass -compiled")
	}

	dir := t.TempDir()
	command := filepath.Join(dir, "innode")
	input := filepath.Join(dir, "module")
	output := filepath.Join(dir, "outcomes")
	cmd := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-o", command, "./innode")
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	root := goroot(t)
	return func(wasm []byte, n int) (outcomes []Outcome, err error) {
		if err := os.WriteFile(input, wasm, 0o666); err != nil {
			return nil, err
		}
		cmd := exec.CommandContext(t.Context(), "node", "../../../../internal/sandbox/host/node_js.mjs", root, command,
			strconv.Itoa(n), input, output)
		// Go's WebAssembly loader limits the size of the environment, so pass only PATH.
		cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			return nil, err
		}

		file, err := os.Open(output)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		err = gob.NewDecoder(file).Decode(&outcomes)
		return outcomes, err
	}
}

func goroot(t *testing.T) string {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// source returns the programs as a student's submission.
func source(t *testing.T, programs ...Program) submission.Source {
	lab, err := grader.OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	return submission.Source{Dir: ".", Files: Submission(programs), Lab: lab.Submission()}
}

// runEverywhere builds the programs like a student's server, runs them on each engine, and calls the function check
// with each outcome. All engines must also count the same amount of computation (fuel), because running out of fuel
// fails a student's test.
func runEverywhere(t *testing.T, engines []engine, programs []Program, check func(e engine, program int, got Outcome)) {
	m, err := build.Build(t.Context(), source(t, programs...), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	probed, err := WithProbes(m.Wasm)
	if err != nil {
		t.Fatal(err)
	}

	// Each engine must use as much fuel as the first engine that ran the same module. first[true] holds that engine's
	// outcomes for the module with probes, and first[false] for the plain module.
	first := map[bool][]Outcome{}
	for _, e := range engines {
		wasm := m.Wasm
		if e.probes {
			wasm = probed
		}
		outcomes, err := e.run(wasm, len(programs))
		if err != nil || len(outcomes) != len(programs) {
			t.Fatalf("%s: %d outcomes for %d programs: %v", e.name, len(outcomes), len(programs), err)
		}

		if first[e.probes] == nil {
			first[e.probes] = outcomes
		}
		for i, got := range outcomes {
			check(e, i, got)
			if got.Fault == "" && got.Fuel <= 0 {
				t.Errorf("%s: %s burns no fuel", e.name, programs[i].Name)
			}
			if want := first[e.probes][i]; got.Fault == "" && want.Fault == "" && got.Fuel != want.Fuel {
				t.Errorf("%s: %s burns %d fuel, but %d on %s", e.name, programs[i].Name, got.Fuel, want.Fuel, wazeroName())
			}
		}
	}
}
