package batch

// This file chooses the attempts that are compared, and reads their code. It parses the stored submissions instead of
// using Record.Functions, so the comparison doesn't depend on the release that graded them.

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/submission"
)

// A workReader prepares the attempts of a class for package similar.
type workReader struct {
	folder *folder
	lab    *grader.Lab
	given  *similar.Given
	codes  map[string]*similar.Code // by the submission's hash
	// settings is the hash of hasher.addCodeSettings.
	settings string
	// results has the outlines of the compared attempts that ran.
	results []*grader.Result
	// teamAttempts has the attempts of each student's teams, including those that count only for another member.
	teamAttempts map[*roster.Student][]*roster.Attempt
}

func newWorkReader(f *folder, lab *grader.Lab, given *similar.Given) *workReader {
	settings := newHasher(f.store)
	settings.addCodeSettings(f, lab)
	r := &workReader{
		folder: f, lab: lab, given: given, settings: settings.sum(),
		codes: make(map[string]*similar.Code), teamAttempts: make(map[*roster.Student][]*roster.Attempt),
	}
	for _, s := range f.Students {
		for _, a := range s.Attempts {
			for _, member := range a.Team {
				if len(a.Team) > 1 && !slices.Contains(r.teamAttempts[member], a) {
					r.teamAttempts[member] = append(r.teamAttempts[member], a)
				}
			}
		}
	}
	return r
}

// readAll returns the attempts to compare, with a team's attempt only once. Unpacking takes much of the time, so it
// also exports each student's latest counted attempt for JPlag.
func (r *workReader) readAll(grades []*Grade) (works []similar.Work, _ error) {
	seen := make(map[string]bool)
	for _, g := range grades {
		if g.student.IsTest {
			continue
		}
		for _, a := range g.comparedAttempts() {
			key := attemptKey(a)
			if seen[key] {
				continue
			}
			seen[key] = true

			_, record := r.folder.entry(g.student, a)
			code, files, readErr := r.read(a.Submission)
			behaviors, err := r.behaviors(record)
			if err := cmp.Or(readErr, err); err != nil {
				return nil, err
			}
			w := similar.Work{
				Authors: authorsOf(g.student, a), Submission: a.Submission, Behaviors: behaviors,
				EarnsPoints: record.Result != nil && record.Result.Points > 0,
				Code:        code, Inherited: make(map[string]*similar.Code),
			}
			for _, member := range a.Team {
				if err := r.inherit(w.Inherited, member, math.MaxInt); err != nil {
					return nil, err
				}
			}
			works = append(works, w)

			if a == g.attempt {
				if err := r.export(g, files); err != nil {
					return nil, err
				}
			}
		}
	}
	return works, r.folder.store.cache.programs.save()
}

// export writes the files of a student's attempt for JPlag.
func (r *workReader) export(g *Grade, files []submission.SourceFile) error {
	store := r.folder.store
	for _, f := range files {
		err := store.writeJPlag(path.Join("submissions", g.ID), f.Path, f.Data)
		if err == nil {
			continue
		}
		// A file that wasn't compiled may have a name that this system doesn't allow, which must not stop the batch.
		inFile := func(fn similar.Function) bool { return fn.File == f.Path }
		if record := store.Record(g.Key); record != nil && slices.ContainsFunc(record.Functions, inFile) {
			return err
		}
	}
	return nil
}

// behaviors returns the behaviors in the record that an outline stands for, and adds the outline to r.results.
func (r *workReader) behaviors(outline *Record) (similar.Behaviors, error) {
	if outline.Result == nil {
		return nil, nil
	}
	r.results = append(r.results, outline.Result)

	store := r.folder.store
	return remember(&store.cache.programs, outline.fileHash, func() (similar.Behaviors, error) {
		whole, err := store.wholeRecord(outline)
		if err != nil {
			return nil, err
		}
		return similar.BehaviorsOf(whole.Result), nil
	})
}

// A parsedProgram is a submission in the form in which it is compared, with the files that were used for that.
type parsedProgram struct {
	Code  *similar.Code
	Files []submission.SourceFile
}

// read returns the code of a stored submission and its files. An upload that couldn't be unpacked has neither.
func (r *workReader) read(hash string) (*similar.Code, []submission.SourceFile, error) {
	store := r.folder.store
	if !isKey(hash) || !store.hasSubmission(hash) {
		return new(similar.Code), nil, nil
	}

	name := store.path("submissions", hash, ".zip")
	p, err := remember(&store.cache.programs, r.settings+hash, func() (parsedProgram, error) { return r.parse(name) })
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	r.codes[hash] = p.Code
	return p.Code, p.Files, nil
}

// parse reads the named archive of a stored submission.
func (r *workReader) parse(name string) (parsedProgram, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return parsedProgram{}, err
	}
	stored, err := intake.Unpack("zip", data)
	if err != nil {
		return parsedProgram{}, err
	}

	spec := r.folder.spec
	code, files, err := similar.Read(submission.Source{
		Files: stored.FS(), Folder: spec.Folder, Edition: spec.Edition,
		Lab: r.lab.Submission(), OnReference: spec.Raft.IsReference(), GoVersion: spec.Go,
	}, r.given)
	return parsedProgram{code, files}, err
}

// inherit adds the code of the attempts that a student's teams made up to a ledger entry, whether or not they count. It
// follows each member to their earlier teams: if Ada worked with Bob and then with Cy, then Cy has Bob's code too.
func (r *workReader) inherit(codes map[string]*similar.Code, s *roster.Student, lastEntry int) (err error) {
	for _, a := range r.teamAttempts[s] {
		key := attemptKey(a)
		if codes[key] != nil || a.EntryIndex() > lastEntry {
			continue
		}

		code := r.codes[a.Submission]
		if code == nil {
			code, _, err = r.read(a.Submission)
			if err != nil {
				return err
			}
		}
		codes[key] = code

		for _, member := range a.Team {
			if err := r.inherit(codes, member, a.EntryIndex()); err != nil {
				return err
			}
		}
	}
	return nil
}

// attemptKey returns a key that is equal for attempts with the same code and the same team.
func attemptKey(a *roster.Attempt) string { return a.Submission + joinIDs(a.Team) }

// comparedAttempts returns the attempts that count for some part, and the latest one if it was rejected.
func (g *Grade) comparedAttempts() []*roster.Attempt {
	all := []*roster.Attempt{g.attempt}
	for _, part := range g.countedParts {
		all = append(all, part.attempt)
	}
	if g.rejectedAttempt != nil {
		all = append(all, g.rejectedAttempt.attempt)
	}
	return slices.DeleteFunc(all, func(a *roster.Attempt) bool { return a == nil })
}

// authorsOf returns the sorted IDs of s and of the enrolled teammates with whom s made an attempt.
func authorsOf(s *roster.Student, a *roster.Attempt) []string {
	ids := []string{s.ID}
	for _, member := range a.Team {
		if member != s && !member.Removed && !member.IsTest {
			ids = append(ids, member.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
