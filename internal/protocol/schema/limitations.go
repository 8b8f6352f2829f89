package schema

// This file writes the messages that tell a student which RPCs and saved state the grader can't interpret, and which
// checks it therefore skips.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// findLimitations returns a note for the student about each RPC, and about the saved state, that the grader still
// can't fully interpret. It tries the learned schema on the data that was recorded while learning. `plain` lists the
// RPCs from the experiments without snapshots.
func (l *learner) findLimitations(plain []*exchange) (limitations []i18n.Text) {
	for _, method := range l.methods() {
		if limitation := l.findLimitation(method); limitation.En != "" {
			limitations = append(limitations, limitation)
		}
	}

	opaque := slices.ContainsFunc(plain, func(e *exchange) bool { return l.State(e.sent.after.saved).Opaque })
	saves := slices.ContainsFunc(plain, func(e *exchange) bool { return len(e.sent.after.saved) > 0 })
	switch {
	case opaque:
		limitations = append(limitations, i18n.New(
			"We can't read the saved state, so we don't check which entries and which vote it contains.",
			"我们读不懂保存的状态，所以不检查其中有哪些条目和哪一票。"))
	case saves && l.voteHidden:
		limitations = append(limitations, i18n.New(
			"We can't find the vote in the saved state, so we don't check which vote it contains.",
			"我们在保存的状态里找不到投票，所以不检查其中保存的是哪一票。"))
	}
	return limitations
}

// findLimitation tries to decode all observed calls of an RPC method. If some information, such as the yes or no of
// the reply, is found in none of them, it returns a note for the student. If several things are missing, the note
// names only the most basic one. If nothing is missing, the note is empty.
func (l *learner) findLimitation(method string) i18n.Text {
	var readable, namesEntry, replied, answered, unqualified bool
	for _, e := range l.exchanges[method] {
		q := l.Request(method, e.requestBody)
		if q.Kind == Unknown || q.Kind == Poll {
			continue
		}
		readable = true
		namesEntry = namesEntry || q.NamesEntry()
		if e.reply != nil {
			r := l.Reply(q, e.replyBody)
			replied = true
			answered = answered || r.Answer != Unclear
			// A reply is Qualified if its "yes" may apply to only part of the request.
			unqualified = unqualified || !r.Qualified
		}
	}

	_, name, _ := strings.Cut(method, ".")
	switch {
	case !readable:
		return i18n.Sprintf(
			"We can't tell what %s means, so we don't check its requests or its replies.",
			"我们无法确定 %s 的含义，所以不检查它的请求和回复。", name)
	case replied && !answered:
		return i18n.Sprintf(
			"We can't tell whether a reply to %s says yes or no, so we don't check the answers.",
			"我们无法确定 %s 的回复是同意还是拒绝，所以不检查这些回复。", name)
	case replied && !unqualified:
		return i18n.Sprintf(
			"We can't explain all fields in the replies to %s, so we don't check whether a server keeps the votes and entries that it acknowledges.",
			"我们无法解释 %s 的回复中的所有字段，所以不检查服务器是否保留了它确认过的投票和条目。", name)
	case !namesEntry:
		return i18n.Sprintf(
			"We can't find the index and the term of a log entry in %s, so we don't compare its requests with the logs.",
			"我们在 %s 中找不到日志条目的索引和任期，所以不把它的请求与日志对照。", name)
	}
	return i18n.Text{}
}

// schemaAfterPanic returns the fallback schema for when Learn panics. It recognizes message fields only by their usual
// names, such as PrevLogIndex, and tells the student about the panic.
func schemaAfterPanic(reason any) *Schema {
	return &Schema{savedLog: logFormat{unusual: true}, limitations: []i18n.Text{i18n.Sprintf(
		"A bug in raftlab stopped the experiments on the messages (%s), so we read them only by their names.",
		"raftlab 的一个缺陷中断了对消息的实验（%s），所以我们只按名称来理解消息。", fmt.Sprint(reason))}}
}
