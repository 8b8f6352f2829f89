package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
)

// A missingFeature is code that a run needs, and that the student has not written yet.
//
// A feature counts as missing only if two conditions hold. First, the run needed it, so that students are not sent to
// a later part of the lab. Second, the source contains nothing that could do the job, because a run alone can't
// distinguish missing code from code that a bug keeps from running.
type missingFeature struct {
	message   sentence.Sentence // describes the missing feature
	advice    i18n.Text         // describes the code to write next
	functions decls             // the functions that the student has to edit
	lines     []Line            // the lines to show; if nil, the signatures of the functions are shown
	// uncalled are functions that would do the job if they were called.
	uncalled decls

	// explainsFault is set if the missing feature can also explain a panic or a deadlock. Otherwise, the stack trace
	// is the better explanation for such a failure.
	explainsFault bool
}

// A featureCheck looks for one missing feature. If the feature is present or the run did not need it, the result is
// nil or has an empty list of functions to edit.
type featureCheck func(*FailedRun) *missingFeature

var unwritten = &rule{
	name:  "unwritten",
	title: title{en: "Required code isn't written yet", zh: "所需的代码还没有写"},
}

// Unwritten checks whether the run failed because the student hasn't written some feature yet. It returns a Cause that
// describes the first such feature, or nil.
func (r *FailedRun) Unwritten() *Cause {
	feature := r.firstMissingFeature()
	if feature == nil {
		return nil
	}

	hint := i18n.Sprintf("Write this next: %v", "下一步请写：%v", feature.advice)
	if r.Service && feature.functions[0].Package == "raft" {
		how := i18n.ByFrontEnd(
			i18n.New("add --raft reference", "请加上 --raft reference"),
			i18n.New("choose the reference Raft, next to the button that runs the tests", "请在“运行”按钮旁边选择参考 Raft"))
		hint = i18n.Sprintf("%v To work on the service before your Raft is done, %v.",
			"%v如果想在 Raft 完成之前先写服务，%v。", hint, how)
	}

	c := newCause(unwritten, grader.CauseUnwritten, r.Violation.Time, max(0, r.Violation.Server))
	c.hints = []i18n.Text{hint} // any other hint would address only a symptom
	c.say(feature.message)
	if feature.lines == nil {
		feature.lines = r.showSignatures(feature.functions, i18n.Text{})
	}
	c.addLines(feature.lines)
	c.addLines(r.showSignatures(feature.uncalled, i18n.New("never runs", "从不运行")))
	return c
}

func (r *FailedRun) firstMissingFeature() *missingFeature {
	var finders []featureCheck
	if r.Service {
		finders = serviceFeatureChecks
	}

	// In a lab with a service on top of Raft, a test may wait for a leader before any client calls the service. Such a
	// run needs Raft too.
	awaitsLeader := r.Violation.Property == check.LeaderElected
	needsRaft := !r.Service || awaitsLeader || r.testsRSM() || len(r.replicatedServices()) > 0
	if r.entry.constructor != nil && r.Servers > 1 && needsRaft {
		finders = slices.Concat(finders, raftFeatureChecks)
	}

	for _, find := range finders {
		if feature := find(r); r.isExplainedBy(feature) {
			return feature
		}
	}
	return nil
}

// isExplainedBy reports whether the result of a featureCheck is a missing feature that can explain the failure.
func (r *FailedRun) isExplainedBy(feature *missingFeature) bool {
	isMissing := feature != nil && feature.functions != nil
	return isMissing && (feature.explainsFault || !r.hasKind(check.Fault))
}

// notReaching returns the functions that use none of the given identifiers, directly or through their callees. It
// leaves out functions that can wake another goroutine, because that goroutine might use the identifiers for them.
func notReaching(functions decls, names ...string) decls {
	return functions.Where(func(d *decl) bool {
		reached := decls{d}.Reach()
		return !reached.Mentions(names...) && !reached.Wakes()
	})
}

// firstOf returns the first list that isn't nil.
func firstOf(lists ...decls) decls {
	for _, list := range lists {
		if list != nil {
			return list
		}
	}
	return nil
}
