package roster

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/class/ledger"
)

// This file keeps the old rules for ledger entries that older versions of raftlab wrote. Every command derives the
// grades from scratch, so applying today's rules to old entries would let an upgrade change grades.
//
// There are two kinds of old data. The earliest versions wrote a file batch.json instead of a ledger. A later version
// (commit 47a1d1d5) wrote the first ledger format, which Entry.Legacy recognizes.

// isImported reports whether an entry was converted from an old batch.json. The conversion generates the entry's
// Tables, so they don't correspond to any of the instructor's files.
func isImported(e *ledger.Entry) bool { return e.Imported != "" }

// storesRestored reports whether e.Restored lists the students who rejoin the class after being removed. Only old
// entries have that list. For newer entries, these students are derived from e.Input.
func storesRestored(e *ledger.Entry) bool { return e.Legacy() }

// keepsUnlisted reports whether the old rule for deleted rows applies to the entry. Under that rule, a student who is
// deleted from a roster file stays in their group, and keeps their extension for an earlier part of the lab.
func keepsUnlisted(e *ledger.Entry) bool { return e.Legacy() }

// backdatesTeams reports whether this old rule applies to the entry: a student's first team also gets the student's
// earlier attempts, even if the list of teams came together with new submissions.
func backdatesTeams(e *ledger.Entry) bool { return e.Legacy() }

// repeatCorrectsTeams reports whether this old rule applies to the entry: if the instructor passes the same
// submissions again, they are reassigned to the current teams, even without a new list of teams.
func repeatCorrectsTeams(e *ledger.Entry) bool { return e.Legacy() }

// correctsLastAttempt reports whether a time from a roster file may replace the submission time of a student's last
// attempt, although the student has several attempts. Only old entries allow that, and only if the attempt remains the
// last one. `all` lists the attempts, the oldest first.
func correctsLastAttempt(e *ledger.Entry, reported timeReport, all []*Attempt) bool {
	n := len(all)
	return n > 1 && e.Legacy() && reported.at.After(all[n-2].submitTime.at)
}

// teamKey returns the groupKey for a team's name in a spreadsheet cell, or "" for a placeholder such as "n/a". An
// older version of raftlab stored such placeholders as group names.
func teamKey(cell string) string {
	if slices.Contains([]string{"-", "n/a", "#n/a"}, strings.ToLower(cell)) {
		return ""
	}
	return groupKey(cell)
}

// withoutReopenings returns the rows of a table, but clears the submission time where Moodle shows the status
// "Reopened". Older versions of raftlab (up to commit 40a43ab2) mistook the time of the reopening for a submission
// time.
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
