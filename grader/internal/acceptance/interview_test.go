package acceptance

// This file tests interviews: generated questions about events in a run of a student's server, with model answers for
// the instructor.

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// ChooseQuestions must choose different questions for different seeds. The model answer about a refused vote must
// mention the request, the server's variables, the reply and the source line.
func TestInterview(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	run := grader.Run{Part: "persistence", Test: "acknowledged", Seed: 1}
	all := checkInterview(t, p, run)
	first := recording.ChooseQuestions(all, 1)
	other := recording.ChooseQuestions(all, 2)
	if len(first) != recording.Questions ||
		slices.EqualFunc(first, other, func(a, b recording.Question) bool { return a.Record == b.Record }) {
		t.Errorf("%+v\n%+v", first, other)
	}

	namesRoles := func(q recording.Question) bool { return strings.Contains(fmt.Sprint(q), "candidate → leader") }
	if !slices.ContainsFunc(all, namesRoles) {
		t.Errorf("no answer has the names of the roles' constants: %+v", all)
	}

	i := slices.IndexFunc(all, func(q recording.Question) bool { return strings.Contains(q.Ask.En, "refuse to vote") })
	if i < 0 {
		t.Fatalf("no question about a vote: %+v", all)
	}
	var answer string
	for _, a := range all[i].Answer {
		answer += a.En + "\n"
	}
	for _, fact := range []string{"handles Raft.RequestVote from server", "votedFor = ", "VoteGranted:false", "raft/election.go:"} {
		if !strings.Contains(answer, fact) {
			t.Errorf("the answer doesn't say %q:\n%s", fact, answer)
		}
	}
}

// A correct leader's votes must add up to a majority, and the answer about a refusal must show even a long log.
func TestInterviewAnswersAreSufficient(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	majority := regexp.MustCompile(`its own vote, that makes [345]\. A majority of 5 servers is 3`)
	log := regexp.MustCompile(`(log|entries) = \[.*\]`)

	elections, longestLog := 0, 0
	for seed := uint64(1); seed <= 3; seed++ {
		for _, q := range checkInterview(t, p, grader.Run{Part: "agreement", Test: "backup", Seed: seed}) {
			switch {
			case strings.Contains(q.Ask.En, "becomes leader"):
				elections++
				if !majority.MatchString(q.Answer[0].En) {
					t.Errorf("seed %d: %s", seed, q.Answer[0].En)
				}
			case strings.Contains(q.Ask.En, "refuse to vote"), strings.Contains(q.Ask.En, "reject"):
				shown := log.FindString(q.Answer[1].En)
				longestLog = max(longestLog, len(shown))
				if shown == "" {
					t.Errorf("seed %d: no log in %s", seed, q.Answer[1].En)
				}
			}
		}
	}
	if elections == 0 || longestLog < 80 {
		t.Errorf("the runs have %d elections, and logs of up to %d bytes", elections, longestLog)
	}
}

// The grader must also be able to generate interview questions about servers with bugs.
func TestInterviewsAboutBuggyServers(t *testing.T) {
	t.Parallel()
	for _, b := range tier.Cases(2, bugsIn(t, "bugs")[:20]) {
		t.Run(b.Name, func(t *testing.T) {
			files, err := b.Apply(os.DirFS("../../testdata/correct"))
			if err != nil {
				t.Fatal(err)
			}
			p := setup{Dir: ".", Files: files}.mustBuild(t)
			checkInterview(t, p, grader.Run{Part: "persistence", Test: "acknowledged", Seed: 1})
		})
	}
}

// checkInterview returns all questions about a run. It checks that each question refers to a record of the trace, has
// an answer, and is translated into Chinese.
func checkInterview(t *testing.T, p *grader.Program, run grader.Run) []recording.Question {
	t.Helper()
	rec, questions, err := recording.Interview(t.Context(), p, run)
	if err != nil {
		t.Fatal(err)
	}
	trace := decodeTrace(t, rec.Outcome.Trace)

	// A run that fails early has too few events for a full set of questions. "grade batch" uses only runs of at least
	// 200 steps for its interviews (minSteps in package batch).
	want := recording.Questions
	if rec.Test.Status == grader.Failed && len(rec.Steps) < 200 {
		want = 3
	}
	if len(questions) < want {
		t.Errorf("only %d questions about %d steps", len(questions), len(rec.Steps))
	}
	for _, q := range questions {
		if q.Record >= len(trace.Records) {
			t.Errorf("%q: Record = %d, want less than %d", q.Ask, q.Record, len(trace.Records))
		} else if at := trace.Records[q.Record].T; q.Time != at {
			t.Errorf("%q: Time = %d, want %d, the time of record %d", q.Ask, q.Time, at, q.Record)
		}
		if len(q.Answer) == 0 {
			t.Errorf("%q: Answer is empty, want at least one sentence", q.Ask)
		}
		if q.Ask.En == q.Ask.Zh {
			t.Errorf("%q: Ask.Zh equals Ask.En, want a translation", q.Ask)
		}
	}
	return questions
}
