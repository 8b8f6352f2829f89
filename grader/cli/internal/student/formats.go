package student

// This file implements --format, which exports a result for other tools, such as JUnit XML or GitHub annotations.

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

func (c *Commands) addFormatFlag(cmd *cobra.Command, p *[]string) {
	cmd.Flags().StringArrayVar(p, "format", nil,
		c.Tr("write the result to `FORMAT=FILE` too: junit, gradescope, classroom, annotations, summary, markdown or classroom50",
			"把结果另外写成 `FORMAT=FILE`：junit、gradescope、classroom、annotations、summary、markdown 或 classroom50"))
	var names []string
	for _, f := range export.Formats() {
		names = append(names, string(f))
	}
	session.CompleteFlag(cmd, "format", session.FixedWords(names...))
}

// An output is one parsed value of --format.
type output struct {
	format export.Format
	file   string // "" means that the output is printed
	// append is set for a file that GitHub Actions provides, whose existing content must be kept.
	append bool
}

// parseOutputs parses the values of --format, which have the form FORMAT=FILE. FILE is optional for GitHub's formats.
// Without it, "annotations" is printed, and "summary" and "classroom" go to the files that GitHub names in environment
// variables.
func (c *Commands) parseOutputs(formats []string) ([]output, error) {
	var list []output
	seen := make(map[string]bool)
	for _, v := range formats {
		name, file, _ := strings.Cut(v, "=")
		f, err := export.Parse(name)
		if err != nil {
			return nil, session.ErrBadChoice("--format", export.Names(export.Formats()), name)
		}

		o := output{format: f, file: file}
		if file == "" {
			variable := map[export.Format]string{
				export.Summary:   "GITHUB_STEP_SUMMARY",
				export.Classroom: "GITHUB_OUTPUT",
			}[o.format]
			switch {
			case variable == "" && o.format != export.Annotations:
				return nil, i18n.Errorf("--format %s needs a file: --format %s=FILE",
					"--format %s 需要文件：--format %s=FILE", o.format, o.format)
			case variable != "" && os.Getenv(variable) == "":
				return nil, i18n.Errorf("--format %s needs a file, because GitHub's variable %s is not set here: --format %s=FILE",
					"--format %s 需要文件，因为这里没有设置 GitHub 的变量 %s：--format %s=FILE",
					o.format, variable, o.format)
			case variable != "":
				o.file = os.Getenv(variable)
				o.append = true
			}
		}

		if o.file != "" && seen[filepath.Clean(o.file)] {
			return nil, i18n.Errorf("--format: each format needs its own file, found %s twice",
				"--format：每种格式需要自己的文件，而 %s 出现了两次", o.file)
		}
		seen[filepath.Clean(o.file)] = o.file != ""
		list = append(list, o)
	}
	return list, nil
}

// writeOutputs exports the result res to each of the listed outputs. If res is nil, it exports gradeErr, the reason
// why grading failed. Otherwise, gradeErr is nil or a build error that no test in res has.
func (c *Commands) writeOutputs(list []output, g *grading, show report.Options, res *grader.Result, gradeErr error) error {
	if len(list) == 0 {
		return nil
	}

	o := report.Options{Lang: c.Lang, Width: 100, Verbose: true, Hints: show.Hints, Replay: show.Replay,
		HideSeeds: show.HideSeeds}
	if c.Code != nil {
		o.Code = c.Code
	}
	var s *export.Sheet
	if res != nil {
		s = g.sheet(res, o)
		if gradeErr != nil && s.State == export.Graded { // a build error that no test in res has
			failed := export.OfError(gradeErr, g.lab, o)
			s.Why, s.Where = failed.Why, failed.Where
		}
	} else {
		lab := g.lab
		if edition := recognizeCode(lab.Submission(), g.source.Dir, g.edition); edition != nil {
			lab = lab.ForEdition(edition.Name)
		}
		s = g.sheetOfError(gradeErr, lab, o)
	}

	for _, out := range list {
		b, err := encodeOutput(out, s, g.archive.userPath(g.dir))
		switch {
		case errors.Is(err, export.ErrUngraded):
			c.Note("grade: %s was not written, because a submission that was not graded has no score\n",
				"grade：没有写 %s，因为未评分的提交没有分数\n", out.file)
			continue
		case err != nil:
			return session.NoVerdict(err)
		}

		switch {
		case out.file == "" && c.JSON:
			// Standard output is reserved for the JSON. GitHub's runner also reads annotations from standard error.
			_, err = c.Stderr.Write(b)
		case out.file == "":
			_, err = c.Stdout.Write(b)
		case out.append:
			err = c.disk.Append(out.file, b)
		default:
			err = c.disk.WriteFile(out.file, b, 0o666)
		}
		if err != nil {
			return session.NoVerdict(i18n.Errorf("--format: cannot write %s: %v", "--format：无法写入 %s：%v", out.file, err))
		}
	}
	return nil
}

// encodeOutput encodes the result s in the format out.format. dir is the graded folder.
func encodeOutput(out output, s *export.Sheet, dir string) ([]byte, error) {
	var b bytes.Buffer
	var err error
	sheets := []*export.Sheet{s}

	switch out.format {
	case export.JUnit:
		err = export.WriteJUnit(&b, s.Title, sheets)
	case export.Gradescope:
		err = export.WriteGradescope(&b, s)
	case export.Classroom:
		if out.append {
			return []byte(export.ClassroomOutput(s)), nil
		}
		err = export.WriteClassroom(&b, s)
	case export.Annotations:
		err = export.WriteAnnotations(&b, pathInRepository(dir, os.Getenv("GITHUB_WORKSPACE")), sheets)
	case export.Summary:
		room := int64(export.MaxSummary)
		if info, err := os.Stat(out.file); err == nil && out.append {
			room = max(0, room-info.Size())
		}
		err = export.WriteSummary(&b, export.ClassOf(s.Title, sheets), sheets, int(room))
	case export.Markdown:
		err = export.WriteMarkdown(&b, s)
	case export.Classroom50:
		var at time.Time
		at, err = commitTime(dir)
		if err == nil {
			err = export.WriteClassroom50(&b, s, os.Getenv, at)
		}
	}
	return b.Bytes(), err
}

// commitTime returns the time of the commit that is checked out in a folder.
func commitTime(dir string) (time.Time, error) {
	out, err := exec.Command("git", "-C", dir, "show", "-s", "--format=%cI", "HEAD").Output()
	if err != nil {
		return time.Time{}, fmt.Errorf("cannot read the time of the commit in %s: git: %w", dir, err)
	}
	return time.Parse(time.RFC3339, strings.TrimSpace(string(out)))
}

// pathInRepository returns the graded folder's path in the repository, which GitHub's annotations
// need.
func pathInRepository(dir, repository string) string {
	if abs, err := filepath.Abs(dir); err == nil && repository != "" {
		if rel, err := filepath.Rel(repository, abs); err == nil && filepath.IsLocal(rel) {
			dir = rel
		}
	}
	return filepath.ToSlash(dir)
}
