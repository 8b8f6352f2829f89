package export

import (
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/raftlab/raftlab/internal/wording"
)

// maxMarkdown is the maximum size of one student's feedback, in bytes.
const maxMarkdown = 4 << 20

// WriteMarkdown writes the grading results in s as feedback for the student, in the Markdown of GitHub and GitLab. It
// counts hidden tests but doesn't name them.
func WriteMarkdown(w io.Writer, s *Sheet) error { return s.writeMarkdown(w, maxMarkdown) }

// writeMarkdown is like WriteMarkdown, but writes at most `room` bytes.
func (s *Sheet) writeMarkdown(w io.Writer, room int) error {
	p := &limitedPage{maxBytes: room, truncationNote: "\n" + tooLong.In(s.Lang) + "\n"}
	p.put("# " + escapeMarkdown(s.feedbackHeading()) + "\n\n")

	if s.Excused {
		p.put("**" + ExcusedNotice().In(s.Lang) + "**\n\n")
	} else if s.State != Ungraded {
		p.put("**" + s.formatScore() + "**")
		if s.LateDays > 0 {
			p.put(" (" + LateDeduction(s.Points, s.LateDays).In(s.Lang) + ")")
		}
		p.put("\n\n")
		for _, step := range s.Steps {
			p.put(escapeMarkdown(step) + "\n\n")
		}
	}
	if s.State != Graded {
		p.put("**" + escapeMarkdown(s.Verdict) + "**\n\n" + codeBlock(s.Why))
		return p.write(w)
	}

	if s.hasUnlistedBuildError() {
		p.put(codeBlock(s.Why) + "\n")
	}
	s.writeParts(p)

	// Only the first problem is explained in full.
	failures := s.failures()
	if len(failures) > 0 {
		first := failures[0].tests[0]
		p.put("\n## " + escapeMarkdown(first.ID()) + "\n\n")
		p.put(first.formatFailure())
		if n := len(failures[0].tests); n > 1 {
			p.put("\n" + wording.SameWay(n, formatTestList(failures[0].tests, s.Lang)).In(s.Lang) + "\n")
		}
	}
	if len(failures) > 1 {
		p.put("\n## " + s.tr("Other failures", "其他失败") + "\n\n")
		p.put(tableRow(s.tr("Failure", "失败"), testsHeading.In(s.Lang)) + tableRow(":--", ":--"))
		for _, other := range failures[1:] {
			p.put(tableRow(escapeMarkdown(other.summary), formatTestList(other.tests, s.Lang)))
		}
	}

	if races := s.formatRaces(); races != "" {
		p.put("\n" + codeBlock(strings.Trim(races, "\n")))
	}
	s.writeAdvice(p)

	if len(s.Facts) > 0 {
		summary := s.tr("Details for repeating this result", "用于重现这个结果的信息")
		facts := "\n<details><summary>" + html.EscapeString(summary) + "</summary>\n\n" +
			tableRow("", "") + tableRow(":--", ":--")
		for _, f := range s.Facts {
			facts += tableRow(escapeMarkdown(f.Name), escapeMarkdown(f.Value))
		}
		p.put(facts + "\n</details>\n")
	}
	return p.write(w)
}

func (s *Sheet) feedbackHeading() string {
	if s.Student == "" {
		return s.tr("Feedback", "评分反馈")
	}
	return s.tr("Feedback for %s", "%s 的评分反馈", s.Student)
}

// formatFailure returns the explanation of t's failure as Markdown.
func (t *Test) formatFailure() string { return codeBlock(t.storyWithoutTitle()) }

// storyWithoutTitle returns t.Story for a caller that writes its own heading.
func (t *Test) storyWithoutTitle() string {
	story := strings.TrimLeft(t.Story, "\n")
	if head, rest, _ := strings.Cut(story, "\n"); strings.Contains(head, " "+t.ID()+" ") {
		return strings.TrimLeft(rest, "\n")
	}
	return story
}

// writeParts writes a table with the points for each part of the lab. Below it come the number of hidden tests and
// s.Tally.
func (s *Sheet) writeParts(p *limitedPage) {
	p.put(tableRow(partHeading.In(s.Lang), testsHeading.In(s.Lang), pointsHeading.In(s.Lang)) +
		tableRow(":--", "--:", "--:"))
	for _, x := range s.Parts {
		p.put(tableRow(escapeMarkdown(x.Name), fmt.Sprintf("%d/%d", x.Passed, x.Tests),
			formatPoints(x.Points)+"/"+formatPoints(x.Max)))
	}

	if note := s.noteOnHidden(); note != "" {
		p.put("\n" + note + "\n")
	}
	for line := range strings.Lines(s.Tally) {
		p.put("\n" + escapeMarkdown(strings.TrimSpace(line)) + "\n")
	}
}

// noteOnHidden explains the table of parts if tests are hidden, and returns "" otherwise.
func (s *Sheet) noteOnHidden() string {
	n := s.countHidden()
	if n == 0 {
		return ""
	}
	return s.tr(
		"%s The table covers only the visible tests. The score at the top also includes the hidden tests.",
		"%s上表只统计可见的测试，开头的总分还包含隐藏的测试。", s.describeHidden(n))
}

// formatTestList names all the tests, as Markdown.
func formatTestList(tests []*Test, lang string) string {
	names := make([]string, len(tests))
	for i, t := range tests {
		names[i] = escapeMarkdown(t.ID())
	}
	return strings.Join(names, wording.Comma.In(lang))
}

// tableRow returns a row of a Markdown table. The cells must already be escaped.
func tableRow(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// escapeMarkdown returns s as a single line of limited length that Markdown renders literally.
func escapeMarkdown(s string) string { return wording.EscapeMarkdown(safeLine(s)) }

// codeBlock returns s in a fenced code block. The fence is longer than any run of backticks in s, so s can't end the
// block.
func codeBlock(s string) string {
	s = strings.TrimRight(safeBlock(s), "\n")
	run, longest := 0, 2
	for i := range len(s) {
		if s[i] == '`' {
			run++
			longest = max(longest, run)
		} else {
			run = 0
		}
	}

	f := strings.Repeat("`", longest+1)
	return f + "text\n" + s + "\n" + f + "\n"
}

// A limitedPage collects pieces of Markdown up to maxBytes. Once a piece doesn't fit, that piece and all later ones
// are dropped, and the page ends with truncationNote.
type limitedPage struct {
	b              strings.Builder
	maxBytes       int
	truncationNote string
	full           bool
}

func (p *limitedPage) put(piece string) {
	if p.full || p.b.Len()+len(piece)+len(p.truncationNote) > p.maxBytes {
		p.full = true
		return
	}
	p.b.WriteString(piece)
}

// putList adds a section with a list, unless the list is empty.
func (p *limitedPage) putList(heading string, items []string) {
	if len(items) > 0 {
		p.put("\n## " + heading + "\n\n")
	}
	for _, item := range items {
		p.put("- " + escapeMarkdown(item) + "\n")
	}
}

func (p *limitedPage) write(w io.Writer) error {
	if p.full && len(p.truncationNote) <= p.maxBytes {
		p.b.WriteString(p.truncationNote)
	}
	_, err := io.WriteString(w, p.b.String())
	return err
}
