package roster

import (
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
)

// A Guess is a conclusion that the files don't prove. docs/instructors/tables.md lists them, and also the
// conclusions that are certain.
type Guess int

const (
	Stranger        Guess = iota // a row that fits nobody is another student
	StrayTime                    // a time that fits no attempt is not used
	Outdated                     // the last attempt counts, although a grade book knows of a later one
	Draft                        // a draft is a submission
	OtherAssignment              // a worksheet with other numbers is about the same assignment
	TwinList                     // lists of extensions with the same name in two places both count
	GroupKind                    // the number of authors tells a team from a section
	Backdated                    // a first list of teams without a download applies to all earlier attempts
	Unlisted                     // a list that names only some members of a team leaves the others as they are
	SharedNumber                 // files with the same number in their names are from one user in Canvas
	TwoTeams                     // the first of a student's teams in one list counts
	UnreadCommit                 // other code counts instead of a commit that a table names
)

func (s *Student) assume(g Guess, about string) {
	if s.Guesses == nil {
		s.Guesses = make(map[Guess]string)
	}
	s.Guesses[g] = about
}

// markUnmatchedRows marks the students whom only class lists know, if their row may mean someone else.
func (b *builder) markUnmatchedRows() {
	if !slices.ContainsFunc(b.inputTables, func(t *inputTable) bool { return t.List }) {
		return
	}
	// A grade book or a plain list of names says who is in the class.
	isNameList := func(t *inputTable) bool { return t.List && t.Grouping == "" && !t.HasTimes() && !t.HasExtensions() }
	lists := make(map[*Student][]string)
	enrolled := make(map[*Student]bool)
	grouped := make(map[*Student]bool)
	knowsClass := len(b.Books) > 0
	for _, t := range b.inputTables {
		nameList := isNameList(t)
		knowsClass = knowsClass || nameList
		for s := range t.students() {
			enrolled[s], grouped[s] = enrolled[s] || nameList || !t.List, grouped[s] || t.Grouping != ""
			if !slices.Contains(lists[s], t.Source) {
				lists[s] = append(lists[s], t.Source)
			}
		}
	}
	for _, t := range b.inputTables {
		if !t.List {
			continue
		}
		mayBeMeant := func(s *Student) bool { // a list of teams lacks them, and they have had no attempt since
			return !grouped[s] && !s.Removed && !slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.entry >= t.entry })
		}
		lacksSomeone := t.Grouping == ledger.Teams && slices.ContainsFunc(b.Students, mayBeMeant)
		otherNames := slices.ContainsFunc(b.Students, func(s *Student) bool { return lists[s] == nil && !s.Removed }) &&
			!slices.ContainsFunc(t.rows, func(m *mention) bool { return m.root().student.Attempts != nil })
		for i, m := range t.rows {
			s := m.root().student
			idleExtension := !t.Rows[i].Extension.IsZero() && s.Attempts == nil
			outside := knowsClass && !enrolled[s]
			suspect := len(lists[s]) == 1 && (idleExtension || lacksSomeone || otherNames)
			if s.occurrences == nil && (outside || suspect) {
				s.assume(Stranger, filepath.Base(t.Source))
			}
		}
	}
}

// markOtherAssignments marks the students who have another number in a worksheet than in the one before. The
// attempts of another assignment can raise a grade, which nothing else would question.
func (b *builder) markOtherAssignments() {
	var earlier []*inputTable
	for _, t := range b.inputTables {
		if !t.fresh || t.Book == nil || t.Book.System != lms.Moodle {
			continue
		}
		i := slices.IndexFunc(earlier, func(old *inputTable) bool { return t.findCommonStudent(old) != nil })
		if i >= 0 && isOtherAssignment(earlier[i], t) {
			for s := range t.students() {
				s.assume(OtherAssignment, filepath.Base(earlier[i].Source)+", "+filepath.Base(t.Source))
			}
		}
		earlier = slices.Insert(earlier, 0, t)
	}
}

// markSameNameRosters marks the extensions that a later list with the same name, but another path, doesn't have.
func (b *builder) markSameNameRosters() {
	for i, old := range b.inputTables {
		for _, t := range b.inputTables[i+1:] {
			sameName := t.Source != old.Source && filepath.Base(t.Source) == filepath.Base(old.Source)
			if !old.List || !sameName || t.entry == old.entry {
				continue
			}
			for k, row := range old.Rows {
				s := old.rows[k].root().student
				for _, until := range row.Extensions() {
					if !slices.ContainsFunc(s.lastExtension(t.Source).All, until.Equal) {
						s.assume(TwinList, old.Source)
					}
				}
			}
		}
	}
}

// markTeam marks the guesses about a student's teams. groups has all groups by their groupKey.
func (b *builder) markTeam(s *Student, groups map[string][]*group) {
	if len(s.memberships) == 0 {
		return
	}
	first := s.memberships[0]
	last := s.memberships[len(s.memberships)-1]
	backdated := func(a *Attempt) bool { return a.entry < first.entry && a.author != nil && len(a.Team) > 1 }
	if first.withoutDownload && slices.ContainsFunc(s.Attempts, backdated) {
		s.assume(Backdated, filepath.Base(first.source))
	}
	g := last.group
	if g == nil {
		return
	}
	if g.kindAssumed {
		s.assume(GroupKind, g.name)
	}
	if g.isTeam && g.rosterFile != nil {
		leftOut := last.entry < g.rosterFile.entry
		// Without a common member, a team with the same name is another one.
		addedAlone := len(g.members) == 1 && len(groupsInUse(groups[groupKey(g.name)], len(b.log))) > 1
		if leftOut || addedAlone {
			s.assume(Unlisted, filepath.Base(g.rosterFile.Source))
		}
	}
}

// markSharedNumbers marks the students whose files may be from several people, because only a number in their
// names connects them, and no table says that it is a user in Canvas.
func (b *builder) markSharedNumbers() {
	users := make(map[string]bool)
	for _, t := range b.inputTables {
		for _, row := range t.Rows {
			if row.System == lms.Canvas {
				users[row.Number] = true
			}
		}
	}

	for _, s := range b.Students {
		for i, o := range s.occurrences {
			if o.canvasFileID == 0 || users[o.Number] {
				continue
			}
			for _, old := range s.occurrences[:i] {
				// Files that were passed one by one, such as lab_3_1041_ana.zip, may not be from Canvas at all.
				mailed := len(old.Files) == 0 && len(o.Files) == 0 && Letters(old.FileName()) != Letters(o.FileName())
				sameFileID := old.canvasFileID == o.canvasFileID && old.FileName() != o.FileName()
				otherFile := (mailed || sameFileID) && old.Submission != o.Submission
				if old.Number == o.Number && (old.ID != o.ID || otherFile) {
					s.assume(SharedNumber, old.FileName()+", "+o.FileName())
				}
			}
		}
	}
}

// Letters returns a file's name without the numbers and the mark that Canvas adds to each new upload.
func Letters(name string) string {
	name = strings.Replace(name, "_LATE_", "_", 1)
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) }), "")
}
