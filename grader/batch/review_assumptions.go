package batch

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/shell"
)

// This file lists the assumptions that a grade can rest on when the input is unclear, for example that a roster row
// with an unknown name is another student. Each note about an assumption has an ID, a message, a remedy, and a
// function that finds the affected students. Results folders store confirmations by ID, so an ID must never change.

// A subjectFunc tells whether a note to the instructor applies to a student. If so, it returns the names of the
// affected files, attempts or parts, such as "teams.csv". Otherwise it returns "".
type subjectFunc func(*Grade) string

// rosterAssumption returns a subjectFunc that looks up whether package roster made the given assumption about a
// student.
func rosterAssumption(guess roster.Assumption) subjectFunc {
	return func(g *Grade) string { return g.student.Assumptions[guess] }
}

// attemptsWhere returns a subjectFunc that lists the student's attempts that satisfy a predicate.
func attemptsWhere(applies func(*Grade, *roster.Attempt) bool) subjectFunc {
	return func(g *Grade) string {
		var labels []string
		for _, a := range g.student.Attempts {
			if applies(g, a) {
				labels = append(labels, a.Label)
			}
		}
		return strings.Join(labels, " ")
	}
}

// countedAttemptsWhere is like attemptsWhere, but considers only the attempts that determine the student's points for
// at least one part of the lab.
func countedAttemptsWhere(applies func(*Grade, *roster.Attempt) bool) subjectFunc {
	return attemptsWhere(func(g *Grade, a *roster.Attempt) bool { return g.partsOf(a) != nil && applies(g, a) })
}

// lastAttemptWhere is like attemptsWhere, but considers only the student's last attempt.
func lastAttemptWhere(applies func(*Grade, *roster.Attempt) bool) subjectFunc {
	return attemptsWhere(func(g *Grade, a *roster.Attempt) bool {
		return a == g.student.Attempts[len(g.student.Attempts)-1] && applies(g, a)
	})
}

// partsWhere returns a subjectFunc that lists the parts that satisfy a predicate.
func partsWhere(applies func(*Grade, *script.Part) bool) subjectFunc {
	return func(g *Grade) string {
		var names []string
		for _, p := range g.lab.Parts {
			if applies(g, p) {
				names = append(names, p.Name)
			}
		}
		return strings.Join(names, " ")
	}
}

var (
	pairFilesRemedy = i18n.New(
		"Keep each download together with its own table, or withdraw the wrong file",
		"请把每份下载文件和对应的表格放在一起，或撤回有误的文件")
	renameFilesRemedy = i18n.New(
		"If they are from different students, withdraw them, and add each file under its student's name",
		"如果它们来自不同的学生，请撤回这些文件，改成各自学生的名称后重新添加")
	joinedClassMessage = i18n.New(
		"The file names join a whole download into one student, because they look like names from Canvas with the same user ID",
		"这些文件名看起来像 Canvas 的命名，而且用户编号相同，所以整份下载文件都算作同一名学生的")
	chooseAttemptRemedy = i18n.New(
		`To choose the attempt that counts, copy its ID from attempts.csv into the course file: attempt = "ID" under [students.NAME], or attempts.election = "ID" for a part such as election`,
		`要指定计分的提交，请把 attempts.csv 里它的 ID 写进课程文件的 [students.NAME] 下：attempt = "ID"；只针对 election 等单个部分时写 attempts.election = "ID"`)
)

// leavingRemedy says how to leave a student out of the grades.
func (c *Course) leavingRemedy(student string) i18n.Text {
	if c.ofSemester {
		return i18n.New(`If the student has left the course, write "yes" in the roster's column "dropped"`,
			`如果该学生已退课，请在学生名单的 "dropped" 列里写上 "yes"`)
	}
	if semester.IsSplitByFlags(student) {
		student = "STUDENT"
	}
	return i18n.Sprintf("If the student has left the course: --remove %s", "如果该学生已退课：--remove %s", shell.Quote(student))
}

