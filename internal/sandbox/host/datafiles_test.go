package host

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sandbox/datafile"
	"github.com/raftlab/raftlab/internal/sim"
)

// monitored runs one of the probe's behaviors, and returns the names of what the sandbox withheld.
func monitored(t *testing.T, behavior string) (d *driver, withheld []string) {
	monitor := &datafile.Monitor{Line: func(string) string { return "" }}
	factory := WithMonitor(compileGuest(t, "probe", Options{}).Factory(context.Background()), monitor)
	d = &driver{t: t, s: factory(0, 1, 1)}
	t.Cleanup(d.s.Close)
	d.step(&sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}})
	d.start(behavior).run(10 * sim.Millisecond)

	for _, w := range monitor.Withheld() {
		withheld = append(withheld, w.Name)
	}
	return d, withheld
}

func TestDataFilesAndNullDevicePrintNothing(t *testing.T) {
	d, _ := monitored(t, "datafiles")
	d.want(fmt.Sprintf("note data: {} %d, null: 9 <nil>", epoch))
	if strings.Contains(d.text(), "print") {
		t.Errorf("want no output, got:\n%s", d.text())
	}
}

func TestRefusalsReachTheMonitor(t *testing.T) {
	for behavior, want := range map[string][]string{
		"datafiles": {"os.Executable"},
		"fillfiles": {datafile.DiskFull},
		"manyfiles": {datafile.TooManyOpen},
		"logfiles":  nil,
	} {
		_, got := monitored(t, behavior)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", behavior, diff)
		}
	}
}
