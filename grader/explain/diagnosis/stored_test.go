package diagnosis

import (
	"encoding/json"
	"testing"
)

// IsProven reports whether a cause is an action that Raft forbids. It must decide by the Kind, and may use the
// title only if there is no Kind.
func TestWrongStepsAreRecognizedInAnyWording(t *testing.T) {
	for _, c := range []struct {
		kind, title string
		want        bool
	}{
		{kindWrong, "The first mistake", true},
		{kindStall, "First wrong step", false},
		{"", "First wrong step", true}, // earlier releases stored no Kind
		{"", "Where progress stops", false},
	} {
		var stored Cause
		err := json.Unmarshal([]byte(`{"kind": "`+c.kind+`", "title": {"en": "`+c.title+`"}}`), &stored)
		if got := stored.IsProven(); err != nil || got != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestAStoredCauseGetsTheCurrentHeadingOfItsKind(t *testing.T) {
	for kind, want := range map[string]string{kindWrong: "A rule is broken", "": "First wrong step"} {
		var c Cause
		err := json.Unmarshal([]byte(`{"kind": "`+kind+`", "title": {"en": "First wrong step"}}`), &c)
		if err != nil || c.Title.En != want {
			t.Errorf("kind %q: got %q, %v", kind, c.Title.En, err)
		}
	}
}
