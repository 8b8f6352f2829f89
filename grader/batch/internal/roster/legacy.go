package roster

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// Grades are derived anew by every command. So the facts of older results folders must keep the meaning that
// their release gave them, or an upgrade would change grades. Release 47a1d1d5 wrote facts of format 1, and the
// releases before it wrote only batch.json.

// isImported reports whether a fact was made from a batch.json. Its tables are not the instructor's files.
func isImported(f *ledger.Entry) bool { return f.Imported != "" }

// storesRestored reports whether a fact lists the students whom it brings back, so that its input doesn't decide.
func storesRestored(f *ledger.Entry) bool { return f.Legacy() }

// keepsUnlisted reports whether the students whom a fact's class list no longer has keep their group, and their
// extension for an earlier part.
func keepsUnlisted(f *ledger.Entry) bool { return f.Legacy() }

// backdatesTeams reports whether a student's first group applies to earlier attempts, even if it came with new code.
func backdatesTeams(f *ledger.Entry) bool { return f.Legacy() }

// repeatCorrectsTeams reports whether a repeated download gets the current teams, even without a table of teams.
func repeatCorrectsTeams(f *ledger.Entry) bool { return f.Legacy() }

// correctsLastAttempt reports whether a time in a fact's class list corrects the last of several sorted attempts.
// In release 47a1d1d5 it did. That stays if it leaves the order alone.
func correctsLastAttempt(f *ledger.Entry, st timeReport, all []*Attempt) bool {
	n := len(all)
	return n > 1 && f.Legacy() && st.at.After(all[n-2].submitTime.at)
}

// teamKey is the groupKey of a cell. Release 47a1d1d5 stored placeholders as the names of groups.
func teamKey(cell string) string {
	if slices.Contains([]string{"-", "n/a", "#n/a"}, strings.ToLower(cell)) {
		return ""
	}
	return groupKey(cell)
}

// withoutReopenings returns the rows of a table. Up to release 40a43ab2, they stored the time at which Moodle
// reopened an attempt as that of a submission.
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
