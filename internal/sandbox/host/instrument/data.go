package instrument

import (
	"cmp"
	"slices"
)

// This file merges a module's data segments, which hold the initial content of its memory. Go's linker omits runs of
// zeros and therefore writes about 60,000 small segments. Processing them would take half of the time that an engine
// needs to create an instance.

// joinGap is the maximum number of zeros that joinData writes to merge two segments.
const joinGap = 4096

// minSegment is the size of an empty segment in bytes.
const minSegment = 5

type segment struct {
	offset uint64
	data   []byte
}

func (g segment) end() uint64 { return g.offset + uint64(len(g.data)) }

// joinData merges neighbouring data segments. It returns the section unchanged if segments overlap, or if a segment
// has no constant address in memory 0.
func joinData(s section) ([]byte, error) {
	r := reader{b: s.body}
	n := r.u32()
	segs := make([]segment, 0, min(n, uint64(r.left()/minSegment))) // don't trust n: it may be huge in a damaged module
	for ; n > 0 && r.err == nil; n-- {
		// Expect an active segment of memory 0, whose offset is a constant.
		if r.u32() != 0 || r.byte() != opI32Const {
			return s.body, r.err
		}
		at := r.s32()
		end := r.byte()
		if end != opEnd || at < 0 {
			return s.body, r.err
		}
		segs = append(segs, segment{uint64(at), r.bytes(r.u32())})
	}
	if r.err != nil {
		return nil, r.err
	}

	slices.SortFunc(segs, func(a, b segment) int { return cmp.Compare(a.offset, b.offset) })
	for i := 1; i < len(segs); i++ {
		if segs[i].offset < segs[i-1].end() {
			return s.body, nil
		}
	}

	var out []byte
	joined := uint64(0)
	for len(segs) > 0 {
		k := 1
		for k < len(segs) && segs[k].offset-segs[k-1].end() <= joinGap {
			k++
		}

		first := segs[0].offset
		data := make([]byte, segs[k-1].end()-first)
		for _, g := range segs[:k] {
			copy(data[g.offset-first:], g.data)
		}

		out = append(appendS(append(out, 0, opI32Const), int64(int32(first))), opEnd)
		out = append(appendU(out, uint64(len(data))), data...)
		segs = segs[k:]
		joined++
	}
	return append(appendU(nil, joined), out...), nil
}
