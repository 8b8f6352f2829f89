package diagnosis

// This file finds the further mistakes that a service's run shows next to its cause. After a mistake, correct code
// loses writes, repeats them, and frees locks. So only a step that is wrong by its node's own state and inputs counts.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
)

// listMistakes adds the other mistakes that can have led to the failure to c, which may be nil.
func (r *serviceRun) listMistakes(c *Cause) {
	if c == nil || !isAboutOperations(r.symptom.Property) {
		return
	}
	list := func(other *Cause) {
		if other != nil && other.IsProven() {
			c.addAlso(other)
		}
	}

	// Servers rely on Raft, so they are judged only if it has kept its promises.
	if !r.symptom.RaftErred && !r.distrustsRaft() {
		for _, m := range r.symptom.Mistake.WrongSteps() {
			run := *r
			run.symptom.Mistake = m
			list(run.explainBy(markRules...))
		}
		list(r.explainEarlyAnswer())
		list(r.explainOldRead())
	}
	list(r.explainBy(noReply))
}

// explainEarlyAnswer returns the cause for a handler that confirms a client's operation before any server has got it. A
// wrong step in the key's history keeps that from being the first cause, because it can excuse other false answers.
func (r *serviceRun) explainEarlyAnswer() *Cause {
	// A handler that writes outside of the log has no delivery to wait for, so that is the same mistake.
	if kind := r.symptom.mistakeKind(); !kind.IsWrongStep() || kind == keyhistory.OneReplica {
		return nil
	}
	a := r.findFalseAnswer()
	if a == nil || !a.early || r.answers[a.answered] == nil || r.answers[a.answered].operation == nil {
		return nil
	}
	run := *r
	run.falseAnswer = func() *falseAnswer { return a }
	return run.explainBy(foreignResult, notAwaited)
}

// explainOldRead returns the cause for a Get that a server answers without Start, and without having got the write that
// it misses. A correct server may read outside of the log, for example under a lease, but not then.
func (r *serviceRun) explainOldRead() *Cause {
	if c := r.findUnproposed(); c == nil || r.missedWrite() == nil || c.operation.name != "Get" {
		return nil
	}
	cause := r.explainBy(notStarted)
	cause.setKind(grader.CauseWrong)
	return cause
}
