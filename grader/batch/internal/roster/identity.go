package roster

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// A mention is a person in one file. Mentions of the same student form a tree, whose root is the oldest.
type mention struct {
	ledger.Person
	index, entry int      // in registry.all and in builder.log
	rank         int      // whose spelling of a name wins: a download's (0), a class list's (1), a grade book's (2)
	enrolls      bool     // it makes the student a member of the class
	parent       *mention // an older mention; nil for a root

	// Only a root's fields below are valid.
	files     []int             // that mention the student; a file mentions nobody twice
	uniqueIDs map[string]string // such as the number in Moodle; a student has one of each kind
	account   string            // the SIS ID and login in Canvas, which stay if it merges two accounts
	removed   bool              // according to the facts that were read so far
	student   *Student          // nil before enroll, and if no mention in the tree enrolls
}

func (m *mention) root() *mention {
	for m.parent != nil {
		m = m.parent
	}
	return m
}

// A matchLevel is a kind of evidence that two mentions are the same student, from strong to weak.
type matchLevel int

const (
	byNumber     matchLevel = iota // in the same system
	byIdentifier                   // an email address, a login, a student number
	byBareNumber                   // a folder or a row that is named by the number in a system
	byName
	bySpelling // the name in another order, or without accents
	numMatchLevels
)

// keys returns the texts by which a person is compared on a level.
func (l matchLevel) keys(p *ledger.Person) []string {
	opaque := p.System == lms.Canvas || p.System == lms.Moodle // their numbers mean nothing elsewhere
	var keys []string
	switch l {
	case byNumber:
		if p.Number != "" && p.System != lms.Gradescope { // students type that one themselves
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

// areDistinct reports whether two students must be different people, although they share a key.
func (l matchLevel) areDistinct(a, b *mention) bool {
	if l == byNumber {
		return false
	}
	for kind, x := range a.uniqueIDs {
		// Moodle numbers people anew in each assignment, so an identifier overrules it. Canvas doesn't.
		final := kind == string(lms.Canvas) && (a.account == "" || a.account != b.account)
		y, ok := b.uniqueIDs[kind]
		differs := ok && x != y
		if differs && (l > byIdentifier || final) {
			return true
		}
	}
	// A file mentions nobody twice, so two people in the same file are namesakes.
	return slices.ContainsFunc(a.files, func(f int) bool { return slices.Contains(b.files, f) })
}

// findCandidates returns those of the students with a key who could be m. If two of them can't both be m, it
// returns just these, and false.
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

// registry answers the question "is this the same student?". An answer is final, so a namesake who arrives
// later changes nothing.
type registry struct {
	all           []*mention                            // the oldest first
	linkedCount   int                                   // mentions that link has seen
	index         [numMatchLevels]map[string][]*mention // all[:linked], by each of their keys
	ambiguousKeys [numMatchLevels][]string              // keys that fitted several students
}

func (r *registry) add(p ledger.Person, entry int) *mention {
	m := &mention{Person: p, index: len(r.all), entry: entry, uniqueIDs: make(map[string]string)}
	if p.Number != "" {
		m.uniqueIDs[string(p.System)] = p.Number
	}
	r.all = append(r.all, m)
	return m
}

// link connects the new mentions with each other and with the earlier ones. given are all mentions in the
// same command, among which a name is looked up first.
func (r *registry) link(mentions []*mention) {
	for l := range numMatchLevels {
		if r.index[l] == nil {
			r.index[l] = make(map[string][]*mention)
		}
		touched := make(map[string]bool)
		for _, m := range r.all[r.linkedCount:] {
			for _, key := range l.keys(&m.Person) {
				r.index[l][key] = append(r.index[l][key], m)
				touched[key] = true
			}
		}
		here := make(map[*mention]bool)
		for _, m := range mentions {
			here[m.root()] = true
		}
		for _, key := range slices.Sorted(maps.Keys(touched)) {
			if l >= byName {
				l.mergeMatches(slices.DeleteFunc(r.rootsWithKey(l, key), func(m *mention) bool { return !here[m] }))
			}
			// A removed namesake must not keep a key ambiguous.
			if !l.mergeMatches(r.rootsWithKey(l, key)) && !l.mergeMatches(dropRemoved(r.rootsWithKey(l, key))) {
				r.ambiguousKeys[l] = append(r.ambiguousKeys[l], key)
			}
		}
	}
	r.linkedCount = len(r.all)
}

// rootsWithKey returns the students who have a key, as roots.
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

// mergeMatches merges students with the same key if there is only one way to do so. It reports whether that
// settles all of them.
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
			// The match must be clear from both sides, and this loop may already have merged either one.
			if same[x] != nil && m.parent == nil && x.parent == nil {
				m.merge(x)
			}
		}
	}
	return len(same) == len(all)
}

