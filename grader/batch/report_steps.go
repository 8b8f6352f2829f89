package batch

// This file lists the inputs and outputs of the steps that a course can skip. If the code of a step reads something
// new, add it here. Otherwise a kept results folder would have other files than an empty one.

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/export"
)

// comparisonStep describes detectCopies.
func (b *GradeBook) comparisonStep(lab *grader.Lab) step {
	f := b.folder
	inputs := func(h *hasher) {
		given, err := f.course.givenCode(lab)
		h.err = cmp.Or(h.err, err)
		for _, file := range given {
			h.add(file.Path, sha256.Sum256(file.Data))
		}
		h.addLab(lab)
		h.add(f.spec, f.course.Feedback.Lang, f.course.Given != "")

		// Attempts that don't count matter too, because a student inherits the code of earlier teams.
		for _, s := range f.Students {
			h.add(s.ID, s.Name, s.Removed)
			for _, a := range s.Attempts {
				h.add(attemptKey(a), a.EntryIndex())
			}
		}
		for _, g := range b.Students {
			for _, a := range g.comparedAttempts() {
				_, record := f.entry(g.student, a)
				h.add(g.ID, attemptKey(a), record.Verdict, a == g.attempt)
			}
		}
	}
	return step{name: "comparison", inputs: inputs, outputs: []string{"similar.txt", "similar.json", "jplag"}}
}

// addLab adds the files of a lab. Its Hash covers only the tests, and not, for example, the hints.
func (h *hasher) addLab(lab *grader.Lab) {
	files, err := lab.GradingFiles()
	h.err = cmp.Or(h.err, err)
	h.add(lab.Name, lab.Hash, files)
}

// addSettings adds the inputs that the files of all students share.
func (h *hasher) addSettings(f *folder, v view, formats []export.Format) {
	// Leave out three kinds of settings. A student's exceptions affect only that student's Grade, which addGrade covers.
	// Flags such as --confirm don't affect these files. Paths differ between clones.
	settings := *f.course
	settings.Students = nil
	settings.Confirm, settings.ReplaceGrades, settings.ReplaceOnly = nil, false, nil
	settings.Lab, settings.Given, settings.NameNotes = "", "", nil

	h.addLab(f.assignment.lab)
	h.add(settings, f.spec, f.assignment.year.ofNames, f.assignment.year.ofTests)
	h.add(v.lang, v.hints, v.hideTests, v.showSeeds, formats)
}

// studentStep describes writeStudentFiles.
func (b *GradeBook) studentStep(g *Grade) step {
	inputs := func(h *hasher) {
		h.add(b.stamps.settings)
		h.addGrade(g)
		h.addFiles("traces/" + g.Key + ".json")
	}
	return step{name: g.stepName(), inputs: inputs,
		outputs: []string{"students/" + g.ID, "gradescope/" + g.ID + ".json", "interviews/" + g.ID + ".html"}}
}

func (g *Grade) stepName() string { return "students/" + g.ID }

// addGrade adds the fields of a grade that reports show. The keys stand for the test results, which they determine. Only
// the verdict and its reason can depend on the machine.
func (h *hasher) addGrade(g *Grade) {
	h.add(g, g.deductedDays, g.hasPersonalPoints(), g.partsNotDue, g.extraTests, g.record.Advice)
	for _, t := range slices.Concat(g.Tests, g.extraTests) {
		h.add(t.record.Key) // the tests have different keys if the parts have separate deadlines
	}

	h.add(g.rejectedAttempt != nil)
	if g.rejectedAttempt != nil {
		h.addGrade(g.rejectedAttempt)
	}
}

// stampOf returns the hash of the inputs and outputs of g's studentStep, which must have run already. A later step adds
// this hash to its inputs, so that it runs again whenever the student's files change.
func (b *GradeBook) stampOf(g *Grade) string { return b.stamps.current[g.stepName()].Hash }

// archiveStep describes packFeedback.
func (b *GradeBook) archiveStep(name string, parcels []feedbackParcel) step {
	inputs := func(h *hasher) {
		for _, p := range parcels {
			h.add(p.to.name, p.to.number, p.to.file, p.text, p.replayPage, b.stampOf(p.firstReader))
		}
	}
	return step{name: name, inputs: inputs, outputs: []string{name}}
}

// classStep describes exportClass.
func (b *GradeBook) classStep() step {
	inputs := func(h *hasher) {
		h.add(b.stamps.settings, b.options.heading, b.Scope(), b.Notes, b.Unresolved, b.Waiting)
		for _, g := range b.Students {
			h.add(b.stampOf(g), g.previousFinal)
		}
	}
	return step{name: "class", inputs: inputs, outputs: append(slices.Sorted(maps.Values(classFiles)), "report.html")}
}

// readStamps returns the stamps of a results folder.
func (s *Store) readStamps(f *folder, v view, formats []export.Format) *stamps {
	all := &stamps{current: make(map[string]stamp), hasher: newHasher(s.dir)}
	all.hasher.addSettings(f, v, formats)
	all.settings = all.hasher.sum()

	// A missing or damaged file only costs time.
	data, _ := os.ReadFile(filepath.Join(s.dir, stampsFile))
	json.Unmarshal(data, &all.previous)
	return all
}

// runStep calls `write`, unless the step's files are up to date.
func (b *GradeBook) runStep(s step, write func() (stepResult, error)) (stepResult, error) {
	if b.stamps == nil {
		return write()
	}
	h := b.stamps.hasher
	h.add(Version(), runtime.Version()) // another release of Go may compress the same page differently
	s.inputs(h)
	inputs := h.sum()
	stampOf := func(r stepResult) stamp {
		h.add(inputs, r)
		h.addFiles(s.outputs...)
		return stamp{h.sum(), r}
	}

	done, known := b.stamps.previous[s.name]
	if !known || stampOf(done.stepResult).Hash != done.Hash {
		// Start with an empty list, to record also the patterns that another student's step has already listed.
		listed := b.Files
		b.Files = nil
		result, err := write()
		result.Listed, b.Files = b.Files, listed
		if err != nil {
			return stepResult{}, err
		}
		done = stampOf(result)
	}

	for _, name := range done.Listed {
		b.listFile(name)
	}
	b.stamps.current[s.name] = done
	return done.stepResult, h.err
}
