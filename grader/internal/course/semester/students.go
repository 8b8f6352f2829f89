package semester

// This file handles students who leave the course, or whose data is erased.

import (
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// These are the header and the cells of the roster's column "dropped", normalized with table.Fold.
var (
	isDroppedColumn = regexp.MustCompile(`^(dropp?ed|已?退课)$`).MatchString
	isYes           = regexp.MustCompile(`^(yes|y|x|true|1|dropped|是|已?退课)$`).MatchString
	isNo            = regexp.MustCompile(`^(no|n|false|0|否)$`).MatchString
)

// EnrolledRows returns the rows of a roster that aren't marked in the column "dropped".
func EnrolledRows(roster *table.Table) ([]table.Row, error) {
	column := slices.IndexFunc(roster.Header, func(name string) bool { return isDroppedColumn(table.Fold(name)) })
	if column < 0 {
		return roster.Rows, nil
	}

	var rows []table.Row
	for _, row := range roster.Rows {
		// table.Fold would turn a check mark into an empty cell.
		switch cell := table.Clean(row.Cells[column]); {
		case cell == "", cell == "-", isNo(table.Fold(cell)):
			rows = append(rows, row)
		case !isYes(table.Fold(cell)):
			return nil, i18n.Errorf(`line %d: expected "yes", "no" or nothing in the column %q, found %q`,
				`第 %d 行：列 %q 里应为 "yes"、"no" 或留空，实为 %q`, row.Line, roster.Header[column], cell)
		}
	}
	return rows, nil
}

// ErasingSteps explains how to erase the student with an ID from the course in dir.
func ErasingSteps(id, dir string, withQueue bool) i18n.Text {
	return i18n.Sprintf(`the course's files still name %s, and grade never edits them. To erase the student:
  1. Delete the student from the roster in %s, and from every download, table and %s there.
     If teammates share a submission, save it under a teammate's name.
  2. Run this command again with --erase %[6]s. It deletes the student's entries in %[4]s,
     and all code and gradings that grade has stored, unless the code is still in a download.
%v`, `课程的文件里仍有 %s，而 grade 从不修改这些文件。要抹除该学生：
  1. 从 %s 的学生名单，以及其中所有的下载文件、表格和 %s 里删除该学生。
     如果提交是与队友共有的，请改用队友的名称保存。
  2. 用 --erase %[6]s 再运行一次这条命令。它会删除 %[4]s 里该学生的条目，以及 grade 保存的、已不在任何下载文件里的代码及其评分记录。
%v`, id, Name(dir), CourseFile, HistoryFile, RemainingCopies(withQueue), shell.Quote(id))
}

// RemainingCopies lists the places that an erasure can't reach. withQueue is set if the erasure includes a queue.
func RemainingCopies(withQueue bool) i18n.Text {
	text := i18n.New(
		"grade can't reach other copies of the course or its results, such as clones, backups and artifacts in CI. "+
			"If the course is in Git, its history still has the data, so rewrite the history, or start a new repository.",
		"grade 无法触及课程及其结果的其他副本，例如克隆、备份和 CI 的产物。"+
			"如果课程保存在 Git 里，历史记录中仍有这些数据，请改写历史或新建一个仓库。")
	if withQueue {
		return text
	}
	return text.Add(i18n.New(
		" Unless the erasure runs with --queue, a queue's server keeps code and results for 30 days.",
		"如果抹除时没有加上 --queue，队列的服务器会把代码和结果保留 30 天。"))
}
