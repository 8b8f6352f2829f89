package payload

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/labs/kit/labgob"
)

type op struct {
	Kind, Key, Value string
	Seq              int64
}

type entry struct {
	Term    int
	Command any
}

type args struct {
	Term, Leader int
	Entries      []entry
	Commit       int
}

type node struct {
	Name string
	Next *node
}

type big struct {
	A, B, C, D, E, F, G, H, I int
	At                        time.Time
	Tags                      map[string][]byte
	Grid                      [2]float64
	OK                        bool
	Ref                       *node
}

// These two types have the same structure, so a stream doesn't reveal which of them it contains.
type ambiguous1 struct{ Term int }
type ambiguous2 struct{ Term int }

func TestShownAsGoWritesIt(t *testing.T) {
	labgob.Register(op{})
	at := time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)
	types, err := Parse(labgob.Describe(args{}, &big{}, ambiguous1{}, ambiguous2{}, op{}, make(chan int), nil))
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		v    any
		want string
	}{
		{5, "5"}, {-7, "-7"}, {uint8(250), "250"}, {uint64(1 << 63), "9223372036854775808"}, {2.5, "2.5"}, {2 - 1i, "(2-1i)"}, {true, "true"}, {"a\"b", `"a\"b"`}, {[]byte("az"), "617a"},
		{args{3, 1, nil, 0}, "payload.args{Term:3 Leader:1}"},
		{args{3, 0, []entry{{1, 100}, {2, "x"}, {3, op{"Put", "k", "", 1 << 40}}, {4, nil}, {0, []string{"a", ""}}}, 2},
			`payload.args{Term:3 Entries:[payload.entry{Term:1 Command:100} payload.entry{Term:2 Command:"x"} payload.entry{Term:3 Command:payload.op{Kind:"Put" Key:"k" Seq:1099511627776}} payload.entry{Term:4} payload.entry{Command:["a" ""]}] Commit:2}`},
		{big{I: 9, At: at, Tags: map[string][]byte{"t": {1}}, Grid: [2]float64{0, 1.5}, OK: true, Ref: &node{"a", &node{Name: "b"}}},
			`payload.big{I:9 At:2026-01-02T03:04:05.000000006Z Tags:map["t":01] Grid:[0 1.5] OK:true Ref:payload.node{Name:"a" Next:payload.node{Name:"b"}}}`},
		{ambiguous1{4}, "{Term:4}"},
		{strings.Repeat("x", 5000), `"` + strings.Repeat("x", 200) + `"... (5000 bytes)`},
	} {
		b, err := labgob.Marshal(c.v)
		if err != nil {
			t.Fatal(err)
		}
		vs, err := types.Values(b)
		if err != nil || len(vs) != 1 || vs[0].String() != c.want {
			t.Errorf("%#v is shown as %v (%v), want %s", c.v, vs, err, c.want)
		}
	}
}

func TestOmittedFieldsAreMarked(t *testing.T) {
	b, _ := labgob.Marshal(args{Term: 3})
	vs, err := (*Types)(nil).Values(b)
	if err != nil {
		t.Fatal(err)
	}
	f := vs[0].Fields
	if len(f) != 4 {
		t.Fatalf("Fields = %+v, want 4", f)
	}
	for i, want := range []Value{{Text: "3", Omitted: false}, {Text: "0", Omitted: true}} {
		if d := cmp.Diff(want, Value{Text: f[i].Value.Text, Omitted: f[i].Value.Omitted}); d != "" {
			t.Errorf("the field %s (-want +got):\n%s", f[i].Name, d)
		}
	}
	if got := f[2].Value.Text; got != "nil" {
		t.Errorf("the field %s has Text = %q, want %q", f[2].Name, got, "nil")
	}
}

