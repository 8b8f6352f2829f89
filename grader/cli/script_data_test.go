package cli

// This file defines the commands with which scripts check CSV and JSON.

import (
	"encoding/csv"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// expectColumn implements the script command "column".
func expectColumn(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: column CSV NAME CELL...")
	}
	file, name, want := args[0], args[1], args[2:]
	text := strings.TrimPrefix(ts.ReadFile(file), "\ufeff")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	ts.Check(err)
	if len(rows) == 0 || !slices.Contains(rows[0], name) {
		ts.Fatalf("%s has no column %q:\n%s", file, name, text)
	}

	var got []string
	for _, row := range rows[1:] {
		got = append(got, row[slices.Index(rows[0], name)])
	}
	if !slices.Equal(got, want) {
		ts.Fatalf("the column is %q, expected %q:\n%s", got, want, text)
	}
}

// expectFields implements the script command "fields".
func expectFields(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: fields FILE")
	}
	var v any
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &v))

	got := fieldsOf(v, "")
	missing := slices.DeleteFunc(strings.Fields(ts.ReadFile(args[0])), func(name string) bool {
		return slices.Contains(got, name)
	})
	if len(missing) > 0 {
		ts.Fatalf("the JSON lacks these fields of %s:\n%s", args[0], strings.Join(missing, "\n"))
	}
}

var fieldName = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9]*$`)

// fieldsOf returns the paths of all fields in a JSON value, such as .parts[].name. A key that isn't an identifier,
// such as a test's name, is replaced by *.
func fieldsOf(v any, at string) (names []string) {
	switch v := v.(type) {
	case map[string]any:
		for k, field := range v {
			if !fieldName.MatchString(k) {
				k = "*"
			}
			names = append(append(names, at+"."+k), fieldsOf(field, at+"."+k)...)
		}
	case []any:
		for _, x := range v {
			names = append(names, fieldsOf(x, at+"[]")...)
		}
	}
	return names
}
