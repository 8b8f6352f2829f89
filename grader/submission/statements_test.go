package submission

import (
	"fmt"
	"go/parser"
	"go/token"
	"strings"
	"testing"
)

// InsertBefore produces valid Go, and preserves the line numbers.
func TestInsertBeforeKeepsLines(t *testing.T) {
	const src = `package raft

func (rf *Raft) killed() bool { return rf.dead }

func (rf *Raft) run() {
	for !rf.killed() {
	}
outer:
	for i := range 3 {
		switch { // not a statement before the case
		case i == 1:
			continue outer
		default:
			go func() { rf.vote() }()
		}
	}
}
`

	f := &file{displayPath: "raft/raft.go", path: "raft/raft.go", src: []byte(src), fset: token.NewFileSet()}
	var err error
	f.ast, err = parser.ParseFile(f.fset, f.path, src, 0)
	if err != nil {
		t.Fatal(err)
	}

	tree := &Tree{Files: map[string][]byte{}, parsedFiles: map[string]*file{f.path: f}}
	tree.InsertBefore(`kit "x/kit"`, func(place string) string { return fmt.Sprintf("kit.At(%q); ", place) })

	got := string(tree.Files[f.path])
	if _, err := parser.ParseFile(token.NewFileSet(), f.path, got, 0); err != nil {
		t.Error(err)
	}
	if strings.Count(got, "\n") != strings.Count(src, "\n") {
		t.Error("lines were added")
	}
	for _, want := range []string{
		`package raft; import kit "x/kit"`,
		`bool { return rf.dead }`,
		`for !rf.killed() {kit.At("raft/raft.go:6"); `,
		`kit.At("raft/raft.go:8"); outer:`,
		`kit.At("raft/raft.go:12"); continue outer`,
		`kit.At("raft/raft.go:14"); go func() { kit.At("raft/raft.go:14"); rf.vote() }()`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %s in\n%s", want, got)
		}
	}
}
