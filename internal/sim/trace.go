package sim

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
)

// This file writes and reads trace files, which contain all records of one run.
//
// In version 1 of the format, integers are unsigned LEB128 ("uvarint"). s(x) is a
// signed x in zigzag encoding. Byte strings start with their length.
//
//	"RAFTLAB" 0x01
//	uvarint n, n bytes: the Header as JSON
//	records, each:
//	    byte kind (not 0)
//	    uvarint ns since the previous record
//	    uvarint mask of the fields that follow, in this order:
//	        1 flag (no bytes)   2 node+1   4 peer+1   8 id    16 call
//	       32 index            64 term   128 name   256 data 512 more
//	     1024 status: term, role, full; if full: s(vote), s(lead), commit,
//	          applied, first, last, s(deadline)
//	     2048 entries: count, then term and data of each
//	byte 0, 32 bytes: SHA-256 of the records' bytes
//
// The hash covers only the records. It therefore identifies what happened, regardless of
// the header.

const traceMagic = "RAFTLAB\x01"

// Header describes the run that a trace belongs to. Readers ignore unknown fields.
type Header struct {
	Engine  string `json:"engine"`         // version of raftlab that wrote the trace
	Lab     string `json:"lab,omitempty"`  // name of the lab or lesson
	Test    string `json:"test,omitempty"` // name of the test or scenario
	Seed    uint64 `json:"seed"`           // seed of the simulation
	Servers int    `json:"servers"`        // nodes 0..Servers-1 are servers
	Clients int    `json:"clients"`        // the following nodes are clients
	// GroupSize is the number of servers in each Raft group, or 0 if all servers form one group.
	GroupSize int               `json:"groupSize,omitempty"`
	Module    string            `json:"module,omitempty"`  // SHA-256 of the student's module
	Go        string            `json:"go,omitempty"`      // Go release that compiled the module
	Failure   map[string]string `json:"failure,omitempty"` // why the run failed, by language
	Lines     map[string]string `json:"lines,omitempty"`   // source lines of the test, by file:line
	Extra     map[string]string `json:"extra,omitempty"`
	Types     json.RawMessage   `json:"types,omitempty"` // the module's RPC and disk types, see docs/trace.md
}

// Hash identifies a run. It is the SHA-256 of its records.
type Hash [32]byte

func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// Recorder is a Watcher that hashes the records. It can also keep them in memory to write
// a trace file.
type Recorder struct {
	lastTime Time
	count    uint64
	sum      hash.Hash
	buf      []byte // encoded records that are not hashed yet
	kept     []byte // encoded records that are already hashed, if keep is set
	keep     bool
}

// NewRecorder returns a Recorder. If `keep` is true, the Recorder also keeps the records in memory, which the methods
// WriteTrace and Kept require.
func NewRecorder(keep bool) *Recorder {
	return &Recorder{sum: sha256.New(), keep: keep}
}

// Watch adds a record.
func (r *Recorder) Watch(rec *Record) {
	r.count++
	r.buf = appendRecord(r.buf, rec, r.lastTime)
	r.lastTime = rec.T
	if len(r.buf) >= 1<<14 {
		r.flush()
	}
}

func (r *Recorder) flush() {
	r.sum.Write(r.buf)
	if r.keep {
		r.kept = append(r.kept, r.buf...)
	}
	r.buf = r.buf[:0]
}

// Records returns the number of records so far.
func (r *Recorder) Records() uint64 { return r.count }

// Kept returns the encoded records so far, without the trace's header and hash. The
// caller must not modify them.
func (r *Recorder) Kept() []byte {
	r.flush()
	return r.kept
}

// Hash returns the hash of the records so far.
func (r *Recorder) Hash() Hash {
	r.flush()
	var h Hash
	r.sum.Sum(h[:0])
	return h
}

// WriteTrace writes a trace file. It returns an error unless the Recorder keeps records.
func (r *Recorder) WriteTrace(w io.Writer, h Header) error {
	if !r.keep {
		return errors.New("sim: this Recorder was created without keep")
	}

	sum := r.Hash()
	head, err := json.Marshal(h)
	if err != nil {
		return err
	}

	b := append([]byte(traceMagic), binary.AppendUvarint(nil, uint64(len(head)))...)
	b = append(b, head...)
	for _, part := range [][]byte{b, r.kept, {0}, sum[:]} {
		if _, err := w.Write(part); err != nil {
			return err
		}
	}
	return nil
}

// Bits of the mask that lists the fields present in an encoded record.
const (
	fFlag = 1 << iota
	fNode
	fPeer
	fID
	fCall
	fIndex
	fTerm
	fName
	fData
	fMore
	fStatus
	fEntries
	fEnd // the first unused bit
)

