package script

import (
	"errors"
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/i18n"
)

// textValue is a message in English and Chinese, as returned by text(...) in Starlark. Methods that take a message
// also accept a plain string.
type textValue struct{ i18n.Text }

var (
	_ starlark.Value    = textValue{}
	_ starlark.Unpacker = (*textValue)(nil)
)

func (t textValue) String() string        { return fmt.Sprintf("text(%q, %q)", t.En, t.In("zh")) }
func (t textValue) Type() string          { return "text" }
func (t textValue) Freeze()               {}
func (t textValue) Truth() starlark.Bool  { return starlark.Bool(!t.IsZero()) }
func (t textValue) Hash() (uint32, error) { return 0, errors.New("unhashable: text") }

// Unpack implements starlark.Unpacker.
func (t *textValue) Unpack(v starlark.Value) error {
	switch v := v.(type) {
	case textValue:
		*t = v
	case starlark.String:
		t.Text = i18n.Verbatim(string(v))
	case *starlark.Dict:
		return t.unpackStoredDict(v)
	default:
		return fmt.Errorf("expected a string or text(en, zh), found %s", v.Type())
	}
	return nil
}

// orDefault returns the text of t, or the given string if t is empty.
func (t textValue) orDefault(plain string) i18n.Text {
	if t.IsZero() {
		return i18n.Verbatim(plain)
	}
	return t.Text
}

// makeText implements text(en, zh, *args), a message in both languages. It formats like Go's fmt
// package.
func makeText(
	_ *starlark.Thread, b *starlark.Builtin, args starlark.Tuple, kw []starlark.Tuple,
) (starlark.Value, error) {
	var en, zh string
	if err := starlark.UnpackPositionalArgs(b.Name(), args[:min(2, len(args))], kw, 2, &en, &zh); err != nil {
		return nil, err
	}

	var values []any
	for _, a := range args[2:] {
		switch a := a.(type) {
		case starlark.Int:
			values = append(values, a.BigInt())
		case starlark.Float:
			values = append(values, float64(a))
		case starlark.String:
			values = append(values, string(a))
		case textValue:
			values = append(values, a.Text)
		default:
			values = append(values, a.String())
		}
	}
	return textValue{i18n.Sprintf(en, zh, values...)}, nil
}

// units translates the units of measurements.
var units = map[string]i18n.Text{
	"RPCs":   i18n.New("RPCs", "次 RPC"),
	"RPCs/s": i18n.New("RPCs/s", "次 RPC/秒"),
	"bytes":  i18n.New("bytes", "字节"),

	"bytes/s":    i18n.New("bytes/s", "字节/秒"),
	"terms":      i18n.New("terms", "个任期"),
	"elections":  i18n.New("elections", "次选举"),
	"goroutines": i18n.New("goroutines", "个 goroutine"),
}

func unitOf(name string) i18n.Text {
	if u, ok := units[name]; ok {
		return u
	}
	return i18n.Verbatim(name)
}
