package instructor

// This file reads the progress files that any release of the website has exported.
//
//   - In versions 1 and 2, an exam stored the IDs of its lab parts.
//   - In version 3, the current one, each exam has an ID.

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/learn/steps"
)

// A progressFile has the keys of a progress file that "grade progress" uses.
type progressFile struct {
	Raftlab string   `json:"raftlab"`
	Version float64  `json:"version"`
	Done    []string `json:"done"`
	Quiz    map[string]*struct {
		Right []string `json:"right"`
		Of    int      `json:"of"`
	} `json:"quiz"`
}

// parseProgress decodes a progress file, and converts its IDs to today's. ok is false if data is not a progress file.
func parseProgress(data []byte) (file progressFile, ok bool) {
	if err := json.Unmarshal(data, &file); err != nil || file.Raftlab != "progress" {
		return file, false
	}
	if file.Version < 3 {
		file.Done = convertExamIDs(file.Done)
	}
	return file, true
}

// convertExamIDs converts the IDs of versions 1 and 2, in which an exam stored the IDs of its lab parts. The old IDs
// are explained in site/src/progress/progress.stored.ts.
func convertExamIDs(old []string) []string {
	has := func(id string) bool { return slices.Contains(old, id) }
	began := slices.ContainsFunc(old, func(id string) bool { return strings.HasPrefix(id, "steps/") })
	done := slices.DeleteFunc(slices.Clone(old), func(id string) bool { return strings.Contains(id, "/code/") })

	for _, e := range steps.All() {
		if len(e.Exam) == 0 {
			continue
		}
		passed, rewritten, inLab := began, true, false
		for _, part := range e.Exam {
			id := "code/" + part
			passed = passed && has(id)
			rewritten = rewritten && has("rewrite/"+id)
			inLab = inLab || (has("lab/"+id) && !has("both/"+id))
		}
		switch {
		case passed && !inLab:
			done = append(done, "exams/"+e.Exam[0])
		case rewritten:
			done = append(done, "rewrites/"+e.Exam[0])
		}
	}
	return done
}