func zigzag(v int64) uint64   { return uint64(v)<<1 ^ uint64(v>>63) }
func unzigzag(u uint64) int64 { return int64(u>>1) ^ -int64(u&1) }

// appendRecord appends the encoding of r to b. The parameter `last` is the time of the previous record.
func appendRecord(b []byte, r *Record, last Time) []byte {
	mask := uint64(0)
	set := func(bit uint64, on bool) {
		if on {
			mask |= bit
		}
	}
	set(fFlag, r.Flag)
	set(fNode, r.Node >= 0)
	set(fPeer, r.Peer >= 0)
	set(fID, r.ID != 0)
	set(fCall, r.Call != 0)
	set(fIndex, r.Index != 0)
	set(fTerm, r.Term != 0)
	set(fName, r.Name != "")
	set(fData, len(r.Data) > 0)
	set(fMore, len(r.More) > 0)
	set(fStatus, r.Status != nil)
	set(fEntries, len(r.Entries) > 0)

	b = append(b, byte(r.Kind))
	b = binary.AppendUvarint(b, uint64(r.T-last))
	b = binary.AppendUvarint(b, mask)

	num := func(bit uint64, v uint64) {
		if mask&bit != 0 {
			b = binary.AppendUvarint(b, v)
		}
	}
	num(fNode, uint64(r.Node+1))
	num(fPeer, uint64(r.Peer+1))
	num(fID, r.ID)
	num(fCall, r.Call)
	num(fIndex, r.Index)
	num(fTerm, r.Term)

	if mask&fName != 0 {
		b = binary.AppendUvarint(b, uint64(len(r.Name)))
		b = append(b, r.Name...)
	}
	if mask&fData != 0 {
		b = appendBytes(b, r.Data)
	}
	if mask&fMore != 0 {
		b = appendBytes(b, r.More)
	}

	if s := r.Status; s != nil {
		full := uint64(0)
		if s.Full {
			full = 1
		}
		b = binary.AppendUvarint(b, s.Term)
		b = binary.AppendUvarint(b, uint64(s.Role))
		b = binary.AppendUvarint(b, full)
		if s.Full {
			b = binary.AppendUvarint(b, zigzag(int64(s.Vote)))
			b = binary.AppendUvarint(b, zigzag(int64(s.Lead)))
			b = binary.AppendUvarint(b, s.Commit)
			b = binary.AppendUvarint(b, s.Applied)
			b = binary.AppendUvarint(b, s.First)
			b = binary.AppendUvarint(b, s.Last)
			b = binary.AppendUvarint(b, zigzag(int64(s.Deadline)))
		}
	}

	if mask&fEntries != 0 {
		b = binary.AppendUvarint(b, uint64(len(r.Entries)))
		for _, e := range r.Entries {
			b = binary.AppendUvarint(b, e.Term)
			b = appendBytes(b, e.Data)
		}
	}
	return b
}

func appendBytes(b, p []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(p))), p...)
}

// Trace is the content of a trace file.
type Trace struct {
	Header  Header
	Records []Record
	Hash    Hash
}

