package report

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

type vote struct{ Term, CandidateId int }
type logged struct {
	Term    int
	Command any
}

// samplePage returns a run in which server 0 saves its state, requests votes, and then violates Election Safety.
func samplePage(t *testing.T) *ReplayPage {
	t.Helper()
	gob := func(vs ...any) []byte {
		var out []byte
		for _, v := range vs {
			b, err := labgob.Marshal(v)
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, b...)
		}
		return out
	}

	types := append([]byte(`{"methods":{"Raft.RequestVote":["report.vote","report.vote"]},"types":`), labgob.Describe(vote{}, logged{})...)
	types = append(types, '}')

	rec := sim.NewRecorder(true)
	for _, r := range []sim.Record{
		{Kind: sim.RecBoot, Node: 0, Peer: -1, ID: 1},
		{Kind: sim.RecLine, Node: -1, Peer: -1, Name: "election.star:12", Data: []byte("c.wait_leader()")},
		{Kind: sim.RecSave, Node: 0, Peer: -1, Data: gob(3, 0, []logged{{}, {2, "x</script>"}})},
		{Kind: sim.RecSend, Node: 0, Peer: 1, ID: 1, Term: 2, Name: "Raft.RequestVote", Data: gob(vote{3, 0})},
		{Kind: sim.RecSend, Node: 0, Peer: 2, ID: 2, Term: 2, Name: "Raft.RequestVote", Data: []byte{255, 1}},
		{Kind: sim.RecApply, Node: 0, Peer: -1, Index: 1, Data: wire.AppendCommand(nil, 7)},
		{Kind: sim.RecViolation, Node: 0, Peer: -1, Name: "Election Safety"},
	} {
		rec.Watch(&r)
	}

	var b bytes.Buffer
	if err := rec.WriteTrace(&b, sim.Header{Servers: 3, Module: "m", Types: types}); err != nil {
		t.Fatal(err)
	}

	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	return &ReplayPage{
		Lang: "zh", Lab: lab, Trace: b.Bytes(), Again: "grade --run a/b", Hints: 1,
		Run: &grader.RunResult{Seed: 4, Status: grader.Failed, Hash: rec.Hash().String()},
		Test: &grader.TestResult{Part: "election", Name: "two", Failure: &grader.Failure{
			Violation: grader.Violation{
				Seed: 4, Property: "Election Safety",
				Message: i18n.New("term 2 has two leaders", "任期 2 有两个领导者"),
				History: []check.Operation{{ID: 3, Client: "C0", Call: 7, Return: -1, Operation: `Get("k")`, Result: "..."}},
			},
			Explanation: grader.Explanation{
				Hints:      []i18n.Text{i18n.Verbatim("first"), i18n.Verbatim("second")},
				Steps:      []grader.TimelineEvent{{Time: 5, Server: 1, What: i18n.New("server 1 asks for votes", "服务器 1 请求投票")}},
				Conclusion: i18n.New("So server 0 voted twice.", "可见服务器 0 投了两次票。"),
			},
		}},
	}
}

// unpackScript returns the decompressed contents of the script element with the given ID in an HTML replay.
func unpackScript(t *testing.T, page, id string) []byte {
	t.Helper()
	m := regexp.MustCompile(`id="` + id + `">([^<]+)</script>`).FindStringSubmatch(page)
	if m == nil {
		t.Fatalf("the page holds no %s", id)
	}
	b, err := base64.StdEncoding.DecodeString(m[1])
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	b, err = io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestHTMLReplayContainsTheDecodedTrace(t *testing.T) {
	p := samplePage(t)
	var b strings.Builder
	if err := WriteReplayPage(&b, p); err != nil {
		t.Fatal(err)
	}

	page := b.String()
	if got := unpackScript(t, page, "raftlab-trace"); !bytes.Equal(got, p.Trace) {
		t.Errorf("the page's trace has %d bytes, the run's %d", len(got), len(p.Trace))
	}

	var a runInfo
	if err := json.Unmarshal(unpackScript(t, page, "raftlab-run"), &a); err != nil {
		t.Fatal(err)
	}

	// The function `told` returns, as JSON, the values that the page shows for the trace record with the given index.
	told := func(at int) string {
		var vs []any
		for _, i := range a.At[at] {
			vs = append(vs, a.Values[i])
		}
		s, _ := json.Marshal(vs)
		return string(s)
	}
	// The keys are indexes of the records in samplePage. Record 4 contains invalid data.
	for at, want := range map[int]string{
		2: `["3","0",{"e":[{"f":[["Term","0"],["Command","nil"]],"t":"report.logged"},{"f":[["Term","2"],["Command","\"x\u003c/script\u003e\""]],"t":"report.logged"}],"n":2}]`,
		3: `[{"f":[["Term","3"],["CandidateId","0"]],"t":"report.vote"}]`,
		4: `null`,
		5: `["7"]`,
	} {
		if got := strings.ReplaceAll(told(at), `,"t":"[]report.logged"`, ""); got != want {
			t.Errorf("record %d is shown as\n%s, want\n%s", at, got, want)
		}
	}

	want := *p.Test.Failure
	want.Hints = want.Hints[:1]
	if !reflect.DeepEqual(a.Failure.Failure, &want) || a.Failure.Opening.Message != want.Message {
		t.Errorf("the failure is %+v, want %+v", a.Failure, want)
	}
	if a.MoreHints != 1 || a.Sources["election.star"] == "" {
		t.Errorf("next to the trace stands %+v", a)
	}
}

// The HTML replay must work offline, so it must not refer to any other file.
func TestHTMLReplayNeedsNoOtherFile(t *testing.T) {
	var b strings.Builder
	if err := WriteReplayPage(&b, samplePage(t)); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{`src="`, `href="`, `@import`, `url(http`, `fetch(`, `import(`} {
		if i := strings.Index(b.String(), bad); i >= 0 {
			t.Errorf("the page holds %s: %q", bad, b.String()[max(0, i-40):min(b.Len(), i+60)])
		}
	}
}

func TestHTMLReplayOfADamagedTraceIsRefused(t *testing.T) {
	p := samplePage(t)
	p.Trace = p.Trace[:len(p.Trace)-1]
	if err := WriteReplayPage(io.Discard, p); err == nil {
		t.Error("a trace that is cut short was written")
	}
}
