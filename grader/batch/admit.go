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

// admit reads the submissions, and derives the class with them. It stores no fact yet.
func (b *batch) admit(ctx context.Context) error {
	o := b.o
	in := o.Class.input()
	b.fact.Home = absolute(o.Store.dir)
	known := b.old.log.Paths(b.fact.Home)
	var err error
	b.fact.Withdrawn, err = b.withdrawals(known)
	if err != nil {
		return &InputError{i18n.Message(err)}
	}
	log := append(slices.Clip(b.old.log), &ledger.Entry{Withdrawn: b.fact.Withdrawn})
	keepCanvasAuthors(log, in)

	for i := range in.Tables {
		in.Tables[i].Source = known(in.Tables[i].Source)
	}
	for i := range in.Attempts {
		in.Attempts[i].Source = known(in.Attempts[i].Source)
		b.progress(Progress{Stage: "read", Done: i, Total: len(in.Attempts), Student: in.Attempts[i].ID})
		if err := b.read(ctx, &in.Attempts[i]); err != nil {
			return err
		}
	}
	b.fact.Course, err = o.Store.courseFact(b.old.log, o.Course)
	if err != nil {
		return err
	}

	if err := b.readClones(ctx, log, in); err != nil {
		return err
	}

	// Try the input first. Names in Remove may come from it, and it is stored only if it changes something.
	named := o.Course.roll(append(log, &ledger.Entry{Input: in}))
	gone, err := leaving(named, o.Remove, o.OnlyThese)
	if err = cmp.Or(named.Twice, err); err != nil {
		return &InputError{i18n.Message(err)}
	}
	byName, _ := leaving(named, o.Remove, false) // it fails only if the call above does
	passed := make(map[string][]string)
	matters := named.Revives || !log.Repeats(in)
	for _, s := range named.Students {
		passed[s.ID] = s.Passed
		switch {
		case slices.Contains(byName, s) || hasPerson(o.Class.removed, s.Ref):
			b.fact.Removed = append(b.fact.Removed, s.Refs()...)
		case s.Restored || slices.Contains(gone, s):
			matters = true
		case !s.Removed && !s.InLast && len(o.Class.Students) > 0:
			b.kept++
		}
	}
	if matters {
		b.fact.Input = in
		b.fact.OnlyThese = o.OnlyThese
	} else if n := len(b.old.log); n > 0 { // a repeated command adds no fact
		b.fact.Removed = slices.DeleteFunc(b.fact.Removed, func(p ledger.Person) bool { return hasPerson(b.old.log[n-1].Removed, p) })
	}
	b.now, err = o.Store.derive(b.old.log.Add(b.fact, time.Now()), o.Course)
	if err != nil {
		return err
	}
	b.now.code = b.old.code
	if err := b.check(); err != nil {
		return &InputError{i18n.Message(err)}
	}
	b.tellFiles(in, named.Overruled)
	b.tellReplaced(passed)
	if b.fact.Input != nil && b.old.Last != nil {
		tellNewTeams(b.old, b.now, b.tell)
	}
	return nil
}

func hasPerson(all []ledger.Person, p ledger.Person) bool {
	return slices.ContainsFunc(all, func(x ledger.Person) bool { return x.Key() == p.Key() })
}

// check returns an error if the input is ambiguous, so that nobody hears it after hours of grading.
func (b *batch) check() error {
	if err := b.now.unanswered(); err != nil {
		return err
	}
	_, err := checkUpload(b.now.Roll, b.o.Class.Books, b.o.Course, b.lab) // Report has the warning
	return err
}

// unanswered returns an error if a name, a group or an exception is ambiguous.
func (f *folder) unanswered() error {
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

// read stores the code of an attempt, or notes why it can't be graded, and sets its hash.
func (b *batch) read(ctx context.Context, a *ledger.Attempt) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	files, err := (&Student{Path: a.Path, Files: a.Files, Commit: a.Commit, Folder: a.Folder}).read(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return b.keep(a, files, err)
}

// keep stores the result of reading an attempt: its files, or the error.
func (b *batch) keep(a *ledger.Attempt, files *Files, err error) error {
	if err == nil {
		if hash := rejectionHash(a.ID, Unreadable); b.old.keys[hash] != nil {
			a.Unreadable = hash
		}
		a.Submission = files.Hash()
		b.given[a.Submission], b.old.code[a.Submission] = nil, slices.ContainsFunc(intake.Names(files), isGoFile)
		if b.o.Store.hasSubmission(a.Submission) {
			return nil
		}
		return b.o.Store.PutSubmission(a.Submission, files.Zip())
	}
	var rejection *Rejection
	if !errors.As(err, &rejection) {
		// The machine has failed, or the roster is wrong. That concerns only this student.
		b.tell(i18n.Sprintf("The submission of %s can't be read: %v", "无法读取 %s 的提交：%v", a.ID, err))
		a.Failed = true
		rejection = &Rejection{Verdict: Ungraded, Reason: i18n.Message(err), Advice: i18n.New(
			"Fix the roster or the folder, and run the batch again.",
			"请修正名单或文件夹，然后重新运行。")}
	}
	a.Submission = rejectionHash(a.ID, rejection.Verdict)
	b.given[a.Submission] = rejection
	return nil
}

// tellReplaced names the students whose submissions in this batch can't count.
func (b *batch) tellReplaced(passed map[string][]string) {
	var names []string
	for _, s := range enrolled(b.now.Roll) {
		given := func(a *roster.Attempt) bool {
			return slices.Contains(passed[s.ID], a.Submission) && b.now.hasCode(a.Submission)
		}
		if slices.ContainsFunc(s.Attempts, given) && !slices.ContainsFunc(b.now.candidates(s), given) {
			names = append(names, called(s))
		}
	}
	if len(names) > 0 {
		b.tell(i18n.Sprintf("For these students, another attempt counts instead of the one that you have just passed: %s. To see all attempts: --explain STUDENT",
			"这些学生计分的不是本次文件里的提交：%s。查看所有提交：--explain STUDENT", few(names)))
	}
}

// tellNewTeams names the students who gain or lose a teammate in an attempt that the folder already had.
func tellNewTeams(old, now *folder, tell func(i18n.Text)) {
	before := make(map[string]string)
	for _, s := range old.Students {
		for _, a := range s.Attempts {
			before[a.Work()+a.Label] = ids(a.Team)
		}
	}
	var names []string
	for _, s := range enrolled(now.Roll) {
		if slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool {
			was, known := before[a.Work()+a.Label]
			return known && !a.TeamSet && was != ids(a.Team)
		}) {
			names = append(names, called(s))
		}
	}
	if names == nil {
		return
	}
	tell(i18n.Sprintf(
		"Earlier attempts now have other teams: %s. If these teams began later, take the list back with --withdraw, and pass it together with their first download",
		"之前的提交换了小组：%s。如果新的分组开始得更晚，请用 --withdraw 撤回名单，再和这些小组的第一份下载文件一起给出", few(names)))
}
