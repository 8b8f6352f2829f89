package student

// This file moves "grade watch" through an exercise folder. The learner is at an exercise (watchexercise.go), at an
// exam (watchexam.go) or at the finale (watchfinale.go). Each of them is a watchSubject.

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/wording"
)

// A stepsWatch is the state that the subjects of an exercise folder share. Its methods are called with
// watchSession.mu held.
type stepsWatch struct {
	*watchSession
	raftLab      *grader.Lab
	raftLabName  string      // the value of --lab in suggested commands for raftLab
	furthest     stage       // the furthest stage that the learner has opened
	hintLevel    int         // 1 shows the hints, 2 also the pseudocode, 3 also the solution
	helpRequests map[int]int // maps an exercise's number to how often the learner asked for more help
	readsLines   bool        // there is no full-screen display, so the learner types a key and Enter
}

// A stage is a position in the sequence of exercises and exams. The finale counts as the exercise after the last.
type stage int

func exerciseStage(n int) stage { return stage(2 * n) }
func examStage(after int) stage { return exerciseStage(after) + 1 }

// chooseSubject sets the session's first subject. For an exercise folder, it adds any missing code for the current
// exercise, and returns the shared state. For other folders, it returns nil.
//
// If resumesExam is false, the subject is never an exam. Scripts rely on getting the current exercise's result.
func (s *watchSession) chooseSubject(hintLevel int, resumesExam bool) (*stepsWatch, error) {
	n, err := s.g.currentExercise()
	if err != nil || n == 0 {
		s.subject = &labWatch{watchSession: s}
		return nil, err
	}

	own, _ := steps.Read(s.g.source.Dir) // opening the exercise reports unreadable files
	w := &stepsWatch{
		watchSession: s, raftLab: s.g.lab, raftLabName: s.g.labName,
		furthest: exerciseStage(own.Reached()), hintLevel: hintLevel, helpRequests: map[int]int{},
	}

	// A learner who skipped the rewrite has a copy too, but has written nothing in it.
	if exercise := steps.All()[n-1]; resumesExam && exercise.Rewrite != nil && exercise.Rewrite.IsBegun(s.g.source.Dir) {
		w.openExam(exercise, true)
		return w, nil
	}
	return w, w.openExercise(n)
}

// moveTo makes exercise n the folder's current exercise, and opens it.
func (w *stepsWatch) moveTo(n int) error {
	// Save the number before the screen shows the exercise. A learner who sees it may quit, or run grade elsewhere.
	return w.openExercise(n, setExercise(w.g.source.Dir, n))
}

// openExercise opens exercise n, and adds its code to the folder. The other edits are part of the same change.
func (w *stepsWatch) openExercise(n int, other ...safewrite.Edit) error {
	edits, err := steps.Grow(w.g.source.Dir, n, w.c.Lang)
	if err != nil {
		return err
	}
	if err := w.c.disk.Apply(append(edits, other...)...); err != nil {
		return i18n.Errorf("cannot open step %d, and your code is unchanged: %v",
			"无法打开第 %d 步，你的代码没有改动：%v", n, err)
	}

	w.selectLab(nil, "")
	if err := w.g.selectExercise(n); err != nil {
		return err
	}
	w.open(&exerciseWatch{stepsWatch: w, exercise: n}, exerciseStage(n))
	return nil
}

// openExam opens the exam after an exercise. If `rewrites` is true, the exam tests the learner's copy, which is created
// on first use. Otherwise, or if no copy can be made, it tests the exercises' code.
func (w *stepsWatch) openExam(after steps.Exercise, rewrites bool) {
	exam := &examWatch{labWatch: labWatch{watchSession: w.watchSession}, steps: w, after: after}
	exam.showsOwnCode = w.hintLevel >= 3 // like the solution of an exercise
	if rewrites {
		exam.refusal = after.Rewrite.Begin(w.c.disk, w.g.source.Dir, w.c.Lang)
		exam.rewrites = exam.refusal == nil
	}

	folder := ""
	if exam.rewrites {
		folder = after.Rewrite.Folder
	}
	w.selectLab(after.Exam, folder)
	w.open(exam, examStage(after.Number))
}

