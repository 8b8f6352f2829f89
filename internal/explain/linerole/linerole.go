// Package linerole defines line roles that code outside of package diagnosis must recognize. The cause of a failure
// lists source lines, and a line's role is the label that a report shows next to it, such as "called from here".
//
// Comparing a role with a variable of this package keeps working if the label is reworded. It is reliable only for
// causes that the running release found, because stored results may have an older wording.
package linerole

import "github.com/raftlab/raftlab/grader/i18n"

// Caller is the role of a call site. For example, if a cause lists a line in persist and then the line in Start that
// calls persist, a report shows the label "called from here" next to the line in Start.
var Caller = i18n.New("called from here", "从这里调用")
