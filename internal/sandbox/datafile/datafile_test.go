package datafile

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/i18n"
)

// usageOf returns the Usage of a package raft whose function f has the given body.
func usageOf(body string) *Usage {
	src := `package raft; import ("os"; "time"; old "io/ioutil"); func f() { ` + body + "\n}"
	return Scan(maps.All(map[string][]byte{"raft/raft.go": []byte(src)}))
}

func TestWhichFilesAProgramNames(t *testing.T) {
	for _, c := range []struct {
		body, file string
		want       bool
	}{
		{`os.ReadFile("config.json")`, "raft/config.json", true},
		{`old.ReadFile(dir + "/conf/a.toml")`, "conf/a.toml", true},
		{`read := os.Open; read("a.txt")`, "a.txt", true},
		{`os.OpenFile("a.txt", os.O_RDWR|os.O_CREATE, 0)`, "a.txt", true},
		{"//go:embed \"a b.txt\"", "a b.txt", true},
		{`os.ReadFile("config.json")`, "raft/secret.json", false},
		{`os.ReadFile("debug.log")`, "debug.log", false},
		{`os.ReadFile("raft.go")`, "raft.go", false},
		{`os.ReadFile("a.txt"); os.Create("out.txt")`, "out.txt", false},
		{`name := "a.txt"; os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0)`, "a.txt", false},
		{`os := other(); os.ReadFile("a.txt")`, "a.txt", false},
		{`os.Stat("a.txt")`, "time", false},
		{`println("a.txt")`, "a.txt", false},
	} {
		if got := usageOf(c.body).Names(c.file); got != c.want {
			t.Errorf("%s: Names(%q) = %v, want %v", c.body, c.file, got, c.want)
		}
	}
}

func TestOnlyServersCountInACheckout(t *testing.T) {
	const reads = `; import "os"; var _, _ = os.ReadFile(name)`
	files := map[string][]byte{
		"raft/raft.go":      []byte(`package raft; const name = "a.txt"`),
		"raft/raft_test.go": []byte("package raft" + reads),
		"main/mrworker.go":  []byte("package main" + reads),
		"mr/worker.go":      []byte("package mr" + reads),
	}
	if Scan(maps.All(files)).Names("a.txt") {
		t.Error("a.txt is named, although no server reads a file")
	}
	files["tester1/util.go"] = []byte("package tester" + reads)
	if !Scan(maps.All(files)).Names("a.txt") {
		t.Error("a.txt isn't named, although a helper in package tester may read it")
	}
}

