package check

import "github.com/raftlab/raftlab/internal/i18n"

// headline drops the text in a browser. The page has its own copy, which a visitor shouldn't download twice.
func headline(_, _ string) i18n.Text { return i18n.Text{} }
