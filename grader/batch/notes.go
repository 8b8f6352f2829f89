package batch

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/roll"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// noteInput says what to check in the files.
func (b *GradeBook) noteInput() {
	b.Notes = slices.Concat(b.Notes, b.Class.Notes, b.folder.Notes)
	for _, system := range uploadSystems {
		books := booksOf(b.folder.Roll, system)
		if books != nil && !books[0].recent {
			b.Notes = append(b.Notes, i18n.Sprintf(
				"The grade book of %s is from an earlier batch. If grades have changed there since, export it again and pass it, too",
				"%s 的成绩册来自之前的批次。如果之后那里的成绩有变化，请重新导出，并同时给出", system))
		}
		var names []string
		for _, x := range books {
			for _, s := range x.students {
				if !x.recent && x.GradeBook != books[0].GradeBook && !slices.Contains(names, s.ID) {
					names = append(names, s.ID)
				}
			}
		}
		if names != nil {
			b.Notes = append(b.Notes, i18n.Sprintf(
				"Not in the newest grade book of %s, so the upload has their rows from an older one: %s. If they have left the course, use --remove",
				"不在 %s 最新的成绩册里，所以上传文件沿用较早成绩册里的行：%s。如果他们已经退课，请使用 --remove", system, few(names)))
		}
	}
}

// who returns the students whose grades meet a condition.
func (b *GradeBook) who(applies func(*Grade) bool) (ids []string) {
	for _, g := range b.Students {
		if applies(g) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// noteAll adds a note that ends with some names. Without names, it adds nothing.
func (b *GradeBook) noteAll(note i18n.Text, names []string) {
	if len(names) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf("%s: %s", "%s：%s", note, strings.Join(names, ", ")))
	}
}

// noteWho adds a note about the students with an attempt to whom it applies.
func (b *GradeBook) noteWho(note i18n.Text, applies func(*Grade) bool) {
	b.noteAll(note, b.who(func(g *Grade) bool { return g.attempt != nil && applies(g) }))
}

// noteAttempts says what to check about the attempts that count.
func (b *GradeBook) noteAttempts() {
	b.noteWho(i18n.New("The order of the last two attempts is unknown. To decide it, set their times or attempt in the course file",
		"无法确定最后两次提交的先后。要自己决定，请在课程文件里设置提交时间或 attempt"),
		func(g *Grade) bool { return g.student.UnknownOrder() && b.folder.chosen(g.student) == nil })
	b.noteWho(i18n.New("Graded with a teammate's submission", "按队友的提交评分"),
		func(g *Grade) bool { return g.attempt.Author() != nil && g.attempt.Author() != g.student })
	b.noteWho(i18n.New("Graded with the submission of a former team. If that team was a mistake, pass the download with the new list",
		"按以前小组的提交评分。如果原来的分组有误，请同时给出下载的文件和新名单"),
		func(g *Grade) bool { return g.restsOn(g.student.OfFormerTeam) })
	b.noteWho(i18n.New("Graded, although it is only a draft", "只是草稿，但仍然评了分"),
		func(g *Grade) bool { return g.student.Draft })
	b.noteAll(i18n.New("The worksheet shows a newer attempt, so download the submissions again", "评分表里有更新的提交，请重新下载提交"),
		b.who(func(g *Grade) bool { return g.student.Outdated }))
	b.noteWho(i18n.New("The last attempt has a new time, but the same code. If the download is older than the table, pass the new one with it",
		"最后一次提交的时间是新的，代码却没有变。如果下载的文件比表格旧，请同时给出新的下载文件和表格"),
		func(g *Grade) bool { return g.student.Redated() })
	b.noteWho(i18n.New(
		"Not graded, because the layout is unknown. Ask for another submission, set the student's points, or set folder and add --regrade",
		"无法识别目录结构，所以没有评分。请让学生重新提交，或为其设置 points，或设置 folder 并加上 --regrade"),
		func(g *Grade) bool { return g.Verdict == Ungraded && g.record.Unrecognized })
	b.noteWho(i18n.New("Graded without an attempt whose layout is unknown", "有一次提交的目录结构无法识别，没有计入"),
		func(g *Grade) bool {
			return !g.record.Unrecognized && slices.ContainsFunc(b.folder.candidates(g.student), func(a *roll.Attempt) bool {
				_, r := b.folder.entry(g.student, a)
				return r != nil && r.Unrecognized
			})
		})
	releases := make(map[string]bool)
	for _, g := range b.Students {
		if g.Verdict == Graded {
			releases[g.record.Spec.Go] = true
		}
	}
	if len(releases) > 1 {
		b.Notes = append(b.Notes, i18n.Sprintf("The results come from several Go releases: %s. To use one for everyone, add --regrade",
			"这些结果来自不同的 Go 版本：%s。要对所有人使用同一个版本，请加上 --regrade", few(slices.Sorted(maps.Keys(releases)))))
	}
}

