package export

// This file writes the output for GitHub Actions: annotations, which GitHub shows next to source lines, and the job
// summary.

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxAnnotations is the number of annotations that GitHub shows for one workflow step. It applies separately to
// errors, warnings and notices.
const maxAnnotations = 10

// WriteAnnotations writes workflow commands that make GitHub show problems next to the code. dir is the submission's
// folder in the repository.
//
// If the sheets are for a whole class, it only writes one annotation for each student without test results. These
// annotations point at no source line.
func WriteAnnotations(w io.Writer, dir string, sheets []*Sheet) error {
	var list []annotation
	for _, s := range sheets {
		if len(sheets) == 1 && s.Student == "" {
			list = append(list, s.annotations(dir)...)
		} else if s.State != Graded {
			a := annotation{level: "warning", title: s.Student + ": " + s.Verdict, message: s.briefError()}
			if s.State == Ungraded {
				a.level = "error"
			}
			list = append(list, a)
		}
	}

	var b strings.Builder
	for _, level := range []string{"error", "warning", "notice"} {
		ofLevel := slices.DeleteFunc(slices.Clone(list), func(a annotation) bool { return a.level != level })
		if n := len(ofLevel); n > maxAnnotations {
			more := sheets[0].tr("%d more. See the log or the job's summary.",
				"还有 %d 项，见日志或任务摘要。", n-maxAnnotations+1)
			ofLevel = append(ofLevel[:maxAnnotations-1:maxAnnotations-1], annotation{level: level, message: more})
		}
		for _, a := range ofLevel {
			b.WriteString(a.command())
		}
	}

	_, err := io.WriteString(w, b.String())
	return err
}

// annotations returns the annotations for a single submission:
//   - an error for each build problem, and for each failing test that isn't hidden;
//   - a warning for each failing test that costs no points;
//   - a notice with the score.
func (s *Sheet) annotations(dir string) []annotation {
	var list []annotation
	for _, p := range s.Where {
		a := annotation{level: "error", title: s.errorTitle(), message: p.Message}
		if p.File != "" {
			a.file = path.Join(dir, p.File)
			a.line = p.Line
			a.column = p.Column
		}
		list = append(list, a)
	}
	if s.State != Graded {
		if len(list) == 0 {
			list = append(list, annotation{level: "error", title: s.Verdict, message: s.Why})
		}
		return list
	}

	for i := range s.Tests {
		t := &s.Tests[i]
		if t.Status == grader.Passed || t.Status == grader.Skipped || (t.Hidden && s.Secret) {
			continue
		}
		a := annotation{level: "error", title: t.ID(), message: t.Message}
		if t.WrongStep != "" {
			a.message += "\n" + t.WrongStep
		}
		if t.Again != "" {
			a.message += "\n" + t.Again
		}
		if t.File != "" {
			a.file = path.Join(dir, t.File)
			a.line = t.Line
		}
		list = append(list, a)
	}

	for _, advice := range s.Further {
		list = append(list, annotation{level: "warning", title: extraHeading.In(s.Lang), message: advice})
	}

	heading, _, _ := strings.Cut(s.heading(), "\n")
	if s.Tally != "" {
		heading += "\n" + s.Tally
	}
	return append(list, annotation{level: "notice", title: s.Title, message: heading})
}

// An annotation is a message that GitHub Actions shows for a workflow run, optionally at a source position.
type annotation struct {
	level        string // "error", "warning" or "notice"
	title        string
	message      string
	file         string
	line, column int
}

// command returns the workflow command that creates the annotation, such as "::error file=raft.go,line=7::message".
func (a *annotation) command() string {
	var props []string
	add := func(name, value string) {
		if value != "" {
			props = append(props, name+"="+propertyEscaper.Replace(value))
		}
	}

	add("file", safeLine(a.file))
	if a.file != "" && a.line > 0 {
		add("line", fmt.Sprint(a.line))
		if a.column > 0 {
			add("col", fmt.Sprint(a.column))
		}
	}
	add("title", truncate(safeLine(a.title), 200))
	message := dataEscaper.Replace(truncate(sanitize(a.message), 4<<10))
	return "::" + a.level + " " + strings.Join(props, ",") + "::" + message + "\n"
}

var (
	dataEscaper     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	propertyEscaper = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// MaxSummary is the number of bytes that GitHub accepts as the job summary of one workflow step.
const MaxSummary = 1 << 20

// WriteSummary writes a GitHub Actions job summary of at most `room` bytes. For a single submission (one Sheet without
// a student ID), that is the submission's feedback. For a class, it is the open questions, the overview c and a row
// for each student.
func WriteSummary(w io.Writer, c *Class, sheets []*Sheet, room int) error {
	if len(sheets) == 1 && sheets[0].Student == "" {
		return sheets[0].writeMarkdown(w, room)
	}

	p := &limitedPage{maxBytes: room, truncationNote: "\n" + tooLong.In(c.Lang) + "\n"}
	count := i18n.Sprintf("Students: %d", "学生：%d 名", len(sheets)-c.Excused).In(c.Lang)
	if c.Excused > 0 {
		count += i18n.Sprintf(", and %d excused", "，另有 %d 名免修", c.Excused).In(c.Lang)
	}
	p.put("# " + escapeMarkdown(c.Title) + "\n\n" + count + "\n\n")
	t := classTextsIn(c.Lang)
	if len(c.Unresolved) > 0 {
		p.put("## " + t.Unresolved + "\n\n" + t.UnresolvedWhy + "\n\n")
		for _, question := range c.Unresolved {
			p.put("- " + escapeMarkdown(question) + "\n")
		}
		p.put("\n## " + t.Scores + "\n\n")
	}
	p.put(c.overview() + "\n## " + t.All + "\n\n")

	verdict, result := i18n.New("Verdict", "结果").In(c.Lang), i18n.New("Result", "说明").In(c.Lang)
	p.put(tableRow(t.Student, verdict, t.Points, result) + tableRow(":--", ":--", "--:", ":--"))
	for _, r := range c.Students {
		points := formatPoints(r.Points) + " / " + formatPoints(r.Max)
		if r.HasNoPoints {
			points = ""
		}
		p.put(tableRow(escapeMarkdown(r.Student), escapeMarkdown(r.Verdict), points, escapeMarkdown(r.Reason)))
	}
	return p.write(w)
}
