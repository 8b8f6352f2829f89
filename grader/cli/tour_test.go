package cli

import (
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/labs"
)

// TestTour is a smoke test that runs each command once, on real servers of each lab. Under -short, it is the only Go
// test that compiles servers. For a new feature, add one command to testdata/tour, and put the detailed cases into
// testdata/script.
func TestTour(t *testing.T) {
	t.Parallel()
	runScripts(t, tour(), func(testing.TB) {})
}

func tour() []string {
	scripts, _ := filepath.Glob("testdata/tour/*.txtar")
	return scripts
}

// notInTour maps each command that TestTour omits to the reason. These commands are tested by "make check".
var notInTour = map[string]string{
	"grade batch worker": "needs the NATS server, which takes long to compile",
}

func TestTourHasEveryCommandAndLab(t *testing.T) {
	var text string
	for _, script := range tour() {
		text += repositoryFile(t, "grader/cli/"+script)
	}
	c := session.New(nil, io.Discard, io.Discard)
	defer c.Close()
	root := newCommands(c).root()

	toured := map[*cobra.Command]bool{}
	for _, line := range regexp.MustCompile(`(?m)^(?:\[\w+\] )*exits \d grade (.*)`).FindAllStringSubmatch(text, -1) {
		cmd, _, _ := root.Find(strings.Fields(line[1]))
		toured[cmd] = true
	}

	excused := 0
	for all := []*cobra.Command{root}; len(all) > 0; all = all[1:] {
		cmd := all[0]
		if cmd.Hidden || cmd.Name() == "completion" { // grade help doesn't list these
			continue
		}
		all = append(all, cmd.Commands()...)
		switch name := cmd.CommandPath(); {
		case notInTour[name] != "" && !toured[cmd]:
			excused++
		case cmd.Runnable() && !toured[cmd]:
			t.Errorf("the tour doesn't run %s. Add a step to testdata/tour, or a reason to notInTour", name)
		}
	}
	if excused != len(notInTour) {
		t.Error("notInTour has a command that doesn't exist, or that is in the tour")
	}

	for _, lab := range labs.Names {
		if !strings.Contains(text, "\nexits 0 grade --lab "+lab+" ") {
			t.Errorf("the tour grades no correct server of the lab %s", lab)
		}
	}
}
