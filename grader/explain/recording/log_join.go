package recording

// This file joins related rows. A candidate's new term, role and vote share a row, because they are of one step,
// in which a server handles one event. And the replicas of a service share the row of a change that they all make
// for one log entry.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// maxJoinedWidth limits the text of joined changes, so that the row fits into 80 columns with its time and its lines.
const maxJoinedWidth = 42

func joinSteps(entries []entry) []entry {
	joined := entries[:0]
	for _, e := range entries {
		if step := currentStep(joined, &e); len(step) == 0 || !joinTo(&step[len(step)-1], &e) {
			joined = append(joined, e)
		}
	}
	return joined
}

// currentStep returns the last entries, as far as they are of the same node and time as e. The limit keeps a program
// fast that prints thousands of lines in one step.
func currentStep(entries []entry, e *entry) []entry {
	const limit = 100
	first := len(entries)
	for first > max(0, len(entries)-limit) && entries[first-1].Node == e.Node && entries[first-1].Time == e.Time {
		first--
	}
	return entries[first:]
}

// joinTo adds e to the entry before it, and reports whether it did.
func joinTo(last, e *entry) bool {
	switch {
	case e.Kind == ChangeRow && last.Kind == ChangeRow && canJoin(last, e):
		last.absorb(&e.LogRow)
		last.Text = last.Text.Add(i18n.Verbatim(" ")).Add(e.Text)
		last.Lines = append(last.Lines, e.Lines...)
		last.changes = append(last.changes, e.changes...)
		last.IsMarked = last.IsMarked || e.IsMarked
		return true
	case e.source == sim.RecApply && last.source == sim.RecApply:
		return joinCommands(last, e)
	}
	return false
}

func canJoin(a, b *entry) bool {
	next := b.changes[0]
	isOverwrite := slices.ContainsFunc(a.changes, func(c change) bool { return c.name == next.name })
	if isOverwrite || a.isFromReport || b.isFromReport || a.index != b.index || !slices.Equal(a.Others, b.Others) {
		return false
	}
	if a.changes[0].isInitial || next.isInitial {
		return a.changes[0].isInitial == next.isInitial // these rows have no lines, and so more room
	}
	return a.File == b.File && wording.Width(a.Text.En+" "+b.Text.En) <= maxJoinedWidth
}

func joinObservations(entries []entry) []entry {
	kept := entries[:0]
	for _, e := range entries {
		if e.source != sim.RecObserve || !joinObservation(currentStep(kept, &e), &e) {
			kept = append(kept, e)
		}
	}
	return kept
}

// joinObservation handles a new result of GetState, which the grader calls after each step. If the step has a change of
// the variable behind it, that row tells the same, and also has the line. A new leader keeps its sentence.
func joinObservation(step []entry, e *entry) bool {
	for i := range slices.Backward(step) {
		row := &step[i]
		has := func(m meaning) bool {
			return slices.ContainsFunc(row.changes, func(c change) bool { return c.meaning == m })
		}
		switch {
		case e.Kind == LeaderRow && row.Kind == ChangeRow && has(isRole):
			row.Kind, row.Text = LeaderRow, i18n.Sprintf("%v: %v", "%v：%v", e.Text, row.Text)
		case e.Kind != LeaderRow && (has(isRole) || has(isTerm)):
		default:
			continue
		}
		row.IsMarked = row.IsMarked || e.IsMarked
		return true
	}
	return false
}

// joinCommands joins the commands that a server applies in a row. A marked command keeps its row.
func joinCommands(last, e *entry) bool {
	if e.index != last.index+1 || last.IsMarked || e.IsMarked {
		return false
	}
	last.absorb(&e.LogRow)
	last.index = e.index
	last.commands = append(last.commands, e.commands...)

	n := len(last.commands)
	shown := last.commands
	if n > 4 {
		shown = []string{shown[0], shown[1], "…", shown[n-1]}
	}
	last.Text = i18n.Sprintf("applies %s at indexes %d-%d", "在索引 %[2]d-%[3]d 处应用 %[1]s",
		strings.Join(shown, " "), int64(e.index)-int64(n-1), int64(e.index))
	return true
}

// joinReplicas removes each change that another server of the group has already made for the same log entry, and adds
// its server to that row. A server that goes its own way then stands out. A change never moves past another row of its
// own server, nor past a crash, a change of the network or the start of a round.
func joinReplicas(entries []entry, groupOf func(node int) int) []entry {
	type key struct {
		group         int
		index, digest uint64
		code          string
	}
	kept := entries[:0]
	originals := map[key][]int{} // ascending indexes into `kept`
	firstFree := map[int]int{}   // by node: the index after its last row
	for _, e := range entries {
		if e.Kind == FaultRow && e.message == nil {
			clear(originals)
		}
		if e.Kind == ChangeRow && e.index > 0 {
			k := key{groupOf(e.Node), e.index, e.changes[0].digest, fmt.Sprint(e.File, e.Lines)}
			i, _ := slices.BinarySearch(originals[k], firstFree[e.Node])
			if i < len(originals[k]) && !e.keepsItsRow() {
				original := &kept[originals[k][i]]
				original.absorb(&e.LogRow)
				original.Others = append(original.Others, e.Node)
				slices.Sort(original.Others)
				firstFree[e.Node] = originals[k][i] + 1
				continue
			}
			originals[k] = append(originals[k], len(kept))
		}
		kept = append(kept, e)
		firstFree[e.Node] = len(kept)
	}
	return kept
}
