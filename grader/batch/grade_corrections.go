package batch

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// courseFileSource is the source of a time that the course file sets.
const courseFileSource = "course file"

// A partChoice is an attempt that the instructor has chosen for a part.
type partChoice struct {
	part    string
	attempt *roster.Attempt
}

// applyCorrections applies what the course file says about single attempts. An attempt is one record, so a
// correction for one member of a team applies to all.
func (f *folder) applyCorrections() {
	times := make(map[*roster.Attempt]time.Time)
	teams := make(map[*roster.Attempt][]*roster.Student)
	var corrected []*roster.Attempt
	f.forEachException(func(s *roster.Student, r *StudentRules, key string) {
		if r.SameAs != "" {
			if other, err := f.Find(r.SameAs); other != s { // the other account may not have arrived yet
				f.addSettingError(key+".same_as", err)
				f.unknownNames = append(f.unknownNames, r.SameAs)
			}
		}
		for _, label := range slices.Sorted(maps.Keys(r.Submitted)) {
			if a := f.findAttempt(s, label, key+".submitted"); a != nil {
				if other, ok := times[a]; ok && !other.Equal(r.submitted[label]) {
					f.addSettingError(key+".submitted", conflictError(label))
				}
				times[a] = r.submitted[label]
				corrected = append(corrected, a)
			}
		}
		for _, label := range slices.Sorted(maps.Keys(r.Team)) {
			if a := f.findAttempt(s, label, key+".team"); a != nil {
				team := f.findTeam(r.Team[label], key+".team")
				if other, ok := teams[a]; ok && joinIDs(other) != joinIDs(team) {
					f.addSettingError(key+".team", conflictError(label))
				}
				teams[a] = team
				corrected = append(corrected, a)
			}
		}
	})
	// Apply them only now, because SetTeam changes which attempts findAttempt finds for a student.
	for _, a := range corrected {
		if t, ok := times[a]; ok {
			a.SetTime(t, courseFileSource)
		}
		if team, ok := teams[a]; ok {
			a.SetTeam(team)
		}
	}

	f.partChoices = make(map[*roster.Student][]partChoice)
	f.forEachException(func(s *roster.Student, r *StudentRules, key string) {
		if r.Attempt != "" && len(s.Attempts) > 0 {
			f.findAttempt(s, r.Attempt, key)
		}
		for _, part := range slices.Sorted(maps.Keys(r.Attempts)) {
			if a := f.findAttempt(s, r.Attempts[part], key+".attempts"); a != nil {
				f.chooseAttemptForPart(part, a, key)
			}
		}
	})
}

func conflictError(label string) error {
	return i18n.Errorf("a teammate's exception says something else about the attempt %s. Keep one of them",
		"队友的例外对提交 %s 有不同的设置。请只保留一个", label)
}

// forEachException calls visit for each student with exceptions. key is their table in the course file.
func (f *folder) forEachException(visit func(s *roster.Student, r *StudentRules, key string)) {
	for _, name := range slices.Sorted(maps.Keys(f.course.Students)) {
		if s, _ := f.Find(name); s != nil && f.exceptions[s] == f.course.Students[name] { // findExceptions reports errors
			visit(s, f.exceptions[s], "students."+name)
		}
	}
}

// findAttempt returns the attempt that a setting names. For an unknown attempt, it adds a question.
func (f *folder) findAttempt(s *roster.Student, label, key string) *roster.Attempt {
	a := s.Attempt(label)
	if a == nil {
		f.addSettingError(key, i18n.Errorf("%s has no attempt %s. --explain lists the attempts", "%s 没有提交 %s。--explain 会列出所有提交", s.ID, label))
	}
	return a
}

func (f *folder) findTeam(names []string, key string) (team []*roster.Student) {
	for _, name := range names {
		s, err := findStudent(f.Roll, name)
		f.addSettingError(key, err)
		if s != nil && !slices.Contains(team, s) {
			team = append(team, s)
		}
	}
	return team
}

