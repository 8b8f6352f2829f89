package reference_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/reference"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// applyWatcher records the commands that each server applies as "index=data", and snapshots as "..index=data".
type applyWatcher struct{ logs map[int][]string }

func (a *applyWatcher) Watch(r *sim.Record) {
	switch r.Kind {
	case sim.RecApply:
		a.logs[r.Node] = append(a.logs[r.Node], fmt.Sprintf("%d=%s", r.Index, r.Data))
	case sim.RecApplySnapshot:
		a.logs[r.Node] = append(a.logs[r.Node], fmt.Sprintf("..%d=%s", r.Index, r.Data))
	}
}

func newCluster(t *testing.T, cfg sim.Config, o reference.Options) (*sim.Cluster, *applyWatcher, *sim.Recorder) {
	t.Helper()
	a := &applyWatcher{logs: map[int][]string{}}
	rec := sim.NewRecorder(false)
	cfg.New = reference.New(o)
	c := sim.New(cfg, a, rec)
	t.Cleanup(c.Close)
	c.BootAll()
	return c, a, rec
}

// waitForLeader waits for a leader and returns the one with the highest term.
func waitForLeader(t *testing.T, c *sim.Cluster) int {
	t.Helper()
	for end := c.Now() + 10*sim.Second; c.Now() < end; c.RunUntil(c.Now() + 50*sim.Millisecond) {
		best, term := -1, uint64(0)
		for n := range c.Servers() {
			if st := c.Status(n); c.Up(n) && st.Role == sim.Leader && st.Term > term {
				best, term = n, st.Term
			}
		}
		if best >= 0 {
			return best
		}
	}
	t.Fatal("no leader within 10 virtual seconds")
	return -1
}

// ask sends a request, such as "start" or "snapshot", to server n. It returns the answer, which must be immediate. The
// answer's Flag is true if the request succeeded.
func ask(t *testing.T, c *sim.Cluster, n int, op string, index uint64, data string) sim.Effect {
	t.Helper()
	var got *sim.Effect
	c.Request(n, op, index, []byte(data), func(e *sim.Effect) { answer := *e; got = &answer })
	if got == nil {
		t.Fatalf("%s on server %d: no answer", op, n)
	}
	return *got
}

func TestFirstCommandHasIndexOne(t *testing.T) {
	for _, link := range []sim.Link{sim.Reliable, sim.Unreliable, sim.LongReordering, sim.CourseReordering} {
		c, a, _ := newCluster(t, sim.Config{Servers: 3, Seed: 7, Link: link}, reference.Options{Config: reference.Lab()})
		l := waitForLeader(t, c)
		if r := ask(t, c, (l+1)%3, "start", 0, "x"); r.Flag {
			t.Errorf("%v: a follower took a command", link)
		}

		for i := range 3 {
			r := ask(t, c, l, "start", 0, fmt.Sprint("c", i))
			if !r.Flag || r.Index != uint64(i+1) || r.Term != c.Status(l).Term {
				t.Fatalf("%v: start: got %+v, want index %d", link, r, i+1)
			}
		}

		c.RunUntil(c.Now() + 5*sim.Second)
		for n := range 3 {
			if got, want := fmt.Sprint(a.logs[n]), "[1=c0 2=c1 3=c2]"; got != want {
				t.Errorf("%v: server %d applied %s, want %s", link, n, got, want)
			}
		}
	}
}

func TestSnapshotReachesLateServer(t *testing.T) {
	c, a, _ := newCluster(t, sim.Config{Servers: 3, Seed: 3}, reference.Options{Config: reference.Lab()})
	l := waitForLeader(t, c)
	late := (l + 1) % 3
	c.Crash(late)
	for i := range 10 {
		ask(t, c, l, "start", 0, fmt.Sprint(i))
		c.RunUntil(c.Now() + 50*sim.Millisecond)
	}

	if r := ask(t, c, l, "snapshot", 8, "state@8"); !r.Flag {
		t.Fatalf("snapshot: %s", r.Data)
	}
	if r := ask(t, c, l, "snapshot", 99, "future"); r.Flag {
		t.Error("a snapshot of commands not applied was taken")
	}

	c.Boot(late)
	c.RunUntil(c.Now() + 2*sim.Second)
	if got, want := fmt.Sprint(a.logs[late]), "[..8=state@8 9=8 10=9]"; got != want {
		t.Errorf("late server applied %s, want %s", got, want)
	}

	c.Crash(late)
	c.Boot(late)
	c.RunUntil(c.Now() + sim.Second)
	if st := c.Status(late); st.First != 9 || st.Applied != 10 {
		t.Errorf("after the restart: log from %d, applied %d; want 9, 10", st.First, st.Applied)
	}
}

