package spreadsheet

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCSV(t *testing.T) {
	got := CSV([][]string{{"name", "final"}, {`Robert "Bob" Müller, Jr.`, "17.5"}, {"=1+1", ""}, {"a; b", "0"}})
	want := "\ufeff" + `"name","final"
"Robert ""Bob"" Müller, Jr.",17.5
"'=1+1",
"a; b",0
`
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("wrong file (-want +got):\n%s", diff)
	}
}

func TestNoFormulaIfReadWithSemicolons(t *testing.T) {
	for _, name := range []string{"A;=8+8", "A;=8+8;", `A;"=8+8";`, "A; +1;@SUM(1)", ";-2+3", "A\n=8+8"} {
		file := string(CSV([][]string{{"ada", name, "100"}}))
		for _, cell := range strings.FieldsFunc(file, func(r rune) bool { return r == ';' || r == '\n' }) {
			if strings.IndexAny(strings.TrimLeft(cell, `" `), "=+-@") == 0 {
				t.Errorf("the name %q gives the formula %q", name, cell)
			}
		}
	}
}
