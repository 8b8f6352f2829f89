package roster

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file decides which names in the input files refer to the same student. For example, "Lovelace, Ada" in a grade
// book, lovelaceada in a file name and ada@example.org in a roster file may be one person. Each of them is a mention.
// Mentions that share a key, such as an email address, are merged in a union-find structure, starting with the most
// reliable kind of key.

// A mention is one input file's reference to a person. Mentions of the same student are linked into a union-find tree.
// Its root is the oldest mention, and represents the student.
type mention struct {
	ledger.Person
	index, entry int      // the indexes in registry.all and in builder.log
	rank         int      // priority as a source of the student's name: download 0, roster file 1, grade book 2
	enrolls      bool     // the mention makes the student a member of the class
	parent       *mention // an older mention; nil for a root

	// The remaining fields are valid only in a root.
	files     []int             // the numbers of the files that mention the student
	uniqueIDs map[string]string // identifiers of which a student has only one, by kind, such as "Moodle" or "login"
	account   string            // Canvas's student (SIS) ID and login, which survive a merge of two accounts
	removed   bool              // the student was removed from the class, as of the ledger entries read so far
	student   *Student          // set by builder.enroll; nil if the person is not in the class
}

func (m *mention) root() *mention {
	for m.parent != nil {
		m = m.parent
	}
	return m
}

// A matchLevel is a kind of evidence that two mentions refer to the same student. Lower values are stronger.
type matchLevel int

const (
	byNumber     matchLevel = iota // the same user number in the same system, such as Canvas
	byIdentifier                   // an email address, a login, a student number
	byShownID                      // a name with a user number or an email address, such as "lichen 814" or "lichen_LATE_814"
	byBareNumber                   // a folder or a row whose name is a user number in Canvas or Moodle
	byName
	bySpelling // the name in another order, or without accents
	numMatchLevels
)

// keys returns the strings by which p is compared at this level, such as the email address for byIdentifier. Two
// persons match if they share a key.
func (l matchLevel) keys(p *ledger.Person) []string {
	// The user numbers of Canvas and Moodle are internal IDs, which are unrelated to the numbers in other files.
	opaque := p.System == lms.Canvas || p.System == lms.Moodle

	var keys []string
	switch l {
	case byNumber:
		if p.Number != "" && p.System != lms.Gradescope { // Gradescope's are unreliable: students type them in
			keys = []string{string(p.System) + p.Number}
		}
	case byIdentifier:
		keys = append([]string{p.Email}, p.Names...)
		if !opaque {
			keys = append(keys, p.Number)
		}
		// An ID that was made from the name is no better evidence than the name.
		if !opaque && p.ID != SafeID(p.Name) {
			keys = append(keys, p.ID)
		}
		keys = normalizeIDs(keys)
	case byShownID:
		keys = shownIDs(p)
	case byBareNumber:
		if opaque && p.Number != "" {
			keys = []string{string(p.System) + p.Number}
		} else if strings.Trim(p.ID, "0123456789") == "" {
			keys = []string{string(lms.Canvas) + p.ID, string(lms.Moodle) + p.ID}
		}
	case byName:
		keys = []string{strings.ToLower(table.Clean(p.Name)), strings.ToLower(table.Clean(p.ID))}
	case bySpelling:
		keys = append(spellings(cmp.Or(p.Name, p.ID)), table.Fold(p.ID))
	}

	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(k string) bool { return k == "" })
}

// areDistinct reports whether a and b must be different people, although they match at level l, for example by name.
// Both must be roots of their union-find trees.
func (l matchLevel) areDistinct(a, b *mention) bool {
	if l == byNumber {
		return false
	}

	for kind, x := range a.uniqueIDs {
		// Moodle assigns new numbers in each assignment, so a matching email address or login outweighs different
		// numbers. Canvas's numbers are permanent, so different numbers mean different people unless the account is
		// the same.
		final := kind == string(lms.Canvas) && (a.account == "" || a.account != b.account)
		y, ok := b.uniqueIDs[kind]
		differs := ok && x != y
		if differs && (l > byIdentifier || final) {
			return true
		}
	}

	// A file mentions each student only once, so two mentions in the same file are different people.
	return slices.ContainsFunc(a.files, func(f int) bool { return slices.Contains(b.files, f) })
}

