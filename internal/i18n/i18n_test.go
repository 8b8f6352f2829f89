package i18n

import (
	"encoding/json"
	"testing"
)

func TestSprintf(t *testing.T) {
	server := Sprintf("server %d", "服务器 %d", 3)
	got := Sprintf("%v prints %q in term %d", "%[1]v 在任期 %[3]d 输出 %[2]q", server, "x", 2)
	want := Text{`server 3 prints "x" in term 2`, `服务器 3 在任期 2 输出 "x"`}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := Verbatim("undefined: x"); got.In("zh") != "undefined: x" || got.In("en") != "undefined: x" {
		t.Errorf("verbatim text changed: %+v", got)
	}
}

func TestAdd(t *testing.T) {
	if got := New("a", "甲").Add(Verbatim(": x")); got != (Text{"a: x", "甲: x"}) {
		t.Errorf("got %+v", got)
	}
	if got := Verbatim("a").Add(Verbatim("b")); got != (Text{"ab", "ab"}) {
		t.Errorf("got %+v", got)
	}
}

func TestJSON(t *testing.T) {
	type message struct {
		Say  Text `json:"say"`
		More Text `json:"more,omitzero"`
	}
	b, err := json.Marshal(message{Say: New("yes", "是")})
	if err != nil || string(b) != `{"say":{"en":"yes","zh":"是"}}` {
		t.Errorf("%s, %v", b, err)
	}
}