func TestSavedStateIsAStream(t *testing.T) {
	labgob.Register(op{})
	var w bytes.Buffer
	enc := labgob.NewEncoder(&w)
	for _, v := range []any{7, 2, []entry{{1, op{Key: "a"}}}, entry{2, op{Key: "b"}}, op{Key: "c"}, "", []entry{{3, 4}}} {
		if err := enc.Encode(v); err != nil {
			t.Fatal(err)
		}
	}

	vs, err := (*Types)(nil).Values(w.Bytes())
	var got []string
	for _, v := range vs {
		got = append(got, v.String())
	}
	want := `7 2 [{Term:1 Command:github.com/raftlab/raftlab/internal/protocol/payload.op{Key:"a"}}] ` +
		`{Term:2 Command:github.com/raftlab/raftlab/internal/protocol/payload.op{Key:"b"}} {Key:"c"} "" [{Term:3 Command:4}]`
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("got  %s (%v)\nwant %s", strings.Join(got, " "), err, want)
	}

	// A truncated stream must not cause a panic.
	for n := range w.Bytes() {
		(*Types)(nil).Values(w.Bytes()[:n])
	}
}

func TestScanFindsWhatWasEncoded(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var v struct {
			A, B, C, D, E, F, G, H int
			Log                    []entry
		}
		want := &Flat{First: []Number{{Name: "Term"}}}
		for i, n := range []*int{&v.A, &v.B, &v.C, &v.D, &v.E, &v.F, &v.G, &v.H} {
			*n = 500 * (rng.IntN(3) - 1)
			want.Numbers = append(want.Numbers, Number{Name: string(rune('A' + i)), Value: int64(*n)})
		}
		for term := range 1 + rng.IntN(4) {
			k := rng.IntN(3)
			v.Log = append(v.Log, entry{term, []any{nil, 7, "x"}[k]})
			want.Items = append(want.Items, Item{int64(term), []Command{{}, IntCommand(7), TextCommand([]byte("x"))}[k]})
		}

		b, err := labgob.Marshal(v)
		if got := Scan(b); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v: got %+v, %v", v, got, err)
		}
		if got := Scan(b[:1+rng.IntN(len(b)-1)]); got != nil {
			t.Fatalf("%+v: a part of it reads as %+v", v, got)
		}
	}
}

func TestWithChangesOnlyOneField(t *testing.T) {
	type small struct {
		X   uint
		Yes bool
	}
	type large struct {
		A, B, C, D, E, F, G int
		Inner               small
		Log                 []entry
		H                   int
	}

	for _, before := range []large{{Inner: small{X: 1}}, {1, 0, -3, 0, 500, 6, 7, small{300, true}, []entry{{1, "x"}}, 8}} {
		for n, change := range map[Number]func(*large){
			{Name: "A"}:               func(v *large) { v.A = 0 },
			{Name: "D", Value: -1000}: func(v *large) { v.D = -1000 },
			{Name: "H", Value: 1}:     func(v *large) { v.H = 1 },
			{Name: "X", Value: 70000}: func(v *large) { v.Inner.X = 70000 },
			{Name: "Yes", Value: 1}:   func(v *large) { v.Inner.Yes = true },
			{Name: "Yes"}:             func(v *large) { v.Inner.Yes = false },
			{Name: "Term", Value: 9}:  func(*large) {}, // fields inside a slice don't change
		} {
			b, err := labgob.Marshal(before)
			if err != nil {
				t.Fatal(err)
			}
			got, want := large{}, before
			change(&want)
			err = labgob.NewDecoder(bytes.NewReader(ReplaceField(b, n))).Decode(&got)
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%+v with %+v: got %+v, %v", before, n, got, err)
			}
		}
	}
}

func FuzzValues(f *testing.F) {
	types, err := Parse(labgob.Describe(args{}, big{}))
	if err != nil {
		f.Fatal(err)
	}
	for _, v := range []any{5, args{1, 2, []entry{{1, op{}}}, 3}, big{Ref: &node{}}, []any{1, "a", []int{1}}} {
		if b, err := labgob.Marshal(v); err == nil {
			f.Add(b)
		}
	}

	f.Fuzz(func(t *testing.T, b []byte) {
		types.Values(b)
		(*Types)(nil).Values(b)
		Scan(b)
		ReplaceField(b, Number{Name: "Term", Value: 1})
	})
}
