package cli

// This file tests that a failing machine never changes a grade. It kills, starves or pauses each kind of process that
// takes part in a grading, with and without a queue. It signals only processes that it started, and their descendants.

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A role is a kind of process. The indentation shows which process starts which:
//
//	batch or worker
//	  grading
//	    go env
//	    shell, which sets the limits of the build
//	      watcher, which ends the build if the grading dies
//	      go build
//	        cache server, compiler, linker
type role string

const (
	roleBatch   role = "batch"
	roleWorker  role = "worker"
	roleNATS    role = "NATS server"
	roleGrading role = "grading"
	roleShell   role = "shell"
	roleWatcher role = "watcher"
	roleGoBuild role = "go build"
	roleCache   role = "cache server"
	roleCompile role = "compiler"
	roleLink    role = "linker"
)

// A phase is a part of a grading.
type phase string

const (
	preparing phase = "before the first grading"
	atStart   phase = "at the start"
	compiling phase = "while compiling"
	linking   phase = "while linking"
	testRuns  phase = "during the tests"
)

// gates names the gate of testdata/machine/go.sh that keeps a phase from ending before the test has seen it.
var gates = map[phase]string{preparing: "prepare", atStart: "compile", compiling: "compile", linking: "link", testRuns: "vet"}

// hangsAfter is when a process counts as hanging. It only replaces the timeout of go test, which shows no output.
const hangsAfter = 8 * time.Minute

// A disturbance harms a batch. It reports whether it took effect.
type disturbance struct {
	name string
	harm func(*trial) bool
}

// A grading that fails is repeated at once, so many disturbances come twice.
var (
	withoutQueue = slices.Concat([]disturbance{
		kill(roleBatch, testRuns, 1), kill(roleGrading, compiling, 2), kill(roleGrading, testRuns, 1),
		kill(roleShell, compiling, 2), kill(roleWatcher, compiling, 1), kill(roleGoBuild, compiling, 2),
		kill(roleCache, compiling, 2), kill(roleCompile, compiling, 2), kill(roleLink, linking, 2),
		killGoEnv(1), killGoEnv(2), killGoEnv(3),
		starve(roleGrading, testRuns, noMemory), starve(roleGrading, testRuns, noCPU),
		starve(roleCompile, compiling, noMemory), starve(roleCompile, compiling, noCPU), starve(roleLink, linking, noDisk),
		smallMachine(littleMemory), smallMachine(littleDisk),
		{"pause the compiler beyond the time limit", pauseCompiler},
	}, tier.Pick(nil, inOtherPhases))
	withQueue = slices.Concat([]disturbance{
		kill(roleBatch, compiling, 1), kill(roleNATS, atStart, 1), kill(roleNATS, testRuns, 1),
		kill(roleWorker, compiling, 1), kill(roleGrading, atStart, 2), kill(roleCompile, compiling, 2),
		smallMachine(littleMemory),
		{"pause the worker", pauseWorker},
	}, tier.Pick(nil, againWithQueue))
)

// Only "make test-all" runs these disturbances. Each differs from a case above only in its phase, or in using a queue.
var (
	inOtherPhases = []disturbance{
		kill(roleBatch, atStart, 1), kill(roleBatch, linking, 1), kill(roleGrading, atStart, 2),
		kill(roleShell, linking, 1), kill(roleGoBuild, linking, 1), kill(roleCache, linking, 1),
	}
	againWithQueue = []disturbance{
		kill(roleWorker, testRuns, 1),
		kill(roleShell, compiling, 2), kill(roleGoBuild, compiling, 2), kill(roleCache, compiling, 2),
		kill(roleLink, linking, 2), killGoEnv(3), smallMachine(littleDisk),
	}
)

// A disturbed batch either gets the result of an undisturbed one, or fails. In that case, running the same command once
// more gets that result.
func TestFailingMachineChangesNoGrade(t *testing.T) {
	tier.Long(t)
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		t.Skip("this kernel doesn't list child processes")
	}
	undisturbed := newTrial(t, false)
	undisturbed.start()
	want := undisturbed.result()
	if !strings.Contains(want, `"status": "passed"`) || !strings.Contains(want, "busyloop") {
		t.Fatalf("expected passed tests and a finding of vet:\n%s", want)
	}

	for _, mode := range []struct {
		name     string
		viaQueue bool
		all      []disturbance
	}{{"local", false, withoutQueue}, {"queue", true, withQueue}} {
		for _, d := range mode.all {
			t.Run(mode.name+"/"+d.name, func(t *testing.T) {
				t.Parallel()
				tr := newTrial(t, mode.viaQueue)
				if !d.harm(tr) {
					t.Errorf("the disturbance took no effect\n%s", tr.output())
				}
				tr.openGate()
				if got := tr.result(); got != want {
					t.Errorf("the result is\n%s\nexpected\n%s\n%s", got, want, tr.output())
				}
			})
		}
	}
}

