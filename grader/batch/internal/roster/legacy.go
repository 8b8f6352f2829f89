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

// storesRestored reports whether an entry explicitly lists the removed students whom it enrolls again. For other
// entries, they are derived from the input.
func storesRestored(e *ledger.Entry) bool { return e.Legacy() }

// keepsUnlisted reports whether students who were deleted from the entry's roster file keep their group, and their
// extension for an earlier part of the lab.
func keepsUnlisted(e *ledger.Entry) bool { return e.Legacy() }

// backdatesTeams reports whether a student's first group applies to earlier attempts, even if it came with new code.
func backdatesTeams(e *ledger.Entry) bool { return e.Legacy() }

// repeatCorrectsTeams reports whether a repeated download gets the current teams, even without a table of teams.
func repeatCorrectsTeams(e *ledger.Entry) bool { return e.Legacy() }

// correctsLastAttempt reports whether st, a time from the entry's roster file, corrects the last of several attempts.
// all is sorted, the oldest first. Only format 1 allows this, and only if the attempt remains the last one.
func correctsLastAttempt(e *ledger.Entry, st timeReport, all []*Attempt) bool {
	n := len(all)
	return n > 1 && e.Legacy() && st.at.After(all[n-2].submitTime.at)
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
