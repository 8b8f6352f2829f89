package grader

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/roles"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Cause is the step at which a run went wrong, with up to three of the student's lines.
type Cause = diagnosis.Cause

// Limits for the runs that FindCauses repeats, in the units of tape.Recorder. A million take less than a second.
// They count work and not time, so that a report is the same on every machine.
const (
	causesCost = 1_000_000 // for all failing runs, but see costLimit
	floodCost  = 400_000   // for one that has exceeded a budget, and so repeats itself
	sampleCost = 80_000    // for each further run that confirms the roles of variables
)

// FindCauses repeats failing runs with probes, and adds the first wrong step and its lines to their failures.
// It then does the same for advice: see RunResult.Causes. It changes no verdict, and does nothing if all tests pass
// without advice. Its work is limited: of many failures, it takes each distinct symptom before any comes twice.
// The only error is that of ctx.
func FindCauses(ctx context.Context, p *Program, res *Result) error {
	var failed, passed []*TestResult
	for _, part := range res.Parts {
		for i, t := range part.Tests {
			if t.Failure != nil {
				failed = append(failed, &part.Tests[i])
			} else if t.Status == Passed {
				passed = append(passed, &part.Tests[i])
			}
		}
	}
	p.findCauses(ctx, slices.Clone(failed), p.advisedRuns(passed))
	for _, t := range failed {
		p.lab.addTestHints(t)
	}
	return ctx.Err()
}

// needsTape reports whether a tape can say more about a test's failure.
func (p *Program) needsTape(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	if err != nil || f == nil || !p.lab.findsCauses() {
		return false
	}
	broken := check.Property(f.Property)
	hasRules := f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, p.lab.Service.Model != "")
	if f.hasBadIndex() {
		return p.lab.Service.Model == ""
	}
	return !f.explained() && (hasRules || broken == check.NoDeadlock)
}

// hasBadIndex reports whether the program has stopped with an index out of range, at a known line.
func (f *Failure) hasBadIndex() bool {
	stopped := f.Cause != nil && f.Cause.What.IsZero()
	return stopped && f.Property == string(check.NoPanic) && diagnosis.IsBadIndex(f.Found.En)
}

// explained reports whether the first run has already said what there is to say.
func (f *Failure) explained() bool {
	if f.Cause != nil {
		return f.Cause.Lines != nil && f.Property != string(check.NoDeadlock) // a tape knows when the lock was taken
	}
	return f.Unfinished || !f.Conclusion.IsZero()
}

// FindCause is FindCauses for the outcome of a single run.
func FindCause(ctx context.Context, p *Program, r Run, out *Outcome) error {
	t := TestResult{Part: r.Part, Name: r.Test, Runs: []RunResult{out.Run}, Failure: out.Failure}
	return FindCauses(ctx, p, &Result{Parts: []PartResult{{Tests: []TestResult{t}}}})
}

func (p *Program) findCauses(ctx context.Context, failed []*TestResult, advised []advisedRun) {
	if !slices.ContainsFunc(failed, p.needsTape) { // there is time for only one module with probes
		p.findServiceCauses(ctx, failed)
	}
	failed = slices.DeleteFunc(failed, func(t *TestResult) bool { return !p.needsTape(t) })
	if len(failed)+len(advised) == 0 || len(p.Sources()) == 0 {
		return
	}
	taper, err := p.taper(ctx)
	if err != nil {
		for _, t := range failed {
			t.Failure.Unread = notFollowed(err)
		}
		return
	}
	defer taper.close()
	taper.explainAdvice(ctx, advised, taper.explainFailures(ctx, failed))
}

// explainFailures adds causes to the failures. It returns the roles that their runs show, or nil without any run.
func (t *taper) explainFailures(ctx context.Context, failed []*TestResult) *roles.Roles {
	var runs []tapedRun
	failed, symptoms := bySymptom(failed)
	for i, test := range failed {
		limit := costLimit(i, symptoms, t.cost)
		test.Failure.analyze(func() { runs = append(runs, t.repeatFailure(ctx, test, limit)...) })
	}
	if len(runs) == 0 {
		return nil
	}
	p, known := t.program, new(roles.Roles)
	runs[0].failure.analyze(func() { known = t.inferRoles(ctx, runs) })
	for _, run := range runs {
		f := run.failure
		f.analyze(func() {
			if f.Property == string(check.NoDeadlock) {
				p.fill(f, nil, diagnosis.Deadlock(run.tape, f.Stack, f.Server))
				return
			}
			f.Unread = known.Gaps()
			if f.hasBadIndex() {
				p.fill(f, nil, diagnosis.BadIndex(run.tape, known, p.vocabulary(), f.Cause))
				return
			}
			p.fill(f, nil, diagnosis.Find(run.tape, known, p.vocabulary(), f.symptom()))
		})
	}
	return known
}

func (f *Failure) symptom() diagnosis.Symptom {
	return diagnosis.Symptom{Property: check.Property(f.Property), Server: f.Server}
}

// A tapedRun is a run that was repeated with probes.
type tapedRun struct {
	test    *script.Test
	seed    uint64
	failure *Failure // nil if it has passed
	tape    *tape.Tape
}