func (w *stepsWatch) openFinale() {
	w.selectLab(nil, "")
	w.open(&finaleWatch{labWatch: labWatch{watchSession: w.watchSession}, steps: w}, exerciseStage(len(steps.All())+1))
}

// selectLab makes the next gradings run parts of the Raft lab, or all of it if parts is nil. They test the package in
// the given subfolder, or the exercises' code if that is "". No course file competes for these settings, because
// grade watch reads none.
func (w *stepsWatch) selectLab(parts []string, folder string) {
	g := w.g
	g.lab = w.raftLab
	g.labName = w.raftLabName
	g.spec.Parts = parts
	g.spec.Match = nil
	g.source.Folder = folder
	g.courseDir = ""
	if folder != "" {
		g.courseDir = filepath.Join(g.dir, filepath.FromSlash(folder))
	}
}

// open shows a subject, and triggers its grading.
func (w *stepsWatch) open(subject watchSubject, at stage) {
	w.furthest = max(w.furthest, at)
	w.subject = subject
	w.advances.Add(1)
	if w.screen != nil {
		w.screen.Show(subject.page(), screen.Start)
	}
}

// newPage returns a page. The parameter `moves` lists the keys that lead to another subject, and `others` the keys that
// only the full-screen display has. Without that display, the body ends with an explanation of the moves.
func (w *stepsWatch) newPage(head, body string, moves, others []string) screen.Page {
	c := w.c
	switch list := strings.Join(moves, "   "); {
	case w.screen != nil || len(moves) == 0:
	case w.readsLines:
		body += c.Tr("\nType a key and press Enter:   %s\n", "\n请输入一个按键并按回车：  %s\n", list)
	default:
		body += c.Tr("\nIn a terminal, grade watch has these keys:   %s\n", "\n在终端里，grade watch 有这些按键：  %s\n", list)
	}

	page := screen.Page{Head: head, Body: body, More: c.Tr("Space more", "空格 更多")}
	columns := 0
	if w.screen != nil {
		columns = session.TerminalWidth(w.stdout)
	}
	return withKeys(page, moves, append(others, c.Tr("q quit", "q 退出")), columns)
}

// withKeys lists the keys in the bottom bar of p. If that bar would be cut off, as for a failed exam in 80 columns, the
// moves follow the headline instead. A width of 0 columns has no limit.
func withKeys(p screen.Page, moves, others []string, columns int) screen.Page {
	const gap = "   "
	p.Keys = strings.Join(slices.Concat(moves, others), gap)
	if columns > 0 && wording.Width(" "+p.Keys+gap+p.More) > columns {
		p.Head += gap + strings.Join(moves, gap)
		p.Keys = strings.Join(others, gap)
	}
	return p
}

// pageText formats a page for output without the full-screen display.
func pageText(p screen.Page) string { return p.Head + "\n" + p.Body }

// readLines starts a goroutine that treats a line with a single character, such as "n", like that key. This is for
// consoles that can't deliver single keys, as in some editors.
//
// If the input is a terminal but the output is redirected, readLines does nothing. The command may then be a
// background job, and a background job is suspended when it reads from the terminal.
func (w *stepsWatch) readLines(ctx context.Context) {
	info, err := os.Stdin.Stat()
	piped := err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
	w.readsLines = piped || (session.IsTerminal(os.Stdin) && session.IsTerminal(w.stdout))
	if !w.readsLines {
		return
	}

	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan() && ctx.Err() == nil; {
			key := strings.TrimSpace(lines.Text())
			if len(key) != 1 {
				continue
			}
			w.mu.Lock()
			if err := w.subject.navigate(rune(key[0])); err != nil {
				fmt.Fprintln(w.c.Stderr, session.Printable(i18n.Message(err).In(w.c.Lang)))
			}
			w.mu.Unlock()
		}
	}()
}
