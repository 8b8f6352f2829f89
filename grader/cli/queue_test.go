//go:build unix

package cli

// This file tests that "grade batch" produces identical results with and without a work queue, even if its processes
// are killed at random times. The queue is on a NATS server. Queue workers ("grade batch worker") take submissions
// from it and grade them.

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// A classroom is a folder of submissions with a course file, which contains the grading settings. The classroom also
// holds the expected results, which come from an uninterrupted batch without a queue.
type classroom struct {
	subs, course string            // the paths of the submissions' folder and of the course file
	records      map[string]string // the stored results, by file name
	csv          string            // the content of grades.csv
	took         time.Duration     // the duration of the uninterrupted batch
}

// newClassroom writes n distinct submissions, half of them with planted bugs. It adds an empty submission and one that
// doesn't compile, and grades all of them without a queue.
func newClassroom(t *testing.T, n int) *classroom {
	t.Helper()
	tier.Long(t)
	dir := t.TempDir()
	c := &classroom{subs: filepath.Join(dir, "subs"), course: filepath.Join(dir, "grade.toml")}
	correct := os.DirFS("../testdata/correct")
	bugs, err := corpus.Load(os.DirFS("../testdata/bugs"))
	if err != nil {
		t.Fatal(err)
	}

	for i := range n {
		files := fs.FS(correct)
		if i%2 == 1 {
			files, err = bugs[i%len(bugs)].Apply(correct)
			if err != nil {
				t.Fatal(err)
			}
		}
		files, err = corpus.Variant(files, i)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(filepath.Join(c.subs, fmt.Sprintf("student%02d", i)), files); err != nil {
			t.Fatal(err)
		}
	}

	for name, text := range map[string]string{"subs/nothing/readme.txt": "", "subs/torn/raft/raft.go": "package raft\nfunc Make(", "grade.toml": "parts = [\"election\"]\n[seeds]\ncount = 1\n"} {
		name = filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	out := filepath.Join(dir, "alone")
	began := time.Now()
	if b, err := exec.CommandContext(t.Context(), "grade", "batch", c.subs, "--course", c.course, "--out", out).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, b)
	}
	c.took = time.Since(began)
	c.records, c.csv = readResults(t, out)
	if len(c.records) != n+2 {
		t.Fatalf("%d records, expected %d", len(c.records), n+2)
	}
	return c
}

// readResults returns the stored results in a results folder, by file name, and the content of grades.csv.
func readResults(t *testing.T, out string) (records map[string]string, csv string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(out, "records", "[0-9a-f]*.json"))
	if err != nil {
		t.Fatal(err)
	}
	records = make(map[string]string)
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		records[filepath.Base(f)] = string(b)
	}
	b, err := os.ReadFile(filepath.Join(out, "grades.csv"))
	if err != nil {
		t.Fatal(err)
	}
	return records, string(b)
}

// check compares the given results folder with the expected results, byte for byte.
func (c *classroom) check(t *testing.T, out string) {
	t.Helper()
	records, csv := readResults(t, out)
	for name, want := range c.records {
		if records[name] != want {
			t.Errorf("record %s:\n%s\nexpected\n%s", name, records[name], want)
		}
	}
	if len(records) != len(c.records) {
		t.Errorf("%d records, expected %d", len(records), len(c.records))
	}
	if csv != c.csv {
		t.Errorf("grades.csv:\n%s\nexpected\n%s", csv, c.csv)
	}
}

// A process is a running grade command whose output is captured.
type process struct {
	cmd    *exec.Cmd
	mu     sync.Mutex
	out    bytes.Buffer
	ended  chan struct{}
	status error
}

func (p *process) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.out.Write(b)
}

func (p *process) output() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.out.String()
}

// startProcess starts grade with args. The process is killed when the test ends.
func startProcess(t *testing.T, args ...string) *process {
	t.Helper()
	return startCommand(t, exec.Command("grade", args...))
}

// startCommand is like startProcess, but takes a prepared command.
func startCommand(t *testing.T, cmd *exec.Cmd) *process {
	t.Helper()
	p := &process{cmd: cmd, ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = p, p
	p.cmd.WaitDelay = time.Second
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		p.status = p.cmd.Wait()
		close(p.ended)
	}()
	t.Cleanup(p.kill)
	return p
}

