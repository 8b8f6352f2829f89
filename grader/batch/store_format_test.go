package batch

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

func TestLedgerFieldsHaveAFormat(t *testing.T) {
	const file = "testdata/ledger-fields.txt"
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	lastHeading := ""
	for line := range strings.Lines(string(text)) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "format ") {
			lastHeading = line
		} else if line != "" {
			listed = append(listed, line)
		}
	}
	slices.Sort(listed)

	stored := make(map[string]bool)
	addJSONFields(stored, reflect.TypeFor[ledger.Entry]())
	addJSONFields(stored, reflect.TypeFor[Spec]()) // an entry holds it as raw JSON
	if diff := cmp.Diff(listed, slices.Sorted(maps.Keys(stored))); diff != "" {
		t.Errorf("decide whether the ledger needs a new format, as %s explains (-listed +stored):\n%s", file, diff)
	}
	if want := fmt.Sprint("format ", ledger.Format); lastHeading != want {
		t.Errorf("the last heading of %s is %q, want %q", file, lastHeading, want)
	}
}

// addJSONFields adds a name such as "ledger.Row.freeDays" for each field that a value of the type can store.
func addJSONFields(names map[string]bool, typ reflect.Type) {
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		addJSONFields(names, typ.Elem())
	case reflect.Struct:
		for field := range typ.Fields() {
			key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if key == "" {
				key = field.Name
			}
			name := typ.String() + "." + key
			if (field.IsExported() || field.Anonymous) && key != "-" && !names[name] {
				names[name] = true
				addJSONFields(names, field.Type)
			}
		}
	}
}
