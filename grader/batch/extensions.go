package batch

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roll"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// extends reports whether an extension that names no part moves a deadline. It moves the last one before it.
func (c *Course) extends(due, until time.Time) bool {
	return !due.IsZero() && until.After(due) &&
		!slices.ContainsFunc(c.allDeadlines(), func(t time.Time) bool { return t.After(due) && t.Before(until) })
}

// dueFor returns a team's deadline for a part, which is the latest one of its members.
func (f *folder) dueFor(team []*roll.Student, p *script.Part) (latest time.Time) {
	regular := f.course.deadline(p)
	for _, s := range team {
		set := f.setDue(s, p)
		if latest = later(latest, cmp.Or(set, regular)); set.IsZero() || set.After(regular) { // otherwise it takes them back
			for _, g := range f.course.grants(s, regular) {
				latest = later(latest, g.until)
			}
		}
	}
	return latest
}

// setDue returns the deadline that the course file sets for a student and a part, or zero.
func (f *folder) setDue(s *roll.Student, p *script.Part) (due time.Time) {
	c, r := f.course, f.rules[s]
	if r == nil {
		return due
	}
	if len(c.deadlines) == 0 || c.extends(c.deadline(p), r.due) {
		due = r.due
	}
	return cmp.Or(ofPart(r.deadlines, p), due)
}

// A grant is the extension that one table gives a student for a deadline.
type grant struct {
	until  time.Time
	shown  bool // the table still has it
	lapsed bool // its cell is empty by now
}

// grants returns the extensions of a student for a deadline, at most one from each table.
//
// A table has one extension for each student. So with several deadlines, the next extension leaves that of
// an earlier part alone, and so does an empty cell after the student has submitted again.
func (c *Course) grants(s *roll.Student, regular time.Time) []grant {
	all := make(map[string]grant)
	for _, e := range s.Extensions {
		t, _ := c.place(e.Until)
		takenBack := !e.Resubmitted && t.Before(all[e.From].until)
		switch {
		case c.extends(regular, t):
			if replacesOtherTables(e) {
				clear(all)
			}
			all[e.From] = grant{until: t, shown: true}
		case !all[e.From].shown: // the table has no extension for this deadline that it could take back
		case len(c.deadlines) == 0 || takenBack:
			delete(all, e.From)
		default:
			all[e.From] = grant{until: all[e.From].until, lapsed: t.IsZero()}
		}
	}
	var list []grant
	for _, from := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[from])
	}
	return list
}

// noteExtensions names the extensions that may not do what the instructor meant.
func (b *GradeBook) noteExtensions(lab *grader.Lab) {
	f, c := b.folder, b.folder.course
	anyPart := func(applies func(*script.Part) bool) bool { return slices.ContainsFunc(lab.Parts, applies) }
	b.noteAll(i18n.New("An extension in a table moves no deadline, so it is not used", "表格里的延期没有推迟任何截止时间，所以没有使用"),
		b.who(func(g *Grade) bool {
			all := g.student.Extensions
			if len(all) == 0 || all[len(all)-1].Until.IsZero() {
				return false
			}
			until, _ := c.place(all[len(all)-1].Until)
			return !c.hasDeadline() || until.Before(c.allDeadlines()[0])
		}))
	b.noteAll(i18n.New("An extension is no longer in its table, but still counts for an earlier part. To take it back, set deadlines.PART to the regular deadline",
		"表格里已经没有这次延期，但它对之前的部分仍然有效。要取消，请把 deadlines.PART 设为原来的截止时间"),
		b.who(func(g *Grade) bool {
			return g.student.Extensions != nil && anyPart(func(p *script.Part) bool {
				lapsed := slices.ContainsFunc(c.grants(g.student, c.deadline(p)), func(x grant) bool { return x.lapsed })
				return lapsed && f.setDue(g.student, p).IsZero()
			})
		}))
	b.noteAll(i18n.New("There are several extensions for one deadline, and the longest one counts", "同一个截止时间有多个延期，以最长的为准"),
		b.who(func(g *Grade) bool {
			return g.student.Extensions != nil && anyPart(func(p *script.Part) bool {
				set, due := f.setDue(g.student, p), f.dueFor([]*roll.Student{g.student}, p)
				setIsShorter := !set.IsZero() && set.Before(due)
				isShorter := func(x grant) bool { return x.until.Before(due) }
				return setIsShorter || slices.ContainsFunc(c.grants(g.student, c.deadline(p)), isShorter)
			})
		}))
	b.noteWho(i18n.New("A teammate's extension doesn't count for a part that they did in different teams. To let it count, set deadlines.PART for the student",
		"两人做某个部分时不在同一个小组，所以队友在该部分的延期不生效。要让它生效，请为该学生设置 deadlines.PART"),
		func(g *Grade) bool {
			return len(c.deadlines) > 0 && slices.ContainsFunc(g.student.Attempts, func(a *roll.Attempt) bool {
				at, _ := c.place(a.When())
				return len(a.Team) > 1 && anyPart(func(p *script.Part) bool {
					return !at.After(f.dueFor(a.Team, p)) && at.After(f.dueOf(g.student, a, p))
				})
			})
		})
	for _, g := range b.Students {
		if len(c.deadlines) > 0 && !g.Extension.IsZero() {
			b.noteUnmoved(g)
		}
	}
}

// noteUnmoved adds a note if an attempt with an extension for one part would also earn points for an earlier
// part, whose deadline nobody has decided about.
func (b *GradeBook) noteUnmoved(g *Grade) {
	f, c := b.folder, b.folder.course
	part := func(name string) *script.Part {
		return g.lab.Parts[slices.IndexFunc(g.lab.Parts, func(p *script.Part) bool { return p.Name == name })]
	}
	for _, moved := range g.counted {
		a, p := moved.attempt, part(moved.name)
		if a == nil || !f.dueOf(g.student, a, p).After(c.deadline(p)) {
			continue
		}
		named := func(p *script.Part) bool {
			return slices.ContainsFunc(a.Team, func(s *roll.Student) bool { return f.rules[s] != nil && !ofPart(f.rules[s].deadlines, p).IsZero() })
		}
		tests := b.score(g.student, a).Tests
		for _, earlier := range g.counted {
			q := part(earlier.name)
			at, _ := c.place(a.When())
			decided := named(p) || named(q)
			dueEarlier := c.deadline(q).Before(c.deadline(p))
			if decided || !dueEarlier || c.late().Days(f.dueOf(g.student, a, q), at) == 0 {
				continue
			}
			had, _ := c.capped(g.Tests, []string{q.Name})
			could, _ := c.capped(tests, []string{q.Name})
			countsWithPenalty := earlier.attempt == a && could > earlier.points.Unfree
			if could > had || countsWithPenalty {
				b.Notes = append(b.Notes, i18n.Sprintf(
					"The extension of %s moves only the deadline of %s, so the attempt is still late for %s. To move that deadline too, set deadlines.%[3]s in the course file",
					"%s 的延期只推迟 %s 的截止时间，所以这次提交对 %s 仍算迟交。要一并推迟，请在课程文件里设置 deadlines.%[3]s", g.ID, p.Name, q.Name))
			}
		}
	}
}
