package archive

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestDecodeName(t *testing.T) {
	for name, want := range map[string]string{
		"实验/Übung.go": "实验/Übung.go",
		`实验\raft.go`:  "实验/raft.go",
		"lab/\xca\xb5\xd1\xe9\xb1\xa8\xb8\xe6.docx": "lab/实验报告.docx",
		"\xca\xb5\xd1\xe9\\raft.go":                 "实验/raft.go",
		"\x9abung3/Gr\x94\xe1e.txt":                 "Übung3/Größe.txt",
		"caf\x82\\raft.go":                          "café/raft.go",
		"\x95\\/raft.go":                            "ò_/raft.go", // 表 in Shift JIS
		"\x95\\\\raft.go":                           "ò_/raft.go",
	} {
		if got := DecodeName(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestRandomNamesStayInTheirFolder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	random := func() string {
		const alphabet = "a./\\\x81\x95\xb5\xca\xe9\xff"
		name := make([]byte, r.IntN(8))
		for i := range name {
			name[i] = alphabet[r.IntN(len(alphabet))]
		}
		return string(name)
	}

	for range 10_000 {
		folder := random() + "/"
		name := folder + random() + ".go"
		got := DecodeName(name)
		if !utf8.ValidString(got) {
			t.Fatalf("DecodeName(%q) = %q, want valid UTF-8", name, got)
		}
		if want := DecodeName(folder); !strings.HasPrefix(got, want) {
			t.Fatalf("DecodeName(%q) = %q, want it in the folder %q", name, got, want)
		}
		if !strings.HasSuffix(got, ".go") {
			t.Fatalf("DecodeName(%q) = %q, want the suffix .go", name, got)
		}
		if again := DecodeName(got); again != got {
			t.Fatalf("DecodeName(%q) = %q, want no change, since it is the decoding of %q", got, again, name)
		}
	}
}
