package student

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
)

func TestEnvironmentReads(t *testing.T) {
	for code, want := range map[string]string{
		`import "os"; var a, b = os.Getenv("A"), os.Getenv("A")`:                         "A",
		`import sys "os"; const name = "A" + "B"; func f() { sys.LookupEnv(name) }`:      "AB",
		`import ("os"; "strconv"); func f() { n, _ := strconv.Atoi(os.Getenv("A")) }`:    "A",
		`import "os"; func get(d, k string) { os.Getenv(k) }; func f() { get("0","A") }`: "A",
		`import "os"; func f(os config) { os.Getenv("A") }`:                              "",
		`import "os"; func f(k string) { os.Getenv(k) } // os.Getenv("A")`:               "",
		`os.Getenv(`: "",
	} {
		var names []string
		file := submission.SourceFile{Path: "raft/util.go", Data: []byte("package raft\n" + code)}
		for _, read := range environmentReads([]submission.SourceFile{file}) {
			names = append(names, read.name)
			if read.place != "raft/util.go:2" {
				t.Errorf("%s: got the place %s", code, read.place)
			}
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
