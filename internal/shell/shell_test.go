package shell

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestQuote(t *testing.T) {
	for _, c := range []struct{ system, word, want string }{
		{"linux", "labs/raft", `labs/raft`},
		{"linux", "李伟", `李伟`},
		{"linux", "my lab", `'my lab'`},
		{"linux", `a\b`, `'a\b'`},
		{"linux", `a\`, `'a'"\\"''`},
		{"linux", "@lab", `'@lab'`},
		{"linux", "$(date)", `'$(date)'`},
		{"linux", "Ann's lab", `"Ann's lab"`},
		{"linux", "Ann’s lab", `"Ann’s lab"`},
		{"linux", "Ann's $lab", `'Ann'"'"'s $lab'`},
		{"windows", `labs\raft`, `labs\raft`},
		{"windows", `my lab`, `"my lab"`},
		{"windows", `a,b`, `"a,b"`},
		{"windows", `.\my lab\`, `".\my lab\\"`},
		{"windows", `\\wsl$\Ubuntu`, `"\\wsl$\Ubuntu"`},
		{"windows", `^election$`, `"^election$"`},
		{"windows", `100%`, `"100%"`},
		{"windows", `$(date)`, `'$(date)'`},
		{"windows", `a”;date`, `NAME`},
		{"windows", `$(date)&date`, `NAME`},
		{"windows", `a"&date`, `NAME`},
		{"windows", `%PATH%`, `NAME`},
	} {
		if got := quoteFor(c.system, c.word); got != c.want {
			t.Errorf("%s on %s: got %s, want %s", c.word, c.system, got, c.want)
		}
	}
}

func TestShellsReadTheWordBack(t *testing.T) {
	const seed = 1
	r := rand.New(rand.NewPCG(seed, 0))
	pieces := append(strings.Split(`'"\\\$*?[]{}()#~!,%@=’“ 李a`, ""), "\n", "\t", "$(echo x)", "`echo x`", ";echo x")
	var words []string
	script := `printf '%s\0'`
	for range 2000 {
		word := "w"
		for range r.IntN(6) {
			word += pieces[r.IntN(len(pieces))]
		}
		words = append(words, word)
		script += " " + quoteUnix(word)
	}

	for _, name := range []string{"sh", "bash", "zsh", "fish"} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(name); err != nil {
				t.Skip(err)
			}
			cmd := exec.Command(name, "-c", script)
			cmd.Dir = t.TempDir()
			out, err := cmd.Output()
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if d := cmp.Diff(words, strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")); d != "" {
				t.Errorf("seed %d: the words (-want +got):\n%s", seed, d)
			}
		})
	}
}
