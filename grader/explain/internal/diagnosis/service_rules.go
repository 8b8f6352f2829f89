package diagnosis

// This file contains the diagnosis rules for a service, such as a key/value store, and its clerk (client library).
// Each rule examines the whole run (service_run.go), and returns its first finding or nil. A trace position is an
// index into the execution trace, and r.suspects lists the client operations that are involved in the failure.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
)

// A serviceContext gives a rule access to the run of a service, and attributes the findings to that rule.
type serviceContext struct {
	*serviceRun
	rule *rule
}

// newFinding returns a finding with the message `what`. `at` is the index of the mistake in the execution trace. The
// lists of source lines are concatenated.
func (r serviceContext) newFinding(at int, what sentence.Sentence, lines ...[]Line) *finding {
	return &finding{
		rule: r.rule, server: int(r.Marks[at].Server), at: at, message: what,
		lines: func() []Line { return slices.Concat(lines...) },
	}
}

// testRaftAlone ends the hint for a service's failure that points to Raft.
var testRaftAlone = i18n.ByFrontEnd(
	i18n.New("Test your Raft alone, with grade --lab raft.", "请用 grade --lab raft 单独测试你的 Raft。"),
	i18n.New("Test your Raft alone, with the tests of the Raft lab.", "请用 Raft 实验的测试单独检验你的 Raft。"))

// minRaftSilence is how long Raft must deliver nothing to count as stuck. That is enough for several elections.
const minRaftSilence = 3 * sim.Second

// raftSilent detects a client that is stuck because Raft applies nothing, although the client asked all servers and
// reached a majority.
var raftSilent = &rule{
	name:  "raft-silent",
	title: title{en: "The service's Raft applies nothing", zh: "服务所用的 Raft 没有应用任何条目"},
	hint: i18n.Sprintf(
		"A service can answer only after Raft has committed and applied its command. %v",
		"只有 Raft 提交并应用了命令，服务才能回复。%v", testRaftAlone),
	checkService: func(r serviceContext) *finding {
		o := r.stuckOperation()
		from := r.Since(r.End - minRaftSilence)
		end := len(r.Marks) - 1
		stuckThroughout := o != nil && o.begin <= from
		if !stuckThroughout || r.symptom.isSharded() || r.symptom.OnReference {
			return nil
		}

		start := -1
		asked := map[int]bool{}
		reached := map[int]bool{}
		// o.tries lists the operation's RPCs. c.Arrived is -1 for a request that never arrived.
		for _, c := range o.tries {
			if c.Sent < from {
				continue
			}
			asked[c.Peer] = true
			if c.Arrived >= 0 {
				reached[c.Peer] = true
			}
		}

		for server := range r.symptom.Servers {
			if !reached[server] {
				continue
			}
			start = r.Last(server, from, end, calling("Start"))
			if start < 0 || !r.isApplierIdle(server, from, end) {
				return nil
			}
		}
		if len(asked) < r.symptom.Servers || 2*len(reached) <= r.symptom.Servers {
			return nil
		}

		seconds := int(minRaftSilence / sim.Second)
		for _, p := range r.proposals {
			if p.start > o.begin && p.leadsAt(end) && reached[p.server] {
				return r.newFinding(p.start, sentence.New("leader-gets-nothing",
					"Server %d is the leader and calls Start, but Raft delivers nothing to its service in the last %d s.",
					"服务器 %d 是领导者，并且调用了 Start，但在最后 %d 秒里 Raft 没有向它的服务交付任何内容。", p.server, seconds))
			}
		}
		return r.newFinding(start, sentence.New("no-server-gets-anything",
			"In the last %d s, Raft delivers nothing to the service on any of the %d servers that client %d reaches.",
			"在最后 %[1]d 秒里，客户端 %[3]d 联系到的 %[2]d 台服务器上，Raft 都没有向服务交付任何内容。", seconds, len(reached), o.client))
	},
}

