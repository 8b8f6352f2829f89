package verdicts

import (
	"cmp"
	"maps"
	"testing"
)

// A row such as "p fails a/b 1 Memory" says that program p violates the property Memory in test a/b with seed 1. In
// each case, `old` is the stored row, and `got` is the new result. `ideal` is Fails for a buggy program, and Passes
// for a correct one. A worse result is accepted only if the stored row has it too, with a reason after #.
func TestUpdateRefusesRegressions(t *testing.T) {
	for _, c := range []struct {
		name, old, got string
		ideal          Result
		want           string // the row after the update, or "" if the update must be refused
	}{
		{"a new bug", "", "p fails a/b 1 Memory", Fails, "p fails a/b 1 Memory"},
		{"another seed", "p fails a/b 1 Memory", "p fails a/b 2 Memory", Fails, "p fails a/b 2 Memory"},
		{"another rule", "p fails a/b 1 Recovery @ (not-sent)", "p fails a/b 1 Recovery @ (not-applied)", Fails,
			"p fails a/b 1 Recovery @ (not-applied)"},
		{"a place", "p fails a/b 1 Memory", "p fails a/b 1 Memory @ (one-replica) ▶ a.go:7 sends", Fails,
			"p fails a/b 1 Memory @ (one-replica) ▶ a.go:7 sends"},
		{"a further mistake", "p fails a/b 1 Memory", "p fails a/b 1 Memory @ (one-replica) ⊕ old-reply a.go:9 assigns", Fails,
			"p fails a/b 1 Memory @ (one-replica) ⊕ old-reply a.go:9 assigns"},
		{"a lost bug", "p fails a/b 1 Memory", "p missed", Fails, ""},
		{"a bug that becomes advice", "p fails a/b 1 Memory", "p advice a/b 1 Memory", Fails, ""},
		{"an edit without a reason", "p missed", "p missed", Fails, ""},
		{"an edit with a reason", "p missed # a race", "p missed", Fails, "p missed # a race"},
		{"lost advice", "p advice a/b 1 Memory # waste", "p missed", Fails, ""},
		{"a bug that is found again", "p missed # a race", "p fails a/b 1 Memory", Fails, "p fails a/b 1 Memory"},
		{"a false positive", "p passes 100", "p fails a/b 1 Memory", Passes, ""},
		{"another false positive", "p fails a/b 1 Memory # a rule", "p fails a/c 1 Memory", Passes, ""},
	} {
		parse := func(text string) *Table {
			table, err := Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			return table
		}

		table := parse(c.old)
		got := parse(c.got).Row("p")
		if err := table.Check(got, c.ideal); (err == nil) != (c.want == c.old) {
			t.Errorf("%s: Check returned %v", c.name, err)
		}

		err := table.Update(got, c.ideal)
		if want := parse(cmp.Or(c.want, c.old)); (err != nil) != (c.want == "") || table.String() != want.String() {
			t.Errorf("%s: Update returned %v, and the table is %v", c.name, err, table)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("# verdicts\r\n\r\np fails a/b 1 No Panic\r\nq  missed # a # race\n")
	f.Add("p passes\np passes")
	f.Add("p fails a/b 1 Recovery @ no line (not-sent)")
	f.Add("p")
	f.Fuzz(func(t *testing.T, text string) {
		table, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(table.String())
		if err != nil {
			t.Fatalf("%q is written as %q: got the error %v, want it to parse again", text, table, err)
		}
		if !maps.Equal(again.rows, table.rows) {
			t.Errorf("%q is written as %q: rows = %q, want %q", text, table, again.rows, table.rows)
		}
		if again.comment != table.comment {
			t.Errorf("%q is written as %q: comment = %q, want %q", text, table, again.comment, table.comment)
		}
	})
}
