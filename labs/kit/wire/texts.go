package wire

import "errors"

// ErrTexts is returned for bytes that are not a list of texts.
var ErrTexts = errors.New("wire: not a list of texts, each after its length")

// AppendTexts appends a list of strings to b, each preceded by its length. Frames use this encoding for the arguments
// and results of a client operation.
func AppendTexts(b []byte, texts ...string) []byte {
	for _, t := range texts {
		b = append(appendUvarint(b, uint64(len(t))), t...)
	}
	return b
}

// ParseTexts returns the texts that b encodes.
func ParseTexts(b []byte) ([]string, error) {
	var texts []string
	for r := (reader{b: b}); len(r.b) > 0; {
		t := r.bytes()
		if r.bad {
			return nil, ErrTexts
		}
		texts = append(texts, string(t))
	}
	return texts, nil
}