// kill sends SIGKILL to the victim in the given phase of several successive gradings. A killed worker or NATS server
// is started again.
func kill(victim role, when phase, times int) disturbance {
	return disturbance{fmt.Sprintf("kill the %s %s, %dx", victim, when, times), func(tr *trial) bool {
		tr.closeGate(when)
		tr.start()
		for range times {
			processes := tr.await(when)
			switch {
			case processes == nil:
				return false
			case victim == roleBatch:
				tr.batch.kill()
			case victim == roleWorker:
				tr.worker.kill()
				tr.startWorker()
			case victim == roleNATS:
				tr.nats.Kill()
				tr.must(tr.nats.Start())
			case !sendSignal(processes[victim], syscall.SIGKILL):
				return false
			}
			tr.letPass()
		}
		return true
	}}
}

// killGoEnv kills the nth "go env" that a grading starts. That process is too short-lived to be found in /proc, so a
// script takes its place.
func killGoEnv(n int) disturbance {
	return disturbance{fmt.Sprintf("kill go env number %d", n), func(tr *trial) bool {
		goCommand, err := exec.LookPath("go")
		tr.must(err)
		bin := tr.t.TempDir()
		script := fmt.Sprintf(`#!/bin/sh
case $TMPDIR in */raftlab-batch-*)
	echo >>"$0.calls"
	[ $(wc -l <"$0.calls") = %d ] && : >"$0.killed" && kill -KILL $$
esac
exec %q "$@"
`, n, goCommand)
		tr.writeScript(filepath.Join(bin, "go"), script)

		tr.env = append(tr.env, "PATH="+bin+":"+os.Getenv("PATH"))
		tr.start()
		<-tr.batch.ended
		_, err = os.Stat(filepath.Join(bin, "go.killed"))
		return err == nil
	}}
}

// A shortage is a low limit on a resource.
type shortage struct {
	name     string
	resource int
	limit    uint64
}

var (
	noMemory     = shortage{"no memory", unix.RLIMIT_DATA, 1 << 20}
	noCPU        = shortage{"no CPU time", unix.RLIMIT_CPU, 0}
	noDisk       = shortage{"no disk space", unix.RLIMIT_FSIZE, 0}
	littleMemory = shortage{"little memory", unix.RLIMIT_DATA, 150 << 20}
	littleDisk   = shortage{"little disk space", unix.RLIMIT_FSIZE, 1 << 20}
)

// impose limits a process and its future children. It reports whether the process still exists.
func (s shortage) impose(pid int) bool {
	return pid > 0 && unix.Prlimit(pid, s.resource, &unix.Rlimit{Cur: s.limit, Max: s.limit}, nil) == nil
}

// starve takes a resource away from one running process.
func starve(victim role, when phase, s shortage) disturbance {
	return disturbance{fmt.Sprintf("leave the %s %s %s", victim, s.name, when), func(tr *trial) bool {
		tr.closeGate(when)
		tr.start()
		return s.impose(tr.await(when)[victim])
	}}
}

// smallMachine gives all processes of the grading machine less than the course allows. With a queue, a healthy worker
// joins after the small one has failed.
func smallMachine(s shortage) disturbance {
	return disturbance{"a machine with " + s.name, func(tr *trial) bool {
		if tr.nats == nil {
			tr.closeGate(preparing)
			tr.start()
			s.impose(tr.batch.cmd.Process.Pid)
			tr.openGate()
			<-tr.batch.ended
			return tr.batch.status != nil
		}

		tr.startWorker()
		small := tr.worker
		small.waitFor(tr.t, "connected to ")
		s.impose(small.cmd.Process.Pid)
		tr.startBatch()
		for !hasEnded(tr.batch) && !hasEnded(small) && !strings.Contains(tr.batch.output(), "could not finish") {
			time.Sleep(10 * time.Millisecond)
		}
		tookEffect := !hasEnded(tr.batch)
		tr.startWorker()
		return tookEffect
	}}
}

// pauseCompiler holds the compiler until the time is up, which must leave the submission "not graded". The second run
// has the default limit, so that it needn't be fast.
func pauseCompiler(tr *trial) bool {
	course := filepath.Join(tr.dir, "grade.toml")
	write(tr.t, course, "[limits]\ntime = \"15s\"\n")
	tr.closeGate(compiling)
	tr.start()
	<-tr.batch.ended
	if tr.batch.cmd.ProcessState.ExitCode() != session.ExitInternal || !strings.Contains(tr.batch.output(), "not graded") {
		tr.t.Errorf("expected no grade: %v\n%s", tr.batch.status, tr.output())
	}

	tr.openGate()
	write(tr.t, course, "")
	tr.startBatch("--regrade=accept")
	return true
}

