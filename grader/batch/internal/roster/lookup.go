package roster

// This file finds the student for a name that the instructor has typed, in a table, the course file or a flag. Tables
// are matched by registry.link, and the other names by Find. Both use the same keys (see matchLevel).

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Find returns the student with the given ID, email address, login or name. It returns nil if no student matches, and
// an error if several do.
func (r *Roster) Find(name string) (*Student, error) {
	if s := r.byID[idKey(name)]; s != nil {
		return s, nil
	}
	if s := r.aliases[idKey(name)]; s != nil {
		return s, nil
	}
	return r.find(name, func(m *mention) bool { return m.student != nil && !m.removed })
}

// FindRemoved is like Find, but searches only the removed students. Find matches a removed student only by ID.
func (r *Roster) FindRemoved(name string) (*Student, error) {
	return r.find(name, func(m *mention) bool { return m.student != nil && m.removed })
}

func (r *Roster) find(name string, among func(*mention) bool) (*Student, error) {
	switch found := r.people.lookUp(&ledger.Person{ID: name}, byIdentifier, among); len(found) {
	case 0:
		return nil, nil
	case 1:
		s := found[0].student
		if s.sharesErasedName && (SameName(name, s.Ref.ID) || SameName(name, s.Name)) {
			return nil, i18n.Errorf("%q could be %q or a student who was erased. Delete it, or write the name as in grades.csv",
				"%q 可能是 %q，也可能是一名已被抹除的学生。请删除它，或使用 grades.csv 里的名称", name, s.ID)
		}
		return s, nil
	default:
		return nil, i18n.Errorf("%q could be %q or %q. Write the name as in grades.csv",
			"%q 可能是 %q，也可能是 %q。请使用 grades.csv 里的名称", name, found[0].student.ID, found[1].student.ID)
	}
}

// FindAll is like Find, but the name may also be that of a team, spelled as in a table or a file name. It then returns
// the members who weren't removed.
func (r *Roster) FindAll(name string) ([]*Student, error) {
	s, err := r.Find(name)
	if s != nil {
		return []*Student{s}, nil
	}
	if err != nil {
		return nil, err
	}

	var members []*Student
	key := groupKey(name)
	for _, s := range r.Students {
		if s.Removed || s.Team == "" || groupKey(s.Team) != key {
			continue
		}
		if members != nil && !slices.Contains(members[0].Mates, s) {
			return nil, i18n.Errorf("%q could be the team of %q or that of %q. Write a member's name as in grades.csv",
				"%q 可能是 %q 的小组，也可能是 %q 的小组。请使用 grades.csv 里某位成员的名称", name, members[0].ID, s.ID)
		}
		members = append(members, s)
	}
	return members, nil
}

// nameWithDetail matches a name that is followed by a number or an email address, in the ways in which grade and file
// names show them: "lichen 814", "Chen Li [814]", "lichen (li@example.org)" and "lichen_LATE_814".
var nameWithDetail = regexp.MustCompile(`^(.+?)(?:_LATE)?(?:[ _]+[(\[]?(\d+)| +[(\[]?([^ ]+@[^ )\]]+))[)\]]?$`)

// shownIDs returns the keys of p for the level byShownID. Each is a spelling of the name, and a detail that tells
// students with this name apart.
func shownIDs(p *ledger.Person) (keys []string) {
	key := func(name, detail string) string { return name + " " + strings.ToLower(detail) }

	detail := cmp.Or(p.Number, p.Email)
	if p.Name != "" && strings.Trim(p.ID, "0123456789") == "" { // a numeric ID is shown after the name
		keys = append(keys, key(table.Fold(p.Name), p.ID))
	}
	if detail != "" {
		return append(keys, key(table.Fold(p.ID), detail), key(table.Fold(cmp.Or(p.Name, p.ID)), detail))
	}

	// A name that comes without a detail may be a copy of one that was shown.
	if m := nameWithDetail.FindStringSubmatch(cmp.Or(p.Name, p.ID)); m != nil {
		keys = append(keys, key(table.Fold(m[1]), m[2]+m[3]))
	}
	return keys
}

// joinNumberedIDs handles a row with an ID such as "Wei Li 2". Students with the same name get such an ID if they have
// neither a user number nor an email address. It depends on the whole class, so it can't be one of a mention's keys.
func (b *builder) joinNumberedIDs() {
	isJoined := false
	for _, m := range b.people.all {
		s := m.student // nil unless m is a root
		if s == nil || m.parent != nil || m.rank != 1 {
			continue
		}
		// enroll has given the row's ID to another student, by adding a number to that student's own.
		other := b.byID[idKey(m.ID)]
		if other == nil || other == s || idKey(other.Ref.ID) == idKey(m.ID) {
			continue
		}
		if root := b.firstMentions[other.Ref.Key()].root(); root.index < m.index && !byName.areDistinct(root, m) {
			root.merge(m)
			isJoined = true
		}
	}
	if isJoined {
		b.enroll()
	}
}

// markTestStudents sets Student.IsTest. Other files may have only the user number of the test student, whose row in a
// grade book is not among Table.Rows.
func (b *builder) markTestStudents() {
	numbers := make(map[string]bool)
	for _, book := range b.Books {
		for _, number := range book.Book.TestStudents() {
			numbers[number] = true
		}
	}
	for _, s := range b.Students {
		hasOnlyNumber := len(s.Numbers) == 0 && s.Name == "" && numbers[s.ID]
		s.IsTest = lms.IsTestStudent(s.ID) || lms.IsTestStudent(s.Name) || numbers[s.Numbers[lms.Canvas]] || hasOnlyNumber
	}
}

// HaveOtherAccounts reports whether two students have different user numbers in Canvas, and so are different people.
// It is false for students with the same name, because Canvas gives a new number to an account that is merged.
func HaveOtherAccounts(x, y *Student) bool {
	one, other := x.Numbers[lms.Canvas], y.Numbers[lms.Canvas]
	isNamesake := SameName(cmp.Or(x.Name, x.ID), cmp.Or(y.Name, y.ID)) || idKey(x.Ref.ID) == idKey(y.Ref.ID)
	return one != "" && other != "" && one != other && !isNamesake
}