// noteExceptions lists what the course file changes, and exceptions for nobody.
func (b *GradeBook) noteExceptions(c *Course) {
	if len(c.Tests.Drop) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests that don't count: %s",
			"不计分的测试：%s", strings.Join(c.Tests.Drop, ", ")))
	}
	if len(c.Tests.FullMarks) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests with full marks for everyone: %s",
			"所有人都得满分的测试：%s", strings.Join(c.Tests.FullMarks, ", ")))
	}
	if len(c.Tests.EnforceAdvice) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Tests in which advice costs points: %s",
			"建议也计分的测试：%s", strings.Join(c.Tests.EnforceAdvice, ", ")))
	}
	if c.Tests.Further == furtherAdvice {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"Only the tests that %s has too cost points. Further tests are advice",
			"只有 %s 也有的测试计分，额外的测试只作为建议", c.Profile))
	}
	if len(c.deadlines) > 0 {
		b.noteWho(i18n.New("attempt in the course file counts for all parts, also later ones. For one part, set attempts.PART",
			"课程文件里的 attempt 对所有部分生效，包括之后的部分。只针对一个部分时，请设置 attempts.PART"),
			func(g *Grade) bool {
				a := b.folder.chosen(g.student)
				forAllParts := a != nil && b.folder.choosesAll(g.student, a)
				return b.folder.chosenBy(g.student) != nil || forAllParts
			})
		b.noteAll(i18n.New("points in the course file replaces the total, so later parts add nothing. To add points, set adjust",
			"课程文件里的 points 会替换总分，之后的部分不再加分。要加分，请设置 adjust"),
			b.who(func(g *Grade) bool {
				return b.folder.rules[g.student] != nil && b.folder.rules[g.student].Points != nil
			}))
	}
	if nobody := b.folder.nobodys; len(nobody) > 0 {
		b.Notes = append(b.Notes, i18n.Sprintf(
			"The course file has exceptions for students who are not in the grade book: %s. Write the names as in grades.csv",
			"课程文件里有些例外情况的学生不在成绩册中：%s。请使用 grades.csv 里的名称", few(nobody)))
	}
}

// noteLateness says who loses points for lateness, and whose lateness can't be judged.
func (b *GradeBook) noteLateness(c *Course) {
	// With a deadline for each part, times matter even without a penalty: they decide which attempt counts.
	penalizes := c.hasDeadline() && (c.Late.PerDay != 0 || c.Late.MaxDays != 0)
	if len(c.deadlines) == 0 && !penalizes {
		return
	}
	b.noteWho(i18n.New("Late penalty", "迟交扣分"), func(g *Grade) bool { return g.penalized })
	b.noteWho(i18n.New("Marked as late, but the time in the class list is before the deadline", "标记为迟交，但学生名单里的时间早于截止时间"),
		func(g *Grade) bool { return g.Late && !g.Submitted.IsZero() && !g.Submitted.After(c.allDeadlines()[0]) })
	b.noteWho(i18n.New("A change of the clocks may decide about a late day, so set time_zone in the course file", "夏令时的切换可能影响迟交天数，请在课程文件里设置 time_zone"),
		func(g *Grade) bool {
			return c.zone == nil && g.LateDays > 0 && slices.ContainsFunc(g.dues, func(due time.Time) bool {
				shifted := g.Submitted.Add(time.Duration(offset(g.Submitted)-offset(due)) * time.Second)
				return otherSeason(due, g.Submitted) && c.late().Days(due, shifted) != c.late().Days(due, g.Submitted)
			})
		})
	b.noteAll(i18n.New("A table has a time that fits no attempt, so it is not used. Pass the table together with its download",
		"表格里的时间与任何一次提交都对不上，所以没有使用。请同时给出该表格和对应的下载文件"),
		b.who(func(g *Grade) bool { return g.student.StrayTime }))
	b.noteWho(i18n.New("The code and its time come from separate commands. To confirm that they belong together, pass both files at once",
		"代码和提交时间来自不同的命令。要确认它们对应，请同时给出这两个文件"),
		func(g *Grade) bool { return g.restsOn(func(a *roll.Attempt) bool { return a.Apart }) })

	// Canvas marks late files, which is enough if there is only one deadline.
	unmarked := func(a *roll.Attempt) bool { return a.System != lms.Canvas || len(c.deadlines) > 0 }
	undated := func(late bool) []string {
		return b.who(func(g *Grade) bool {
			if r := b.folder.rules[g.student]; r != nil && r.Points != nil {
				return false
			}
			return g.restsOn(func(a *roll.Attempt) bool {
				mayBeLate := late || unmarked(a)
				return a.When().IsZero() && a.Late == late && mayBeLate
			})
		})
	}
	advice := i18n.New("Pass the download together with a table of its times, or set submitted in the course file",
		"请同时给出下载的文件和写有提交时间的表格，或在课程文件里设置 submitted")
	if names := undated(true); names != nil {
		b.unresolved(i18n.Sprintf("Marked as late, but without a time, so there is no late penalty: %s. %s",
			"标记为迟交，但没有提交时间，所以没有扣分：%s。%s", strings.Join(names, ", "), advice))
	}
	if names := undated(false); names != nil {
		b.unresolved(i18n.Sprintf("Without a submission time, there is no late penalty: %s. %s",
			"没有提交时间，所以无法判断是否迟交：%s。%s", strings.Join(names, ", "), advice))
	}
}

// unresolved adds a note about grades that may be wrong.
func (b *GradeBook) unresolved(note i18n.Text) {
	b.Notes, b.Unresolved = append(b.Notes, note), append(b.Unresolved, note)
}