// checkPeople lists the assumptions about the students' identities and teams.
func (r *review) checkPeople() {
	isAnonymous := r.folder.course.ofSemester && r.folder.hasAnonymousWorksheet()
	remedy := i18n.New("Correct the table, and write the name as in grades.csv", "请改正表格，使用 grades.csv 里的名称")
	if r.folder.course.ofSemester {
		remedy = remedy.Add(i18n.New(`. For a teacher, or a student who has left, write "yes" in the roster's column "dropped"`,
			`。如果是教师或已退课的人，请在学生名单的 "dropped" 列里写上 "yes"`))
	}
	r.noteWiderAssumption("stranger",
		i18n.New("A row matches nobody in the grade book or the downloads, so it counts as another student",
			"有一行与成绩册和下载文件里的学生都对不上，所以算作另一名学生"),
		remedy,
		func(g *Grade) string {
			if isAnonymous { // checkStrangers explains why no row matches
				return ""
			}
			return g.student.Assumptions[roster.UnmatchedRow]
		},
		r.mayBeMistakenFor)

	r.noteAssumption("shared-number",
		i18n.New("Files count for one student, because their names have the same number, which looks like a user ID in Canvas",
			"文件名里有相同的数字，看起来像 Canvas 的用户编号，所以这些文件算作同一名学生的"),
		renameFilesRemedy, rosterAssumption(roster.SharedNumber))
	r.noteAssumption(joinedClassNote, joinedClassMessage, renameFilesRemedy, rosterAssumption(roster.JoinedClass))

	gone := findDropouts(r.folder.Roster)
	r.noteAssumption("dropout",
		i18n.New("Not in the newest grade book, so the upload has their rows from an older one",
			"不在最新的成绩册里，所以上传文件沿用较早成绩册里的行"),
		r.folder.course.leavingRemedy("STUDENT"),
		func(g *Grade) string { return string(gone[g.student]) })

	r.noteAssumption("other-assignment",
		i18n.New("A worksheet may belong to another assignment, because its participant numbers differ", "评分表里的编号变了，可能属于另一项作业"),
		i18n.New("Withdraw the wrong one and its download",
			"请撤回有误的评分表和对应的下载文件"),
		rosterAssumption(roster.OtherAssignment))

	r.noteAssumption("twin-list",
		i18n.New("An extension still counts, although a later roster with the same name lacks it", "之后的同名名单里没有这次延期，但它仍然有效"),
		i18n.New("To replace the earlier roster, withdraw it",
			"要取代较早的名单，请撤回它"),
		rosterAssumption(roster.SameNameRoster))

	r.noteAssumption("group-kind",
		i18n.New("A group counts as a team if one member submitted, and as a section if several did",
			"只有一人提交的分组算作小组，多人提交的算作班级"),
		i18n.New(`Set groups = "teams" or groups = "sections"`,
			`请设置 groups = "teams" 或 groups = "sections"`),
		rosterAssumption(roster.GroupKind))

	r.noteAssumption("two-teams",
		i18n.New("A roster puts a student into two teams, and the first one counts", "名单把一名学生分到了两个小组，以第一个为准"),
		i18n.New("Correct the roster by deleting the wrong row", "请改正名单，删除错误的那一行"), rosterAssumption(roster.TwoTeams))

	r.noteAssumption("unlisted-member",
		i18n.New("A roster names only a part of a team, so nobody else joins or leaves it", "名单只列出了小组的部分成员，所以没有别人加入或离开"),
		i18n.New("Correct the roster, so that it has all members, and former ones with another team or none",
			"请改正名单，列出全部成员，已离开的写上别的小组或留空"),
		rosterAssumption(roster.Unlisted))

	r.noteAssumption("other-group",
		i18n.New("The group in a Canvas file name differs from the team that gets the points", "Canvas 文件名里的小组与这份提交计入的小组不符"),
		i18n.New("Put a roster of its teams, named as in Canvas, together with that download",
			"请把该下载文件和它的分组名单放在一起，组名要与 Canvas 一致"),
		r.filesOfOtherGroup())

	r.noteAssumption("former-team",
		i18n.New("The last attempt counts for a former team", "最后一次提交计入的是以前的小组"),
		i18n.New("If the new team made it, put the new roster together with the first download that has it",
			"如果它是新小组完成的，请把新名单和最早包含它的下载文件放在一起"),
		lastAttemptWhere(func(g *Grade, a *roster.Attempt) bool {
			// The attempt counts for the student's old team, but could be the work of the new team. That is plausible
			// if the instructor passed the new roster without any code (`alone`), or together with submissions for the
			// same part of the lab as this attempt.
			since, alone := g.student.TeamSince()
			samePart := func(p *script.Part) bool {
				return r.folder.assignment.isAttemptFor(a, p) && r.folder.assignment.isClosestDeadline(since, p)
			}
			return g.student.OfFormerTeam(a) && (alone || slices.ContainsFunc(g.lab.Parts, samePart))
		}))
}

