package labgob

import (
	"errors"
	"io"
	"reflect"
	"strconv"
	"sync"
)

// maxMessage limits the size of a message in bytes, as in gob.
const maxMessage = 1 << 30

// LabEncoder writes values to a stream. It can be used by several goroutines.
type LabEncoder struct {
	mu  sync.Mutex
	w   io.Writer
	enc encoder // borrows its buffers from buffersPool for each message

	firstTypes [4]*plan // initial backing array of enc.types, which saves an allocation
}

// NewEncoder returns an encoder that writes each value to w with one call of Write.
func NewEncoder(w io.Writer) *LabEncoder {
	enc := &LabEncoder{w: w}
	enc.enc.types = enc.firstTypes[:0]
	enc.enc.padded = padStreams
	return enc
}

// Encode writes the value e to the stream, following pointers. Like gob, it panics if e is a nil pointer.
func (enc *LabEncoder) Encode(e interface{}) error {
	if e == nil {
		return errNil
	}
	if isNilPointer(e) {
		panic("labgob: cannot encode nil pointer of type " + reflect.TypeOf(e).String())
	}
	enc.mu.Lock()
	defer enc.mu.Unlock()
	buf := buffersPool.Get().(*buffers)
	enc.enc.val, enc.enc.defs = buf.val, buf.defs
	head, err := enc.enc.message(e)
	if n := enc.enc.size(head); err == nil && n >= maxMessage {
		err = errors.New("labgob: message of " + strconv.Itoa(n) + " bytes; there must be less than " +
			strconv.Itoa(maxMessage))
	}
	if err == nil {
		buf.out = enc.enc.appendMessage(buf.out[:0], head)
		_, err = enc.w.Write(buf.out)
	}
	buf.val, buf.defs = enc.enc.val, enc.enc.defs
	enc.enc.val, enc.enc.defs = nil, nil
	buf.release()
	return err
}

// buffers holds reusable memory for a message's value, for its type definitions, and for the complete message.
type buffers struct{ val, defs, out []byte }

// maxKept limits the size in bytes of the buffers that are kept for the next message.
const maxKept = 64 << 10

var buffersPool = sync.Pool{New: func() interface{} { return new(buffers) }}

func (b *buffers) release() {
	if cap(b.val) <= maxKept && cap(b.out) <= maxKept {
		buffersPool.Put(b)
	}
}

// EncodeValue is Encode for a reflect.Value.
func (enc *LabEncoder) EncodeValue(value reflect.Value) error {
	switch {
	case value.Kind() == reflect.Invalid:
		return errNil
	case value.Kind() != reflect.Ptr && value.CanAddr():
		// Pass the address, so that encoding methods with a pointer receiver can be called.
		value = value.Addr()
	case value.Kind() == reflect.Interface:
		p := reflect.New(value.Type())
		p.Elem().Set(value)
		value = p
	}
	return enc.Encode(value.Interface())
}

var errNil = errors.New("labgob: cannot encode nil value")

func isNilPointer(v interface{}) bool {
	return unpack(&v).data == nil && reflect.TypeOf(v).Kind() == reflect.Ptr
}

// Marshal returns a message that contains only v. It returns an error if v is nil or a nil
// pointer.
func Marshal(v interface{}) ([]byte, error) {
	if v == nil {
		return nil, errNil
	}
	if isNilPointer(v) {
		return nil, errors.New("labgob: cannot encode nil pointer of type " + reflect.TypeOf(v).String())
	}
	e := encoders.Get().(*encoder)
	e.types, e.conc = e.types[:0], e.conc[:0]
	head, err := e.message(v)
	var b []byte
	if err == nil {
		n := e.size(head)
		b = e.appendMessage(make([]byte, 0, uintSize(uint64(n))+n), head)
	}
	if cap(e.val) <= maxKept {
		encoders.Put(e)
	}
	return b, err
}

// Unmarshal decodes a message from Marshal into the variable that v points to. If v is nil, it only checks the
// message. It does not retain b.
func Unmarshal(b []byte, v interface{}) error {
	if err := checkReceiver(v); err != nil {
		return err
	}
	in := input{b: b}
	n := in.uint()
	if in.err != nil || n != uint64(in.left()) {
		return errors.New("labgob: damaged message: " + strconv.Itoa(len(b)) + " bytes that announce " +
			strconv.FormatUint(n, 10) + " after the length")
	}
	d := decoders.Get().(*decoder)
	err := d.message(b[in.pos:], v)
	d.reset()
	decoders.Put(d)
	return err
}

