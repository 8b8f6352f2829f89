package gradescope

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file keeps track of a student's earlier submissions, for courses in which they can affect the grade.
//
// An autograder has no storage. Gradescope lists all earlier submissions, but passes the results.json of only the
// latest one. So each results.json carries its own outcome and all earlier outcomes in the field extra_data, which
// students don't see. A submission without a result breaks this chain, and the student then gets a warning.

// previousSubmission is an entry of previous_submissions in the metadata.
type previousSubmission struct {
	Time    optionalTime    `json:"submission_time"`
	Results json.RawMessage `json:"results"`
}

// extraData contains the fields of extra_data that a result passes on to the next submission.
type extraData struct {
	Attempt *outcome `json:"attempt"`
	// Earlier is the history of earlier attempts, as gzipped JSON. No attempt is left out, because any attempt can
	// become the one that counts if the instructor extends a deadline or changes the points. It may be absent.
	Earlier []byte `json:"earlier"`
}

// An attempt is an earlier submission.
type attempt struct {
	Time    time.Time `json:"time"`
	Outcome *outcome  `json:"outcome"` // nil if it is unknown
}

// A history lists the submissions before the current one, oldest first.
type history []attempt

// An outcome is the part of a batch.Record that is needed to compute a grade.
type outcome struct {
	Verdict verdict.Verdict     `json:"verdict"`
	Reason  i18n.Text           `json:"reason,omitzero"`
	Parts   []grader.PartResult `json:"parts,omitempty"`
	// Unrecognized is true if the grader could not find the lab's code in the submission. Such an attempt never
	// counts.
	Unrecognized bool `json:"unrecognized,omitempty"`
	// Tests identifies the tests that the attempt was graded with (see testSetID), or is "" if they are unknown.
	Tests string `json:"tests,omitempty"`
	// Edition is the year of MIT's course that the submitted code was written for. If a lab's tests differ by year,
	// Edition decides which tests count. It may be "".
	Edition string `json:"edition,omitempty"`
	Rules   int    `json:"rules,omitempty"` // see grader.Result.Rules
}

// outcomeOf reduces a stored result to an outcome, and modifies r.Result in doing so. The course's first seed may be
// secret, so the outcome stores each seed as an offset from the first seed.
func outcomeOf(r *batch.Record) *outcome {
	o := &outcome{Verdict: r.Verdict, Unrecognized: r.Unrecognized, Tests: testSetID(r.Spec)}
	if r.Verdict != verdict.Ungraded { // the text of a grader error might reveal a seed
		o.Reason = r.Reason
	}
	if r.Result != nil {
		o.Parts = r.Result.Parts
		o.Edition = r.Result.Edition
		o.Rules = r.Result.Rules
		o.shorten(-r.Spec.Seed)
	}
	return o
}

// testSetID identifies a set of tests by the lab's hash and the selected parts.
func testSetID(s batch.Spec) string { return strings.Join(append([]string{s.Hash}, s.Parts...), " ") }

// shorten drops the details of runs and failures, and adds shift to each seed.
//
// An instructor can choose to deduct points for data races, and for violations that didn't make a test fail
// (RunResult.Harmless). So shorten keeps the first race of each test, and the first such violation of each run.
func (o *outcome) shorten(shift uint64) {
	for _, p := range o.Parts {
		for k, t := range p.Tests {
			if len(t.Races) > 0 {
				r := t.Races[0]
				p.Tests[k].Races = []grader.Race{{Variable: r.Variable, Test: r.Test, Seed: r.Seed + shift, Time: r.Time}}
			}

			for i, r := range t.Runs {
				t.Runs[i] = grader.RunResult{Seed: r.Seed + shift, Status: r.Status, Virtual: r.Virtual, Budgets: r.Budgets}
				if len(r.Harmless) > 0 {
					v := r.Harmless[0]
					t.Runs[i].Harmless = []grader.HarmlessViolation{{Property: v.Property, Time: v.Time, Message: v.Message}}
				}
			}

			if t.BuildError != nil {
				short := *t.BuildError
				short.More += len(short.Problems) - 1
				short.Problems = short.Problems[:1]
				p.Tests[k].BuildError = &short
			}

			p.Tests[k].WaivedRuns = nil
			for _, f := range []*grader.Failure{t.Failure, t.Waived} {
				if f == nil {
					continue
				}
				*f = grader.Failure{Violation: grader.Violation{
					Kind: f.Kind, Property: f.Property, Section: f.Section, Seed: f.Seed + shift, Time: f.Time,
					Server: f.Server, Servers: f.Servers, Message: f.Message,
				}}
			}
		}
	}
}

