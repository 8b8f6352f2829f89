package livecluster_test

// These tests compile Raft servers from grader/testdata and run them as a live cluster.

import (
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/learn/livecluster"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

const testdata = "../../../testdata/"

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func always() bool { return true }

// loadCluster compiles a Raft server, and returns the program, its live cluster and its source files.
//
// The name is either a folder in testdata, or "designs/NAME", which applies the edits in designs/NAME.txtar to the
// correct server. The remaining arguments are more edits, as pairs of old and new text.
func loadCluster(t *testing.T, name string, replace ...string) (*grader.Program, *livecluster.Cluster, fstest.MapFS) {
	tier.Long(t)
	var edits []txtar.File
	if strings.HasPrefix(name, "designs/") {
		edits = must(txtar.ParseFile(testdata + name + ".txtar")).Files
		name = "correct"
	}

	files := fstest.MapFS{}
	dir := os.DirFS(testdata + name)
	for _, f := range append(must(fs.Glob(dir, "raft/*.go")), "go.mod") {
		files[f] = &fstest.MapFile{Data: must(fs.ReadFile(dir, f))}
	}

	// An edit consists of three txtar sections: the file name, the old text and the new text. A single section at the
	// end is a new file.
	for e := range slices.Chunk(edits, 3) {
		if len(e) == 1 {
			files[e[0].Name] = &fstest.MapFile{Data: e[0].Data}
			continue
		}
		f := files[strings.TrimSpace(string(e[0].Data))]
		f.Data = []byte(strings.Replace(string(f.Data), string(e[1].Data), string(e[2].Data), 1))
	}
	for edit := range slices.Chunk(replace, 2) {
		for _, f := range files {
			f.Data = []byte(strings.Replace(string(f.Data), edit[0], edit[1], 1))
		}
	}

	lab := must(grader.OpenLab("raft"))
	p, s := buildCluster(t, lab, submission.Source{Dir: ".", Files: files, Lab: lab.Submission()})
	return p, s, files
}

// buildCluster compiles a program, and returns it with its live cluster. Both are closed when the test ends.
func buildCluster(t *testing.T, lab *grader.Lab, src submission.Source) (*grader.Program, *livecluster.Cluster) {
	m := must(build.Build(t.Context(), src, build.Options{}))
	p, s, err := livecluster.Load(t.Context(), lab, m, testkit.ModuleCache(t))
	check(err)
	t.Cleanup(func() {
		s.Close()
		p.Close()
	})
	return p, s
}

const end = 9 * sim.Second

// eventfulScenario returns a scenario with elections, repeated commands, conflicts, snapshots and restarts.
func eventfulScenario(s *livecluster.Cluster) livecluster.Scenario {
	scenario := s.NewScenario(3, 1)
	scenario.Setup = strings.TrimSuffix(scenario.Setup, ")") + ", snapshot_every = 14)"
	for i, fault := range []string{"healAll", "partition S0/S1,S2", "partition S1/S0,S2", "crash S2", "restart S2", "healAll", "healAll"} {
		for _, line := range []string{fault, "propose S0 5 a", "propose S1 5 b", "propose S2 5 c"} {
			scenario.Actions = append(scenario.Actions, livecluster.Action{At: sim.Time(i+2) * sim.Second, Line: line})
		}
	}
	return scenario
}

// play runs a scenario and returns its events between the times `from` and `until`.
func play(s *livecluster.Cluster, scenario livecluster.Scenario, from, until sim.Time) livecluster.Update {
	check(s.Play(scenario, from))
	check(s.Advance(until, always))
	return s.Take()
}

// drawnServer rebuilds a server's state from the simulator's records, as the website does.
type drawnServer struct {
	sim.Status
	base uint64
	log  []sim.LogEntry
}

func (d *drawnServer) apply(r sim.Record) {
	switch r.Kind {
	case sim.RecBoot:
		*d = drawnServer{}
	case sim.RecObserve:
		d.Status = *r.Status
	case sim.RecLogCompact:
		d.base, d.log = r.Index, nil
	case sim.RecLogWrite:
		d.log = append(slices.Clip(d.log[:r.Index-d.base-1]), r.Entries...)
	}
}

// logText formats the log as the debugger prints it, but without the opening bracket and the dummy entry. If there are
// more than 8 entries, only the first one and the last six are shown.
func (d *drawnServer) logText() string {
	var text string
	for i, e := range d.log {
		switch n := len(d.log); {
		case n > 8 && i == 1:
			text += fmt.Sprintf(" ...%d more...", n-7)
		case n <= 8 || i == 0 || i >= n-6:
			text += fmt.Sprintf(" {%d %q}", e.Term, e.Data)
		}
	}
	return text + "]"
}

// After every event, the state that the website would draw must equal the server's variables. The expected values come
// from replaying the same scenario as "grade debug" does.
func TestPictureMatchesVariablesAtEveryStep(t *testing.T) {
	t.Parallel()
	for _, design := range tier.Cases(3, []string{"odd-names", "atomics", "json-state", "modern", "replicator"}) {
		t.Run(design, func(t *testing.T) {
			t.Parallel()
			p, s, _ := loadCluster(t, "designs/"+design)

			term := "currentTerm"
			vote := "votedFor"
			commit := "commitIndex"
			if design == "odd-names" {
				term = "amt"
				vote = "stimme"
				commit = "fest"
				for _, m := range s.Interpret(nil) {
					if unclear := m.Name == "vote" || m.Name == "commit"; m.Open != unclear || (m.Chosen == "") != unclear {
						t.Errorf("before any answer: %+v", m)
					}
				}
				s.Interpret(map[string]string{"vote": vote, "commit": commit})
			}

			scenario := eventfulScenario(s)
			records := play(s, scenario, 0, end).Trace.Records
			rec := must(recording.OfSaved(t.Context(), p, must(grader.ReadScenario("story", []byte(must(scenario.File(end)))))))
			if f := rec.Outcome.Failure; f != nil {
				t.Fatal(f.Message)
			}

			var servers [3]drawnServer
			state := rec.State(0)
			for i, step := range rec.Steps {
				// Apply the record of one event, such as a message's arrival, and the records of its effects. Stop
				// before the next event. Events have the kinds up to sim.RecRequest.
				for causes := 0; !step.Down && len(records) > 0; records = records[1:] {
					if r := records[0]; r.Kind <= sim.RecRequest {
						causes++
						if causes == 2 {
							break
						}
					}
					servers[records[0].Node].apply(records[0])
				}

				state = rec.Apply(state, i)
				if step.Down {
					continue
				}

				v := map[string]string{}
				d := servers[step.Server]
				for _, f := range state[step.Server] {
					v[f.Name] = f.Value
				}
				_, log, _ := strings.Cut(v["log"], "}")
				role := slices.Index([]sim.Role{sim.Follower, sim.Candidate, sim.Leader}, d.Role)
				got := fmt.Sprintln(role, d.Term, d.Vote, d.Commit, d.base, d.logText())
				if want := fmt.Sprintln(v["role"], v[term], v[vote], v[commit], v["baseIndex"], log); got != want {
					t.Fatalf("step %d: the stage has %sthe variables are %s", i, got, want)
				}
			}

			if servers[0].base == 0 || servers[0].Term < 2 {
				t.Errorf("the scenario had no snapshot or no second election: %+v", servers[0])
			}
		})
	}
}

func TestOtherLayoutsShowEntriesAtTheirIndex(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"actor", "beginner", "polling", "seeded"} {
		_, s, _ := loadCluster(t, "variants/"+name)
		t.Log(name, s.Interpret(nil))
		checkEntries(t, play(s, eventfulScenario(s), 0, end))
	}
}

