package timeline

// This file names the situations that an event can stand for. The meaning of an event's fields depends on its kind, so
// most situations are a kind together with the value of one field.

import (
	"bytes"
	"slices"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
)

// isOn reports whether the event happens on the given node, and is of one of the given kinds.
func (e *event) isOn(node int, kinds ...sim.RecordKind) bool {
	return e.node == node && slices.Contains(kinds, e.kind)
}

// involves reports whether a node is at either end of the event's message or link.
func (e *event) involves(node int) bool { return e.node == node || e.peer == node }

// isCall reports whether the event sends a request.
func (e *event) isCall() bool { return e.kind == sim.RecSend && e.msg == sim.MsgCall }

// isReply reports whether the event sends a reply.
func (e *event) isReply() bool { return e.kind == sim.RecSend && e.msg == sim.MsgReply }

// isTestRequest reports whether the test asks the node for the given operation, such as a call of Start.
func (e *event) isTestRequest(op request.Op) bool { return e.kind == sim.RecRequest && op.Is(e.name) }

// isRestart reports whether the node starts, and has run before.
func (e *event) isRestart() bool { return e.kind == sim.RecBoot && e.incarnation > 1 }

// isolatesNode reports whether the node crashes or loses a link, so that messages may be lost from now on.
func (e *event) isolatesNode() bool { return e.kind == sim.RecCut || e.kind == sim.RecCrash }

// becomesLeader reports whether GetState shows the node as leader of e.term, unlike in its previous result.
func (e *event) becomesLeader() bool { return e.kind == sim.RecObserve && e.flag }

// acceptsCommand reports whether Start returns with isLeader set, and so gives e.index to the command in e.data.
func (e *event) acceptsCommand() bool { return e.kind == sim.RecRespond && e.leads }

// showsLeader reports whether the event proves that the node considers itself leader of e.term.
func (e *event) showsLeader() bool { return e.becomesLeader() || e.acceptsCommand() }

// usesApplyCh reports whether Raft delivers a command or a snapshot to its service.
func (e *event) usesApplyCh() bool { return e.kind == sim.RecApply || e.kind == sim.RecApplySnapshot }

// hasEntry reports whether the event, which accepts or applies a command, is about the given command and log index.
func (e *event) hasEntry(index uint64, command []byte) bool {
	return e.index == index && bytes.Equal(e.data, command)
}