// lacksTest reports whether the attempt was graded without the test t.
func (o *outcome) lacksTest(t batch.TestGrade) bool {
	return !slices.ContainsFunc(o.Parts, func(p grader.PartResult) bool {
		return p.Name == t.Part && (p.Status == grader.Absent ||
			slices.ContainsFunc(p.Tests, func(r grader.TestResult) bool { return r.Name == t.Name }))
	})
}

// history returns the earlier submissions that Gradescope lists. Their outcomes come from the extra_data of earlier
// results, and may be missing.
//
// Gradescope doesn't document the order of its list, or whether the list of a rerun includes the current submission
// and later ones. So this method sorts the list, and keeps only the submissions before the current one.
func (m *metadata) history() history {
	var known history
	for _, p := range m.Previous {
		var results struct {
			Extra extraData `json:"extra_data"`
		}
		if json.Unmarshal(p.Results, &results) != nil {
			continue
		}
		// Insert the outcome at the front, because the search below takes the first match. Later submissions carry
		// copies of this outcome, but those are outdated if this submission was graded again.
		if o := results.Extra.Attempt; o != nil {
			known = slices.Insert(known, 0, attempt{p.Time.Time, o})
		}
		known = append(known, unpackHistory(results.Extra.Earlier)...)
	}

	var h history
	for _, p := range m.Previous {
		if !m.Created.IsZero() && !p.Time.Before(m.Created.Time) {
			continue
		}
		a := attempt{Time: p.Time.Time}
		i := slices.IndexFunc(known, func(k attempt) bool { return k.Outcome != nil && k.Time.Equal(a.Time) })
		if i >= 0 && !a.Time.IsZero() {
			a.Outcome = known[i].Outcome
		}
		h = append(h, a)
	}
	slices.SortFunc(h, func(a, b attempt) int { return a.Time.Compare(b.Time) })
	return h
}

// pack encodes the history for extraData.Earlier.
func (h history) pack() ([]byte, error) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	err := cmp.Or(json.NewEncoder(z).Encode(h), z.Close())
	return b.Bytes(), err
}

// unpackHistory reverses pack. It returns nil for missing or corrupted data, which leaves the attempts unknown.
func unpackHistory(b []byte) (h history) {
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil || json.NewDecoder(z).Decode(&h) != nil {
		return nil
	}
	return h
}

// anyGraded reports whether tests ran for any of the attempts.
func (h history) anyGraded() bool {
	return slices.ContainsFunc(h, func(a attempt) bool { return a.Outcome != nil && a.Outcome.Verdict == verdict.Graded })
}

// addTo adds the attempts with known outcomes to store, a results folder that contains only the current submission. If
// the current submission was not graded, addTo removes that submission from the folder.
//
// addTo modifies h: it converts the seeds in the outcomes from offsets back to absolute values.
func (h history) addTo(store *batch.Store, lab *grader.Lab, currentRecord *batch.Record) error {
	dir := filepath.Join(store.Dir(), "facts") // the ledger, which lists the folder's inputs
	spec := currentRecord.Spec
	log, err := ledger.Read(dir)
	if err != nil {
		return err
	}

	current := log[0]
	if h.ranAnyOf(courselabs.AbsentParts(lab, spec.Year)) {
		// The year comes from the current submission alone, and a truncated Raft looks like one of 2020. Count all
		// parts, so that an earlier submission keeps its points for snapshots.
		spec.Year = ""
		r := *currentRecord
		r.Spec = spec
		r.Key = spec.Key(r.Submission)
		if err := store.Put(r.Key, &batch.Reply{Record: r.JSON()}); err != nil {
			return err
		}
		results := *current.Results
		results.Keys = map[string]string{r.Submission: r.Key}
		results.Regrade = true
		log = log.Add(ledger.Entry{Results: &results}, time.Time{})
	}
	if currentRecord.Verdict == verdict.Ungraded {
		log = nil
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}

	for _, a := range h {
		o := a.Outcome
		// Results are stored under a hash of the submitted files. Those files are not available here, so hash the
		// submission time instead.
		hash := ledger.Hash([]byte(a.Time.UTC().String()))
		if o == nil || o.Verdict == verdict.Ungraded {
			continue
		}

		r := &batch.Record{
			Format: batch.RecordFormat, Key: spec.Key(hash), Submission: hash, Spec: spec,
			Verdict: o.Verdict, Reason: o.Reason,
		}
		o.shorten(spec.Seed)
		if o.Verdict == verdict.Graded {
			r.Result = &grader.Result{Lab: spec.Lab, Edition: o.Edition, Seed: spec.Seed, Seeds: spec.Seeds, Parts: o.Parts}
			r.Result.Rules = o.Rules
		}
		if err := store.Put(r.Key, &batch.Reply{Record: r.JSON()}); err != nil {
			return err
		}

		in := &ledger.Input{}
		for _, member := range current.Input.Attempts {
			member.Submission = hash
			member.Submitted = ledger.Stamp{Time: a.Time}
			in.Attempts = append(in.Attempts, member)
		}
		keys := map[string]string{hash: r.Key}
		results := &ledger.Results{Spec: current.Results.Spec, Keys: keys, NamesByYear: true}
		log = log.Add(ledger.Entry{Input: in, Results: results}, time.Time{})
	}
	return log.Save(dir)
}

