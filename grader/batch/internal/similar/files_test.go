package similar

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
)

// readRaft returns the code of a submission whose package raft has a file for each source.
func readRaft(t *testing.T, sources ...string) *Code {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	var data bytes.Buffer
	w := zip.NewWriter(&data)
	for i, src := range sources {
		f, err := w.Create(fmt.Sprintf("raft/%d.go", i))
		check(err)
		_, err = io.WriteString(f, "package raft\n"+src)
		check(err)
	}
	check(w.Close())

	archive, err := zip.NewReader(bytes.NewReader(data.Bytes()), int64(data.Len()))
	check(err)
	code, _, err := Read(archive, Layout{Packages: []string{"raft"}}, new(Given))
	check(err)
	return code
}

func function(name string, statements int) string {
	return "func " + name + "() {" + strings.Repeat("x++;", statements) + "}\n"
}

func TestHugeCodeIsLeftOut(t *testing.T) {
	name := strings.Repeat("长", maxNameLength)
	c := readRaft(t,
		function("huge", maxNodes/4),
		strings.Repeat(" ", maxParsedSize)+function("late", 10),
		function(name+name, 10))
	if len(c.functions) != 1 || c.functions[0].Name != name {
		t.Errorf("functions: %v", c.functions)
	}
}

func TestACourseTypeDoesNotHideTheServer(t *testing.T) {
	for _, src := range []string{
		"/*\ntype Persister struct{}\n*/\n",
		"type rfsrv struct{}\n",
		"type Rfproxy struct{}\ntype helper struct{}\n" + function("(h helper) Check", 10),
		"type Raft struct{}\ntype Persister struct{}\n" + function("(p *Persister) Save", 10),
	} {
		c := readRaft(t, src+function("(rf *Raft) Start", 10))
		if len(c.functions) != 1 || c.functions[0].Name != "Start" {
			t.Errorf("%s: functions %v", src, c.functions)
		}
	}
}
