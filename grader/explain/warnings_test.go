package explain

import (
	"encoding/json"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/vet"
)

func TestOneMistakeAppearsOnce(t *testing.T) {
	const result = `{"parts": [{"tests": [{"runs": [{"busyLoops": ["a.go:3"]}], "races": [
		{"variable": "rf.log", "accesses": [{"in": "labrpc.Call"}, {}]},
		{"variable": "reply", "accesses": [{"stack": [{"file": "a.go", "line": 9}, {"file": "a.go", "line": 5}]}, {}]}
	]}]}]}`
	for _, c := range []struct {
		check, expr string
		line        int
		want        string // where the finding appears: "vet", the variable of a race, or "" for nowhere
	}{
		{"sharedlog", "rf.log[next:]", 1, "rf.log"},
		{"sharedlog", "rf.logs[next:]", 1, "vet"},
		{"replyreuse", "reply", 5, "reply"},
		{"replyreuse", "reply", 50, "vet"},
		{"busyloop", "", 3, ""},
		{"staleterm", "rf.log", 5, ""},
	} {
		var res grader.Result
		if err := json.Unmarshal([]byte(result), &res); err != nil {
			t.Fatal(err)
		}
		mergeFindings(&res, []vet.Finding{{Check: c.check, File: "a.go", Line: c.line, Expr: c.expr}})

		got := ""
		if res.Vet != nil {
			got = "vet"
		}
		for _, r := range res.Races() {
			if r.Shared != nil {
				got += r.Variable
			}
		}
		if got != c.want {
			t.Errorf("%+v: it appears in %q", c, got)
		}
	}
}