// The IDs of the notes that other checks refer to.
const (
	joinedClassNote = "joined-class"
	missingCodeNote = "missing-code"
	strayTimeNote   = "stray-time"
)

// mayBeWholeClass reports whether the student's files may be those of many students. They then can't be graded as one
// submission, and asking the student for another one would be the wrong advice.
func (r *review) mayBeWholeClass(g *Grade) bool {
	files := g.student.Assumptions[roster.JoinedClass]
	return files != "" && !r.folder.isConfirmed(g.ID, joinedClassNote, files)
}

// checkMissingCode lists the students who submitted according to a table or a download, but whose code is missing.
func (r *review) checkMissingCode() {
	r.noteAssumption(missingCodeNote,
		i18n.New("A file shows a submission, but its code was not found", "文件里记录了一次提交，但没有找到它的代码"),
		i18n.New("Add the download that has the code, together with its table. If a teammate submitted it, add a roster with the columns student and team",
			"请添加含有这些代码的下载文件和对应的表格。如果是队友提交的，请再加上含有 student、team 两列的学生名单"),
		r.missingCode)
}

// missingCode is the subjectFunc of checkMissingCode.
func (r *review) missingCode(g *Grade) string {
	s := g.student
	// Two other notes can be about the same submission, and the instructor needs to confirm only one.
	covered := s.Assumptions[roster.Outdated] != "" ||
		r.folder.isConfirmed(g.ID, strayTimeNote, s.Assumptions[roster.UnmatchedTime])
	addedToTeam := slices.ContainsFunc(s.Attempts, func(a *roster.Attempt) bool { return a.TeamSet })
	if covered || addedToTeam || r.folder.setsPoints(g) {
		return ""
	}
	return s.Assumptions[roster.MissingCode]
}

var repackRemedy = i18n.New("Pack its code as a zip or ask for a new one, name the file after the student, and add it as a new download. With a deadline, also add a table with its submission time",
	"请把其中的代码重新打包成 zip 或让学生重交，以学生的名称命名，作为新的下载文件添加。如果有截止时间，请同时添加写有其提交时间的表格")

// needsRepacking reports whether a student has no grade because grade can't unpack the format of their archive.
func (f *folder) needsRepacking(g *Grade) bool {
	return g.Verdict == verdict.Ungraded && g.record != nil && g.record.Unrecognized &&
		!f.store.hasSubmission(g.record.Submission)
}

