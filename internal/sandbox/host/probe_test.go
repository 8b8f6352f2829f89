package host

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
)

// A probe is a call to the host that was inserted into the sandboxed program. Its callback must be able to read the
// program's memory. This test also runs in Node, where the probe goes through JavaScript.
func TestProbesCanReadMemory(t *testing.T) {
	wasm, _, err := instrument.Probes(buildGuest(t, "probe"), func(file string) bool { return strings.Contains(file, "/probe/") })
	if err != nil {
		t.Fatal(err)
	}
	m, err := Compile(t.Context(), wasm, Options{CacheDir: cacheDir})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()

	s := m.Factory(t.Context())(0, 1, 9).(*server)
	defer s.Close()
	read := 0
	s.SetProbe(func(m Memory, number int, _, sp uint32) {
		if number >= instrument.ProbeBlock && len(m.Read(sp, 8)) == 8 {
			read++
		}
	})

	s.Step(0, &sim.Event{Kind: sim.Boot, Boot: &sim.BootInfo{Servers: 3}}, nil)
	if read == 0 {
		t.Error("no probe could read its stack")
	}
}
