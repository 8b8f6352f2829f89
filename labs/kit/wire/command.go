package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// AppendCommand appends the encoding of a Raft command to b. Equal commands have equal encodings, which consist of a
// tag byte and a value:
//
//	'i' and an int as zigzag varint
//	's' and the bytes of a string
//	'o' and any other value, formatted with %v; only if a server applies a value that no test proposed
func AppendCommand(b []byte, v interface{}) []byte {
	switch v := v.(type) {
	case int:
		i := int64(v)
		return appendUvarint(append(b, 'i'), uint64(i)<<1^uint64(i>>63))
	case string:
		return append(append(b, 's'), v...)
	}
	return append(append(b, 'o'), fmt.Sprintf("%v", v)...)
}

// ErrCommand is returned for bytes that are not the encoding of an int or a string.
var ErrCommand = errors.New("wire: not a command: want 'i' and a shortest varint, or 's' and bytes")

// ParseCommand returns the int or string that b encodes.
func ParseCommand(b []byte) (interface{}, error) {
	if len(b) == 0 {
		return nil, ErrCommand
	}
	switch b[0] {
	case 's':
		return string(b[1:]), nil
	case 'i':
		u, n := binary.Uvarint(b[1:])
		if n <= 0 || n != len(b)-1 || (n > 1 && b[n] == 0) { // only the shortest varint is valid
			return nil, ErrCommand
		}
		i := int64(u>>1) ^ -int64(u&1)
		if int64(int(i)) != i {
			return nil, ErrCommand
		}
		return int(i), nil
	}
	return nil, ErrCommand
}

// CommandText returns a readable form of an encoded command, such as 7 or "x".
func CommandText(b []byte) string {
	if v, err := ParseCommand(b); err == nil {
		return fmt.Sprintf("%#v", v)
	}
	if len(b) > 0 && b[0] == 'o' {
		return string(b[1:])
	}
	return fmt.Sprintf("%q", b)
}
