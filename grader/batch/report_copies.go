package batch

// This file reports matching code. It runs the comparison of package similar, and also exports the code for JPlag, an
// external plagiarism detector. Only similar.txt and similar.json name the students, because the other reports and
// the command's output get projected, published or logged.

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// detectCopies writes similar.txt, similar.json and the code for JPlag, and sets b.copyNotes.
func (s *Store) detectCopies(b *GradeBook, c *Course, lab *grader.Lab) error {
	textFile := filepath.Join(s.dir, "similar.txt")
	jsonFile := filepath.Join(s.dir, "similar.json")
	if err := cmp.Or(s.dropNotesAboutCopies(), os.RemoveAll(filepath.Join(s.dir, "jplag"))); err != nil {
		return err
	}
	// With a single student, there is nothing to compare. Return before reading the students' starting code, because
	// an autograder grades one student at a time, and may lack that folder.
	if len(b.Students) < 2 {
		return cmp.Or(safewrite.Remove(jsonFile), safewrite.Remove(textFile))
	}

	given, err := c.givenCode(lab)
	if err != nil {
		return err
	}
	for _, f := range given {
		if err := s.writeJPlag("base", f.Path, f.Data); err != nil {
			return err
		}
	}
	r := newWorkReader(b.folder, lab, parseGiven(given))
	works, err := r.readAll(b.Students)
	if err != nil {
		return err
	}

	starter := c.starter(lab, r.results)
	identical := similar.FindIdentical(works, starter)
	if len(identical) > 0 {
		b.copyNotes = append(b.copyNotes, i18n.Sprintf(
			"Groups of students who submitted identical files: %d. similar.txt has the names",
			"提交的文件完全相同的学生：%d 组。姓名见 similar.txt", len(identical)))
	}
	groups, undecided := similar.Find(works, starter)
	if len(groups) > 0 {
		b.copyNotes = append(b.copyNotes, i18n.Sprintf(
			"Groups of students with matching code: %d. similar.txt has the names and the lines",
			"代码有雷同的学生：%d 组。姓名和代码行见 similar.txt", len(groups)))
	}
	if undecided {
		b.copyNotes = append(b.copyNotes, undecidedNote())
	}
	tutorials := tutorialPrograms(works)
	if len(tutorials) > 0 {
		b.copyNotes = append(b.copyNotes, i18n.Sprintf(
			"Programs that follow raftlab's tutorial: %d. similar.txt lists them",
			"沿用 raftlab 教程的程序：%d 份。名单见 similar.txt", len(tutorials)))
	}

	for _, name := range []string{"similar.txt", "similar.json", "jplag/"} {
		b.listFile(name)
	}
	found := &copies{identical, groups, tutorials, undecided}
	return cmp.Or(
		safewrite.CreateDerived(textFile, func(w io.Writer) error { return b.writeSimilarText(w, found) }),
		safewrite.CreateDerived(jsonFile, func(w io.Writer) error { return writeSimilarJSON(w, found) }))
}

// copies has the contents of similar.txt and similar.json.
type copies struct {
	identical []similar.Identical
	groups    []similar.Similar
	tutorials []tutorialProgram
	undecided bool // see similar.Find
}

// A tutorialProgram is an attempt that follows the guided steps.
type tutorialProgram struct {
	Students   []string `json:"students"`
	Submission string   `json:"submission"`
	Percent    int      `json:"percent"` // the share of its code that matches the tutorial
}

func tutorialPrograms(works []similar.Work) (all []tutorialProgram) {
	for _, w := range works {
		if w.Code.FollowsTutorial {
			all = append(all, tutorialProgram{w.Authors, w.Submission, w.Code.TutorialPercent})
		}
	}
	return all
}

// describeTutorials returns the last section of similar.txt, or nil. The function `names` formats students' IDs.
func describeTutorials(all []tutorialProgram, names func([]string) string) []i18n.Text {
	if len(all) == 0 {
		return nil
	}
	lines := []i18n.Text{i18n.New(
		"\nThese programs follow raftlab's tutorial (grade init --step N), which supplies most of a Raft and shows the\n"+
			"solutions. That code was not compared. Whether students may hand it in is up to your course.",
		"\n这些程序沿用了 raftlab 的教程（grade init --step N）。教程提供 Raft 的大部分代码，也给出答案。\n"+
			"这部分代码没有参与比较。是否允许提交它，由你的课程决定。")}
	for _, p := range all {
		lines = append(lines, i18n.Sprintf("  %s: %d%% of the code matches the tutorial, submissions/%s.zip",
			"  %s：%d%% 的代码与教程相同，submissions/%s.zip", names(p.Students), p.Percent, p.Submission))
	}
	return lines
}

func undecidedNote() i18n.Text {
	return i18n.New(
		"Most or all programs share a lot of code. It may be starter code, so it was not checked for copies. "+
			"To check it, set given in the course file to the folder that students started from",
		"多数或全部程序有大量相同的代码。这可能是初始代码，所以没有查重。"+
			"如需检查，请在课程文件里把 given 设为初始代码所在的文件夹")
}

