package roles

// This file lists how the servers' logs change during a run, so that a replay can draw them.

import (
	"fmt"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A LogChange describes a server's log after one of its steps. The log keeps its entries between Base and From, and
// continues with Entries. Indexes count from 1, even if the program counts from 0.
type LogChange struct {
	Record  int  `json:"record"` // the number of the simulator event that began the step
	Server  int  `json:"server"`
	Unknown bool `json:"unknown,omitempty"` // the log can't be read until the next change

	Base    int64        `json:"base"` // the last index that the snapshot covers
	From    int64        `json:"from"` // the index of Entries[0]
	Entries []ShownEntry `json:"entries,omitempty"`
	Commit  int64        `json:"commit"` // 0 if no variable is confirmed as commitIndex
}

// A ShownEntry is a log entry with the beginning of its command, which is "?" if the test never submitted it.
type ShownEntry struct {
	Term    int64  `json:"term"`
	Command string `json:"command"`
}

// LogHistory returns the changes of all logs in t, in chronological order. It is empty unless the program's behavior
// confirmed which variable is the log.
func (r *Roles) LogHistory(t *exectrace.Trace) []LogChange {
	h := logHistory{roles: r, trace: t, commands: map[int64]string{0: ""}, servers: make([]shownLog, t.Servers)}
	record := 0
	for at, mark := range t.Marks {
		server := int(mark.Server)
		s := &h.servers[server]
		switch mark.Kind {
		case exectrace.Wrote:
			s.written = true
		case exectrace.Ran:
			s.compacted = s.compacted || t.Statement(at).Function.Name.Name == "Snapshot"
		case exectrace.Idle:
			h.read(server, at)
		case exectrace.Recorded:
			record = t.RecordNumber(at)
			h.watch(t.Record(at), at)
		}
	}

	for server, s := range h.servers {
		if !t.Full {
			// A violation ends the trace in the middle of a step.
			h.read(server, len(t.Marks)-1)
		} else if s.log.Known {
			h.changes = append(h.changes, LogChange{Record: record, Server: server, Unknown: true})
		}
	}
	return h.changes
}

type logHistory struct {
	roles    *Roles
	trace    *exectrace.Trace
	commands map[int64]string // the submitted commands, by CommandNumber
	servers  []shownLog
	shift    int64 // converts the program's indexes to those that count from 1
	changes  []LogChange
}

// A shownLog is one server's state according to the changes so far.
type shownLog struct {
	log       Log
	commit    int64
	step      int  // the number of the simulator event that began the server's latest step
	written   bool // a variable changed since the log was last read
	compacted bool // the server may have a snapshot
}

func (h *logHistory) watch(rec *sim.Record, at int) {
	s := &h.servers[rec.Node]
	if rec.Kind < sim.RecSend { // the kinds below RecSend are a server's inputs
		s.step = h.trace.RecordNumber(at)
	}

	switch {
	case rec.Kind == sim.RecBoot:
		s.log = Log{}
		s.written = false
	case rec.Kind == sim.RecApplySnapshot, rec.Kind == sim.RecSave && len(rec.More) > 0:
		s.compacted = true
	case rec.Kind == sim.RecCrash, rec.Kind == sim.RecFault:
		h.read(rec.Node, at)
	case rec.Kind == sim.RecRequest && request.Start.Is(rec.Name):
		if command, err := wire.ParseCommand(rec.Data); err == nil {
			h.commands[CommandNumber(rec.Data)] = fmt.Sprintf("%.20s", fmt.Sprint(command))
		}
	}
}

// read adds a change if the server's log or commit index at the trace position `at` differs from the last reading.
func (h *logHistory) read(server, at int) {
	s := &h.servers[server]
	if !s.written {
		return
	}
	old := *s
	s.written = false
	s.log = h.roles.Layout.Read(h.trace, server, at, s.compacted)
	s.commit = h.trace.Number(server, h.roles.Commit, at)

	log := s.log
	if !log.Known {
		if old.log.Known {
			h.changes = append(h.changes, LogChange{Record: s.step, Server: server, Unknown: true})
		}
		return
	}
	if len(h.changes) == 0 && log.Base < 0 {
		h.shift = -log.Base
	}

	from := firstDifference(old.log, log)
	same := old.log.Known && old.log.Base == log.Base && from > max(old.log.Last(), log.Last())
	if same && old.commit == s.commit {
		return
	}

	c := LogChange{Record: s.step, Server: server, Base: log.Base + h.shift, From: from + h.shift}
	if h.roles.Commit != "" {
		c.Commit = s.commit + h.shift
	}
	for i := from; i <= log.Last(); i++ {
		command, ok := h.commands[log.Command(i)]
		if !ok {
			command = "?"
		}
		c.Entries = append(c.Entries, ShownEntry{Term: log.Term(i), Command: command})
	}
	h.changes = append(h.changes, c)
}

// firstDifference returns the index of the first entry of `log` that `old` lacks, or else log.Last()+1.
func firstDifference(old, log Log) int64 {
	i := log.Base + 1
	for log.Matches(old, i) && log.Command(i) == old.Command(i) {
		i++
	}
	return i
}