func TestPauseStopsTheApplyChannel(t *testing.T) {
	c, a, _ := newCluster(t, sim.Config{Servers: 3, Seed: 5}, reference.Options{Config: reference.Lab()})
	l := waitForLeader(t, c)
	f := (l + 1) % 3
	ask(t, c, f, "pause", 0, "")
	ask(t, c, l, "start", 0, "a")
	c.RunUntil(c.Now() + sim.Second)
	if len(a.logs[f]) != 0 {
		t.Errorf("paused: applied %v, want nothing", a.logs[f])
	}
	got := sim.Status{Commit: c.Status(f).Commit, Applied: c.Status(f).Applied}
	if d := cmp.Diff(sim.Status{Commit: 1, Applied: 0}, got); d != "" {
		t.Errorf("paused: the status (-want +got):\n%s", d)
	}

	ask(t, c, f, "resume", 0, "")
	if len(a.logs[f]) != 1 || c.Status(f).Applied != 1 {
		t.Errorf("resumed: applied %v", a.logs[f])
	}

	if r := ask(t, c, f, "dump", 0, ""); len(r.Data) == 0 {
		t.Error("dump: empty")
	}
	if r := ask(t, c, f, "fly", 0, ""); r.Flag {
		t.Error("an unknown request was done")
	}
}

// counter is a service that counts commands.
type counter struct{ n byte }

func (c *counter) Apply(uint64, []byte)    { c.n++ }
func (c *counter) Snapshot() []byte        { return []byte{c.n} }
func (c *counter) Restore(snapshot []byte) { c.n = snapshot[0] }

func TestServiceTakesSnapshots(t *testing.T) {
	services := map[int]*counter{}
	c, _, _ := newCluster(t, sim.Config{Servers: 3, Seed: 6, ServerConfig: wire.ServerConfig{SnapshotEvery: 4}},
		reference.Options{Config: reference.Lab(), Service: func(n int) reference.Service {
			services[n] = &counter{}
			return services[n]
		}})

	l := waitForLeader(t, c)
	gone := (l + 1) % 3
	c.Crash(gone)
	for range 10 {
		ask(t, c, l, "start", 0, "x")
	}
	c.RunUntil(c.Now() + sim.Second)
	if st := c.Status(l); st.First != 9 || st.Last != 10 {
		t.Errorf("log is %d..%d, want 9..10", st.First, st.Last)
	}

	c.Boot(gone)
	c.RunUntil(c.Now() + sim.Second)
	c.Crash(l)
	c.Boot(l)
	c.RunUntil(c.Now() + sim.Second)
	ask(t, c, waitForLeader(t, c), "start", 0, "y")
	c.RunUntil(c.Now() + sim.Second)

	for n, s := range services {
		if s.n != 11 {
			t.Errorf("server %d's service counts %d commands, want 11", n, s.n)
		}
	}
}

func TestReadsTransfersAndMembershipChanges(t *testing.T) {
	o := reference.Options{OneWay: true}
	// Raft IDs start at 1, so servers 0 to 2 are the voters, and server 3 is not a member yet.
	o.Config.Members.Voters = append(o.Config.Members.Voters, 1, 2, 3)
	c, _, _ := newCluster(t, sim.Config{Servers: 4, Seed: 8}, o)
	l := waitForLeader(t, c)
	ask(t, c, l, "start", 0, "x")
	c.RunUntil(c.Now() + sim.Second)

	var read *sim.Effect
	c.Request(l, "read", 0, nil, func(e *sim.Effect) { answer := *e; read = &answer })
	c.RunUntil(c.Now() + sim.Second)
	want := sim.Effect{Flag: true, Index: 2} // index 1 is the leader's no-op entry
	if read == nil {
		t.Error("the read got no answer, want one within a second")
	} else if d := cmp.Diff(want, sim.Effect{Flag: read.Flag, Index: read.Index}); d != "" {
		t.Errorf("the answer to the read (-want +got):\n%s", d)
	}

	// A "members" request lists the voters, optionally followed by a semicolon and the learners.
	if r := ask(t, c, l, "members", 0, "0,1,2,x"); r.Flag {
		t.Error("members took a name that is no number")
	}
	if c.Status(3).Role != sim.Learner {
		t.Errorf("server outside the cluster: role %d", c.Status(3).Role)
	}
	if r := ask(t, c, l, "members", 0, "0,1,2;3"); !r.Flag {
		t.Errorf("members: %s", r.Data)
	}
	c.RunUntil(c.Now() + sim.Second)
	if r := ask(t, c, l, "members", 0, fmt.Sprintf("%d,3", l)); !r.Flag {
		t.Errorf("members: %s", r.Data)
	}
	c.RunUntil(c.Now() + sim.Second)

	if r := ask(t, c, l, "transfer", 3, ""); !r.Flag {
		t.Errorf("transfer: %s", r.Data)
	}
	c.RunUntil(c.Now() + sim.Second)
	if now := waitForLeader(t, c); now != 3 {
		t.Errorf("server %d leads after the transfer to 3", now)
	}
}

func TestSameSeedGivesSameTrace(t *testing.T) {
	run := func(seed uint64) sim.Hash {
		c, _, rec := newCluster(t, sim.Config{Servers: 5, Seed: seed, Link: sim.Unreliable}, reference.Options{Config: reference.Lab()})
		for i := range 20 {
			c.RunUntil(c.Now() + 300*sim.Millisecond)
			for n := range 5 {
				c.Request(n, "start", 0, fmt.Append(nil, i), nil)
			}
		}
		return rec.Hash()
	}

	if a, b := run(1), run(1); a != b {
		t.Errorf("seed 1 gave %v and %v", a, b)
	}
	if run(1) == run(2) {
		t.Error("seeds 1 and 2 gave the same trace")
	}
}
