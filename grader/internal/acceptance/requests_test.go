package acceptance

// This file tests that reports tell goroutines and requests apart. They rely on the probes for go statements and
// handlers, which only a compiled program has.

import "testing"

// checkFirstLine checks the line that the report of d marks.
func checkFirstLine(t *testing.T, d diagnosisCase, want string) {
	t.Helper()
	c := d.check(t).Failure.Cause
	if c == nil || len(c.Lines) == 0 {
		t.Fatalf("got the cause %+v, want one with lines", c)
	}
	if got := c.Lines[0].Text; got != want {
		t.Errorf("the cause begins at %q, want %q", got, want)
	}
}

// Each RPC has a goroutine whose first statement is in the inlined function killed. That statement doesn't show who
// started the goroutine, so the diagnosis needs its recorded parent.
func TestASlowLoopIsFoundFromTheGoroutinesThatItStarts(t *testing.T) {
	t.Parallel()
	checkFirstLine(t, diagnosisCase{
		run: "raft election/heartbeats", wantText: "sends-nothing",
		files: folder("correct").with(
			`time\.Sleep\(heartbeatInterval\)`, "time.Sleep(10 * heartbeatInterval)",
			`reply := &AppendEntriesReply\{\}`, "if rf.killed() {\nreturn\n}\n$0"),
	}, "time.Sleep(10 * heartbeatInterval)")
}

// After the faulty return, the kit reuses the goroutine for a request that returns before the Lock.
func TestAKeptLockIsBlamedOnTheReturnOfItsOwnRequest(t *testing.T) {
	t.Parallel()
	checkFirstLine(t, diagnosisCase{
		run: "kvraft service/old_leader", wantText: `returns-with-lock\(\d+, Submit\)`,
		files: checkout("kvraft2025").with(
			`func \(rsm \*RSM\) Submit\(.*\{`,
			"$0\nif _, leads := rsm.rf.GetState(); !leads {\nreturn rpc.ErrWrongLeader, nil\n}",
			`if !leader \{\s+rsm\.mu\.Unlock\(\)\s+(return .*)`, "if !leader {\n$1 // with the lock"),
	}, "return rpc.ErrWrongLeader, nil // with the lock")
}

// Only earlier requests on the same goroutine have set WrongLeader.
func TestAFalseAnswerQuotesOnlyItsOwnRequest(t *testing.T) {
	t.Parallel()
	d := diagnosisCase{
		run: "kvraft service/walk", wantText: "succeeds-before-delivery",
		files: checkout("kvraft2024").with(
			`type Reply struct \{`, "$0\nWrongLeader bool",
			`\*reply = d\.Reply`, "reply.Value = d.Reply.Value",
			`reply\.Err = ErrWrongLeader`, "reply.WrongLeader = true",
			`\*reply = <-w\.ch`, "select {\ncase r := <-w.ch:\n"+
				"reply.WrongLeader, reply.Value = r.Err == ErrWrongLeader, r.Value\n"+
				"case <-time.After(300 * time.Millisecond):\n}",
			`reply\.Err != ErrWrongLeader`, "!reply.WrongLeader"),
	}
	checkText(t, briefReport(d.check(t), "en"), `│ case <-time\.After.* ends the wait`, `!▶`, `!r\.Err == ErrWrongLeader`)
}

// The handler times out, and that case only cleans up.
func TestTheCaseThatEndsAWaitIsTheOneThatRan(t *testing.T) {
	t.Parallel()
	d := diagnosisCase{
		run: "kvraft service/walk", wantText: "succeeds-before-delivery",
		files: checkout("kvraft2024").with(
			`index, term, leader := kv\.rf\.Start`, "reply.Err = OK\n$0",
			`\*reply = <-w\.ch`, "select {\ncase *reply = <-w.ch:\ncase <-time.After(300 * time.Millisecond):\n"+
				"kv.mu.Lock()\ndelete(kv.waiting, index)\nkv.mu.Unlock()\n}"),
	}
	checkText(t, briefReport(d.check(t), "en"), `case <-time\.After.*delete\(kv\.waiting`, `!case \*reply`)
}

// Submit gets a result for each entry, and then calls Start again.
func TestAHandlerThatStartsAgainHasNotMissedItsResult(t *testing.T) {
	t.Parallel()
	d := diagnosisCase{
		run: "kvraft rsm/basic",
		files: checkout("kvraft2025").with(`func \(rsm \*RSM\) Submit\(.*\{`,
			"$0\nfor {\nrsm.try(req)\ntime.Sleep(200 * time.Millisecond)\n}\n}\n\n"+
				"func (rsm *RSM) try(req any) (rpc.Err, any) {"),
	}
	checkText(t, briefReport(withIDs(d.check(t)), "en"),
		`\d+× since [\d.]+ s, the last time: Submit.*rsm\.rf\.Start`, `!misses-result\(`)
}
