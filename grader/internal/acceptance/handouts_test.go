package acceptance

// This file generates and checks the tables of limits in the labs' handouts, such as the time allowed for an election.
// The tables are derived from real runs, so they can't drift away from the tests.

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sandbox/host/instrument"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
	"golang.org/x/text/number"
)

// A limit is a bound that the lab's tests enforce, such as the time allowed for an election. Each is one row of a
// table in the students' handout.
type limit struct {
	name   i18n.Text
	value  float64 // the highest allowed value
	unit   i18n.Text
	advice bool     // exceeding the limit costs no points
	tests  []string // the tests with this limit, as "part/test"; nil if it is the default
}

var (
	limitsTable = regexp.MustCompile(`(?s)<!-- limits -->\n.*<!-- /limits -->`)
	oneServer   = regexp.MustCompile(`server \d+|服务器 \d+ `)
	seconds     = i18n.New("s", "秒")
)

// Each lab's handout must have tables with the limits on time and resources that the lab's tests enforce. "make
// golden" rewrites these tables.
func TestHandoutsStateEveryLimit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		lab   string
		files source // a correct program, or nil for the reference Raft
		pages string // a glob pattern for the handouts
	}{
		{"raft", nil, "labs/raft/handout/*.md"},
		{"kv", solutions.KV, "labs/kv/handout/*.md"},
		{"lock", solutions.KV, "labs/lock/handout/*.md"},
		{"kvlock", solutions.Lock, "labs/kvlock/handout/*.md"},
		{"shardkv", solutions.Shards2025, "labs/shardkv/handout/*.md"},
		{"kvraft", checkout("kvraft2025"), "docs/students/mit-tests.md"},
	} {
		t.Run(c.lab, func(t *testing.T) {
			o := setup{Lab: labNamed(t, c.lab).Files()}
			if c.files != nil {
				o.Dir = "."
				o.Files = c.files(t)
			}
			list := limitsOf(t, o.mustBuild(t))
			if c.lab == "raft" {
				list = append(list, sandboxLimits()...)
			}

			pages, _ := filepath.Glob("../../../" + c.pages)
			if len(pages) == 0 {
				t.Fatalf("no file matches %s", c.pages)
			}
			for _, page := range pages {
				checkLimits(t, page, formatLimits(list, strings.TrimSuffix(filepath.Base(page), ".md")))
			}
		})
	}
}

// checkLimits checks that the handout at the path `page` contains the given Markdown table. With -update, it first
// replaces the handout's old table.
func checkLimits(t *testing.T, page, table string) {
	text, err := os.ReadFile(page)
	if err == nil && *update {
		text = limitsTable.ReplaceAllLiteral(text, []byte(table))
		err = os.WriteFile(page, text, 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(text, []byte(table)) {
		t.Errorf("%s lacks this table. Run make golden:\n%s", page, table)
	}
}

// limitsOf runs each test once, and returns the limits on time and resources that the tests checked.
func limitsOf(t *testing.T, p *grader.Program) []limit {
	runs, err := p.Runs(grader.Spec{Seeds: 1})
	if err != nil {
		t.Fatal(err)
	}

	var times, budgets []limit
	for _, run := range runs {
		out, err := p.Run(t.Context(), run)
		if err != nil || out.Failure != nil {
			t.Fatalf("%v: %+v, %v", run, out, err)
		}
		for what, d := range out.Deadlines {
			times = addLimit(times, limit{name: what, value: float64(d) / float64(sim.Second), unit: seconds}, run)
		}
		for _, m := range out.Run.Budgets {
			what := i18n.Text{
				En: oneServer.ReplaceAllString(m.Name.En, "a server"),
				Zh: oneServer.ReplaceAllString(m.Name.Zh, "服务器"),
			}
			budgets = addLimit(budgets, limit{name: what, value: m.Limit, unit: m.Unit, advice: m.Advice != ""}, run)
		}
	}

	return slices.Concat(keepUsualAndShorter(times), budgets)
}

// sandboxLimits returns the limits that apply in every lab. Raft's handout lists them, and the others link to it.
func sandboxLimits() []limit {
	return []limit{
		{name: i18n.New("RPCs of a server in any second", "一台服务器任意一秒内的 RPC 数"), value: limits.CallsPerSecond},
		{name: i18n.New("wake-ups of a server per second", "一台服务器每秒醒来的次数"), value: limits.TicksPerSecond, advice: true},
		{name: i18n.New("memory of a server", "一台服务器的内存"), value: limits.Memory >> 20, unit: i18n.Verbatim("MiB")},
		{name: i18n.New("loop iterations of a server without waiting", "一台服务器不等待而连续循环的次数"), value: instrument.StartFuel},
		{name: i18n.New("loop iterations of a Raft group in one run", "一个 Raft 集群在一次运行中的循环次数"), value: host.RunFuel},
	}
}

// addLimit records in the list that the test of `run` enforces the limit l. Tests with equal limits share one element.
func addLimit(list []limit, l limit, run grader.Run) []limit {
	i := slices.IndexFunc(list, func(o limit) bool { return o.name == l.name && o.value == l.value && o.advice == l.advice })
	if i < 0 {
		i = len(list)
		list = append(list, l)
	}
	list[i].tests = slices.Compact(append(list[i].tests, run.TestID()))
	return list
}

// keepUsualAndShorter drops the time limits that are more generous than usual. For example, if most tests allow 5 s
// for an election, it keeps 5 s and 2 s, but drops 10 s. The usual value is marked as the default (tests = nil),
// unless only one test uses it.
func keepUsualAndShorter(times []limit) (list []limit) {
	slices.SortFunc(times, func(a, b limit) int {
		return cmp.Or(cmp.Compare(a.name.En, b.name.En), len(b.tests)-len(a.tests), cmp.Compare(a.value, b.value))
	})

	var usual limit
	for _, l := range times {
		if l.name != usual.name {
			usual = l
			if len(l.tests) > 1 {
				l.tests = nil
			}
		}
		if l.value <= usual.value {
			list = append(list, l)
		}
	}
	return list
}

// formatLimits returns two Markdown tables: the limits that cost points if exceeded, and the limits that only cause a
// remark.
func formatLimits(list []limit, lang string) string {
	var b strings.Builder
	b.WriteString("<!-- limits -->\n")
	for _, advice := range []bool{false, true} {
		head := i18n.New("| limit that costs points | at most | tests |", "| 会扣分的限制 | 上限 | 测试 |")
		if advice {
			head = i18n.New("| advice | at most | tests |", "| 建议 | 上限 | 测试 |")
		}

		rows := ""
		for _, l := range list {
			if l.advice == advice {
				most := strings.TrimSpace(message.NewPrinter(language.English).Sprint(number.Decimal(l.value)) + " " + l.unit.In(lang))
				tests := cmp.Or(report.TestNames(l.tests, lang), i18n.New("any", "所有测试").In(lang))
				rows += fmt.Sprintf("| %s | %s | %s |\n", l.name.In(lang), most, tests)
			}
		}
		if rows != "" {
			fmt.Fprintf(&b, "\n%s\n|---|---|---|\n%s", head.In(lang), rows)
		}
	}
	return b.String() + "\n<!-- /limits -->"
}
