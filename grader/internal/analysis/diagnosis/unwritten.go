package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/timeline"
)

// A missingFeature is code that a run needs, and that the student has not written yet.
//
// Each gap has two conditions. The run must have needed the code, so that nobody is sent to a later part of the lab.
// And the source must have nothing that could do the job, because a run alone can't tell missing code from code that a
// bug keeps from running.
type missingFeature struct {
	message   i18n.Text // what is missing
	advice    i18n.Text // what to write
	functions decls     // the functions in which to write it
	lines     []Line    // the places in them, if the first lines are not the best ones to show
	// uncalled are functions that would do the job if they were called.
	uncalled decls

	part timeline.Parts // of Raft, or 0
	// explainsFault means that the gap can also explain a panic or a deadlock. Otherwise their stacks say more.
	explainsFault bool
	// showsRestart means that a restart belongs to the story, if the run has one.
	showsRestart bool
}

// A featureCheck returns a gap, or nil. A gap without functions counts as nil.
type featureCheck func(*FailedRun) *missingFeature

var unwritten = &rule{name: "unwritten"}

// Unwritten returns the first piece of code that the run needs and the program lacks, or nil. If there is one, it
// replaces the explanation's conclusion and advice, which are about a consequence.
func (r *FailedRun) Unwritten(x *timeline.Explanation) *Cause {
	g := r.firstMissingFeature()
	if g == nil {
		return nil
	}

	x.Missing, x.Method = g.part, ""
	x.Advice = []i18n.Text{i18n.Sprintf("Write this next: %v", "下一步请写：%v", g.advice)}
	if r.Service && g.functions[0].Package == "raft" {
		x.Advice[0] = i18n.Sprintf("%v To work on the service before your Raft is done, add --raft reference.",
			"%v如果想在 Raft 完成之前先写服务，请加上 --raft reference。", x.Advice[0])
	}
	if g.showsRestart {
		r.showRestart(x)
	}

	c := newCause(unwritten, kindUnwritten, r.Violation.Time, max(0, r.Violation.Server))
	c.What = g.message
	if g.lines == nil {
		g.lines = r.showSignatures(g.functions, i18n.Text{})
	}
	c.addLines(g.lines)
	c.addLines(r.showSignatures(g.uncalled, i18n.New("never runs", "从不运行")))
	return c
}

// IsUnwritten reports whether a cause is missing code. c may be nil.
func IsUnwritten(c *Cause) bool { return c != nil && c.Kind == kindUnwritten }

func (r *FailedRun) firstMissingFeature() *missingFeature {
	var finders []featureCheck
	if r.Service {
		finders = serviceFeatureChecks
	}
	// A test may wait for a leader before any client has called the service.
	awaitsLeader := r.Violation.Property == check.LeaderElected
	needsRaft := !r.Service || awaitsLeader || r.testsRSM() || len(r.replicatedServices()) > 0
	if r.raft != nil && r.Servers > 1 && needsRaft {
		finders = slices.Concat(finders, raftFeatureChecks)
	}

	for _, find := range finders {
		if g := find(r); g != nil && g.functions != nil && (g.explainsFault || !r.hasKind(check.Fault)) {
			return g
		}
	}
	return nil
}

// showRestart adds the run's last restart to the steps of an explanation.
func (r *FailedRun) showRestart(x *timeline.Explanation) {
	if r.Restart == nil || slices.Contains(x.Steps, *r.Restart) {
		return
	}
	at := 0
	for at < len(x.Steps) && x.Steps[at].Time < r.Restart.Time {
		at++
	}
	x.Steps = slices.Insert(x.Steps, at, *r.Restart)
}

// notReaching returns the functions that reach none of these names, and can't leave the work to another goroutine.
func notReaching(functions decls, names ...string) decls {
	return functions.Where(func(d *decl) bool {
		reached := decls{d}.Reach()
		return !reached.Mentions(names...) && !reached.Wakes()
	})
}

// findOperationStart returns the first list that isn't empty.
func firstOf(lists ...decls) decls {
	for _, list := range lists {
		if list != nil {
			return list
		}
	}
	return nil
}

// Work says which parts of Raft a failed run has seen at work, and which one is not written yet.
type Work struct {
	Seen    timeline.Parts `json:"seen"`
	Missing timeline.Parts `json:"missing,omitempty"`
}
