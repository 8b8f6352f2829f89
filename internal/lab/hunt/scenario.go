package hunt

// This file defines scenarios and prints them as Starlark scenario files. In the printed code, c is the cluster, and l
// is the leader that the latest FindLeader action found.

import (
	"fmt"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// Scenario describes a run: a cluster, its network, a seed, and actions.
type Scenario struct {
	Seed    uint64
	Servers int
	Net     sim.Link
	wire.ServerConfig
	Service  script.Service // the service on top of Raft; zero for plain Raft
	Clients  int            // number of clients of the service
	OnlyHarm bool           // some violations are only remarks, and don't fail the run; see script.Lab.OnlyHarm
	Actions  []Action

	WorkPerFollower bool // the limit on work grows with the cluster; see script.Test.WorkLimit
	AllowIndex0     bool // with OnlyHarm, applying the placeholder at index 0 is only a remark
}

// Action is a fault, a command or an assertion, together with the pause that precedes it. Op determines which of the
// other fields are used.
type Action struct {
	Pause sim.Time // pause before the action
	At    sim.Time // absolute virtual time instead of Pause, or 0
	Op    Op

	A, B   NodeRef   // the servers; for ClientCall and ClientResult, A is a client
	Group  []NodeRef // for Partition, EndFaults and assertions; nil for all servers
	Link   sim.Link  // for Network
	What   string    // crash point ("save"), kind of message ("reply") or client operation ("append")
	Before bool      // for CrashOn: crash just before the crash point instead of just after it
	InStep bool      // for CrashOn: crash only between two effects (saves, sends, ...) of one event
	By     sim.Time  // a delay, a time limit, or the pause after each of Count commands
	Skip   int       // for CrashOn and DelayNext: the number of matching effects or messages to let pass first
	Count  int       // the number of commands, client operations or delayed messages; 0 counts as 1
	Size   int       // for Start: send generated commands of this size, unless it is 0
	NoWait bool      // for Start: do not wait for the server's Start method to return
	Advice bool      // for Stable, IdleTraffic and ShortLog: a violation is only advice; see harmArgument
	Value  int       // the command of Start and Commit, or the limit of IdleTraffic and ShortLog
	Text   string    // a line of Starlark, the arguments of a client operation, or a string command
}

// Op is the type of an Action. Most types correspond to a Starlark method of the cluster, such as c.crash. These
// methods are described in docs/lab-authors/reference.md.
type Op string

// In the comments below, A, B, By, Count, Group, Value and What are fields of the Action. The faults and commands come
// first. The last block contains mainly the assertions, which are allowed only after EndFaults.
const (
	FindLeader    Op = "look" // look up the leader for later actions; use A if there is none
	Crash         Op = "crash"
	Restart       Op = "restart"
	Revive        Op = "revive"   // restart A if it is down
	ReplaceLeader Op = "unseat"   // restart the leader, unless it is A
	AwaitElection Op = "elected"  // wait up to By for a leader other than A
	KeepRunning   Op = "keep up"  // for the duration By, restart A whenever it is down
	CrashOn       Op = "crash_on" // crash A when it next does What, such as "save"
	Disarm        Op = "disarm"   // cancel CrashOn
	Cut           Op = "cut"
	Heal          Op = "heal"
	HealAll       Op = "heal all"
	Isolate       Op = "isolate"
	Rejoin        Op = "rejoin"
	Partition     Op = "partition" // separate Group from the other servers
	Network       Op = "network"
	DelayNext     Op = "hold"        // delay the next Count messages from A to B
	Pause         Op = "pause_apply" // stop reading the applyCh of A
	Resume        Op = "resume_apply"
	CutReplies    Op = "deaf" // drop messages from server A to client B
	HealReplies   Op = "hear" // undo CutReplies
	Start         Op = "start"
	ClientCall    Op = "ask" // start Count operations of client A, By apart, without waiting for the results

	Freeze            Op = "freeze"             // stop A for the duration By, as under SIGSTOP
	HoldGoroutines    Op = "hold_goroutines"    // let all servers pause single goroutines for up to 4.5 s
	ReleaseGoroutines Op = "release goroutines" // undo HoldGoroutines

	EndFaults    Op = "calm"          // end all faults within Group, and cut off the other servers
	HasLeader    Op = "wait_leader"   // Group elects a leader within By
	Commit       Op = "commit"        // Group commits the command Value within By
	ClientResult Op = "answer"        // client A gets a result within By, after its earlier operations
	Stable       Op = "stable_leader" // the leader stays the same for the duration By
	IdleTraffic  Op = "quiet"         // the cluster sends at most Value RPCs in an idle second
	ShortLog     Op = "short log"     // each saved state has at most Value bytes, not counting the snapshot
	Wait         Op = "wait"          // do nothing after the pause
	Line         Op = "line"          // run Action.Text, a line of Starlark that a CallLog recorded
)

// isAssertion reports whether the action checks something and so can fail the run. Assertions are allowed only after
// EndFaults.
func (a *Action) isAssertion() bool {
	switch a.Op {
	case HasLeader, Commit, ClientResult, Stable, IdleTraffic, ShortLog:
		return true
	}
	return false
}

// NodeRef refers to server N. If FromLeader is set, it refers to server (leader + N) % Servers instead, where leader
// is the result of the latest FindLeader action.
type NodeRef struct {
	FromLeader bool
	N          int
}

// Any stands for all servers as the source or the target of a Network action.
var Any = NodeRef{N: -1}

// String returns the reference as a Starlark expression.
func (n NodeRef) String() string {
	switch {
	case !n.FromLeader:
		return fmt.Sprint(n.N)
	case n.N == 0:
		return "l"
	}
	return fmt.Sprintf("(l + %d) %% c.servers", n.N)
}

// Script returns the scenario as a Starlark scenario file. The text `head` becomes a comment at the top. The parameter
// `breaks` is the property that the scenario is known to violate, or "".
func (sc *Scenario) Script(head string, breaks check.Property) string {
	var b strings.Builder
	for line := range strings.Lines(strings.TrimSpace(head)) {
		b.WriteString("# " + strings.TrimRight(line, "\n") + "\n")
	}

	b.WriteString("\ndef run(c):\n")
	if len(sc.Actions) == 0 {
		b.WriteString("    pass\n")
	}
	for i := range sc.Actions {
		a := &sc.Actions[i]
		if line := sc.pauseLine(i); line != "" {
			b.WriteString("    " + line + "\n")
		}
		for _, line := range a.lines(sc.Servers) {
			b.WriteString("    " + line + "\n")
		}
	}

	fmt.Fprintf(&b, "\nscenario(run, seed = %d, servers = %d", sc.Seed, sc.Servers)
	if sc.Net != sim.Reliable {
		fmt.Fprintf(&b, ", net = %s", script.LinkText(sc.Net))
	}
	if sc.Service.Model != "" {
		fmt.Fprintf(&b, ", lab = %q, model = %q, clients = %d", sc.Service.Lab, sc.Service.Model, sc.Clients)
		if sc.Service.CourseNetwork {
			b.WriteString(", course_network = True")
		}
	}
	if sc.Component != "" {
		fmt.Fprintf(&b, ", component = %q", sc.Component)
	}
	for _, setting := range []struct {
		name  string
		value int
	}{
		{"snapshot_every", sc.SnapshotEvery}, {"max_state", sc.MaxRaftState},
		{"preempt", sc.Preempt}, {"group_size", sc.GroupSize},
	} {
		if setting.value > 0 {
			fmt.Fprintf(&b, ", %s = %d", setting.name, setting.value)
		}
	}
	if sc.Habits != 0 {
		fmt.Fprintf(&b, ", habits = %q", strings.Join(tester.HabitNames(sc.Habits), " "))
	}
	if sc.OnlyHarm {
		b.WriteString(", only_harm = True")
	}
	if sc.AllowIndex0 {
		b.WriteString(", allow_index_0 = True")
	}
	if sc.WorkPerFollower && sc.Servers > 3 {
		b.WriteString(", work_per_follower = True")
	}
	if breaks != "" {
		fmt.Fprintf(&b, ", breaks = %q", string(breaks))
	}
	b.WriteString(")\n")
	return b.String()
}

// pauseLine returns the line that waits before action i, or "" if there is no pause.
func (sc *Scenario) pauseLine(i int) string {
	switch a := &sc.Actions[i]; {
	case a.At > 0 && i > 0 && sc.Actions[i-1].At == a.At:
		return ""
	case a.At > 0:
		return fmt.Sprintf("c.until(%d)", a.At)
	case a.Pause > 0:
		return fmt.Sprintf("c.sleep(%s)", script.DurationText(a.Pause))
	}
	return ""
}

// lines returns the Starlark code of the action, without its pause. servers is the size of the cluster.
func (a *Action) lines(servers int) []string {
	one := func(format string, args ...any) []string { return []string{fmt.Sprintf(format, args...)} }
	switch a.Op {
	case FindLeader:
		return one("l = c.leader(otherwise = %d)", a.A.N)
	case Crash, Restart, Disarm, Isolate, Rejoin, Pause, Resume:
		return one("c.%s(%s)", a.Op, a.A)
	case Revive:
		return one("c.up(%s) or c.restart(%s)", a.A, a.A)
	case ReplaceLeader:
		return one("c.leader() in (None, %s) or c.restart(c.leader())", a.A)
	case AwaitElection:
		return one("[c.sleep(10 * ms) for _ in range(%d) if c.leader() in (None, %s)]",
			a.By/(10*sim.Millisecond), a.A)
	case KeepRunning:
		return one("[c.sleep(10 * ms) or c.up(%s) or c.restart(%s) for _ in range(%d)]", a.A, a.A,
			a.By/(10*sim.Millisecond))
	case Freeze:
		return one("c.freeze(%s, %s)", a.A, script.DurationText(a.By))
	case HoldGoroutines:
		return one("c.hold_goroutines()")
	case ReleaseGoroutines:
		return one("c.hold_goroutines(False)")
	case CrashOn:
		return []string{a.crashLine()}
	case Cut, Heal:
		return one("c.%s(%s, %s)", a.Op, a.A, a.B)
	case HealAll:
		return one("c.heal()")
	case CutReplies:
		return one("c.cut(%s, c.client(%s))", a.A, a.B)
	case HealReplies:
		return one("c.heal(%s, c.client(%s))", a.A, a.B)
	case Partition:
		return one("c.partition(%s, [i for i in range(c.servers) if i not in %s])", formatGroup(a.Group), formatGroup(a.Group))
	case Network:
		return []string{a.networkLine()}
	case DelayNext:
		return []string{a.delayLine()}
	case Start:
		return []string{a.startLine()}
	case ClientCall:
		return []string{a.clientCallLine()}
	case ClientResult:
		return one("c.%s(%s, %s, within = %s)", a.What, a.A, a.Text, script.DurationText(a.By))
	case EndFaults:
		if a.Group == nil {
			return one("c.calm()")
		}
		return one("c.calm(%s)", formatGroup(a.Group))
	case HasLeader:
		return one("c.wait_leader(among = %s, within = %s)", formatGroupOrAll(a.Group), script.DurationText(a.By))
	case Commit:
		n := len(a.Group)
		if a.Group == nil {
			n = servers
		}
		return one("c.commit(%d, servers = %d, within = %s)", a.Value, n, script.DurationText(a.By))
	case Stable:
		return one("c.stable_leader(during = %s%s)", script.DurationText(a.By), a.harmArgument())
	case IdleTraffic:
		return []string{
			"before = c.rpcs()", "c.sleep(1 * s)",
			fmt.Sprintf(`c.budget("RPC Budget", "RPCs in a second without faults or commands", `+
				`c.rpcs() - before, %d, "RPCs"%s)`, a.Value, a.harmArgument()),
		}
	case ShortLog:
		return one(`[c.budget("Log Size", "saved state of server %%d without its snapshot" %% i, c.state_size(i), `+
			`%d, "bytes"%s) for i in %s]`, a.Value, a.harmArgument(), formatGroupOrAll(a.Group))
	case Wait:
		return nil
	case Line:
		return []string{a.Text}
	}
	panic("hunt: an action without a line: " + string(a.Op))
}

// harmArgument returns the last argument of an assertion that is only advice, with its comma, or "". As in
// the tests, a long log still fails if the server has no snapshot at all.
func (a *Action) harmArgument() string {
	switch {
	case !a.Advice:
		return ""
	case a.Op == ShortLog:
		return ", harm = c.snapshot_size(i) == 0"
	}
	return ", harm = False"
}

func (a *Action) crashLine() string {
	when, skip := "after", ""
	if a.Before {
		when = "before"
	}
	if a.Skip > 0 {
		skip = fmt.Sprintf(", skip = %d", a.Skip)
	}
	if a.InStep {
		skip += ", in_step = True"
	}
	return fmt.Sprintf("c.crash_on(%s, %q, %q%s)", a.A, a.What, when, skip)
}

func (a *Action) networkLine() string {
	ends := ""
	if a.A != Any {
		ends += ", source = " + a.A.String()
	}
	if a.B != Any {
		ends += ", target = " + a.B.String()
	}
	return fmt.Sprintf("c.network(%s%s)", script.LinkText(a.Link), ends)
}

func (a *Action) delayLine() string {
	more := ""
	if a.Skip > 0 {
		more += fmt.Sprintf(", skip = %d", a.Skip)
	}
	if a.Count > 1 {
		more += fmt.Sprintf(", count = %d", a.Count)
	}
	return fmt.Sprintf("c.hold(%s, %s, %q, by = %s%s)", a.A, a.B, a.What, script.DurationText(a.By), more)
}

func (a *Action) clientCallLine() string {
	call := fmt.Sprintf("c.%s(%s, %s, wait = False)", a.What, a.A, a.Text)
	switch {
	case a.By > 0:
		return fmt.Sprintf("c.spawn(lambda: [%s or c.sleep(%s) for i in range(%d)])",
			call, script.DurationText(a.By), max(a.Count, 1))
	case a.Count > 1:
		return fmt.Sprintf("[%s for i in range(%d)]", call, a.Count)
	}
	return call
}

func (a *Action) startLine() string {
	command := fmt.Sprint(a.Value)
	if a.Text != "" {
		command = starlark.String(a.Text).String()
	}
	if a.Size > 0 {
		command = fmt.Sprintf("c.command(size = %d)", a.Size)
	}

	wait := ""
	if a.NoWait {
		wait = ", wait = False"
	}

	if a.Count > 1 {
		pause := ""
		// a.By is set only together with a.NoWait, which makes c.start return None. So the "or" always goes on to the
		// sleep.
		if a.By > 0 {
			pause = fmt.Sprintf(" or c.sleep(%s)", script.DurationText(a.By))
		}
		if a.Size == 0 {
			command += " + i"
		}
		return fmt.Sprintf("[c.start(%s, %s%s)%s for i in range(%d)]", a.A, command, wait, pause, a.Count)
	}
	return fmt.Sprintf("c.start(%s, %s%s)", a.A, command, wait)
}

// formatGroupOrAll returns a Starlark expression for the servers in g, or for all servers if g is nil.
func formatGroupOrAll(g []NodeRef) string {
	if g == nil {
		return "range(c.servers)"
	}
	return formatGroup(g)
}

func formatGroup(g []NodeRef) string {
	names := make([]string, len(g))
	for i, node := range g {
		names[i] = node.String()
	}
	return "[" + strings.Join(names, ", ") + "]"
}
