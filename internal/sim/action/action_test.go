package action

import (
	"reflect"
	"strings"
	"testing"
)

var lines = map[string]Action{
	"wait":                      {},
	"restart down1":             {Nodes: []string{"down1"}},
	"crash S1":                  {Nodes: []string{"S1"}},
	"crash S1 before send":      {Nodes: []string{"S1"}, Effect: "send", Before: true},
	"cut all S1,C1":             {Groups: [][]string{{"all"}, {"S1", "C1"}}},
	"partition S1,C1/rest":      {Groups: [][]string{{"S1", "C1"}, {"rest"}}},
	"drop S0 S1 #2":             {Nodes: []string{"S0", "S1"}, Nth: 2},
	"delay S0 S1 #2 50":         {Nodes: []string{"S0", "S1"}, Nth: 2, Millis: 50},
	"duplicate S1 S2 1.5 Vote":  {Nodes: []string{"S1", "S2"}, Millis: 1.5, Method: "Vote"},
	"delayMessage 77 1000000":   {Message: 77, Millis: 1e6},
	"propose leader 2  v  w":    {Nodes: []string{"leader"}, Times: 2, Value: " v  w"},
	"client C1 put - x 1":       {Nodes: []string{"C1"}, Name: "put", Args: []string{"x", "1"}},
	"client C1 get follower1 x": {Nodes: []string{"C1", "follower1"}, Name: "get", Args: []string{"x"}},
	"work C1 20":                {Nodes: []string{"C1"}, Millis: 20},
	"set electionMs 200 400":    {Name: "electionMs", Args: []string{"200", "400"}},
}

func TestLinesParseAndPrint(t *testing.T) {
	for line, want := range lines {
		want.Verb, _, _ = strings.Cut(line, " ")
		if got, err := Parse(line); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %#v, %v", line, got, err)
		}
		if got := want.String(); got != line {
			t.Errorf("%q is printed as %q", line, got)
		}
	}
}

func TestBadLinesAreRejected(t *testing.T) {
	for line, want := range map[string]string{
		"":                    "unknown action",
		"fly S1":              "unknown action",
		"cut S1":              "too few words",
		"set loss":            "too few words",
		"delay S0 S1 #1":      "too few words",
		"drop S0 S1 #0":       "from 1 to 1000000",
		"crash S1 before":     "expected save",
		"crash S1 save twice": "expected save",
		"delayMessage 3 NaN":  "expected milliseconds",
		"dropMessage -1":      "invalid syntax",
		"propose S1 1001 x":   "from 1 to 1000",
		"work C1 1e3":         "whole number",
	} {
		if _, err := Parse(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", line, err, want)
		}
	}
}

// Saved scripts contain the output of Action.String, so parsing that output must give the same action again.
func FuzzPrintedLineParses(f *testing.F) {
	for line := range lines {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		a, err := Parse(line)
		if err != nil {
			return
		}
		if again, err := Parse(a.String()); err != nil || !reflect.DeepEqual(again, a) {
			t.Errorf("%q is printed as %q, which gives %#v, %v", line, a, again, err)
		}
	})
}
