package diagnosis

// This file defines the input of Choose: the findings of all analyses of one failure.

import (
	"cmp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/keyhistory"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Findings holds one value from each analysis of a failure. An analysis that didn't run, or found nothing, leaves its
// field empty.
type Findings struct {
	// Facts replace those that the failure already has, field by field.
	Facts grader.Facts

	// The events of the run and the source code give these findings, without a second run.
	Timeline   *timeline.Explanation
	RPCHint    i18n.Text // names the code that calls or handles the RPC in Timeline's conclusion
	Unwritten  *Cause    // from FailedRun.Unwritten
	Evident    *Cause    // from FailedRun.Evident
	InStack    *Cause    // from Stopped
	Unexported *Cause
	Observed   *Cause

	// These need an execution trace.
	Traced       *Cause // from Find, FindInService, Deadlock, Panic or BadIndex
	StuckHandler *Cause // from FindStuckHandler
	History      keyhistory.Finding
	Steps        []grader.TimelineEvent // the failure's steps, with their code

	TestHints []i18n.Text // the lab's hints for this very test
	Notes     []Note
	Unread    []i18n.Text // what hindered the analyses
}

// A Note is an observation for Failure.Evidence.
type Note struct {
	Text i18n.Text
	// IsFirst puts the note before all earlier ones. A short report shows only the first.
	IsFirst bool
	// IsKey is set if the note changes how to read the rest, so that even the shortest report must show it.
	IsKey bool
	// HasLine is set if the note reveals a line of the student's code.
	HasLine bool
}

// Note adds notes, except those without text.
func (found *Findings) Note(notes ...Note) {
	for _, n := range notes {
		if !n.Text.IsZero() {
			found.Notes = append(found.Notes, n)
		}
	}
}

func (found *Findings) addFacts(f grader.Facts) grader.Facts {
	more := found.Facts
	return grader.Facts{
		Code: cmp.Or(more.Code, f.Code), Stack: cmp.Or(more.Stack, f.Stack), Ended: more.Ended || f.Ended,
		Events: firstList(more.Events, f.Events), Prints: firstList(more.Prints, f.Prints),
		Activity: grader.MarkIdleWaits(firstList(more.Activity, f.Activity)), KeyHistory: f.KeyHistory,
		State: firstList(more.State, f.State), PointOfNoReturn: cmp.Or(more.PointOfNoReturn, f.PointOfNoReturn),
		StuckOperation: cmp.Or(more.StuckOperation, f.StuckOperation), StuckSince: cmp.Or(more.StuckSince, f.StuckSince),
	}
}

func (found *Findings) addNotes(x grader.Explanation) grader.Explanation {
	x.Unread = firstList(found.Unread, x.Unread)
	for _, n := range found.Notes {
		// Several servers can give the same observation, and so can two searches. A later one may know that it matters most.
		if i := slices.Index(x.Evidence, n.Text); i >= 0 {
			if n.IsFirst {
				x.Evidence = slices.Concat(x.Evidence[i:i+1], x.Evidence[:i], x.Evidence[i+1:])
			}
			continue
		}

		if n.IsFirst {
			x.Evidence = slices.Concat([]i18n.Text{n.Text}, x.Evidence)
		} else {
			x.Evidence = append(slices.Clip(x.Evidence), n.Text)
		}
		if n.IsKey {
			x.KeyEvidence = append(slices.Clip(x.KeyEvidence), n.Text)
		}
		if n.HasLine {
			x.EvidenceWithLines = append(slices.Clip(x.EvidenceWithLines), n.Text)
		}
	}
	return x
}

// firstList returns a, or b if a is nil.
func firstList[T any](a, b []T) []T {
	if a != nil {
		return a
	}
	return b
}

// withoutCode returns a copy of h that quotes no code. Its rows still name their lines.
func withoutCode(h *grader.KeyHistory) *grader.KeyHistory {
	bare := *h
	bare.Place = nil
	bare.Rows = slices.Clone(h.Rows)
	for i, row := range bare.Rows {
		bare.Rows[i].Lines = slices.DeleteFunc(slices.Clone(row.Lines), func(l grader.KeyLine) bool { return l.Text != "" })
	}
	return &bare
}

// ExplainedProperty returns the property that f's explanation is about. That is f.Property, unless a service used up
// its work budget during a stall.
func ExplainedProperty(f *grader.Failure) check.Property {
	if f.Property == string(check.Work) && f.StuckOperation != 0 {
		return check.ClientProgress
	}
	return check.Property(f.Property)
}

// ExplainedKind returns the kind of failure that f's explanation is about.
func ExplainedKind(f *grader.Failure) check.Kind {
	if ExplainedProperty(f) == check.ClientProgress {
		return check.Liveness
	}
	return f.Kind
}

// panicsEndTests is true under "go test". It keeps Findings.Guard from recovering panics, so that our own tests notice
// them.
var panicsEndTests = testing.Testing()

// Guard calls an analysis. If that panics, Guard only adds a note. The analyses read data from untrusted code, and a bug
// in them must not prevent the grading.
func (found *Findings) Guard(analysis func()) {
	defer func() {
		if panicsEndTests {
			return
		}
		if err := recover(); err != nil {
			found.Note(Note{IsFirst: true, Text: i18n.Sprintf(
				"grade could not finish its search for the cause, because of a bug in grade (%v). The verdict is not affected.",
				"由于 grade 自身的缺陷，查找原因未能完成（%v）。评分结果不受影响。", err)})
		}
	}()
	analysis()
}

// HasOnlyStack reports whether the program ended with a panic or an exit, and only the lines in its stack are known so
// far. An exit counts, because log.Fatal is a common way to write an assertion.
func HasOnlyStack(f *grader.Failure) bool {
	stopped := f.Cause != nil && f.Cause.What.IsZero()
	return stopped && (f.Property == string(check.NoPanic) || f.Property == string(check.NoExit))
}
