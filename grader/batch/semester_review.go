package batch

// This file asks the open questions that arise only in a course.

import (
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// review adds the course's questions to those of an ordinary batch. It runs before the lab's history is updated.
func (l *labRun) review(r *review) {
	r.checkRoster()
	l.checkGitFiles(r)
	l.checkNewTeams(r)
	l.semester.roster.checkUnspentDays(r)
}

// checkGitFiles warns that a clone of the course may have other code than this copy. It doesn't ask Git, so that the
// questions are the same on every machine.
func (l *labRun) checkGitFiles(r *review) {
	var files []string
	for _, path := range l.semester.course.GitFiles(l.files) {
		if name := l.semester.relative(path); !r.updateConfirmation(wholeClass, "git-file", name) {
			files = append(files, name)
		}
	}
	if files != nil {
		r.addUnresolved(i18n.Sprintf(
			"Git may leave out or change students' code, and so give other grades in a clone, because of %s. "+
				"Replace those students' folders with zips. If you don't keep the course in Git: --confirm %s",
			"由于 %s，Git 可能漏掉或改动学生的代码，使克隆里的成绩不同。"+
				"请把这些学生的文件夹换成 zip。如果课程不保存在 Git 里：--confirm %s", joinFirstTen(files), l.files.Name))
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
			_, asked := r.storedStates[g.ID].Notes[noteKey(noteID, mates)]
			changedWithTeam := was != nil && was.Teammates != mates && was.Final != g.Final
			if asked || changedWithTeam {
				return mates
			}
			return ""
		})
}

// teammatesOf returns the IDs of the other members of a student's team, as one text.
func teammatesOf(g *Grade) string {
	var ids []string
	for _, mate := range g.student.Mates {
		if mate != g.student {
			ids = append(ids, mate.ID)
		}
	}
	return strings.Join(ids, ", ")
}

// checkUnspentDays lists the students who use free late days that an earlier lab may take once it has their grade.
func (c *courseRoster) checkUnspentDays(r *review) {
	earlier := make(map[string]string) // by student ID
	for i, lab := range c.ungradedIn {
		earlier[r.folder.StudentOf(&c.list.Rows[i].Person).ID] = lab
	}
	r.noteStudents(
		i18n.New("These students use free late days that an earlier lab may still need, because they have no grade there",
			"这些学生用掉的免罚迟交天数可能还要用于之前的实验，因为他们在那里还没有成绩"),
		i18n.New("Resolve that lab's question first", "请先解决那个实验的问题"),
		func(g *Grade) string {
			if g.freeDaysUsed == 0 {
				return ""
			}
			return earlier[g.ID]
		})
}