// checkUnreadable lists the submissions in which no code could be found.
func (r *review) checkUnreadable() {
	f := r.folder
	var unrecognized []i18n.Text
	var students []*roster.Student
	for _, g := range r.Students {
		if g.Verdict == verdict.Ungraded && g.record.Unrecognized && !g.isUnsupported() &&
			!f.needsRepacking(g) && !r.mayBeWholeClass(g) {
			unrecognized = append(unrecognized, i18n.Sprintf("%s (%s)", "%s（%s）", formatStudents(g.student), g.Reason))
			students = append(students, g.student)
		}
	}
	if unrecognized != nil {
		r.askAbout(students, i18n.Sprintf(
			`Not graded, because it is unclear which code to grade: %s. Ask for another submission, or set the student's points in the course file. `+
				`If everyone has the lab in the same folder, name it there, such as folder = "lab3", and add --regrade. `+
				`If your course doesn't use MIT's interface, see docs/instructors/other-courses.md`,
			`无法确定该评哪些代码，所以没有评分：%s。请让学生重新提交，或在课程文件里设置其 points。`+
				`如果全班的实验都在同名文件夹里，请在课程文件里写明，例如 folder = "lab3"，并加上 --regrade。`+
				`如果你的课程用的不是 MIT 的接口，请参见 docs/instructors/other-courses.md`, i18n.Join(unrecognized, comma)))
	}

	r.noteStudents(
		i18n.New("Not graded, because an archive such as rar or 7z can't be opened", "无法打开 rar、7z 等格式的压缩包，所以没有评分"),
		repackRemedy.Add(i18n.New(". Or set the student's points in the course file", "。也可以在课程文件里设置该学生的 points")),
		func(g *Grade) string {
			if f.needsRepacking(g) {
				return g.attempt.FileName()
			}
			return ""
		})

	cannotOpen := func(record *Record) bool {
		return record.Verdict == verdict.Unreadable || record.Verdict == verdict.TooBig
	}
	oneOfSeveral := func(g *Grade, a *roster.Attempt) bool {
		if len(g.student.Attempts) < 2 || g.Verdict == verdict.Ungraded || f.choosesAttempt(g) ||
			!slices.Contains(f.candidates(g.student), a) {
			return false
		}
		_, record := f.entry(g.student, a)
		return record.Unrecognized || (cannotOpen(record) && g.partsOf(a) != nil)
	}
	r.noteAssumption("unreadable-attempt",
		i18n.New("One of several attempts can't be opened, is for an unknown course year or a newer Go, or leaves unclear which of its code to grade",
			"多次提交中有一次无法打开、来自未知的课程年份、需要更新的 Go，或无法确定该评其中哪些代码"),
		chooseAttemptRemedy, attemptsWhere(oneOfSeveral))

	r.noteAssumption("unreadable-submission",
		i18n.New("A submission earns no points, because it is unreadable, is too big or has no Go code",
			"提交无法读取、太大或没有 Go 代码，所以没有得分"),
		repackRemedy,
		attemptsWhere(func(g *Grade, a *roster.Attempt) bool {
			if f.setsPoints(g) || r.mayBeWholeClass(g) || !slices.Contains(f.candidates(g.student), a) || oneOfSeveral(g, a) {
				return false
			}
			_, record := f.entry(g.student, a)
			return cannotOpen(record) || record.Verdict == verdict.Nothing
		}))

	r.noteStudents(
		i18n.New("Not graded, because a file is missing or can't be read on this machine",
			"文件不存在，或在这台机器上无法读取，所以没有评分"),
		i18n.New("Correct that, and grade again", "请改正后重新评分"),
		func(g *Grade) string {
			if g.attempt == nil || !g.attempt.Failed {
				return ""
			}
			return g.Reason.In(f.course.Feedback.Lang)
		})
}

// choosesAttempt reports whether the course file says which of the student's attempts counts, for the whole lab or for
// any part.
func (f *folder) choosesAttempt(g *Grade) bool {
	return f.chosenAttempt(g.student) != nil || f.partChoices[g.student] != nil
}

