package outline

import "bytes"

// DropBodies returns Go source code in which most functions have empty bodies, because parsing them takes longer than
// everything else in an import. It relies on gofmt's layout instead of scanning the code, so it is meant only for the
// standard library. Line numbers change.
func DropBodies(src []byte) []byte {
	var out []byte
	for {
		start := bytes.Index(src, []byte("\nfunc "))
		if start < 0 {
			return append(out, src...)
		}
		head, _, _ := bytes.Cut(src[start+1:], []byte("\n"))
		end := start + 1 + len(head)
		out = append(out, src[:end]...)
		src = src[end:]
		src = src[bodyLength(head, src):]
	}
}

// bodyLength returns the number of bytes at the start of `rest` that certainly belong to a function's body. `head` is
// the function's first line, and `rest` is the code after it.
func bodyLength(head, rest []byte) int {
	endsWith := func(text string) bool { return bytes.HasSuffix(head, []byte(text)) }
	if !endsWith(" {") || endsWith("struct {") || endsWith("interface {") || bytes.Contains(head, []byte("//")) {
		return 0
	}

	// Only a raw string or a block comment can put another brace at the start of a line.
	body, _, found := bytes.Cut(rest, []byte("\n}"))
	if !found || bytes.ContainsRune(body, '`') || bytes.Contains(body, []byte("/*")) || bytes.Contains(body, []byte("*/")) {
		return 0
	}
	return len(body)
}
