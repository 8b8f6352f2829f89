package grader

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/lab/script"
)

// threeRounds is a test whose rounds each take a second. FAILS is the condition under which a round fails, given its
// number n and the list `played` of the earlier rounds in this run.
const threeRounds = `
def rounds(c):
    played = []
    def play(n):
        c.describe_round(text("This is round %d.", "这是第 %d 轮。", n))
        c.sleep(1 * s)
        c.expect(not (FAILS), "Agreement", text("it broke", "出错了"))
        played.append(n)
    for n in [1, 2, 3]:
        c.round(play, n)
    c.fail("Recovery", "the end")

test(rounds)
`

func TestFailureNamesItsRound(t *testing.T) {
	for _, c := range []struct {
		name, fails string
		en, zh      string
		onlyRound   int
		needsOthers bool // the report says that the round passes alone
	}{
		{"in the first round", "n == 1", "it broke. This is round 1.", "出错了。这是第 1 轮。", 0, false},
		{"also on a fresh cluster", "n == 3", "it broke. This is round 3.", "出错了。这是第 3 轮。", 3, false},
		{"only after other rounds", "len(played) == 2", "it broke. This is round 3.", "出错了。这是第 3 轮。", 0, true},
		{"in a round that can't run alone", "n == 2 and played[0]", "it broke. This is round 2.", "出错了。这是第 2 轮。", 0, false},
		{"after the rounds", "False", "the end", "the end", 0, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			tests := strings.Replace(threeRounds, "FAILS", c.fails, 1)
			if c.needsOthers {
				tests = strings.Replace(tests, `c.fail("Recovery", "the end")`, "", 1)
			}
			p, run := firstRunOf(t, tests)
			explained := new(explainedRuns)
			out, err := explained.watch(p).Run(t.Context(), run)
			if err != nil || out.Failure == nil {
				t.Fatalf("got %+v, %v; want a failure", out, err)
			}

			if m := out.Failure.Message; m.En != c.en || m.In("zh") != c.zh {
				t.Errorf("message %q and %q, want %q and %q", m.En, m.In("zh"), c.en, c.zh)
			}
			if out.Run.OnlyRound != c.onlyRound {
				t.Errorf("the report shows a run with only round %d, want %d", out.Run.OnlyRound, c.onlyRound)
			}
			if got := explained.simulations[0].PassesAlone; got != c.needsOthers {
				t.Errorf("PassesAlone = %v, want %v", got, c.needsOthers)
			}

			again, err := p.Repeat(t.Context(), run, out)
			if err != nil || again.Run.Hash != out.Run.Hash {
				t.Errorf("the repetition is another run: %+v, %v", again, err)
			}
		})
	}
}

// shiftingRounds is a test whose second round tries another fault if the first round was skipped.
const shiftingRounds = `
def rounds(c):
    played = []
    def play(number):
        fault = len(played) + 1
        c.describe_round("This is fault %d." % fault)
        c.expect(not (FAILS), "Agreement", "it broke")
        played.append(fault)
    c.round(play, 1)
    c.round(play, 2)

test(rounds)
`

func TestAnotherRoundWithTheSameNumberIsIgnored(t *testing.T) {
	for name, fails := range map[string]string{"it passes": "fault == 2", "it fails too": "number == 2"} {
		t.Run(name, func(t *testing.T) {
			p, run := firstRunOf(t, strings.Replace(shiftingRounds, "FAILS", fails, 1))
			explained := new(explainedRuns)
			out, err := explained.watch(p).Run(t.Context(), run)
			if err != nil || out.Failure == nil {
				t.Fatalf("got %+v, %v; want a failure", out, err)
			}

			if want := "it broke. This is fault 2."; out.Failure.Message.En != want || out.Run.OnlyRound != 0 {
				t.Errorf("got %q with only round %d, want %q in the whole run", out.Failure.Message, out.Run.OnlyRound, want)
			}
			if explained.simulations[0].PassesAlone {
				t.Error("PassesAlone is set for a round that was not repeated")
			}
		})
	}
}

func TestMistakesWithRounds(t *testing.T) {
	for call, want := range map[string]string{
		`c.round()`:                      "expected a function",
		`c.round(1)`:                     "expected a function, found int",
		`c.round(c.round, lambda: None)`: "another round is in progress",
		`c.describe_round("x")`:          "no round is in progress",
	} {
		p, run := firstRunOf(t, "def wrong(c):\n    "+call+"\n\ntest(wrong)\n")
		_, err := p.Run(t.Context(), run)
		if _, ok := errors.AsType[*script.Error](err); !ok || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want a mistake in the lab with %q", call, err, want)
		}
	}
}

// firstRunOf returns the reference Raft in a lab with these tests, and the lab's first run.
func firstRunOf(t *testing.T, tests string) (*Program, Run) {
	t.Helper()
	p := Reference(labWith(t, tests))
	runs, err := p.Runs(Spec{})
	if err != nil {
		t.Fatal(err)
	}
	return p, runs[0]
}
