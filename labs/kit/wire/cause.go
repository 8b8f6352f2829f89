package wire

import "strings"

// Cause encodes the reason for stopping a server as one line: Cause("nil-result", "Make") is "@nil-result\tMake". The
// grader turns the line into a message later, so that traces do not depend on the wording of messages.
func Cause(code string, values ...string) string {
	s := "@" + code
	for _, v := range values {
		s += "\t" + strings.Map(plain, v)
	}
	return s
}

func plain(r rune) rune { // replaces a control character with a space, so that a value contains no tab or line break
	if r < ' ' {
		return ' '
	}
	return r
}

// ParseCause splits a line that Cause returned. ok is false if the line is not in that format.
func ParseCause(line string) (code string, values []string, ok bool) {
	if !strings.HasPrefix(line, "@") {
		return "", nil, false
	}
	parts := strings.Split(line[1:], "\t")
	return parts[0], parts[1:], true
}
