package recording

// This file repeats the run without an execution trace, and turns the simulator's records into entries.

import (
	"context"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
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
	r.program.Rerun(ctx, grader.Rerun{
		Test: r.test, Run: r.run, NeedsWholeRun: true,
		Watch: c.watch, Overflow: c.addOutput, Done: func() bool { return c.hasEnded },
		Wrap: func(servers sim.Factory, _ func() int64) sim.Factory { return host.WithWholeOutput(servers) },
	})
	c.finish()
	return c
}

// A collector builds entries from the records of a run.
type collector struct {
	servers  int
	now, end sim.Time
	hasEnded bool
	records  int // the number of records so far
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
}

func newCollector(servers, clients int, decoder *timeline.Messages) *collector {
	nodes, about := servers+clients, aboutRaft
	if clients > 0 {
		about = aboutService
	}
	return &collector{
		subject: about,
		servers: servers, end: sim.Never, timeline: timeline.New(servers, clients),
		network: newNetwork(servers, nodes), output: output{nodes: make([]nodeOutput, nodes)},
		decoder: decoder, sent: map[uint64]*message{},
	}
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
	switch r.Kind {
	case sim.RecCut, sim.RecHeal, sim.RecLink, sim.RecArm:
		c.network.watch(r, c.records)
	case sim.RecSend, sim.RecReceive, sim.RecDrop:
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
	case sim.RecInvoke:
		if r.Name == "acquire" {
			c.subject = aboutLock
		}
		c.addEvent(r)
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
		e := entry{
			LogRow: LogRow{Kind: kindOf(r), Time: r.T, Node: event.Server, Text: event.What},
			record: c.records, source: r.Kind, id: r.ID,
		}
		if r.Kind == sim.RecApply {
			e.commands, e.index = []string{timeline.FormatCommand(r.Data)}, r.Index
		}
		c.entries = append(c.entries, e)
	}
}

// addPause adds a row if the record says that the test pauses a goroutine in the student's code.
func (c *collector) addPause(r *sim.Record) {
	length, stack, isPause := timeline.ParsePause(r)
	if !isPause {
		return
	}

	text := i18n.Sprintf("a goroutine is paused for up to %s", "一个 goroutine 被暂停，至多 %s", wording.Milliseconds(length))
	row := LogRow{Kind: FaultRow, Time: r.T, Node: r.Node, Text: text}
	row.setPlace(c.firstStudentLine(stack))
	if row.File != "" { // otherwise, the goroutine belongs to the kit
		c.entries = append(c.entries, entry{LogRow: row, record: c.records, source: r.Kind})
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
	c.entries = c.output.finish(c.entries)
}