// findCandidates returns the people in `all` who could be the same student as m. If two of them are known to be
// different people, the match is ambiguous. It then returns only those two, and false.
func (l matchLevel) findCandidates(m *mention, all []*mention) (found []*mention, clear bool) {
	for _, x := range all {
		if x == m || l.areDistinct(m, x) {
			continue
		}
		if i := slices.IndexFunc(found, func(y *mention) bool { return l.areDistinct(x, y) }); i >= 0 {
			return []*mention{found[i], x}, false
		}
		found = append(found, x)
	}
	return found, true
}

// A registry holds all mentions of people in the input files, and links the mentions of the same student. A link is
// never undone, even if another student with the same name appears later.
type registry struct {
	all           []*mention                            // the oldest first
	linkedCount   int                                   // the number of mentions that registry.link has processed
	index         [numMatchLevels]map[string][]*mention // the mentions in all[:linkedCount], by level and key
	ambiguousKeys [numMatchLevels][]string              // the keys that matched several students, by level
}

func (r *registry) add(p ledger.Person, entry int) *mention {
	m := &mention{Person: p, index: len(r.all), entry: entry, uniqueIDs: make(map[string]string)}
	if p.Number != "" {
		m.uniqueIDs[string(p.System)] = p.Number
	}
	r.all = append(r.all, m)
	return m
}

// link merges each newly added mention with the other mentions of the same student. `mentions` lists everyone in the
// current command's input files. Names are first matched within those files, and then in the whole class.
func (r *registry) link(mentions []*mention) {
	for l := range numMatchLevels {
		if r.index[l] == nil {
			r.index[l] = make(map[string][]*mention)
		}

		var shared []string // the keys that a new mention has in common with another student
		for _, m := range r.all[r.linkedCount:] {
			isOther := func(x *mention) bool { return x.root() != m.root() }
			for _, key := range l.keys(&m.Person) {
				if slices.ContainsFunc(r.index[l][key], isOther) {
					shared = append(shared, key)
				}
				r.index[l][key] = append(r.index[l][key], m)
			}
		}
		if shared == nil {
			continue
		}
		slices.Sort(shared)

		here := make(map[*mention]bool, len(mentions))
		for _, m := range mentions {
			here[m.root()] = true
		}
		for _, key := range slices.Compact(shared) {
			if l >= byName {
				l.mergeMatches(slices.DeleteFunc(r.rootsWithKey(l, key), func(m *mention) bool { return !here[m] }))
			}
			// If the key is ambiguous, retry without the removed students.
			resolved := l.mergeMatches(r.rootsWithKey(l, key))
			if !resolved {
				resolved = l.mergeMatches(dropRemoved(r.rootsWithKey(l, key)))
			}
			if !resolved {
				r.ambiguousKeys[l] = append(r.ambiguousKeys[l], key)
			}
		}
	}
	r.linkedCount = len(r.all)
}

// rootsWithKey returns the students who have the given key, such as an email address, at level l. Each student is
// represented by the root of their union-find tree, and the oldest root comes first.
func (r *registry) rootsWithKey(l matchLevel, key string) []*mention {
	var all []*mention
	for _, m := range r.index[l][key] {
		all = append(all, m.root())
	}
	slices.SortFunc(all, func(a, b *mention) int { return a.index - b.index })
	return slices.Compact(all)
}

func dropRemoved(all []*mention) []*mention {
	return slices.DeleteFunc(all, func(m *mention) bool { return m.removed })
}

// mergeMatches takes people who share a key, such as an email address, and merges those who clearly are one student.
// It returns false if any match is ambiguous. All arguments must be roots of their union-find trees.
func (l matchLevel) mergeMatches(all []*mention) (settled bool) {
	if len(all) < 2 {
		return true
	}

	same := make(map[*mention][]*mention)
	for _, m := range all {
		if found, clear := l.findCandidates(m, all); clear {
			same[m] = found
		}
	}

	for _, m := range all {
		for _, x := range same[m] {
			// The match must be unambiguous in both directions. Skip mentions that this loop already merged into
			// another root.
			if same[x] != nil && m.parent == nil && x.parent == nil {
				m.merge(x)
			}
		}
	}
	return len(same) == len(all)
}

// merge makes x a child of m, so that both refer to one student. Both must be roots, and m must be the older one.
func (m *mention) merge(x *mention) {
	x.parent = m
	m.removed = m.removed || x.removed
	m.account = cmp.Or(x.account, m.account)
	m.files = append(m.files, x.files...)
	maps.Copy(m.uniqueIDs, x.uniqueIDs)
	x.files, x.uniqueIDs = nil, nil
}

