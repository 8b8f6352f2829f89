package session_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/session"
)

// These tests drive a simulated cluster with scripts and actions. The less obvious actions are:
//
//	propose leader 3 a      send three commands to the leader
//	client C1 put - x 1     client C1 puts x = 1; instead of "-", a server can be named to contact first
//	work C1 20              client C1 runs random operations with pauses of 20 ms; 0 stops them
//	partition S1,C1/rest    separate S1 and C1 from the other servers
//	restart down1           restart the first server that is down

const fiveServers = `raftlab-cluster 1
kind raft
servers 5
clients 1
seed 7
`

// run executes a script and returns its session.
func run(t *testing.T, text string) *session.Session {
	t.Helper()
	script, err := session.ParseScript(text)
	if err != nil {
		t.Fatal(err)
	}
	s, err := session.New(script)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

// act executes actions, and runs the cluster for 300 ms of virtual time after each one.
func act(t *testing.T, s *session.Session, lines ...string) {
	t.Helper()
	for _, line := range lines {
		if _, err := s.Act(line); err != nil {
			t.Fatal(err)
		}
		s.Advance(s.Now()+300*sim.Millisecond, nil)
	}
}

// firstViolation returns the name of the first violated property in the session's trace, or "".
func firstViolation(t *testing.T, s *session.Session) string {
	t.Helper()
	tr, err := sim.DecodeTrace(s.Trace())
	if err != nil {
		t.Fatal(err)
	}
	for i := range tr.Records {
		if r := &tr.Records[i]; r.Kind == sim.RecViolation {
			return r.Name
		}
	}
	return ""
}

func TestScriptReplaysToTheSameHash(t *testing.T) {
	s := run(t, fiveServers)
	s.Advance(2*sim.Second, nil)
	act(t, s, "propose leader 3 a", "crash leader save", "propose leader 1 b", "restart down1",
		"partition leader,follower1/rest",
		"client C1 put - x 1", "set electionMs 200 400", "set heartbeatMs 70", "timeOut follower2", "healAll",
		"set loss 0.1",
		"cut all leader", "heal all leader", "set preVote false")

	again := run(t, s.Script())
	if s.Hash() != again.Hash() {
		t.Errorf("run %s, replayed %s\n%s", s.Hash(), again.Hash(), s.Script())
	}
	if p := firstViolation(t, s); p != "" {
		t.Errorf("%s broke\n%s", p, s.Script())
	}
}

// Running a prefix of the script must reproduce the earlier state. The website goes back in time this way.
func TestRewindReplaysTheScript(t *testing.T) {
	a := run(t, fiveServers)
	a.Advance(3*sim.Second, nil)
	act(t, a, "propose leader 1 a")
	at, hash := a.Now(), a.Hash()
	a.Advance(at+1, nil)
	act(t, a, "crash leader")

	script, err := session.ParseScript(a.Script())
	if err != nil {
		t.Fatal(err)
	}
	c, err := session.New(script.Before(at, 99))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if c.Hash() != hash || c.Now() != at {
		t.Errorf("back at %d: hash %s, want %s at %d", c.Now(), c.Hash(), hash, at)
	}
}

func TestTakeGivesEveryRecordOnce(t *testing.T) {
	whole := run(t, fiveServers)
	parts := run(t, fiveServers)
	whole.Advance(3*sim.Second, nil)

	n := 0
	for parts.Now() < 3*sim.Second {
		parts.Advance(parts.Now()+100*sim.Millisecond, nil)
		if b := parts.Take(); len(b) > 0 {
			n += len(b)
		}
	}

	if whole.Hash() != parts.Hash() {
		t.Error("taking records changed the run")
	}
	if n == 0 {
		t.Error("no records")
	}
}

// Without randomized timeouts, servers that boot together split the vote again and again (section 9.3 of the Raft
// paper).
func TestFixedTimeoutsSplitTheVote(t *testing.T) {
	s := run(t, strings.Replace(fiveServers, "clients 1",
		"clients 0\nexact\nset randomTimeouts false\nset preVote false\nset latencyMs 10 10", 1))
	s.Advance(10*sim.Second, nil)
	if _, err := s.Act("crash leader"); err == nil || session.RefusalOf(err) != session.NoSuchServer {
		t.Errorf("after 10 s: %v, expected no leader", err)
	}

	act(t, s, "set randomTimeouts true")
	s.Advance(s.Now()+5*sim.Second, nil)
	if _, err := s.Act("crash leader"); err != nil {
		t.Errorf("with random timeouts: %v, expected a leader", err)
	}
}

// Without persistence, restarted servers forget the committed entries, which violates a safety property.
func TestWithoutPersistenceAPropertyBreaks(t *testing.T) {
	s := run(t, strings.Replace(fiveServers, "clients 1", "clients 0\nset persistence false", 1))
	s.Advance(2*sim.Second, nil)
	act(t, s, "propose leader 2 a")

	for n := 1; n <= 5; n++ {
		act(t, s, fmt.Sprintf("crash S%d", n))
	}
	for n := 1; n <= 5; n++ {
		act(t, s, fmt.Sprintf("restart S%d", n))
	}
	s.Advance(s.Now()+2*sim.Second, nil)

	act(t, s, "propose leader 1 b")
	if p := firstViolation(t, s); p == "" {
		t.Error("nothing broke")
	}
}

func TestKVClientFindsTheLeader(t *testing.T) {
	s := run(t, fiveServers)
	s.Advance(2*sim.Second, nil)
	act(t, s, "client C1 put - x 5", "client C1 get - x", "crash leader")
	s.Advance(s.Now()+3*sim.Second, nil)
	act(t, s, "client C1 get - x")
	s.Advance(s.Now()+2*sim.Second, nil)
	if got, want := clientResults(t, s), "[ok 5 5]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// clientResults returns the results of the completed client operations in order, such as "[ok 5 5]".
func clientResults(t *testing.T, s *session.Session) string {
	t.Helper()
	tr, err := sim.DecodeTrace(s.Trace())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for i := range tr.Records {
		if r := &tr.Records[i]; r.Kind == sim.RecReturn {
			got = append(got, string(r.Data))
		}
	}
	return fmt.Sprint(got)
}

const threeServers = `raftlab-cluster 1
kind raft
servers 3
clients 2
seed 7
set checkQuorum false
`

// A lock that is replicated with Raft on three servers has at most one holder. It also stays available to the majority
// during a partition or a crash. The two-server lock in TestLock offers only one of these guarantees at a time.
func TestLockOnThreeServers(t *testing.T) {
	s := run(t, threeServers)
	s.Advance(2*sim.Second, nil)
	act(t, s, "partition leader,C1/follower1,follower2,C2", "client C1 lock leader", "client C2 lock -")
	s.Advance(s.Now()+4*sim.Second, nil)
	if got, want := clientResults(t, s), "[granted]"; got != want {
		t.Fatalf("in the partition: got %s, want %s", got, want)
	}

	act(t, s, "healAll")
	s.Advance(s.Now()+2*sim.Second, nil)
	act(t, s, "client C2 unlock -")
	s.Advance(s.Now()+sim.Second, nil)
	act(t, s, "crash leader", "client C1 lock -")
	s.Advance(s.Now()+3*sim.Second, nil)
	if got, want := clientResults(t, s), "[granted refused released granted]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A deposed leader in a minority partition must not answer reads from its own state (section 8 of the Raft paper).
func TestReadsOfAnOldLeader(t *testing.T) {
	for _, c := range []struct{ reads, want, broken string }{
		{"log", "[ok ok]", ""}, // C1's get blocks until the partition heals
		{"index", "[ok ok]", ""},
		{"leader", "[ok ok 1]", string(check.FreshReads)},
		{"any", "[ok ok 1]", string(check.FreshReads)},
	} {
		s := run(t, threeServers+"set reads "+c.reads+"\n")
		s.Advance(2*sim.Second, nil)
		act(t, s, "client C1 put - x 1")
		s.Advance(s.Now()+sim.Second, nil)
		act(t, s, "partition leader,C1/follower1,follower2,C2")
		s.Advance(s.Now()+sim.Second, nil)
		act(t, s, "client C2 put follower1 x 2")
		s.Advance(s.Now()+3*sim.Second, nil)
		act(t, s, "client C1 get oldLeader x")
		s.Advance(s.Now()+3*sim.Second, nil)

		if got := clientResults(t, s); got != c.want {
			t.Errorf("%s: got %s, want %s", c.reads, got, c.want)
		}
		if got := firstViolation(t, s); got != c.broken {
			t.Errorf("%s: broke %q, want %q", c.reads, got, c.broken)
		}

		act(t, s, "healAll")
		s.Advance(s.Now()+3*sim.Second, nil)
		if got := clientResults(t, s); c.broken == "" && got != "[ok ok 2]" {
			t.Errorf("%s: after the partition got %s", c.reads, got)
		}
	}
}

// ReadIndex adds no entries to the log. The exception is the first read, because the leader must first commit an entry
// of its own term.
func TestReadIndexWritesNothing(t *testing.T) {
	s := run(t, threeServers+"set reads index\n")
	s.Advance(2*sim.Second, nil)
	for range 6 {
		act(t, s, "client C1 get - x")
	}

	tr, err := sim.DecodeTrace(s.Trace())
	if err != nil {
		t.Fatal(err)
	}
	entries := map[string]bool{}
	for i := range tr.Records {
		if r := &tr.Records[i]; r.Kind == sim.RecApply {
			entries[string(r.Data)] = true
		}
	}
	if len(entries) != 1 {
		t.Errorf("entries %v, want one", entries)
	}
	// The six gets all return the empty string.
	if got, want := clientResults(t, s), "[     ]"; got != want {
		t.Errorf("returns %q, want %q", got, want)
	}
}

// Clients run random operations under message loss and crashes. Reads through the log or through ReadIndex must never
// be stale, and the run must replay to the same hash.
func TestRandomClientOperationsUnderFaults(t *testing.T) {
	for _, reads := range []string{"log", "index"} {
		s := run(t, threeServers+"set loss 0.2\nset reads "+reads+"\n")
		s.Advance(sim.Second, nil)
		act(t, s, "work C1 20", "work C2 30")
		for range 6 {
			for _, line := range []string{"crash leader", "restart down1", "timeOut follower1"} {
				// With a fifth of the messages lost, there may be no leader right now. Retry until the role exists.
				for {
					_, err := s.Act(line)
					s.Advance(s.Now()+300*sim.Millisecond, nil)
					if err == nil || session.RefusalOf(err) != session.NoSuchServer {
						if err != nil {
							t.Fatal(err)
						}
						break
					}
				}
			}
			s.Advance(s.Now()+sim.Second, nil)
		}
		act(t, s, "work C1 0")

		if got := firstViolation(t, s); got != "" {
			t.Errorf("%s: broke %q", reads, got)
		}
		if n := len(strings.Fields(clientResults(t, s))); n < 40 {
			t.Errorf("%s: %d operations", reads, n)
		}
		if again := run(t, s.Script()); again.Hash() != s.Hash() {
			t.Errorf("%s: replayed to another hash", reads)
		}
	}
}

// A follower that missed a put returns a stale value if any server may answer reads. The session must report that, and
// must report nothing if reads go through the log.
func TestFreshReadsReportsOnlyStaleReads(t *testing.T) {
	for _, c := range []struct{ reads, want string }{
		{"log", ""}, {"any", string(check.FreshReads)},
	} {
		s := run(t, threeServers+"set reads "+c.reads+"\n")
		s.Advance(2*sim.Second, nil)
		act(t, s, "cut leader follower1", "set electionMs 2000 4000", "client C1 put leader x 1",
			"client C2 get follower1 x")
		s.Advance(s.Now()+sim.Second, nil)
		if got := firstViolation(t, s); got != c.want {
			t.Errorf("%s: broke %q, want %q", c.reads, got, c.want)
		}
	}
}

// During a partition, a lock service on two servers is either unavailable or unsafe, depending on its policy.
func TestLock(t *testing.T) {
	for policy, want := range map[string]string{
		"waitForBoth": "[granted refused released]",                 // during the partition, neither client gets the lock
		"goOnAlone":   "[granted refused released granted granted]", // during the partition, both clients get the lock
	} {
		s := run(t, "raftlab-cluster 1\nkind lock\nservers 2\nclients 2\nseed 3\nset policy "+policy+"\n")
		s.Advance(100*sim.Millisecond, nil)
		act(t, s, "client C1 lock -", "client C2 lock -", "client C1 unlock -", "partition S1,C1/S2,C2",
			"client C1 lock -", "client C2 lock -")
		s.Advance(s.Now()+5*sim.Second, nil)
		if got := clientResults(t, s); got != want {
			t.Errorf("%s: got %s, want %s", policy, got, want)
		}
	}
}

// A cluster of kind "decider" depends on one special server, S1, such as the master of GFS. MapReduce and GFS must
// stop while that server is down. In VMware FT, the backup must take over when the primary crashes.
func TestDecider(t *testing.T) {
	for _, variant := range []struct{ name, op, result string }{
		{"mapreduce", "job", "done"}, {"gfs", "read", "data"}, {"vmft", "request", "ok"},
	} {
		text := "raftlab-cluster 1\nkind decider\nservers 4\nclients 1\nseed 3\nset variant " + variant.name +
			"\nload C1 " + variant.op + " 100 1\n"
		s := run(t, text)
		s.Advance(3*sim.Second, nil)

		count := func() int {
			return strings.Count(clientResults(t, s), variant.result)
		}
		alive := count()
		if alive < 5 {
			t.Fatalf("%s: %d operations in 3 s", variant.name, alive)
		}

		if variant.name == "vmft" {
			act(t, s, "crash S2")
			s.Advance(s.Now()+5*sim.Second, nil)
			if count() < alive+5 {
				t.Error("vmft: the backup did not go on alone")
			}
			continue
		}

		act(t, s, "crash S1")
		s.Advance(s.Now()+4*sim.Second, nil)
		dead := count()
		s.Advance(s.Now()+4*sim.Second, nil)
		if count() != dead {
			t.Errorf("%s: goes on without the decider", variant.name)
		}

		act(t, s, "restart S1")
		s.Advance(s.Now()+2*sim.Second, nil)
		if count() < dead+3 {
			t.Errorf("%s: does not go on after the decider's restart", variant.name)
		}
	}
}

// The script line "fromZero" numbers the servers from S0 instead of S1, also inside messages. Nothing else may change.
func TestFromZeroOnlyRenames(t *testing.T) {
	lower := strings.NewReplacer("S1", "S0", "S2", "S1", "S3", "S2")
	records := func(script string) string {
		tr, err := sim.DecodeTrace(run(t, "raftlab-cluster 1\nservers 3\nclients 1\n"+script+"until 3000000000\n").Trace())
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		for _, r := range tr.Records {
			fmt.Fprintf(&b, "%d %d %d %d %s %q\n", r.T, r.Kind, r.Node, r.Peer, r.Name, r.Data)
		}
		return b.String()
	}

	for _, script := range []string{
		"load C1 get 100 x\nat 50000000 timeOut S3\nat 1000000000 partition S3/rest\n",
		"kind decider\nset variant gfs\nload C1 read 150 1\nat 1000000000 crash S1\n",
		"kind decider\nset variant vmft\nload C1 request 100\nat 1000000000 crash S2\n",
	} {
		fromOne := records(script)
		fromZero := records("fromZero\n" + lower.Replace(script))
		if fromZero == fromOne || fromZero != lower.Replace(fromOne) {
			t.Errorf("the runs should differ exactly in the servers' names:\n%s", script)
		}
	}

	for _, lines := range []string{"at 1 crash S0\n", "fromZero\nat 1 crash S5\n"} {
		if _, err := session.ParseScript(fiveServers + lines); err == nil {
			t.Errorf("%q names no server, but was accepted", lines)
		}
	}
}

func TestBadScripts(t *testing.T) {
	for _, text := range []string{
		"",
		"hello",
		"raftlab-cluster 2\n",
		fiveServers + "at x crash S1\n",
		fiveServers + "servers 10\n",
		fiveServers + "at 5 wait\nat 4 wait\n",
		fiveServers + "kind paxos\n",
		fiveServers + "fly\n",
		fiveServers + "at 999999999999999999999 wait\n",
		fiveServers + "at 5 crash S9\n",
		fiveServers + "at 5 crash leader now\n",
		fiveServers + "set heartbeatMs 900\n",
		fiveServers + "at 5 set loss NaN\n",
		fiveServers + "load S1 x 5\n",
		fiveServers + "at 5 cut S1 C2\n",
		fiveServers + "at 5 partition S1,S+2/rest\n",
		fiveServers + "at 5 drop S1\n",
		fiveServers + "at 5 delayMessage 3 -1\n",
		fiveServers + "at 5 propose S1 1001 x\n",
		fiveServers + "at 5 <script>alert(1)</script>\n",
		fiveServers + "at 5 propose S1 1 a\x00b\n",
		fiveServers + "at 5 propose S1 1 \xff\n",
		fiveServers + "at 5 propose S1 1 " + strings.Repeat("x", 5000) + "\n",
		fiveServers + strings.Repeat("set loss 0.1\n", 65),
		fiveServers + "at 5 client C1 fly - x\n",
		fiveServers + "at 5 client S1 put - x 1\n",
		fiveServers + "at 5 client leader put - x 1\n",
		fiveServers + "at 5 crash C1\n",
		fiveServers + "at 5 work S1 5\n",
		fiveServers + "at 5 work leader 5\n",
		fiveServers + "at 5 work C2 5\n",
		fiveServers + "at 5 work C1\n",
		fiveServers + "at 5 work C1 -1\n",
		fiveServers + "at 5 work C1 1e3\n",
		fiveServers + "at 5 work C1 1000001\n",
		strings.Replace(fiveServers, "kind raft", "kind lock", 1) + "at 5 work C1 5\n",
		fiveServers + "at 5 crash S1 reply\n",
		fiveServers + "at 5 drop S1 S2 #1\n",
		fiveServers + "at 5 propose S1 1\n",
		fiveServers + "load C1 fly 5\n",
		fiveServers + "at 5 partition S1,,S2/rest\n",
		fiveServers + "at 5 partition S1/\n",
	} {
		if _, err := session.ParseScript(text); err == nil {
			t.Errorf("%q was taken", text)
		}
	}

	// These scripts may parse, but then they must fail when they run.
	for _, text := range []string{fiveServers + "at 5 crash leader\n", fiveServers + "at 5 set heartbeatMs 900\n",
		fiveServers + "at 5 dropMessage 77\n",
		fiveServers + "set reads never\n"} {
		script, err := session.ParseScript(text)
		if err != nil {
			continue // the parser already rejected the script
		}
		if _, err := session.New(script); err == nil {
			t.Errorf("%q ran", text)
		}
	}
}

// Act stores each action in the script in a normalized form. That form must parse again and reproduce the run.
func TestDoneActionsAreTakenAgain(t *testing.T) {
	s := run(t, fiveServers)
	s.Advance(2*sim.Second, nil)
	for _, line := range []string{"partition S1,S2,S3,S4,S5/rest", "partition rest/S1,C1",
		"partition leader,C1/rest", "partition S3", "healAll", "work C1 20",
		"work C1 0", "crash leader before send", "restart down1", "client C1 put leader k a  b",
		"propose leader 2 v  w", "cut all C1", "heal C1 all", "delay S1 S2 1.5", "set electionMs 200 400"} {
		act(t, s, line)
	}

	again, err := session.ParseScript(s.Script())
	if err != nil {
		t.Fatal(err)
	}
	r, err := session.New(again)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if r.Hash() != s.Hash() {
		t.Errorf("another run:\n%s", s.Script())
	}
}

// A script that covers a day of virtual time exceeds the limit on simulated events, and the error states how far the
// run got. A script that covers an hour still runs.
func TestLongScriptIsRefused(t *testing.T) {
	script, err := session.ParseScript(fiveServers + "until 86400000000000\n")
	if err != nil {
		t.Fatal(err)
	}
	_, err = session.New(script)
	for _, want := range []string{"lasts 24h0m0s", "reaches the limit of "} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	}
	t.Log(err)

	if s := run(t, fiveServers+"until 3600000000000\n"); s.Now() != 3600*sim.Second {
		t.Errorf("an hour ended at %v", s.Now())
	}
}

func FuzzScript(f *testing.F) {
	f.Add(fiveServers + "at 1000000 crash S1\nat 1000000 partition S1,C1/rest\nuntil 50000000\n")
	f.Fuzz(func(t *testing.T, text string) {
		script, err := session.ParseScript(text)
		if err != nil || script.Until > sim.Second || len(script.Actions) > 20 {
			return
		}
		for _, a := range script.Actions {
			if a.At > sim.Second {
				return
			}
		}
		if s, err := session.New(script); err == nil {
			s.Close()
		}
	})
}
