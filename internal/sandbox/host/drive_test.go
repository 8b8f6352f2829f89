package host

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A driver sends events to a single server without a simulation. It logs the server's effects (sends, saves, prints
// and so on) as text. Most tests use the server in testdata/probe, whose Start method takes the name of a behavior,
// such as "spin".
type driver struct {
	t     testing.TB
	s     sim.Server
	now   sim.Time
	next  sim.Time // deadline of the server's next timer
	id    uint64   // ID of the last request
	log   []string // one line per effect, starting with the time
	fault *sim.Effect
	last  []sim.Effect // what the server did in response to the last event
}

// drive boots a server of the module m with the given seed, and returns its driver.
func drive(t testing.TB, m *Module, boot sim.BootInfo, seed uint64) *driver {
	d := &driver{t: t, s: m.Factory(context.Background())(boot.Me, 1, seed)}
	t.Cleanup(d.s.Close)
	if boot.Servers == 0 {
		boot.Servers = 3
	}
	d.step(&sim.Event{Kind: sim.Boot, Boot: &boot})
	return d
}

func (d *driver) step(ev *sim.Event) {
	d.last, d.next = d.s.Step(d.now, ev, nil)
	for i := range d.last {
		e := &d.last[i]
		line := fmt.Sprintf("%d: ", d.now)
		switch e.Kind {
		case sim.Note:
			line += "note " + e.Text
		case sim.Busy:
			line += fmt.Sprintf("busy %s", e.Data)
		case sim.Apply:
			line += fmt.Sprintf("apply %d %s", e.Index, wire.CommandText(e.Data))
		case sim.Print:
			line += fmt.Sprintf("print %v %.1000q", e.Flag, e.Data)
		case sim.Observe:
			line += fmt.Sprintf("observe %d %d", e.Status.Term, e.Status.Role)
		case sim.Respond:
			line += fmt.Sprintf("respond %d: %d %d %v %s", e.ID, e.Index, e.Term, e.Flag, e.Data)
		case sim.Send:
			line += fmt.Sprintf("send %d to %d: %s %x", e.Msg.Kind, e.To, e.Msg.Method, e.Msg.Body)
			d.log = append(d.log, line)
			continue
		case sim.Save:
			line += fmt.Sprintf("save %q %q", e.Data, e.More)
		case sim.ApplySnapshot:
			line += fmt.Sprintf("install %d %d %q", e.Index, e.Term, e.Data)
		case sim.Fault:
			line += fmt.Sprintf("fault %s %d\n%s", e.Text, e.Index, e.Data)
			d.fault = e
		}
		d.log = append(d.log, line)
	}
}

// run lets time pass until the given time.
func (d *driver) run(until sim.Time) *driver {
	for n := 0; d.next <= until && d.fault == nil; n++ {
		if n > 1_000_000 {
			d.t.Fatalf("a million steps, and the time is only %d", d.now)
		}
		if d.next < d.now {
			d.t.Fatalf("at %d the server wants to be woken at %d", d.now, d.next)
		}
		d.now = d.next
		d.step(&sim.Event{Kind: sim.Tick})
	}
	d.now = max(d.now, until)
	return d
}

func (d *driver) request(op string, index uint64, data []byte) *driver {
	d.id++
	d.step(&sim.Event{Kind: sim.RequestOp, Req: &sim.Request{ID: d.id, Op: op, Index: index, Data: data}})
	return d
}

func (d *driver) start(cmd any) *driver {
	return d.request("start", 0, wire.AppendCommand(nil, cmd))
}

// echo immediately delivers the server's RPC to the server itself, and then delivers the reply.
func (d *driver) echo() *driver {
	for _, e := range d.last {
		if e.Kind == sim.Send {
			d.step(&sim.Event{Kind: sim.Receive, Msg: e.Msg})
			d.echo()
			return d
		}
	}
	return d
}

func (d *driver) text() string { return strings.Join(d.log, "\n") + "\n" }

// want checks that the log matches pattern.
func (d *driver) want(pattern string) *driver {
	d.t.Helper()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(d.text()) {
		d.t.Errorf("want %s in\n%.3000s", pattern, d.text())
	}
	return d
}

// lineOf returns "file:line" for the line of a file in testdata that ends with the given comment.
func lineOf(t testing.TB, file, comment string) string {
	b, err := os.ReadFile("testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	for i, l := range strings.Split(string(b), "\n") {
		if strings.HasSuffix(l, "// "+comment) {
			return fmt.Sprintf("%s:%d", file, i+1)
		}
	}
	t.Fatalf("testdata/%s has no line with %q", file, comment)
	return ""
}
