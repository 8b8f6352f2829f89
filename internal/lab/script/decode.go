package script

import (
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// maxDecodeError limits the length of an error from the student's program, in bytes.
const maxDecodeError = 300

// A decodeWatcher sets Outcome.DecodeError.
type decodeWatcher struct {
	r    *runner
	last string // the error that Outcome.DecodeError describes
}

func (w *decodeWatcher) Watch(rec *sim.Record) {
	if rec.Kind != sim.RecNote || rec.Name != wire.NoteDecodeError {
		return
	}
	text := strings.ToValidUTF8(string(rec.Data[:min(len(rec.Data), maxDecodeError)]), "")
	if text == w.last {
		return // a report explains the first restart that went wrong, so it needs that server's error
	}
	w.last = text
	w.r.outcome.DecodeError = i18n.Sprintf(
		"At %.3f s, %v got an error from %s", "在 %.3f 秒，%v 解码出错：%s",
		float64(rec.T)/float64(sim.Second), check.NodeName(rec.Node, w.r.test.Servers), text)
}
