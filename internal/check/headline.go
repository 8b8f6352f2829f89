//go:build !js

package check

import "github.com/raftlab/raftlab/internal/i18n"

// headline returns the Headline of a row in Definitions. Unlike i18n.New, the compiler can evaluate it.
func headline(en, zh string) i18n.Text { return i18n.Text{En: en, Zh: zh} }
