package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A rebuild is one configuration for compiling the grade command.
type rebuild struct {
	name  string
	env   []string
	flags []string
	// canRun reports whether this machine can run the compiled command. A nil function means that every machine can.
	canRun func() bool
}

// rebuilds lists the configurations to test. Each changes several settings together, because compiling the command is
// slow.
var rebuilds = []rebuild{
	{
		name: "without symbols and optimisation, with wazero as it is", env: []string{"GOWORK=off"},
		flags: []string{"-trimpath", "-ldflags=-s -w", "-gcflags=github.com/raftlab/raftlab/grader/...=-N -l",
			"-gcflags=github.com/raftlab/raftlab/internal/sim/...=-N -l",
			"-gcflags=github.com/raftlab/raftlab/internal/check/...=-N -l",
			"-gcflags=github.com/raftlab/raftlab/internal/lab/...=-N -l"},
	},
	// With GOAMD64=v3, the compiler may use fused multiply-add, as it does on arm64. That changes how floats are
	// rounded.
	{
		name: "for a processor that fuses floats", env: []string{"GOAMD64=v3", "CGO_ENABLED=0"},
		canRun: func() bool { return runtime.GOARCH == "amd64" && hasFMA() },
	},
	// On 386, int has 32 bits, and wazero interprets the WebAssembly instead of compiling it.
	{
		name: "for 32 bits, with an interpreter", env: []string{"GOARCH=386", "CGO_ENABLED=0"},
		canRun: func() bool { return runtime.GOOS == "linux" && runtime.GOARCH == "amd64" },
	},
}

// hasFMA reports whether /proc/cpuinfo lists the fused multiply-add instruction.
func hasFMA() bool {
	b, err := os.ReadFile("/proc/cpuinfo")
	return err == nil && strings.Contains(string(b), " fma ")
}

// Simulated runs must not depend on how the grade command itself was compiled. This test saves the failures of three
// planted bugs. Every build of the command must replay them exactly. Grading the bugs again must also produce the same
// WebAssembly module and the same trace.
func TestASavedFailureIsTheSameRunAfterARebuild(t *testing.T) {
	tier.OtherToolchain(t)
	t.Parallel()
	bugs, err := corpus.Load(os.DirFS("../testdata/bugs"))
	if err != nil {
		t.Fatal(err)
	}

	// tests maps each planted bug to a test that finds it.
	tests := map[string]string{
		"vote-not-saved": "persistence/two_candidates", "snapshot-term-is-current": "compaction/snapshot_term",
		"commit-without-followers": "agreement/lossy_link",
	}

	dir := t.TempDir()
	build := func(r rebuild) (command string, env []string) {
		t.Helper()
		// Give each build its own folder and its own cache of compiled modules.
		home := filepath.Join(dir, strings.ReplaceAll(r.name, " ", "-"))
		command = filepath.Join(home, "grade")
		if runtime.GOOS == "windows" {
			command += ".exe"
		}
		cmd := exec.Command("go", append(append([]string{"build", "-o", command}, r.flags...), "../../cmd/grade")...)
		cmd.Env = append(os.Environ(), r.env...)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", r.name, err, out)
		}
		return command, append(os.Environ(), "XDG_CACHE_HOME="+home, "LocalAppData="+home, "GOCACHE="+goCache(t),
			"LANG=en_US.UTF-8")
	}

	run := func(command string, env []string, args ...string) string {
		t.Helper()
		cmd := exec.Command(command, args...)
		cmd.Env = env
		out, err := cmd.CombinedOutput()
		if exit, ok := err.(*exec.ExitError); !ok || exit.ExitCode() != 1 {
			t.Fatalf("%s: expected exit code 1, found %v\n%s", strings.Join(args, " "), err, out)
		}
		return string(out)
	}

	// saved runs a failing test with --save, and returns the path and the content of the saved failure.
	saved := func(command string, env []string, into, server, test string) (string, grader.Reproducer) {
		t.Helper()
		run(command, env, "--run", test, "--seeds", "1", "--save", into, server)
		file := filepath.Join(into, strings.ReplaceAll(test, "/", "-")+"-1.zip")
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		d, err := grader.ReadReproducer(b)
		if err != nil {
			t.Fatal(err)
		}
		return file, *d
	}

	command := "grade" // TestMain put grade into PATH
	env := os.Environ()
	first := map[string]grader.Reproducer{}
	files := map[string]string{}
	for _, b := range bugs {
		if tests[b.Name] == "" {
			continue
		}
		code, err := b.Apply(os.DirFS("../testdata/correct"))
		if err != nil {
			t.Fatal(err)
		}
		server := filepath.Join(dir, b.Name)
		if err := os.CopyFS(server, code); err != nil {
			t.Fatal(err)
		}
		files[b.Name], first[b.Name] = saved(command, env, filepath.Join(dir, "saved"), server, tests[b.Name])
	}
	if len(first) != len(tests) {
		t.Fatalf("%d of %d bugs are in the corpus", len(first), len(tests))
	}

	for _, r := range rebuilds {
		if r.canRun != nil && !r.canRun() {
			continue
		}
		command, env := build(r)
		for name, was := range first {
			if out := run(command, env, "replay", files[name]); !strings.Contains(out, "This run is identical to the saved one (trace "+was.Hash[:16]) {
				t.Errorf("%s: %s is another run:\n%s", r.name, name, out[max(0, len(out)-400):])
			}
			_, is := saved(command, env, filepath.Join(dir, "again"), filepath.Join(dir, name), tests[name])
			identity := func(r grader.Reproducer) map[string]any {
				return map[string]any{
					"hash": r.Hash, "module": r.Module, "property": r.Property, "message": r.Message, "time": r.Time,
				}
			}
			if diff := cmp.Diff(identity(was), identity(is)); diff != "" {
				t.Errorf("%s: %s is graded differently (-was +is):\n%s", r.name, name, diff)
			}
		}
		t.Logf("%s: %d saved failures and gradings are the same", r.name, len(first))
	}
}

// goCache returns the path of the user's Go build cache.
func goCache(t *testing.T) string {
	t.Helper()
	out, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// warmCache creates the folder dir for "grade batch --cache". The folder links to the user's Go build cache, so that a
// test doesn't compile the standard library again.
func warmCache(t *testing.T, dir string) {
	t.Helper()
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	for name, target := range map[string]string{"go-build": goCache(t), "go": filepath.Join(goCache(t), "raftlab")} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}