// chooseAttemptForPart lets an attempt count for a part, for all members of its team.
func (f *folder) chooseAttemptForPart(part string, a *roster.Attempt, key string) {
	for _, m := range a.Team {
		theirs := a
		if !slices.Contains(m.Attempts, a) { // some systems give each member a copy
			theirs = m.Attempt(a.Label)
		}
		if slices.ContainsFunc(f.partChoices[m], func(c partChoice) bool { return c.part == part && c.attempt != theirs }) {
			f.addSettingError(key+".attempts", conflictError(a.Label))
		} else if theirs != nil {
			f.partChoices[m] = append(f.partChoices[m], partChoice{part, theirs})
		}
	}
}

// chosenAttempt returns the attempt that the instructor has chosen for all parts of a student or of another member of
// that attempt's team, or nil.
func (f *folder) chosenAttempt(s *roster.Student) *roster.Attempt {
	return cmp.Or(f.ownChoice(s), f.teammateChoice(s, func(*roster.Student) bool { return true }))
}

// ownChoice returns the attempt that a student's own exceptions choose for all parts, or nil.
func (f *folder) ownChoice(s *roster.Student) *roster.Attempt {
	if r := f.exceptions[s]; r != nil && r.Attempt != "" {
		return s.Attempt(r.Attempt)
	}
	return nil
}

// teammateChoice returns an attempt of s that is chosen for a member of its team whom counts accepts, or nil.
func (f *folder) teammateChoice(s *roster.Student, counts func(*roster.Student) bool) *roster.Attempt {
	for _, a := range s.Attempts {
		for _, m := range a.Team {
			r := f.exceptions[m]
			choseIt := r != nil && r.Attempt != "" && s.Attempt(r.Attempt) == a
			if choseIt && counts(m) {
				return a
			}
		}
	}
	return nil
}

// choiceCoversAllParts reports whether the attempt that chosen returns counts for every part. A teammate's choice may
// not, if the student has had other teams.
func (f *folder) choiceCoversAllParts(s *roster.Student, chosen *roster.Attempt) bool {
	otherTeam := func(a *roster.Attempt) bool { return joinIDs(a.Team) != joinIDs(chosen.Team) }
	if f.partChoices[s] != nil {
		return false
	}
	return len(f.course.deadlines) == 0 || f.ownChoice(s) != nil || !slices.ContainsFunc(s.Attempts, otherTeam)
}

// chosenAttemptForPart is like chosen, for one part.
func (f *folder) chosenAttemptForPart(s *roster.Student, p *script.Part) *roster.Attempt {
	if i := slices.IndexFunc(f.partChoices[s], func(c partChoice) bool { return p.HasName(c.part) }); i >= 0 {
		return f.partChoices[s][i].attempt
	}
	return cmp.Or(f.ownChoice(s), f.teammateChoice(s, func(m *roster.Student) bool { return f.course.areTeammatesFor(s, m, p) }))
}

// describeCorrections describes the corrections for the grade book.
func (r *StudentRules) describeCorrections(c *Course) (all []i18n.Text) {
	for _, part := range slices.Sorted(maps.Keys(r.Attempts)) {
		all = append(all, i18n.Sprintf("submission %s for %s", "提交 %s 计入 %s", r.Attempts[part], part))
	}
	for _, label := range slices.Sorted(maps.Keys(r.Submitted)) {
		all = append(all, i18n.Sprintf("submission %s dated %s", "提交 %s 的时间为 %s", label, c.formatTime(r.submitted[label])))
	}
	for _, label := range slices.Sorted(maps.Keys(r.Team)) {
		all = append(all, i18n.Sprintf("submission %s by [%s]", "提交 %s 属于 [%s]", label, strings.Join(r.Team[label], ", ")))
	}
	if r.SameAs != "" {
		all = append(all, i18n.Sprintf("same student as %s", "与 %s 是同一名学生", r.SameAs))
	}
	return all
}
