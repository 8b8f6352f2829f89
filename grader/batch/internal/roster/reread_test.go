package roster

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

func TestDataFilesMakeNoNewAttemptOfAStoredUpload(t *testing.T) {
	code, withData, edited := strings.Repeat("a", 64), strings.Repeat("b", 64), strings.Repeat("c", 64)
	download := func(format int, fileID, hash string) *ledger.Entry {
		a := ledger.Attempt{
			Person: ledger.Person{ID: "ada", System: lms.Canvas, Number: "812"},
			Source: "/class", Path: "/class/ada_812_" + fileID + "_lab.zip", Submission: hash,
		}
		if hash != code {
			a.WithoutData = code
		}
		return &ledger.Entry{Format: format, Input: &ledger.Input{Attempts: []ledger.Attempt{a}}}
	}

	for _, c := range []struct {
		name string
		log  ledger.Log
		want []string
	}{
		{"the same upload", ledger.Log{download(2, "1", code), download(3, "1", withData)}, []string{withData}},
		{"a later upload", ledger.Log{download(2, "1", code), download(3, "2", withData)}, []string{code, withData}},
		{
			"a later edit of the data",
			ledger.Log{download(2, "1", code), download(3, "1", withData), download(3, "2", edited)},
			[]string{withData, edited},
		},
		{"the data was really empty", ledger.Log{download(3, "1", code), download(3, "1", withData)}, []string{code, withData}},
	} {
		t.Run(c.name, func(t *testing.T) {
			ada := Build(c.log, Options{Time: func(s ledger.Stamp) time.Time { return s.Time }}).Students[0]
			var got []string
			for _, a := range ada.Attempts {
				got = append(got, a.Submission)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("attempts (-want +got):\n%s", diff)
			}
			if label := code[:8]; ada.Attempt(label) != ada.Attempts[0] {
				t.Errorf("the course file's label %s no longer names the first attempt", label)
			}
		})
	}
}