func TestReadTakesOnlySmallRegularFilesOfTheModule(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"above":                {Data: []byte("secret")},
		"private/inner":        {Data: []byte("secret")},
		"src/raft/config.json": {Data: []byte("{}")},
		"src/raft/full":        {Data: make([]byte, MaxSize)},
		"src/raft/big":         {Data: make([]byte, MaxSize+1)},
		"src/raft/empty":       {},
		"src/raft/other":       {Data: []byte("secret")},
		"src/raft/.env":        {Data: []byte("secret")},
		"src/.git/inner":       {Data: []byte("secret")},
		"src/logs/.keep":       {},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, target := range map[string]string{"link": "../above", "twin": "raft/config.json", "linked": "../private"} {
		if err := os.Symlink(target, filepath.Join(dir, "src", name)); err != nil {
			t.Skip(err)
		}
	}

	got := Read(os.DirFS(dir), "src", usageOf(`os.Open(""); _ = []string{"config.json", "full", "big", "empty", ".env",
		"../above", ".git/inner", "link", "twin", "linked/inner", "logs"}`), nothingIsPrivate)
	want := &Checkout{
		Files:   map[string][]byte{"raft/config.json": []byte("{}"), "raft/full": make([]byte, MaxSize)},
		Folders: []string{"logs"},
		withheld: map[string]Reason{
			"raft/big": tooLarge, "raft/empty": isEmpty, "raft/other": unnamed,
			"link": notRegular, "twin": notRegular, "linked": notRegular,
		},
		totalBytes: MaxSize + 2,
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(Checkout{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func nothingIsPrivate(string) bool { return false }

func TestReadStopsAtTheTotalLimits(t *testing.T) {
	for size, want := range map[int]int{1: maxCount, MaxSize: maxTotal / MaxSize} {
		files := make(fstest.MapFS)
		for i := range want + 1 {
			files[fmt.Sprintf("%03d/data", i)] = &fstest.MapFile{Data: make([]byte, size)}
		}
		c := Read(files, ".", usageOf(`os.Open("data")`), nothingIsPrivate)
		if diff := cmp.Diff(map[string]Reason{fmt.Sprintf("%03d/data", want): overTotal}, c.withheld); diff != "" {
			t.Errorf("withheld files of %d bytes (-want +got):\n%s", size, diff)
		}
	}
}

func newMonitor() *Monitor {
	return &Monitor{
		Checkout: &Checkout{withheld: map[string]Reason{
			"raft/big": tooLarge, "raft/a.log": isLog, "logs/b.log": isLog, "conf/0.json": unnamed, "linked": notRegular,
		}},
		Line: func(stack string) string { return strings.TrimPrefix(stack, "library.go:1") },
	}
}

func TestMonitorKeepsWhatGoTestWouldHaveFound(t *testing.T) {
	for _, c := range []struct {
		kind Kind
		path string
		want Reason // 0 if the request isn't worth a report
	}{
		{Open, "/src/raft/big", tooLarge},
		{Stat, "/src/raft/big", tooLarge},
		{Open, "/src/linked/a/b", notRegular},
		{Open, "/src/raft/a.log", isLog},
		{Open, "/src/raft/.env", hidden},
		{Open, "/dev/urandom", outside},
		{Open, "/srcs/raft/big", outside},
		{List, "/src/conf/*", unnamed},
		{List, "/src/*/*.json", unnamed},
		{Open, "/src/raft/optional.json", 0},
		{Open, "/tmp/state", 0},
		{Stat, "/src/raft/a.log", 0},
		{Stat, "/home/ada/logs", 0},
		{List, "/src/logs/*", 0},
	} {
		m := newMonitor()
		m.Add(Request{Kind: c.kind, Name: "x", Path: c.path, Stack: "raft.go:7"})
		var got i18n.Text
		if m.Withheld() != nil {
			got = m.Withheld()[0].Text()
		}
		isRight := strings.HasPrefix(got.En, "raft.go:7: ") && strings.HasSuffix(got.En, c.want.Text().En)
		if (c.want == 0 && !got.IsZero()) || (c.want != 0 && !isRight) {
			t.Errorf("%s %s gives %q, want the line and the reason %q", c.kind, c.path, got.En, c.want.Text().En)
		}
	}
}

func TestMonitorNoticesAFileThatVanishedInACrash(t *testing.T) {
	m := newMonitor()
	open := Request{Kind: Open, Name: "state", Path: "/tmp/state", Stack: "raft.go:7", Boot: 1}
	m.Add(open)
	m.Add(Request{Kind: Create, Path: open.Path, Boot: 1})
	m.Add(open) // the server has deleted the file
	if m.Withheld() != nil {
		t.Fatalf("before the crash, got %v, want nothing", m.Withheld())
	}

	open.Boot = 2
	m.Add(open)
	m.Add(open)
	if diff := cmp.Diff([]Withheld{{"state", "raft.go:7", lacks("state", vanished)}}, m.Withheld()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestChecksNeverHideANeededFile(t *testing.T) {
	m := newMonitor()
	for _, r := range []Request{
		{Kind: Stat, Name: "earlier output", Path: "/src/conf/0.json"},
		{Kind: Create, Path: "/src/conf/0.json"},
		{Kind: Refuse, Name: "os.Link"}, {Kind: Refuse, Name: "os.Symlink"}, {Kind: Refuse, Name: "os.Rename"},
		{Kind: Open, Name: "big", Path: "/src/raft/big"},
	} {
		m.Add(r)
	}

	var got []string
	for _, w := range m.Withheld() {
		got = append(got, w.Name)
	}
	if diff := cmp.Diff([]string{"big", "os.Link", "os.Symlink", "os.Rename"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestMonitorIgnoresALibrarysOwnRequests(t *testing.T) {
	m := newMonitor()
	m.Add(Request{Kind: Open, Name: "/proc/self", Path: "/proc/self", Stack: "library.go:1"})
	if m.Withheld() != nil {
		t.Errorf("got %v, want nothing", m.Withheld())
	}
}

func TestEachRefusedFunctionHasAMessage(t *testing.T) {
	for imp, functions := range wrapped {
		for name, effect := range functions {
			if id := filepath.Base(imp) + "." + name; effect == Asks && refusals[id].IsZero() {
				t.Errorf("refusals lacks %s", id)
			}
		}
	}
}

// A program controls its reports. Whatever they contain, the messages stay short and printable.
func FuzzMonitor(f *testing.F) {
	f.Add([]byte("open\x00a\x1b[2J\n\x00/etc/../dev/x\x00"))
	f.Add([]byte("list\x00" + strings.Repeat("é", 5000) + "\x00/src/[\x00"))
	f.Add([]byte("refuse\x00unknown\x00\x00"))
	f.Fuzz(func(t *testing.T, report []byte) {
		r, ok := ParseRequest(report)
		if !ok {
			return
		}
		m := newMonitor()
		m.Add(r)
		for _, w := range m.Withheld() {
			if text := w.Name + w.Message.En; len(text) > 4000 || strings.ContainsAny(text, "\x1b\n") {
				t.Errorf("got %q, want a short, printable text", text)
			}
		}
	})
}
