package grader

import (
	"context"
	"go/parser"
	"go/token"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/submission"
)

// findServiceCauses is findCauses for the failures that the clients of a service see.
func (p *Program) findServiceCauses(ctx context.Context, failed []*TestResult) {
	failed = slices.DeleteFunc(slices.Clone(failed), func(t *TestResult) bool { return !p.needsServiceTape(t) })
	if len(failed) == 0 || len(p.Sources()) == 0 {
		return
	}
	taper, err := p.serviceTaper(ctx)
	for _, t := range failed {
		f := t.Failure
		f.noteWrongStep(t.Runs)
		if err != nil {
			f.Unread = notFollowed(err)
			continue
		}
		f.analyze(func() {
			for _, run := range taper.repeatFailure(ctx, t, causesCost-taper.cost) {
				p.fill(f, nil, diagnosis.FindInService(run.tape, diagnosis.ServiceSymptom{
					Property: check.Property(f.Property), History: f.History, Servers: run.test.Servers, Groups: run.test.Groups(),
				}))
			}
		})
	}
	if err == nil {
		taper.close()
	}
}

func (p *Program) needsServiceTape(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	hasClients := err == nil && f != nil && test.Clients > 0
	return hasClients && p.lab.findsCauses() && f.Time > 0 && !f.explained() && diagnosis.ExplainsService(check.Property(f.Property))
}

// noteWrongStep says so if Raft has broken one of its rules before the failure.
func (f *Failure) noteWrongStep(runs []RunResult) {
	for _, run := range runs {
		if run.Seed == f.Seed && len(run.WrongSteps) > 0 && run.WrongSteps[0].Time <= f.Time {
			f.Evidence = slices.Insert(slices.Clip(f.Evidence), 0, i18n.Sprintf(
				"Raft breaks a rule in this run, so grade the Raft lab first. %v",
				"这次运行中 Raft 违反了规则，请先为 Raft 实验评分。%v", run.WrongSteps[0].What))
		}
	}
}

// serviceTaper is like taper, but leaves Raft without probes.
func (p *Program) serviceTaper(ctx context.Context) (*taper, error) {
	module := *p.module
	module.Sources, module.SourceMap = slices.DeleteFunc(slices.Clone(module.Sources), isRaft), map[string]string{}
	for _, f := range module.Sources {
		module.SourceMap[f.Module] = f.Path
	}
	t, err := p.taperOf(ctx, &module)
	if err == nil {
		t.service = true
	}
	return t, err
}

func isRaft(f submission.SourceFile) bool {
	file, err := parser.ParseFile(token.NewFileSet(), f.Path, f.Data, parser.PackageClauseOnly)
	return err == nil && file.Name.Name == "raft"
}

func notFollowed(err error) []i18n.Text {
	return []i18n.Text{i18n.Sprintf("The run could not be followed line by line (%v), so no line is named.",
		"无法逐行跟踪这次运行（%v），因此没有指出代码行。", err)}
}
