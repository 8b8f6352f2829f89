package sim_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

// echo is a toy server. It calls the next server every 10 ms, answers calls, and saves
// the number of replies.
type echo struct {
	me, n    int
	next     sim.Time
	calls    uint64
	outcomes map[uint64]int // number of replies and failures per call
	replies  uint64
	clock    sim.Time
	stop     bool
}

func newEcho(all *[]*echo) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		e := &echo{outcomes: map[uint64]int{}}
		*all = append(*all, e)
		return e
	}
}

func (e *echo) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch ev.Kind {
	case sim.Boot:
		e.me = ev.Boot.Me
		e.n = ev.Boot.Servers
		e.clock = ev.Boot.ClockOffset
		if d := ev.Boot.Disk.State; len(d) == 8 {
			e.replies = binary.BigEndian.Uint64(d)
		}
		e.next = now + 10*sim.Millisecond

	case sim.Tick:
		if e.stop {
			return fx, sim.Never
		}
		e.calls++
		e.next = now + 10*sim.Millisecond
		fx = append(fx, sim.Effect{Kind: sim.Send, To: (e.me + 1) % e.n,
			Msg: sim.Message{Kind: sim.MsgCall, Call: e.calls, Method: "Echo.Ping", Body: []byte("ping")}})
	case sim.Receive:
		if ev.Msg.Kind == sim.MsgCall {
			reply := sim.Message{Kind: sim.MsgReply, Call: ev.Msg.Call, Method: ev.Msg.Method, Body: ev.Msg.Body}
			return append(fx, sim.Effect{Kind: sim.Send, To: ev.From, Msg: reply}), e.next
		}
		e.outcomes[ev.Msg.Call]++
		e.replies++
		b := binary.BigEndian.AppendUint64(nil, e.replies)
		fx = append(fx, sim.Effect{Kind: sim.Save, Data: b}, sim.Effect{Kind: sim.Apply, Index: e.replies, Data: b})
	case sim.CallFailed:
		e.outcomes[ev.Msg.Call]++
	case sim.RequestOp:
		fx = append(fx, sim.Effect{Kind: sim.Respond, ID: ev.Req.ID, Index: e.replies})
	}
	return fx, e.next
}

func (e *echo) Close() {}

var faultyLink = sim.Link{Min: sim.Millisecond, Max: 20 * sim.Millisecond, Loss: 0.1, Dup: 0.1,
	Late: 0.1, LateMin: 50 * sim.Millisecond, LateMax: 200 * sim.Millisecond}

// runWithFaults runs a cluster of echo servers with random crashes, partitions, restarts
// and message faults.
func runWithFaults(seed uint64, watchers ...sim.Watcher) (*sim.Cluster, []*echo) {
	var all []*echo
	w := sim.New(sim.Config{Servers: 4, Seed: seed, New: newEcho(&all), Link: faultyLink,
		Together: seed%2 == 0, CutNotice: [2]sim.Time{0, 300 * sim.Millisecond}}, watchers...)
	w.BootAll()

	r := sim.NewRNG(seed, 99)
	for range 60 {
		w.RunUntil(w.Now() + r.Between(0, 50*sim.Millisecond))
		n := int(r.N(4))
		switch r.N(7) {
		case 0:
			w.Crash(n)
		case 1:
			w.Boot(n)
		case 2:
			w.Cut(n, int(r.N(4)))
		case 3:
			w.Heal(-1, -1) // all links
		case 4:
			w.SetCrashPoint(n, &sim.CrashPoint{Effect: sim.Save, Before: r.Chance(0.5), Skip: int(r.N(3))})
		case 5:
			if fl := w.InFlight(); len(fl) > 0 {
				id := fl[r.N(int64(len(fl)))].Msg.ID
				switch r.N(3) {
				case 0:
					w.DropMessage(id)
				case 1:
					w.DelayMessage(id, r.Between(0, 100*sim.Millisecond))
				default:
					w.DuplicateMessage(id, r.Between(0, 100*sim.Millisecond))
				}
			}
		case 6:
			w.Request(n, "get", 0, nil, func(*sim.Effect) {})
		}
	}

	w.Heal(-1, -1)
	w.BootAll()
	w.RunUntil(w.Now() + sim.Second)
	return w, all
}

