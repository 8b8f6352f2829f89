package exectrace

import (
	"reflect"
	"testing"
	"unsafe"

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

// intToInt is the layout of a map[int]int.
var intToInt = mapLayout{groupSize: 136, keys: 8, keyStride: 16, elems: 16, elemStride: 16}

func TestMapTypesOfEachGoRelease(t *testing.T) {
	smallSlots := mapLayout{groupSize: 72, keys: 8, keyStride: 8, elems: 12, elemStride: 8}
	largeElems := mapLayout{groupSize: 136, flags: indirectElem, keys: 8, keyStride: 16, elems: 16, elemStride: 16}
	for _, c := range []struct {
		name   string
		fields []uint64 // from the group size on
		want   mapLayout
	}{
		{"map[int]int in Go 1.26", []uint64{136, 16, 8, 0}, intToInt},
		{"map[int]int in Go 1.27", []uint64{136, 8, 16, 16, 16, 8, 0}, intToInt},
		{"map[int32]int32 in Go 1.26", []uint64{72, 8, 4, 0}, smallSlots},
		{"map[int32]int32 in Go 1.27", []uint64{72, 8, 8, 12, 8, 4, 0}, smallSlots},
		{"map[int][200]byte in Go 1.26", []uint64{136, 16, 8, indirectElem}, largeElems},
		{"map[int][200]byte in Go 1.27", []uint64{136, 8, 16, 16, 16, 8, indirectElem}, largeElems},
	} {
		m := memory{words(append(make([]uint64, mapGroupSpan/wordSize), c.fields...)...)}
		if got := m.mapLayout(wordSize); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

// The other tests make up their memory. This one notices if a new Go release describes its maps in another way.
func TestMapTypeOfTheInstalledGo(t *testing.T) {
	if unsafe.Sizeof(0) != wordSize {
		t.Skip("WebAssembly has 64-bit words")
	}
	const size = mapGroupSpan/wordSize + 7
	descriptor := (*[size]uint64)(reflect.ValueOf(reflect.TypeFor[map[int]int]()).UnsafePointer())
	if got := (memory{words(descriptor[:]...)}).mapLayout(wordSize); got != intToInt {
		t.Errorf("got %+v, want %+v", got, intToInt)
	}
}

func TestALogInAMapIsReadInTheOrderOfItsIndexes(t *testing.T) {
	c := &cell{
		listRoute: route{0}, valueRoute: route{0}, kind: reflect.Int, size: wordSize, keySize: wordSize,
		layout: intToInt,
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
