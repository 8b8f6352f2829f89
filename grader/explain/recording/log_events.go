package recording

// This file repeats the run without an execution trace, and turns the simulator's records into entries.

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// A repetition is the run to describe.
type repetition struct {
	program *grader.Program
	test    *script.Test
	run     *grader.RunResult
	end     sim.Time // the time of the failure, or sim.Never
}

// watch repeats the run, and collects all entries but the changes of variables. That includes every message.
func (r *repetition) watch(ctx context.Context) *collector {
	c := newCollector(r.test.Servers, r.test.Clients, timeline.MessagesOf(r.program))
	c.end, c.firstStudentLine = r.end, r.program.FirstStudentLine
	c.groupSize = cmp.Or(r.test.Config.GroupSize, r.test.Servers)
	c.network.setDelays(-1, -1, cmp.Or(r.test.Link, sim.Reliable))
	c.isVoid = tracer.Parse(r.program.Sources()).VoidFunctions()
	r.program.Rerun(ctx, grader.Rerun{
		Test: r.test, Run: r.run, NeedsWholeRun: true,
		Watch: c.watch, Overflow: c.addOutput, Round: c.addRound, Done: func() bool { return c.hasEnded },
		Wrap: func(servers sim.Factory, _ func() int64) sim.Factory { return host.WithWholeOutput(servers) },
	})
	c.finish()
	return c
}

// A collector builds entries from the records of a run.
type collector struct {
	servers, groupSize int

	now, end sim.Time
	hasEnded bool
	records  int   // the number of records so far
	inputs   []int // the numbers of the records with which a node begins to handle an event
	entries  []entry
	subject  subject

	// firstStudentLine finds the student's innermost line in a stack.
	firstStudentLine func(stack string) string

	// The timeline words the events that reports show too. `read` is the number of its events that are in `entries`.
	timeline *timeline.Timeline
	read     int

	network network
	output  output
	decoder *timeline.Messages
	sent    map[uint64]*message // by ID

	operations
}

func newCollector(servers, clients int, decoder *timeline.Messages) *collector {
	nodes, about := servers+clients, aboutRaft
	if clients > 0 {
		about = aboutService
	}
	return &collector{
		subject: about,
		servers: servers, groupSize: servers, end: sim.Never, timeline: timeline.New(servers, clients),
		network: newNetwork(servers, nodes), output: output{nodes: make([]nodeOutput, nodes)},
		decoder: decoder, sent: map[uint64]*message{},
		operations: operations{calls: map[uint64]call{}, lastAnswer: make([]int, nodes)},
	}
}

// groupOf returns the index of a server's Raft group, or -1 for a client.
func (c *collector) groupOf(node int) int {
	if node >= c.servers {
		return -1
	}
	return node / c.groupSize
}

func (c *collector) watch(r *sim.Record) {
	// After a liveness violation, the cluster keeps running so that the grader can find the stuck goroutines. And if
	// the failure is a step that Raft forbids, a repetition goes on without a violation.
	if r.Kind == sim.RecViolation || r.T > c.end {
		c.hasEnded = true
		return
	}

	c.now = r.T
	if !c.network.continues(r) {
		c.flushNetwork()
	}
	if r.Kind <= sim.RecRequest {
		c.inputs = append(c.inputs, c.records)
	}
	c.network.watchNode(r)
	switch r.Kind {
	case sim.RecCut, sim.RecHeal, sim.RecLink, sim.RecArm:
		c.network.watch(r, c.records)
	case sim.RecSend, sim.RecReceive, sim.RecDrop, sim.RecDup:
		c.watchMessage(r)
	case sim.RecPrint:
		c.addOutput(r)
	case sim.RecBoot:
		c.output.restart(r.Node)
		c.addEvent(r)
	case sim.RecFault:
		c.output.dropTraceback(r)
		c.addEvent(r)
		c.entries[len(c.entries)-1].setPlace(c.firstStudentLine(string(r.Data)))
	case sim.RecInvoke, sim.RecReturn, sim.RecRespond:
		c.watchOperation(r)
	case sim.RecNote:
		c.addPause(r)
		c.addEvent(r)
	default:
		c.addEvent(r)
	}
	c.records++
}

// addEvent adds the row that the event log of a report has for a record, if there is one.
func (c *collector) addEvent(r *sim.Record) {
	if r.Kind == sim.RecSave {
		return // almost every step saves, and a change tells more
	}

	c.timeline.Watch(r)
	var events []grader.TimelineEvent
	events, c.read = c.timeline.Since(c.read, nil)
	for _, event := range events {
		e := c.entryFor(r, kindOf(r), event.What)
		e.Node, e.id, e.index, e.term = event.Server, r.ID, r.Index, r.Term
		if r.Kind == sim.RecApply {
			e.commands = []string{timeline.FormatCommand(r.Data)}
		}
		c.entries = append(c.entries, e)
	}
}

// entryFor returns an entry for the current record.
func (c *collector) entryFor(r *sim.Record, kind RowKind, text i18n.Text) entry {
	row := LogRow{Kind: kind, Time: r.T, Node: r.Node, Step: grader.StepID{Record: c.records}, Text: text}
	return entry{LogRow: row, record: c.records, source: r.Kind}
}

func (c *collector) addRound(at sim.Time, number int) {
	if at <= c.end {
		c.flushNetwork()
		row := LogRow{Kind: FaultRow, Time: at, Node: -1, Text: i18n.Sprintf("round %d begins", "第 %d 轮开始", number)}
		c.entries = append(c.entries, entry{LogRow: row, record: c.records})
	}
}

// addPause adds a row if the record says that the test pauses a goroutine in the student's code.
func (c *collector) addPause(r *sim.Record) {
	length, stack, isPause := timeline.ParsePause(r)
	if !isPause {
		return
	}

	text := i18n.Sprintf("a goroutine is paused for up to %s", "一个 goroutine 被暂停，至多 %s", wording.Milliseconds(length))
	e := c.entryFor(r, FaultRow, text)
	e.setPlace(c.firstStudentLine(stack))
	if e.File != "" { // otherwise, the goroutine belongs to the kit
		c.entries = append(c.entries, e)
	}
}

// setPlace sets the row's line from a text such as "raft/raft.go:42", which may be empty.
func (r *LogRow) setPlace(place string) {
	colon := strings.LastIndexByte(place, ':')
	if line, err := strconv.Atoi(place[colon+1:]); err == nil {
		r.File, r.Lines = place[:colon], []int{line}
	}
}

func kindOf(r *sim.Record) RowKind {
	switch r.Kind {
	case sim.RecBoot, sim.RecCrash, sim.RecFreeze, sim.RecThaw:
		return FaultRow
	case sim.RecInvoke, sim.RecReturn:
		return OperationRow
	case sim.RecObserve:
		if r.Status.Role == sim.Leader {
			return LeaderRow
		}
	}
	return EventRow
}

func (c *collector) flushNetwork() { c.entries = append(c.entries, c.network.flush()...) }

func (c *collector) finish() {
	c.flushNetwork()
	for _, m := range c.sent {
		c.checkDelay(m)
	}
	c.entries = c.output.finish(c.entries)
}