func TestSameSeedGivesSameHash(t *testing.T) {
	seen := map[sim.Hash]uint64{}
	for seed := uint64(1); seed <= 30; seed++ {
		a := sim.NewRecorder(false)
		b := sim.NewRecorder(true)
		runWithFaults(seed, a)
		runWithFaults(seed, b)
		if a.Hash() != b.Hash() {
			t.Fatalf("seed %d: %s, then %s", seed, a.Hash(), b.Hash())
		}
		if other, ok := seen[a.Hash()]; ok {
			t.Fatalf("seeds %d and %d gave the same trace", seed, other)
		}
		seen[a.Hash()] = seed
	}
}

// Users keep trace files and shared URLs, and a new release must replay them exactly. So the hash of a run must never
// change by accident.
func TestHashStaysTheSameAcrossReleases(t *testing.T) {
	r := sim.NewRecorder(false)
	runWithFaults(7, r)
	const want = "3eaf5681891aea2b"
	if got := r.Hash().String(); got[:16] != want {
		t.Errorf("the hash for seed 7 is %s, want %s: if you changed the simulation's behaviour on purpose, "+
			"update it here and mention it in the release notes", got[:16], want)
	}
}

// Unless the caller crashes, every call gets exactly one reply or failure.
func TestEveryCallHasOneOutcome(t *testing.T) {
	for seed := uint64(1); seed <= 100; seed++ {
		w, all := runWithFaults(seed)

		// Stop new calls, then let all outcomes arrive.
		for _, e := range all {
			e.stop = true
		}
		w.RunUntil(w.Now() + 10*sim.Second)

		for n := range 4 {
			if !w.Up(n) {
				continue // the node crashed, so some of its calls may have no outcome
			}
			var e *echo // the server that was created at the node's last boot
			for _, x := range all {
				if x.me == n {
					e = x
				}
			}
			for c := uint64(1); c <= e.calls; c++ {
				if e.outcomes[c] != 1 {
					t.Fatalf("seed %d: server %d: call %d of %d had %d outcomes", seed, n, c, e.calls, e.outcomes[c])
				}
			}
		}
	}
}

// A scriptedServer records the method names of the messages that it receives. The test controls it with requests:
//   - "send" makes it send two messages to node 1;
//   - "lead" makes it the leader of the term Req.Index;
//   - any other request moves it to the term Req.Index without making it the leader.
type scriptedServer struct{ received []string }

func (e *scriptedServer) Close() {}

func (e *scriptedServer) Step(_ sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	switch {
	case ev.Kind == sim.Receive:
		e.received = append(e.received, ev.Msg.Method)
	case ev.Kind == sim.RequestOp && ev.Req.Op == "send":
		for _, name := range []string{"first", "second"} {
			fx = append(fx, sim.Effect{Kind: sim.Send, To: 1, Msg: sim.Message{Kind: sim.MsgOneWay, Method: name}})
		}
	case ev.Kind == sim.RequestOp:
		status := sim.Status{Term: ev.Req.Index}
		if ev.Req.Op == "lead" {
			status.Role = sim.Leader
		}
		fx = append(fx, sim.Effect{Kind: sim.Observe, Status: status})
	}
	return fx, sim.Never
}

// DelayRule.Until ends a message's delay early, as soon as the receiver enters a new term or is elected.
func TestDelayedMessagesWaitForChange(t *testing.T) {
	for _, c := range []struct {
		until sim.Change
		op    string
		want  string // the messages that have arrived shortly after op
	}{
		{sim.NewTerm, "follow", "[second first]"},
		{sim.Elected, "follow", "[second]"},
		{sim.Elected, "lead", "[second first]"},
	} {
		var all []*scriptedServer
		w := sim.New(sim.Config{Servers: 2, Seed: 1, New: func(int, int, uint64) sim.Server {
			all = append(all, &scriptedServer{})
			return all[len(all)-1]
		}})
		w.BootAll()
		w.RunUntil(sim.Second)

		w.DelayNext(0, 1, sim.DelayRule{By: 10 * sim.Second, Until: c.until})
		w.Request(0, "send", 0, nil, nil)
		w.RunUntil(2 * sim.Second)
		w.Request(1, c.op, 1, nil, nil)
		w.RunUntil(3 * sim.Second)
		if got := fmt.Sprint(all[1].received); got != c.want {
			t.Errorf("until%v, %s: received %s, want %s", c.until, c.op, got, c.want)
		}

		w.RunUntil(12 * sim.Second)
		if len(all[1].received) != 2 {
			t.Errorf("until%v: the delay had no end", c.until)
		}
	}
}

