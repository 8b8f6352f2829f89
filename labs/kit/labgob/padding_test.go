package labgob

import (
	"bytes"
	"encoding/gob"
	"strconv"
	"testing"
)

// paddedCodec is labgob with padding, as after PadLikeGob. The test helper compare checks that its output can be
// decoded, and is never longer than gob's.
var paddedCodec = codec{"padded labgob",
	func(w *bytes.Buffer, vs []interface{}) error {
		enc := NewEncoder(w)
		enc.enc.padded = true
		return all(vs, enc.Encode)
	},
	codecs[1].decode,
}

// These types resemble the log entries of a student's key/value service.
type (
	paddedEntry struct {
		Term    int
		Command interface{}
	}
	paddedOp struct {
		Server  int
		ID      int64
		Request interface{}
	}
	paddedPut struct {
		Key, Value string
		Version    uint64
	}
)

func TestPaddedStateIsAlmostAsLongAsWithGob(t *testing.T) {
	for _, v := range []interface{}{paddedOp{}, paddedPut{}} {
		gob.Register(v)
		Register(v)
	}

	for _, n := range []int{10, 100, 1000} {
		var log []paddedEntry
		data := map[string]paddedPut{}
		for i := 0; i < n; i++ {
			put := paddedPut{"key" + strconv.Itoa(i), "some value", uint64(i)}
			log = append(log, paddedEntry{1 + i/50, paddedOp{i % 3, int64(i) << 30, put}})
			data[put.Key] = put
		}

		for name, values := range map[string][]interface{}{"log": {3, -1, log}, "snapshot": {n, data}} {
			want := codecs[0].run(values, nil).size // encoding/gob
			got := paddedCodec.run(values, nil).size
			t.Logf("%s of %d: %d of gob's %d bytes", name, n, got, want)
			if got > want || got < want*9/10 {
				t.Errorf("%s of %d: %d bytes, want 90%% to 100%% of gob's %d", name, n, got, want)
			}
		}
	}
}