// checkAttempts lists the assumptions about which upload is a student's latest attempt.
func (r *review) checkAttempts() {
	f := r.folder
	r.noteAssumption("unknown-order",
		i18n.New("The order of the last two attempts is unknown, and this one counts as the later",
			"无法确定最后两次提交的先后，暂以这一次为较晚的"),
		chooseAttemptRemedy,
		attemptsWhere(func(g *Grade, a *roster.Attempt) bool {
			all := f.attemptsWithCode(g.student)
			n := len(all)
			return n > 1 && a == all[n-1] && roster.UnknownOrder(all[n-2], a) && !f.choosesAttempt(g)
		}))

	r.noteAssumption("inactive-attempt",
		i18n.New("An export from Gradescope has the first of these attempts as the active submission, but the second is later and counts",
			"Gradescope 的一份导出文件以前一次提交为有效提交，但后一次更晚，所以计分的是后一次"),
		chooseAttemptRemedy, f.overruledActiveAttempt)

	r.noteAssumption("draft",
		i18n.New("Graded, although it is only a draft", "只是草稿，但仍然评了分"),
		i18n.New("To leave it out, write team.ID = [] under [students.NAME] in the course file, with the attempt's ID",
			"如果不想计入，请在课程文件的 [students.NAME] 下写 team.ID = []，ID 是这次提交的编号"),
		lastAttemptWhere(func(g *Grade, a *roster.Attempt) bool {
			return a.Label == g.student.Assumptions[roster.Draft] && g.partsOf(a) != nil
		}))

	r.noteAssumption("outdated-download",
		i18n.New("The worksheet shows a newer attempt, so download the submissions again",
			"评分表里有更新的提交，请重新下载提交"),
		pairFilesRemedy, rosterAssumption(roster.Outdated))

	r.noteAssumption("redated",
		i18n.New("An attempt has a new time, but the same code", "提交的时间是新的，代码却没有变"),
		i18n.New("If a table came with the wrong download, withdraw the table. Then add it together with its own download",
			"如果表格配错了下载文件，请撤回表格，再和对应的下载文件一起添加"),
		func(g *Grade) string { return g.student.Redated() })
}

// checkEarlierAttempts warns if the course counts earlier attempts, but the folder was merged from shards that know only
// one download. A CI job starts with empty shards each time, so it lacks the attempts that its earlier runs graded.
func (r *review) checkEarlierAttempts() {
	var setting string
	switch c := r.folder.course; {
	case c.Attempts == bestAttempt:
		setting = `attempts = "best"`
	case len(c.deadlines) > 0:
		setting = "[deadlines]"
	default:
		return
	}

	// A table that names the submitted commits supplies the earlier attempts itself.
	lacksHistory := func(g *Grade) bool {
		return slices.ContainsFunc(g.student.Attempts, func(a *roster.Attempt) bool { return a.Commit == "" })
	}
	if !r.folder.log.HasOneMergedDownload() || !slices.ContainsFunc(r.Students, lacksHistory) {
		return
	}

	if q := r.newQuestion(); q.lists(wholeClass, "no-earlier-attempts", setting) {
		r.askAboutClass(i18n.Sprintf(
			"Grades may be too low, because earlier attempts count with %s, but the merged folders have only one download. "+
				"If there were earlier downloads, grade them too, oldest first, and keep the results folders between runs",
			"成绩可能偏低：设置了 %s，之前的提交也可以计分，但合并的文件夹里只有一次下载的提交。"+
				"如果之前还下载过，请从最早的一次开始依次评分，并在各次运行之间保留结果文件夹", setting).Add(q.hint()))
	}
}

// overruledActiveAttempt returns a text such as "999a3b1e → 34128557" if the student may have activated the first
// of these attempts in Gradescope, but the second one is later and counts. It returns "" if the course file decides
// which attempt counts.
func (f *folder) overruledActiveAttempt(g *Grade) string {
	s := g.student
	if len(s.Active) == 0 || f.course.Attempts == bestAttempt || f.setsPoints(g) {
		return ""
	}

	for _, p := range g.lab.Parts {
		counted := cmp.Or(g.countedFor(p).attempt, g.attempt)
		if counted == nil || counted.System != lms.Gradescope || f.chosenAttemptForPart(s, p) != nil {
			continue
		}
		for _, active := range s.Active {
			if i := slices.Index(s.Attempts, active); i >= 0 && i < slices.Index(s.Attempts, counted) {
				return active.Label + " → " + counted.Label
			}
		}
	}
	return ""
}

