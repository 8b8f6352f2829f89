package batch

// This file prepares interviews: oral exams in which an examiner asks a student about a run of the student's own
// program. The grading process picks the run and generates the questions, and Report writes them as an HTML page.

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"path"
	"path/filepath"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A run for an interview must have enough events to ask about, and be short enough to repeat quickly.
const (
	minSteps  = 200
	maxSteps  = 6000
	runsTried = 4 // the maximum number of candidate runs to repeat
)

// prepareInterview chooses a run that yields questions, or returns nil if it finds none. The choice depends on
// the submission's hash, so different submissions get different runs.
func prepareInterview(ctx context.Context, program *grader.Program, res *grader.Result,
	submission string) (*Interview, error) {
	var runs []grader.Run
	for _, t := range testsInParts(res) {
		for _, r := range t.Runs {
			if r.Status != grader.NotGraded && minSteps <= r.Steps && r.Steps <= maxSteps && r.Fuel <= explain.MaxRepeated {
				runs = append(runs, grader.Run{Part: t.Part, Test: t.Name, Seed: r.Seed})
			}
		}
	}

	hash, err := hex.DecodeString(submission)
	if err != nil {
		return nil, err
	}
	pick := binary.BigEndian.Uint64(hash)
	rand.New(rand.NewPCG(pick, 1)).Shuffle(len(runs), func(i, j int) { runs[i], runs[j] = runs[j], runs[i] })

	var best *Interview
	for _, r := range runs[:min(runsTried, len(runs))] {
		rec, questions, err := recording.Interview(ctx, program, r)
		if err != nil {
			return nil, err
		}
		askable := len(recording.ChooseQuestions(questions, 0))
		better := best == nil || len(questions) > len(best.Questions)
		if askable == 0 || !better {
			continue
		}

		trace, err := rec.Outcome.Trace.Encode()
		if err != nil || len(trace) > maxTrace {
			continue
		}
		best = &Interview{Test: r.TestID(), Result: rec.Test, Questions: questions, Trace: trace}
		best.Variables, err = rec.Variables()
		if err != nil {
			return nil, err
		}
		if askable == recording.Questions {
			break
		}
	}
	return best, nil
}

// interviewScope returns the end of an interview's title, which warns the examiner if the questions miss the code
// that the lab is about.
func interviewScope(lab *grader.Lab, onReference bool) i18n.Text {
	switch {
	case lab.Service.Model == "" || !lab.Submission().HasRaft():
		return i18n.Text{}
	case onReference:
		return i18n.New(" · the questions cover only the reference Raft, which the student didn't write",
			" · 问题只涉及参考 Raft，它不是学生写的")
	}
	return i18n.New(" · the questions cover only Raft, not the service", " · 问题只涉及 Raft，不涉及服务")
}

// writeInterview writes the page with the questions and the run for the examiner.
func (s *Store) writeInterview(g *Grade, kept *storedTrace, v visibility, b *GradeBook) error {
	name := path.Join("interviews", g.ID+".html")
	file := filepath.Join(s.dir, filepath.FromSlash(name))
	if kept == nil || kept.Interview == nil || g.Verdict != verdict.Graded {
		return safewrite.Remove(file)
	}

	interview := kept.Interview
	student := sha256.Sum256([]byte(g.ID))
	questions := recording.ChooseQuestions(interview.Questions, binary.BigEndian.Uint64(student[:]))

	test := *interview.Result
	test.Title = test.Title.Add(interviewScope(g.lab, b.folder.spec.Raft.IsReference()))

	var page bytes.Buffer
	replay := &report.ReplayPage{
		Lang: v.lang, Lab: g.lab, Test: &test, Run: &interview.Result.Runs[0],
		Trace: interview.Trace, Variables: interview.Variables, Questions: questions,
	}
	if err := report.WriteReplayPage(&page, replay); err != nil {
		return err
	}

	g.interviewPage = name
	b.listFile("interviews/*.html")
	return safewrite.WriteDerived(file, page.Bytes())
}
