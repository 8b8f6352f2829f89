package livecluster

// This file derives a server's Raft state from the printed values of its variables. The kit (our code inside the
// student's program) prints a struct as {3 "x"} and a slice as [a b c]. It abbreviates a long slice as [a b ...20
// more... c d e f g h], and cuts off a text that is too long.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
	"github.com/raftlab/raftlab/grader/sim"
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
	entries := parseList(valueOf(s.fields, l.log))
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
	return len(parseList(valueOf(fields, l.log))) > 0
}

// entryField returns field i of a printed log entry such as {3 "x"}. It returns "" if i is -1 or the entry is
// incomplete.
func (l *layout) entryField(entry string, i int) string {
	if members, whole := splitBracketed(entry); whole && len(members) == l.entryFields && i >= 0 {
		return members[i]
	}
	return ""
}

// shownLast is the number of elements that follow "...N more..." in the printed value of a long slice.
const shownLast = 6

// parseList returns the elements of a printed slice, with "" for each omitted element. It returns nil if the text is
// cut off so early that the length is unknown, or if more than maxEntries elements are omitted.
func parseList(list string) []string {
	items, whole := splitBracketed(list)
	for i, item := range items {
		count, ok := strings.CutSuffix(strings.TrimPrefix(item, "..."), " more...")
		if n, err := strconv.Atoi(count); ok && err == nil {
			if n < 0 || n > maxEntries {
				return nil
			}
			all := make([]string, i+n+shownLast)
			copy(all, items[:i])
			copy(all[i+n:], items[i+1:])
			return all
		}
	}

	if !whole {
		return nil
	}
	return items
}

// units are the words that can follow a number in a printed value, as in "13 bytes".
var units = []string{"s", "bytes", "more..."}

// splitBracketed splits a printed slice or struct into its top-level values. The result `whole` reports whether the
// closing bracket was found. If the text is cut off, the incomplete last value is dropped.
func splitBracketed(text string) (items []string, whole bool) {
	depth, begin := 0, 1
	add := func(end int) {
		switch item := text[begin:end]; {
		case len(items) > 0 && slices.Contains(units, item):
			items[len(items)-1] += " " + item
		case item != "":
			items = append(items, item)
		}
		begin = end + 1
	}

	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '[' || c == '{':
			depth++
		case depth == 0:
			return nil, false
		case c == '"':
			quoted, err := strconv.QuotedPrefix(text[i:])
			if err != nil {
				return items, false
			}
			i += len(quoted) - 1
		case c == ' ' && depth == 1:
			add(i)
		case c == ']' || c == '}':
			depth--
			if depth == 0 {
				add(i)
				return items, true
			}
		}
	}
	return items, false
}