// checkEntries rebuilds the servers' logs from the records in f. It checks that each entry has a term, and contains
// the command that the server applies at that index.
func checkEntries(t *testing.T, f livecluster.Update) {
	var servers [3]drawnServer
	longest := 0
	for _, r := range f.Trace.Records {
		d := &servers[r.Node]
		d.apply(r)
		if slices.ContainsFunc(d.log, func(e sim.LogEntry) bool { return e.Term == 0 }) {
			t.Fatalf("an entry has no term: %v", d.log)
		}
		if i := r.Index - d.base - 1; r.Kind == sim.RecApply && i < uint64(len(d.log)) {
			longest = max(longest, len(d.log))
			if strconv.Quote(string(d.log[i].Data)) != wire.CommandText(r.Data) {
				t.Fatalf("%s is applied at %d, but the stage has %s", r.Data, r.Index, d.log[i].Data)
			}
		}
	}
	if longest < 10 {
		t.Errorf("the longest log had only %d entries", longest)
	}
}

func TestEndlessLoopStopsOnlyItsServer(t *testing.T) {
	t.Parallel()
	const vote = "rf.votedFor = args.CandidateID"
	loops := []string{"for {}", "for i := 0; i >= 0; i++ {}", "for rf.me == 2 { rf.mu.Unlock(); rf.mu.Lock() }"}
	var code string
	for n, loop := range loops {
		code += fmt.Sprintf("if rf.me == %d { %s }\n", n, loop)
	}

	_, s, files := loadCluster(t, "correct", vote, code+vote)
	scenario := s.NewScenario(7, 1)
	scenario.ReadFrom = sim.Never
	f := play(s, scenario, 0, 5*sim.Second)

	var stopped []int
	for i, r := range f.Trace.Records {
		if r.Kind == sim.RecFault || r.Kind == sim.RecBusy {
			at := f.Steps[i].Handler
			if line := strings.Split(string(files[at.File].Data), "\n")[at.From-1]; !strings.Contains(line, loops[r.Node]) {
				t.Errorf("server %d stops at %s", r.Node, line)
			}
			stopped = append(stopped, r.Node)
		}
	}

	slices.Sort(stopped)
	if !slices.Equal(stopped, []int{0, 1, 2}) || len(sends(events(f.Trace.Records, 4*sim.Second))) == 0 {
		t.Errorf("servers %v have stopped; want 0 to 2, and the others to go on", stopped)
	}
}