// serverZeroRecords collects the records of server 0, except for dropped messages.
type serverZeroRecords struct{ recs []sim.Record }

func (c *serverZeroRecords) Watch(r *sim.Record) {
	if r.Node == 0 && r.Kind != sim.RecDrop {
		c.recs = append(c.recs, *r)
	}
}

// An interrupter calls Interrupt whenever server 0 has a record of the given kind.
type interrupter struct {
	cluster *sim.Cluster
	at      sim.RecordKind
}

func (i *interrupter) Watch(r *sim.Record) {
	if r.Node == 0 && r.Kind == i.at {
		i.cluster.Interrupt()
	}
}

// Interrupt crashes a server only while the server is handling an event. A save happens during the handling, so
// interrupting there must crash server 0. A message's arrival is recorded before the handling begins, so interrupting
// there must leave the server up.
func TestInterruptEndsOnlyAStep(t *testing.T) {
	for _, at := range []sim.RecordKind{sim.RecSave, sim.RecReceive} {
		var all []*echo
		c := &serverZeroRecords{}
		w := sim.New(sim.Config{Servers: 2, Seed: 3, New: newEcho(&all)}, c)
		w.AddWatcher(&interrupter{w, at})
		w.BootAll()
		w.RunUntil(sim.Second)

		if isEffect := at == sim.RecSave; w.Up(0) == isEffect || !w.Up(1) {
			t.Fatalf("at records of kind %d: servers 0 and 1 are up: %v and %v", at, w.Up(0), w.Up(1))
		}
		if last := c.recs[len(c.recs)-2:]; !w.Up(0) && (last[0].Kind != sim.RecSave || !last[1].Flag) {
			t.Errorf("the last records are %+v, want a save and a crash during the step", last)
		}
	}
}

func TestCrashPointSeparatesTwoEffects(t *testing.T) {
	for _, before := range []bool{true, false} {
		var all []*echo
		c := &serverZeroRecords{}
		w := sim.New(sim.Config{Servers: 2, Seed: 3, New: newEcho(&all)}, c)
		w.BootAll()
		w.RunUntil(20 * sim.Millisecond)

		had := len(w.Disk(0).State)
		w.SetCrashPoint(0, &sim.CrashPoint{Effect: sim.Save, Before: before})
		for w.Up(0) && w.Step() {
		}

		n := len(c.recs)
		last := c.recs[n-1]
		if last.Kind != sim.RecCrash || !last.Flag {
			t.Fatalf("before=%v: the last record of server 0 is %+v, want a crash during a step", before, last)
		}
		prev := c.recs[n-2].Kind
		if before && (prev == sim.RecSave || len(w.Disk(0).State) != had) {
			t.Errorf("crash before Save: Save happened")
		}
		if !before && prev != sim.RecSave {
			t.Errorf("crash after Save: the effect before the crash is %d, want Save without Apply", prev)
		}
	}
}

func TestClocksDiffer(t *testing.T) {
	for seed := uint64(1); seed < 50; seed++ {
		var all []*echo
		w := sim.New(sim.Config{Servers: 9, Seed: seed, New: newEcho(&all)})
		w.BootAll()
		w.RunUntil(20 * sim.Millisecond)

		seen := map[sim.Time]bool{}
		for _, e := range all {
			if seen[e.clock] {
				t.Fatalf("seed %d: two servers share the clock offset %d", seed, e.clock)
			}
			seen[e.clock] = true
		}
	}
}