// DecodeTrace decodes a trace file. The byte slices in the result share memory with b. If the file is damaged, the
// error describes where.
func DecodeTrace(b []byte) (*Trace, error) {
	t := &Trace{}
	var err error
	t.Header, t.Hash, err = WalkTrace(b, func(r *Record) error {
		t.Records = append(t.Records, *r)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return t, nil
}

// WalkTrace decodes a trace file and passes each record to a callback, without keeping all records in memory. If the
// callback fails, WalkTrace stops, and returns that error together with the record's number.
//
// The file's hash is checked only after the last record. So the callback may see damaged records, and the caller must
// check the returned error.
func WalkTrace(b []byte, visit func(*Record) error) (Header, Hash, error) {
	var h Header
	var sum Hash
	fail := func(format string, args ...any) (Header, Hash, error) {
		return Header{}, Hash{}, fmt.Errorf("trace: "+format, args...)
	}

	if len(b) < len(traceMagic) || !bytes.Equal(b[:len(traceMagic)-1], []byte(traceMagic)[:len(traceMagic)-1]) {
		return fail("not a raftlab trace (it does not start with RAFTLAB)")
	}
	if v := b[len(traceMagic)-1]; v != traceMagic[len(traceMagic)-1] {
		return fail("this program reads format version 1, but the file has version %d: "+
			"use the raftlab release that wrote it, or a newer one", v)
	}

	d := decoder{b: b, p: len(traceMagic)}
	head := d.bytes()
	if d.err == nil {
		if err := json.Unmarshal(head, &h); err != nil {
			return fail("header: %v", err)
		}
	}

	start := d.p
	var last Time
	for n := 0; d.err == nil; n++ {
		at := d.p
		kind := d.byte()
		if kind == 0 {
			break
		}
		rec := d.record(RecordKind(kind), last)
		if d.err == nil {
			d.fail(visit(&rec))
		}
		if d.err != nil {
			return fail("record %d at byte %d: %w", n, at, d.err)
		}
		last = rec.T
	}
	if d.err != nil {
		return fail("byte %d: %w", d.p, d.err)
	}

	end := d.p - 1
	if len(b)-d.p != len(sum) {
		return fail("byte %d: expected a %d-byte hash at the end, found %d bytes", d.p, len(sum), len(b)-d.p)
	}
	copy(sum[:], b[d.p:])
	if sha256.Sum256(b[start:end]) != sum {
		return fail("damaged: the records don't match the file's hash")
	}
	return h, sum, nil
}

// A decoder reads values from a trace file. After the first error, all reads return zero values.
type decoder struct {
	b   []byte
	p   int // offset of the next byte in b
	err error
}

var errTruncated = errors.New("truncated")

func (d *decoder) fail(err error) {
	if d.err == nil {
		d.err = err
	}
}

func (d *decoder) byte() byte {
	if d.err != nil || d.p >= len(d.b) {
		d.fail(errTruncated)
		return 0
	}
	d.p++
	return d.b[d.p-1]
}

func (d *decoder) uvarint() uint64 {
	if d.err != nil {
		return 0
	}
	v, n := binary.Uvarint(d.b[d.p:])
	if n <= 0 {
		d.fail(errTruncated)
		return 0
	}
	d.p += n
	return v
}

// smallInt reads a number below 2^31.
func (d *decoder) smallInt() int {
	v := d.uvarint()
	if v > 1<<31-1 {
		d.fail(fmt.Errorf("number %d out of range", v))
		return 0
	}
	return int(v)
}

func (d *decoder) bytes() []byte {
	n := d.uvarint()
	if d.err != nil {
		return nil
	}
	if n > uint64(len(d.b)-d.p) {
		d.fail(errTruncated)
		return nil
	}
	s := d.b[d.p : d.p+int(n) : d.p+int(n)]
	d.p += int(n)
	return s
}

// record decodes a record whose kind was already read. The parameter `last` is the time of the previous record.
func (d *decoder) record(kind RecordKind, last Time) Record {
	r := Record{Kind: kind, Node: -1, Peer: -1}
	dt := d.uvarint()
	if dt > uint64(Never-last) {
		d.fail(errors.New("time out of range"))
	}
	r.T = last + Time(dt)

	mask := d.uvarint()
	if mask >= fEnd {
		d.fail(fmt.Errorf("unknown fields %#x", mask))
	}
	if d.err != nil {
		return r
	}

	r.Flag = mask&fFlag != 0
	num := func(bit uint64) uint64 {
		if mask&bit == 0 {
			return 0
		}
		return d.uvarint()
	}
	if mask&fNode != 0 {
		r.Node = d.smallInt() - 1
	}
	if mask&fPeer != 0 {
		r.Peer = d.smallInt() - 1
	}
	r.ID = num(fID)
	r.Call = num(fCall)
	r.Index = num(fIndex)
	r.Term = num(fTerm)

	if mask&fName != 0 {
		r.Name = string(d.bytes())
	}
	if mask&fData != 0 {
		r.Data = d.bytes()
	}
	if mask&fMore != 0 {
		r.More = d.bytes()
	}

	if mask&fStatus != 0 {
		s := &Status{Term: d.uvarint(), Role: Role(d.smallInt()), Full: d.uvarint() != 0}
		if s.Full {
			s.Vote = int(unzigzag(d.uvarint()))
			s.Lead = int(unzigzag(d.uvarint()))
			s.Commit = d.uvarint()
			s.Applied = d.uvarint()
			s.First = d.uvarint()
			s.Last = d.uvarint()
			s.Deadline = Time(unzigzag(d.uvarint()))
		}
		r.Status = s
	}

	if mask&fEntries != 0 {
		n := d.uvarint()
		if n > uint64(len(d.b)-d.p) {
			d.fail(errTruncated)
		}
		for i := uint64(0); i < n && d.err == nil; i++ {
			r.Entries = append(r.Entries, LogEntry{Term: d.uvarint(), Data: d.bytes()})
		}
	}
	return r
}