// ranAnyOf reports whether an earlier submission was tested in one of the parts.
func (h history) ranAnyOf(parts []string) bool {
	ran := func(p grader.PartResult) bool { return p.Status != grader.Absent && slices.Contains(parts, p.Name) }
	return slices.ContainsFunc(h, func(a attempt) bool {
		return a.Outcome != nil && slices.ContainsFunc(a.Outcome.Parts, ran)
	})
}

// warning returns the lines of a warning about the submissions that are missing from the score, in whole or in part.
// The parameter tests lists the tests that count toward the grade.
//
// The warning appears even if the missing submission wouldn't change the score. Otherwise its presence would reveal
// the results of hidden tests.
func (h history) warning(currentRecord *batch.Record, tests []batch.TestGrade) (all []i18n.Text) {
	switch {
	case currentRecord.Unsupported:
		all = append(all, i18n.Sprintf(
			"This submission was not graded: %v. Please tell your instructor.",
			"这次提交没有评分：%v。请告知老师。", currentRecord.Reason))
	case currentRecord.Unrecognized:
		all = append(all, i18n.New(
			"This submission was not graded, because the autograder can't find your lab's code in it. Submit only the folder with that code.",
			"自动评分器找不到实验代码，这次提交没有评分。请只提交装有实验代码的文件夹。"))
	case currentRecord.Verdict == verdict.Ungraded:
		all = append(all, i18n.New(
			"This submission was not graded, because the autograder failed. Ask your instructor to rerun it.",
			"自动评分器出错，这次提交没有评分。请联系老师重新运行。"))
	}
	if len(all) > 0 {
		all = append(all, i18n.New("The score and the tests come from your earlier submissions.", "分数和测试结果来自你之前的提交。"))
	}

	var lines []i18n.Text
	for _, a := range h {
		var why i18n.Text
		switch o := a.Outcome; {
		case o == nil:
			why = i18n.New("its result is not available", "无法取得它的结果")
		case o.Verdict == verdict.Ungraded && !o.Unrecognized:
			why = i18n.New("the autograder failed", "自动评分器出错")
		case o.Verdict == verdict.Graded && o.Tests != testSetID(currentRecord.Spec) &&
			slices.ContainsFunc(tests, o.lacksTest):
			why = i18n.New("it has no points for tests that were added since", "之后新增的测试没有给它计分")
		case o.hasUnnamedWaiver():
			why = i18n.New("it was graded under earlier rules for points", "它是按较早的计分规则评分的")
		default:
			continue
		}

		at := i18n.Verbatim(a.Time.Format("2006-01-02 15:04:05 -07:00"))
		if a.Time.IsZero() {
			at = i18n.New("unknown time", "时间未知")
		}
		lines = append(lines, i18n.Sprintf("  %s: %s", "  %s：%s", at, why))
	}
	if len(lines) == 0 {
		return all
	}

	all = append(all, i18n.New(
		"Warning: this score may be wrong, because it doesn't fully count these earlier submissions:",
		"警告：以下较早的提交没有完整计入，分数可能有误："))
	return append(append(all, lines...), i18n.New(
		"Ask your instructor to rerun the autograder on your submissions, oldest first.",
		"请联系老师，按从早到晚的顺序对你的提交重新运行自动评分器。"))
}
