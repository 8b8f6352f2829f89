package batch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/intake"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/i18n"
)

// addInput reads the submissions, and derives the class with them. It stores no fact yet.
func (b *batchRun) addInput(ctx context.Context) error {
	o := b.o
	in := o.Class.input()
	b.entry.Home = absolutePath(o.Store.dir)
	knownPath := b.old.log.Paths(b.entry.Home)
	var err error
	b.entry.Withdrawn, err = b.findWithdrawals(knownPath)
	if err != nil {
		return &InputError{i18n.Message(err)}
	}
	log := append(slices.Clip(b.old.log), &ledger.Entry{Withdrawn: b.entry.Withdrawn})
	keepCanvasAuthors(log, in)

	for i := range in.Tables {
		in.Tables[i].Source = knownPath(in.Tables[i].Source)
	}
	for i := range in.Attempts {
		in.Attempts[i].Source = knownPath(in.Attempts[i].Source)
		b.progress(Progress{Stage: "read", Done: i, Total: len(in.Attempts), Student: in.Attempts[i].ID})
		if err := b.readAttempt(ctx, &in.Attempts[i]); err != nil {
			return err
		}
	}
	b.entry.Course, err = o.Store.newCourseVersion(b.old.log, o.Course)
	if err != nil {
		return err
	}

	if err := b.readClones(ctx, log, in); err != nil {
		return err
	}

	// Try the input first. Names in Remove may come from it, and it is stored only if it changes something.
	trial := o.Course.buildRoster(append(log, &ledger.Entry{Input: in}))
	gone, err := studentsToRemove(trial, o.Remove, o.OnlyThese)
	if err = cmp.Or(trial.Twice, err); err != nil {
		return &InputError{i18n.Message(err)}
	}
	byName, _ := studentsToRemove(trial, o.Remove, false) // it fails only if the call above does
	passed := make(map[string][]string)
	changesFolder := trial.Revives || !log.Repeats(in)
	for _, s := range trial.Students {
		passed[s.ID] = s.Passed
		switch {
		case slices.Contains(byName, s) || hasPerson(o.Class.removed, s.Ref):
			b.entry.Removed = append(b.entry.Removed, s.Refs()...)
		case s.Restored || slices.Contains(gone, s):
			changesFolder = true
		case !s.Removed && !s.InLast && len(o.Class.Students) > 0:
			b.keptStudents++
		}
	}
	if changesFolder {
		b.entry.Input = in
		b.entry.OnlyThese = o.OnlyThese
	} else if n := len(b.old.log); n > 0 { // a repeated command adds no fact
		b.entry.Removed = slices.DeleteFunc(b.entry.Removed, func(p ledger.Person) bool { return hasPerson(b.old.log[n-1].Removed, p) })
	}
	b.updated, err = o.Store.derive(b.old.log.Add(b.entry, time.Now()), o.Course)
	if err != nil {
		return err
	}
	b.updated.hasCodeCache = b.old.hasCodeCache
	if err := b.checkInput(); err != nil {
		return &InputError{i18n.Message(err)}
	}
	b.announceFiles(in, trial.Overruled)
	b.announceSupersededAttempts(passed)
	if b.entry.Input != nil && b.old.Last != nil {
		announceNewTeams(b.old, b.updated, b.notify)
	}
	return nil
}

func hasPerson(all []ledger.Person, p ledger.Person) bool {
	return slices.ContainsFunc(all, func(x ledger.Person) bool { return x.Key() == p.Key() })
}

// checkInput returns an error if the input is ambiguous, so that nobody hears it after hours of grading.
func (b *batchRun) checkInput() error {
	if err := b.updated.ambiguityError(); err != nil {
		return err
	}
	_, err := checkUpload(b.updated.Roll, b.o.Class.Books, b.o.Course, b.lab) // Report has the warning
	return err
}

