package outline

import (
	"bytes"
	"strings"
)

// DropBodies returns Go source code in which most function bodies and tables are empty, because parsing them takes
// longer than everything else in an import. It relies on gofmt's layout instead of scanning the code, so it is meant
// only for the standard library. Line numbers change.
func DropBodies(src []byte) []byte {
	var out []byte
	for {
		// Find the next line that ends with a brace.
		end := bytes.Index(src, []byte("{\n")) + 1
		if end == 0 {
			return append(out, src...)
		}
		line := src[bytes.LastIndexByte(src[:end], '\n')+1 : end]
		out = append(out, src[:end]...)
		src = src[end:]
		if opensBody(string(line)) {
			src = src[bodyLength(src):]
		}
	}
}

// opensBody reports whether the brace at the end of a line opens code that no declared type depends on.
func opensBody(line string) bool {
	switch {
	case strings.HasSuffix(line, "struct {"), strings.HasSuffix(line, "interface {"), strings.Contains(line, "//"):
		return false
	case strings.HasPrefix(line, "var "):
		return !strings.Contains(line, "[...]") && strings.Count(line, "{") == 1
	}
	return strings.HasPrefix(line, "func ")
}

// bodyLength returns the number of bytes before the brace that closes a body, or 0 if that is uncertain. `rest` is the
// code after the opening brace.
func bodyLength(rest []byte) int {
	// Only a raw string or a block comment can put another brace at the start of a line.
	body, _, found := bytes.Cut(rest, []byte("\n}"))
	if !found || bytes.ContainsRune(body, '`') || bytes.Contains(body, []byte("/*")) || bytes.Contains(body, []byte("*/")) {
		return 0
	}

	// A table's closing brace can share a line with its last element. The next declaration is then not indented.
	for line := range bytes.Lines(body) {
		isLabel := bytes.HasSuffix(bytes.TrimSpace(line), []byte(":"))
		if line[0] != '\t' && line[0] != '\n' && !isLabel {
			return 0
		}
	}
	return len(body)
}
