package livecluster

// This file derives a server's Raft state from the printed values of its variables.

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A serverView is the state of a server as the website draws it.
type serverView struct {
	status sim.Status
	base   uint64 // log[0] has the index base+1
	// log contains the entries after the snapshot. An entry that could not be read has term 0.
	log []sim.LogEntry
}

// knownCommands contains the commands that appeared in a run so far.
type knownCommands struct {
	// applied maps a log index to the printed value of the command that was applied there.
	applied map[uint64]string
	// The map `started` contains the display text of each command that was passed to Start. The key is the command
	// itself if it is an integer, or its checksum if it is a string. Reading a log entry from the program's memory
	// yields only that key.
	started map[int64][]byte
}

// addStarted adds an encoded command to c.started.
func (c knownCommands) addStarted(command []byte) {
	switch v, _ := wire.ParseCommand(command); v := v.(type) {
	case int:
		c.started[int64(v)] = []byte(strconv.Itoa(v))
	case string:
		// The checksum covers only the beginning of a string, so it does not identify a long command. A command is
		// short enough if an extra character changes its checksum.
		if sum := exectrace.Checksum([]byte(v)); sum != exectrace.Checksum([]byte(v+".")) {
			c.started[sum] = []byte(v)
		}
	}
}

// maxEntries is the length of the longest log that is drawn.
const maxEntries = 100_000

// valueOf returns the printed value of the named variable, or "" if there is no such variable.
func valueOf(fields []host.Field, name string) string {
	for _, f := range fields {
		if f.Name == name {
			return f.Value
		}
	}
	return ""
}

// buildView derives the state that the website draws from a server's variables. Two things come from the student's
// GetState method instead: whether the server is the leader, and if so, its term.
func (l *layout) buildView(s *serverState, known knownCommands) serverView {
	view := serverView{status: s.status}
	if s.fields == nil {
		return view
	}

	st := &view.status
	st.Full = true
	st.Vote = -1
	st.Lead = -1
	st.Commit = st.Applied
	st.Deadline = sim.Never

	if st.Role != sim.Leader && l.role != "" {
		st.Role = sim.Follower
		if valueOf(s.fields, l.role) == l.candidate {
			st.Role = sim.Candidate
		}

		// GetState can't answer while another goroutine holds the lock, so the term that it last returned may be older
		// than the role variable.
		if n, err := strconv.ParseUint(valueOf(s.fields, l.currentTerm), 10, 64); err == nil {
			st.Term = max(st.Term, n)
		}
	}

	if n, err := strconv.Atoi(valueOf(s.fields, l.vote)); err == nil {
		st.Vote = max(n, -1)
	}
	if n, err := strconv.ParseUint(valueOf(s.fields, l.commit), 10, 64); err == nil {
		st.Commit = n
	}
	if t, err := strconv.ParseFloat(strings.TrimSuffix(valueOf(s.fields, l.timer), " s"), 64); err == nil {
		st.Deadline = sim.Time(t * float64(sim.Second))
	}
	if l.log != "" && l.termPos >= 0 {
		view.base, view.log = l.buildLog(s, known)
	}
	return view
}

// buildLog returns the server's log without its dummy entry. The first entry has the index base+1. The log is nil if
// the indexes cannot be determined.
func (l *layout) buildLog(s *serverState, known knownCommands) (base uint64, log []sim.LogEntry) {
	entries := host.ParseList(valueOf(s.fields, l.log), maxEntries)
	base, err := strconv.ParseUint(valueOf(s.fields, l.snapshot), 10, 64)
	if len(entries) == 0 {
		return base, nil
	}

	first := l.entryField(entries[0], l.commandPos)
	applied := known.applied
	// Many programs keep a dummy entry at the start of the log, but some drop it at their first snapshot. The dummy is
	// gone if the first entry holds the command that was applied right after the snapshot, at index base+1.
	startsAfterBase := base != 0 && first != "" && first == applied[base+1] && first != applied[base]
	placeholder := s.hasPlaceholder && !startsAfterBase

	// If the server has a snapshot, but we don't know which variable holds the snapshot's last index, derive that
	// index from the first log entry.
	if err != nil && s.hasSnapshot {
		index, indexErr := strconv.ParseUint(l.entryField(entries[0], l.indexPos), 10, 64)
		if indexErr != nil || index == 0 {
			return 0, nil
		}
		base = index
		if !placeholder {
			base--
		}
	}

	// The middle of a long log is not printed, so those entries are "". Fill them in from the program's memory, which
	// yields each entry's term and a key for known.started.
	terms := s.live.Elements(l.termField)
	numbers := s.live.Elements(l.commandField)
	log = make([]sim.LogEntry, len(entries))
	for i, e := range entries {
		if e == "" {
			if len(terms) == len(log) {
				log[i].Term = uint64(max(0, terms[i]))
			}
			if len(numbers) == len(log) {
				log[i].Data = known.started[numbers[i]]
			}
			continue
		}

		log[i].Term, _ = strconv.ParseUint(l.entryField(e, l.termPos), 10, 64)
		command := l.entryField(e, l.commandPos)
		if text, err := strconv.Unquote(command); err == nil {
			log[i].Data = []byte(text)
		} else if command != "nil" {
			log[i].Data = []byte(command)
		}
	}

	if placeholder {
		log = log[1:]
	}
	return base, log
}

func (l *layout) hasEntries(fields []host.Field) bool {
	return len(host.ParseList(valueOf(fields, l.log), maxEntries)) > 0
}

// entryField returns field i of a printed log entry such as {3 "x"}. It returns "" if i is -1 or the entry is
// incomplete.
func (l *layout) entryField(entry string, i int) string {
	if members, whole := host.SplitBracketed(entry); whole && len(members) == l.entryFields && i >= 0 {
		return members[i]
	}
	return ""
}
