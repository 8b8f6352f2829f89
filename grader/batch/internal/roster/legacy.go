package roster

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// This file preserves the meaning of ledger entries that older releases wrote. Every command derives the grades
// from scratch, so applying today's rules to old entries would let an upgrade change grades. Release 47a1d1d5
// wrote entries of format 1 (Entry.Legacy). The releases before it wrote a file batch.json instead of a ledger.

// isImported reports whether an entry was converted from a batch.json. The tables of such an entry are generated, and
// are not the instructor's files.
func isImported(e *ledger.Entry) bool { return e.Imported != "" }

// storesRestored reports whether the entry's field Restored lists the removed students who return to the class.
// Otherwise these students must be derived from the entry's input.
func storesRestored(e *ledger.Entry) bool { return e.Legacy() }

// keepsUnlisted reports whether the old rule for deleted rows applies to the entry. Under that rule, a student who is
// deleted from a roster file stays in their group, and keeps their extension for an earlier part of the lab.
func keepsUnlisted(e *ledger.Entry) bool { return e.Legacy() }

// backdatesTeams reports whether a student's first team also applies to earlier attempts, even if the table of teams
// was passed together with new code.
func backdatesTeams(e *ledger.Entry) bool { return e.Legacy() }

// repeatCorrectsTeams reports whether passing a download again assigns its attempts to the current teams, even if the
// command includes no table of teams.
func repeatCorrectsTeams(e *ledger.Entry) bool { return e.Legacy() }

// correctsLastAttempt reports whether st, a time from the entry's roster file, corrects the last of several attempts.
// The attempts must be sorted, the oldest first. Only format 1 allows this correction, and only if the attempt remains
// the last one.
func correctsLastAttempt(e *ledger.Entry, reported timeReport, all []*Attempt) bool {
	n := len(all)
	return n > 1 && e.Legacy() && reported.at.After(all[n-2].submitTime.at)
}

// teamKey returns the groupKey of a cell, or "" for a placeholder such as "n/a". Release 47a1d1d5 stored such
// placeholders as group names.
func teamKey(cell string) string {
	if slices.Contains([]string{"-", "n/a", "#n/a"}, strings.ToLower(cell)) {
		return ""
	}
	return groupKey(cell)
}

// withoutReopenings returns the rows of a table, without the submission times of attempts that Moodle shows as
// reopened. Releases up to 40a43ab2 mistook the time of the reopening for a submission time.
func withoutReopenings(t *ledger.Table) []ledger.Row {
	reopened := func(row []string) bool {
		return slices.ContainsFunc(row, func(cell string) bool { return strings.HasPrefix(cell, "Reopened") })
	}
	if t.Book == nil || !slices.ContainsFunc(t.Book.Rows, reopened) {
		return t.Rows
	}

	rows := slices.Clone(t.Rows)
	for i, p := range t.Book.People() {
		if p.Submitted == "" && i < len(rows) {
			rows[i].Submitted = ledger.Stamp{}
		}
	}
	return rows
}
