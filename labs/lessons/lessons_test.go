package lessons

import (
	"encoding/json"
	"reflect"
	"testing"
	"testing/fstest"
)

func TestLoad(t *testing.T) {
	all, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range all {
		zh := l.Pages["zh"]
		if l.Scenario.Kind == "" {
			t.Errorf("%s: Scenario.Kind is empty, want a kind", l.Name)
		}
		if len(l.Tasks) == 0 {
			t.Errorf("%s: Tasks is empty, want at least one task", l.Name)
		}
		if zh.Title == "" {
			t.Errorf("%s: the Chinese page's Title is empty, want a title", l.Name)
		}
		if zh.Minutes == 0 {
			t.Errorf("%s: the Chinese page's Minutes = 0, want a duration", l.Name)
		}
		if len(zh.Directives()) == 0 {
			t.Errorf("%s: the Chinese page has no directives, want at least one", l.Name)
		}
		for _, task := range l.Tasks {
			s, err := l.Scenario.Patched(task.Scenario)
			if err != nil {
				t.Errorf("%s, %s: patching the scenario: %v, want no error", l.Name, task.ID, err)
				continue
			}
			if s.Kind == "" {
				t.Errorf("%s, %s: the patched scenario's Kind is empty, want a kind", l.Name, task.ID)
			}
			if len(task.Solution) == 0 || task.Solution[0].Do == "" {
				t.Errorf("%s, %s: Solution = %+v, want a first step with Do set", l.Name, task.ID, task.Solution)
			}
		}
	}
}

// The first task inherits its scenario from named scripts through the key "from". The second task spells out the same
// scenario, so both must load to equal values.
func TestATaskHasTheScriptsThatItContinues(t *testing.T) {
	all, err := LoadFS(fstest.MapFS{"a/en.md": {}, "a/zh.md": {}, "a/lesson.json": {Data: []byte(`{
		"scenario": {"script": ["kind raft", "servers 3"], "actions": ["10 timeOut S1"]},
		"scripts": {
			"first": {"script": ["servers 5"], "story": [{"actions": ["20 crash S1"], "until": 30}, {"until": 90}]},
			"second": {"from": "first:1", "script": ["seed 7"], "actions": ["40 restart S1"]}},
		"tasks": [
			{"scenario": {"from": "second"}},
			{"scenario": {"script": ["servers 5", "seed 7"],
				"actions": ["10 timeOut S1", "20 crash S1", "30 wait", "40 restart S1"]}}]}`)}})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := all[0].Tasks[0].Scenario, all[0].Tasks[1].Scenario; !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

// Scenarios and actions written as text lines must decode to the same values as the JSON objects that earlier releases
// used.
func TestLinesAndObjectsAreEqual(t *testing.T) {
	for _, c := range []struct {
		into           any
		lines, objects string
	}{
		{&Scenario{}, `{"script": ["kind raft", "servers 3", "seed 7", "exact", "set electionMs 150 300", "set preVote true",
			"set reads any", "load C1 add 300 x 10"], "actions": ["100 timeOut S1"]}`,
			`{"kind": "raft", "servers": 3, "seed": 7, "exact": true,
			"config": {"electionMs": [150, 300], "preVote": true, "reads": "any"},
			"load": [{"client": "C1", "op": "add", "everyMs": 300, "value": "x 10"}],
			"actions": [{"at": 100, "do": "timeOut", "server": "S1"}]}`},
		{&[]Action{}, `["10 crash leader save", "20 partition S1,C1/rest", "30 propose leader 2 a b", "40 delay S1 S2 50",
			"50 client C1 put - x 1", "60 client C2 write S2 v w", "70 set latencyMs 10 20", "80 healAll"]`,
			`[{"at": 10, "do": "crash", "server": "leader", "between": "save"},
			{"at": 20, "do": "partition", "groups": [["S1", "C1"], ["rest"]]},
			{"at": 30, "do": "propose", "server": "leader", "times": 2, "value": "a b"},
			{"at": 40, "do": "delay", "from": "S1", "to": "S2", "ms": 50},
			{"at": 50, "do": "client", "client": "C1", "op": "put", "key": "x", "value": "1"},
			{"at": 60, "do": "client", "client": "C2", "op": "write", "server": "S2", "value": "v w"},
			{"at": 70, "do": "set", "name": "latencyMs", "value": [10, 20]},
			{"at": 80, "do": "healAll"}]`},
	} {
		read := func(text string) any {
			v := reflect.New(reflect.TypeOf(c.into).Elem())
			if err := json.Unmarshal([]byte(text), v.Interface()); err != nil {
				t.Fatal(err)
			}
			return v.Interface()
		}
		if lines, objects := read(c.lines), read(c.objects); !reflect.DeepEqual(lines, objects) {
			t.Errorf("lines:   %+v\nobjects: %+v", lines, objects)
		}
	}
}
