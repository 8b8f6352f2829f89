package batch

// This file asks the open questions that arise only in a course.

import (
	"cmp"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// review adds the course's questions to those of an ordinary batch. It runs before the lab's history is updated.
func (l *labRun) review(r *review) {
	l.semester.roster.checkStrangers(r)
	l.checkDroppedInTables(r)
	l.checkLeavers(r)
	l.trackRevealedSeed(r)
	l.checkRepeatedFiles(r)
	l.checkLaterTimes(r)
	l.checkGitFiles(r)
	l.checkNewTeams(r)
	l.semester.roster.checkUnspentDays(r)
	l.semester.roster.dropConfirmed(r)
}

// checkRepeatedFiles lists the files from Canvas that an earlier lab has too. Their names contain the ID of the upload.
func (l *labRun) checkRepeatedFiles(r *review) {
	firstLab := l.semester.canvasFiles
	r.noteAssumption("file-of-other-lab",
		i18n.New("The same upload to Canvas also counts in an earlier lab", "Canvas 里的同一次上传也计入了之前的实验"),
		i18n.New("Download the submissions of this lab's assignment", "请下载本实验对应作业的提交"),
		func(g *Grade) (earlier string) {
			for _, a := range g.student.Attempts {
				if a.System != lms.Canvas || a.Number == "" {
					continue
				}
				firstLab[a.FileName()] = cmp.Or(firstLab[a.FileName()], l.files.Name)
				if lab := firstLab[a.FileName()]; lab != l.files.Name {
					earlier = lab
				}
			}
			return earlier
		})
}

// checkLaterTimes lists the attempts to which a worksheet gives a later time than the last run has recorded. Moodle shows
// only the time of a student's newest submission, which the download may lack.
func (l *labRun) checkLaterTimes(r *review) {
	const noteID = "later-time"
	r.noteAssumption(noteID,
		i18n.New("The worksheet has a later time than before, but the code is the same", "评分表里的时间比之前晚，代码却没有变"),
		i18n.New("Put the old worksheet back. Then download the submissions again, and save them with the new worksheet in a new folder",
			"请放回原来的评分表，然后重新下载提交，和新的评分表一起存进新的文件夹"),
		func(g *Grade) string {
			was := l.history.Students[g.ID].Grade
			if was == nil || g.attempt == nil || g.attempt.System != lms.Moodle || g.attempt.TimeSource() == courseFileSource {
				return ""
			}
			subject := g.attempt.Label + ", " + r.folder.course.formatTime(g.Submitted)
			isLater := was.Submission == g.Submission && !was.Submitted.IsZero() && g.Submitted.After(was.Submitted)
			hasNoNewAttempt := was.Times == nil || hasKey(was.Times, g.attempt.Label)
			if r.wasAsked(g.ID, noteID, subject) || (isLater && hasNoNewAttempt) {
				return subject
			}
			return ""
		})
}

// checkGitFiles warns that a clone of the course may have other code than this copy. It doesn't ask Git, so that the
// questions are the same on every machine.
func (l *labRun) checkGitFiles(r *review) {
	var files []string
	q := r.newQuestion()
	for _, path := range l.semester.course.GitFiles(l.files) {
		if name := l.semester.relative(path); q.lists(wholeClass, "git-file", name) {
			files = append(files, name)
		}
	}
	if files != nil {
		r.askAboutClass(i18n.Sprintf(
			"Git may leave out or change students' code, and so give other grades in a clone, because of %s. "+
				"Replace those students' folders with zips. If you don't keep the course in Git: %s",
			"由于 %s，Git 可能漏掉或改动学生的代码，使克隆里的成绩不同。"+
				"请把这些学生的文件夹换成 zip。如果课程不保存在 Git 里：%s", joinFirstTen(files), q.flag()))
	}
}

// checkNewTeams lists the grades that changed along with a team. The roster's teams apply to all labs, so an instructor
// who enters the teams for the next lab also changes the finished ones.
func (l *labRun) checkNewTeams(r *review) {
	const noteID = "new-team"
	if l.semester.roster.list.Grouping == "" {
		return
	}
	r.noteAssumption(noteID,
		i18n.New("The grade has changed, because the student now has these teammates", "成绩变了，因为该学生现在有了这些队友"),
		i18n.New("The roster's teams apply to all labs. If they are meant for some, move them into a table in each of those labs",
			"学生名单里的小组适用于所有实验。如果只用于部分实验，请把它们移到那些实验各自的表格里"),
		func(g *Grade) string {
			mates := teammatesOf(g)
			was := l.history.Students[g.ID].Grade
			changedWithTeam := was != nil && was.Teammates != mates && was.Final != g.Final && was.Excused == g.Excused
			if r.wasAsked(g.ID, noteID, mates) || changedWithTeam {
				return mates
			}
			return ""
		})
}

// checkUnspentDays lists the students whose grades depend on free late days that an earlier lab may still take or return,
// because an open question affects them there.
func (c *courseRoster) checkUnspentDays(r *review) {
	earlier := make(map[string]string) // by student ID
	for row, lab := range c.inDoubtIn {
		earlier[r.folder.StudentOf(&row.Person).ID] = lab
	}
	r.noteStudents(
		i18n.New("These students need free late days, whose number depends on an open question in an earlier lab",
			"这些学生需要免罚迟交天数，而剩余天数取决于之前实验里尚未解决的问题"),
		i18n.New("Resolve that lab's question first", "请先解决那个实验的问题"),
		func(g *Grade) string {
			total := r.folder.course.startingBalance(g.student).Total
			if g.freeDaysUsed == 0 && !(g.penalized && isPositive(total)) {
				return ""
			}
			return earlier[g.ID]
		})
}
