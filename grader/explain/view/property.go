package view

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// CitesPaper reports whether a section of the Raft paper helps with f. It doesn't for a fault such as a panic or a
// deadlock, or for a service with a single server, which has no Raft.
func CitesPaper(f *grader.Failure) bool {
	return f.Section != "" && f.Kind != check.Fault && f.Servers != 1
}

// PropertyWithSection returns the name of the violated property, with its section in the Raft paper if that helps. An
// example is "Election Safety, §5.2".
func PropertyWithSection(f *grader.Failure) i18n.Text {
	name := check.PropertyName(f.Property)
	if CitesPaper(f) {
		return i18n.Sprintf("%v, %s", "%v，%s", name, f.Section)
	}
	return name
}
