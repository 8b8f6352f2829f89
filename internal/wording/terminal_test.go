package wording

import "testing"

func TestWidth(t *testing.T) {
	for text, want := range map[string]int{
		"raft": 4, "任期": 4, "，": 2, "임기": 4, "✅": 2, "🚀": 2, "e\u0301": 1, "→ … ×": 5, "ｱ": 1,
	} {
		if got := Width(text); got != want {
			t.Errorf("Width(%q) = %d, want %d", text, got, want)
		}
	}
}