// events returns the records of the servers' and clients' activity at or after the given time.
func events(records []sim.Record, from sim.Time) []sim.Record {
	return slices.DeleteFunc(slices.Clone(records), func(r sim.Record) bool {
		return r.T < from || r.Kind >= sim.RecLine || r.Node < 0
	})
}

func TestScenarios(t *testing.T) {
	t.Parallel()
	p, s, files := loadCluster(t, "correct")
	scenario := eventfulScenario(s)
	whole := play(s, scenario, 0, end)

	t.Run("going back changes nothing", func(t *testing.T) {
		const from = 7*sim.Second + 5*sim.Millisecond
		for _, followed := range []sim.Time{3 * sim.Second, 8 * sim.Second} {
			s.Follow(followed, always)
			if !reflect.DeepEqual(play(s, scenario, from, end).Trace.Records, events(whole.Trace.Records, from)) {
				t.Errorf("the run differs after following up to %d", followed)
			}
		}
	})

	t.Run("a vote leads to its line", func(t *testing.T) {
		line := func(at *livecluster.Span) string { return strings.Split(string(files[at.File].Data), "\n")[at.From-1] }
		step := whole.Steps[slices.IndexFunc(whole.Trace.Records, func(r sim.Record) bool {
			return r.Status != nil && r.Status.Vote >= 0 && r.Status.Vote != r.Node
		})]
		vote := step.Changes[slices.IndexFunc(step.Changes, func(a livecluster.Assignment) bool { return a.Field == "votedFor" })]
		if got, want := line(step.Handler), ") RequestVote("; !strings.Contains(got, want) {
			t.Errorf("the step's Handler is at %q, want a line with %q", got, want)
		}
		if vote.Before != "-1" {
			t.Errorf("the vote has Before = %q, want -1", vote.Before)
		}
		if got, want := line(vote.Line), "rf.votedFor = args.CandidateID"; !strings.Contains(got, want) {
			t.Errorf("the vote's Line is %q, want a line with %q", got, want)
		}

		for file, lines := range step.Ran {
			for _, n := range lines {
				if text := line(&livecluster.Span{File: file, From: n}); (strings.TrimSpace(text) == "return" && file == step.Handler.File) ||
					strings.Contains(text, "return rf.currentTerm") {
					t.Errorf("%s:%d is no part of a vote: %s", file, n, text)
				}
			}
		}
	})

	t.Run("each change has its line", func(t *testing.T) {
		for _, step := range whole.Steps {
			for _, c := range step.Changes {
				if c.Before != "" && !strings.HasPrefix(c.Before, "holds") && c.Line == nil {
					t.Errorf("no line for %+v among %v", c, step.Ran)
				}
			}
		}
	})

	t.Run("long logs have every entry", func(t *testing.T) { checkEntries(t, whole) })

	t.Run("a lost message stays lost, and bad actions change nothing", func(t *testing.T) {
		sent := whole.Trace.Records[slices.IndexFunc(whole.Trace.Records, func(r sim.Record) bool { return r.Kind == sim.RecSend })]
		play(s, s.NewScenario(3, 1), 0, sent.T)
		for _, bad := range []string{"", "crash S3", "crash S0 never", "dropMessage 999", "propose S0 0 x", "client S0 get - x"} {
			if _, err := s.Act(bad); err == nil {
				t.Errorf("%q was accepted", bad)
			}
		}

		must(s.Act(fmt.Sprint("dropMessage ", sent.ID)))
		if got := play(s, s.Scenario(end), sent.T, sent.T).Trace.Records; got[len(got)-1].Kind != sim.RecDrop || got[len(got)-1].ID != sent.ID {
			t.Errorf("the scenario ends with %+v", got[len(got)-1])
		}
	})

	t.Run("an action can come before the events of its time", func(t *testing.T) {
		isReceive := func(r sim.Record) bool { return r.Kind == sim.RecReceive }
		first := whole.Trace.Records[slices.IndexFunc(whole.Trace.Records, isReceive)]
		scenario := s.NewScenario(3, 1)
		scenario.Actions = []livecluster.Action{
			{At: first.T, Line: fmt.Sprintf("c.until(%s, steps = 0)", script.DurationText(first.T))},
			{At: first.T, Line: fmt.Sprintf("c.crash(%d)", first.Node)},
		}

		// The message that arrives at first.T is already in flight when c.until begins to wait.
		got := play(s, scenario, first.T, first.T).Trace.Records
		if len(got) == 0 || got[0].Kind != sim.RecCrash || got[0].T != first.T || slices.ContainsFunc(got, isReceive) {
			t.Errorf("want a crash at %d before the message arrives, got %+v", first.T, got)
		}
	})

	t.Run("a test continues as a story", func(t *testing.T) {
		for _, r := range must(p.Runs(grader.Spec{Seeds: 1})) {
			check(s.Watch(r.Part, r.Test, r.Seed, sim.Never, 500*sim.Second))
			check(s.Advance(500*sim.Second, always))
			want := s.Take().Trace.Records
			until := want[len(want)-1].T - 1
			want = slices.DeleteFunc(want, func(r sim.Record) bool { return r.T > until })

			taken := s.Scenario(until)
			taken.ReadFrom = sim.Never
			got := sends(play(s, taken, 0, until).Trace.Records)
			want = sends(want)
			if !reflect.DeepEqual(got, want) {
				for len(got) > 1 && len(want) > 1 && reflect.DeepEqual(got[0], want[0]) {
					got, want = got[1:], want[1:]
				}
				before := s.Scenario(min(got[0].T, want[0].T)).Actions
				t.Errorf("%v goes another way at %d, after %v", r, want[0].T, before[max(0, len(before)-6):])
			}
		}
	})
}

func sends(records []sim.Record) []sim.Record {
	return slices.DeleteFunc(records, func(r sim.Record) bool { return r.Kind != sim.RecSend })
}

// Some tests fail only when the grader injects an additional fault (Run.Strike) to expose a suspected bug. Here, the
// bug is a follower that doesn't save new entries. The live cluster must inject the same fault and show the same
// violation.
func TestWatchRepeatsATargetedFault(t *testing.T) {
	p, s, _ := loadCluster(t, "correct", "entries[i:]...)\n\t\t\trf.persist()", "entries[i:]...)")
	out := must(p.Run(t.Context(), grader.Run{Part: "persistence", Test: "confirmed", Seed: 1}))
	if out.Run.Strike == nil {
		t.Fatalf("want a strike, got %+v", out.Failure)
	}

	check(s.Watch("persistence", "confirmed", 1, 0, out.Failure.Time))
	check(s.Advance(out.Failure.Time, always))
	records := s.Take().Trace.Records
	if !slices.ContainsFunc(records, func(r sim.Record) bool { return r.Kind == sim.RecViolation && r.T == out.Failure.Time }) {
		t.Errorf("the stage shows no violation at %d", out.Failure.Time)
	}
}
