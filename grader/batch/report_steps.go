package batch

// This file lists the inputs and outputs of the steps that Report can skip. If the code of a step reads something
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
		if len(b.Students) < 2 {
			return // nothing is compared, and the starter code may be missing
		}
		h.addCodeSettings(f, lab)
		h.add(f.course.Feedback.Lang, f.course.Given != "")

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
				h.add(g.ID, attemptKey(a), record.fileHash, a == g.attempt)
			}
		}
	}
	return step{name: "comparison", inputs: inputs, outputs: []string{"similar.txt", "similar.json", "jplag/"}}
}

// addCodeSettings adds the inputs with which workReader reads any submission.
func (h *hasher) addCodeSettings(f *folder, lab *grader.Lab) {
	given, err := f.course.givenCode(lab)
	h.err = cmp.Or(h.err, err)
	for _, file := range given {
		h.add(file.Path, sha256.Sum256(file.Data))
	}
	h.addLab(lab)
	h.add(f.spec)
}

// addLab adds the files of a lab. Its Hash covers only the tests, and not, for example, the hints.
func (h *hasher) addLab(lab *grader.Lab) {
	files, err := lab.GradingFiles()
	h.err = cmp.Or(h.err, err)
	h.add(lab.Name, lab.Hash, files)
}

// addSettings adds the inputs that the files of all students share.
func (h *hasher) addSettings(f *folder, v visibility, formats []export.Format) {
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
		h.add(b.stamps.settings, b.options.heading)
		h.addGrade(g)
		h.addFile("traces/" + g.Key + ".json")
	}
	return step{name: g.stepName(), inputs: inputs,
		outputs: []string{"students/" + g.ID + "/", "gradescope/" + g.ID + ".json", "interviews/" + g.ID + ".html"}}
}

func (g *Grade) stepName() string { return "students/" + g.ID }

// addGrade adds the fields of a grade that reports show. The tests are left out, because they follow from the settings
// and from the record that counts for each part.
func (h *hasher) addGrade(g *Grade) {
	withoutTests := *g
	withoutTests.Tests = nil
	h.add(withoutTests, g.deductedDays, g.hasPersonalPoints(), g.partsNotDue, g.lmsScale, g.record.fileHash)
	for i, t := range g.Tests {
		if i == 0 || t.record != g.Tests[i-1].record {
			h.add(i, t.record.Key, t.record.fileHash)
		}
	}

	h.add(g.rejectedAttempt != nil)
	if g.rejectedAttempt != nil {
		h.addGrade(g.rejectedAttempt)
	}
}

// stampOf returns the stamp of g's studentStep, which must have run already. A later step adds it to its inputs, so that
// it runs again whenever the student's files change.
func (b *GradeBook) stampOf(g *Grade) string {
	done := b.stamps.current[g.stepName()]
	return done.Inputs + done.Outputs
}

// archiveStep describes packFeedback.
func (b *GradeBook) archiveStep(name string, parcels []feedbackParcel) step {
	inputs := func(h *hasher) {
		for _, p := range parcels {
			h.add(p.inputs)
		}
	}
	return step{name: name, inputs: inputs, outputs: []string{name}}
}

// parcelInputs returns a hash of everything that a parcel's entries in the archive depend on.
func (b *GradeBook) parcelInputs(p feedbackParcel) string {
	h := b.stamps.hasher
	h.add(p.to.Recipient, b.stampOf(p.firstReader))
	if p.team != nil {
		h.addGrade(p.team)
		h.addFile("traces/" + p.team.Key + ".json")
	}
	return h.sum()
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

// bookStep describes GradeBook.writeJSON.
func (b *GradeBook) bookStep() step {
	inputs := func(h *hasher) {
		withoutGrades := *b
		withoutGrades.Students = nil
		h.add(withoutGrades)
		for _, g := range b.Students {
			h.add(b.stampOf(g))
		}
	}
	return step{name: "grades.json", inputs: inputs, outputs: []string{"grades.json"}}
}

// readStamps returns the stamps of a results folder.
func (s *Store) readStamps(f *folder, v visibility, formats []export.Format) *stamps {
	all := &stamps{current: make(map[string]stamp), hasher: newHasher(s)}
	all.hasher.addSettings(f, v, formats)
	all.settings = all.hasher.sum()

	// A missing or damaged file only costs time.
	data, _ := os.ReadFile(filepath.Join(s.dir, stampsFile))
	json.Unmarshal(data, &all.previous)
	return all
}

// runStep calls `write`, unless the step's files are up to date. If these files are still as the last run has left them,
// `write` receives the result of that run, and may reuse parts of them. Otherwise it receives the zero value.
func (b *GradeBook) runStep(s step, write func(last stepResult) (stepResult, error)) (stepResult, error) {
	h := b.stamps.hasher
	h.add(Version(), runtime.Version()) // another release of Go may compress the same page differently
	s.inputs(h)
	inputs := h.sum()
	outputs := func(r stepResult) string {
		h.add(r)
		h.addFiles(s.outputs...)
		return h.sum()
	}

	done, known := b.stamps.previous[s.name]
	if !known || outputs(done.stepResult) != done.Outputs {
		done = stamp{}
	}
	if done.Inputs != inputs {
		// Start with an empty list, to record also the patterns that another student's step has already listed.
		listed := b.Files
		b.Files = nil
		result, err := write(done.stepResult)
		result.Listed, b.Files = b.Files, listed
		if err != nil {
			return stepResult{}, err
		}
		done = stamp{inputs, outputs(result), result}
	}

	for _, name := range done.Listed {
		b.listFile(name)
	}
	b.stamps.current[s.name] = done
	return done.stepResult, h.err
}
