package roster

// This file repairs the rows and attempts that earlier releases misread before they stored them in the ledger. The
// ledger's formats and their rules are in ledger/stored.go.
//
//   - Placeholders such as "n/a" were stored as the names of groups.
//   - Up to release 0.5, the time at which Moodle reopened a submission was stored as its submission time.
//   - Up to release 0.11, a submission was hashed without its data files.
//
// Two more mistakes need no repair, because the general rules cover them. A member's copy of a team's submission can
// lack the team's name, and an attempt can have a Canvas user ID although lms.Single doesn't parse its file name.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// teamKey returns the groupKey for a team's name in a spreadsheet cell, or "" for a placeholder such as "n/a".
func teamKey(cell string) string {
	if slices.Contains([]string{"-", "n/a", "#n/a"}, strings.ToLower(cell)) {
		return ""
	}
	return groupKey(cell)
}

// withoutReopenings returns the rows of a table, but clears the submission time where Moodle shows the status
// "Reopened".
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

// findRereadCode returns the attempts that an earlier release read without their data files, each with its first
// complete reading. Such an attempt's hash has changed, although the student has submitted nothing new.
func findRereadCode(log ledger.Log) map[*ledger.Attempt]*ledger.Attempt {
	reread := make(map[*ledger.Attempt]*ledger.Attempt)
	incomplete := make(map[string][]*ledger.Attempt) // by CodeKey
	for _, e := range log {
		if e.Input == nil {
			continue
		}
		for i := range e.Input.Attempts {
			a := &e.Input.Attempts[i]
			if e.Rules().OmitsDataFiles {
				incomplete[a.CodeKey()] = append(incomplete[a.CodeKey()], a)
			}
			if a.WithoutData == "" {
				continue
			}

			asBefore := *a
			asBefore.Submission = a.WithoutData
			for _, old := range incomplete[asBefore.CodeKey()] {
				if reread[old] == nil && mayBeSameUpload(old, a) {
					reread[old] = a
				}
			}
		}
	}
	return reread
}

// mayBeSameUpload reports whether nothing shows that two readings of a student's code come from different uploads.
func mayBeSameUpload(a, b *ledger.Attempt) bool {
	idA, idB := findCanvasFileID(a), findCanvasFileID(b)
	otherFile := idA != 0 && idB != 0 && idA != idB
	otherCommit := a.Commit != "" && b.Commit != "" && a.Commit != b.Commit
	return !otherFile && !otherCommit
}

// completed returns a, or a copy with the hash that its code has together with its data files.
func (b *builder) completed(a *ledger.Attempt) (_ *ledger.Attempt, formerHashes []string) {
	whole := b.rereadCode[a]
	if whole == nil {
		return a, nil
	}
	c := *a
	c.Submission = whole.Submission
	return &c, []string{a.Submission}
}
