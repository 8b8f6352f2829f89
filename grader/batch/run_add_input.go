package batch

// This file adds a command's input (submissions, tables and the course file) to the results folder. It builds the
// command's entry for the ledger, the folder's log of inputs, and rejects ambiguous input before grading starts.

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/internal/i18n"
)

// addInput reads and stores the submissions, and fills in the command's ledger entry, b.entry. It sets b.updated to
// the state that the folder will have with this entry, but does not save the entry. The returned function tells the
// instructor how the input was interpreted.
func (b *batchRun) addInput(ctx context.Context) (announce func(), err error) {
	o := b.o
	in := o.Class.input()
	if err := o.Store.rejectOwnLateDays(in); err != nil {
		return nil, err
	}
	b.entry.Home = absolutePath(o.Store.dir)
	knownPath := b.old.log.Paths(b.entry.Home)

	b.entry.Withdrawn, err = b.findWithdrawals(knownPath)
	if err != nil {
		return nil, &InputError{i18n.Message(err)}
	}
	log := append(slices.Clip(b.old.log), &ledger.Entry{Withdrawn: b.entry.Withdrawn})
	keepCanvasAuthors(log, in)

	for i := range in.Tables {
		in.Tables[i].Source = knownPath(in.Tables[i].Source)
	}
	defer b.downloads.Close()
	for i := range in.Attempts {
		in.Attempts[i].Source = knownPath(in.Attempts[i].Source)
		b.progress(Progress{Stage: "read", Done: i, Total: len(in.Attempts), Student: in.Attempts[i].ID})
		if err := b.readAttempt(ctx, &in.Attempts[i]); err != nil {
			return nil, err
		}
	}

	if err := o.Store.cache.uploads.save(); err != nil {
		return nil, err
	}

	b.entry.Course, err = o.Store.newCourseVersion(b.old.log, o.Course)
	if err != nil {
		return nil, err
	}

	if err := b.readClones(ctx, log, in); err != nil {
		return nil, err
	}

	// Preview the roster with the new input. The preview is needed to look up the names in Options.Remove, which may
	// appear only in this input. It also shows whether the input changes anything. If not, the input isn't stored.
	trial := o.Course.buildRoster(append(log, &ledger.Entry{Input: in}), b.old.isUnusable)
	gone, err := studentsToRemove(trial, o.Remove, o.OnlyThese)
	if err = cmp.Or(trial.DuplicateErr, err); err != nil {
		return nil, &InputError{i18n.Message(err)}
	}
	byName, _ := studentsToRemove(trial, o.Remove, false) // cannot fail, because the call above accepted the names

	passed := make(map[string][]string) // the hashes of this command's submissions, by student ID
	changesFolder := trial.RevertsFile || !log.Repeats(in)
	for _, s := range trial.Students {
		passed[s.ID] = s.LastSubmissions
		switch {
		case slices.Contains(byName, s) || hasPerson(o.Class.removed, s.Ref):
			b.entry.Removed = append(b.entry.Removed, s.Refs()...)
		case s.Restored || slices.Contains(gone, s) || b.old.changesActive(s):
			changesFolder = true
		case !s.Removed && !s.InLast && len(o.Class.Students) > 0:
			b.keptStudents++
		}
	}

	if changesFolder {
		b.entry.Input = in
		b.entry.OnlyThese = o.OnlyThese
	} else if n := len(b.old.log); n > 0 {
		// The command repeats an earlier input. Leave out the students whom the last ledger entry already removed, so
		// that an exact repetition adds no entry.
		b.entry.Removed = slices.DeleteFunc(b.entry.Removed, func(p ledger.Person) bool {
			return hasPerson(b.old.log[n-1].Removed, p)
		})
	}

	b.updated, err = o.Store.derive(b.old.log.Add(b.entry, time.Now()), o.Course)
	if err != nil {
		return nil, err
	}
	b.updated.hasCodeCache = b.old.hasCodeCache
	b.updated.recall(b.old.storedStates)

	return func() {
		b.announceFiles(in, trial.Overruled)
		b.announceSupersededAttempts(passed)
		if b.entry.Input != nil && b.old.Last != nil {
			announceNewTeams(b.old, b.updated, b.notify)
		}
	}, nil
}

