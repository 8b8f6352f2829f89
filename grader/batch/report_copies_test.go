package batch

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/submission"
)

// disguisedNames matches the identifiers of the correct server that a plagiarist would rename.
var disguisedNames = regexp.MustCompile(`\b(rf|args|reply|peer|entry|index|lastIndex|persist|startElection|becomeFollower|` +
	`currentTerm|votedFor|matchIndex|nextIndex|commitIndex|lastApplied|RequestVote|AppendEntries|Term|VoteGranted)\b`)

// disguise changes a file as a plagiarist would. It renames identifiers, reorders functions, replaces comments and
// adds log messages.
func disguise(src string) string {
	src = regexp.MustCompile(`(?m)^\s*//.*\n`).ReplaceAllString(src, "")
	parts := strings.Split(disguisedNames.ReplaceAllString(src, "${1}Of2"), "\nfunc ")
	slices.Reverse(parts[1:])
	for i := range parts[1:] {
		parts[i+1] = strings.Replace(parts[i+1], " {\n", " {\n\t// My idea.\n\tprintln(\"here\")\n", 1)
	}
	return strings.Join(parts, "\nfunc ")
}

func sources(t testing.TB, dir string) (files []submission.SourceFile) {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil || len(all) == 0 {
		t.Fatalf("no files in %s: %v", dir, err)
	}
	for _, name := range all {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, submission.SourceFile{Path: filepath.Base(name), Data: data})
	}
	return files
}

// The course setting "given" names the folder with the students' starter code. If that folder is missing, Run fails
// before it grades anything.
func TestGivenCodeIsMissing(t *testing.T) {
	o := mockOptions(t, t.TempDir())
	o.Class = &Class{Students: []Student{{ID: "ada"}, {ID: "bob"}}}
	o.Course.Given = filepath.Join(t.TempDir(), "handout")
	o.Executor = rejectingExecutor{}
	if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "handout\": no such file") {
		t.Error(err)
	}
}

// Bob submits a copy of Ada's code with renamed RPCs and fields, and with extra log messages. It must still produce
// the same test runs as hers. Cy's copy has a different election timeout, so its code matches Ada's but its runs
// differ.
func TestSimilarInABatch(t *testing.T) {
	dir := t.TempDir()
	out := t.TempDir()
	for _, student := range []string{"ada", "bob"} {
		writeServer(t, filepath.Join(dir, student))
	}
	writeServer(t, filepath.Join(dir, "cy"), "electionTimeoutMin = 4", "electionTimeoutMin = 5")
	files, err := filepath.Glob(filepath.Join(dir, "bob", "raft", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		src, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, name, []byte(disguise(string(src))))
	}

	class, err := FindStudents([]string{dir})
	if err != nil {
		t.Fatal(err)
	}
	o := options(t, class.Students, out)
	o.Player = true
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if _, err := Report(o.Store, o.Course, o.Lab, time.Now(), nil); err != nil {
		t.Fatal(err)
	}

	var found struct{ Groups []similar.Similar }
	data, err := os.ReadFile(filepath.Join(out, "similar.json"))
	if err != nil || json.Unmarshal(data, &found) != nil {
		t.Fatalf("%v: %s", err, data)
	}
	if len(found.Groups) != 1 || len(found.Groups[0].Pairs) != 2 {
		t.Fatalf("%s", data)
	}
	for _, p := range found.Groups[0].Pairs {
		same := p.Students == [2]string{"ada", "bob"}
		if p.RunsOf == 0 {
			t.Errorf("%v: RunsOf = 0, want some compared runs", p.Students)
		}
		if same != (p.Runs == p.RunsOf) {
			t.Errorf("%v: Runs = %d of %d, want all for ada and bob only", p.Students, p.Runs, p.RunsOf)
		}
		if p.Code != p.CodeOf {
			t.Errorf("%v: Code = %d, want all %d", p.Students, p.Code, p.CodeOf)
		}
	}

	for _, name := range []string{"jplag/submissions/ada/raft/raft.go", "jplag/submissions/bob/raft/raft.go",
		"jplag/base/raft/raft.go", "interviews/ada.html"} {
		if _, err := os.Stat(filepath.Join(out, name)); err != nil {
			t.Error(err)
		}
	}
	text, err := os.ReadFile(filepath.Join(out, "similar.txt"))
	if err != nil || !strings.Contains(string(text), "Group 1: ada; bob; cy") {
		t.Errorf("similar.txt doesn't show the group: %v\n%s", err, text)
	}
}
