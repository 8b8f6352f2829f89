package batch

// These tests compare the programs of whole classes. They build nothing, because rejected code is compared too.

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

const (
	correctRaft  = "../testdata/correct/raft"
	beginnerRaft = "../testdata/variants/beginner/raft"
	pollingRaft  = "../testdata/variants/polling/raft"
	actorRaft    = "../testdata/variants/actor/raft"

	twoDeadlines = "due = 2026-10-15T23:59:59Z\ndeadlines.election = 2026-10-01T23:59:59Z\n"
)

// A copiesClass is a folder of inputs with its results folder.
type copiesClass struct {
	*testing.T
	dir    string
	o      Options
	book   *GradeBook
	groups []similar.Similar
}

func newCopiesClass(t *testing.T, lab, course string) *copiesClass {
	c := &copiesClass{T: t, dir: t.TempDir(), o: mockOptions(t, t.TempDir())}
	c.o.Executor = rejectingExecutor{}
	var err1, err2 error
	c.o.Lab, err1 = OpenLab(lab)
	c.o.Course, err2 = ParseCourse("grade.toml", []byte(course))
	c.check(cmp.Or(err1, err2))
	return c
}

func (c *copiesClass) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *copiesClass) write(name, text string) {
	writeFile(c.T, filepath.Join(c.dir, name), []byte(text))
}

// submit copies a package to dir/raft, and applies the edits to each file.
func (c *copiesClass) submit(dir, from string, edits ...func(string) string) {
	for _, f := range sources(c, from) {
		src := string(f.Data)
		for _, edit := range edits {
			src = edit(src)
		}
		c.write(dir+"/raft/"+f.Path, src+"// "+dir+"\n")
	}
}

func (c *copiesClass) result(name string) string {
	data, _ := os.ReadFile(filepath.Join(c.o.Store.dir, name)) // a missing file reads as empty
	return string(data)
}

// batch adds the inputs, if there are any, and writes the reports.
func (c *copiesClass) batch(inputs ...string) {
	c.Helper()
	var err error
	for i, name := range inputs {
		inputs[i] = filepath.Join(c.dir, name)
	}
	if inputs != nil {
		c.o.Class, err = FindStudents(inputs)
		c.check(err)
		_, err = Run(c.Context(), c.o)
		c.check(err)
	}
	c.book, err = Report(c.o.Store, c.o.Course, c.o.Lab, time.Now(), []export.Format{export.Summary, export.JUnit})
	c.check(err)

	var found struct{ Groups []similar.Similar }
	c.check(json.Unmarshal([]byte(cmp.Or(c.result("similar.json"), "{}")), &found))
	c.groups = found.Groups
}

// expect runs a batch, and checks the groups, such as "[ada bob][cy dan]".
func (c *copiesClass) expect(want string, inputs ...string) {
	c.Helper()
	c.batch(inputs...)
	got := ""
	for _, g := range c.groups {
		got += fmt.Sprint(g.Students)
	}
	if got != want {
		c.Fatalf("groups %q, want %q\n%s", got, want, c.result("similar.txt"))
	}
}

func replacing(pattern, with string) func(string) string {
	return func(src string) string { return regexp.MustCompile(pattern).ReplaceAllString(src, with) }
}

func TestCopiesAreFoundInDisguise(t *testing.T) {
	for name, edit := range map[string]func(string) string{
		"renamed and reordered": disguise,
		"if verbose":            replacing(`(?m)^func .*\{$`, "$0\nif verbose {\nprintln(\"here\")\n}"),
		"var":                   replacing(`(?m)^\t+(\w+) :=`, "var $1 ="),
		"forbidden import":      replacing(`(?m)^package raft`, "$0\nimport \"os/exec\""),
		"syntax error":          replacing(`\z`, "func ("),
	} {
		t.Run(name, func(t *testing.T) {
			c := newCopiesClass(t, "", "")
			c.submit("class/ada", correctRaft)
			c.submit("class/bob", correctRaft, edit)
			c.submit("class/cy", "../../raft")
			c.write("class/dora/notes.txt", "nothing")
			c.expect("[ada bob]", "class")

			p := c.groups[0].Pairs[0]
			if p.Code != p.CodeOf || !strings.Contains(p.Evidence().En, "(100% of the code)") {
				t.Errorf("%d of %d windows: %v", p.Code, p.CodeOf, p.Evidence())
			}
			if len(p.Functions) < 10 {
				t.Errorf("Functions = %+v, want at least 10 pairs", p.Functions)
			} else {
				original, copied := p.Functions[0][0], p.Functions[0][1]
				if !strings.HasPrefix(copied.Name, original.Name) {
					t.Errorf("the first copied function has Name = %q, want the prefix %q", copied.Name, original.Name)
				}
				if original.Shape == "" {
					t.Errorf("the first function is %+v, want a Shape", original)
				}
			}

			c.o.Course.Given = correctRaft
			c.expect("")
		})
	}
}

