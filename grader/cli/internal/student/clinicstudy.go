package student

// This file implements the first half of grade clinic, which leads the learner through the clinic's method, and the
// hints for the repair.

import (
	"bufio"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/casestudy"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/report"
)

// studyCase asks for the broken property and the first forbidden event, and then shows the code that ran. If the input
// ends, it gives the answers itself.
func (c *Commands) studyCase(k *clinic.Case, study *casestudy.Study, input *bufio.Scanner) error {
	c.printParagraph(k.Title.In(c.Lang))
	c.printParagraph(k.Story.In(c.Lang))
	c.printParagraph(c.Tr(
		"To find a bug in Raft, name the broken property, find the first forbidden event, and read the code that ran.",
		"查找 Raft 的错误分三步：说出被破坏的性质，找到第一个违规事件，再读当时执行的代码。"))

	if err := c.askForProperty(k, study, input); err != nil {
		return err
	}
	if err := c.askForEvent(k, study, input); err != nil {
		return err
	}

	c.Report(c.Stdout, report.Options{}).Text("", c.Tr(
		"The function with the bug ran in that event. These are its executed lines, with their values.",
		"有错误的函数在那个事件里执行过。下面是它执行的各行，以及当时的值。"))
	part, test, _ := strings.Cut(k.Test, "/")
	c.Report(c.Stdout, report.Options{}).Failure(&grader.TestResult{Part: part, Name: test, Failure: study.Failure()})
	return nil
}

func (c *Commands) askForProperty(k *clinic.Case, study *casestudy.Study, input *bufio.Scanner) error {
	properties, err := clinic.Properties()
	if err != nil {
		return err
	}
	names := slices.Sorted(slices.Values(append([]string{k.Property}, k.Others...)))
	var meanings []string
	for _, name := range names {
		meanings = append(meanings, plainText(properties[name].In(c.Lang)))
	}

	// A terminal has no player in which to watch the run.
	c.printParagraph(c.Tr("The run ends like this: %v", "这次运行的结局：%v", study.Ending))
	c.printParagraph(c.Tr("To see the whole run as a log, type \"log\" at any question.",
		"要查看整次运行的日志，可以在任何问题下输入 log。"))
	c.printNumbered(c.Tr("Which property breaks?", "哪条性质被破坏了？"), meanings)
	right := slices.Index(names, k.Property)
	for {
		answer, err := c.promptInCase(k, input, c.Tr("Number: ", "编号："), strconv.Itoa(right+1))
		if err != nil {
			return err
		}
		switch i, ok := c.parseChoice(answer, len(names)); {
		case !ok:
		case i == right:
			c.printParagraph(c.Tr("Right.", "对。"))
			return nil
		default:
			c.printParagraph(c.Tr("No. The test did not fail because of this property.", "不对。测试失败不是因为这条性质。"))
		}
	}
}

// askForEvent lets the learner look at events by their numbers. Only a further "y" submits an event as the answer.
func (c *Commands) askForEvent(k *clinic.Case, study *casestudy.Study, input *bufio.Scanner) error {
	var rows []string
	for _, e := range study.Events {
		rows = append(rows, fmt.Sprintf("%5.0f ms  %s", float64(e.Time)/1e6, e.What.In(c.Lang)))
	}
	c.printNumbered(c.Tr("Which of these events is the first that Raft forbids?", "下面这些事件里，哪一个最先违反了 Raft 的规则？"), rows)

	open := -1
	for {
		question := c.Tr("Number of an event to look at: ", "要查看的事件编号：")
		if open >= 0 {
			question = c.Tr("Type y to choose event %d, or another number: ", "输入 y 选择事件 %d，或者输入别的编号：", open+1)
		}
		solution := strconv.Itoa(study.Answer + 1)
		if open == study.Answer {
			solution = "y"
		}

		answer, err := c.promptInCase(k, input, question, solution)
		if err != nil {
			return err
		}
		isChosen := open >= 0 && (answer == "y" || answer == "yes")
		switch {
		case isChosen && open == study.Answer:
			c.printParagraph(c.Tr("Right. ", "对。") + plainText(study.Events[open].Response.In(c.Lang)))
			return nil
		case isChosen:
			c.printParagraph(c.Tr("No. ", "不对。") + study.Events[open].Response.In(c.Lang))
			open = -1
		default:
			if i, ok := c.parseChoice(answer, len(rows)); ok {
				open = i
				c.printEvent(study.Events[i])
			}
		}
	}
}

func (c *Commands) printEvent(e casestudy.Event) {
	r := c.Report(c.Stdout, report.Options{})
	r.Text("", e.What.In(c.Lang))
	for _, fact := range e.Facts {
		r.Text("  - ", fact.In(c.Lang))
	}
	fmt.Fprintln(c.Stdout)
}

// promptInCase is like prompt. If the learner asks for the log of the case's run, it shows that log and asks again.
func (c *Commands) promptInCase(k *clinic.Case, input *bufio.Scanner, question, solution string) (string, error) {
	for {
		answer := c.prompt(input, question, solution)
		if answer != "log" {
			return answer, nil
		}
		if err := c.printCaseLog(k); err != nil {
			return "", err
		}
		fmt.Fprintln(c.Stdout)
	}
}

// prompt returns the learner's next line in lower case. If the input has ended, it prints and returns `solution`.
func (c *Commands) prompt(input *bufio.Scanner, question, solution string) string {
	fmt.Fprint(c.Stdout, question)
	if !input.Scan() {
		fmt.Fprintln(c.Stdout, solution)
		return solution
	}
	return strings.ToLower(strings.TrimSpace(input.Text()))
}

// parseChoice converts a number from 1 to `count` into an index. For any other answer, it says what it expects.
func (c *Commands) parseChoice(answer string, count int) (index int, ok bool) {
	n, err := strconv.Atoi(answer)
	if err != nil || n < 1 || n > count {
		c.Print("Type a number from 1 to %d.\n", "请输入 1 到 %d 之间的数。\n", count)
		return 0, false
	}
	return n - 1, true
}

// printNumbered writes a title, numbered lines and an empty line.
func (c *Commands) printNumbered(title string, lines []string) {
	r := c.Report(c.Stdout, report.Options{})
	r.Text("", title)
	for i, s := range lines {
		r.Text(fmt.Sprintf("%3d  ", i+1), s)
	}
	fmt.Fprintln(c.Stdout)
}

// printCaseHints writes the hints that --hints asks for, and the command for the next one.
func (c *Commands) printCaseHints(f *clinicFlags, k *clinic.Case, study *casestudy.Study) {
	for i, hint := range study.Hints[:min(f.caseHints, len(study.Hints))] {
		c.printParagraph(c.Tr("Hint %d for this case: ", "本病例的提示 %d：", i+1) + plainText(hint.In(c.Lang)))
	}
	if f.caseHints <= len(study.Hints) {
		c.Print("For a hint: %s --hints %d\n", "查看提示：%s --hints %d\n", f.show.Replay(nil, 0), f.caseHints+1)
		return
	}

	c.printParagraph(c.Tr("The last hint: one of three changes repairs these lines.", "最后一个提示：三种改法中有一种能修好下面这几行。"))
	fmt.Fprintf(c.Stdout, "%s\n\n", k.Broken)
	for i, fix := range k.Fixes {
		c.Print("Change %d:\n%s\n\n", "改法 %d：\n%s\n\n", i+1, fix.Code)
	}
}