// lookUp returns the people who match p and for whom `among` returns true. It first compares them at the level `from`,
// such as byIdentifier, and tries weaker evidence, such as the name, until it finds a match.
func (r *registry) lookUp(p *ledger.Person, from matchLevel, among func(*mention) bool) (found []*mention) {
	for l := from; l < numMatchLevels && found == nil; l++ {
		for _, key := range l.keys(p) {
			for _, m := range r.rootsWithKey(l, key) {
				if !slices.Contains(found, m) && among(m) {
					found = append(found, m)
				}
			}
		}
	}
	return found
}

// joinAccounts merges each pair of accounts that the instructor declared to be one student (Options.Same), and then
// rebuilds the list of students. All names are looked up before the first merge. The IDs of the separate accounts
// remain valid as aliases.
func (b *builder) joinAccounts() {
	roots := make(map[*Student]*mention)
	for _, m := range b.people.all {
		roots[m.root().student] = m.root()
	}

	var pairs [][2]*mention
	former := make(map[string]*mention)
	for _, names := range b.Same {
		one, _ := b.Find(names[0]) // the caller reports ambiguous names
		other, _ := b.Find(names[1])
		if one != nil && other != nil {
			pairs = append(pairs, [2]*mention{roots[one], roots[other]})
			former[idKey(one.ID)] = roots[one]
			former[idKey(other.ID)] = roots[other]
		}
	}

	for _, pair := range pairs {
		x := pair[0].root()
		y := pair[1].root()
		if x.index > y.index {
			x, y = y, x
		}
		// The student stays in the class unless both accounts are removed. x.merge would remove the student if either
		// account is removed, so overwrite its result.
		if x != y {
			removed := x.removed && y.removed
			x.merge(y)
			x.removed = removed
		}
	}

	accounts := b.byID
	b.enroll()

	b.aliases = make(map[string]*Student)
	for _, id := range slices.Sorted(maps.Keys(former)) {
		s := former[id].root().student
		b.aliases[id] = s
		s.Joined = append(s.Joined, accounts[id].Ref)
	}
}

// questions returns a message to the instructor for each name that still matches several students.
func (r *registry) questions() (list []i18n.Text) {
	asked := make(map[*mention]bool)
	for l := byName; l < numMatchLevels; l++ {
		for _, key := range r.ambiguousKeys[l] {
			all := dropRemoved(r.rootsWithKey(l, key))
			for _, m := range all {
				if two, clear := l.findCandidates(m, all); !clear && !asked[m] {
					asked[m] = true
					list = append(list, i18n.Sprintf(
						"%s could be %s or %s. Add a column named student to the roster, with each student's number or login",
						"%s 可能是 %s，也可能是 %s。请在学生名单里加上 student 一列，写上各自的编号或用户名",
						m.label(), two[0].label(), two[1].label()))
				}
			}
		}
	}
	return list
}

func (m *mention) label() string {
	if detail := cmp.Or(m.Number, m.Email); detail != "" {
		return m.ID + " (" + detail + ")"
	}
	return m.ID
}

// StudentOf returns the student for a Person from an input file, or nil. All fields of p must match.
func (r *Roster) StudentOf(p *ledger.Person) *Student {
	if m := r.firstMentions[p.Key()]; m != nil {
		return m.root().student
	}
	return nil
}

// Persons returns all the ways in which the input files identify s.
func (r *Roster) Persons(s *Student) (all []ledger.Person) {
	for _, m := range r.people.all {
		if m.root().student == s {
			all = append(all, m.Person)
		}
	}
	return all
}

// ListedApart reports whether a roster file lists two different students in separate rows, which shows that they are
// two people.
func ListedApart(x, y *Student) bool {
	return slices.ContainsFunc(x.lists, func(list string) bool { return slices.Contains(y.lists, list) })
}

// Resembles reports whether a text, such as the name of a file, begins with a person's name.
func Resembles(text, name string) bool {
	text = table.Fold(text)
	return slices.ContainsFunc(spellings(name), func(s string) bool { return strings.HasPrefix(text, s) })
}

// SameName reports whether text equals name, ignoring case, accents, punctuation, and whether the family name comes
// first.
func SameName(text, name string) bool { return slices.Contains(spellings(name), table.Fold(text)) }
