// Package linerole has the roles of a cause's lines that code outside of the diagnosis must recognize. Comparing a
// role with one of these values works for any wording, but only for the causes that this release has found.
package linerole

import "github.com/raftlab/raftlab/grader/i18n"

// Caller is the role of a line that has called the function of the line before it.
var Caller = i18n.New("called from here", "从这里调用")
