package explain

import (
	"encoding/json"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

func TestPathsGetTheIndentationOfTheSource(t *testing.T) {
	const failure = `{"cause": {"paths": [{"lines": [
		{"file": "a.go", "line": 2, "text": "return"}, {"file": "a.go", "line": 3, "text": "unknown"}]}]}}`
	f := new(grader.Failure)
	if err := json.Unmarshal([]byte(failure), f); err != nil {
		t.Fatal(err)
	}

	res := Alone(&grader.TestResult{Status: grader.Failed, Failure: f})
	for range 2 { // grade watch explains a failure again for its details
		addIndentation(res, []submission.SourceFile{{Path: "a.go", Data: []byte("\tif ok {\n\t\treturn")}})
		if got := f.Cause.Paths[0].Lines; got[0].Text != "\t\treturn" || got[1].Text != "unknown" {
			t.Errorf("got %+v", got)
		}
	}
}
