package batch

// This file applies the instructor's corrections to single attempts. The course file names an attempt by its label,
// which is the ID in attempts.csv:
//
//	[students.bob]
//	submitted.999a3b1e = 2026-10-01T23:00:00  # corrects the attempt's time
//	team.999a3b1e = ["bob", "ada"]            # corrects its team
//	attempts.agreement = "34128557"           # chooses the attempt that counts for one part
//	attempt = "34128557"                      # or for all parts

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/i18n"
)

// courseFileSource is the TimeSource of an attempt whose submission time is set in the course file.
const courseFileSource = "course file"

// A partChoice is a submitted attempt that the instructor chose to count for one part of the lab.
type partChoice struct {
	part    string
	attempt *roster.Attempt
}

// applyCorrections applies the course file's corrections to submitted attempts: their times, their teams, and which
// attempt counts for a part (f.partChoices). Teammates share an attempt, so a correction under one member's name
// applies to all of them.
func (f *folder) applyCorrections() {
	times := make(map[*roster.Attempt]time.Time)
	teams := make(map[*roster.Attempt][]*roster.Student)
	var corrected []*roster.Attempt
	f.forEachException(func(s *roster.Student, r *StudentRules, key string) {
		if r.SameAs != "" {
			// same_as names a second account of the student. An unknown name causes only a warning, because that
			// account may appear in a later download.
			if other, err := f.Find(r.SameAs); other != s {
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

	// Apply the corrections only after all lookups, because SetTeam changes which attempts a student has.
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

// forEachException calls visit for each student who has exceptions in the course file. key is the name of the
// student's TOML table, such as "students.ada".
func (f *folder) forEachException(visit func(s *roster.Student, r *StudentRules, key string)) {
	for _, name := range slices.Sorted(maps.Keys(f.course.Students)) {
		owners, _ := f.ownersOfException(name) // findExceptions reports errors
		for _, s := range owners {
			if f.exceptions[s] == f.course.Students[name] {
				visit(s, f.exceptions[s], "students."+name)
			}
		}
	}
}

// findAttempt returns the student's attempt with the given label, such as "999a3b1e". If there is none, it records an
// error for the course file's setting `key`, and returns nil.
func (f *folder) findAttempt(s *roster.Student, label, key string) *roster.Attempt {
	a := s.Attempt(label)
	if a == nil {
		f.addSettingError(key, i18n.Errorf(
			"%s has no attempt %s. --explain lists the attempts",
			"%s 没有提交 %s。--explain 会列出所有提交", s.ID, label))
	}
	return a
}

func (f *folder) findTeam(names []string, key string) (team []*roster.Student) {
	for _, name := range names {
		s, err := findStudent(f.Roster, name)
		f.addSettingError(key, err)
		if s != nil && !slices.Contains(team, s) {
			team = append(team, s)
		}
	}
	return team
}

// chooseAttemptForPart makes the given attempt count for a part, for all members of the attempt's team.
func (f *folder) chooseAttemptForPart(part string, a *roster.Attempt, key string) {
	for _, m := range a.Team {
		theirs := a
		// Some learning management systems give each member a separate copy of the team's attempt.
		if !slices.Contains(m.Attempts, a) {
			theirs = m.Attempt(a.Label)
		}
		if slices.ContainsFunc(f.partChoices[m], func(c partChoice) bool { return c.part == part && c.attempt != theirs }) {
			f.addSettingError(key+".attempts", conflictError(a.Label))
		} else if theirs != nil {
			f.partChoices[m] = append(f.partChoices[m], partChoice{part, theirs})
		}
	}
}

// chosenAttempt returns the attempt that the course file selects for s with the setting `attempt`, or nil. The
// student's own [students.NAME] section takes precedence over a teammate's.
func (f *folder) chosenAttempt(s *roster.Student) *roster.Attempt {
	return cmp.Or(f.ownChoice(s), f.teammateChoice(s, func(*roster.Student) bool { return true }))
}

// ownChoice returns the attempt that the setting `attempt` selects in the student's own [students.NAME] section of the
// course file, or nil.
func (f *folder) ownChoice(s *roster.Student) *roster.Attempt {
	if r := f.exceptions[s]; r != nil && r.Attempt != "" {
		return s.Attempt(r.Attempt)
	}
	return nil
}

// teammateChoice looks for a member of one of s's teams whose setting `attempt` selects that team's attempt. It
// returns the attempt, or nil. It considers only the members that the callback `counts` accepts.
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

// choiceCoversAllParts reports whether the attempt that the instructor chose for s counts for all parts of the lab. It
// doesn't in two cases:
//
//   - The instructor also chose an attempt for a single part.
//   - The parts have separate deadlines, the choice was made for a teammate, and s also submitted with another team.
func (f *folder) choiceCoversAllParts(s *roster.Student, chosen *roster.Attempt) bool {
	otherTeam := func(a *roster.Attempt) bool { return joinIDs(a.Team) != joinIDs(chosen.Team) }
	if f.partChoices[s] != nil {
		return false
	}
	return len(f.course.deadlines) == 0 || f.ownChoice(s) != nil || !slices.ContainsFunc(s.Attempts, otherTeam)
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

// findExceptions fills f.exceptions by finding the student for each section [students.NAME] of the course file. It
// also applies the instructor's corrections to submissions, such as changed submission times.
func (f *folder) findExceptions() {
	f.exceptions = make(map[*roster.Student]*StudentRules)
	for _, name := range slices.Sorted(maps.Keys(f.course.Students)) {
		r := f.course.Students[name]
		owners, err := f.ownersOfException(name)
		if owners == nil && err == nil {
			f.unknownNames = append(f.unknownNames, name)
		}
		for _, s := range owners {
			if f.exceptions[s] != nil {
				err = i18n.Errorf("%s also has exceptions under another name. Combine them", "%s 在另一个名称下也有例外。请合并", s.ID)
			} else {
				f.exceptions[s] = r
			}
		}
		f.addSettingError("students."+name, err)
	}
	f.applyCorrections()
}

// ownersOfException returns the student whom [students.NAME] names, or else the members of the team of that name. In a
// course, the exceptions of a student who has left still count, because an extension or a corrected time also applies
// to the teammates.
func (f *folder) ownersOfException(name string) ([]*roster.Student, error) {
	owners, err := f.FindAll(name)
	if !f.course.ofSemester && len(owners) == 1 && owners[0].Removed {
		return nil, nil
	}
	if owners != nil || err != nil || !f.course.ofSemester {
		return owners, err
	}
	s, err := f.FindRemoved(name)
	if s == nil {
		return nil, err
	}
	return []*roster.Student{s}, nil
}

// findAnyone is like Find, but also finds a removed student by any of their names.
func (f *folder) findAnyone(name string) (*roster.Student, error) {
	if s, err := f.Find(name); s != nil || err != nil {
		return s, err
	}
	return f.FindRemoved(name)
}

// addSettingError records err as a mistake in the setting with the given key. It appends to f.Questions, the list of
// problems that make the command fail. It does nothing if err is nil.
func (f *folder) addSettingError(key string, err error) {
	if err != nil {
		f.Questions = append(f.Questions, (&CourseError{Key: key, Msg: i18n.Message(err)}).Message())
	}
}
