package semester

import "testing"

func TestWaitingSummary(t *testing.T) {
	const remedy = "To release them, correct or confirm what unresolved.txt lists, and grade again."
	for want, w := range map[string]Waiting{
		"Rows that wait: 2. Open questions hold back the grades and reports of a, b, c, d, e, …. ": {
			Rows: 2, Students: []string{"a", "b", "c", "d", "e", "f"},
		},
		"No row waits, but open questions hold back the reports of a. ": {Students: []string{"a"}},
	} {
		if got := w.Summary().En; got != want+remedy {
			t.Errorf("%+v:\ngot  %s\nwant %s", w, got, want+remedy)
		}
	}
}
