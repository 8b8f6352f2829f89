package exectrace

// This file reads maps from a server's memory. Go stores their entries in groups of eight slots. A small map points
// directly to its only group, and a large map points to a directory of tables with several groups each.

import (
	"bytes"
	"cmp"
	"iter"
	"reflect"
	"slices"
)

// Byte offsets and flags from Go's packages internal/abi and internal/runtime/maps.
const (
	mapGroup     = 16 // in a map: the pointer to its data; the next word is the number of tables, or 0 for a single group
	mapGroupSize = 8  // number of entries in a group
	mapGroupSpan = 80 // in a map type: the group size, followed by the other fields of a mapLayout
	indirectKey  = 4  // flag: slots hold pointers to the keys
	indirectElem = 8  // flag: slots hold pointers to the elements
	tableGroups  = 16 // in a map's table: the pointer to the groups, followed by their number minus 1
)

// The memory is untrusted, so the sizes in it need limits.
const (
	maxTables      = 256
	maxTableGroups = 128 // Go splits a table that would be larger
)

// A mapLayout describes how a map type stores its entries. In a group, key i is at the offset keys + i*keyStride, and
// its element is at elems + i*elemStride.
type mapLayout struct {
	groupSize, flags  uint64
	keys, keyStride   uint64
	elems, elemStride uint64
}

// mapLayout reads the fields that follow the group size in a map type. They depend on the Go release that compiled the
// server:
//
//	until Go 1.26:  SlotSize, ElemOff, Flags
//	since Go 1.27:  KeysOff, KeyStride, ElemsOff, ElemStride, ElemOff, Flags
func (m memory) mapLayout(t uint64) mapLayout {
	field := func(i uint64) uint64 { return uint64(m.integer(t+mapGroupSpan+i*wordSize, 4)) }

	// Tell the two layouts apart by fields 1 and 3. In the new layout, KeysOff is 8 and ElemsOff is at least 8. In the
	// old one, SlotSize can also be 8. But Flags is then below 8 (indirectElem), because a slot of 8 bytes has no room
	// for both a key and a pointer to the element.
	if field(1) == mapGroupSize && field(3) >= indirectElem {
		return mapLayout{
			groupSize: field(0), flags: field(6),
			keys: field(1), keyStride: field(2), elems: field(3), elemStride: field(4),
		}
	}
	return mapLayout{
		groupSize: field(0), flags: field(3),
		keys: mapGroupSize, keyStride: field(1), elems: mapGroupSize + field(2), elemStride: field(1),
	}
}

// tables yields the address of the first group, and the number of groups, for each table of the map at an address.
func (m memory) tables(at uint64) iter.Seq2[uint64, uint64] {
	return func(yield func(first, groups uint64) bool) {
		if isEmpty := m.word(at) == 0; isEmpty {
			return
		}
		directory, n := m.word(at+mapGroup), m.word(at+mapGroup+wordSize)
		if n == 0 {
			yield(directory, 1)
			return
		}

		for i := range min(n, maxTables) {
			// A table that was split less often than others fills several places of the directory.
			table := m.word(directory + i*wordSize)
			if i > 0 && table == m.word(directory+(i-1)*wordSize) {
				continue
			}
			if !yield(m.word(table+tableGroups), min(m.word(table+tableGroups+wordSize)+1, maxTableGroups)) {
				return
			}
		}
	}
}

// groups yields the address of each group of the map at an address.
func (m memory) groups(l mapLayout, at uint64) iter.Seq[uint64] {
	return func(yield func(group uint64) bool) {
		for first, n := range m.tables(at) {
			for i := range n {
				if !yield(first + i*l.groupSize) {
					return
				}
			}
		}
	}
}

// slots yields the addresses of the key and the element of each entry in a group. A group begins with one control byte
// per slot, whose top bit is set if the slot is unused.
func (m memory) slots(l mapLayout, group uint64) iter.Seq2[uint64, uint64] {
	return func(yield func(key, elem uint64) bool) {
		control := m.word(group)
		for i := range uint64(mapGroupSize) {
			if unused := control>>(8*i)&0x80 != 0; unused {
				continue
			}

			key := group + l.keys + i*l.keyStride
			elem := group + l.elems + i*l.elemStride
			if l.flags&indirectKey != 0 {
				key = m.word(key)
			}
			if l.flags&indirectElem != 0 {
				elem = m.word(elem)
			}
			if !yield(key, elem) {
				return
			}
		}
	}
}

// readSmallMap reads a map[int]int that is keyed by server ID. It stores each entry in values[key], and returns the
// slice. The result is nil if the map is empty or has outgrown one group.
func (m memory) readSmallMap(l mapLayout, at uint64, values []int64) []int64 {
	if m.word(at) == 0 || m.word(at+mapGroup+wordSize) != 0 {
		return nil
	}

	for keyAt, elemAt := range m.slots(l, m.word(at+mapGroup)) {
		if key := m.word(keyAt); key < uint64(len(values)) {
			values[key] = m.integer(elemAt, wordSize)
		}
	}
	return values
}

// mayBeLog reports whether a map type leads from integers to structs with an interface, such as an entry's command.
func (m memory) mayBeLog(t uint64) bool {
	key, elem := m.kind(m.elem(t)), m.word(t+typeList)
	if m.kind(elem) == reflect.Pointer {
		elem = m.elem(elem)
	}
	if key < reflect.Int || key > reflect.Uint64 || m.kind(elem) != reflect.Struct {
		return false
	}

	for i := range min(m.word(elem+typeList+wordSize), maxCells) {
		field := m.word(elem+typeList) + fieldSize*i
		if m.kind(m.word(field+wordSize)) == reflect.Interface {
			return true
		}
	}
	return false
}

// rereadLogMap reads c's variable from the elements of the map at an address, as if they were in a slice. The map is
// decoded only if its bytes have changed, because comparing them is much faster. Otherwise, `isFresh` is false.
func (c *cell) rereadLogMap(m memory, at uint64) (values []int64, isFresh bool) {
	// Values behind pointers can change while the map's bytes stay the same. As for a slice, only a short map is
	// decoded again for that reason.
	rereadTargets := len(c.valueRoute) > 1 && m.word(at) <= mapGroupSize
	if !c.copyTables(m, at) && !rereadTargets {
		return nil, false
	}
	if len(c.raw) == 0 {
		return nil, true
	}

	type entry struct{ key, value int64 }
	var entries []entry
	for group := range m.groups(c.layout, at) {
		for key, elem := range m.slots(c.layout, group) {
			entries = append(entries, entry{m.integer(key, c.keySize), c.read(m, elem)})
		}
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.key, b.key) })

	// The log ends at the first missing index. After a gap, a position in the list would stand for the wrong index.
	for i, e := range entries {
		if e.key != entries[0].key+int64(i) {
			break
		}
		values = append(values, e.value)
	}
	return values, true
}

// copyTables sets c.raw to the bytes of the groups of the map at an address, and reports whether they have changed. A
// map with more than maxReadBytes counts as empty.
func (c *cell) copyTables(m memory, at uint64) (changed bool) {
	size := 0
	for first, n := range m.tables(at) {
		table := m.readBytes(first, n*c.layout.groupSize)
		if len(table) == 0 || size+len(table) > maxReadBytes {
			size = 0
			break
		}
		if !bytes.HasPrefix(c.raw[size:], table) {
			c.raw = append(c.raw[:size], table...)
			changed = true
		}
		size += len(table)
	}

	changed = changed || size != len(c.raw)
	c.raw = c.raw[:size]
	return changed
}
