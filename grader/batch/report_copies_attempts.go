package batch

// This file chooses the attempts that are compared, and reads their code. It reads the stored submissions and not the
// records, so the comparison doesn't depend on the release that graded them.

import (
	"errors"
	"fmt"
	"io/fs"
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
	// teamAttempts has the attempts of each student's teams, including those that count only for another member.
	teamAttempts map[*roster.Student][]*roster.Attempt
}

func newWorkReader(f *folder, lab *grader.Lab, given *similar.Given) *workReader {
	r := &workReader{f, lab, given, make(map[string]*similar.Code), make(map[*roster.Student][]*roster.Attempt)}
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
		if isTestStudent(g.student) {
			continue
		}
		for _, a := range g.comparedAttempts() {
			key := attemptKey(a)
			if seen[key] {
				continue
			}
			seen[key] = true

			_, record := r.folder.entry(g.student, a)
			code, files, err := r.read(a.Submission)
			if err != nil {
				return nil, err
			}
			w := similar.Work{
				Authors: authorsOf(g.student, a), Submission: a.Submission, Result: record.Result,
				Code: code, Inherited: make(map[string]*similar.Code),
			}
			for _, member := range a.Team {
				if err := r.inherit(w.Inherited, member, math.MaxInt); err != nil {
					return nil, err
				}
			}
			works = append(works, w)

			if a != g.attempt {
				continue
			}
			for _, f := range files {
				err := r.folder.store.writeJPlag(path.Join("submissions", g.ID), f.Path, f.Data)
				// A file that wasn't compiled may have a name that this system doesn't allow, which must not stop the batch.
				inFile := func(fn similar.Function) bool { return fn.File == f.Path }
				if err != nil && slices.ContainsFunc(record.Functions, inFile) {
					return nil, err
				}
			}
		}
	}
	return works, nil
}

// read returns the code of a stored submission and its files. An upload that couldn't be unpacked has neither.
func (r *workReader) read(hash string) (*similar.Code, []submission.SourceFile, error) {
	if !isKey(hash) {
		return new(similar.Code), nil, nil
	}
	name := r.folder.store.path("submissions", hash, ".zip")
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return new(similar.Code), nil, nil
	} else if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	stored, err := intake.Unpack("zip", data)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}

	spec := r.folder.spec
	code, files, err := similar.Read(submission.Source{
		Files: stored.FS(), Folder: spec.Folder, Edition: spec.Profile,
		Lab: r.lab.Submission(), OnReference: spec.Raft.IsReference(), GoVersion: spec.Go,
	}, r.given)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	r.codes[hash] = code
	return code, files, nil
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
		if member != s && !member.Removed && !isTestStudent(member) {
			ids = append(ids, member.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
