package student

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
)

// This file tells students which labs their checkout has, and how to grade them.

// isMapReduce reports whether a word or a folder's name stands for the course's first lab.
func isMapReduce(name string) bool {
	return slices.Contains([]string{"mr", "mrapps", "mapreduce"}, strings.ToLower(name))
}

func noMapReduce() i18n.Text {
	return i18n.New("raftlab has no MapReduce lab. Use the course's own tests for it.",
		"raftlab 没有 MapReduce 实验，请使用课程自带的测试。")
}

// errWithLabs returns an error that, in a checkout of the course, goes on with the year's labs.
func (co *checkout) errWithLabs(why i18n.Text) error {
	year := co.year()
	if year == nil {
		return i18n.Errorf("%v", "%v", why)
	}

	table := co.labTable(nil)
	if why != noMapReduce() {
		table = i18n.Sprintf("%v\n%v", "%v\n%v", table, noMapReduce())
	}
	return i18n.Errorf("%v\n\nThe labs in this checkout of %s:%v", "%v\n\n这份 %s 代码中的实验：%v", why, year.Name, table)
}

// labTable returns a row for each lab in the checkout but one, with its command, its title and the course's names
// of its parts. Each row begins with a line break.
func (co *checkout) labTable(except *checkoutLab) i18n.Text {
	present := slices.DeleteFunc(slices.Clone(co.labs), func(l *checkoutLab) bool { return l == except || !co.has(l) })
	// This is the course's order: labs without numbered parts come first, and a lock after its server.
	slices.SortStableFunc(present, func(a, b *checkoutLab) int {
		if order := slices.Compare(a.courseParts(co.year()), b.courseParts(co.year())); order != 0 {
			return order
		}
		return len(a.Packages) - len(b.Packages)
	})

	width := 0
	for _, l := range present {
		width = max(width, len(co.command(l)))
	}

	var table i18n.Text
	for _, l := range present {
		title := l.Title
		if parts := l.courseParts(co.year()); len(parts) > 0 {
			title = i18n.Sprintf("%v (%s)", "%v（%s）", title, strings.Join(parts, " "))
		}
		command := fmt.Sprintf("\n  %-*s  ", width, co.command(l))
		table = table.Add(i18n.Verbatim(command)).Add(title)
	}
	return table
}

// command returns the command that grades a whole lab.
func (co *checkout) command(l *checkoutLab) string {
	command := "grade --lab " + l.Name
	if co.editionFlag != "" {
		command += " --edition " + co.editionFlag
	}
	if co.dir != "." {
		command += " " + cli.Quote(co.dir)
	}
	return command
}

// courseParts returns the course's names of the lab's parts, such as 4A and 4B. year may be nil.
func (l *checkoutLab) courseParts(year *submission.Edition) []string {
	if year == nil {
		return nil
	}

	var names []string
	for _, p := range l.Parts {
		if !slices.ContainsFunc(p.Requires, func(name string) bool { return slices.Contains(year.Lacks, name) }) {
			names = append(names, aliasesIn(p, year)...)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !hasLabNumber(name) })
	slices.Sort(names)
	return slices.Compact(names)
}

func labNames(labs []*checkoutLab) string {
	var names []string
	for _, l := range labs {
		names = append(names, l.Name)
	}
	return strings.Join(names, ", ")
}

// noteOnSkeletonLabs names the other labs in a folder from grade init, if a service is chosen there.
func (co *checkout) noteOnSkeletonLabs(chosen *checkoutLab) i18n.Text {
	i := slices.Index(co.skeletonLabs, chosen)
	if i < 0 || len(co.skeletonLabs) == 1 || chosen == co.raft() || co.enclosing != nil {
		return i18n.Text{}
	}
	return i18n.Sprintf("Grading the lab %s because of the folder's contents. To grade %s, use --lab",
		"根据文件夹的内容，按实验 %s 评分。要评 %s，请使用 --lab", chosen.Name, labNames(slices.Concat(co.skeletonLabs[:i], co.skeletonLabs[i+1:])))
}

// noteUngraded follows a pass. It names the labs below the folder that the pass says nothing about.
func (c *Commands) noteUngraded(choice *labChoice) {
	if choice == nil || !choice.byFolder || c.JSON {
		return
	}

	co := choice.checkout
	if co.enclosing != nil {
		c.noteNestedLabs(co)
		return
	}
	if co.year() == nil || len(co.parents) > 0 {
		return
	}
	if table := co.labTable(co.defaultLab()); !table.IsZero() {
		c.Note("\nThe other labs in this checkout were not graded:%v\n", "\n这份代码中的其他实验没有评分：%v\n", table)
	}
}

// noteNestedLabs names the subfolders that another lab grades, such as the lock of the course's key/value server.
func (c *Commands) noteNestedLabs(co *checkout) {
	entries, _ := os.ReadDir(co.dir) // it has just been graded
	for _, e := range entries {
		below := filepath.Join(co.dir, e.Name())
		if l := co.serviceIn(below); l == nil || l == co.enclosing {
			continue
		}

		if !strings.ContainsRune(below, filepath.Separator) {
			below = "." + string(filepath.Separator) + below // it may also be the name of a part
		}
		c.Note("\n%s belongs to another lab. To grade it: grade %s\n", "\n%s 属于另一个实验。要评它：grade %s\n", below, cli.Quote(below))
	}
}
