package grader

import (
	"archive/zip"
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// labFolder returns a lab with more arguments for lab(...). Its one part begins with the given statements. `more`
// alternates between the names and the texts of other files.
func labFolder(arguments, statements string, more ...string) fstest.MapFS {
	files := fstest.MapFS{
		"lab.star":  {Data: []byte("lab(name = 'mine', parts = ['mine.star'], " + arguments + ")")},
		"mine.star": {Data: []byte("part('mine', points = 1)\n" + statements + "\ntest(lambda c: None, name = 'idle')\n")},
	}
	for pair := range slices.Chunk(more, 2) {
		files[pair[0]] = &fstest.MapFile{Data: []byte(pair[1])}
	}
	return files
}

func mustReadLab(t *testing.T, files fstest.MapFS) *Lab {
	t.Helper()
	lab, err := ReadLab(files)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

func mustReadStoredLab(t *testing.T, files fstest.MapFS) *Lab {
	t.Helper()
	lab, err := ReadStoredLab(files, nil)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// keptFolder returns the files that a results folder stores for a lab.
func keptFolder(t *testing.T, lab *Lab) fstest.MapFS {
	t.Helper()
	kept, err := lab.KeepFiles()
	if err != nil {
		t.Fatal(err)
	}
	files := make(fstest.MapFS)
	for name, data := range kept {
		files[name] = &fstest.MapFile{Data: data}
	}
	return files
}

// nameTest declares a test that is named after the constant VERSION of kv/work.star.
const nameTest = "load('kv/work.star', 'VERSION')\ntest(lambda c: None, name = VERSION)"

// copiesOfWork are the files of a stored lab with several versions of kv/work.star.
var copiesOfWork = []string{
	"extends/kv/lab.star", "",
	"extends/kv/work.star", "VERSION = 'plain'",
	"extends/kv/work@default.star", "OTHER = 1",
	"extends/kv/work@0.9.star", "VERSION = '0.9'",
	"extends/kv/work@0.11.star", "load('busy.star', 'BUSY')\nVERSION = BUSY",
	"extends/kv/busy@0.9.star", "BUSY = 'wrong'",
	"extends/kv/busy@0.11.star", "BUSY = '0.11'",
}

func TestStoredLabLoadsTheCopiesOfItsRelease(t *testing.T) {
	for arguments, want := range map[string]string{
		`release = "0.9"`:  "0.9",
		`release = "0.10"`: "0.11",
		`release = "0.12"`: "plain",
		`release = "0.14"`: "plain",
		``:                 "0.11",
	} {
		lab := mustReadStoredLab(t, labFolder(arguments, nameTest, copiesOfWork...))
		if got := lab.Parts[0].Tests[0].Name; got != want {
			t.Errorf("lab(%s) loads the version %s, want %s", arguments, got, want)
		}
		// A saved failure stores the copy again.
		if again := mustReadStoredLab(t, keptFolder(t, lab)); again.Hash != lab.Hash {
			t.Errorf("lab(%s) has the hash %s when it is stored again, want %s", arguments, again.Hash, lab.Hash)
		}
	}
}

func TestCopyOfAPartsFileDeclaresTheTestsOfTheOriginal(t *testing.T) {
	const part = "part('p', points = 1)\ndef %s(c): pass\ntest(%[1]s)"
	lab := mustReadStoredLab(t, labFolder(`release = "0.9"`, "",
		"mine.star", "load('kv/p.star', 'old')\ntest(old, name = 'again')",
		"extends/kv/lab.star", "",
		"extends/kv/p.star", fmt.Sprintf(part, "current"),
		"extends/kv/p@0.9.star", fmt.Sprintf(part, "old")))

	var got []string
	for _, test := range lab.Parts[0].Tests {
		got = append(got, test.Name)
	}
	if diff := cmp.Diff([]string{"current", "again"}, got); diff != "" {
		t.Errorf("tests (-want +got):\n%s", diff)
	}
}

// An author who unpacks a stored lab gets a maintained one. It must load the same files once it is stored.
func TestMaintainedLabIgnoresCopiesOfReleases(t *testing.T) {
	lab := mustReadLab(t, labFolder("", nameTest, copiesOfWork...))
	if got := lab.Parts[0].Tests[0].Name; got != "plain" {
		t.Errorf("got the version %s, want plain", got)
	}
	if stored := mustReadStoredLab(t, keptFolder(t, lab)); stored.Hash != lab.Hash {
		t.Errorf("the stored lab has the hash %s, want %s", stored.Hash, lab.Hash)
	}
}

// Otherwise a later release would supply those files, and could change the stored tests.
func TestPinnedLabIsStoredWithTheFilesThatItLacks(t *testing.T) {
	const pinned = `lab("kvsrv", ["basic.star"], release = "0.12", packages = ["kvsrv"], model = "kv")`
	kept := keptFolder(t, mustReadLab(t, labFolder(`extends = "kvsrv"`, "load('kvsrv/work.star', 'check_get')",
		"extends/kvsrv/lab.star", pinned)))

	for _, name := range []string{"work.star", "course.json", "hints.json"} {
		if kept["extends/kvsrv/"+name] == nil {
			t.Errorf("the stored copy of kvsrv lacks %s", name)
		}
	}
	if got := string(kept["extends/kvsrv/lab.star"].Data); got != pinned {
		t.Errorf("the stored copy has the lab.star %q, want the pinned one", got)
	}
}

func TestOnlyStoredLabsHaveOldArguments(t *testing.T) {
	for _, c := range []struct{ arguments, statements, upgradeStep string }{
		{`release = "0.13"`, "", "Delete the argument"},
		{`service = "kv"`, "", "Rename it to extends"},
		{`title = {"en": "Mine", "zh": "我的"}`, "", "text(en, zh)"},
		{"", "test(lambda c: None, name = 'a', after = 'mine')", "counts_in"},
		{`extends = "kvraft"`, "test(lambda c: None, name = 'a', rsm = True)", `component = "rsm"`},
	} {
		files := labFolder(c.arguments, c.statements)
		mustReadStoredLab(t, files)
		if _, err := ReadLab(files); !strings.Contains(fmt.Sprint(err), c.upgradeStep) {
			t.Errorf("%s%s: got the error %v, want one with %q", c.arguments, c.statements, err, c.upgradeStep)
		}
	}
	mustReadLab(t, labFolder(`release = "0.14"`, ""))
}

func TestOldArgumentsKeepTheirMeaning(t *testing.T) {
	lab := mustReadStoredLab(t, labFolder(`service = "kvraft", title = {"en": "Mine", "zh": "我的"}`,
		"test(lambda c: None, name = 'a', rsm = True, after = 'later')"))
	test := lab.Parts[0].Tests[0]
	got := []string{lab.Service.Lab, lab.Title.Zh, test.Config.Component, test.RequiresPart}
	if diff := cmp.Diff([]string{"kvraft", "我的", "rsm", "later"}, got); diff != "" {
		t.Errorf("service, title, component and required part (-want +got):\n%s", diff)
	}

	r, err := ReadScenario("a.star", []byte("def run(c): pass\nworld(run, seed = 1, service = 'kvraft', clients = 1)"))
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := r.Lab()
	if err != nil {
		t.Fatal(err)
	}
	if scenario.Service != lab.Service {
		t.Errorf("the scenario has the service %+v, want %+v", scenario.Service, lab.Service)
	}
}

// Release 0.2 saved a failure without the built-in files that its lab uses. The test election/restarts is gone today.
func TestSavedFailureGetsTheBuiltInLabsThatItLacks(t *testing.T) {
	var saved bytes.Buffer
	z := zip.NewWriter(&saved)
	for name, text := range map[string]string{
		"failure.json": `{"format": 2, "program": "core", "lab": "mine", "test": "election/restarts"}`,
		"lab/lab.star": `lab(name = "mine", parts = ["raft/election.star"])`,
	} {
		w, err := z.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, text)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}

	r, err := ReadReproducer(saved.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	lab, err := r.Lab()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := lab.Test("election", "restarts"); err != nil {
		t.Error(err)
	}
}

func TestOneCopiedScriptTakesThePlaceOfTheInstalledOne(t *testing.T) {
	lab := mustReadLab(t, labFolder("", nameTest, "extends/kv/work.star", "VERSION = 'copied'"))
	for _, l := range []*Lab{lab, mustReadStoredLab(t, keptFolder(t, lab))} {
		if got := l.Parts[0].Tests[0].Name; got != "copied" {
			t.Errorf("got the version %s, want the copied one", got)
		}
	}
}
