package report

import (
	"regexp"
	"strconv"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file gives nodes consistent names in a report. The sentences in a result say "server 1" or "client 0", but some
// other fields use the short names S1 and C0, like the debugger and the website. A report expands the short names.

// nodeName returns a name such as "server 1" or "client 0". Node n is a client if n >= servers. If `servers` is 0,
// there are no clients.
func (r *Report) nodeName(n, servers int) string { return r.localize(check.NodeName(n, servers)) }

// shortName matches short node names in three forms: "S0→S1", "C0", and the "S1.l" at the start of "S1.log". It also
// matches whole quoted strings, so that their contents are not mistaken for node names.
var shortName = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bS(\d+)→S(\d+)\b|\b([SC])(\d+)\b(?:\.(\pL))?`)

// expandNodeNames replaces short node names in a text that the grader wrote. For example, "S1.log" becomes "server 1's
// log".
func (r *Report) expandNodeNames(text string) string {
	// owner is the node to which the previous variable belongs. If consecutive variables belong to the same node, only
	// the first variable gets the node's name.
	owner := ""
	return shortName.ReplaceAllStringFunc(text, func(found string) string {
		m := shortName.FindStringSubmatch(found)
		from := m[1]
		to := m[2]
		letter := m[3]
		variable := m[5]

		if from != "" {
			// "S0→S1" becomes "0→1". These numbers match the column headings in the report's diagram of events.
			return from + r.glyph.arrow + to
		}
		n, err := strconv.Atoi(m[4])
		if err != nil {
			return found // the match is a quoted string, or its number is too large
		}

		name := r.localize(serverWord)
		if letter == "C" {
			name = r.localize(clientWord)
		}
		name += " " + strconv.Itoa(n)

		switch {
		case variable == "":
			return name
		case name == owner:
			return variable
		}
		owner = name
		return name + r.tr("'s ", " 的 ") + variable
	})
}

// The words before a node's number, as in "server 1".
var (
	serverWord = i18n.New("server", "服务器")
	clientWord = i18n.New("client", "客户端")
)
