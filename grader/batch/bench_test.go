//go:build unix

package batch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// writeVariants writes n distinct submissions. Half of them are variants of the correct server, and half contain a
// planted bug.
func writeVariants(t testing.TB, dir string, n int) {
	t.Helper()
	correct := os.DirFS("../testdata/correct")
	bugs, err := corpus.Load(os.DirFS("../testdata/bugs"))
	if err != nil {
		t.Fatal(err)
	}

	for i := range n {
		files := fs.FS(correct)
		if i%2 == 1 {
			files, err = bugs[i/2%len(bugs)].Apply(correct)
			if err != nil {
				t.Fatal(err)
			}
		}
		files, err = corpus.Variant(files, i)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(filepath.Join(dir, fmt.Sprintf("student%03d", i)), files); err != nil {
			t.Fatal(err)
		}
	}
}

// A progressSample records the resources that a batch had used up to a certain point.
type progressSample struct {
	Done   int     // the number of finished gradings
	CPU    float64 // seconds of processor time of all processes
	Wall   float64 // seconds
	Memory int64   // the peak memory of this process, in bytes
}

var (
	benchDir     = flag.String("folder", "", "measure a batch of 200 submissions and keep the results in `DIR`; run it again to continue")
	benchMinutes = flag.Float64("minutes", 600, "stop the measurement after `N` minutes")
)

// TestBenchBatch measures a batch. It runs all tests with the default seeds on 200 submissions:
//
//	go test -timeout 0 -v -run TestBenchBatch ./grader/batch -folder DIR
func TestBenchBatch(t *testing.T) {
	dir := *benchDir
	if dir == "" {
		t.Skip("a measurement: needs -folder")
	}

	const n, cores = 200, 2
	if err := os.MkdirAll(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	subs := filepath.Join(dir, "submissions")
	if _, err := os.Stat(subs); err != nil {
		writeVariants(t, subs, n)
	}
	class, err := FindStudents([]string{subs})
	if err != nil {
		t.Fatal(err)
	}

	o := options(t, class.Students, filepath.Join(dir, "results"))
	o.Course = &Course{}
	o.Workers = cores
	o.Command = append(o.Command, "without-cache")
	o.Player = true

	curveFile := filepath.Join(dir, "curve.json")
	var curve []progressSample
	if b, err := os.ReadFile(curveFile); err == nil {
		if err := json.Unmarshal(b, &curve); err != nil {
			t.Fatal(err)
		}
	}
	var before progressSample // the totals of earlier, interrupted measurements
	if len(curve) > 0 {
		before = curve[len(curve)-1]
	}

	ctx, cancel := contextFor(t, *benchMinutes)
	defer cancel()
	var cpu float64
	begin := time.Time{}
	o.Progress = func(p Progress) {
		if p.Stage != "grade" {
			return
		}
		if begin.IsZero() {
			begin, cpu = time.Now(), processorTime()
		}
		if p.Done > 0 {
			curve = append(curve, progressSample{p.Reused + p.Done, before.CPU + processorTime() - cpu, before.Wall + time.Since(begin).Seconds(), peakMemory()})
		}
	}
	_, err = Run(ctx, o)
	b, _ := json.Marshal(curve)
	if e := safewrite.Write(curveFile, b); e != nil {
		t.Fatal(e)
	}

	done := 0
	if len(curve) > 0 {
		done = curve[len(curve)-1].Done
	}
	fmt.Printf("%d of %d graded, %s per submission: whole suite, default seeds, %d side by side, traces kept\n\n", done, n, "processor seconds", o.Workers)
	fmt.Printf("%6s %10s %10s %12s %10s\n", "done", "cpu s", "cpu s each", "a core-minute", "wall s")
	at := func(k int) (progressSample, bool) {
		i, found := slices.BinarySearchFunc(curve, k, func(p progressSample, k int) int { return cmp.Compare(p.Done, k) })
		if !found {
			return progressSample{}, false
		}
		return curve[i], true
	}
	for _, k := range []int{1, 2, 5, 10, 20, 50, 100, 150, 200} {
		if p, ok := at(k); ok {
			fmt.Printf("%6d %10.1f %10.2f %12.2f %10.0f\n", k, p.CPU, p.CPU/float64(k), 60*float64(k)/p.CPU, p.Wall)
		}
	}
	reportCosts(t, o.Store)
	if err != nil {
		fmt.Printf("\nnot done (%v): run it again to go on\n", err)
		return
	}

	// Grading must not slow down as the batch goes on. So the first 100 and the last 100 submissions may differ by at
	// most 30% in CPU time.
	all, _ := at(n)
	half, _ := at(n / 2)
	fmt.Printf("\n%.1f submissions a minute on %d cores\n", cores*60*n/all.CPU, cores)
	if second := all.CPU - half.CPU; second > 1.3*half.CPU || half.CPU > 1.3*second {
		t.Errorf("the first half took %.0f s of processor time, the second %.0f s: expected a straight line", half.CPU, second)
	}
	fmt.Printf("this process: %d MiB at its peak\n", peakMemory()>>20)
}

// reportCosts prints the CPU time and memory of the gradings in a results folder.
func reportCosts(t *testing.T, s *Store) {
	var cpu []float64
	var memory []int64
	verdicts := make(map[verdict.Verdict]int)
	for key := range readRecords(t, s.dir) {
		key = key[:len(key)-len(".json")]
		r := s.Record(key)
		if r == nil {
			t.Fatalf("%s is no record", key)
		}
		verdicts[r.Verdict]++
		b, err := os.ReadFile(s.path("costs", key, ".json"))
		if err != nil {
			t.Fatal(err)
		}
		var c confine.ResourceUsage
		if err := json.Unmarshal(b, &c); err != nil {
			t.Fatal(err)
		}
		cpu = append(cpu, c.CPU)
		memory = append(memory, c.Memory)
	}
	if len(cpu) == 0 {
		return
	}

	slices.Sort(cpu)
	slices.Sort(memory)
	fmt.Printf("\nof a grading    least  median  most\nprocessor time  %.1f s  %.1f s  %.1f s\nlargest process %d MiB  %d MiB  %d MiB (limit %d MiB)\nverdicts %v\n",
		cpu[0], cpu[len(cpu)/2], cpu[len(cpu)-1], memory[0]>>20, memory[len(memory)/2]>>20, memory[len(memory)-1]>>20, DefaultLimits().Memory>>20, verdicts)
}

var errTimeUp = errors.New("the sitting is over")

func contextFor(t *testing.T, minutes float64) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(t.Context(), time.Duration(minutes*float64(time.Minute)), errTimeUp)
}

// processorTime returns the CPU time of this process and its finished children, in seconds.
func processorTime() float64 {
	sum := 0.0
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		if syscall.Getrusage(who, &u) == nil {
			sum += float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
		}
	}
	return sum
}

// peakMemory returns the maximum resident set size of this process, in bytes.
func peakMemory() int64 {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	if runtime.GOOS == "darwin" {
		return int64(u.Maxrss)
	}
	return int64(u.Maxrss) << 10
}