// pauseWorker stops a worker with its children until another worker has done the job.
func pauseWorker(tr *trial) bool {
	tr.closeGate(compiling)
	tr.start()
	processes := tr.await(compiling)
	if processes == nil {
		return false
	}
	paused := tr.worker
	processes[roleWorker] = paused.cmd.Process.Pid
	for _, pid := range processes {
		sendSignal(pid, syscall.SIGSTOP)
	}
	tr.openGate()
	tr.startWorker()
	<-tr.batch.ended
	for _, pid := range processes {
		sendSignal(pid, syscall.SIGCONT)
	}

	// The first worker's late result must not harm a later batch.
	paused.waitFor(tr.t, ": graded\n")
	tr.must(os.RemoveAll(filepath.Join(tr.dir, "out")))
	tr.startBatch()
	return true
}

// sendSignal sends a signal, and reports whether the process exists. A pid of 0 means that none was found.
func sendSignal(pid int, s syscall.Signal) bool { return pid > 0 && syscall.Kill(pid, s) == nil }

func hasEnded(p *process) bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// A trial is a batch with one small submission and a lab of one test.
type trial struct {
	t             *testing.T
	dir           string
	env           []string
	nats          *natstest.Server // nil without a queue
	batch, worker *process         // the newest ones
	started       []*process
	lastGrading   int    // the process ID of the grading that await returned last
	lastFolder    string // the name of that grading's temporary folder
	gateDir       string // the folder of the files that control testdata/machine/go.sh
}

func newTrial(t *testing.T, viaQueue bool) *trial {
	tr := &trial{t: t, dir: t.TempDir(), gateDir: t.TempDir(), env: append(os.Environ(), "TMPDIR="+t.TempDir())}
	if viaQueue {
		tr.nats = natstest.Start(t)
	}
	ada := filepath.Join(tr.dir, "class", "ada")
	tr.must(os.CopyFS(ada, os.DirFS("testdata/machine/server")))
	tr.must(os.CopyFS(filepath.Join(tr.dir, "lab"), os.DirFS("testdata/machine/lab")))
	write(t, filepath.Join(tr.dir, "grade.toml"), "")

	// The tests cache modules by their source. A unique comment makes the compiler run.
	source := repositoryFile(t, "grader/cli/testdata/machine/server/raft/raft.go")
	write(t, filepath.Join(ada, "raft", "raft.go"), source+"// "+rand.Text()+"\n")
	return tr
}

func (tr *trial) must(err error) {
	tr.t.Helper()
	if err != nil {
		tr.t.Fatal(err)
	}
}

// writeScript writes an executable file. A file that this process writes can be "busy" when it is executed, because a
// parallel test may fork while the file is open. So a child process writes it.
func (tr *trial) writeScript(name, text string) {
	tr.must(exec.Command("sh", "-c", `printf %s "$1" >"$0" && chmod +x "$0"`, name, text).Run())
}

// closeGate makes the gradings wait in a phase. It must precede the start of the processes. grade prefers the go
// command in GOROOT, so the script with the gates gets a separate GOROOT.
func (tr *trial) closeGate(when phase) {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	tr.must(err)
	goRoot := strings.TrimSpace(string(out))
	tr.must(os.Symlink(goRoot, filepath.Join(tr.gateDir, "real")))
	for _, name := range []string{"src", "pkg", "lib", "VERSION"} {
		tr.must(os.Symlink(filepath.Join(goRoot, name), filepath.Join(tr.gateDir, name)))
	}

	bin := filepath.Join(tr.gateDir, "bin")
	tr.must(os.Mkdir(bin, 0o777))
	tr.writeScript(filepath.Join(bin, "go"), repositoryFile(tr.t, "grader/cli/testdata/machine/go.sh"))
	tr.env = append(tr.env, "PATH="+bin+":"+os.Getenv("PATH"))
	tr.must(os.Mkdir(filepath.Join(tr.gateDir, "closed"), 0o777))
	write(tr.t, filepath.Join(tr.gateDir, "closed", gates[when]), "")
}

// letPass opens the gate only for the grading that await returned last.
func (tr *trial) letPass() { write(tr.t, filepath.Join(tr.gateDir, "pass-"+tr.lastFolder), "") }

// openGate opens the gate for all gradings.
func (tr *trial) openGate() { tr.must(os.RemoveAll(filepath.Join(tr.gateDir, "closed"))) }

