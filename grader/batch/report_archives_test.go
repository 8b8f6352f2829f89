package batch

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A screen reader needs the page's language, a title and a main landmark. The student's text stays text.
func TestTextPage(t *testing.T) {
	const want = `<!doctype html><html lang="zh"><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>Ada &lt;b&gt;</title>
<main><pre style="white-space: pre-wrap; overflow-wrap: anywhere">Ada &lt;b&gt;
50 分</pre></main>
`
	if diff := cmp.Diff(want, string(textPage("Ada <b>\n50 分", "zh"))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
