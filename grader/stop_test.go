package grader

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
)

// silentServer is a server that does nothing, so it fails every test.
type silentServer struct{}

func (silentServer) Step(_ sim.Time, _ *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	return fx, sim.Never
}
func (silentServer) Close() {}

// When the first run fails, FailFast must cancel the second run, which would otherwise block forever.
func TestFailFastCancelsLaterRuns(t *testing.T) {
	lab, err := OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		begun := make(chan struct{})
		p := Reference(lab)
		p.start = func(ctx context.Context, r Run, _ int64) (sim.Factory, func() int64) {
			if r.Seed == 2 {
				close(begun)
				<-ctx.Done()
			}
			<-begun
			return func(int, int, uint64) sim.Server { return silentServer{} }, func() int64 { return 0 }
		}

		r, err := Grade(t.Context(), p, Spec{Match: regexp.MustCompile("^election/initial$"), Seeds: 2, FailFast: true}, Options{Workers: 2})
		if err != nil {
			t.Fatal(err)
		}
		if test := r.Parts[0].Tests[0]; test.Status != Failed || test.SkippedRuns != 1 {
			t.Errorf("%s with %d skipped runs, expected a failure with one", test.Status, test.SkippedRuns)
		}
	})
}

// labWith returns a lab with one part, whose tests are defined by the given Starlark source.
func labWith(t *testing.T, tests string) *Lab {
	t.Helper()
	lab, err := ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"])`)},
		"p.star":   {Data: []byte("part('p', points = 1)\n" + tests)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// The first run fails, and the second run hits an error in the test script. With FailFast, that error must be ignored,
// because a single worker would never start the second run.
func TestFailFastIgnoresErrorsOfLaterRuns(t *testing.T) {
	lab := labWith(t, "def t(c):\n    c.wait_leader()\n    fail('a mistake')\ntest(t)\n")
	for _, failFast := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			p := Reference(lab)
			start := p.start
			p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
				if r.Seed == 2 {
					return start(ctx, r, limit)
				}
				time.Sleep(time.Second) // let the second run finish first
				return func(int, int, uint64) sim.Server { return silentServer{} }, func() int64 { return 0 }
			}

			r, err := Grade(t.Context(), p, Spec{Seeds: 2, FailFast: failFast}, Options{Workers: 2})
			if failFast && (err != nil || r.Status != Failed) {
				t.Errorf("got the error %v, expected the failure of the first run", err)
			}
			if !failFast && (err == nil || !strings.Contains(err.Error(), "a mistake")) {
				t.Errorf("got the error %v, expected the mistake in the second run", err)
			}
		})
	}
}

// An error in the script of test "a" must cancel the run of test "b", which would otherwise block forever.
func TestErrorStopsLaterTests(t *testing.T) {
	lab := labWith(t, "def a(c):\n    fail('a mistake')\ndef b(c):\n    pass\ntest(a)\ntest(b)\n")
	synctest.Test(t, func(t *testing.T) {
		p := Reference(lab)
		start := p.start
		p.start = func(ctx context.Context, r Run, limit int64) (sim.Factory, func() int64) {
			if r.Test == "b" {
				<-ctx.Done()
			}
			return start(ctx, r, limit)
		}

		if _, err := Grade(t.Context(), p, Spec{Seeds: 1}, Options{Workers: 2}); err == nil || !strings.Contains(err.Error(), "a mistake") {
			t.Errorf("got the error %v, expected the mistake in the first test", err)
		}
	})
}
