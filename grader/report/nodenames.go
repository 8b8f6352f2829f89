package report

import (
	"regexp"
	"strconv"

	"github.com/raftlab/raftlab/grader/check"
)

// A report calls a node "server 1" or "client 0", as the sentences of a result do. Some of the result's other
// fields have the IDs from check.ShortName, which the debugger and the website use too.

// nodeName returns the name of a server or a client.
func (r *Report) nodeName(n, servers int) string { return r.localize(check.NodeName(n, servers)) }

// shortName matches a link between servers (S0→S1), the owner of a variable (S1.v), or a node (C0). It also
// matches quoted values, so that nothing inside of them is taken for a node.
var shortName = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bS(\d+)→S(\d+)\b|\b([SC])(\d+)\b(?:\.(\pL))?`)

// expandNodeNames replaces the short names of nodes in a text that the grader has written.
func (r *Report) expandNodeNames(text string) string {
	owner := "" // of the last variable, so that a list of changes names its server once
	return shortName.ReplaceAllStringFunc(text, func(found string) string {
		m := shortName.FindStringSubmatch(found)
		from := m[1]
		to := m[2]
		letter := m[3]
		variable := m[5]
		if from != "" {
			return from + r.glyph.arrow + to // the lanes of the event log have these numbers
		}
		n, err := strconv.Atoi(m[4])
		if err != nil {
			return found
		}

		name := r.msg.server
		if letter == "C" {
			name = r.msg.client
		}
		name += " " + strconv.Itoa(n)

		switch {
		case variable == "":
			return name
		case name == owner:
			return variable
		}
		owner = name
		return name + r.msg.possessive + variable
	})
}
