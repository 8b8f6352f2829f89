package student

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// This file builds the messages that tell students which labs their checkout contains, and how to grade each lab. A
// checkout of the MIT course contains all labs, but a command grades only one lab at a time.

// isMapReduce reports whether an argument or a folder name refers to MIT's MapReduce lab, which raftlab can't grade.
func isMapReduce(name string) bool {
	return slices.Contains([]string{"mr", "mrapps", "mapreduce"}, strings.ToLower(name))
}

func noMapReduce() i18n.Text {
	return i18n.New("raftlab has no MapReduce lab. Use the course's own tests for it.",
		"raftlab 没有 MapReduce 实验，请使用课程自带的测试。")
}

// oldServerYear is the only year whose key/value server (lab 2) has Append and no versions. raftlab has no lab for it.
const oldServerYear = "6.5840-2024"

// oldServerPackage is the package of the key/value server of 2024. Students also pass this name to --lab.
const oldServerPackage = "kvsrv"

// oldServerTests are the course's tests for the key/value server of 2024.
var oldServerTests = []string{
	"TestBasic2", "TestConcurrent2", "TestUnreliable2", "TestUnreliableOneKey2",
	"TestMemGet2", "TestMemPut2", "TestMemAppend2", "TestMemPutMany", "TestMemGetMany",
}

func noOldServer() i18n.Text {
	return i18n.New("raftlab doesn't test the key/value server of 2024 (lab 2). Use the course's own tests for it.",
		"raftlab 不测试 2024 年的键值服务器（实验 2），请使用课程自带的测试。")
}

// asksForOldServer reports whether a command line refers to the key/value server of 2024. Its parameters are the value
// of --lab, the arguments other than folders, and the value of --run.
func (co *checkout) asksForOldServer(lab string, words []string, run string) bool {
	if lab != "" {
		words, run = []string{lab}, ""
	} else if len(words) == 0 && run == "" && folderName(co.dir) == oldServerPackage {
		words = []string{oldServerPackage}
	}
	byName := slices.ContainsFunc(words, func(word string) bool {
		return slices.Contains([]string{"2", "lab2", oldServerPackage}, word) || slices.Contains(oldServerTests, word)
	})
	match, err := regexp.Compile("(?i)" + run)
	byTest := run != "" && err == nil && slices.ContainsFunc(oldServerTests, match.MatchString)
	if (!byName && !byTest) || co.Year() == nil || co.Year().Name != oldServerYear {
		return false
	}

	// A lab that can be graded comes first. For example, --run Basic also matches tests of Raft.
	return !slices.ContainsFunc(co.Labs, func(l *courselabs.CheckoutLab) bool {
		fits := l.Name == oldServerPackage || (!byName && grader.Spec{Match: match}.Check(l.Open()) == nil)
		return fits && l.Edition() != nil
	})
}

// errWithLabs returns an error with the given message. For a checkout of the MIT course, it appends a table of the
// checkout's labs.
func (co *checkout) errWithLabs(why i18n.Text) error {
	year := co.Year()
	if year == nil {
		return i18n.Errorf("%v", "%v", why)
	}

	table := co.labTable(co.Has)
	switch why {
	case noMapReduce():
	case noOldServer():
		old := co.labNamed(oldServerPackage)
		table = co.labTable(func(l *courselabs.CheckoutLab) bool { return l != old && co.Has(l) })
	default:
		table = i18n.Sprintf("%v\n%v", "%v\n%v", table, noMapReduce())
	}
	return i18n.Errorf("%v\n\nThe labs in this checkout of %s:%v", "%v\n\n这份 %s 代码中的实验：%v", why, year.Name, table)
}

// labTable formats a table of the labs for which isListed returns true. Each row starts with a line break, and
// shows the command that grades the lab, the title, and MIT's names for the parts.
func (co *checkout) labTable(isListed func(*courselabs.CheckoutLab) bool) i18n.Text {
	present := slices.DeleteFunc(slices.Clone(co.Labs), func(l *courselabs.CheckoutLab) bool { return !isListed(l) })
	slices.SortStableFunc(present, func(a, b *courselabs.CheckoutLab) int { return courselabs.Compare(a.Open(), b.Open(), co.Year()) })

	width := 0
	for _, l := range present {
		width = max(width, len(co.command(l)+co.langFlag))
	}

	var table i18n.Text
	for _, l := range present {
		title := l.Open().Title
		if parts := courselabs.PartNames(l.Open(), co.Year()); len(parts) > 0 {
			title = i18n.Sprintf("%v (%s)", "%v（%s）", title, strings.Join(parts, " "))
		}
		command := fmt.Sprintf("\n  %-*s  ", width, co.command(l)+co.langFlag)
		table = table.Add(i18n.Verbatim(command)).Add(title)
	}
	return table
}

// command returns the command that grades a whole lab.
func (co *checkout) command(l *courselabs.CheckoutLab) string {
	command := "grade --lab " + l.Name
	if co.editionFlag != "" {
		command += " --edition " + co.editionFlag
	}
	if co.dir != "." {
		command += " " + shell.Quote(folderArg(l.Open(), co.archive.userPath(co.dir)))
	}
	return command
}

// otherLabsNote lists the labs in the folder that were not graded, or returns "". It follows a pass, so that the student
// doesn't assume that the other labs have passed too.
func (c *Commands) otherLabsNote(choice *labChoice) string {
	co := choice.checkout
	switch {
	case !choice.byFolder:
		return ""
	case co.Enclosing != nil:
		return c.nestedLabsNote(co)
	case len(co.parents) > 0:
		return ""
	}

	// In a learner's folder, the package kvsrv only serves shardkv, and isn't listed.
	table := co.labTable(func(l *courselabs.CheckoutLab) bool {
		return l.Name != choice.lab.Name && (co.IsAdded(l) || (co.Year() != nil && co.Has(l)))
	})
	if table.IsZero() {
		return ""
	}
	return c.Tr("\nThe other labs in this folder were not graded:%v\n", "\n这个文件夹中的其他实验没有评分：%v\n", table)
}

// nestedLabsNote lists the subfolders that belong to another lab, such as MIT's kvsrv1/lock.
func (c *Commands) nestedLabsNote(co *checkout) (note string) {
	entries, _ := os.ReadDir(co.dir) // the folder was just graded, so it is readable
	for _, e := range entries {
		below := filepath.Join(co.dir, e.Name())
		if l := co.ServiceIn(below); l == nil || l == co.Enclosing {
			continue
		}

		below = co.archive.userPath(below)
		if !strings.ContainsRune(below, filepath.Separator) {
			below = "." + string(filepath.Separator) + below // without ./, it could be taken for a part's name
		}
		note += c.Tr("\n%s belongs to another lab. To grade it: grade %s\n", "\n%s 属于另一个实验。要评它：grade %s\n",
			below, shell.Quote(below)+co.langFlag)
	}
	return note
}
