package script_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"testing/fstest"
	"unicode/utf16"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// labWith returns a lab whose last part is the file p.star, with the given text.
func labWith(part string, earlierParts ...string) fstest.MapFS {
	parts := strings.Join(append(earlierParts, "p.star"), `", "`)
	return fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "x", parts = ["` + parts + `"])`)},
		"p.star":   {Data: []byte(part)},
	}
}

func mustLoad(t *testing.T, files fstest.MapFS) *script.Lab {
	t.Helper()
	l, err := script.Load(files, labs.Named)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestBuiltInLabsHaveNoWarnings(t *testing.T) {
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		l, err := script.Load(files, labs.Named)
		if err != nil {
			t.Fatal(err)
		}
		if notes, err := l.Lint(); len(notes) > 0 || err != nil {
			t.Errorf("%s: %v, %v", name, notes, err)
		}
	}
}

// Each body starts at line 3, and gets the given warning or none. Only a certain mistake is an error.
func TestLint(t *testing.T) {
	const hidesS = "p.star:3: the variable s hides"
	for _, c := range []struct {
		body, warning string
		certain       bool
	}{
		{"c.sleep(2 * s); link(min = 1 * ms); struct(s = 1).s", "", false},
		{"for s in range(3): c.isolate(s)", hidesS, false},
		{"for s in range(3): c.sleep(s * ms)", hidesS, false},
		{"for s in [10 * ms]: c.sleep(2 * s)", hidesS, false},
		{"for s in range(0, 9 * ms, ms): c.sleep(2 * s)", hidesS, false},
		{"for s in range(3): s = s * ms; c.sleep(2 * s)", hidesS, false},
		{"[c.up(s) for s in range(3)]; c.sleep(2 * s)", hidesS, false},
		{"def wait(s): c.sleep(2 * s)", hidesS, false},
		{"f = lambda ms = 1: ms", "p.star:3: the variable ms hides", false},
		{"us, them = 0, 1", "p.star:3: the variable us hides", false},
		{"for s in range(3): c.sleep(2 * s)", hidesS, true},
		{"[c.no_leader([s], during = 2 * s) for s in range(3)]", hidesS, true},
		{"for s in range(3): pass\n    c.spawn(lambda: c.sleep(1 * s))", hidesS, true},

		{"if c.up: pass", "p.star:3: c.up is a function", false},
		{"c.heal", "p.star:3: c.heal is a function", false},
		{"while c.leader == None: c.sleep(ms)", "p.star:3: c.leader is a function", false},
		{`c.expect(not c.up, "Agreement", "x")`, "p.star:3: c.up is a function", false},
		{"if c.clients and c.start(0, 1).leader: max([0, 1], key = c.term)", "", false},
		{"def f(*, fault = None): (fault or c.crash)(0)", "", false},

		{"pass # caf\xe9", "p.star: the file is not in UTF-8", false},
	} {
		files := labWith("part(\"p\", points = 1)\ndef t(c):\n    " + c.body + "\ntest(t)")
		notes, err := mustLoad(t, files).Lint()
		asExpected := len(notes) == 0
		if c.warning != "" {
			asExpected = len(notes) == 1 && strings.HasPrefix(notes[0].En, c.warning)
		}
		if !asExpected || (err != nil) != c.certain {
			t.Errorf("%s: got %v and the error %v", c.body, notes, err)
		}
	}
}

func TestAFileCanAddTestsToAnExistingPart(t *testing.T) {
	const def = "def mine(c): pass\n"
	files, _ := labs.Named("raft")
	raft, err := script.Load(files, labs.Named)
	if err != nil {
		t.Fatal(err)
	}
	var parts []string
	for _, p := range raft.Parts {
		parts = append(parts, "raft/"+p.File)
	}

	for i, p := range raft.Parts {
		l := mustLoad(t, labWith(def+`part("extra"); test(mine, counts_in = "`+p.Name+`")`, parts...))
		joined := l.Parts[i]
		added := joined.Tests[len(joined.Tests)-1]
		if len(l.Parts) != len(raft.Parts) {
			t.Errorf("%s: got %d parts, want %d", p.Name, len(l.Parts), len(raft.Parts))
		}
		if joined.Points != p.Points {
			t.Errorf("%s: the part's Points = %g, want %g", p.Name, joined.Points, p.Points)
		}
		if added.Name != "mine" {
			t.Errorf(`%s: the last test's Name = %q, want "mine"`, p.Name, added.Name)
		}
		if added.Points == 0 {
			t.Errorf("%s: the last test's Points = 0, want a share of the part's points", p.Name)
		}
	}

	for text, want := range map[string]string{
		`part("election"); test(mine)`:                                  `counts_in = "election"`,
		`test(mine, counts_in = "election")`:                            `part("extra")`,
		`part("extra", points = 5); test(mine, counts_in = "election")`: "Remove the points",
	} {
		_, err := script.Load(labWith(def+text, parts...), labs.Named)
		if err == nil || !strings.Contains(err.Error(), "p.star") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestFilesLoadHoweverTheyAreSaved(t *testing.T) {
	const clean = "part(\"p\", title = \"选举\", points = 1)\ndef t(c):\n    pass\ntest(t)\n"
	inUTF16 := func(order binary.AppendByteOrder) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + clean)) {
			b = order.AppendUint16(b, unit)
		}
		return string(b)
	}

	want := mustLoad(t, labWith(clean)).Hash
	for name, text := range map[string]string{
		"BOM":                 "\ufeff" + clean,
		"BOM and CRLF":        "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"UTF-16LE":            inUTF16(binary.LittleEndian),
		"UTF-16BE":            inUTF16(binary.BigEndian),
		"non-breaking spaces": strings.ReplaceAll(clean, " ", "\u00a0"),
		"end-of-file mark":    clean + "\x1a",
		"color codes":         "\x1b[32m" + clean + "\x1b[0m",
		"code fence":          clean + "```",
	} {
		if mustLoad(t, labWith(text)).Hash != want {
			t.Errorf("%s: the lab differs from the clean one", name)
		}
	}

	// Stored results refer to a lab by its hash, so a file that needs no repair must keep its text.
	valid := clean + "# a\u00a0comment"
	for _, text := range []string{valid, "\ufeff" + valid} {
		if got := mustLoad(t, labWith(text)).File("p.star"); got != valid {
			t.Errorf("%q became %q", text, got)
		}
	}
}
