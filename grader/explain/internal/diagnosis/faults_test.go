package diagnosis

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// The cause lists the panicking line and its caller. It omits the frame outside the student's code (kit.go), and the
// go statement that started the goroutine.
func TestStoppedNamesTheCallers(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go",
		Data: []byte("package a\nfunc f() { panic(1) }\nfunc g() { f() }\nfunc h() { go g() }")}})

	var got []string
	for _, l := range Stopped(code, check.NoPanic,
		"panic: 1\n\nx()\n\tkit.go:9\nf()\n\ta.go:2\ng()\n\ta.go:3\ncreated by h\n\ta.go:4", 0, 0).Lines {
		got = append(got, l.Function+" "+l.Place())
	}

	if want := "f a.go:2, g a.go:3"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestOnlyAPanicOrAnExitHasAPlaceInItsStack(t *testing.T) {
	code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte("package a\nfunc f() { g() }")}})
	for broken, want := range map[check.Property]grader.Verb{
		check.NoPanic: grader.Panics, check.NoExit: grader.Exits, check.NoBusyLoop: "",
	} {
		var got grader.Verb
		if p := Stopped(code, broken, "f()\n\ta.go:2", 0, 0).Place; p != nil {
			got = p.Verb
		}
		if got != want {
			t.Errorf("%s: got the verb %q, want %q", broken, got, want)
		}
	}
}