// longFunction returns a function that is long enough to be a match by itself.
func longFunction(t *testing.T) string {
	handler := regexp.MustCompile(`(?s)\) (?:AppendEntries|RequestVote)\(.*?(\{\n.*?\n}\n)`)
	src := "\nfunc long() {\n"
	for _, f := range sources(t, beginnerRaft) {
		for _, m := range handler.FindAllSubmatch(f.Data, -1) {
			src += string(m[1])
		}
	}
	return src + "}\n"
}

// Two checkouts share one file, which stands in for MIT's. It counts only where students write the code.
func TestCopiesExcludeTheCoursesFiles(t *testing.T) {
	for _, file := range []struct{ path, head, want string }{
		{"shardkv1/shardcfg/shardcfg.go", "package shardcfg", ""},
		{"shardctrler/client.go", "package shardctrler\ntype Clerk struct{}", ""},
		{"shardkv1/test.go", "package shardkv\nimport \"testing\"", ""},
		{"raft/persister.go", "package raft\ntype Persister struct{}", ""},
		{"raft/harness.go", "package raft\ntype rfsrv struct{}", ""},
		{"raft/raft_test.go", "package raft", ""},
		{"mr/worker.go", "package mr", ""},
		{"shardkv1/shardgrp/client.go", "package shardgrp\ntype Clerk struct{}", "[ada bob]"},
		{"kvraft1/rsm/rsm.go", "package rsm", "[ada bob]"},
	} {
		t.Run(file.path, func(t *testing.T) {
			c := newCopiesClass(t, "shardkv", "")
			c.submit("class/cy/src", actorRaft)
			for dir, raft := range map[string]string{"class/ada/src": correctRaft, "class/bob/src": pollingRaft} {
				c.submit(dir, raft)
				c.write(dir+"/go.mod", "module 6.5840")
				c.write(dir+"/shardkv1/a.go", `package shardkv; import ("6.5840/shardkv1/shardcfg"; "6.5840/kvraft1/rsm")`)
				c.write(dir+"/"+file.path, file.head+longFunction(t))
			}
			c.expect(file.want, "class")
		})
	}
}

func TestCopiesAreOnlyInImportedFolders(t *testing.T) {
	for _, row := range []struct{ goMod, imported, want string }{
		{"module lab", "math/rand", ""},
		{"module lab", "lab/other/rand", ""},
		{"module lab", "lab/lib/rand", "[ada bob]"},
		{"module lab\nreplace example.org/lib => ./lib", "example.org/lib/rand", "[ada bob]"},
		{"", "../lib/rand", "[ada bob]"},
	} {
		t.Run(row.imported, func(t *testing.T) {
			c := newCopiesClass(t, "", "")
			c.submit("class/cy", actorRaft)
			for dir, raft := range map[string]string{"class/ada": correctRaft, "class/bob": pollingRaft} {
				c.submit(dir, raft)
				c.write(dir+"/raft/extra.go", fmt.Sprintf("package raft; import %q", row.imported))
				c.write(dir+"/lib/rand/rand.go", "package rand"+longFunction(t))
				if row.goMod != "" {
					c.write(dir+"/go.mod", row.goMod)
				}
			}
			c.expect(row.want, "class")
		})
	}
}

func TestCopiesAreOnlyInTheGradedFolder(t *testing.T) {
	for folder, want := range map[string]string{"lab2": "[ada bob]", "lab3": ""} {
		c := newCopiesClass(t, "", fmt.Sprintf("folder = %q", folder))
		c.submit("class/ada/Lab2", correctRaft)
		c.submit("class/bob/Lab2", correctRaft)
		c.submit("class/ada/Lab3", beginnerRaft)
		c.submit("class/bob/Lab3", pollingRaft)
		c.submit("class/cy", actorRaft)
		c.expect(want, "class")
	}
}

func TestCopiesInASmallClassGetANote(t *testing.T) {
	c := newCopiesClass(t, "kvraft", "")
	c.submit("class/ada", correctRaft)
	c.submit("class/bob", correctRaft)
	c.expect("", "class")
	if !slices.Contains(c.book.Notes, undecidedNote()) {
		t.Errorf("notes: %v", c.book.Notes)
	}
	if text := c.result("similar.txt"); text != undecidedNote().En+"\n" {
		t.Errorf("similar.txt must have only the note:\n%s", text)
	}
	c.o.Course.Given = pollingRaft
	c.expect("[ada bob]")
}

