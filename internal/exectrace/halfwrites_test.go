package exectrace

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A reading is the header of a string or a slice at one probe.
type reading struct {
	pointer, length uint64
	inAssignment    bool
}

// changesOf returns the recorded changes of a variable at the address wordSize. The data follows its header.
func changesOf(c *cell, data []byte, readings []reading) []Version {
	s := probedServer()
	s.address, s.cells = wordSize, []*cell{c}
	for _, r := range readings {
		s.readCells(memory{append(words(r.pointer, r.length), data...)}, r.inAssignment)
	}
	s.r.flush()
	return s.r.Trace().Versions(s.node, c.name, len(s.r.trace.Marks))[1:]
}

func TestAHalfWrittenStringIsNotRecorded(t *testing.T) {
	const candidate, leader = 3 * wordSize, 3*wordSize + 9 // addresses of the two texts
	for _, c := range []struct {
		name     string
		readings []reading
		want     []string
	}{
		{"the length is stored first", []reading{{candidate, 6, true}, {candidate, 6, true}, {leader, 6, false}},
			[]string{"leader"}},
		{"the string is cut", []reading{{candidate, 6, false}}, []string{"candid"}},
		{"it is cut, and replaced at once", []reading{{candidate, 6, false}, {leader, 6, false}},
			[]string{"candid", "leader"}},
		{"it is cut before another assignment",
			[]reading{{candidate, 6, true}, {candidate, 6, false}, {leader, 6, false}},
			[]string{"candid", "leader"}},
	} {
		role := &cell{name: "role", valueRoute: route{0}, kind: reflect.String, isText: true}
		var got []string
		readings := append([]reading{{candidate, 9, false}}, c.readings...)
		for _, v := range changesOf(role, []byte("candidateleader"), readings) {
			got = append(got, v.text)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

// After "log = log[2:]", the old pointer with the new length would look like a log that has lost its end.
func TestAHalfWrittenSliceIsNotRecorded(t *testing.T) {
	const first, third = 3 * wordSize, 5 * wordSize // addresses of elements
	terms := &cell{
		name: "log[]", listRoute: route{0}, valueRoute: route{0}, stride: wordSize, size: wordSize, kind: reflect.Int,
	}
	readings := []reading{{first, 3, false}, {first, 1, true}, {third, 1, false}}
	var got [][]int64
	for _, v := range changesOf(terms, words(1, 2, 3)[wordSize:], readings) {
		got = append(got, v.Value)
	}
	if diff := cmp.Diff([][]int64{{3}}, got); diff != "" {
		t.Errorf("the changes of the log (-want +got):\n%s", diff)
	}
}