// appliedTwice describes an Append that a server applies a second time.
var appliedTwice = &rule{
	name:  "applied-twice",
	title: title{en: "A retried operation is applied twice", zh: "重试的操作被应用了两次"},
	hint: i18n.New(
		"A retry can put an operation into the log twice. All tries carry the same client ID and number. Check them "+
			"when you apply the entry. Save and move the table of duplicates together with the data.",
		"重试可能让同一个操作两次进入日志。每次重试都要带相同的客户端 ID 和序号。应用条目时检查它们，数据去哪里，去重表就要跟到哪里。"),
	checkService: func(r serviceContext) *finding {
		if r.symptom.mistakeKind() != keyhistory.AppliedTwice {
			return nil
		}
		m := r.symptom.Mistake
		o := r.operations[slices.IndexFunc(r.operations, func(o *clientOp) bool { return o.begin == m.Operation })]
		return r.newFinding(m.At, sentence.New("appends-twice",
			"Server %d applies an Append of client %d to %s a second time.",
			"服务器 %d 把客户端 %d 的一次 Append 再次应用到 %s。", m.Node, o.client, m.Field),
			r.showRenumbering(o, m.At), r.show(i18n.Text{}, m.Code...)).marking(placeOfMistake(m))
	},
}

// numbers returns the named integer fields of a request, except Version. Typically they are the client ID and the
// sequence number.
func (c *try) numbers() (list []payload.Number) {
	if flat := payload.Scan(c.Data); flat != nil {
		list = slices.DeleteFunc(flat.Numbers, func(n payload.Number) bool {
			return n.Bool || n.Name == "" || n.Name == "Version"
		})
	}
	return list
}

// sameNumbers detects two different operations that carry the same client ID and sequence number.
var sameNumbers = &rule{
	name:  "same-numbers",
	title: title{en: "Different operations have the same ID", zh: "不同的操作使用了相同的 ID"},
	hint: i18n.New(
		"A server treats two requests with the same client ID and number as the same operation. Each clerk needs its own "+
			"ID, and each operation a new number.",
		"客户端 ID 和序号都相同的两个请求，会被服务器当作同一个操作。每个客户端要有自己的 ID，每个操作要有新的序号。"),
	checkService: func(r serviceContext) *finding {
		// Skip sharded services. There, a request's two integers may be a shard number and a configuration number
		// instead of a client ID and a sequence number.
		if r.symptom.isSharded() {
			return nil
		}

		for _, o := range r.suspects {
			other := r.findTwin(o)
			if other == nil || len(o.tries[0].numbers()) != 2 {
				continue
			}

			c := o.tries[0]
			numbers := c.numbers()
			return r.newFinding(c.Sent,
				sentence.New("reuses-numbers",
					"Client %d sends %s with the same %s and %s as another operation, %s of client %d.",
					"客户端 %[1]d 发送的 %[2]s 与另一个操作（客户端 %[6]d 的 %[5]s）有相同的 %[3]s 和 %[4]s。",
					o.client, o.name, numbers[0].Name, numbers[1].Name, other.name, other.client),
				firstLines(1, r.showFieldOrigin(c.Sent, numbers[0].Name)),
				firstLines(1, r.showFieldOrigin(c.Sent, numbers[1].Name)))
		}
		return nil
	},
}

// findTwin returns another operation that began before o returned, and whose request has the same numbers, or nil.
func (r *serviceRun) findTwin(o *clientOp) *clientOp {
	numbersOf := func(o *clientOp) []payload.Number {
		if tries := r.triesForKey(o); len(tries) > 0 {
			return tries[0].numbers()
		}
		return nil
	}

	numbers := numbersOf(o)
	if len(numbers) < 2 || o.isLockOp() {
		return nil
	}
	for _, other := range r.operations {
		isCandidate := other != o && other.begin < o.end
		bothRead := o.name == "Get" && other.name == "Get" // a clerk need not number its Gets
		if isCandidate && !bothRead && slices.Equal(numbers, numbersOf(other)) {
			return other
		}
	}
	return nil
}

var hintThroughLog = i18n.New(
	"Each operation goes through the log, even a Get. Answer when Raft has delivered this very operation, with the "+
		"result that it had then.",
	"每个操作都要经过日志，Get 也不例外。等 Raft 交付了这个操作本身再回复，并使用它当时的结果。")

// notStarted detects a server that answers a request without passing it to Raft.
var notStarted = &rule{
	name:  "not-started",
	title: titleNotStarted,
	hint:  hintThroughLog,
	checkService: func(r serviceContext) *finding {
		c := r.findUnproposed()
		if c == nil {
			return nil
		}
		return r.newFinding(c.Answered,
			sentence.New("answers-without-start",
				"Server %d answers this request of client %d's %s without calling Start.",
				"服务器 %d 没有调用 Start，就回复了客户端 %d 的 %s 的这个请求。", c.Peer, c.operation.client, c.operation.name),
			r.showReplySource(c)).marking(r.placeOfAnswer(c.Answered))
	},
}

