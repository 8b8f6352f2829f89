package student

import (
	"context"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
)

// An exerciseWatch implements watchSubject for one exercise of an exercise folder, in which a learner builds Raft a few
// lines at a time. Messages call an exercise a "step".
type exerciseWatch struct {
	*stepsWatch
	exercise int // the exercise's number
}

func (s *exerciseWatch) prepare(
	g *grading, _ bool, run *report.LiveProgress,
) func(context.Context, explain.Options) watchResult {
	r := watchResult{defersWarnings: true}
	return func(ctx context.Context, o explain.Options) watchResult {
		r.program, r.res, r.err = g.gradeExercise(ctx, s.exercise, run)
		if r.err == nil {
			r.explainable = clusterFailure(r.res)
			r.err = explain.Failures(ctx, r.program, r.explainable, o)
		}
		return r
	}
}

// compare does nothing. An exercise only passes or fails, so there is no partial progress to show.
func (s *exerciseWatch) compare(*watchResult) {}

func (s *exerciseWatch) text() string { return pageText(s.page()) }

func (s *exerciseWatch) printRaces(res *grader.Result) { s.newReport().writeRaces(s.c.Stdout, res) }

func (s *exerciseWatch) revealHint() bool {
	s.helpRequests[s.newReport().focus().Number]++
	return true
}

// currentResult returns the result of the current exercise, or nil if it wasn't graded yet.
func (s *exerciseWatch) currentResult() *grader.Result {
	if s.last.subject != s {
		return nil
	}
	return s.last.res
}

func (s *exerciseWatch) hasPassed() bool {
	res := s.currentResult()
	return res != nil && res.Status == grader.Passed
}

// mayAdvance reports whether the key n works. A learner who went back doesn't have to pass again.
func (s *exerciseWatch) mayAdvance() bool {
	return s.hasPassed() || exerciseStage(s.exercise) < s.furthest
}

func (s *exerciseWatch) newReport() *exerciseReport {
	r := s.c.newExerciseReport(s.g.source.Dir, s.exercise, s.currentResult(), s.options(), s.hintLevel)
	r.helpRequests = s.helpRequests
	return r
}

// page returns the screen's content: the current exercise, its result, and the available keys.
func (s *exerciseWatch) page() screen.Page {
	c := s.c
	r := s.newReport()
	var b strings.Builder
	var moves, keys []string

	if s.hasPassed() {
		r.writePassed(&b)
		if r.exercise.Rewrite != nil {
			r.writeText(&b, c.Tr("This chapter ends with an exam.", "这一章以一场测验结束。"))
		}
	} else if s.last.subject != s {
		r.writeUnsolved(&b)
		keys = s.helpKeys(r)
	} else {
		if s.last.err != nil {
			b.WriteString("\n")
			report.New(&b, s.options()).Error(s.last.err)
		}
		failed := s.last.testToFix()
		if failed != nil && (s.showsDetails || s.f.show.Verbose) {
			report.New(&b, s.options()).Failure(failed)
		}
		r.writeUnsolved(&b)
		keys = s.helpKeys(r)
		if failed != nil {
			keys = append(keys, c.Tr("d details", "d 细节"), c.logKey(), c.Tr("b browser", "b 浏览器"))
		}
	}

	r.writeRaces(&b, s.currentResult())
	switch {
	case s.mayAdvance() && r.exercise.Rewrite != nil:
		moves = append(moves, c.Tr("n exam", "n 测验"))
	case s.mayAdvance():
		moves = append(moves, c.Tr("n next step", "n 下一步"))
	}
	if s.exercise > 1 {
		moves = append(moves, c.Tr("p back", "p 返回"))
	}
	return s.newPage(r.headline(), b.String(), moves, keys)
}

// helpKeys returns the key that reveals more help, unless all of it is shown.
func (s *exerciseWatch) helpKeys(r *exerciseReport) []string {
	if _, rest := r.helpPieces(); len(rest) > 0 {
		return []string{"h " + rest[0].name}
	}
	return nil
}

// navigate handles the key p, which goes back, and the key n. The key n leads to the exam if one follows, and
// otherwise to the next exercise.
func (s *exerciseWatch) navigate(key rune) error {
	switch exercise := steps.All()[s.exercise-1]; {
	case key == 'p' && s.exercise > 1:
		return s.moveTo(s.exercise - 1)
	case key == 'n' && s.mayAdvance() && exercise.Rewrite != nil:
		s.openExam(exercise, true)
	case key == 'n' && s.mayAdvance():
		return s.moveTo(s.exercise + 1)
	}
	return nil
}
