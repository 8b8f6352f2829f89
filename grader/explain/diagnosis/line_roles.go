package diagnosis

import "github.com/raftlab/raftlab/internal/i18n"

// CallerRole is the role of a call site. For example, if a cause lists a line in persist and then the line in Start
// that calls persist, a report shows the label "called from here" next to the line in Start.
//
// A comparison with it is reliable only for causes that the running release found, because stored results may have an
// older wording.
var CallerRole = i18n.New("called from here", "从这里调用")