// changesActive reports whether s, who is from another roster, has other active submissions than in this folder. That
// happens if the instructor goes back to an earlier export from Gradescope.
func (f *folder) changesActive(s *roster.Student) bool {
	before := f.StudentOf(&s.Ref)
	sameLabel := func(x, y *roster.Attempt) bool { return x.Label == y.Label }
	return before != nil && !slices.EqualFunc(before.Active, s.Active, sameLabel)
}

func hasPerson(all []ledger.Person, p ledger.Person) bool {
	return slices.ContainsFunc(all, func(x ledger.Person) bool { return x.Key() == p.Key() })
}

// checkInput returns an error if the input is ambiguous, or if it would be impossible to upload the grades. It runs
// before the grading, which can take hours.
func (b *batchRun) checkInput() error {
	if err := b.updated.ambiguityError(); err != nil {
		return err
	}
	return b.updated.checkUpload(b.o.Class.Books)
}

// announceSupersededAttempts lists the students whose newly passed code doesn't count, because another of their
// attempts takes precedence. `passed` maps student IDs to the hashes of this command's submissions.
func (b *batchRun) announceSupersededAttempts(passed map[string][]string) {
	var names []string
	for _, s := range enrolledStudents(b.updated.Roster) {
		given := func(a *roster.Attempt) bool {
			return slices.Contains(passed[s.ID], a.Submission) && b.updated.hasCode(a.Submission)
		}
		if slices.ContainsFunc(s.Attempts, given) && !slices.ContainsFunc(b.updated.candidates(s), given) {
			names = append(names, formatStudents(s))
		}
	}

	if len(names) > 0 {
		b.notify(i18n.Sprintf(
			"For these students, another attempt counts instead of the one that you have just passed: %s. To see all attempts: --explain STUDENT",
			"这些学生计分的不是本次文件里的提交：%s。查看所有提交：--explain STUDENT", joinFirstTen(names)))
	}
}

// announceNewTeams lists the students who gain or lose a teammate in an attempt that the folder already had. The
// parameters `old` and `now` are the folder before and after the command.
func announceNewTeams(old, now *folder, notify func(i18n.Text)) {
	before := make(map[string]string)
	for _, s := range old.Students {
		for _, a := range s.Attempts {
			before[a.CodeKey()+a.Label] = joinIDs(a.Team)
		}
	}

	var names []string
	for _, s := range enrolledStudents(now.Roster) {
		if slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool {
			was, known := before[a.CodeKey()+a.Label]
			return known && !a.TeamSet && was != joinIDs(a.Team)
		}) {
			names = append(names, formatStudents(s))
		}
	}
	if names == nil {
		return
	}

	notify(i18n.Sprintf(
		"Earlier attempts now have other teams: %s. If these teams began later, --withdraw the roster, and pass it together with their first download",
		"之前的提交换了小组：%s。如果新的分组开始得更晚，请用 --withdraw 撤回名单，再和这些小组的第一份下载文件一起给出", joinFirstTen(names)))
}

// studentsToRemove returns the named students. If onlyThese is set, it adds the students who are missing from the
// input files of the last command. It fails if a name is unknown or if no student would remain.
func studentsToRemove(r *roster.Roster, names []string, onlyThese bool) (gone []*roster.Student, err error) {
	named := make(map[*roster.Student]bool)
	for _, name := range names {
		s, err := findStudent(r, name)
		if err != nil {
			return nil, err
		}
		named[s] = true
	}

	anyoneStays := false
	for _, s := range r.Students {
		leftOut := onlyThese && !s.InLast && !s.Removed
		if named[s] || leftOut {
			gone = append(gone, s)
		} else if !s.Removed || s.InLast {
			anyoneStays = true
		}
	}
	if !anyoneStays && gone != nil {
		return nil, i18n.Errorf("no student is left", "没有剩下任何学生")
	}
	return gone, nil
}
