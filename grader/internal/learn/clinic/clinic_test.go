package clinic

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/i18n"
)

var update = flag.Bool("update", false, "copy the correct server")

// The embedded server must be an up-to-date copy of the correct server in the grader's test data.
func TestServerIsFresh(t *testing.T) {
	const file = "../../../../labs/clinic/server/server.txtar"
	want := txtar.Archive{Comment: []byte("The server of grader/testdata/correct, and helpers. make golden copies it.\n")}
	correct := os.DirFS("../../../testdata/correct")
	err := fs.WalkDir(correct, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == ".DS_Store" {
			return err
		}
		want.Files = append(want.Files, txtar.File{Name: name, Data: []byte(readFile(t, correct, name))})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	want.Files = append(want.Files, helpersFile(t, correct))

	if *update {
		if err := os.WriteFile(file, txtar.Format(&want), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, txtar.Format(&want)) {
		t.Errorf("%s is not the correct server: run `make golden` (%v)", file, err)
	}
}

// helpersFile returns the helpers for the functions in server/short.txtar. Their bodies come from the correct server.
func helpersFile(t *testing.T, correct fs.FS) txtar.File {
	between := func(file, from, to string) string {
		_, rest, hasStart := strings.Cut(readFile(t, correct, file), from)
		lines, _, hasEnd := strings.Cut(rest, to)
		if !hasStart || !hasEnd {
			t.Fatalf("%s has no code between %q and %q", file, from, to)
		}
		return lines
	}
	code, err := format.Source(fmt.Appendf(nil, `package raft

		import "raftlab.example/lab/raftapi"

		// matchAndStore is the part of AppendEntries that deals with the log.
		func (rf *Raft) matchAndStore(args *AppendEntriesArgs, reply *AppendEntriesReply) {
			%s
		}

		// newBatch begins the applier's next batch, with the snapshot if the service lacks it.
		func (rf *Raft) newBatch() (batch []raftapi.ApplyMsg) {
			if rf.lastApplied < rf.baseIndex {%s}
			return batch
		}`,
		between("raft/replication.go", "rf.resetElectionTimer()\n\n", "\n}\n"),
		between("raft/apply.go", "case rf.lastApplied < rf.baseIndex:", "case ")))
	if err != nil {
		t.Fatal(err)
	}
	return txtar.File{Name: "raft/helpers.go", Data: code}
}

func TestEveryCaseIsComplete(t *testing.T) {
	cases, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	properties, err := Properties()
	if err != nil {
		t.Fatal(err)
	}
	if len(cases) != 20 {
		t.Errorf("found %d cases, expected 20", len(cases))
	}

	for i, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			if !strings.HasPrefix(c.Name, fmt.Sprintf("%02d-", i+1)) {
				t.Errorf("expected a name that starts with %02d-", i+1)
			}

			texts := []i18n.Text{c.Title, c.Story, c.Moment, c.Rule}
			if !c.Event.IsZero() {
				texts = append(texts, c.Event)
			}
			for _, f := range c.Fixes {
				texts = append(texts, f.Why)
			}
			for _, text := range texts {
				if text.En == "" || text.Zh == "" {
					t.Errorf("a text is missing in one language: %+v", text)
				}
			}

			if _, err := regexp.Compile(c.Clue.Match); err != nil || c.Clue.Match == "" {
				t.Errorf("clue %q: %v", c.Clue.Match, err)
			}
			if len(c.Others) < 2 {
				t.Errorf("Others = %q, want at least 2 properties", c.Others)
			}
			if slices.Contains(c.Others, c.Property) {
				t.Errorf("Others = %q, want them without the case's Property %q", c.Others, c.Property)
			}
			if !strings.HasPrefix(c.Section, "§") {
				t.Errorf("Section = %q, want it to start with §", c.Section)
			}
			for _, p := range append(c.Others, c.Property) {
				if properties[p].En == "" || properties[p].Zh == "" {
					t.Errorf("cases/properties.json doesn't explain %s in both languages", p)
				}
			}

			checkFixes(t, c)
			checkRun(t, c)
		})
	}
}

// checkFixes compares a case with its planted bug. The buggy server must contain the case's broken code, and only the
// correct fix may turn it back into the correct server.
func checkFixes(t *testing.T, c Case) {
	data, err := os.ReadFile("../../../testdata/bugs/" + c.Bug + ".txtar")
	if err != nil {
		t.Fatal(err)
	}
	bug, err := corpus.Parse(c.Bug, data)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(bug.Properties, check.Property(c.Property)) {
		t.Errorf("%s breaks %v, not %s", c.Bug, bug.Properties, c.Property)
	}

	correct := os.DirFS("../../../testdata/correct")
	buggy, err := bug.Apply(correct)
	if err != nil {
		t.Fatal(err)
	}
	want := readFile(t, correct, c.File)
	got := readFile(t, buggy, c.File)
	if n := strings.Count(got, c.Broken+"\n"); n != 1 {
		t.Fatalf("%s contains the broken code %d times, expected once", c.File, n)
	}

	right := 0
	for _, f := range c.Fixes {
		same := strings.Replace(got, c.Broken+"\n", f.Code+"\n", 1) == want
		if same != f.Correct {
			t.Errorf("correct is %v, but the fix gives the correct server: %v\n%s", f.Correct, same, f.Code)
		}
		if f.Correct {
			right++
		}
	}
	if right != 1 || len(c.Fixes) < 3 {
		t.Errorf("%d of %d fixes are correct, expected one of at least three", right, len(c.Fixes))
	}
}

// checkRun checks that a case's recorded run violates the case's property.
func checkRun(t *testing.T, c Case) {
	f, err := os.Open("../../../../labs/clinic/runs/" + c.Name + ".run")
	if err != nil {
		t.Fatalf("%v: see TestClinicRuns in grader/internal/acceptance", err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}

	var run struct{ Failure struct{ Property string } }
	if err := json.NewDecoder(z).Decode(&run); err != nil {
		t.Fatal(err)
	}

	if run.Failure.Property != c.Property {
		t.Errorf("the recorded run breaks %s, not %s", run.Failure.Property, c.Property)
	}
}

func readFile(t *testing.T, files fs.FS, name string) string {
	t.Helper()
	data, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