func (tr *trial) startGrade(args ...string) *process {
	cmd := exec.Command("grade", args...)
	if tr.nats != nil {
		cmd.Args = append(cmd.Args, "--queue", tr.nats.URL())
	}
	cmd.Dir, cmd.Env = tr.dir, tr.env
	p := startCommand(tr.t, cmd)
	tr.started = append(tr.started, p)

	// Killing the process ends every wait for it.
	watchdog := time.AfterFunc(hangsAfter, func() {
		select {
		case <-p.ended: // its test may last much longer
		default:
			tr.t.Errorf("%s still runs after %v:\n%s", cmd, hangsAfter, p.output())
			cmd.Process.Kill()
		}
	})
	tr.t.Cleanup(func() { watchdog.Stop() })
	return p
}

func (tr *trial) startWorker() {
	tr.worker = tr.startGrade("batch", "worker", "--workers", "1", "--ack-wait", "3s")
}

func (tr *trial) startBatch(more ...string) {
	args := []string{"batch", "class", "--lab", "lab", "--course", "grade.toml", "--out", "out", "--player=false"}
	tr.batch = tr.startGrade(append(args, more...)...)
}

// start starts the batch, and a worker if there is a queue.
func (tr *trial) start() {
	if tr.nats != nil {
		tr.startWorker()
	}
	tr.startBatch()
}

func (tr *trial) output() (all string) {
	for _, p := range tr.started {
		all += fmt.Sprintf("%s:\n%s", p.cmd, p.output())
	}
	return all
}

// result waits for the batch, and repeats it once if it failed. It returns the final grade and the test results.
func (tr *trial) result() string {
	<-tr.batch.ended
	if tr.batch.status != nil {
		tr.t.Logf("the first run failed: %v", tr.batch.status)
		tr.startBatch()
		<-tr.batch.ended
	}
	if tr.batch.status != nil {
		tr.t.Fatalf("the second run failed: %v\n%s", tr.batch.status, tr.output())
	}

	store := batch.ReadStore(filepath.Join(tr.dir, "out"))
	manifest, err := store.Manifest()
	tr.must(err)
	record := store.Record(manifest.Entries[0].Key)
	if record.Result == nil {
		return string(record.JSON())
	}
	var book struct{ Students []struct{ Final float64 } }
	data, err := os.ReadFile(filepath.Join(store.Dir(), "grades.json"))
	tr.must(err)
	tr.must(json.Unmarshal(data, &book))

	data, err = json.MarshalIndent([]any{book, record.Result.Parts, record.Result.Vet}, "", " ")
	tr.must(err)
	return string(data)
}

// await waits until a grading that it has not returned before is in the given phase, and returns the IDs of that
// grading's processes. It returns nil if the batch ends first. The phase's gate must be closed.
func (tr *trial) await(when phase) map[role]int {
	parent := tr.batch
	if tr.nats != nil {
		parent = tr.worker
	}

	for ; !hasEnded(tr.batch); time.Sleep(5 * time.Millisecond) {
		_, err := os.Stat(filepath.Join(tr.gateDir, "linked"))
		linked := err == nil
		found := make(map[role]int)
		findProcesses(parent.cmd.Process.Pid, roleBatch, found)
		if found[roleGrading] == 0 || found[roleGrading] == tr.lastGrading {
			continue
		}

		reached := map[phase]bool{
			atStart:   true,
			compiling: found[roleCompile] != 0,
			linking:   found[roleLink] != 0,
			testRuns:  linked && found[roleShell] == 0,
		}
		if reached[when] {
			tr.lastGrading = found[roleGrading]
			folder, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", tr.lastGrading))
			tr.must(err)
			tr.lastFolder = filepath.Base(folder)
			return found
		}
	}
	return nil
}

// findProcesses adds the descendants of a process to found.
func findProcesses(parent int, parentRole role, found map[role]int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			commandLine, _ := os.ReadFile("/proc/" + child + "/cmdline")
			if r := roleOf(strings.Split(string(commandLine), "\x00"), parentRole); r != "" {
				found[r], _ = strconv.Atoi(child)
				findProcesses(found[r], r, found)
			}
		}
	}
}

// roleOf returns the role of a process with the given command line, or "" if it has none.
func roleOf(args []string, parent role) role {
	program := filepath.Base(args[0])
	serves := slices.Contains(args, "batch-grading")
	runsTool := func(name string) bool { // a tool that waits at a gate already has its final process ID
		return slices.Contains(args, "-o") && slices.ContainsFunc(args, func(arg string) bool { return filepath.Base(arg) == name })
	}
	switch {
	case parent == roleBatch && serves:
		return roleGrading
	case parent == roleGrading && program == "sh" && slices.Contains(args, "-c"):
		return roleShell
	case parent == roleShell && program == "sh":
		return roleWatcher
	case parent == roleShell && program == "go":
		return roleGoBuild
	case parent == roleGoBuild && serves:
		return roleCache
	case parent == roleGoBuild && runsTool("compile"):
		return roleCompile
	case parent == roleGoBuild && runsTool("link"):
		return roleLink
	}
	return ""
}