// checkTimes lists the submission times that are missing or doubtful.
func (r *review) checkTimes() {
	f := r.folder
	c := r.folder.course
	if !c.hasLatePenalty() && c.rawSettings.Text("late.per_day") == "" {
		r.noteAssumption("late-without-penalty",
			i18n.New("Late, but the course has no late penalty", "迟交，但课程没有迟交扣分规则"),
			i18n.New("Set due and late.per_day, which may be 0", "请设置 due 和 late.per_day，后者可以是 0"),
			countedAttemptsWhere(func(g *Grade, a *roster.Attempt) bool {
				return g.LateDays > 0 || (a.Late && (g.Submitted.IsZero() || !c.hasDeadline()))
			}))
	}
	if !c.hasDeadline() || !c.needsTimes() {
		return
	}

	r.noteStudents(i18n.New("Without a submission time, there is no late penalty", "没有提交时间，所以无法判断是否迟交"),
		i18n.New("Add a table to the download, with the columns student and submitted. Or write a line such as submitted.ID = 2026-10-01T21:40:00Z under [students.NAME] in the course file, with the attempt's ID",
			"请为下载的文件添加含有 student、submitted 两列的表格。也可以在课程文件的 [students.NAME] 下写一行，例如 submitted.ID = 2026-10-01T21:40:00Z，ID 是这次提交的编号"),
		countedAttemptsWhere(f.waitsForTime))

	r.noteAssumption(strayTimeNote,
		i18n.New("A table has a time that matches no attempt, so it is not used", "表格里的时间与任何一次提交都对不上，所以没有使用"),
		pairFilesRemedy.Add(i18n.New(
			". If a team is named, it has no code: correct its roster",
			"。如果列出了小组，说明它没有代码：请改正它的名单")), rosterAssumption(roster.UnmatchedTime))
	r.checkSeparateTimes()

	r.noteAssumption("repacked",
		i18n.New("New code has the time of an earlier upload that couldn't be graded, because the student's row is unchanged",
			"表格里该学生的那一行没有变，所以新代码沿用了之前那次无法评分的上传的提交时间"),
		i18n.New("If it was submitted later, put it together with a table that has its time",
			"如果它是后来才提交的，请把它和写有其提交时间的表格放在一起"),
		func(g *Grade) string {
			var copies []string
			for _, a := range g.student.Attempts {
				if a.Repacked && g.partsOf(a) != nil {
					copies = append(copies, a.Label+", "+filepath.Base(a.TimeSource()))
				}
			}
			return strings.Join(copies, "; ")
		})

	r.checkLateMarks()

	r.noteAssumption("clock-change",
		i18n.New("Daylight saving time may affect the number of late days", "夏令时的切换可能影响迟交天数"), i18n.New(
			"Set time_zone",
			"请设置 time_zone"),
		countedAttemptsWhere(func(g *Grade, _ *roster.Attempt) bool {
			return c.zone == nil && g.LateDays > 0 && slices.ContainsFunc(g.deadlines, func(due time.Time) bool {
				shifted := g.Submitted.Add(time.Duration(utcOffset(g.Submitted)-utcOffset(due)) * time.Second)
				return differByDST(due, g.Submitted) &&
					c.latePolicy().Days(due, shifted) != c.latePolicy().Days(due, g.Submitted)
			})
		}))
}

// waitsForTime reports whether an attempt of g may be late, but has no submission time yet.
func (f *folder) waitsForTime(g *Grade, a *roster.Attempt) bool {
	c := f.course
	if !c.hasDeadline() || !c.needsTimes() || f.setsPoints(g) {
		return false
	}
	// Canvas marks late files. With a single deadline, an unmarked file from Canvas is therefore on time.
	mayBeLate := a.Late || a.System != lms.Canvas || len(c.deadlines) > 0
	return a.When().IsZero() && mayBeLate
}

// checkSeparateTimes lists the attempts for which the instructor passed the code in one command, and the submission
// time in another. It omits the normal case: the code came without times, and the very next command supplied them.
func (r *review) checkSeparateTimes() {
	const noteID = "time-apart"
	apart := countedAttemptsWhere(func(_ *Grade, a *roster.Attempt) bool { return a.TimeApart })
	unasked := countedAttemptsWhere(func(_ *Grade, a *roster.Attempt) bool { return a.TimeApart && !a.FollowedUp })

	r.keepConfirmations(noteID, apart)
	r.noteAssumption(noteID, i18n.New(
		"The code and its time come from separate commands",
		"代码和提交时间来自不同的命令"), pairFilesRemedy,
		func(g *Grade) string {
			if unasked(g) == "" {
				return ""
			}
			// Name all of the student's attempts with a separate time, even those marked FollowedUp. If the instructor
			// confirmed this note before, the confirmation is stored under a hash of that full list.
			return apart(g)
		})
}