// ambiguityError returns an error if a name, a group or an exception is ambiguous.
func (f *folder) ambiguityError() error {
	if len(f.Questions) > 0 {
		return &InputError{i18n.Join(f.Questions[:min(5, len(f.Questions))], i18n.Verbatim("\n"))}
	}
	for _, name := range slices.Concat(f.course.ReplaceOnly, f.course.Confirm) {
		if _, err := findStudent(f.Roll, name); err != nil && name != everyone {
			return &InputError{i18n.Message(err)}
		}
	}
	return nil
}

// readAttempt stores the code of an attempt, or notes why it can't be graded, and sets its hash.
func (b *batchRun) readAttempt(ctx context.Context, a *ledger.Attempt) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	files, err := (&Student{Path: a.Path, Files: a.Files, Commit: a.Commit, Folder: a.Folder}).read(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return b.storeAttempt(a, files, err)
}

// storeAttempt stores the result of reading an attempt: its files, or the error.
func (b *batchRun) storeAttempt(a *ledger.Attempt, files *Files, err error) error {
	if err == nil {
		if hash := rejectionHash(a.ID, Unreadable); b.old.recordKeys[hash] != nil {
			a.Unreadable = hash
		}
		a.Submission = files.Hash()
		b.submissions[a.Submission], b.old.hasCodeCache[a.Submission] = nil, slices.ContainsFunc(intake.Names(files), isGoFile)
		if b.o.Store.hasSubmission(a.Submission) {
			return nil
		}
		return b.o.Store.PutSubmission(a.Submission, files.Zip())
	}
	var rejection *Rejection
	if !errors.As(err, &rejection) {
		// The machine has failed, or the roster is wrong. That concerns only this student.
		b.notify(i18n.Sprintf("The submission of %s can't be read: %v", "无法读取 %s 的提交：%v", a.ID, err))
		a.Failed = true
		rejection = &Rejection{Verdict: Ungraded, Reason: i18n.Message(err), Advice: i18n.New(
			"Fix the roster or the folder, and run the batch again.",
			"请修正名单或文件夹，然后重新运行。")}
	}
	a.Submission = rejectionHash(a.ID, rejection.Verdict)
	b.submissions[a.Submission] = rejection
	return nil
}

// announceSupersededAttempts names the students whose submissions in this batch can't count.
func (b *batchRun) announceSupersededAttempts(passed map[string][]string) {
	var names []string
	for _, s := range enrolledStudents(b.updated.Roll) {
		given := func(a *roster.Attempt) bool {
			return slices.Contains(passed[s.ID], a.Submission) && b.updated.hasCode(a.Submission)
		}
		if slices.ContainsFunc(s.Attempts, given) && !slices.ContainsFunc(b.updated.candidates(s), given) {
			names = append(names, formatStudents(s))
		}
	}
	if len(names) > 0 {
		b.notify(i18n.Sprintf("For these students, another attempt counts instead of the one that you have just passed: %s. To see all attempts: --explain STUDENT",
			"这些学生计分的不是本次文件里的提交：%s。查看所有提交：--explain STUDENT", joinFirstTen(names)))
	}
}

// announceNewTeams names the students who gain or lose a teammate in an attempt that the folder already had.
func announceNewTeams(old, now *folder, notify func(i18n.Text)) {
	before := make(map[string]string)
	for _, s := range old.Students {
		for _, a := range s.Attempts {
			before[a.Work()+a.Label] = joinIDs(a.Team)
		}
	}
	var names []string
	for _, s := range enrolledStudents(now.Roll) {
		if slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool {
			was, known := before[a.Work()+a.Label]
			return known && !a.TeamSet && was != joinIDs(a.Team)
		}) {
			names = append(names, formatStudents(s))
		}
	}
	if names == nil {
		return
	}
	notify(i18n.Sprintf(
		"Earlier attempts now have other teams: %s. If these teams began later, take the list back with --withdraw, and pass it together with their first download",
		"之前的提交换了小组：%s。如果新的分组开始得更晚，请用 --withdraw 撤回名单，再和这些小组的第一份下载文件一起给出", joinFirstTen(names)))
}