func TestCopiesExcludeTheSteps(t *testing.T) {
	files, err := goFiles(labs.Steps(), ".")
	if err != nil {
		t.Fatal(err)
	}
	for name, edit := range map[string]func(string) string{
		"our solutions":          strings.TrimSpace,
		"renamed functions":      replacing(`(?m)^func \(rf \*Raft\) `, "${0}my"),
		"the same other answers": replacing(`\brf\.`, "rf.state."),
	} {
		t.Run(name, func(t *testing.T) {
			c := newCopiesClass(t, "", "")
			c.submit("class/cy", pollingRaft)
			for _, f := range files {
				c.write("class/ada/raft/"+filepath.Base(f.Path), edit(string(f.Data)))
				c.write("class/bob/raft/"+filepath.Base(f.Path), edit(string(f.Data)))
			}
			c.submit("class/dan", correctRaft)
			skeleton, err := goFiles(skeletonOf(c.o.Lab), "class/eve")
			c.check(err)
			for _, f := range skeleton {
				c.write(f.Path, string(f.Data))
			}
			c.expect("", "class")

			var found struct{ Tutorial []struct{ Students []string } }
			c.check(json.Unmarshal([]byte(c.result("similar.json")), &found))
			text := c.result("similar.txt")
			if fmt.Sprint(found.Tutorial) != "[{[ada]} {[bob]}]" || strings.Count(text, "matches the tutorial") != 2 {
				t.Errorf("only ada and bob follow the tutorial, but got %v\n%s", found.Tutorial, text)
			}
		})
	}
}

// Students who add all labs to one folder share much code that they didn't write, such as the finished store of shardkv.
func TestCopiesExcludeTheFilesThatLabsAdd(t *testing.T) {
	for _, lab := range labs.Path {
		t.Run(lab, func(t *testing.T) {
			c := newCopiesClass(t, lab, "")
			rafts := map[string]string{"ada": correctRaft, "bob": pollingRaft, "cy": actorRaft}
			for student, raft := range rafts {
				for _, added := range labs.Path[1:] {
					files, _ := labs.Named(added)
					skeleton, err := labs.Skeleton(files)
					c.check(err)
					given, err := goFiles(skeleton, "class/"+student)
					c.check(err)
					for _, f := range given {
						if !strings.Contains(f.Path, "/raft/") {
							c.write(f.Path, string(f.Data))
						}
					}
				}
				c.write("class/"+student+"/go.mod", "module raftlab.example/lab\n")
				c.submit("class/"+student, raft)
			}
			c.expect("", "class")

			// The store is too short to make a group alone, so also check that it is excluded.
			if lab == "shardkv" && !strings.Contains(c.result("jplag/base/kvsrv/client.go"), "return rpc.ErrMaybe") {
				t.Error("the store doesn't count as given code")
			}
		})
	}
}

// Ada and Bob split, and each takes the code to a new partner. Then those teams split too.
func TestCopiesExcludeFormerTeams(t *testing.T) {
	c := newCopiesClass(t, "", twoDeadlines)
	c.submit("1/ada", correctRaft)
	c.submit("1/zoe", pollingRaft)
	c.write("1.csv", "student,team,submitted\nada,red,2026-10-01T10:00:00Z\nbob,red,\nzoe,,2026-10-01T10:00:00Z\n")
	c.expect("", "1", "1.csv")

	c.submit("2/ada", correctRaft)
	c.submit("2/bob", correctRaft)
	c.write("2.csv", "student,team,submitted\nada,a,2026-10-08T10:00:00Z\ncy,a,\nbob,b,2026-10-08T10:00:00Z\ndan,b,\n")
	c.expect("", "2", "2.csv")

	c.o.Course.Given = actorRaft // so that the code can't pass as starter code
	roster := "student,team,submitted\n"
	for _, id := range []string{"ada", "bob", "cy", "dan"} {
		c.submit("3/"+id, correctRaft)
		roster += id + ",,2026-10-14T10:00:00Z\n"
	}
	c.write("3.csv", roster)
	c.expect("", "3", "3.csv")

	c.submit("4/eve", correctRaft)
	c.expect("[ada bob cy dan eve]", "4")
}

func TestCopiesIncludeEarlierAttemptsThatCount(t *testing.T) {
	c := newCopiesClass(t, "", twoDeadlines)
	c.submit("1/ada", beginnerRaft)
	c.submit("1/bob", beginnerRaft)
	c.submit("1/cy", actorRaft)
	c.write("1.csv", "student,submitted\nada,2026-10-01T10:00:00Z\nbob,2026-10-01T11:00:00Z\n")
	c.expect("[ada bob]", "1", "1.csv")

	c.submit("2/bob", pollingRaft)
	c.write("2.csv", "student,submitted\nbob,2026-10-14T11:00:00Z\n")
	c.expect("[ada bob]", "2", "2.csv")
}

