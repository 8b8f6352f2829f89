package script

// This file implements the cluster methods that test Raft directly: they submit commands, and wait until the servers
// apply them. The Go method mWaitApplied implements c.wait_applied in Starlark, and so on.

import (
	"fmt"
	"slices"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/starlarkstruct"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// startTimeout is the time limit for a call of Raft's Start method. Start should return immediately, but the simulator
// may preempt it at every lock operation.
const startTimeout = 1 * sim.Second

// mCommand returns a command that is unique within the run.
func (r *runner) mCommand(a call) (starlark.Value, error) {
	size := 0
	if err := a.unpack("size?", &size); err != nil {
		return nil, err
	}

	r.lastCommand++
	if size == 0 {
		return starlark.MakeInt64(r.lastCommand), nil
	}

	s := fmt.Sprintf("%d:", r.lastCommand)
	if size > 1<<20 || size < len(s) {
		return nil, fmt.Errorf("command: expected a size from %d to %d bytes, found %d", len(s), 1<<20, size)
	}
	b := append(make([]byte, 0, size), s...)
	for len(b) < size {
		b = append(b, 'a'+byte(r.rng.N(26)))
	}
	return starlark.String(b), nil
}

// startResult is the result of Start.
type startResult struct {
	index, term uint64
	leader      bool
}

// start calls Start on a server and waits for its result. It returns nil if the server is down or
// crashes first.
func (r *runner) start(n int, cmd []byte) (*startResult, error) {
	if !r.cluster.Up(n) {
		return nil, nil
	}

	if r.recorder != nil {
		r.recorder.Line(r.cluster.Now(), fmt.Sprintf("c.start(%d, %s, wait = False)", n, r.decodeCommand(cmd)))
	}
	r.noteFeatureUse(featureLog)

	// A Start that exceeds limit.soft gets a remark in the report. One that exceeds limit.hard fails the test.
	limit := deadline{soft: startTimeout, hard: startTimeout}
	// MIT's tests do not limit the duration of Start. With OnlyHarm, our test therefore fails only if Start seems to
	// be stuck for good.
	if r.test.OnlyHarm {
		limit.hard = stallTimeout
	}
	r.noteTimeLimit(forStart, duration(limit.hard))

	var got *startResult
	begin := r.cluster.Now()
	incarnation := r.cluster.Incarnation(n)
	onReturn := func(e *sim.Effect) { got = &startResult{index: e.Index, term: e.Term, leader: e.Flag} }
	if r.cluster.Request(n, string(request.Start), 0, cmd, onReturn) == 0 {
		// The server is booting, and has not returned from Make yet.
		return nil, nil
	}

	gone := func() bool { return !r.cluster.Up(n) || r.cluster.Incarnation(n) != incarnation }
	err := r.enforceDeadline(limit, func(until sim.Time) (bool, error) {
		return r.wait(until, func() bool { return got != nil || gone() })
	}, func(after sim.Time) *check.Violation {
		// The recorded calls become a script that must reproduce this timeout. The c.start that was recorded above
		// doesn't wait, and so can't time out. Also record one that waits.
		if r.recorder != nil && after == limit.hard {
			r.recorder.Line(begin, fmt.Sprintf("c.start(%d, %s)", n, r.decodeCommand(cmd)))
		}
		v := r.blockedStartViolation(n, cmd, after)
		// If Start is slow but the test goes on, v becomes a remark in the report. Add a goroutine dump, so that the
		// remark can point at the line that holds the lock.
		if after < limit.hard {
			v.Stack = r.dumpGoroutines()[n]
		}
		return v
	})
	return got, err
}

// shortCommand returns the text of a command for a failure message. Some tests' commands have thousands of bytes.
func shortCommand(cmd []byte) string {
	const most = 80
	text := []rune(wire.CommandText(cmd))
	if len(text) <= most {
		return string(text)
	}
	return string(text[:most]) + "…"
}

// blockedStartViolation returns the violation for a call of Start that has not returned after some time.
func (r *runner) blockedStartViolation(n int, cmd []byte, after sim.Time) *check.Violation {
	v := &check.Violation{
		Property: check.StartReturns, Server: n, Peer: -1,
		Message: i18n.Sprintf(
			"Start(%s) on server %d has not returned after %d ms",
			"服务器 %[2]d 上的 Start(%[1]s) 在 %[3]d 毫秒后仍未返回", shortCommand(cmd), n, after/sim.Millisecond),
		Expected: i18n.New("Start returns at once, without waiting for the commit", "Start 立即返回，不等待提交"),
		Found:    i18n.New("it is still running", "它还在运行"),
	}
	if r.checker.Unread(n) {
		v.Expected = i18n.New("Start returns at once, even while the service doesn't read applyCh",
			"即使服务没有读取 applyCh，Start 也立即返回")
	}
	return v
}

func (r *runner) mStart(a call) (starlark.Value, error) {
	var n int
	var v starlark.Value
	wait := true
	if err := a.unpack("server", &n, "command", &v, "wait?", &wait); err != nil {
		return nil, err
	}
	if err := r.checkServer(n); err != nil {
		return nil, err
	}
	cmd, err := r.encodeCommand(v)
	if err != nil {
		return nil, err
	}

	if !wait {
		r.noteFeatureUse(featureLog)
		if r.recorder != nil {
			r.recorder.Line(r.cluster.Now(), fmt.Sprintf("c.start(%d, %s, wait = False)", n, r.decodeCommand(cmd)))
		}
		r.cluster.Request(n, string(request.Start), 0, cmd, nil)
		return starlark.None, nil
	}

	got, err := r.start(n, cmd)
	if err != nil || got == nil {
		return starlark.None, err
	}
	return starlarkstruct.FromStringDict(starlark.String("started"), starlark.StringDict{
		"index": starlark.MakeUint64(got.index), "term": starlark.MakeUint64(got.term),
		"leader": starlark.Bool(got.leader),
	}), nil
}

// appliedBy returns the running servers that have applied index.
func (r *runner) appliedBy(index uint64) []int {
	var out []int
	for n := 0; n < r.cluster.Servers(); n++ {
		if r.cluster.Up(n) && index > 0 && r.checker.Applied(n) >= index {
			out = append(out, n)
		}
	}
	return out
}

// commitTimeout is the default time limit of c.commit.
const commitTimeout = 10 * sim.Second

// attemptTimeout is how long c.commit waits for a command that a leader has accepted.
const attemptTimeout = 2 * sim.Second

// formatCommitCall returns a call of c.commit as Starlark code.
func formatCommitCall(command starlark.Value, servers int, within sim.Time, retry bool) string {
	more := ""
	if within != commitTimeout {
		more += ", within = " + DurationText(within)
	}
	if !retry {
		more += ", retry = False"
	}
	return fmt.Sprintf("c.commit(%s, servers = %d%s)", command, servers, more)
}

// mCommit submits a command, and retries until a leader has accepted it and enough servers have applied it. It returns
// the command's index.
func (r *runner) mCommit(a call) (starlark.Value, error) {
	var v starlark.Value
	var servers starlark.Value
	within := unset
	retry, once := true, false
	if err := a.unpack("command?", &v, "servers?", &servers, "within?", &within, "retry?", &retry,
		"once?", &once); err != nil {
		return nil, err
	}

	if v == nil || v == starlark.None {
		r.lastCommand++
		v = starlark.MakeInt64(r.lastCommand)
	}
	cmd, err := r.encodeCommand(v)
	if err != nil {
		return nil, err
	}

	reach := r.reachable()
	want := len(reach)
	if servers != nil && servers != starlark.None {
		want, err = starlark.AsInt32(servers)
		if err != nil {
			return nil, fmt.Errorf("commit: servers is the number of servers that must apply the command, found %s", servers)
		}
	}

	c := &commitCall{cmd: cmd, servers: want, retry: retry}
	if once && r.has(wire.CourseWorkloads) {
		if err := r.awaitSettledLeader(c); err != nil {
			return nil, err
		}
		c.retry = false
		within = duration(attemptTimeout)
	}

	limit := r.chooseDeadline(within, commitTimeout)
	// enforceDeadline may call commitBefore several times, and each call submits the command again. If the test passed
	// retry = False, allow only one call.
	if !c.retry {
		limit.soft = limit.hard
		limit.noRetry = true
	}
	r.recordInner(formatCommitCall(r.decodeCommand(cmd), want, limit.hard, c.retry))
	r.noteTimeLimit(forCommit, duration(limit.hard))

	err = r.enforceDeadline(limit,
		func(until sim.Time) (bool, error) { return r.commitBefore(c, until) },
		func(after sim.Time) *check.Violation { return r.commitViolation(c, after) })
	if err != nil {
		return nil, err
	}
	return starlark.MakeUint64(c.accepted.index), nil
}

// commitCall holds the arguments and the progress of one call of c.commit.
type commitCall struct {
	cmd     []byte
	servers int  // number of servers that must apply the command
	retry   bool // submit the command again if it is not applied within 2 s

	accepted *startResult // result of the last Start that a leader accepted, or nil
	leader   int          // the server that accepted that Start
}

// commitBefore submits the command to leaders until enough servers apply it. It reports whether they did so before the
// given virtual time.
func (r *runner) commitBefore(c *commitCall, end sim.Time) (bool, error) {
	for r.cluster.Now() < end {
		done, err := r.tryCommit(c, end)
		if err != nil || done || (c.accepted != nil && !c.retry) {
			return done, err
		}

		pause := min(r.cluster.Now()+20*sim.Millisecond, end)
		if _, err := r.wait(pause, func() bool { return r.cluster.Now() >= pause }); err != nil {
			return false, err
		}
	}
	return false, nil
}

// tryCommit submits the command to the first server that accepts it, and waits. It reports whether enough servers
// applied the command.
func (r *runner) tryCommit(c *commitCall, end sim.Time) (bool, error) {
	for k := 0; k < r.cluster.Servers(); k++ {
		n := (r.lastLeader + k) % r.cluster.Servers()
		if !slices.Contains(r.reachable(), n) {
			continue
		}

		got, err := r.start(n, c.cmd)
		if err != nil {
			return false, err
		}
		if got == nil || !got.leader {
			continue
		}

		r.lastLeader = n
		c.accepted = got
		c.leader = n
		until := end
		// This leader may be deposed before it commits the command, so stop waiting early and retry.
		if c.retry {
			until = min(r.cluster.Now()+attemptTimeout, end)
		}
		return r.waitWithin(until-r.cluster.Now(), func() bool {
			b, ok := r.checker.Value(got.index)
			return ok && string(b) == string(c.cmd) && len(r.appliedBy(got.index)) >= c.servers
		})
	}
	return false, nil
}

// commitViolation returns the violation for a command that was not applied in time.
func (r *runner) commitViolation(c *commitCall, within sim.Time) *check.Violation {
	reach := r.reachable()
	v := &check.Violation{Property: check.Agreement, Server: -1, Peer: -1}
	command := shortCommand(c.cmd)

	if c.accepted == nil {
		v.Message = i18n.Sprintf(
			"no leader accepted the command %s within %d s",
			"%[2]d 秒内没有领导者接受命令 %[1]s", command, within/sim.Second)
		v.Expected = i18n.New("a leader that accepts Start", "有领导者接受 Start")
		v.Found = r.describeServers(reach)
		if len(reach) > r.cluster.Servers()/2 {
			v.Property = check.LeaderElected
			if r.noRPCs() {
				v.Message = i18n.Sprintf(
					"no server sent an RPC within %d ms, so there was no leader to accept the command %s",
					"%d 毫秒内没有服务器发出 RPC，因此没有领导者来接受命令 %s", r.cluster.Now()/sim.Millisecond, command)
				v.Expected = electionExpected
			}
		}
		return v
	}

	appliers := r.appliedBy(c.accepted.index)
	v.Server = c.leader
	v.Message = i18n.Sprintf(
		"only %[4]d of %[3]d servers applied the command %[1]s at index %[5]d within %[2]d s",
		"%[2]d 秒内，%[3]d 台服务器中只有 %[4]d 台在索引 %[5]d 处应用了命令 %[1]s",
		command, within/sim.Second, c.servers, len(appliers), c.accepted.index)
	if len(appliers) == 0 {
		v.Message = i18n.Sprintf(
			"no server applied the command %[1]s at index %[3]d within %[2]d s",
			"%[2]d 秒内没有服务器在索引 %[3]d 处应用命令 %[1]s", command, within/sim.Second, c.accepted.index)
	}
	if b, ok := r.checker.Value(c.accepted.index); ok && string(b) != string(c.cmd) {
		v.Message = v.Message.Add(i18n.Sprintf(
			". Start returned index %d for it, but %s was applied there",
			"。Start 为它返回了索引 %d，但那里应用的是 %s", c.accepted.index, shortCommand(b)))
	}
	v.Expected = i18n.Sprintf(
		"%d servers apply %s at index %d, or at the index of a later Start",
		"%d 台服务器在索引 %[3]d 处（或之后某次 Start 返回的索引处）应用 %[2]s", c.servers, command, c.accepted.index)
	if !c.retry {
		v.Expected = i18n.Sprintf(
			"%d servers apply %s at index %d, because this test calls Start only once",
			"%d 台服务器在索引 %[3]d 处应用 %[2]s，因为这个测试只调用一次 Start", c.servers, command, c.accepted.index)
	}
	v.Found = i18n.Sprintf("%v; %v", "%v；%v", r.describeApplied(), r.describeServers(reach))

	// If a majority has applied the command, the servers agree, but some have not caught up.
	if len(appliers) > r.cluster.Servers()/2 {
		v.Property = check.Recovery
		v.Message = i18n.Sprintf(
			"the command %s is committed, but after %d s only %d of %d servers have applied it",
			"命令 %s 已提交，但 %d 秒之后，%[4]d 台服务器中只有 %[3]d 台应用了它", command, within/sim.Second, len(appliers), c.servers)
	}
	return v
}

// describeApplied lists the last applied index of each server, for failure messages.
func (r *runner) describeApplied() i18n.Text {
	var parts []string
	for n := 0; n < r.cluster.Servers(); n++ {
		parts = append(parts, fmt.Sprintf("S%d: %d", n, r.checker.Applied(n)))
	}
	return i18n.Sprintf("last applied index %s", "最后应用的索引 %s", strings.Join(parts, ", "))
}

// mWaitApplied waits until servers apply an index. The Starlark argument "servers" is either a count or a list of
// server IDs. The default is all reachable servers.
func (r *runner) mWaitApplied(a call) (starlark.Value, error) {
	var index int
	var servers starlark.Value = starlark.None
	within := duration(2 * sim.Second)
	prop := string(check.Agreement)
	if err := a.unpack("index", &index, "servers?", &servers, "within?", &within, "property?", &prop); err != nil {
		return nil, err
	}
	p, err := parseProperty(prop)
	if err != nil {
		return nil, err
	}

	r.noteTimeLimit(forCatchUp, within)
	appliers := func() []int { return r.appliedBy(uint64(index)) }
	need := len(r.reachable())
	done := func() bool { return len(appliers()) >= need }
	if n, e := starlark.AsInt32(servers); e == nil {
		need = n
	} else {
		list, e := r.parseServers(servers, r.reachable())
		if e != nil {
			return nil, e
		}
		need = len(list)
		appliers = func() []int {
			return slices.DeleteFunc(r.appliedBy(uint64(index)), func(n int) bool { return !slices.Contains(list, n) })
		}
	}

	return starlark.None, r.await(sim.Time(within), done, func() error {
		return r.violate(&check.Violation{
			Property: p, Server: -1, Peer: -1,
			Message: i18n.Sprintf(
				"only %[2]d of %[4]d servers applied index %[1]d within %[3]d ms",
				"%[3]d 毫秒内，%[4]d 台服务器中只有 %[2]d 台应用了索引 %[1]d",
				index, len(appliers()), sim.Time(within)/sim.Millisecond, need),
			Expected: i18n.Sprintf("%d servers apply index %d", "%d 台服务器应用索引 %d", need, index),
			Found:    i18n.Sprintf("%v; %v", "%v；%v", r.describeApplied(), r.describeServers(r.reachable())),
		})
	})
}

// mNotApplied checks that no server applies index for some time.
func (r *runner) mNotApplied(a call) (starlark.Value, error) {
	var index int
	d := duration(2 * sim.Second)
	why := textValue{i18n.New("no majority could be reached", "无法联系到多数派")}
	if err := a.unpack("index", &index, "during?", &d, "why?", &why); err != nil {
		return nil, err
	}

	seen, err := r.wait(r.cluster.Now()+sim.Time(d),
		func() bool { _, ok := r.checker.Value(uint64(index)); return ok })
	if err != nil || !seen {
		return starlark.None, err
	}

	b, _ := r.checker.Value(uint64(index))
	by := r.appliedBy(uint64(index))
	srv := -1
	if len(by) > 0 {
		srv = by[0]
	}
	return nil, r.violate(&check.Violation{
		Property: check.CommitWithoutMajority, Server: srv, Peer: -1,
		Message: i18n.Sprintf(
			"%s was applied at index %d although %v",
			"%s 在索引 %d 处被应用，尽管%v", shortCommand(b), index, why.Text),
		Expected: i18n.Sprintf("nothing applied at index %d", "索引 %d 处没有应用任何命令", index),
		Found:    r.describeApplied(),
	})
}

func (r *runner) mApplied(a call) (starlark.Value, error) {
	var index int
	if err := a.unpack("index", &index); err != nil {
		return nil, err
	}
	return intList(r.appliedBy(uint64(max(index, 0)))), nil
}

func (r *runner) mValue(a call) (starlark.Value, error) {
	var index int
	if err := a.unpack("index", &index); err != nil {
		return nil, err
	}
	b, ok := r.checker.Value(uint64(max(index, 0)))
	if !ok {
		return starlark.None, nil
	}
	return r.decodeCommand(b), nil
}

func (r *runner) mLastApplied(a call) (starlark.Value, error) {
	var v starlark.Value
	if err := a.unpack("server?", &v); err != nil {
		return nil, err
	}
	if v == nil || v == starlark.None {
		return starlark.MakeUint64(r.checker.Committed()), nil
	}

	n, err := starlark.AsInt32(v)
	if err == nil {
		err = r.checkServer(n)
	}
	if err != nil {
		return nil, err
	}
	return starlark.MakeUint64(r.checker.Applied(n)), nil
}