// findUnproposed returns the RPC that gave an operation of the failure its result without a call of Start, or nil.
func (r *serviceRun) findUnproposed() *try {
	for _, o := range r.suspects {
		c := o.answeredTry()
		if c == nil || o.isLockOp() || !r.usesRaft() || !slices.Contains(r.triesForKey(o), c) {
			continue
		}
		// Through the log, a Get would have the same result if its server lacks no entry, or if the value was lost before.
		readsAlike := o.name == "Get" && (r.symptom.LostValue != "" || r.isUpToDate(c))
		if !readsAlike && !r.statusOf(c).asksAgain && !r.mayBeProposed(c) && !r.mayBeDuplicate(c) {
			return c
		}
	}
	return nil
}

// mayBeDuplicate reports whether a correct server may answer the request c from its table of duplicates.
func (r *serviceRun) mayBeDuplicate(c *try) bool {
	o := c.operation
	if r.entries == nil { // the trace shows no deliveries
		return len(r.triesForKey(o)) > 1
	}
	e := r.entryOf(o)
	return (e != nil && r.mayHaveApplied(c.Peer, e, c.Answered)) || (o.name != "Get" && r.findTwin(o) != nil)
}

// mayBeProposed reports whether the server may have called Start for the request c before it answered.
func (r *serviceRun) mayBeProposed(c *try) bool {
	if r.findInGoroutine(c.Answered, calling("Start")) >= 0 {
		return true
	}
	if r.proposals == nil {
		// The trace records no calls of Start if the service has its Raft among its own files.
		return r.Last(c.Peer, 0, c.Answered, calling("Start")) >= 0
	}

	return slices.ContainsFunc(r.proposals, func(p *proposal) bool {
		if p.server != c.Peer || p.start < c.Arrived || p.start > c.Answered {
			return false
		}
		// A background goroutine may work for any request, even if an earlier handler has started it.
		owner := r.RequestAt(p.start)
		if owner == nil || owner == c.Request || happensBefore(owner.Answered, p.start) {
			return true
		}
		// Another handler may propose a batch of commands, or an entry for whose delivery several reads wait.
		return p.carries(c.operation) || happensBefore(p.committed, c.Answered)
	})
}

// The remaining rules supply only source lines, because the failure's own message already describes the problem.
// Without a sentence, they have no place. answerSource skips sharded services. In those, a result
// usually goes wrong when a shard moves, far from the lines that handle the request.

// answerSource shows the lines with which a handler gave the wrong result, unless the key's history does.
var answerSource = &rule{
	name: "answer-source",
	checkService: func(r serviceContext) *finding {
		hasAnswer := r.suspects != nil && r.suspects[0].answeredTry() != nil
		if !hasAnswer || r.symptom.isSharded() || r.symptom.HasHistory {
			return nil
		}
		o := r.suspects[0]
		return r.newFinding(o.answeredTry().Answered, sentence.Sentence{}, r.showReplySource(o.answeredTry()))
	},
}

// handlerLoops shows the loop in which a handler keeps calling Start, although Raft delivers its commands.
var handlerLoops = &rule{
	name: "handler-loops",
	checkService: func(r serviceContext) *finding {
		const minStarts = 50
		if !r.symptom.isStall() {
			return nil
		}

		delivered := map[int32]int{} // by goroutine
		for _, p := range r.proposals {
			if p.delivery == nil || r.GoroutineAt(p.start).Request == nil || !r.isAlive(p.start) {
				continue
			}
			id := r.Marks[p.start].Goroutine
			delivered[id]++
			if delivered[id] == minStarts {
				role := i18n.New("calls Start again and again for one request", "为同一个请求反复调用 Start")
				return r.newFinding(p.start, sentence.Sentence{}, r.show(role, r.findCallInLoop(p.start)))
			}
		}
		return nil
	},
}

// findCallInLoop walks up the call stack from the statement at a trace position. It returns the first statement that is
// inside a loop, or -1.
func (r *serviceRun) findCallInLoop(at int) int {
	for at >= 0 && !r.Statement(at).InLoop() {
		at = r.findCaller(at)
	}
	return at
}

// clientWaits shows the lines at which a stuck Acquire or Release decides to try again. The loop of a Get or a Put is
// usually correct, so the history of its key quotes it only with evidence.
var clientWaits = &rule{
	name: "client-waits",
	checkService: func(r serviceContext) *finding {
		o := r.stuckOperation()
		if o == nil || !o.isLockOp() {
			return nil
		}
		return r.newFinding(o.begin, sentence.Sentence{}, r.showStuckLock(o))
	},
}