// merge makes two students one. Both are roots, and m is the older one.
func (m *mention) merge(x *mention) {
	x.parent, m.removed, m.account = m, m.removed || x.removed, cmp.Or(x.account, m.account)
	m.files = append(m.files, x.files...)
	maps.Copy(m.uniqueIDs, x.uniqueIDs)
	x.files, x.uniqueIDs = nil, nil
}

// lookUp returns the students who fit a person on the strongest level, beginning with from, that has any.
// It considers only those whom among accepts.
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

// joinAccounts makes one student of each pair in Options.Same. The names are those of the class without any
// joining, and stay valid.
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
			former[idKey(one.ID)], former[idKey(other.ID)] = roots[one], roots[other]
		}
	}
	for _, pair := range pairs {
		x := pair[0].root()
		y := pair[1].root()
		if x.index > y.index {
			x, y = y, x
		}
		// adopt removes the student if either account is removed. Here, one account that is left is enough.
		if removed := x.removed && y.removed; x != y {
			x.merge(y)
			x.removed = removed
		}
	}
	accounts := b.byID
	for _, m := range b.people.all {
		m.student = nil
	}
	b.enroll()
	b.aliases = make(map[string]*Student)
	for _, id := range slices.Sorted(maps.Keys(former)) {
		s := former[id].root().student
		b.aliases[id] = s
		s.Joined = append(s.Joined, accounts[id].Ref)
	}
}

// questions asks about each name that still fits several students.
func (r *registry) questions() (list []i18n.Text) {
	asked := make(map[*mention]bool)
	for l := byName; l < numMatchLevels; l++ {
		for _, key := range r.ambiguousKeys[l] {
			all := dropRemoved(r.rootsWithKey(l, key))
			for _, m := range all {
				if two, clear := l.findCandidates(m, all); !clear && !asked[m] {
					asked[m] = true
					list = append(list, i18n.Sprintf(
						"%s could be %s or %s. In a class list, add the column student with each one's number or login",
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

// Find returns the student that an instructor means by an ID, an email address, a login or a name. It
// returns nil if there is none, and an error if there are several.
func (r *Roll) Find(name string) (*Student, error) {
	if s := r.byID[idKey(name)]; s != nil {
		return s, nil
	}
	if s := r.aliases[idKey(name)]; s != nil {
		return s, nil
	}
	return r.find(name, func(m *mention) bool { return m.student != nil && !m.removed })
}

// FindRemoved is like Find for the removed students, whom Find knows only by their IDs.
func (r *Roll) FindRemoved(name string) (*Student, error) {
	return r.find(name, func(m *mention) bool { return m.student != nil && m.removed })
}

func (r *Roll) find(name string, among func(*mention) bool) (*Student, error) {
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

// Of returns the student whom a file names in exactly this way, or nil.
func (r *Roll) Of(p *ledger.Person) *Student {
	if m := r.firstMentions[p.Key()]; m != nil {
		return m.root().student
	}
	return nil
}

// Persons returns a student as each file names them.
func (r *Roll) Persons(s *Student) (all []ledger.Person) {
	for _, m := range r.people.all {
		if m.root().student == s {
			all = append(all, m.Person)
		}
	}
	return all
}

// Resembles reports whether a text, such as the name of a file, begins with a person's name.
func Resembles(text, name string) bool {
	text = table.Fold(text)
	return slices.ContainsFunc(spellings(name), func(s string) bool { return strings.HasPrefix(text, s) })
}

// SameName reports whether a text spells a person's name.
func SameName(text, name string) bool { return slices.Contains(spellings(name), table.Fold(text)) }
