package i18n

// This file reads stored texts. In results of format 1, a text is a plain string in English. Since format 2, it is an
// object with both languages.

import "encoding/json"

// UnmarshalJSON accepts an object with both languages, or a plain string.
func (t *Text) UnmarshalJSON(b []byte) error {
	if len(b) > 0 && b[0] == '"' {
		var s string
		err := json.Unmarshal(b, &s)
		*t = Verbatim(s)
		return err
	}
	type plain Text
	return json.Unmarshal(b, (*plain)(t))
}
