package table

import "github.com/raftlab/raftlab/internal/textfile"

// Text decodes a text file in UTF-8 or UTF-16. codePage is always "".
func Text(b []byte) (text, codePage string, err error) {
	text, err = textfile.Decode(b)
	return textfile.Clean(text), "", err
}
