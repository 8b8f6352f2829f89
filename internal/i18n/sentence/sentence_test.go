package sentence

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/i18n"
)

func TestPartsKeepTheirData(t *testing.T) {
	term := New("term", "term %d", "任期 %d", 3)
	again := New("again", " It did so before.", "它以前也这样做过。")
	got := New("loses", "Server %d loses %v.%v", "服务器 %d 丢失了%v。%v", 1, term, Sentence{}).Add(again)

	want := Sentence{
		Text: i18n.Text{En: "Server 1 loses term 3. It did so before.", Zh: "服务器 1 丢失了任期 3。它以前也这样做过。"},
		ID:   "loses", Args: []any{1, term, Sentence{}, again},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got, want := got.Data(), "loses(1, term(3), again())"; got != want {
		t.Errorf("got the data %s, want %s", got, want)
	}
}
