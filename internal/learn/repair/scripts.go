package repair

// This file runs the exams' scripts, which are in the folder scripts. The lab's tests send only the requests that their
// seeds happen to produce, and tolerate a broken rule that does no damage. A script sends the requests for one rule.

import (
	"context"
	"embed"
	"io/fs"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
)

//go:embed scripts
var scriptFiles embed.FS

// scriptParts returns the parts that contain the scripts.
var scriptParts = sync.OnceValue(func() []*script.Part {
	files, _ := fs.Sub(scriptFiles, "scripts") // the name is valid
	lab, err := grader.ReadLab(files)
	if err != nil {
		panic(err) // the files are embedded, so the tests would catch this
	}
	return lab.Parts
})

// ExamLab returns the Raft lab with the exams' scripts as further parts. A program for [JudgeExam] must be loaded with
// this lab. Its module is the same as for the Raft lab.
func ExamLab(raft *grader.Lab) *grader.Lab {
	tests := *raft.Lab
	tests.Parts = slices.Concat(tests.Parts, scriptParts())
	lab := *raft
	lab.Lab = &tests
	return &lab
}

// ScriptRuns returns the runs with which [JudgeExam] checks an exam, in addition to the given parts of the Raft lab.
func ScriptRuns(p *grader.Program, parts []string) ([]grader.Run, error) {
	spec := scriptSpec(parts)
	if spec.Parts == nil {
		return nil, nil
	}
	return p.Runs(spec)
}

func scriptSpec(parts []string) (spec grader.Spec) {
	for _, part := range parts {
		name := "rules_" + part
		if slices.ContainsFunc(scriptParts(), func(p *script.Part) bool { return p.Name == name }) {
			spec.Parts = append(spec.Parts, name)
		}
	}
	return spec
}

// addScripts runs the scripts for the parts of res, and returns a result with both.
func addScripts(ctx context.Context, p *grader.Program, res *grader.Result) (*grader.Result, error) {
	var parts []string
	for _, part := range res.Parts {
		parts = append(parts, part.Name)
	}
	runs, err := ScriptRuns(p, parts)
	if err != nil || runs == nil {
		return res, err
	}

	outcomes := make([]*grader.Outcome, len(runs))
	for i, run := range runs {
		outcomes[i], err = runScript(ctx, p, run)
		if err != nil {
			return nil, err
		}
	}
	scripts, err := p.Verdict(scriptSpec(parts), outcomes)
	if err != nil {
		return nil, err
	}

	both := *res
	both.Parts = slices.Concat(res.Parts, scripts.Parts)
	return recount(&both), nil
}

// runScript executes one run of a script.
func runScript(ctx context.Context, p *grader.Program, run grader.Run) (*grader.Outcome, error) {
	if run.Test == shortRequest {
		// A correct follower can panic on the changed request, if it relies on a field that its leader has added. For
		// example, "Heartbeat: false" promises at least one entry. Such a design is judged with its own requests.
		o, err := p.WithServers(withoutEntries).Run(ctx, run)
		if err != nil || o.Failure == nil || o.Failure.Kind != check.Fault {
			return o, err
		}
	}
	return p.Run(ctx, run)
}

func isScript(t *grader.TestResult) bool {
	return slices.ContainsFunc(scriptParts(), func(p *script.Part) bool { return p.Name == t.Part })
}

// shortRequest is the only script whose request no leader would send by itself, because most leaders send all entries
// that a follower lacks. Raft allows any number of them, so a follower must not rely on that. The website knows this
// name too (canReplay in site/src/steps), because it can't replay the changed requests.
const shortRequest = "short_request"

// withoutEntries returns servers whose AppendEntries requests to server 0 have no entries.
func withoutEntries(create sim.Factory) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		return entryRemover{create(node, incarnation, seed)}
	}
}

type entryRemover struct{ sim.Server }

// Step implements sim.Server.
func (s entryRemover) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	earlier := len(fx)
	fx, deadline := s.Server.Step(now, ev, fx)
	for i := earlier; i < len(fx); i++ {
		if e := &fx[i]; e.Kind == sim.Send && e.To == 0 && e.Msg.Kind == sim.MsgCall {
			e.Msg.Body = asHeartbeat(e.Msg.Body)
		}
	}
	return fx, deadline
}

// asHeartbeat removes the entries from an encoded AppendEntriesArgs. It returns any other request unchanged, including
// one whose fields the learner has renamed.
func asHeartbeat(request []byte) []byte {
	type AppendEntriesArgs struct{ Term, PrevLogIndex, PrevLogTerm, LeaderCommit int }
	var args AppendEntriesArgs
	err := labgob.Unmarshal(request, &args)
	if err != nil || min(args.Term, args.PrevLogIndex, args.PrevLogTerm, args.LeaderCommit) == 0 {
		return request
	}
	heartbeat, _ := labgob.Marshal(args) // integers can always be encoded
	return heartbeat
}
