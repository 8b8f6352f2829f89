package instructor

// This file prints the answer of "grade batch verify". An instructor with an appeal first needs to know whether the
// grade is the same, so that comes before the releases and the runs.

import (
	"fmt"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// printVerification prints v. `arguments` are those with which another release of grade would verify the same result.
func (c *Commands) printVerification(v *batch.Verification, arguments string) {
	switch {
	case v.Answer == batch.Identical:
		c.Print("Identical: every trace hash agrees (%s).\n", "完全相同：每个轨迹哈希都一致（%s）。\n", v.Is)
	case v.Answer == batch.SameGrade:
		c.Print("Same grade: each test has the same verdict and points, %g of %g in all.\n",
			"成绩相同：每项测试的结论和分数都一致，共 %g 分（满分 %g）。\n", v.Regraded.Points, v.Regraded.Max)
	case v.Stored == v.Regraded:
		c.Print("Another grade: the tests add up to the same %g of %g points, but the differences below can change the grade.\n",
			"成绩不同：各项测试的总分同为 %g 分（满分 %g），但下列不同之处可能改变成绩。\n", v.Stored.Points, v.Stored.Max)
	default:
		c.Print("Another grade: the result says %g of %g points. Graded again, the code earns %g of %g.\n",
			"成绩不同：结果里是 %g 分（满分 %g），重新评分得到 %g 分（满分 %g）。\n",
			v.Stored.Points, v.Stored.Max, v.Regraded.Points, v.Regraded.Max)
	}
	if v.Left > 0 {
		c.Print("%d tests are not in the result, so they were not compared.\n",
			"结果里没有另外 %d 项测试，所以没有比较。\n", v.Left)
	}
	if v.UnconfirmedTotal {
		c.Print("The total with hidden tests is not confirmed, because the result doesn't name these tests.\n"+
			"To get the true total, grade the code with --course.\n",
			"结果里没有写明哪些测试被隐藏，所以含隐藏测试的总分未经确认。\n要得到真实的总分，请用 --course 为这份代码评分。\n")
	}
	if v.Answer == batch.Identical && !v.ComparedTexts {
		c.Print("Explanations and other texts were not compared. That needs a batch's result with the same versions and tests.\n",
			"没有比较解释等文字。只有批次保存的结果，在版本和测试都相同时，才会比较这些文字。\n")
	}

	c.printDifferences(v)
	if len(v.Other) > 0 {
		c.Print("\nThese versions differ:\n\n", "\n以下版本不同：\n\n")
		c.printList(v.Other)
	}
	if v.Releases != nil {
		c.printReleases(v, arguments)
	}
}

func (c *Commands) printDifferences(v *batch.Verification) {
	if len(v.ChangedTests) > 0 {
		c.Print("\nTests with another verdict:\n\n", "\n结论不同的测试：\n\n")
	}
	for _, t := range v.ChangedTests {
		c.Print("  %s: %s in the result, %s now\n", "  %s：结果里是%s，现在是%s\n",
			session.Printable(t.Name), c.statusName(t.Was), c.statusName(t.Is))
	}

	others := v.Differences[len(v.ChangedTests):]
	switch {
	case len(others) == 0:
		return
	case v.Answer == batch.SameGrade:
		c.Print("\nBut the result was edited, or belongs to other code or tests:\n\n",
			"\n但是这个结果被改动过，或者属于别的代码或测试：\n\n")
	default:
		c.Print("\nDifferences:\n\n", "\n不同之处：\n\n")
	}
	c.printList(others)
}

func (c *Commands) statusName(s grader.Status) string {
	switch s {
	case grader.Passed:
		return c.Tr("passed", "通过")
	case grader.Failed:
		return c.Tr("failed", "失败")
	case grader.Skipped:
		return c.Tr("skipped", "跳过")
	case grader.NotGraded:
		return c.Tr("not graded", "未评分")
	}
	return session.Printable(string(s))
}

// printReleases explains what another release means for the answer, and how to get the recorded one.
func (c *Commands) printReleases(v *batch.Verification, arguments string) {
	if v.Answer == batch.AnotherGrade {
		c.Print("\nWith another release, a seed gives other runs, which can show or hide a rare bug. But a forger can name\n"+
			"any release too. Trust the result only if the recorded releases confirm it.\n",
			"\n版本不同时，同一个种子会产生不同的运行，罕见的缺陷可能因此显现或隐藏。但伪造者也可以随意填写版本。\n"+
				"只有经记录的版本确认之后，才能相信这个结果。\n")
	} else {
		c.Print("\nWith another release, a seed gives other runs, so the runs and the explanations were not compared.\n",
			"\n版本不同时，同一个种子会产生不同的运行，所以没有比较运行和解释。\n")
	}

	if len(v.Releases.Setup) == 0 {
		c.Print("The result names no published release or commit, so only the machine that graded can repeat its runs.\n",
			"结果里的版本不是已发布的版本或提交，所以只有当时评分的机器才能重现这些运行。\n")
		return
	}
	c.Print("To repeat the same runs, use the recorded releases in a new terminal:\n\n",
		"要重现相同的运行，请在新的终端里使用记录的版本：\n\n")
	c.printList(append(v.Releases.Setup, v.Releases.Command+" "+arguments))
}

// printList prints up to 20 indented lines.
func (c *Commands) printList(lines []string) {
	const most = 20
	for _, line := range lines[:min(most, len(lines))] {
		fmt.Fprintf(c.Stdout, "  %s\n", session.Printable(line))
	}
	if len(lines) > most {
		c.Print("  and %d more, which --json lists\n", "  还有 %d 处，见 --json\n", len(lines)-most)
	}
}