// checkReceiver returns an error unless v is nil or points to a variable.
func checkReceiver(v interface{}) error {
	if v == nil {
		return nil
	}
	if t := reflect.TypeOf(v); t.Kind() != reflect.Ptr {
		return errors.New("labgob: attempt to decode into a non-pointer, a " + t.String() + "; pass its address")
	}
	if isNilPointer(v) {
		return errors.New("labgob: attempt to decode into a nil pointer of type " + reflect.TypeOf(v).String())
	}
	return nil
}

// LabDecoder reads values from a stream. It can be used by several goroutines.
type LabDecoder struct {
	mu  sync.Mutex
	r   io.Reader
	dec decoder
	buf []byte
	len [9]byte // buffer for a message's length prefix

	begun bool // whether a message was read

	firstBlocks [2]block // initial backing array of dec.blocks, which saves an allocation
}

// NewDecoder returns a decoder that reads values from r. It never reads beyond the value that it decodes.
func NewDecoder(r io.Reader) *LabDecoder {
	dec := &LabDecoder{r: r}
	dec.dec.blocks = dec.firstBlocks[:0]
	return dec
}

// Decode reads the next value into the variable that e points to. If e is nil, it discards the value.
// At the end of the stream it returns io.EOF. If one value cannot be decoded, the following values can
// still be read.
func (dec *LabDecoder) Decode(e interface{}) error {
	err := dec.decode(e)
	if err != nil && onDecodeError != nil && !dec.isEmptyStream(err) {
		onDecodeError(e, err)
	}
	return err
}

var onDecodeError func(receiver interface{}, err error)

// OnDecodeError is for the kit. It sets a function that learns of Decode's errors, which students' code often ignores.
func OnDecodeError(f func(receiver interface{}, err error)) { onDecodeError = f }

// isEmptyStream reports whether err only means that there is no data at all, as on a server's first start.
func (dec *LabDecoder) isEmptyStream(err error) bool {
	dec.mu.Lock()
	defer dec.mu.Unlock()
	return err == io.EOF && !dec.begun
}

func (dec *LabDecoder) decode(e interface{}) error {
	if err := checkReceiver(e); err != nil {
		return err
	}
	dec.mu.Lock()
	defer dec.mu.Unlock()
	body, err := dec.next()
	if err != nil {
		return err
	}
	dec.begun = true
	err = dec.dec.message(body, e)
	dec.dec.keep()
	return err
}

// next reads a message. Its bytes are valid until the next call.
func (dec *LabDecoder) next() ([]byte, error) {
	n, err := dec.length()
	if err != nil {
		return nil, err
	}
	if n >= maxMessage {
		return nil, errors.New("labgob: damaged stream: a message of " + strconv.FormatUint(n,
			10) + " bytes is announced")
	}
	// A bytes.Buffer can return the message without copying it.
	if r, ok := dec.r.(interface{ Next(n int) []byte }); ok {
		b := r.Next(int(n))
		if len(b) < int(n) {
			return nil, io.ErrUnexpectedEOF
		}
		return b, nil
	}
	// Grow the buffer as data arrives, because a damaged stream may announce a huge length.
	dec.buf = dec.buf[:0]
	for len(dec.buf) < int(n) {
		if len(dec.buf) == cap(dec.buf) {
			grown := make([]byte, len(dec.buf), 2*cap(dec.buf)+512)
			copy(grown, dec.buf)
			dec.buf = grown
		}
		end := cap(dec.buf)
		if end > int(n) {
			end = int(n)
		}
		k, err := io.ReadFull(dec.r, dec.buf[len(dec.buf):end])
		dec.buf = dec.buf[:len(dec.buf)+k]
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return nil, err
		}
	}
	return dec.buf, nil
}

// length reads the length prefix of the next message. It does not read ahead, so that any data after the message stays
// in the reader.
func (dec *LabDecoder) length() (uint64, error) {
	if r, ok := dec.r.(io.ByteReader); ok {
		c, err := r.ReadByte()
		if err != nil || c <= maxByte {
			return uint64(c), err
		}
		dec.len[0] = c
		return dec.longLength()
	}
	if _, err := io.ReadFull(dec.r, dec.len[:1]); err != nil || dec.len[0] <= maxByte {
		return uint64(dec.len[0]), err
	}
	return dec.longLength()
}

// longLength reads the rest of a length whose first byte is in dec.len.
func (dec *LabDecoder) longLength() (uint64, error) {
	in := input{b: dec.len[:1+dec.len[0]-maxByte]}
	if _, err := io.ReadFull(dec.r, in.b[1:]); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		return 0, err
	}
	return in.uint(), nil
}
