package report

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/explain/view"
)

// folderAt is a localFolder at the path dir.
type folderAt struct {
	fstest.MapFS
	dir string
}

func (f folderAt) LocalPath(name string) string {
	if f.MapFS[name] == nil {
		return ""
	}
	return f.dir + "/" + name
}

func TestPlacesOpenFromTheCurrentFolder(t *testing.T) {
	code := folderAt{fstest.MapFS{"raft/raft.go": {}, "raft.go": {}, "实验 3/raft.go": {}}, "lab"}
	for text, want := range map[string]string{
		"at raft/raft.go:4 and raft.go:15:2.": "at lab/raft/raft.go:4 and lab/raft.go:15:2.",
		"\x1b[36mraft/raft.go:4\x1b[0m":       "\x1b[36mlab/raft/raft.go:4\x1b[0m",
		"（见 实验 3/raft.go:4）":                  "（见 lab/实验 3/raft.go:4）",
		"\tsync/raft.go:4":                    "\tsync/raft.go:4",
		"raft.go has 100%":                    "raft.go has 100%",
	} {
		var b strings.Builder
		New(&b, Options{Code: code}).printf("%s", text)
		if b.String() != want {
			t.Errorf("got %q, want %q", b.String(), want)
		}
	}
}

func TestWrappingLeavesRoomForPathsAndKeepsThemWhole(t *testing.T) {
	for n := 1; n < 100; n += 7 {
		dir := strings.Repeat("d", n)
		var b strings.Builder
		r := New(&b, Options{Code: folderAt{fstest.MapFS{"raft.go": {}}, dir}})
		r.Text("", strings.Repeat("word ", 13)+"raft.go:4"+strings.Repeat(" word", 20))

		if !strings.Contains(b.String(), dir+"/raft.go:4") {
			t.Errorf("the path is broken:\n%s", b.String())
		}
		for line := range strings.SplitSeq(b.String(), "\n") {
			if n < minWrapWidth && width(line) > 80 {
				t.Errorf("too wide: %s", line)
			}
		}
	}
}

func TestTheMarkOfACutLeavesRoomForThePath(t *testing.T) {
	line := view.Line{File: "raft.go", Line: 4, Function: "commit", Text: "n++", AlsoRan: strings.Fields(strings.Repeat("persist ", 9))}
	var b strings.Builder
	New(&b, Options{Code: folderAt{fstest.MapFS{"raft.go": {}}, "a-long-folder"}}).quote("  ", []view.Line{line})

	heading, _, _ := strings.Cut(b.String(), "\n")
	if want := "  a-long-folder/raft.go:4, in commit (also ran: persist, persist, persist, +6)"; heading != want {
		t.Errorf("got %q, want %q", heading, want)
	}
}
