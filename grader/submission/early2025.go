package submission

// This file supports the first release of MIT's Raft lab of 2025. It has the tester of 2025, but no package raftapi yet:
// package raft declares ApplyMsg itself, and nothing calls PersistBytes.

import (
	"bytes"
	_ "embed" // for the generated file
	"slices"
	"strings"
)

// early2025Text is the template of the file that connects such a package raft to the kit. Words in capitals are
// placeholders.
//
//go:embed glue/early2025.txt
var early2025Text string

// useEarly2025 selects the adapter for the first release of 2025, if the code is from that release. It needs the
// Raft lab's adapter that leaves the call of Make to a generated file, so it does nothing in other labs.
func (l *layout) useEarly2025(all map[int]*adapter) {
	e := l.evidence
	if e == nil || l.year.Tester == "" || !l.usesStudentRaft() {
		return
	}

	hasTester := e.findImport(l.year.Tester) != "" && !e.takesOwnPersister
	lacksAPI := e.findImport("raftapi") == "" && e.takesOwnApplyMsg && e.declaresApplyMsg
	if a := all[2020]; hasTester && lacksAPI && a != nil && bytes.Contains(a.src, []byte("raft.RaftlabMake")) {
		l.adapter = a
		l.isEarly2025 = true
	}
}

// describeEarly2025 changes the Raft API of 2025 in p to that of the first release.
func describeEarly2025(p *labPackage) {
	p.functions = slices.DeleteFunc(p.functions, func(f function) bool { return f.name == "PersistBytes" })
	p.functions[0].signature = "func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, " +
		"applyCh chan ApplyMsg) *Raft"
}

// early2025Glue generates the file that is added to package raft.
func (c *adaptedCode) early2025Glue() []byte {
	text := early2025Text
	if fn, _ := c.pkgs[0].findFunc("Raft", "PersistBytes"); fn == nil {
		// The kit's interface has this method, but the grader counts the saved bytes itself.
		text += "\nfunc (*Raft) PersistBytes() int { return 0 }\n"
	}
	return []byte(strings.NewReplacer(
		"GUEST", c.kitPath("guest"),
		"RAFTAPI", c.kitPath("raftapi"),
		"FIELDS", c.formatApplyFields(),
	).Replace(text))
}
