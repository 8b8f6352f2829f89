package acceptance

import (
	"bytes"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/rename"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// renamed returns the Raft server with different names for its RPCs, message types and message fields.
func (s source) renamed(style rename.Style) source {
	return func(t *testing.T) fs.FS {
		files, err := rename.Server(s(t), style)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
}

// raftFixtures returns the programs that belong to the Raft lab.
func raftFixtures(all []fixture) []fixture {
	return filter(all, func(f fixture) bool { return f.lab == "raft" })
}

// Students choose the names of their RPCs and fields. Unusual names must neither cost a correct server points nor make
// the grader report a mistake. So with meaningless and with misleading names, each correct program must still get the
// score listed in testdata/verdicts.txt.
func TestRenamedDesignsAreNotAccused(t *testing.T) {
	tier.LongTable(t)
	table := verdicts.Open(t, verdictsFile, false)
	for _, f := range selectPrograms(t, raftFixtures(correctPrograms(t)), tier.All(), "designs/prevote") {
		for _, style := range []rename.Style{rename.Meaningless, rename.Misleading} {
			t.Run(f.name+"/"+string(style), func(t *testing.T) {
				t.Parallel()
				p := setup{Dir: ".", Files: f.files.renamed(style)(t)}.mustBuild(t)
				// gradeCorrect itself fails t if the grader reports any mistake in the program.
				got := f.gradeCorrect(t, p)
				want := table.Row(f.name)
				if !slices.Equal(score(got), score(want)) {
					t.Errorf("renaming changes the verdict:\n- %v\n+ %v", want, got)
				}
			})
		}
	}
}

// score extracts from a row of verdicts.txt what renaming must not change: the points if the program passes, or else
// the names of the failing tests. The failing seeds and the remarks may change, because the length of names affects
// the size of messages.
func score(row verdicts.Row) []string {
	if row.Result == verdicts.Fails {
		return regexp.MustCompile(`\w+/\w+`).FindAllString(row.Detail, -1)
	}
	points, _, _ := strings.Cut(row.Detail, " with advice")
	return strings.Fields(points)
}

// The diagnosis of a bug should depend on the server's behavior, and not on its identifiers. Among the bugs for which
// the grader finds a cause, 80% must get the same cause after renaming.
func TestRenamedBugsKeepTheirCauses(t *testing.T) {
	tier.Long(t)
	const wantPercent = 80
	var bugs, explained, kept atomic.Int64
	t.Cleanup(func() {
		kept := kept.Load()
		explained := explained.Load()
		if explained == 0 {
			t.Errorf("none of the %d bugs has a cause", bugs.Load())
			return
		}
		fmt.Printf("%d of %d bugs have a cause, and %d of those keep its rule and line with meaningless names (%d %%)\n",
			explained, bugs.Load(), kept, 100*kept/explained)
		if 100*kept < wantPercent*explained {
			t.Errorf("expected at least %d %%", wantPercent)
		}
	})

	table := verdicts.Open(t, verdictsFile, false)
	for _, f := range selectPrograms(t, raftFixtures(plantedBugs(t)), *soakFlag, "bugs/vote-not-saved") {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			bugs.Add(1)
			row := table.Row(f.name)
			if row.Result != verdicts.Fails {
				t.Skip("no test fails")
			}
			want := ruleAndLine(t, f.files, row)
			if want == "" {
				t.Skip("no cause, even with the bug's own names")
			}

			explained.Add(1)
			if got := ruleAndLine(t, f.files.renamed(rename.Meaningless), row); got == want {
				kept.Add(1)
			} else {
				t.Logf("the cause changes from %q to %q", want, got)
			}
		})
	}
}

// ruleAndLine runs the test and seed that a row of verdicts.txt names. It returns the grader's diagnosis as "RULE at
// FILE:LINE", where RULE names the kind of mistake. It returns "" if there is no diagnosis.
func ruleAndLine(t *testing.T, files source, row verdicts.Row) string {
	part, test, seed, ok := row.Run()
	if !ok {
		t.Fatalf("the row names no run: %v", row)
	}

	p := setup{Dir: ".", Files: files(t)}.mustBuild(t)
	spec := grader.Spec{Match: regexp.MustCompile("^" + part + "/" + test + "$"), Seed: seed, Seeds: 1}
	failed := firstFailed(mustGrade(t, p, spec))
	if failed == nil {
		t.Logf("%s/%s passes with seed %d", part, test, seed)
		return ""
	}

	findCauses(t, p, *failed)
	switch cause := failed.Failure.Cause; {
	case cause == nil:
		return ""
	case len(cause.Lines) == 0:
		return fmt.Sprintf("%s without a line", cause.Rule)
	default:
		return fmt.Sprintf("%s at %s", cause.Rule, cause.Lines[0].Place())
	}
}

// withVariable returns the program with another name for one of its variables.
func withVariable(t *testing.T, program, old, name string) fs.FS {
	files, renamed := programNamed(t, program), fstest.MapFS{}
	err := fs.WalkDir(files, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, path)
		renamed[path] = &fstest.MapFile{Data: bytes.ReplaceAll(data, []byte(old), []byte(name))}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return renamed
}

// Without the variable, the analysis finds only the code in which each of these mistakes shows. Its mark must say what
// that code did, and the result must name the variable that went unchecked.
func TestAnUnrecognizedVariableLeavesATrueMark(t *testing.T) {
	t.Parallel()
	table := verdicts.Open(t, verdictsFile, false)
	for program, c := range map[string]struct{ variable, label string }{
		"bugs/vote-cleared-on-step-down": {"votedFor", "assigns reply.VoteGranted"},
		"bugs/match-not-reset":           {"matchIndex", "assigns rf.commitIndex"},
	} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: withVariable(t, program, c.variable, "pick")}.mustBuild(t)
			failed := repeatRowRun(t, p, table.Row(program))
			if failed == nil {
				t.Fatal("the test passes")
			}
			findCauses(t, p, *failed)
			checkText(t, briefReport(failed, "en"), `ran this code`, `▶ \d+ │ [^│]* `+c.label)
			checkText(t, fmt.Sprint(failed.Failure.Unread), `couldn't recognize and check: `+c.variable+`\.`)
			judgePlaces(t, p, failed)
		})
	}
}