// repeatFailure returns the failing run of a test, or none if the limit for the work is reached.
func (t *taper) repeatFailure(ctx context.Context, failed *TestResult, limit int) []tapedRun {
	f := failed.Failure
	test, err := t.program.lab.test(failed.Part, failed.Name)
	i := slices.IndexFunc(failed.Runs, func(r RunResult) bool { return r.Seed == f.Seed })
	if err != nil || i < 0 || limit < sampleCost {
		return nil
	}
	if f.Kind == check.Budget {
		limit = min(limit, floodCost)
	}
	taped := t.repeat(ctx, test, &failed.Runs[i], f.Time, limit)
	if taped == nil {
		f.Unread = []i18n.Text{i18n.New("The run takes another course when it is followed line by line, so no line is named.",
			"逐行跟踪时这次运行的过程会改变，因此没有指出代码行。")}
		return nil
	}
	return []tapedRun{{test, f.Seed, f, taped}}
}

// inferRoles names the program's variables. If the runs don't suffice, it records further ones.
func (t *taper) inferRoles(ctx context.Context, runs []tapedRun) *roles.Roles {
	var tapes []*tape.Tape
	for _, run := range runs {
		tapes = append(tapes, run.tape)
	}
	known := roles.Infer(tapes, t.program.vocabulary())
	// The first test of a part is its simplest one, so even a program with bugs gets far in it.
	failing, simplest := runs[0].test, runs[0].test.Part.Tests[0]
	for i, test := range []*script.Test{failing, simplest, simplest, failing} {
		if !known.Complete() {
			taped, _ := t.record(ctx, test, runs[0].seed+uint64(i)+1, sim.Never, sampleCost)
			tapes = append(tapes, taped)
			known = roles.Infer(tapes, t.program.vocabulary())
		}
	}
	return known
}

// explainAdvice adds causes to the runs, as far as the failures have left work for that. known may be nil.
func (t *taper) explainAdvice(ctx context.Context, advised []advisedRun, known *roles.Roles) {
	for _, a := range advised {
		limit := min(causesCost-t.cost, floodCost)
		if limit < sampleCost {
			return
		}
		new(Failure).analyze(func() { // after a panic, the advice only lacks its line
			taped := t.repeat(ctx, a.test, a.run, a.until(), limit)
			if taped == nil {
				return
			}
			if known == nil {
				known = t.inferRoles(ctx, []tapedRun{{test: a.test, seed: a.run.Seed, tape: taped}})
			}
			if v := a.violation; v != nil {
				symptom := diagnosis.Symptom{Property: v.Property, Server: v.Server}
				v.Cause = diagnosis.FindLinked(taped, known, t.program.vocabulary(), symptom)
				return
			}
			var c *Cause
			if a.step != nil {
				c = diagnosis.Locate(taped, known, t.program.vocabulary(), *a.step)
			} else {
				c = diagnosis.FindWaste(taped, known, t.program.vocabulary())
			}
			if c != nil {
				a.run.Causes = append(a.run.Causes, *c)
			}
		})
	}
}

// maxSymptoms is how many distinct symptoms are examined even if the first one has used up causesCost.
const maxSymptoms = 12

// bySymptom sorts failed tests so that each symptom comes once before any comes again, and counts the symptoms.
// The first test stays first. The other symptoms begin with the shortest run, which leaves most for the rest.
func bySymptom(failed []*TestResult) (sorted []*TestResult, symptoms int) {
	var rounds [][]*TestResult
	seen := map[string]int{}
	for _, t := range failed {
		key := t.symptomKey()
		if seen[key] == len(rounds) {
			rounds = append(rounds, nil)
		}
		rounds[seen[key]] = append(rounds[seen[key]], t)
		seen[key]++
	}
	if len(rounds) > 0 {
		slices.SortStableFunc(rounds[0][1:], func(a, b *TestResult) int {
			return cmp.Compare(a.failingRun().Records, b.failingRun().Records)
		})
	}
	return slices.Concat(rounds...), len(seen)
}

// costLimit returns how much the run at position i of bySymptom's order may cost, if those before it have cost spent.
func costLimit(i, symptoms, spent int) int {
	left, symptoms := causesCost-spent, min(symptoms, maxSymptoms)
	if i == 0 || i >= symptoms {
		return left
	}
	return max(left/(symptoms-i), sampleCost)
}

// valuesInMessage matches what differs between the messages of one symptom.
var valuesInMessage = regexp.MustCompile(`"[^"]*"|\d+`)

// symptomKey returns a text that is equal for tests whose failing runs look the same without a tape.
func (t *TestResult) symptomKey() string {
	f := t.Failure
	message, _, _ := strings.Cut(valuesInMessage.ReplaceAllString(f.Message.En, ""), ", ")
	key := []string{f.Property, message, f.Code}
	for _, step := range t.failingRun().WrongSteps {
		key = append(key, string(step.Rule))
	}
	slices.Sort(key[3:])
	return strings.Join(key, "\n")
}

// failingRun returns the run that a test's failure describes, or an empty one.
func (t *TestResult) failingRun() RunResult {
	if i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed }); i >= 0 {
		return t.Runs[i]
	}
	return RunResult{}
}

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

func notFollowed(err error) []i18n.Text {
	return []i18n.Text{i18n.Sprintf("The run could not be followed line by line (%v), so no line is named.",
		"无法逐行跟踪这次运行（%v），因此没有指出代码行。", err)}
}
