package script

import (
	"reflect"
	"testing"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/wronglog"
)

func TestLogsArgument(t *testing.T) {
	for _, c := range []struct {
		source  string
		want    *wronglog.LogComparison
		invalid bool
	}{
		{source: `None`},
		{source: `("it restarts", (1, [1, 2]), (3, [2]), (1, []))`, want: &wronglog.LogComparison{
			Event:    i18n.Verbatim("it restarts"),
			Before:   wronglog.LogTerms{First: 1, Terms: []int{1, 2}},
			Expected: wronglog.LogTerms{First: 3, Terms: []int{2}},
			Found:    wronglog.LogTerms{First: 1, Terms: []int{}},
		}},
		{source: `"1, 2"`, invalid: true},
		{source: `("", (1, []), (1, []))`, invalid: true},
		{source: `("", [1], [1], [1])`, invalid: true},
		{source: `("", (1, []), (1, []), (1, ["2"]))`, invalid: true},
	} {
		v, err := starlark.EvalOptions(&syntax.FileOptions{}, new(starlark.Thread), "logs", c.source, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got logsValue
		if err := got.Unpack(v); (err != nil) != c.invalid || !reflect.DeepEqual(got.comparison, c.want) {
			t.Errorf("%s: got %+v and the error %v, want %+v", c.source, got.comparison, err, c.want)
		}
	}
}
