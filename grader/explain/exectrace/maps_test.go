package exectrace

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// smallMap returns a memory with a pointer to a map[int]int at the address wordSize. The arguments are its keys, in the
// order of their slots. Each element is ten times its key.
func smallMap(keys ...uint64) plainMemory {
	const header, group = 2 * wordSize, 6 * wordSize
	control := uint64(0x8080808080808080) << (8 * len(keys))
	m := []uint64{header, uint64(len(keys)), 0, group, 0, control}
	slots := make([]uint64, 2*mapGroupSize)
	for i, key := range keys {
		slots[2*i], slots[2*i+1] = key, 10*key
	}
	return words(append(m, slots...)...)
}

func TestALogInAMapIsReadInTheOrderOfItsIndexes(t *testing.T) {
	c := &cell{
		listRoute: route{0}, valueRoute: route{0}, kind: reflect.Int, size: wordSize, keySize: wordSize,
		layout: mapLayout{groupSize: mapGroupSize * (1 + 2*wordSize), slotSize: 2 * wordSize, elemOffset: wordSize},
	}
	for _, step := range []struct {
		name    string
		keys    []uint64
		want    []int64
		changed bool
	}{
		{"the first entries", []uint64{2, 1}, []int64{10, 20}, true},
		{"the same bytes", []uint64{2, 1}, []int64{10, 20}, false},
		{"other slots", []uint64{1, 2}, []int64{10, 20}, false},
		{"more entries", []uint64{1, 2, 4, 3}, []int64{10, 20, 30, 40}, true},
		{"a snapshot", []uint64{4, 3, 2}, []int64{20, 30, 40}, true},
		{"a gap", []uint64{4, 2}, []int64{20}, true},
		{"no entries", nil, nil, true},
	} {
		changed, _ := c.update(memory{smallMap(step.keys...)}, wordSize)
		if diff := cmp.Diff(step.want, c.value); diff != "" || changed != step.changed {
			t.Errorf("%s: changed is %v, want %v; the values (-want +got):\n%s", step.name, changed, step.changed, diff)
		}
	}
}