// waitFor waits until the process has printed a text.
func (p *process) waitFor(t *testing.T, text string) {
	t.Helper()
	for !strings.Contains(p.output(), text) {
		select {
		case <-p.ended:
			t.Fatalf("ended without printing %q: %v\n%s", text, p.status, p.output())
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// kill sends SIGKILL and waits for the process to exit.
func (p *process) kill() {
	p.cmd.Process.Kill()
	<-p.ended
}

// A batch must produce the same results, no matter how it is distributed or interrupted.
func TestBatchWithAndWithoutQueue(t *testing.T) {
	c := newClassroom(t, tier.Pick(2, 4))
	t.Run("TwoWorkersShareIt", func(t *testing.T) { twoWorkersShareABatch(t, c) })
	t.Run("WhoeverIsKilled", func(t *testing.T) { batchSurvivesKills(t, c) })
	t.Run("ABatchThatIsKilledGoesOn", func(t *testing.T) { killedBatchResumes(t, c) })
}

// twoWorkersShareABatch grades the class with two queue workers and a real NATS server. Each submission must be graded
// exactly once. It also checks that a worker exits with a message on SIGTERM and after --idle.
func twoWorkersShareABatch(t *testing.T, c *classroom) {
	server := natstest.Start(t)
	worker := []string{"batch", "worker", "--queue", server.URL(), "--workers", "1"}
	a := startProcess(t, worker...)
	b := startProcess(t, worker...)
	a.waitFor(t, "connected to ")
	b.waitFor(t, "connected to ")

	out := filepath.Join(t.TempDir(), "shared")
	grading := startProcess(t, "batch", c.subs, "--course", c.course, "--out", out, "--queue", server.URL())
	<-grading.ended
	if grading.status != nil {
		t.Fatalf("%v\n%s", grading.status, grading.output())
	}
	c.check(t, out)

	total := 0
	for _, w := range []*process{a, b} {
		w.cmd.Process.Signal(syscall.SIGTERM)
		<-w.ended
		n := strings.Count(w.output(), ": started\n")
		total += n
		if n == 0 {
			t.Errorf("a worker started no grading:\n%s", w.output())
		}
		if w.cmd.ProcessState.ExitCode() != session.ExitInterrupted {
			t.Errorf("got %v, want the exit code %d:\n%s", w.status, session.ExitInterrupted, w.output())
		}
		if want := "stopped. Another worker takes over"; !strings.Contains(w.output(), want) {
			t.Errorf("want %q in:\n%s", want, w.output())
		}
	}
	if total != len(c.records) {
		t.Errorf("the workers began %d gradings of %d:\n%s\n%s", total, len(c.records), a.output(), b.output())
	}

	// A second batch needs no workers, because the queue still contains the results.
	again := filepath.Join(t.TempDir(), "again")
	grading = startProcess(t, "batch", c.subs, "--course", c.course, "--out", again, "--queue", server.URL())
	<-grading.ended
	if grading.status != nil {
		t.Fatalf("%v\n%s", grading.status, grading.output())
	}
	c.check(t, again)

	idle := startProcess(t, append(worker, "--idle", "1s")...)
	<-idle.ended
	if idle.status != nil || !strings.Contains(idle.output(), "no work for 1s") {
		t.Errorf("%v\n%s", idle.status, idle.output())
	}
}

var (
	killsFlag    = flag.Int("kills", tier.Pick(6, 20), "kill the processes of a batch `N` times")
	killSeedFlag = flag.Uint64("kill-seed", 1, "choose who is killed, and when, from this `seed`")
)

// killRandom returns the generator that decides which process is killed and when. The seed doesn't fully reproduce a
// test, because the machine's speed affects the work that a kill interrupts.
func killRandom(t *testing.T) *rand.Rand {
	t.Logf("-kill-seed %d", *killSeedFlag)
	return rand.New(rand.NewPCG(*killSeedFlag, 0))
}

// nextKill returns a timer for the next kill. The random delay is chosen so that all kills together take about 1.25
// times as long as an uninterrupted batch.
func (c *classroom) nextKill(r *rand.Rand, kills int) <-chan time.Time {
	return time.After(100*time.Millisecond + time.Duration(r.Int64N(int64(c.took)*5/2/int64(kills))))
}

// batchSurvivesKills kills the batch, the queue workers and the NATS server at random, and restarts each on the files
// that it left behind. The results must match an undisturbed batch byte for byte, which is possible because stored
// results contain no timestamps.
func batchSurvivesKills(t *testing.T, c *classroom) {
	kills := *killsFlag
	r := killRandom(t)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
	defer cancel()

	killed := make(map[string]int)
	rounds, disturbed := 0, 0
	// Victims are drawn from a shuffled deck, so that every kind of process is killed regularly.
	var deck []string
	for kills > 0 {
		rounds++
		server := natstest.Start(t)
		out := filepath.Join(t.TempDir(), "out")
		batchArgs := []string{"batch", c.subs, "--course", c.course, "--out", out, "--queue", server.URL(),
			"--patience", "5m"}
		workerArgs := []string{"batch", "worker", "--queue", server.URL(), "--workers", "1", "--ack-wait", "5s",
			"--patience", "5m"}
		workers := []*process{startProcess(t, workerArgs...), startProcess(t, workerArgs...)}
		grading := startProcess(t, batchArgs...)

		for done := false; !done; {
			var moment <-chan time.Time
			if kills > 0 {
				moment = c.nextKill(r, *killsFlag)
			}
			select {
			case <-ctx.Done():
				t.Fatalf("no end:\n%s\n%s\n%s", grading.output(), workers[0].output(), workers[1].output())
			case <-grading.ended:
				if grading.status != nil {
					t.Fatalf("the batch: %v\n%s", grading.status, grading.output())
				}
				done = true
			case <-moment:
				kills--
				if len(deck) == 0 {
					deck = []string{"batch", "nats-server", "worker"}
					r.Shuffle(len(deck), func(i, k int) { deck[i], deck[k] = deck[k], deck[i] })
				}
				killed[deck[0]]++
				switch deck[0] {
				case "batch":
					grading.kill()
					grading = startProcess(t, batchArgs...)
				case "nats-server":
					server.Kill()
					select {
					case <-ctx.Done():
					case <-time.After(time.Duration(r.IntN(1500)) * time.Millisecond):
					}
					if err := server.Start(); err != nil {
						t.Fatal(err)
					}
				case "worker":
					i := r.IntN(len(workers))
					workers[i].kill()
					workers[i] = startProcess(t, workerArgs...)
				}
				deck = deck[1:]
				disturbed++
			}
		}

		c.check(t, out)
		for _, w := range workers {
			select {
			case <-w.ended:
				t.Errorf("a worker ended by itself: %v\n%s", w.status, w.output())
			default:
			}
			w.kill()
		}
		server.Kill()
	}
	fmt.Printf("%d times kill -9 (%v) in %d batches of %d submissions: every submission has one result, all equal to those of an undisturbed batch\n",
		disturbed, killed, rounds, len(c.records))
}

// killedBatchResumes repeatedly kills and restarts a batch without a queue, and checks its results.
func killedBatchResumes(t *testing.T, c *classroom) {
	kills := *killsFlag
	r := killRandom(t)

	disturbed, rounds := 0, 0
	for disturbed < kills {
		rounds++
		out := filepath.Join(t.TempDir(), "out")
		for {
			p := startProcess(t, "batch", c.subs, "--course", c.course, "--out", out)
			var moment <-chan time.Time
			if disturbed < kills {
				moment = c.nextKill(r, *killsFlag)
			}
			select {
			case <-p.ended:
			case <-moment:
				disturbed++
				p.kill()
				continue
			}
			if p.status != nil {
				t.Fatalf("%v\n%s", p.status, p.output())
			}
			break
		}
		c.check(t, out)
	}
	fmt.Printf("%d times kill -9 in %d batches without a queue: the same\n", disturbed, rounds)
}
