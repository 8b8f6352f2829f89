package rename

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A Style is a way to choose new names.
type Style string

const (
	// Meaningless uses numbered names, such as M1 for a method, T2 for a type and F3 for a field.
	Meaningless Style = "meaningless"
	// Misleading uses familiar names for the wrong things. For example, it swaps RequestVote with AppendEntries, and
	// Term with LastLogTerm.
	Misleading Style = "misleading"
)

// swaps lists the pairs of names that the style Misleading exchanges. If a name appears in several pairs, the earliest
// pair is preferred.
var swaps = map[kind][][2]string{
	method: {
		{"RequestVote", "AppendEntries"},
		{"InstallSnapshot", "PreVote"},
		{"Heartbeat", "InstallSnapshot"},
	},
	messageType: {
		{"RequestVoteArgs", "AppendEntriesArgs"},
		{"RequestVoteReply", "AppendEntriesReply"},
		{"InstallSnapshotArgs", "InstallSnapshotReply"},
		{"LogEntry", "Snapshot"},
	},
	field: {
		{"Term", "LastLogTerm"},
		{"PrevLogTerm", "Term"},
		{"LastIncludedTerm", "Term"},
		{"LastTerm", "Term"},
		{"PrevTerm", "Term"},
		{"XTerm", "Term"},
		{"ConflictTerm", "Term"},
		{"CandidateID", "LastLogIndex"},
		{"Candidate", "LastIndex"},
		{"PrevLogIndex", "LeaderCommit"},
		{"PrevIndex", "Commit"},
		{"LastIncludedIndex", "PrevLogIndex"},
		{"VoteGranted", "Success"},
		{"Granted", "Success"},
		{"XIndex", "XLen"},
		{"Entries", "Data"},
		{"Command", "Index"},
	},
}

// assign returns the new name of each object.
func (style Style) assign(symbols []*symbol) map[types.Object]string {
	names := map[types.Object]string{}
	for i, s := range symbols {
		var candidates []string
		if style == Misleading {
			candidates = s.misleadingNames()
		}
		name := s.reserveName(candidates, i+1)
		for _, object := range s.objects {
			names[object] = name
		}
	}
	return names
}

// misleadingNames returns the candidates for the symbol's new name, best first. It starts with the names that `swaps`
// pairs with the current name. Then come all other names in `swaps` of the same kind (method, type or field).
func (s *symbol) misleadingNames() []string {
	var partners, others []string
	for _, pair := range swaps[s.kind] {
		if i := slices.Index(pair[:], s.name); i >= 0 {
			partners = append(partners, pair[1-i])
		}
		others = append(others, pair[:]...)
	}
	return append(partners, others...)
}

// reserveName chooses a new name that is unused in all of the symbol's scopes, and marks it as used. It tries the
// candidates first. Then it tries numbered names such as F7, F8 and so on, starting with the given number.
func (s *symbol) reserveName(candidates []string, number int) string {
	for {
		var name string
		if len(candidates) > 0 {
			name = candidates[0]
			candidates = candidates[1:]
		} else {
			name = fmt.Sprintf("%c%d", "MTF"[s.kind], number) // M for a method, T for a type, F for a field
			number++
		}

		// An unexported name must stay unexported. RPCs don't transmit unexported fields, so exporting a field could
		// accidentally fix a planted bug.
		if !token.IsExported(s.name) {
			name = strings.ToLower(name[:1]) + name[1:]
		}
		if name == s.name || slices.ContainsFunc(s.scopes, func(in scope) bool { return in[name] }) {
			continue
		}

		for _, in := range s.scopes {
			in[name] = true
		}
		return name
	}
}