// writeJPlag writes a source file into a subfolder of jplag.
func (s *Store) writeJPlag(dir, name string, data []byte) error {
	if !filepath.IsLocal(name) {
		return nil
	}
	name = filepath.Join(s.dir, "jplag", filepath.FromSlash(dir), filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return os.WriteFile(name, data, 0o666)
}

func pairsOf(groups []similar.Similar) (pairs []similar.SimilarPair) {
	for _, g := range groups {
		pairs = append(pairs, g.Pairs...)
	}
	return pairs
}

func writeSimilarJSON(w io.Writer, found *copies) error {
	type group struct {
		Students []string `json:"students"`
		Pairs    []any    `json:"pairs"`
	}
	frames := []group{}
	for _, g := range found.groups {
		frames = append(frames, group{g.Students, make([]any, len(g.Pairs))})
	}
	frame := map[string]any{"format": RecordFormat, "groups": frames}
	if len(found.identical) > 0 {
		frame["identical"] = found.identical
	}
	if len(found.tutorials) > 0 {
		frame["tutorial"] = found.tutorials
	}
	// The pairs are nested four levels deep in the JSON.
	return writeInPieces(w, frame, 4, pairsOf(found.groups))
}

// maxShownPassages is the number of passages that similar.txt lists for a pair.
const maxShownPassages = 20

func (b *GradeBook) writeSimilarText(out io.Writer, found *copies) error {
	w := bufio.NewWriter(out)
	line := func(t i18n.Text) { fmt.Fprintln(w, t.In(cmp.Or(b.folder.course.Feedback.Lang, "en"))) }
	if len(found.groups) > 0 || len(found.identical) > 0 {
		line(i18n.New(
			"Keep this file private. A match doesn't show who wrote the code or why it matches, so read both sides and\n"+
				"talk to the students. Percentages refer to the compared code of the smaller program.",
			"请勿公开这个文件。代码雷同并不说明是谁写的，也不说明雷同的原因，所以请先阅读双方的代码，再和学生谈一谈。\n"+
				"百分比以较小的程序中参与比较的代码为基数。"))
		line(i18n.New(
			"If you handed out the matching code, put it into a folder, and set given in the course file to that folder.",
			"如果雷同的代码是你发给学生的，请把它放进一个文件夹，并在课程文件里把 given 设为该文件夹。"))
	} else if !found.undecided {
		line(i18n.New("No matching code was found.", "没有发现雷同的代码。"))
	}
	if found.undecided {
		line(undecidedNote())
	}

	grades := make(map[string]*Grade)
	for _, g := range b.Students {
		grades[g.ID] = g
	}
	names := func(ids []string) string {
		var all []string
		for _, id := range ids {
			if g := grades[id]; g != nil && g.displayName() != id {
				id = g.displayName() + " [" + id + "]"
			}
			all = append(all, quoteUnprintable(id))
		}
		return strings.Join(all, "; ")
	}

	for _, same := range found.identical {
		line(i18n.Sprintf("\nIdentical files: %s\n  submissions/%s.zip", "\n文件完全相同：%s\n  submissions/%s.zip",
			names(same.Students), same.Submission))
	}
	for i, group := range found.groups {
		line(i18n.Sprintf("\nGroup %d: %s", "\n第 %d 组：%s", i+1, names(group.Students)))
		for _, p := range group.Pairs {
			line(i18n.Verbatim("\n").Add(p.Evidence()))
			line(i18n.Sprintf("  left:  %s, submissions/%s.zip", "  左：%s，submissions/%s.zip",
				names(p.Authors[0]), p.Submissions[0]))
			line(i18n.Sprintf("  right: %s, submissions/%s.zip", "  右：%s，submissions/%s.zip",
				names(p.Authors[1]), p.Submissions[1]))
			for _, both := range p.Passages[:min(len(p.Passages), maxShownPassages)] {
				fmt.Fprintf(w, "    %-54s  %s\n", formatPassage(both[0]), formatPassage(both[1]))
			}
			if n := len(p.Passages) - maxShownPassages; n > 0 {
				line(i18n.Sprintf("    and %d more in similar.json", "    还有 %d 处，见 similar.json", n))
			}
		}
	}
	for _, text := range describeTutorials(found.tutorials, names) {
		line(text)
	}
	return w.Flush()
}

func formatPassage(p similar.Passage) string {
	return fmt.Sprintf("%s:%d-%d %s", quoteUnprintable(p.File), p.Line, p.EndLine, p.Function)
}

// quoteUnprintable quotes a name that could otherwise forge a line of similar.txt, or control a terminal.
func quoteUnprintable(name string) string {
	if !utf8.ValidString(name) || strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsGraphic(r) }) {
		return strconv.QuoteToGraphic(name)
	}
	return name
}
