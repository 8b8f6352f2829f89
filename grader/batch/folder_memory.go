package batch

// This file applies what earlier commands have remembered about the students: their uploads, the grades that were edited
// in the LMS, and the questions that this command confirms. The grades need it before their review, because a remembered
// EX excuses a student.

import (
	"maps"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// lostEditNote is the ID of the question about an edit that the current export lacks.
const lostEditNote = "lost-edit"

// recall adds the stored states to f, and forgets the edits that this command withdraws.
func (f *folder) recall(states map[string]reviewState) {
	f.storedStates = states
	f.confirmed, f.replaced = f.idsOf(f.course.Confirm), f.idsOf(f.course.ReplaceOnly)

	f.lmsStates = make(map[string]lmsState)
	findRenamed := f.renamedStudents()
	isCurrent := f.idsOf([]string{everyone})
	for _, id := range slices.Sorted(maps.Keys(states)) {
		state := states[id].lmsState.clone()
		maps.DeleteFunc(state.Edits, func(_ lms.System, e lmsEdit) bool {
			return f.replaced[id] || f.isConfirmed(id, lostEditNote, e.Grade)
		})
		if !isCurrent[id] && !state.isEmpty() {
			if s := findRenamed(id); s != nil && states[s.ID].isEmpty() {
				id = s.ID
			}
		}
		if !state.isEmpty() {
			f.lmsStates[id] = state
		}
	}

	// The export that was given last counts, even if the ledger has the same table from an earlier command.
	current := f.currentExport().Hash
	if i := slices.IndexFunc(f.Books, func(b *roster.Book) bool { return current != "" && b.Hash()[:12] == current }); i > 0 {
		f.Books = slices.Concat(f.Books[i:i+1], f.Books[:i], f.Books[i+1:])
	}
}

// currentExport returns the stamp of the export from Canvas that was given last, or the zero value.
func (f *folder) currentExport() exportStamp {
	if e := f.store.export; e != nil {
		return e.exportStamp
	}
	return f.storedStates[wholeClass].Export
}

// lmsStateOf returns the maps in which a student's uploads and edits are recorded. None of them is nil.
func (f *folder) lmsStateOf(id string) lmsState {
	if !hasKey(f.lmsStates, id) {
		f.lmsStates[id] = lmsState{}.clone()
	}
	return f.lmsStates[id]
}

// idsOf returns the IDs of the students whom the values of a flag name.
func (f *folder) idsOf(names []string) map[string]bool {
	ids := make(map[string]bool)
	for _, name := range names {
		students, _ := f.FindAll(name) // ambiguityError rejects the unknown and ambiguous names
		if name == everyone {
			students = f.Students
		}
		for _, s := range students {
			ids[s.ID] = true
		}
	}
	return ids
}

// confirms reports whether this command's --confirm covers the student with the given ID.
func (f *folder) confirms(id string) bool {
	return f.confirmed[id] || slices.Contains(f.course.Confirm, everyone)
}

// answers reports whether this command's --confirm has the ID of the question that last showed a warning.
func (f *folder) answers(studentID, key string) bool {
	id := f.storedStates[studentID].Asked[key]
	return id != "" && slices.Contains(f.course.Confirm, id)
}

// isConfirmed reports whether the instructor accepted a warning, now or earlier. It records nothing.
func (f *folder) isConfirmed(studentID, noteID, subject string) bool {
	key := noteKey(noteID, subject)
	accepted, shown := f.storedStates[studentID].Notes[key]
	return accepted || (shown && (f.confirms(studentID) || f.answers(studentID, key)))
}

// renamedStudents returns a function that finds the student who had an ID that is no longer in use, or nil. An ID comes
// from the first file that names the student, so it can change if the instructor withdraws or corrects that file.
func (f *folder) renamedStudents() func(id string) *roster.Student {
	everyone := sync.OnceValue(func() *roster.Roster { return f.course.buildRoster(f.log.Everything(), nil) })
	return func(id string) *roster.Student {
		// A name that fits several students finds nobody.
		if former, _ := everyone().Find(id); former != nil {
			for _, p := range everyone().Persons(former) {
				if s := f.StudentOf(&p); s != nil {
					return s
				}
			}
		}
		return nil
	}
}