// checkParts lists the cases in which it is unclear whether a team, an extension or an exception applies to a part of
// the lab. These cases arise only if the parts have separate deadlines.
func (r *review) checkParts() {
	f := r.folder
	if len(f.course.deadlines) == 0 {
		return
	}

	r.noteAssumption("backdated-teams",
		i18n.New("Teams that came without a download count for all earlier attempts", "分组名单没有和下载文件一起给出，所以适用于之前的所有提交"),
		i18n.New("If they began later, withdraw the roster, and add it together with their first download",
			"如果分组开始得更晚，请撤回名单，再和这些小组的第一份下载文件一起添加"),
		rosterAssumption(roster.Backdated))

	decide := i18n.New(
		"To decide, set the part's deadline under [students.NAME] in the course file, such as deadlines.election",
		"要自己决定，请在课程文件的 [students.NAME] 下设置该部分的截止时间，例如 deadlines.election")
	r.noteAssumption("lapsed-extension",
		i18n.New("An extension is no longer in its table, but still counts for an earlier part",
			"表格里已经没有这次延期，但它对之前的部分仍然有效"),
		decide, partsWhere(f.hasClearedExtension))

	r.noteAssumption("unmoved-deadline",
		i18n.New("Still late, because an extension moves only one deadline, and only for that part's team",
			"仍算迟交，因为延期只推迟一个截止时间，且只适用于该部分的小组"),
		decide,
		partsWhere(func(g *Grade, p *script.Part) bool { return f.missesExtension(g, p) || r.missesEarlierDeadline(g, p) }))

	r.noteAssumption("exception-for-all-parts",
		i18n.New("An exception counts for all parts, also later ones", "例外对所有部分生效，包括之后的部分"),
		i18n.New("For one part, write adjust instead of points, or name the part, such as attempts.election instead of attempt",
			"只针对一个部分时，请把 points 改成 adjust，或写明部分，例如把 attempt 改成 attempts.election"),
		func(g *Grade) string {
			switch a := f.chosenAttempt(g.student); {
			case f.setsPoints(g):
				return "points"
			case f.ownChoice(g.student) != nil, a != nil && f.choiceCoversAllParts(g.student, a):
				return "attempt"
			}
			return ""
		})
}

// setsPoints reports whether the course file replaces the student's final points, or the student has none.
func (f *folder) setsPoints(g *Grade) bool {
	return g.Excused || (f.exceptions[g.student] != nil && f.exceptions[g.student].Points != nil)
}

// findDropouts returns the students who seem to have left the course, because they are in an older worksheet from Moodle
// but not in a newer one.
//
// A worksheet may cover only some groups of the class. A missing student is therefore listed only if newer worksheets
// contain at least half of the older one's students. A worksheet that was merged in from another results folder doesn't
// count, because it may cover only one teaching assistant's students.
func findDropouts(r *roster.Roster) map[*roster.Student]lms.System {
	gone := make(map[*roster.Student]lms.System)
	seen := make(map[*roster.Student]*roster.Book) // the newest worksheet that contains each student
	for _, b := range r.Books {
		if b.Book.System == lms.Canvas {
			continue // only the current export gets an upload, and uploader.checkUnmatched asks about the others' students
		}
		students := make(map[*roster.Student]bool) // one can have two accounts
		for _, s := range b.Students {
			if s != nil && !s.Removed {
				students[s] = true
			}
		}
		exported := 0
		for s := range students {
			if newer := seen[s]; newer != nil && !newer.Merged {
				exported++
			}
		}
		for s := range students {
			if seen[s] == nil && !b.InLast && 2*exported >= len(students) {
				gone[s] = b.Book.System
			}
			seen[s] = cmp.Or(seen[s], b)
		}
	}
	return gone
}
