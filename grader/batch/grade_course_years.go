package batch

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// This file handles the differences between the years of MIT's course. In some years, MIT's lab lacks a part: for
// example, 2020 has no snapshots. If the instructor chooses the year with the setting "edition", the missing part is
// worth no points. If the year is only detected from a submission, the part still counts. Otherwise a student could
// skip the part by building on MIT's code of another year.

// absentParts returns the lab parts that are worth no points, by year of MIT's course. For example, it maps
// "6.824-2020" to ["compaction"], because that year's lab has no snapshots.
//
// The result covers only years that the instructor configured. If the year was instead detected from the code, is the
// same for all submissions, and lacks a part, absentParts adds a note that suggests configuring it.
func (b *GradeBook) absentParts(records map[string]*Record) map[string][]string {
	configured := make(map[string][]string)
	detected := make(map[string][]string)
	for _, r := range records {
		if r.Result == nil {
			continue
		}

		parts := configured
		edition := r.Spec.Profile // the configured year, or ""
		if edition == "" {
			parts = detected
			edition = r.Result.Edition
		}

		var absent []string
		for _, p := range r.Result.Parts {
			if p.Status == grader.Absent {
				absent = append(absent, p.Name)
			}
		}
		parts[edition] = absent
	}

	for edition, parts := range detected {
		if len(detected) == 1 && len(parts) > 0 {
			b.Notes = append(b.Notes, i18n.Sprintf(
				"All submissions are checkouts of %s, whose lab has no part %s. The maximum includes it. To leave it out, add edition = %q to the course file, and run the command with --regrade",
				"所有提交都是 %s 的代码，那一年的实验没有 %s 部分，但满分仍包含它。如果不想计入，请在课程文件中加上 edition = %q，并加上 --regrade 重新运行",
				edition, strings.Join(parts, ", "), edition))
		}
	}
	return configured
}

// courseYear returns the year of MIT's course for which the submission was graded: the configured year, or else the
// year that was detected from the code. It returns "" if none is configured and the submission could not be built.
func (r *Record) courseYear() string {
	if r.Result == nil {
		return r.Spec.Profile
	}
	return cmp.Or(r.Spec.Profile, r.Result.Edition)
}

// mostCommonYear returns the most frequent course year in records. A submission that could not be built gets this
// year, so that it is listed with the same tests as the rest of the class.
func mostCommonYear(records map[string]*Record) string {
	counts := make(map[string]int)
	for _, r := range records {
		counts[r.courseYear()]++
	}
	delete(counts, "")

	best := ""
	for _, edition := range slices.Sorted(maps.Keys(counts)) {
		if counts[edition] > counts[best] {
			best = edition
		}
	}
	return best
}

// withoutParts returns the lab without the named parts. It does not modify lab.
func withoutParts(lab *grader.Lab, parts []string) *grader.Lab {
	if len(parts) == 0 {
		return lab
	}
	l := *lab
	s := *lab.Lab
	s.Parts = slices.DeleteFunc(slices.Clone(s.Parts), func(p *script.Part) bool { return slices.Contains(parts, p.Name) })
	l.Lab = &s
	return &l
}
