package exectrace

import (
	"reflect"
	"strings"
	"testing"
)

// For a pointer variable such as a *int (marked as optional), a recorded 0 may stand for nil, so Format must not show
// it as "0".
func TestFormatDoesNotShowNilAsZero(t *testing.T) {
	trace := Trace{
		kinds:    map[Variable]reflect.Kind{"term": reflect.Int, "vote": reflect.Int},
		optional: map[Variable]bool{"vote": true},
	}
	for _, c := range []struct {
		name  Variable
		value int64
		want  string
	}{{"term", 0, "0"}, {"vote", 0, ""}, {"vote", 2, "2"}} {
		if got := trace.Format(c.name, Version{Value: []int64{c.value}}); got != c.want {
			t.Errorf("%s=%d: got %q, want %q", c.name, c.value, got, c.want)
		}
	}
}

func TestFormatQuotesAndCutsStrings(t *testing.T) {
	trace := Trace{isText: map[Variable]bool{"role": true}}
	for text, want := range map[string]string{
		"":                            `""`,
		"leader":                      `"leader"`,
		"a\"\n\x1b[2J\u202e\xff":      `"a\"\n\x1b[2J\u202e\xff"`,
		strings.Repeat("x", 32):       `"` + strings.Repeat("x", 24) + `"…`,
		"x" + strings.Repeat("领", 10): `"x` + strings.Repeat("领", 7) + `"…`,
	} {
		if got := trace.Format("role", Version{Value: []int64{Checksum([]byte(text))}, text: text}); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
