package diagnosis

// This file reads the causes in stored results. They have no version, and have only gained fields.
//
//   - The first causes have a Title, but no Kind. Only the kind "wrong" is derived, and the other kinds stay empty.
//   - Later causes have a Kind, but their Title may have an old wording.
//   - Cause.Paths is missing up to release 0.10, and stays empty.

import "encoding/json"

// valuesDiffer no longer detects anything. Stored results can still name it, and need its title.
var valuesDiffer = &rule{name: "values-differ", title: titleValuesDiffer}

// wrongStepTitle identifies a cause of the kind "wrong" in a result without kinds. It is the old wording, so it must
// not change when the titles are reworded.
const wrongStepTitle = "First wrong step"

// UnmarshalJSON decodes a Cause. It gives a cause with a Kind the current heading, and derives a missing Kind.
func (c *Cause) UnmarshalJSON(data []byte) error {
	type fields Cause // has no UnmarshalJSON method, which avoids infinite recursion
	if err := json.Unmarshal(data, (*fields)(c)); err != nil {
		return err
	}
	if title, known := titles[c.Kind]; known {
		c.Title = title
	}
	if c.Kind == "" && c.Title.En == wrongStepTitle {
		c.Kind = kindWrong
	}
	return nil
}
