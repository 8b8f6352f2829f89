package roster

// This file reads the rows of a table that name a team instead of a student. Canvas calls a group's file
// projectgroup1_812_9034_lab.zip, so an instructor writes "projectgroup1" next to its submission time.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// expandTeamRows replaces each row that names a team with one row for each member, and records these in b.memberRows.
// The ledger keeps the table as the instructor wrote it.
func (b *builder) expandTeamRows() {
	if len(b.teamNames) == 0 {
		return
	}

	people := b.namesOfPeople()
	for i, e := range b.log {
		if e.Input == nil {
			continue
		}
		tables := slices.Clone(e.Input.Tables)
		isChanged := false
		for k, t := range tables {
			if rows := b.withMemberRows(&t, i, people); rows != nil {
				tables[k] = t.WithRows(rows)
				isChanged = true
			}
		}
		if isChanged {
			e.Input = e.Input.WithTables(tables)
		}
	}
}

// withMemberRows returns the rows of a table in the given ledger entry, with the teams replaced by their members. It
// returns nil if no row names a team. A name in `people` is never a team's.
func (b *builder) withMemberRows(t *ledger.Table, entry int, people map[string]bool) (rows []ledger.Row) {
	var added []int // indexes in rows
	for _, row := range t.Rows {
		var members []ledger.Person
		if name := table.Fold(row.ID); mayNameTeam(t, &row) && b.teamNames[name] && !people[name] {
			members = b.listedMembers(name, entry)
		}
		if members == nil {
			rows = append(rows, row)
		}
		for _, p := range members {
			row.Person = p
			added = append(added, len(rows))
			rows = append(rows, row)
		}
	}
	if added == nil {
		return nil
	}

	for _, i := range added {
		b.memberRows[&rows[i]] = true
	}
	return rows
}

// mayNameTeam reports whether a row has only one name, and a submission time or an extension.
func mayNameTeam(t *ledger.Table, row *ledger.Row) bool {
	isOtherName := func(name string) bool { return name != "" && SafeID(name) != row.ID }
	hasOneName := row.Number == "" && !slices.ContainsFunc(append(row.Cells(), row.Names...), isOtherName)
	hasTime := !row.Submitted.IsZero() || !row.Extension.IsZero()
	return t.List && t.Grouping == "" && hasOneName && hasTime && row.Commits == nil
}

// namesOfPeople returns the identifiers in all rows that can't name a team, normalized by table.Fold.
func (b *builder) namesOfPeople() map[string]bool {
	names := make(map[string]bool)
	for _, e := range b.log {
		if e.Input == nil {
			continue
		}
		for _, t := range e.Input.Tables {
			for _, row := range t.Rows {
				if mayNameTeam(&t, &row) {
					continue
				}
				for _, name := range append([]string{row.ID, row.Number}, row.Names...) {
					names[table.Fold(name)] = true
				}
			}
		}
	}
	return names
}

// listedMembers returns the members of a team, whose name is normalized by table.Fold. It uses the newest list of the
// team up to the given ledger entry, or else the first one after it. It returns nil if the tables of one command have
// different teams of that name, as two sections can.
func (b *builder) listedMembers(team string, entry int) (members []ledger.Person) {
	found := -1 // the entry that `members` comes from
	for i, e := range b.log {
		if i > entry && found >= 0 {
			break
		}
		if e.Input == nil {
			continue
		}

		for _, t := range e.Input.Tables {
			var here []ledger.Person
			for _, row := range t.Rows {
				if row.Group != "" && table.Fold(row.Group) == team {
					here = append(here, row.Person)
				}
			}
			hasSameKey := func(x, y ledger.Person) bool { return x.Key() == y.Key() }
			switch {
			case here == nil:
			case found < i:
				members, found = here, i
			case !slices.EqualFunc(here, members, hasSameKey):
				members = nil
			}
		}
	}
	return members
}

// memberMention returns the mention for a row that expandTeamRows has added. The member may also have a row of their
// own in that table, so unlike other rows, this one doesn't show that two people are different.
func (b *builder) memberMention(p ledger.Person) *mention {
	m := b.firstMentions[p.Key()]
	if m == nil {
		m = b.addMention(p)
	}
	m.enrolls = true
	return m
}
