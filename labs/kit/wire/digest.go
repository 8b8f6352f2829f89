package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// Digest represents the state of a service that has applied all commands up to Index. The kit uses it
// as the content of snapshots, so that the grader can check whether a snapshot is correct. Sum is the
// 64-bit FNV-1a hash of the encoded commands in order. Each command is preceded by its length, as a
// uvarint.
type Digest struct {
	Index uint64
	Sum   uint64
}

const (
	fnvOffset = 14695981039346656037
	fnvPrime  = 1099511628211
)

// NewDigest returns the digest of a service that has applied no commands.
func NewDigest() Digest { return Digest{Sum: fnvOffset} }

// Apply adds the next command to the digest. command is in the encoding of AppendCommand.
func (d *Digest) Apply(command []byte) {
	d.Index++
	var n [binary.MaxVarintLen64]byte
	d.Sum = fnv(d.Sum, n[:binary.PutUvarint(n[:], uint64(len(command)))])
	d.Sum = fnv(d.Sum, command)
}

func fnv(sum uint64, b []byte) uint64 {
	for _, c := range b {
		sum = (sum ^ uint64(c)) * fnvPrime
	}
	return sum
}

const digestMagic = "RLS1"

// Append appends a snapshot that contains d: "RLS1", the index as uvarint, and the sum as 8 bytes
// in little-endian order.
func (d Digest) Append(b []byte) []byte {
	b = appendUvarint(append(b, digestMagic...), d.Index)
	var s [8]byte
	binary.LittleEndian.PutUint64(s[:], d.Sum)
	return append(b, s[:]...)
}

// checksumSize is the length of the checksum that Seal appends.
const checksumSize = 8

// Seal turns content into a snapshot by appending d and a checksum. A Raft that decodes the content never reads that
// far. Without content, the snapshot is only d.
func (d Digest) Seal(content []byte) []byte {
	b := d.Append(content)
	if len(content) == 0 {
		return b
	}
	var sum [checksumSize]byte
	binary.LittleEndian.PutUint64(sum[:], fnv(fnvOffset, b))
	return append(b, sum[:]...)
}

// unseal returns the encoded digest inside an intact result of Seal. It returns any other bytes unchanged.
func unseal(b []byte) []byte {
	at := bytes.LastIndex(b, []byte(digestMagic))
	end := len(b) - checksumSize
	if at <= 0 || at > end || fnv(fnvOffset, b[:end]) != binary.LittleEndian.Uint64(b[end:]) {
		return b
	}
	return b[at:end]
}

// ErrDigest is returned for bytes that are not an encoded Digest.
var ErrDigest = errors.New("wire: not a snapshot of the kit: want \"RLS1\", a uvarint and 8 bytes")

// ParseDigest returns the digest in a snapshot.
func ParseDigest(b []byte) (Digest, error) {
	b = unseal(b)
	if len(b) < len(digestMagic) || string(b[:len(digestMagic)]) != digestMagic {
		return Digest{}, ErrDigest
	}
	b = b[len(digestMagic):]
	i, n := binary.Uvarint(b)
	if n <= 0 || len(b) != n+8 || (n > 1 && b[n-1] == 0) {
		return Digest{}, ErrDigest
	}
	return Digest{Index: i, Sum: binary.LittleEndian.Uint64(b[n:])}, nil
}

// FindDigest is like ParseDigest, but allows other data around the digest. Some Rafts add their own data to a snapshot.
func FindDigest(b []byte) (Digest, bool) {
	at := bytes.Index(b, []byte(digestMagic))
	if at < 0 {
		return Digest{}, false
	}
	_, n := binary.Uvarint(b[at+len(digestMagic):])
	end := at + len(digestMagic) + n + 8
	if n <= 0 || end > len(b) {
		return Digest{}, false
	}
	d, err := ParseDigest(b[at:end])
	return d, err == nil
}
