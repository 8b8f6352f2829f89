package batch

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// descendants returns the IDs of all processes below the given one.
func descendants(pid int) (all []int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		b, _ := os.ReadFile(list)
		for field := range strings.FieldsSeq(string(b)) {
			child, _ := strconv.Atoi(field)
			all = append(append(all, child), descendants(child)...)
		}
	}
	return all
}

// killLinkers kills the linkers below the grading processes that have the argument `mark`, as the kernel does when
// memory is short. It returns after n kills, or when ctx ends.
func killLinkers(ctx context.Context, mark string, n int) (kills int) {
	hasArguments := func(pid int, text string) bool {
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
		return strings.Contains(string(b), text)
	}
	killed := make(map[int]bool)
	for ; len(killed) < n && ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		for _, grading := range descendants(os.Getpid()) {
			if !hasArguments(grading, mark) {
				continue
			}
			for _, pid := range descendants(grading) {
				if hasArguments(pid, "/link\x00-o\x00") && syscall.Kill(pid, syscall.SIGKILL) == nil {
					killed[pid] = true
				}
			}
		}
	}
	return len(killed)
}

// A killed linker costs no points. The batch makes up for one kill itself, and the next batch for more.
func TestKilledLinker(t *testing.T) {
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		t.Skip("this kernel doesn't list child processes")
	}
	dir := filepath.Join(t.TempDir(), "ada")
	o := options(t, []Student{{ID: "ada", Path: dir}}, t.TempDir())
	o.Command = append(o.Command, "without-cache", t.Name())
	writeServer(t, dir)

	for _, step := range []struct {
		kills int
		want  verdict.Verdict
	}{{2, verdict.Ungraded}, {1, verdict.Graded}} {
		ctx, stop := context.WithCancel(t.Context())
		kills := make(chan int, 1)
		go func() { kills <- killLinkers(ctx, t.Name(), step.kills) }()
		s, err := Run(t.Context(), o)
		stop()
		n := <-kills
		if err != nil {
			t.Fatalf("%+v: after %d kills, got the error %v, want none", step, n, err)
		}
		if n != step.kills {
			t.Fatalf("killed %d linkers, want %d; the summary is %+v", n, step.kills, s)
		}
		if s.Verdicts[step.want] != 1 {
			t.Fatalf("after %d kills, Verdicts = %v, want one %q", n, s.Verdicts, step.want)
		}
	}
}

func TestAttemptRepeatsAFailedGradingUnlessItWasSlow(t *testing.T) {
	j := &Job{Submission: strings.Repeat("0", 64), Spec: Spec{Lab: "raft", Seed: 1, Limits: DefaultLimits()}}
	j.Key = j.Spec.Key(j.Submission)

	for v, want := range map[verdict.Verdict]int{verdict.Ungraded: 2, verdict.TooSlow: 1, verdict.SlowBuild: 1} {
		var reply bytes.Buffer
		if err := writeFrame(&reply, failureReply(j, v, i18n.Verbatim("a reason"))); err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		writeFile(t, filepath.Join(dir, "reply"), reply.Bytes())

		// The mock grading appends one byte to a file for each try.
		command := []string{"sh", "-c", `echo >>"$0/tries" && cat "$0/reply"`, dir}
		if _, err := Attempt(t.Context(), command, j); err != nil {
			t.Fatal(err)
		}
		if tries, err := os.ReadFile(filepath.Join(dir, "tries")); err != nil || len(tries) != want {
			t.Errorf("%s: %d tries, expected %d (%v)", v, len(tries), want, err)
		}
	}
}
