package guest

import (
	"reflect"
	"strconv"
	"strings"
	"testing"
)

func TestElementReachesWhatTheFieldsTextOmits(t *testing.T) {
	type header struct{ Index int }
	type entry struct {
		*header
		Term    int
		Command interface{}
	}
	var store struct {
		log  []entry
		data map[string]string
		seen map[int64]*header
	}
	long := strings.Repeat("x", 500)
	store.data = map[string]string{"a.b": long}
	store.seen = map[int64]*header{}
	for i := 0; i < 5000; i++ {
		store.log = append(store.log, entry{Term: i, Command: []int{-i}})
		store.seen[int64(-i)] = &header{i}
	}

	for path, want := range map[string]string{
		"log 20":           "{nil 20 [-20]}",
		"log 3 Term":       "3",
		"log 3 term":       "3",
		"log 3 Command 0":  "-3",
		"data a.b":         strconv.Quote(long),
		"seen -4999":       "{Index:4999}",
		"seen -4999 Index": "4999",
		"log 5000":         "",
		"log -1":           "",
		"log x":            "",
		"log 3 Index":      "",
		"log 3 Term 0":     "",
		"log 3 Trem":       "",
		"data b":           "",
		"seen 1 Index":     "",
	} {
		if got := new(describer).element(reflect.ValueOf(&store), strings.Fields(path)); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
