package session

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestGoFlagsWithoutAnEquivalent(t *testing.T) {
	root := &cobra.Command{Use: "grade", Args: cobra.ArbitraryArgs}
	root.AddCommand(&cobra.Command{Use: "race"}, &cobra.Command{Use: "watch"})
	for _, cmd := range append(root.Commands(), root) {
		cmd.Flags().String("run", "", "")
	}
	root.AddCommand(&cobra.Command{Use: "batch"})

	for _, c := range []struct{ typed, want, note string }{
		{"-run 3A -race", "--run 3A", "-race is ignored"},
		{"-v --race --all mylab", "-v --all mylab", "-race is ignored"},
		{"-race=true 3A", "3A", "-race is ignored"},
		{"race -race", "race", ""},
		{"-race race", "race", ""},
		{"watch -race 3A", "watch 3A", "-race is ignored"},
		{"--timeout 10m 3A", "3A", "time is simulated"},
		{"-timeout 10m 3A", "3A", "time is simulated"},
		{"watch -timeout=10m", "watch", "time is simulated"},
		{"-failfast -count 5", "--seeds 5", "-failfast is ignored"},
		{"batch -timeout 10m", "batch -timeout 10m", ""},
		{"-run -race", "--run -race", ""},
		{"-- -race", "-- -race", ""},
	} {
		var notes strings.Builder
		s := &Session{Stderr: &notes}
		got := strings.Join(s.DropGoFlags(root, TranslateGoFlags(strings.Fields(c.typed))), " ")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.typed, got, c.want)
		}
		if !strings.Contains(notes.String(), c.note) || (c.note == "" && notes.Len() > 0) {
			t.Errorf("%s: got the note %q, want %q", c.typed, notes.String(), c.note)
		}
	}
}

func TestTheVariableOfMITsMakefileHoldsFlags(t *testing.T) {
	got := strings.Join(TranslateGoFlags([]string{"RUN=-run 3C -count 2", "raft1"}), ",")
	if want := "--run,3C,--seeds,2,raft1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
