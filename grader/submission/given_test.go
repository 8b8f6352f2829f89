package submission

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/i18n"
)

func TestANameFromAReplacedFileIsExplained(t *testing.T) {
	const util = "package raft\nfunc majority() { var local int }\nfunc (*Raft) last() {}\ntype T struct{ x int }"
	own := &dir{sources: []source{{name: "util.go", src: []byte(util)}}}
	f := &folder{base: ".", dirs: map[string]*dir{"raft": own}}
	f.addGivenFile("raft", source{name: "util.go", src: []byte("package raft")})

	for _, c := range []struct {
		file, message string
		explained     bool
	}{
		{"raft/raft.go", "undefined: majority", true},
		{"raft/raft.go", "rf.last undefined (type *Raft has no field or method last)", true},
		{"kv/kv.go", "undefined: raft.majority", true},
		{"kv/kv.go", "undefined: majority", false},
		{"raft/raft.go", "undefined: local", false},
		{"raft/raft.go", "t.x undefined (type T has no field or method x)", false},
		{"raft/raft.go", "missing return", false},
	} {
		got := f.replacedAdvice(Problem{File: c.file, Reason: i18n.Verbatim(c.message)})
		if strings.Contains(got.En, "replaces raft/util.go") != c.explained {
			t.Errorf("%s: %s: got the advice %q", c.file, c.message, got.En)
		}
	}
}
