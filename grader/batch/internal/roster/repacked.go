package roster

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// This file handles an upload that couldn't be graded, such as a .rar file, and the copy that the instructor repacked.
// A time normally applies to only one version of a student's code, but these two are one submission, and share it.

// dateRepackedCopies gives an attempt without a time the time of an unusable upload, if the instructor stated exactly
// that time for it.
func (b *builder) dateRepackedCopies(s *Student) {
	if b.Unusable == nil {
		return
	}

	for _, repacked := range s.Attempts {
		for _, original := range s.Attempts {
			oneHasTime := repacked.submitTime.isKnown() != original.submitTime.isKnown()
			if !oneHasTime || !repacked.mayBeCopyOf(original) ||
				!b.Unusable(original.Submission) || b.Unusable(repacked.Submission) {
				continue
			}

			// Whichever of the two was passed first has the time.
			dated, undated := original, repacked
			if repacked.submitTime.isKnown() {
				dated, undated = repacked, original
			}
			if !b.shareTime(dated, undated) {
				continue
			}
			repacked.original = original

			// The instructor may have forgotten to update the table for a new submission.
			st := repacked.submitTime
			oldExport := st.stale && !st.fromRoster
			repacked.Repacked = oldExport || st.source == original.submitTime.source
		}
	}
}

// mayBeCopyOf reports whether the instructor may have made a from the files of `original`. It is false for a new upload
// to the LMS, which must not get an earlier upload's time from an outdated table.
func (a *Attempt) mayBeCopyOf(original *Attempt) bool {
	switch {
	case a.System == lms.Plain:
		return true
	case a.System != original.System || a.canvasFileID != original.canvasFileID:
		return false
	case a.canvasFileID != 0:
		return true
	}

	// The instructor replaced lab.rar with lab.zip inside the download.
	stem, extension, _ := strings.Cut(a.FileName(), ".")
	oldStem, oldExtension, _ := strings.Cut(original.FileName(), ".")
	return a.Source == original.Source && stem == oldStem && extension != oldExtension
}

// shareTime gives `undated` the time of `dated`, if a file that was passed with or after the code of `undated` states
// that time. It reports whether there is such a file.
func (b *builder) shareTime(dated, undated *Attempt) bool {
	var stated []timeReport
	for _, o := range undated.occurrences {
		stated = append(stated, b.timeInSource(o))
	}
	for _, s := range undated.Team {
		stated = append(stated, s.times...)
	}

	i := slices.IndexFunc(stated, func(st timeReport) bool {
		return st.entry >= undated.firstEntry && st.at.Equal(dated.submitTime.at)
	})
	if i < 0 {
		return false
	}

	st := stated[i]
	undated.TimeApart = !slices.ContainsFunc(undated.occurrences, func(o *occurrence) bool { return o.entry == st.entry })
	undated.FollowedUp = undated.TimeApart && b.isFollowUp(st, undated)
	undated.submitTime = st
	return true
}

// sortCopiesLast moves each repacked copy in s.Attempts behind its original, so that the copy counts.
func (s *Student) sortCopiesLast() {
	for i, a := range s.Attempts {
		if k := slices.Index(s.Attempts, a.original); k > i {
			s.Attempts[i], s.Attempts[k] = s.Attempts[k], a
		}
	}
}
