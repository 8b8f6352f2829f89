package gradescope

import (
	"encoding/json"
	"path/filepath"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/i18n"
)

// An autograder has no storage, but Gradescope passes it the results of earlier submissions. So if the
// course compares attempts, each result carries its own outcome in extra_data, which students don't see.

// previous is an earlier submission in the metadata.
type previous struct {
	Time    when            `json:"submission_time"`
	Results json.RawMessage `json:"results"`
}

// outcome is as much of a record as a grade needs.
type outcome struct {
	Verdict batch.Verdict       `json:"verdict"`
	Reason  i18n.Text           `json:"reason,omitzero"`
	Parts   []grader.PartResult `json:"parts,omitempty"`
}

// outcomeOf shortens a record. Seeds become relative to the first one, which may be secret.
func outcomeOf(r *batch.Record) *outcome {
	o := &outcome{Verdict: r.Verdict, Reason: r.Reason}
	if r.Result != nil {
		o.Parts = r.Result.Parts
		o.shorten(-r.Spec.Seed)
	}
	return o
}

// shorten drops the details of runs and failures, and adds a number to each seed.
func (o *outcome) shorten(shift uint64) {
	for _, p := range o.Parts {
		for _, t := range p.Tests {
			for i, r := range t.Runs {
				t.Runs[i] = grader.RunResult{Seed: r.Seed + shift, Status: r.Status, Virtual: r.Virtual, Budgets: r.Budgets}
			}
			if f := t.Failure; f != nil {
				*f = grader.Failure{Kind: f.Kind, Property: f.Property, Section: f.Section, Seed: f.Seed + shift,
					Time: f.Time, Server: f.Server, Servers: f.Servers, Message: f.Message}
			}
		}
	}
}

// addPrevious adds earlier submissions to a results folder that has had one batch.
func addPrevious(store *batch.Store, spec batch.Spec, all []previous) error {
	dir := filepath.Join(store.Dir(), "facts")
	log, err := ledger.Read(dir)
	if err != nil {
		return err
	}
	for _, p := range all {
		var results struct {
			Extra struct{ Attempt *outcome } `json:"extra_data"`
		}
		if json.Unmarshal(p.Results, &results) != nil || results.Extra.Attempt == nil || p.Time.IsZero() {
			continue // the autograder failed, or didn't compare attempts then
		}
		o, hash := results.Extra.Attempt, ledger.Hash([]byte(p.Time.UTC().String()))
		r := &batch.Record{Format: batch.RecordFormat, Key: spec.Key(hash), Submission: hash, Spec: spec, Verdict: o.Verdict, Reason: o.Reason}
		if o.shorten(spec.Seed); o.Verdict == batch.Graded {
			r.Result = &grader.Result{Lab: spec.Lab, Seed: spec.Seed, Seeds: spec.Seeds, Parts: o.Parts}
		}
		if err := store.Put(r.Key, &batch.Reply{Record: r.JSON()}); err != nil {
			return err
		}
		in := &ledger.Input{}
		for _, a := range log[0].Input.Attempts {
			a.Submission, a.Submitted = hash, ledger.Stamp{Time: p.Time.Time}
			in.Attempts = append(in.Attempts, a)
		}
		keys := map[string]string{hash: r.Key}
		log = log.Add(ledger.Fact{Input: in, Results: &ledger.Results{Spec: log[0].Results.Spec, Keys: keys}}, time.Time{})
	}
	return log.Save(dir)
}
