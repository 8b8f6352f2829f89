package acceptance

// This file contains the programs and tests for kvraft, MIT's lab in which students build a key/value service on Raft.

import (
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// The correct service of each course year passes, and the result uses that year's names for the parts, such as "4A".
func TestCourseServicePasses(t *testing.T) {
	t.Parallel()
	for year, parts := range map[string]map[string]string{
		"2022": {"service": "3A", "snapshots": "3B"},
		"2024": {"service": "4A", "snapshots": "4B"},
		"2025": {"rsm": "4A", "service": "4B", "snapshots": "4C"},
		"2026": {"rsm": "4A", "service": "4B", "snapshots": "4C"},
	} {
		t.Run(year, func(t *testing.T) {
			o := setup{Dir: solutions.KVRaftYear(t, year).WriteSolution(t), Lab: labNamed(t, "kvraft").Files(), Seeds: 1}
			o.Match = regexp.MustCompile("^(rsm/basic|service/one_key|snapshots/install)$")
			r := grade(t, o)
			checkAllPass(t, r)

			got := map[string]string{}
			for _, p := range r.Parts {
				if p.Status != grader.Absent {
					got[p.Name] = p.Course
				}
			}
			if !maps.Equal(got, parts) {
				t.Errorf("the parts are called %v, expected %v", got, parts)
			}
			t.Logf("%s\n%g of %g points, %v to build, %v to run", r.Edition, r.Points, r.Max, r.Timing.Build, r.Timing.Run)
		})
	}
}

// A courseBug is a bug planted in the correct solution of MIT's lab kvraft, in the version of one course year.
type courseBug struct {
	year, name string
	edits      []string         // triples of a file name, an old text and a new text
	part       string           // the part of the lab whose tests must find the bug
	properties []check.Property // the properties that the failure may name
}

var courseBugs = []courseBug{
	{"2024", "no memory of what was done", []string{
		"src/kvraft/server.go", "if args.Serial <= d.Serial {", "if args.Kind == \"Get\" && args.Serial <= d.Serial {",
		"src/kvraft/server.go", "; d.Serial == args.Serial {", "; args.Kind == \"Get\" && d.Serial == args.Serial {",
	}, "service", []check.Property{"Exactly Once", "Linearizability"}},
	{"2024", "a leader answers reads with what it has", []string{
		"src/kvraft/server.go", "\tindex, term, leader := kv.rf.Start(*args)\n",
		`	if _, leads := kv.rf.GetState(); leads && args.Kind == "Get" {
		*reply = Reply{Err: OK, Value: kv.data[args.Key]}
		kv.mu.Unlock()
		return
	}
	index, term, leader := kv.rf.Start(*args)
`,
	}, "service", []check.Property{"Stale Read", "Linearizability", "Lost Update"}},
	{"2024", "a waiting request is told that its index is done", []string{
		"src/kvraft/server.go", "if w.args != args {", "if false && w.args != args {",
		"src/kvraft/server.go", "if w.term != term {", "if false && w.term != term {",
	}, "service", []check.Property{"Lost Update", "Linearizability"}},
	{"2024", "what was done is not in the snapshot", []string{
		"src/kvraft/server.go", "e.Encode(kv.clients)", "e.Encode(map[int64]done{})",
	}, "snapshots", []check.Property{"Exactly Once", "Linearizability"}},
	{"2024", "clerk numbers have four digits", []string{
		"src/kvraft/client.go", "Uint64(b[:]) >> 1", "Uint64(b[:]) % 10000",
	}, "snapshots", []check.Property{"Lost Update", "Linearizability", "Client Progress"}},
	{"2024", "the snapshot has no table of clients", []string{
		"src/kvraft/server.go", "\te.Encode(kv.clients)\n", "",
		"src/kvraft/server.go", " || d.Decode(&clients) != nil", "",
	}, "snapshots", []check.Property{"Exactly Once", "Linearizability"}},
	{"2024", "a snapshot leaves known clients as they are", []string{
		"src/kvraft/server.go", "\tkv.data, kv.clients, kv.applied = data, clients, applied\n",
		`	kv.data, kv.applied = data, applied
	for client, d := range clients {
		if _, known := kv.clients[client]; !known {
			kv.clients[client] = d
		}
	}
`,
	}, "snapshots", []check.Property{"Exactly Once", "Linearizability"}},
	{"2024", "a server starts each request only once", []string{
		"src/kvraft/server.go", "\tapplied int\n", "\tstarted sync.Map\n\tapplied int\n",
		"src/kvraft/server.go", "\tindex, term, leader := kv.rf.Start(*args)\n", `	if _, started := kv.started.Load(*args); started {
		kv.mu.Unlock()
		reply.Err = ErrWrongLeader
		return
	}
	index, term, leader := kv.rf.Start(*args)
`,
		"src/kvraft/server.go", "\tkv.waiting[index] = w\n", "\tkv.waiting[index] = w\n\tkv.started.Store(*args, true)\n",
	}, "service", []check.Property{"Client Progress"}},
	{"2024", "a refused Start keeps the lock", []string{
		"src/kvraft/server.go", "reply *Reply) {\n", `reply *Reply) {
	if _, leads := kv.rf.GetState(); !leads {
		reply.Err = ErrWrongLeader
		return
	}
`,
		"src/kvraft/server.go", "\tif !leader {\n\t\tkv.mu.Unlock()\n", "\tif !leader {\n",
	}, "service", []check.Property{"No Deadlock"}},
	{"2024", "the applier sends to a handler that has timed out", []string{
		"src/kvraft/server.go", "make(chan Reply, 1)", "make(chan Reply)",
		"src/kvraft/server.go", "\t*reply = <-w.ch\n", `	select {
	case *reply = <-w.ch:
	case <-time.After(time.Second):
		reply.Err = ErrWrongLeader
		kv.mu.Lock()
		delete(kv.waiting, index)
		kv.mu.Unlock()
	}
`,
	}, "service", []check.Property{"No Deadlock"}},
	{"2024", "the applier sends on a channel that the handler has closed", []string{
		"src/kvraft/server.go", "\t*reply = <-w.ch\n", `	select {
	case *reply = <-w.ch:
	case <-time.After(2 * time.Second):
		reply.Err = ErrWrongLeader
	}
	kv.mu.Lock()
	if kv.waiting[index].ch == w.ch {
		delete(kv.waiting, index)
	}
	close(w.ch)
	kv.mu.Unlock()
`,
		"src/kvraft/server.go", "\t\t\t\tw.ch <- reply\n", "\t\t\t\tkv.mu.Unlock()\n\t\t\t\tw.ch <- reply\n\t\t\t\tkv.mu.Lock()\n",
	}, "service", []check.Property{"No Panic"}},
	// The clerk repeats a request only after ErrWrongLeader.
	{"2024", "a clerk takes a timeout for a result", []string{
		"src/kvraft/server.go", "\t*reply = <-w.ch\n", `	select {
	case *reply = <-w.ch:
	case <-time.After(400 * time.Millisecond):
		reply.Err = "ErrTimeout"
	}
`,
	}, "service", []check.Property{"Lost Update", "Linearizability", "Stale Read"}},
	{"2024", "silent clients are forgotten", []string{
		"src/kvraft/server.go", "\tapplied int\n", "\tseen    map[int64]time.Time\n\tapplied int\n",
		"src/kvraft/server.go", "\tkv.restore(persister.", "\tkv.seen = make(map[int64]time.Time)\n\tkv.restore(persister.",
		"src/kvraft/server.go", "= done{args.Serial, reply}\n",
		"= done{args.Serial, reply}\n\tkv.seen[args.Client] = time.Now()\n",
		"src/kvraft/server.go", "\t\tfor index, w := range kv.waiting {\n", `		for client, at := range kv.seen {
			if time.Since(at) > 3*time.Second {
				delete(kv.clients, client)
			}
		}
		for index, w := range kv.waiting {
`,
	}, "service", []check.Property{"Exactly Once", "Linearizability"}},
	{"2024", "the log is never cut", []string{
		"src/kvraft/server.go", "if kv.maxraftstate > 0 &&", "if kv.maxraftstate < -1 &&",
	}, "snapshots", []check.Property{"Log Size"}},
	{"2024", "a restart forgets the snapshot", []string{
		"src/kvraft/server.go", "\tkv.restore(persister.ReadSnapshot())\n", "",
	}, "snapshots", []check.Property{"Lost Update", "Linearizability"}},
	{"2025", "a put that was sent twice is said to have failed", []string{
		"src/kvraft1/client.go", "if again && reply.Err == rpc.ErrVersion {", "if false && again {",
	}, "service", []check.Property{"Exactly Once", "Linearizability"}},
	{"2025", "a clerk trusts a refusal", []string{
		"src/kvraft1/client.go", "\t\tagain = true\n", "\t\tagain = again || reply.Err != rpc.ErrWrongLeader\n",
	}, "service", []check.Property{"Exactly Once", "Linearizability"}},
	{"2025", "a server answers reads with what it has", []string{
		"src/kvraft1/server.go",
		"\terr, result := kv.rsm.Submit(*args)\n\tif err != rpc.OK {\n\t\treply.Err = err\n\t\treturn\n\t}\n\t*reply = result.(rpc.GetReply)\n", `	if _, leads := kv.rsm.Raft().GetState(); !leads {
		reply.Err = rpc.ErrWrongLeader
		return
	}
	*reply = kv.DoOp(*args).(rpc.GetReply)
`,
	}, "service", []check.Property{"Stale Read", "Linearizability", "Lost Update"}},
	{"2025", "versions are not looked at", []string{
		"src/kvraft1/server.go", "case e.Version != r.Version:", "case e.Version < r.Version:",
	}, "service", []check.Property{"Linearizability", "Stale Read"}},
	{"2025", "Submit returns the result of whatever stands at its index", []string{
		"src/kvraft1/rsm/rsm.go", "if w.op.Me == op.Me && w.op.Id == op.Id {", "if true {",
		"src/kvraft1/rsm/rsm.go", "if w.term != term {", "if false && w.term != term {",
	}, "rsm", []check.Property{"Commit Without Majority", "Linearizability"}},
	{"2025", "Submit watches the term and not the entry", []string{
		"src/kvraft1/rsm/rsm.go", "if w.op.Me == op.Me && w.op.Id == op.Id {", "if true {",
	}, "rsm", []check.Property{"Commit Without Majority", "Linearizability"}},
	{"2025", "Submit waits for ever for an entry that is lost", []string{
		"src/kvraft1/rsm/rsm.go", "if w.op.Me == op.Me && w.op.Id == op.Id {",
		"if w.op.Me != op.Me || w.op.Id != op.Id {\n\t\t\t\trsm.waiting[-msg.CommandIndex] = w\n\t\t\t} else if true {",
		"src/kvraft1/rsm/rsm.go", "if w.term != term {", "if false && w.term != term {",
	}, "rsm", []check.Property{"Client Progress"}},
	// If no client writes, nothing is ever applied at that index. MIT's own tests hang in about half of their runs.
	{"2025", "Submit waits only for its index", []string{
		"src/kvraft1/rsm/rsm.go", "\tgo rsm.watch()\n", "",
		"src/kvraft1/rsm/rsm.go", "\t\t\trsm.sm.Restore(msg.Snapshot)\n", "\t\t\trsm.sm.Restore(msg.Snapshot)\n\t\t\trsm.releaseAll()\n",
		"src/kvraft1/rsm/rsm.go", "w.ch <- result{rpc.OK, value}\n\t\t\t} else {\n", `w.ch <- result{rpc.OK, value}
			} else {
				for index, later := range rsm.waiting {
					if later.term == w.term {
						delete(rsm.waiting, index)
						later.ch <- result{err: rpc.ErrWrongLeader}
					}
				}
`,
	}, "service", []check.Property{"Client Progress"}},
	{"2025", "a refused Start keeps the lock", []string{
		"src/kvraft1/rsm/rsm.go", "Submit(req any) (rpc.Err, any) {\n", `Submit(req any) (rpc.Err, any) {
	if _, leads := rsm.rf.GetState(); !leads {
		return rpc.ErrWrongLeader, nil
	}
`,
		"src/kvraft1/rsm/rsm.go", "\tif !leader {\n\t\trsm.mu.Unlock()\n", "\tif !leader {\n",
	}, "rsm", []check.Property{"No Deadlock"}},
	{"2025", "DoOp on the leader alone", []string{
		"src/kvraft1/rsm/rsm.go", "\t\tvalue := rsm.sm.DoOp(op.Req)\n",
		"\t\tvar value any\n\t\tif op.Me == rsm.me {\n\t\t\tvalue = rsm.sm.DoOp(op.Req)\n\t\t}\n",
	}, "rsm", []check.Property{"Agreement", "Linearizability"}},
	{"2025", "a snapshot that is installed is not restored", []string{
		"src/kvraft1/rsm/rsm.go", "\t\t\trsm.sm.Restore(msg.Snapshot)\n\t\t\tcontinue\n", "\t\t\tcontinue\n",
	}, "snapshots", []check.Property{"Lost Update", "Stale Read", "Linearizability"}},
	{"2025", "a restart forgets the snapshot", []string{
		"src/kvraft1/rsm/rsm.go", "\t\tsm.Restore(snapshot)\n", "",
	}, "rsm_snapshots", []check.Property{"Linearizability", "Agreement"}},
	{"2025", "maxraftstate is ignored", []string{
		"src/kvraft1/rsm/rsm.go", "if rsm.maxraftstate > 0 &&", "if rsm.maxraftstate < -1 &&",
	}, "rsm_snapshots", []check.Property{"Log Size"}},
	{"2025", "a follower lets Submit wait", []string{
		"src/kvraft1/rsm/rsm.go", "if !leader {", "if false && !leader {",
	}, "rsm", []check.Property{"Client Progress"}},
	{"2025", "Submit returns no result", []string{
		"src/kvraft1/rsm/rsm.go", "return r.err, r.value", "return r.err, nil",
	}, "rsm", []check.Property{"Linearizability", "No Panic"}},
	{"2025", "a clerk asks only one server", []string{
		"src/kvraft1/client.go", "\tck.leader = (ck.leader + 1) % len(ck.servers)\n", "",
	}, "service", []check.Property{"Client Progress"}},
}

// The unchanged starter code of the service gets no points, except for TestShutdown4A, which it passes at MIT too. Each
// failure states the expected behavior in English and Chinese.
func TestFreshCourseServiceGetsNothing(t *testing.T) {
	t.Parallel()
	for year, says := range map[string][]string{
		"2024": {"a Put had returned, but a later Get doesn't show it", `is missing from "all", but its Append had returned`},
		"2025": {`client 0's Get("a") returned the error ""`, "no Submit returned OK within 10000 ms"},
	} {
		t.Run(year, func(t *testing.T) {
			r := grade(t, setup{
				Dir: solutions.WithService(t, year, "fresh-"+year).WriteSolution(t), Lab: labNamed(t, "kvraft").Files(),
				Seeds: 1,
			})
			if r.Max < 80 {
				t.Errorf("the maximum is %g points", r.Max)
			}

			said := map[string]bool{}
			for _, p := range r.Parts {
				for _, x := range p.Tests {
					if x.Part == "rsm" && x.Name == "shutdown" && x.Failure == nil {
						continue
					}
					if x.Points != 0 {
						t.Errorf("%s/%s earns %g points", x.Part, x.Name, x.Points)
					}
					if x.Failure == nil {
						t.Errorf("%s/%s passes", x.Part, x.Name)
						continue
					}
					said[x.Failure.Message.En] = true
					if x.Failure.Expected.IsZero() {
						t.Errorf("%s/%s: %s: nothing is expected", x.Part, x.Name, x.Failure.Message)
					}
					for _, text := range []i18n.Text{x.Failure.Message, x.Failure.Expected} {
						if text.Zh == text.En && strings.Contains(text.En, " ") {
							t.Errorf("no Chinese for %q", text)
						}
					}
				}
			}

			t.Log(slices.Sorted(maps.Keys(said)))
			for _, s := range says {
				if !slices.ContainsFunc(slices.Collect(maps.Keys(said)), func(m string) bool { return strings.Contains(m, s) }) {
					t.Errorf("nobody says %q", s)
				}
			}
		})
	}
}

// If a Get starts at the exact virtual time at which a write returns, the linearizability check must order the Get
// after the write.
func TestStaleReadRightAfterWrite(t *testing.T) {
	t.Parallel()
	adapter, err := fs.Sub(labNamed(t, "kvraft").Files(), "adapter")
	if err != nil {
		t.Fatal(err)
	}

	lab := fstest.MapFS{
		"lab.star": {
			Data: []byte(`lab(name = "ties", packages = ["kvraft", "rsm", "raft"], model = "kv", extends = "kv", parts = ["ties.star"])`),
		},
		"ties.star": {Data: []byte(`
part("ties", title = "Ties", points = 1)

def at_once(c):
    c.put(0, "k", "<old>", 0)
    l = c.wait_leader()
    rest = [i for i in range(c.servers) if i != l]
    c.partition([l], rest)
    c.reach(1, rest)
    c.reach(0, [l])
    c.wait_leader(among = rest)
    c.append(1, "k", "<new>")
    c.get(0, "k")

test(at_once, clients = 2)
`)},
	}

	err = fs.WalkDir(adapter, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(adapter, name)
		lab["adapter/"+name] = &fstest.MapFile{Data: data}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	f := failureOf(t, setup{Dir: writeCase(t, "kv-leader-reads-alone"), Lab: lab, Seeds: 1})
	if f == nil || f.Property != string(check.Linearizability) {
		t.Errorf("expected a violation of Linearizability, found %+v", f)
	}
}

// A failure must not show the whole history of client operations, but only the two operations that contradict each
// other.
func TestHistoryIsShort(t *testing.T) {
	t.Parallel()
	f := failureOf(t, setup{
		Dir: writeCase(t, "kv-read-index-of-new-leader"), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile("^service/failover$"), Seeds: 1,
	})
	if f == nil || len(f.History) != 2 || f.History[0].Operation != `Append("k", ",9")` {
		t.Errorf("expected the last Append and a Get, found %+v", f)
	}
}