func TestCopiesExcludeTheTestStudent(t *testing.T) {
	c := newCopiesClass(t, "", "")
	for name, raft := range map[string]string{"ada_1": correctRaft, "studenttest_2": correctRaft, "cy_3": actorRaft} {
		for i, f := range sources(t, raft) {
			c.write(fmt.Sprintf("class/%s_90%d_%s", name, i, f.Path), string(f.Data))
		}
	}
	c.expect("", "class")
	if c.result("jplag/submissions/ada/raft.go") == "" || c.result("jplag/submissions/studenttest/raft.go") != "" {
		t.Error("jplag must have ada's code, but not the Test Student's")
	}
}

func TestCopiesAreNamedOnlyInTheirOwnFiles(t *testing.T) {
	c := newCopiesClass(t, "", "")
	c.submit("class/ada", correctRaft)
	c.submit("class/bob", correctRaft)
	c.submit("class/cy", actorRaft)
	c.expect("[ada bob]", "class")

	// Make the folder look like one from a release that named students in a note.
	dir := c.o.Store.dir
	c.check(os.Remove(filepath.Join(dir, "similar.txt")))
	writeFile(t, filepath.Join(dir, "grades.previous.json"), []byte(`{"students": [], "notes": [{"en": "[ada, bob]"}]}`))
	c.expect("[ada bob]")
	accusation := regexp.MustCompile(`\[ada, bob\]|same structure|Similar programs`)
	for name, data := range snapshot(t, dir) {
		if accusation.Match(data) != (filepath.Base(name) == "similar.txt") {
			t.Errorf("%s:\n%s", name, data)
		}
	}
	if note := c.book.copyNotes[0].En; strings.Contains(note, "bob") {
		t.Error(note)
	}

	c.check(c.o.Store.Erase("bob", c.o.Lab, func(i18n.Text) bool { return true }))
	if left := c.result("similar.txt") + c.result("similar.json"); left != "" {
		t.Errorf("after erasing bob:\n%s", left)
	}
}

func TestCopiesQuoteUnprintableFileNames(t *testing.T) {
	for file, want := range map[string]string{
		"实验 3/a.go":          "实验 3/a.go:1-2 f",
		"\nGroup 2: cy\n.go": `"\nGroup 2: cy\n.go":1-2 f`,
		"\x1b[2J.go":         `"\x1b[2J.go":1-2 f`,
	} {
		if got := formatPassage(similar.Passage{Function: "f", File: file, Line: 1, EndLine: 2}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCopiesAreNotedWhenAGroupGrows(t *testing.T) {
	c := newCopiesClass(t, "", "")
	c.submit("1/ada", correctRaft)
	c.submit("1/bob", correctRaft)
	c.submit("1/cy", actorRaft)
	c.expect("[ada bob]", "1")

	c.submit("2/dan", correctRaft)
	c.expect("[ada bob dan]", "2")
	if note := c.book.copyNotes[0]; !slices.Contains(c.book.Notes, note) || slices.Contains(c.book.Repeated, note) {
		t.Errorf("notes: %v, repeated: %v", c.book.Notes, c.book.Repeated)
	}
}

func TestCopiesBaseHasOnlyTheLabsSkeleton(t *testing.T) {
	for lab, want := range map[string]bool{"kv": true, "kvsrv": false, "kvraft": false} {
		c := newCopiesClass(t, lab, "")
		c.submit("class/ada", correctRaft)
		c.submit("class/bob", actorRaft)
		c.expect("", "class")
		if got := c.result("jplag/base/kv/server.go") != ""; got != want {
			t.Errorf("%s: has the skeleton of kv = %v", lab, got)
		}
	}
}

var (
	comparedClasses = flag.String("classes", "", "compare the submissions in each folder that matches this pattern")
	comparedLab     = flag.String("classes-lab", "raft", "the lab for -classes")
)

// TestBenchCopies prints the pairs that a batch reports for each class, without building any code.
func TestBenchCopies(t *testing.T) {
	if *comparedClasses == "" {
		t.Skip("needs -classes")
	}
	dirs, err := filepath.Glob(*comparedClasses)
	if len(dirs) == 0 {
		t.Fatalf("no folder matches %s: %v", *comparedClasses, err)
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			c := newCopiesClass(t, *comparedLab, "")
			c.dir = dir
			c.batch(".")
			t.Logf("%d students, %d groups. %v", len(c.book.Students), len(c.groups), c.book.copyNotes)
			for _, p := range pairsOf(c.groups) {
				t.Logf("%v; %d of %d windows", p.Evidence(), p.Code, p.CodeOf)
			}
		})
	}
}