func TestTraceSurvivesEncoding(t *testing.T) {
	rec := sim.NewRecorder(true)
	var seen recordList
	runWithFaults(11, rec, &seen)

	var b bytes.Buffer
	h := sim.Header{Engine: "test", Seed: 11, Servers: 4}
	if err := rec.WriteTrace(&b, h); err != nil {
		t.Fatal(err)
	}

	tr, err := sim.DecodeTrace(b.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	if tr.Hash != rec.Hash() {
		t.Errorf("Hash = %s, want %s", tr.Hash, rec.Hash())
	}
	if d := cmp.Diff(h, tr.Header); d != "" {
		t.Errorf("Header (-want +got):\n%s", d)
	}
	if len(tr.Records) != len(seen) {
		t.Fatalf("read back %d Records, want %d", len(tr.Records), len(seen))
	}
	for i := range seen {
		if a, b := fmt.Sprintf("%+v", seen[i]), fmt.Sprintf("%+v", tr.Records[i]); a != b {
			t.Fatalf("record %d\nwrote %s\nread  %s", i, a, b)
		}
	}

	// Flipped bits must be detected. The first 80 bytes are exempt, because the hash doesn't cover the header.
	every := 1
	if testing.Short() {
		every = 50
	}
	for i := 0; i < b.Len(); i += every {
		bad := bytes.Clone(b.Bytes())
		bad[i] ^= 0x15
		if _, err := sim.DecodeTrace(bad); err == nil && i > 16+len(`{"engine":"test"`) && i > 80 {
			t.Fatalf("changing byte %d was not detected", i)
		}
		if i > 2000 {
			break
		}
	}

	for _, n := range []int{0, 5, 8, 30, b.Len() / 2, b.Len() - 1} {
		if _, err := sim.DecodeTrace(b.Bytes()[:n]); err == nil {
			t.Fatalf("a trace truncated to %d bytes was accepted", n)
		}
	}
}

// A recordList collects all records. It turns empty byte slices into nil, as decoding a trace does.
type recordList []sim.Record

func (l *recordList) Watch(r *sim.Record) {
	c := *r
	if len(c.Data) == 0 {
		c.Data = nil
	}
	if len(c.More) == 0 {
		c.More = nil
	}
	*l = append(*l, c)
}

func FuzzDecodeTrace(f *testing.F) {
	rec := sim.NewRecorder(true)
	runWithFaults(2, rec)
	var b bytes.Buffer
	rec.WriteTrace(&b, sim.Header{Seed: 2, Servers: 4})
	f.Add(b.Bytes()[:b.Len()/8])
	f.Add(b.Bytes())
	f.Add([]byte("RAFTLAB\x01\x02{}\x00"))

	f.Fuzz(func(t *testing.T, b []byte) {
		tr, err := sim.DecodeTrace(b)
		if (tr == nil) == (err == nil) {
			t.Fatal("want either a trace or an error")
		}
	})
}

func BenchmarkCluster(b *testing.B) {
	steps := uint64(0)
	for b.Loop() {
		w, _ := runWithFaults(1)
		for i := 0; i < w.Nodes(); i++ {
			steps += w.Stats(i).Steps
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(steps), "ns/step")
}

type watchFunc func(r *sim.Record)

func (f watchFunc) Watch(r *sim.Record) { f(r) }

// The model of MIT's unreliable network delays every request by up to 26 ms. A reply either takes the minimum time, or
// is very late (Link.Late).
func TestCourseDelaysRequests(t *testing.T) {
	var all []*echo
	sent := map[uint64]sim.Time{}
	var requests, replies, late []sim.Time
	kinds := map[uint64]sim.MsgKind{}
	watch := watchFunc(func(r *sim.Record) {
		switch r.Kind {
		case sim.RecSend:
			sent[r.ID] = r.T
			kinds[r.ID] = r.MsgKind()
		case sim.RecReceive:
			switch d := r.T - sent[r.ID]; {
			case kinds[r.ID] == sim.MsgCall:
				requests = append(requests, d)
			case d < 200*sim.Millisecond:
				replies = append(replies, d)
			default:
				late = append(late, d)
			}
		}
	})

	w := sim.New(sim.Config{Servers: 4, Seed: 1, New: newEcho(&all), Link: sim.CourseReordering}, watch)
	w.BootAll()
	w.RunUntil(60 * sim.Second)

	for _, c := range []struct {
		name       string
		delays     []sim.Time
		mean, most sim.Time
	}{
		{"requests", requests, 13 * sim.Millisecond, 26 * sim.Millisecond},
		{"replies", replies, 100 * sim.Microsecond, 100 * sim.Microsecond},
		{"late replies", late, 700 * sim.Millisecond, 2200 * sim.Millisecond},
	} {
		sum := sim.Time(0)
		for _, d := range c.delays {
			sum += d
		}
		mean := sum / sim.Time(max(1, len(c.delays)))
		if mean < c.mean*9/10 || mean > c.mean*11/10 || slices.Max(c.delays) > c.most {
			t.Errorf("%s take %d µs on average and at most %d, expected %d and %d", c.name,
				mean/sim.Microsecond, slices.Max(c.delays)/sim.Microsecond, c.mean/sim.Microsecond, c.most/sim.Microsecond)
		}
	}
}
