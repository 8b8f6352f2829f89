package grader

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// An inquiry asks a tape why a run has failed, or where its advice comes from.
type inquiry struct {
	test    *script.Test
	run     *RunResult
	until   sim.Time
	limit   func(spent int) int // how much the tape may cost, after earlier ones have cost spent
	failure *Failure            // gets a note if the inquiry itself goes wrong
	stacks  bool                // the tape needs those at its end
	read    func(*exectrace.Trace)
}

func (p *Program) findCauses(ctx context.Context, failed []*TestResult, advised []advisedRun) {
	if len(p.Sources()) == 0 {
		return
	}
	newTaper := p.taper
	needsTape := p.needsTape
	// There is time for only one module with probes, so the first failure chooses between Raft and the service.
	first := slices.IndexFunc(failed, func(t *TestResult) bool { return p.needsTape(t) || p.needsServiceTape(t) })
	inService := first >= 0 && !p.needsTape(failed[first])
	if inService {
		newTaper = p.serviceTaper
		needsTape = p.needsServiceTape
	}
	failed = slices.DeleteFunc(slices.Clone(failed), func(t *TestResult) bool { return !needsTape(t) })
	if len(failed)+len(advised) == 0 {
		return
	}
	t, err := newTaper(ctx)
	for _, test := range failed {
		if inService {
			test.Failure.noteWrongStep(test.Runs)
		}
		if err != nil {
			test.Failure.Unread = notFollowed(err)
		}
	}
	if err != nil {
		return
	}
	defer t.close()
	t.answer(ctx, t.aboutFailures(failed)...)
	if len(failed) > 0 {
		t.followStuck(ctx, failed[0])
	}
	for _, a := range advised { // with the work that the failures have left
		t.answer(ctx, t.aboutAdvice(a))
	}
}

// answer records the tapes of some inquiries, and then reads them. The first tapes that it gets name the variables.
func (t *taper) answer(ctx context.Context, inquiries ...inquiry) {
	var taped []inquiry
	var tapes []*exectrace.Trace
	for _, q := range inquiries {
		limit := q.limit(t.cost)
		if limit < sampleCost {
			continue
		}
		q.failure.analyze(func() {
			if recorded := t.repeat(ctx, q.test, q.run, extent{until: q.until, limit: limit, stacks: q.stacks}); recorded != nil {
				taped = append(taped, q)
				tapes = append(tapes, recorded)
				return
			}
			q.failure.Unread = []i18n.Text{i18n.New("The run takes another course when it is followed line by line, so no line is named.",
				"逐行跟踪时这次运行的过程会改变，因此没有指出代码行。")}
		})
	}
	for i, q := range taped {
		if t.roles == nil && !t.service {
			t.roles = new(roles.Roles) // in case of a panic
			q.failure.analyze(func() { t.roles = t.inferRoles(ctx, q, tapes) })
		}
		q.failure.analyze(func() { q.read(tapes[i]) })
	}
}

// inferRoles names the program's variables. If the tapes don't suffice, it records further runs like the first one.
func (t *taper) inferRoles(ctx context.Context, first inquiry, tapes []*exectrace.Trace) *roles.Roles {
	known := roles.Infer(tapes, t.program.vocabulary())
	// The first test of a part is its simplest one, so even a program with bugs gets far in it.
	simplest := first.test.Part.Tests[0]
	for i, test := range []*script.Test{first.test, simplest, simplest, first.test} {
		if !known.Complete() {
			taped, _ := t.record(ctx, test, first.run.Seed+uint64(i)+1, sim.Never, sampleCost)
			tapes = append(tapes, taped)
			known = roles.Infer(tapes, t.program.vocabulary())
		}
	}
	return known
}

// aboutFailures returns an inquiry for each failed test, in the order in which they get their share of the work.
func (t *taper) aboutFailures(failed []*TestResult) (inquiries []inquiry) {
	symptoms := 0
	if !t.service {
		failed, symptoms = bySymptom(failed)
	}
	for i, result := range failed {
		f := result.Failure
		test, err := t.program.lab.test(result.Part, result.Name)
		run := slices.IndexFunc(result.Runs, func(r RunResult) bool { return r.Seed == f.Seed })
		if err != nil || run < 0 {
			continue
		}
		inquiries = append(inquiries, inquiry{
			test: test, run: &result.Runs[run], until: f.Time, failure: f, stacks: f.Kind == check.Liveness,
			limit: func(spent int) int { return costLimit(f.Kind, test.Groups(), i, symptoms, spent) },
			read: func(taped *exectrace.Trace) {
				t.program.fill(f, nil, t.causeOf(f, test, taped))
				f.Steps = diagnosis.AddCode(taped, f.Steps)
				t.addPaths(f, test, taped)
			},
		})
	}
	return inquiries
}

func (t *taper) causeOf(f *Failure, test *script.Test, taped *exectrace.Trace) *Cause {
	broken := check.Property(f.Property)
	switch {
	case f.explained() && !f.hasBadIndex():
		return nil
	case t.service:
		return diagnosis.FindInService(taped, diagnosis.ServiceSymptom{
			Property: broken, History: f.History, Servers: test.Servers, Groups: test.Groups(),
			OnReference: t.program.edition.OnReference,
		})
	case broken == check.NoDeadlock:
		return diagnosis.Deadlock(taped, f.Stack, f.Server)
	}
	f.Unread = t.roles.Gaps()
	if f.hasBadIndex() {
		return diagnosis.BadIndex(taped, t.roles, t.program.vocabulary(), f.Cause)
	}
	return diagnosis.Find(taped, t.roles, t.program.vocabulary(), f.symptom())
}

func (t *taper) aboutAdvice(a advisedRun) inquiry {
	return inquiry{
		test: a.test, run: a.run, until: a.until(),
		failure: new(Failure), // nobody sees its notes, so the advice only lacks its line
		limit:   func(spent int) int { return min(causesCost-spent, floodCost) },
		read: func(taped *exectrace.Trace) {
			var c *Cause
			switch v, words := a.violation, t.program.vocabulary(); {
			case v != nil:
				v.Cause = diagnosis.FindLinked(taped, t.roles, words, diagnosis.Symptom{Property: v.Property, Server: v.Server})
			case a.step != nil:
				c = diagnosis.Locate(taped, t.roles, words, *a.step)
			default:
				c = diagnosis.FindWaste(taped, t.roles, words)
			}
			if c != nil {
				a.run.Causes = append(a.run.Causes, *c)
			}
		},
	}
}
