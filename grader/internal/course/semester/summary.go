package semester

// This file writes the Markdown summary of a run, which a CI job can show.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// maxSection limits the size of each section in bytes, because GitHub rejects a job's summary of more than 1 MiB.
const maxSection = 240 << 10

// Markdown returns the contents of SummaryFile, or of PreviewFile. What needs the instructor's attention comes first.
func (o *Outcome) Markdown() []byte {
	p := &page{lang: o.Lang}
	p.WriteString("# " + wording.EscapeMarkdown(cmp.Or(o.Title, i18n.New("Grades", "成绩").In(o.Lang))) + "\n")
	if o.Preview {
		p.paragraph(i18n.New("This is a preview. To use these grades, run the same command with --regrade=accept.",
			"这只是预览。要采用这些成绩，请用 --regrade=accept 再运行同一条命令。"))
	} else {
		o.writeQuestions(p)
		o.writeKept(p)
	}
	o.writeChanges(p)

	if o.Written != nil {
		p.heading(i18n.New("Commit these files", "请提交（commit）这些文件"))
		p.paragraph(i18n.New(
			"The run changed them. They store the test results, and the grades that the next run compares with.",
			"这次运行改动了它们。它们保存测试结果，以及下次运行用来比较的成绩。"))
		p.list(o.Written, "git status")
	}
	o.writeTable(p)
	return []byte(p.String())
}

func (o *Outcome) writeQuestions(p *page) {
	var items []string
	for _, q := range o.Questions() {
		items = append(items, q.In(o.Lang))
	}
	p.heading(i18n.Sprintf("Open questions: %d", "待解决的问题：%d 个", len(items)))
	p.list(items, QuestionsFile)
	if w := o.Waiting(); w.Students != nil {
		p.paragraph(w.Summary())
	}
	if items != nil {
		p.paragraph(i18n.New("--confirm accepts only questions that history.json records, so in CI, commit that file first.",
			"--confirm 只接受 history.json 里已有记录的问题，所以在 CI 里请先提交（commit）这个文件。"))
	}
}

// writeKept lists where the LMS differs from the calculated grades.
func (o *Outcome) writeKept(p *page) {
	var items []string
	for _, lab := range o.Labs {
		for _, k := range lab.Kept {
			item := i18n.Sprintf("%s, %s: the export has %s, and the calculated grade is %s", "%s，%s：导出的成绩册里是 %s，计算出的成绩是 %s",
				lab.Name, k.Student, k.Old, k.New)
			items = append(items, item.In(o.Lang))
		}
	}
	if items == nil {
		return
	}
	p.heading(i18n.Sprintf("Grades that the uploads leave out: %d", "上传文件不含的成绩：%d 个", len(items)))
	p.list(items, "grade batch --json")
	p.paragraph(i18n.New(
		"The table below counts the export's grade, unless an open question asks where it comes from. "+
			"To use a calculated grade instead, add --replace-grades=LAB/STUDENT.",
		"下面的表格采用成绩册里的成绩，除非有待解决的问题在询问它的来源。要改用计算出的成绩，请加上 --replace-grades=LAB/STUDENT。"))
}

func (o *Outcome) writeChanges(p *page) {
	points := func(x *float64, isExcused bool) i18n.Text {
		if isExcused {
			return i18n.New("excused", "免修")
		}
		if x == nil {
			return i18n.New("no grade", "没有成绩")
		}
		return i18n.Verbatim(formatRounded(*x, 100))
	}

	var items []string
	for _, lab := range o.Labs {
		for _, c := range lab.Changes {
			item := i18n.Sprintf("%s, %s: %v → %v (%v)", "%s，%s：%v → %v（%v）",
				lab.Name, c.Student, points(c.Before, c.WasExcused), points(c.After, c.Excused), c.Reason)
			items = append(items, item.In(o.Lang))
		}
	}
	p.heading(i18n.Sprintf("Changed grades: %d", "改变的成绩：%d 个", len(items)))
	p.list(items, "grade batch --json")
	for _, lab := range o.Labs {
		if lab.Started && !lab.Compared {
			p.paragraph(lab.NotCompared())
		}
		if lab.Regrade.En != "" {
			p.paragraph(lab.Regrade)
		}
	}
}

func (o *Outcome) writeTable(p *page) {
	p.heading(i18n.New("All grades", "全部成绩"))
	var lines []string
	for i, row := range o.Table(func(points float64) string { return formatRounded(points, 100) }) {
		// Everyone who can read the job sees the page, so a student's ID and name are the only personal fields.
		row = slices.Delete(row, 2, len(lms.IdentityColumns()))
		for k, cell := range row {
			row[k] = wording.EscapeMarkdown(cell)
		}
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
		if i == 0 {
			lines = append(lines, "|---|---|"+strings.Repeat("--:|", len(row)-2))
		}
	}
	p.lines(lines, GradesFile)

	if o.SetAside != nil {
		p.paragraph(i18n.Sprintf("Ignored: %s", "已忽略：%s", strings.Join(o.SetAside, ", ")))
	}
}

// A page is a Markdown document under construction.
type page struct {
	strings.Builder
	lang string
}

func (p *page) heading(t i18n.Text) { p.WriteString("\n## " + t.In(p.lang) + "\n") }
func (p *page) paragraph(t i18n.Text) {
	p.WriteString("\n" + wording.EscapeMarkdown(t.In(p.lang)) + "\n")
}

// list writes plain texts as a list. `complete` says where the reader finds the items that don't fit.
func (p *page) list(items []string, complete string) {
	var lines []string
	for _, item := range items {
		lines = append(lines, "- "+wording.EscapeMarkdown(item))
	}
	p.lines(lines, complete)
}

// lines writes a block of Markdown lines. If they exceed maxSection, it says how many it left out.
func (p *page) lines(lines []string, complete string) {
	if len(lines) > 0 {
		p.WriteString("\n")
	}
	end := p.Len() + maxSection
	for i, line := range lines {
		if p.Len()+len(line) > end {
			p.paragraph(i18n.Sprintf("%d more lines don't fit here. See %s.", "还有 %d 行放不下，请查看 %s。", len(lines)-i, complete))
			return
		}
		p.WriteString(line + "\n")
	}
}
